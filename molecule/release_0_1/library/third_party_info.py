# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module of somebody else's that was written against release 0.1.0. It imports in both forms, from files that have moved and names that were renamed."""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils import kubeadm_config, machine
from ansible_collections.quorum.kubeadm.plugins.module_utils.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils.membership import actual_membership
from ansible_collections.quorum.kubeadm.plugins.module_utils.node_state import MEMBERS, UNFINISHED


def main():
    module = AnsibleModule(
        argument_spec={
            "root": {"type": "path", "default": "/"},
            "version_command": {"type": "list", "elements": "str", "default": ["kubelet", "--version"]},
        }
    )
    root = Path(module.params["root"])
    membership = actual_membership(root)
    module.exit_json(
        state=membership["state"],
        ca_hash=membership["ca_hash"],
        member=membership["state"] in MEMBERS,
        unfinished=(root / UNFINISHED).exists(),
        version=kubeadm_config.version_tag(machine.parse_version(run(module.params["version_command"]).stdout)),
    )


if __name__ == "__main__":
    main()
