# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until the cloud controller manager has initialised nodes.

Fails after a minute if no controller is installed, or if the controller rejects a node.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import report, wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice


def main(module: AnsibleModule) -> None:
    """Wait, and report."""
    given = module.params
    with failing(module, nodes=[]):
        found = [] if module.check_mode else wait(Kubectl(given["kubeconfig"], Deadline(given["timeout"])), given["nodes"], given["deleted_only"])
    if found:
        module.fail_json(msg=with_advice(report(found)), nodes=[name for one in found for name in one.names])
    module.exit_json(changed=False, nodes=[])


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "required": True},
        "deleted_only": {"type": "bool", "default": False},
        "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
