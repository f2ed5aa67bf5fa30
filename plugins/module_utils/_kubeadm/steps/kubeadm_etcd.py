# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start an etcd member on a dedicated host.

A further member joins as a learner, and is promoted when it has caught up. Run the module on one host at a time.
The host needs the CA (`_authority_keys`), a container runtime, kubeadm and the kubelet. `patches` must turn off what a kubelet asks an API server for.
A member that has a manifest keeps its files; `kubeadm_reconfigure` changes them.
"""

from __future__ import annotations

from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority, etcd, joining
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET, directories_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import recording
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_PEERS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import (
    ARGUMENTS,
    NODE_ARGUMENTS,
    described,
    documents,
    keeping_birth,
    own_version,
    render,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import GENERATED, answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, KUBELET_KUBECONFIG, url_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import ETCD, NotUp

ROOT = Path("/")
DROP_IN = """\
# Managed by Ansible, module quorum.kubeadm.kubeadm_etcd.
# This host runs only etcd, so its kubelet belongs to no cluster.
[Service]
Environment="KUBELET_KUBECONFIG_ARGS="
"""
CERTIFICATES = ("server", "peer", "healthcheck-client")


def write(files: Mapping[str, str], root: Path, mode: int = 0o600) -> None:
    """Write files by their paths below the root directory."""
    with recording(GENERATED):
        for path, text in files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            atomic.write(root / path, text, mode, atomic.ROOT)


def start(params: Mapping[str, Any], peer_url: str, deadline: Deadline, runner: Runner, root: Path) -> None:
    """Write all files. The manifest comes last, so that a host which has it has everything."""
    host, version = described({**params, "control_plane": False, "etcd_only": True}), own_version(runner)
    write({STANDALONE_KUBELET: DROP_IN}, root, 0o644)
    for name in CERTIFICATES:
        authority.issue(f"etcd-{name}", f"{etcd.ETCD_PKI}/{name}", documents(host, version, None)[:2], runner, root)
    with TemporaryDirectory() as work:
        files = render(host, version, Path(work))
    manifest = files.pop(ETCD_MANIFEST)
    write(files, root)
    (root / ETCD_MANIFEST).parent.mkdir(parents=True, exist_ok=True)
    runner(["systemctl", "daemon-reload"])
    kubelet.restart(runner)
    kubelet.wait_up(deadline.left, runner, root)
    if params["restored"]:
        restored_node.begin_member(root, directories_in(manifest, root))
    elif params["peers"]:
        members = joining.announce(etcd.asker(root), params["peers"], host.init["nodeRegistration"]["name"], peer_url, deadline)
        manifest = keeping_birth(manifest, f"- --initial-cluster={members}\n- --initial-cluster-state=existing\n")
    (root / ETCD_DATA).mkdir(mode=0o700, parents=True, exist_ok=True)
    write({ETCD_MANIFEST: manifest}, root)


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Do what is left until the member is a ready voter."""
    is_new = not (root / ETCD_MANIFEST).exists()
    if check_mode:
        return {"changed": is_new}
    if (root / KUBELET_KUBECONFIG).exists():
        raise Refused("this host is a node of a cluster: use a machine that is none")
    if is_new and (root / ETCD_DATA / "member").exists():
        raise Refused(f"{root / ETCD_DATA} has the data of a member whose manifest is missing: put it back, or remove the member and its data")
    deadline = Deadline(params["timeout"])
    peer_url = f"https://{url_host(params['init_configuration']['localAPIEndpoint']['advertiseAddress'])}:{ETCD_PEERS}"
    try:
        if is_new:
            start(params, peer_url, deadline, runner, root)
        # A learner is not ready, and does not answer for the members.
        endpoints = [*params["peers"], *etcd.local_endpoints(root)]
        promoted = bool(params["peers"]) and joining.promote(etcd.asker(root), endpoints, peer_url, deadline, data=root / ETCD_DATA)
    except etcd.EtcdError as error:
        log = f". Last log lines: {static_pods.last_words(ETCD, root)}" if static_pods.has(ETCD, root) else ""
        raise Refused(f"the member has not joined etcd within {params['timeout']} seconds: {error}{log}") from None
    static_pods.wait_up(ETCD, [], params["timeout"], root)
    return {"changed": is_new or promoted, "promoted": promoted}


def main(module: AnsibleModule) -> None:
    answer(module, work, NotUp, Refused)


STEP = ModuleStep(
    main,
    argument_spec={
        **ARGUMENTS,
        "patches": NODE_ARGUMENTS["patches"],
        "peers": {"type": "list", "elements": "str", "default": []},
        "restored": {"type": "bool", "default": False},
        "timeout": {"type": "int", "default": 300},
    },
    supports_check_mode=True,
)
