# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bind a ClusterRole to a user, and let kubeadm issue a kubeconfig for that user.

Runs on a control plane, and writes no file there. The result has the user's key, so the task needs no_log.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import credentials_in, verify, with_all_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import certificates_dir

RBAC = "rbac.authorization.k8s.io"


def binding_name(user: str) -> str:
    """With a prefix, so that no binding of somebody else's is replaced."""
    return f"quorum.kubeadm:user:{user}"


def issue(given: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Return a new kubeconfig."""
    pki = root / certificates_dir(root)
    cluster = {**given["cluster_configuration"], "certificatesDir": str(pki), "kubernetesVersion": own_version(runner)}
    documents = [kubeadm_config.init_configuration(given["init_configuration"]), kubeadm_config.cluster_configuration(cluster)]
    options = [f"--client-name={given['name']}", *(f"--org={group}" for group in given["groups"]), f"--validity-period={given['days'] * 24}h"]
    done = runner(["kubeadm", "kubeconfig", "user", *options, "--config", "/dev/stdin"], kubeadm_config.render(documents))
    if done.rc:
        raise KubeadmError("kubeadm kubeconfig user", done._replace(stdout=""))
    verify("user.conf", *credentials_in(done.stdout), root)
    return with_all_authorities(done.stdout, pki)


def grant(given: Mapping[str, Any], check_mode: bool, kubectl: Kubectl, runner: Runner = run, root: Path = Path("/")) -> dict[str, Any]:
    """Whatever can be refused comes before the binding, which is the only change."""
    if not kubectl.objects("get", "clusterrole", given["role"], "--ignore-not-found"):
        raise Refused(f"the cluster has no ClusterRole {given['role']}, so nothing was changed; `kubectl get clusterroles` lists them")
    kubeconfig = issue(given, runner, root) if given["issue"] and not check_mode else ""
    name = binding_name(given["name"])
    wanted = {
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": given["role"]},
        "subjects": [{"apiGroup": RBAC, "kind": "User", "name": given["name"]}],
    }
    there = kubectl.objects("get", "clusterrolebinding", name, "--ignore-not-found")
    changed = not there or any(there[0].get(field) != value for field, value in wanted.items())
    if changed and not check_mode:
        # The role of a binding cannot be changed.
        kubectl("delete", "clusterrolebinding", name, "--ignore-not-found")
        kubectl("apply", "-f", "-", stdin=json.dumps({"apiVersion": f"{RBAC}/v1", "kind": "ClusterRoleBinding", "metadata": {"name": name}, **wanted}))
    return {"changed": changed, "kubeconfig": kubeconfig}


def main(module: AnsibleModule) -> None:
    with failing(module):
        module.exit_json(**grant(module.params, module.check_mode, local_kubectl(Deadline(RESTART))))


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str", "required": True},
        "groups": {"type": "list", "elements": "str", "default": []},
        "role": {"type": "str", "required": True},
        "days": {"type": "int", "required": True},
        "issue": {"type": "bool", "default": True},
        "cluster_configuration": {"type": "dict", "default": {}},
        "init_configuration": {"type": "dict", "default": {}},
    },
    supports_check_mode=True,
)
