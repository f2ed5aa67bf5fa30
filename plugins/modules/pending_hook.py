#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record on a Node that its hook has yet to run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pending_hook
short_description: Record that a node's hook after the return has yet to run
version_added: 0.16.0
author: Quorum contributors (@quorum)
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
description:
  - Sets or removes the annotation C(quorum.kubeadm/hook-pending) of a Node, by which the next run knows what an interrupted one has left undone.
  - Runs on a working control plane.
options:
  node:
    description: The name of the Node.
    type: str
    required: true
  state:
    description: Whether the hook is pending.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Record that the hook has run
  quorum.kubeadm.pending_hook:
    node: w1
    state: absent
  become: true
  delegate_to: cp1
"""

RETURN = r"""
changed:
  description: Whether the annotation was set or removed. False for a Node that does not exist.
  returned: success
  type: bool
"""

import json

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import HOOK_PENDING
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"node": {"type": "str", "required": True}, "state": {"type": "str", "choices": ["present", "absent"], "default": "present"}},
        supports_check_mode=True,
    )
    name, wanted = module.params["node"], "after-return" if module.params["state"] == "present" else None
    with failing(module):
        kubectl = local_kubectl(Deadline(RESTART))
        nodes = kubectl.objects("get", "node", name, "--ignore-not-found")
        changed = any(node["metadata"].get("annotations", {}).get(HOOK_PENDING) != wanted for node in nodes)
        if changed and not module.check_mode:
            kubectl("patch", "node", name, "--type=merge", "--patch", json.dumps({"metadata": {"annotations": {HOOK_PENDING: wanted}}}))
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
