#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lead the traffic of Services away from a node that is about to be reset."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_withdrawal
short_description: Take a node's remaining pods out of their Services
version_added: 0.25.0
author: Quorum contributors (@quorum)
description:
  - A drain leaves the pods of DaemonSets. This marks them as not ready with the kubelet's certificate, and waits 5 to 15 seconds while they still serve.
  - Stops the kubelet, which would mark them as ready again. Use it only before M(quorum.kubeadm.node_reset), or start the kubelet afterwards.
  - If the API does not answer within ten seconds, it only warns.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Take the remaining pods out of their Services
  quorum.kubeadm.node_withdrawal:
  become: true
"""

RETURN = r"""
pods:
  description: How many pods were ready.
  returned: success
  type: int
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown.program import withdraw


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    pods, problems = withdraw(Path("/"), module.check_mode)
    if problems:
        module.warn(f"Pods may still be in their Services when the machine is reset: {problems[0]}")
    module.exit_json(changed=bool(pods), pods=pods)


if __name__ == "__main__":
    main()
