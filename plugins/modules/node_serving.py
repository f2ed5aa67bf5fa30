#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a node serves again after it was worked on."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_serving
short_description: Wait until a node is ready after maintenance
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Runs on the node. Waits until the kubelet has reported it as Ready since the kubelet started, with the expected version. On a control plane, also waits
    until all components are healthy and the etcd member has caught up.
  - Then compares the API server's answers with those that M(quorum.kubeadm.api_server_answers) has recorded, if any, and deletes that record.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.node
  - quorum.kubeadm.cluster.wait
  - quorum.kubeadm.internal
options:
  control_plane:
    description: Whether it is a control plane.
    type: bool
    required: true
  version:
    description: The version of the kubelet that it has to report. Not given, any.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Wait until it serves again
  quorum.kubeadm.node_serving:
    node: w1
    control_plane: false
  become: true
"""

RETURN = r"""
seconds:
  description: How long that took; nothing in check mode, which does not wait.
  returned: success
  type: float
booted:
  description: When the node booted, in seconds since the epoch by its own clock; 0 in check mode.
  returned: success
  type: float
  version_added: 0.9.0
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.serving import booted, wait_until_back


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "required": True},
            "control_plane": {"type": "bool", "required": True},
            "version": {"type": "str", "default": ""},
            "timeout": {"type": "float", "default": 300},
        },
        supports_check_mode=True,
    )
    given = module.params
    if module.check_mode:
        module.exit_json(changed=False, seconds=0.0, booted=0.0)
    with failing(module):
        seconds = wait_until_back(given["node"], given["control_plane"], given["timeout"], given["version"])
    module.exit_json(changed=False, seconds=seconds, booted=booted())


if __name__ == "__main__":
    main()
