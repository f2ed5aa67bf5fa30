# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify that a cluster stays available without one of its nodes.

Before maintenance of a node, verifies that the API server of every other control plane is ready, and that every other etcd member is a healthy voter without
alarms. Returns whether etcd keeps its quorum without this node.
Waits until a controller manager and a scheduler hold their leases, because evicted pods are not replaced without them.
Runs on a working control plane. Retries for a short time, because API servers are not ready during an etcd election, and then fails with all problems.
A cluster with one or two etcd members is unavailable during maintenance of a control plane. That is reported in the result and does not fail the task.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate import wait_until_open


def main(module: AnsibleModule) -> None:
    with failing(module):
        module.exit_json(changed=False, quorum=wait_until_open(module.params["node"], module.params["timeout"], module.params["absent"]))


STEP = ModuleStep(
    main,
    argument_spec={
        "node": {"type": "str", "required": True},
        "absent": {"type": "list", "elements": "str", "default": []},
        "timeout": {"type": "float", "default": 60},
    },
    supports_check_mode=True,
)
