# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a cluster is healthy enough for a drill."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_health import LOCAL, look_at_etcd, node_problems
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import CLIENT_CERTIFICATE, asker, local_endpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError

PAUSE = 0.5


def main(module: AnsibleModule) -> None:
    """Look until all is well."""
    deadline = Deadline(module.params["timeout"])
    with failing(module):
        kubectl = local_kubectl(deadline)
        ask = asker() if (Path("/") / CLIENT_CERTIFICATE).exists() else None
    for _attempt in attempts(deadline, PAUSE):
        try:
            problems = node_problems(kubectl.objects("get", "nodes"), module.params["nodes"])
        except KubectlError as error:
            problems = [str(error)]
        more, leader = look_at_etcd(ask, module.params["voters"], local_endpoints() or LOCAL) if ask else ([], "")
        if not problems and not more:
            module.exit_json(changed=False, etcd_leader=leader)
    module.fail_json(msg=f"after {module.params['timeout']:g} s the cluster is not healthy: {'; '.join([*problems, *more])}")


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "required": True},
        "voters": {"type": "int", "required": True},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
