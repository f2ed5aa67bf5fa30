# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a node is ready after maintenance.

Runs on the node. Waits until the kubelet has reported it as Ready since the kubelet started, with the expected version. On a control plane, also waits until
all components are healthy and the etcd member has caught up.
Then compares the API server's answers with those that `api_server_answers` has recorded, if any, and deletes that record.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.serving import booted, wait_until_back


def main(module: AnsibleModule) -> None:
    given = module.params
    if module.check_mode:
        module.exit_json(changed=False, seconds=0.0, booted=0.0)
    with failing(module):
        seconds = wait_until_back(given["node"], given["control_plane"], given["timeout"], given["version"])
    module.exit_json(changed=False, seconds=seconds, booted=booted())


STEP = ModuleStep(
    main,
    argument_spec={
        "node": {"type": "str", "required": True},
        "control_plane": {"type": "bool", "required": True},
        "version": {"type": "str", "default": ""},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
