# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the next version's etcd and API server read a fresh snapshot in a sandbox, with the flags that they will have."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError, fetch
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import proof
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable, require_memory
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.programs import Manifests
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.reading import NOT_SERVED, Unreadable
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.sandbox import NoStart, needed_for, sandbox
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import is_stored_as
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import resources
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS, NODE_ARGUMENTS, compare, described, render
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import upgrade_trial

ROOT = Path("/")


def next_manifests(params: Mapping[str, Any]) -> Manifests:
    """A trial keeps etcd and the flags. Otherwise the new kubeadm writes both manifests."""
    current = Manifests.current()
    if params["trial"]:
        return current._replace(api_server=upgrade_trial.on_trial(static_pods.KUBE_APISERVER, current.api_server, params["version"]))
    node = described(params)
    local = {name: value for name, value in (node.cluster.get("etcd") or {}).get("local", {}).items() if name != "imageTag"}
    if params["own_etcd"] and current.etcd:
        node = node._replace(cluster={**node.cluster, "etcd": {"local": local}})
    with TemporaryDirectory() as work:
        wanted = {one["path"][1:]: one["wanted"] for one in compare(render(node, params["version"], Path(work)), ROOT)}
    return Manifests(wanted.get(API_SERVER_MANIFEST, current.api_server), wanted.get(ETCD_MANIFEST, current.etcd))


def _fetch(path: Path) -> None:
    try:
        context, url = external.healthy_member(ROOT, 15)
        etcd.patiently(lambda: fetch(url, path, context, room=lambda _directory, size, _copies: require_memory(needed_for(size))))
    except (etcd.EtcdError, SnapshotError) as error:
        raise Unavailable(f"etcd gives no snapshot: {error}") from None


def rehearse(manifests: Manifests) -> proof.Read:
    try:
        with sandbox(manifests) as box:
            _fetch(box.directory / "etcd.db")
            found = proof.read(box, box.directory / "etcd.db")
    except NoStart:
        proof.require_start()
        raise
    unserved = [stored for stored, why in found.unread.items() if why == NOT_SERVED]
    if lost := unserved and [one.name for one in resources(Api(local_transport())) if any(is_stored_as(stored, one.name) for stored in unserved)]:
        raise Unreadable(f"the API server no longer serves {', '.join(lost)}, of which the cluster has objects.")
    return found


def main(module: AnsibleModule) -> None:
    version = module.params["version"]
    try:
        found = rehearse(next_manifests(module.params))
    except (Unavailable, OSError) as error:
        module.warn(f"The upgrade to {version} is not rehearsed: {error}.")
        module.exit_json(changed=False)
    except (*proof.FAULTS, KubeadmError) as error:
        module.fail_json(
            msg=f"In a rehearsal of Kubernetes {version} with a copy of the cluster's data, {error}\nNothing that runs has changed. "
            "To correct a setting, write the cluster's current version into the inventory too, "
            "run `ansible-playbook quorum.kubeadm.apply`, and then raise the version again. "
            "`-e skip_rehearsal=yes` upgrades regardless"
        )
    for resource, why in found.unread.items():
        module.warn(f"The rehearsal of {version} has not read {resource}, which {why}.")
    module.exit_json(changed=False, objects=found.objects, kinds=found.kinds)


STEP = ModuleStep(
    main,
    {
        **ARGUMENTS,
        "patches": NODE_ARGUMENTS["patches"],
        "version": {"type": "str", "required": True},
        "own_etcd": {"type": "bool", "default": False},
        "trial": {"type": "bool", "default": False},
    },
    supports_check_mode=True,
)
