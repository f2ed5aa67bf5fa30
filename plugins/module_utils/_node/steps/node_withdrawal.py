# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a node's remaining pods out of their Services.

A drain leaves the pods of DaemonSets. This marks them as not ready with the kubelet's certificate, and waits 5 to 15 seconds while they still serve.
Stops the kubelet, which would mark them as ready again. Use it only before `node_reset`, or start the kubelet afterwards.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown.program import withdraw


def main(module: AnsibleModule) -> None:
    pods, problems = withdraw(Path("/"), module.check_mode)
    if problems:
        module.warn(f"Pods may still be in their Services when the machine is reset: {problems[0]}")
    module.exit_json(changed=bool(pods), pods=pods)


STEP = ModuleStep(main, argument_spec={}, supports_check_mode=True)
