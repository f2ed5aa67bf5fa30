#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let another member lead etcd."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_leader
short_description: Move etcd's leadership to another member
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Moves the leadership from a member that is about to stop to a healthy voter. Writes pause for milliseconds, instead of the second or two of an election.
    Does nothing if another member is already the leader.
  - Runs on any control plane with an etcd member that kubeadm created, and uses etcd's JSON gateway.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  away_from:
    description: The name of the member that is not to lead.
    type: str
    required: true
  rather_not:
    description: Names of members that are to lead only when there is no other, since they will stop later.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Let another member lead before this one stops
  quorum.kubeadm.etcd_leader:
    away_from: cp2
    rather_not: [cp1]
  become: true
"""

RETURN = r"""
leader:
  description: The name of the member that leads now; empty where kubeadm runs no etcd on this host, and while none leads.
  returned: success
  type: str
  sample: cp3
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError, asker, local_endpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.leadership import move


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"away_from": {"type": "str", "required": True}, "rather_not": {"type": "list", "elements": "str", "default": []}},
        supports_check_mode=True,
    )
    endpoints = local_endpoints(Path("/"))
    if not endpoints:
        module.exit_json(changed=False, leader="")
    try:
        changed, leads = move(asker(), endpoints, module.params["away_from"], module.params["rather_not"], module.check_mode)
    except (EtcdError, OSError) as error:
        module.fail_json(msg=f"etcd's leadership cannot be moved: {error}")
    module.exit_json(changed=changed, leader=leads)


if __name__ == "__main__":
    main()
