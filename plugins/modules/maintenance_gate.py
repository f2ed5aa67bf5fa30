#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a cluster goes on without one of its nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_gate
short_description: Verify that a cluster stays available without one of its nodes
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Before maintenance of a node, verifies that the API server of every other control plane is ready, and that every other etcd member is a healthy voter
    without alarms. Returns whether etcd keeps its quorum without this node.
  - Waits until a controller manager and a scheduler hold their leases, because evicted pods are not replaced without them.
  - Runs on a working control plane. Retries for a short time, because API servers are not ready during an etcd election, and then fails with all problems.
  - On a dedicated etcd host, it checks only etcd.
  - A cluster with one or two etcd members is unavailable during maintenance of a control plane. That is reported in the result and does not fail the task.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.node
  - quorum.kubeadm.cluster.timeout
  - quorum.kubeadm.internal
options:
  absent:
    description: Nodes that are known to be down. They need not be ready, but etcd must keep its quorum without them and O(node).
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Require that the others do without it
  quorum.kubeadm.maintenance_gate:
    node: cp2
  become: true
  delegate_to: cp1
  register: gate

- name: Say how it is with etcd
  ansible.builtin.debug:
    msg: "{{ gate.quorum }}"
"""

RETURN = r"""
quorum:
  description: How it is with etcd without the node; empty where kubeadm runs no etcd on the host that was asked.
  returned: success
  type: str
  sample: etcd has 2 healthy of 3 voters without cp2, and needs 2
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate import wait_until_open


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "required": True},
            "absent": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "float", "default": 60},
        },
        supports_check_mode=True,
    )
    with failing(module):
        module.exit_json(changed=False, quorum=wait_until_open(module.params["node"], module.params["timeout"], module.params["absent"]))


if __name__ == "__main__":
    main()
