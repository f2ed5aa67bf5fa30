#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declare nodes out of service, or take that back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: repair_taint
short_description: Set or remove the out-of-service taint of nodes
version_added: 0.21.0
author: Quorum contributors (@quorum)
description:
  - Runs on a working control plane. Sets the taint C(node.kubernetes.io/out-of-service), and waits until Kubernetes has deleted the nodes' pods and
    begun to detach their volumes. A node whose kubelet still reports is refused.
  - Deletes the evicted pods of StatefulSets itself, which Kubernetes would do up to 20 seconds later.
  - The caller must know that the machines are off. Otherwise two pods may write to one volume.
  - Removes only the taint that it has set, which has the value C(quorum.kubeadm).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.internal
options:
  names:
    description: The names of the Nodes.
    type: list
    elements: str
    required: true
  state:
    description: Whether they are to have the taint.
    type: str
    choices: [present, absent]
    required: true
  timeout:
    description: Seconds for each wait.
    type: int
    default: 120
"""

EXAMPLES = r"""
- name: Free the pods and volumes of a machine that is off
  quorum.kubeadm.repair_taint:
    names: [w2]
    state: present
"""

RETURN = r"""
note:
  description: Names the pods that stay because they tolerate the taint; empty if there are none.
  returned: success
  type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.out_of_service import set_taint, wait_until_free


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "absent"], "required": True},
            "timeout": {"type": "int", "default": 120},
            "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
        },
        supports_check_mode=True,
    )
    given = module.params
    present = given["state"] == "present"
    with failing(module):
        kubectl = Kubectl(given["kubeconfig"], Deadline(given["timeout"]))
        changed = [set_taint(kubectl.within(), name, present, module.check_mode) for name in given["names"]]
        staying = [pod for name in given["names"] if present and not module.check_mode for pod in wait_until_free(kubectl.within(), name)]
    note = f"these pods tolerate the taint, and keep their volumes until you delete them: {', '.join(staying)}" if staying else ""
    module.exit_json(changed=any(changed), note=note)


if __name__ == "__main__":
    main()
