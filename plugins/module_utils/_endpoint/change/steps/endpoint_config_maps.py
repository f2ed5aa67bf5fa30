# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point the ConfigMaps kube-proxy and cluster-info at the control plane endpoint.

Does not restart kube-proxy. `kubeadm_upload` restarts its pods if they are older than the ConfigMap.
"""

from __future__ import annotations

import json
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import KUBECONFIG_MAPS, config_map, with_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_text
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import OURS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError, KubernetesObject, Reference

ANNOTATION = f"{OURS}endpoint-change"


def _keep(found: KubernetesObject) -> None:
    """In a form that `kubectl replace -f` takes."""
    metadata = {name: value for name, value in found["metadata"].items() if name in ("name", "namespace", "labels", "annotations")}
    keep_text(f"configmaps/{metadata['name']}.json", json.dumps({**found, "metadata": metadata}, indent=2))


def patch_for(found: KubernetesObject, key: str, server: str, change: str) -> dict[str, Any]:
    """Return the merge patch for a ConfigMap; empty if it needs none."""
    there = found.get("data", {}).get(key, "")
    wanted = with_server(there, server)
    is_marked = not change or found["metadata"].get("annotations", {}).get(ANNOTATION) == change
    return {**({"data": {key: wanted}} if wanted != there else {}), **({} if is_marked else {"metadata": {"annotations": {ANNOTATION: change}}})}


def point(params: Mapping[str, Any], check_mode: bool, kubectl: Kubectl) -> list[str]:
    """Patch the ConfigMaps that differ, and return their names."""
    configuration = config_map(kubectl, "kube-system", "kubeadm-config")
    if configuration and not check_mode:
        _keep(configuration)
    changed = []
    for name, (namespace, key) in KUBECONFIG_MAPS.items():
        found = config_map(kubectl, namespace, name)
        patch = patch_for(found, key, params["server"], params["change"] if name == "kube-proxy" else "") if found else {}
        if found and patch:
            changed.append(name)
            if not check_mode:
                _keep(found)
                kubectl("--namespace", namespace, "patch", "configmap", name, "--type=merge", "--patch-file=/dev/stdin", stdin=json.dumps(patch))
    return changed


def roll_out(name: str, change: str, check_mode: bool, kubectl: Kubectl) -> bool:
    """Replace the pods of a DaemonSet, unless an earlier run has begun to; return whether this one did."""
    target = Reference("DaemonSet", "kube-system", name)
    is_due = kubectl.objects("get", *target.arguments)[0]["spec"]["template"]["metadata"].get("annotations", {}).get(ANNOTATION) != change
    if not check_mode:
        kubectl("patch", *target.arguments, "--type=merge", "--patch", json.dumps({"spec": {"template": {"metadata": {"annotations": {ANNOTATION: change}}}}}))
        missing = cluster_wait.wait(kubectl.within(), [target])
        if missing:
            raise KubectlError(cluster_wait.report(cluster_wait.explain(kubectl.within(), missing), kubectl.deadline.seconds))
    return bool(is_due)


def main(module: AnsibleModule) -> None:
    with failing(module):
        kubectl = local_kubectl(Deadline(RESTART))
        changed = point(module.params, module.check_mode, kubectl)
        rolled_out = [roll_out(name, module.params["change"], module.check_mode, kubectl.within()) for name in module.params["daemon_sets"]]
    module.exit_json(changed=bool(changed) or any(rolled_out), config_maps=changed)


STEP = ModuleStep(
    main,
    argument_spec={
        "server": {"type": "str", "required": True},
        "change": {"type": "str", "default": ""},
        "daemon_sets": {"type": "list", "elements": "str", "default": []},
    },
    supports_check_mode=True,
)
