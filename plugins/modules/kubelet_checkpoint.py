#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a kubelet that refuses a checkpoint write a new one."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_checkpoint
short_description: Restart a kubelet without a checkpoint that it refuses
version_added: 0.25.0
author: Quorum contributors (@quorum)
description:
  - If the kubelet keeps exiting over the checkpoint of its CPU or memory manager, moves that file to the backups, and waits until the kubelet stays up.
  - Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Let the kubelet write new checkpoints
  quorum.kubeadm.kubelet_checkpoint:
"""

RETURN = r"""
note:
  description: Where the old checkpoints are, for the operator.
  returned: if one was set aside
  type: str
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import checkpoints


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    if module.check_mode:
        module.exit_json(changed=bool(checkpoints.read(Path("/"), True)))
    with failing(module):
        copies = checkpoints.renew(run, Path("/"))
    module.exit_json(changed=bool(copies), **({"note": f"The old checkpoint is kept as {' and '.join(copies)}."} if copies else {}))


if __name__ == "__main__":
    main()
