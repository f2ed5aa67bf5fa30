# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart a kubelet without a checkpoint that it refuses.

If the kubelet keeps exiting over the checkpoint of its CPU or memory manager, moves that file to the backups, and waits until the kubelet stays up.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import checkpoints


def main(module: AnsibleModule) -> None:
    if module.check_mode:
        module.exit_json(changed=bool(checkpoints.read(Path("/"), True)))
    with failing(module):
        copies = checkpoints.renew(run, Path("/"))
    module.exit_json(changed=bool(copies), **({"note": f"The old checkpoint is kept as {' and '.join(copies)}."} if copies else {}))


STEP = ModuleStep(main, argument_spec={}, supports_check_mode=True)
