#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a host's part of a support archive."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _support_info
short_description: Internal. Read a host's part of a support archive
author: Quorum contributors (@quorum)
description:
  - Without O(log_size), returns the secret values that the host and its variables contain. Ansible does not show them.
  - With it, reads states, configuration files and logs, removes the secrets on the controller, and leaves the rest there for C(_export:support_archive).
options:
  objects:
    description: Whether to ask the host's API server for nodes, pods and events.
    type: bool
    default: false
  log_size:
    description: The limit for all logs of the host together, in bytes.
    type: int
  hours:
    description: The age of the oldest log line.
    type: int
    default: 24
"""

EXAMPLES = r"""
# See playbooks/support_archive.yml.
"""

import os
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._support import parts, secret_sources


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"objects": {"type": "bool", "default": False}, "log_size": {"type": "int"}, "hours": {"type": "int", "default": 24}},
        supports_check_mode=True,
    )
    if os.geteuid() != 0:
        module.fail_json(msg="only root can read the secrets that must be removed from the logs: set `ansible_become: true`")
    root = Path("/")
    found = secret_sources.collect(root, module.params["objects"]) if module.params["log_size"] is None else parts.collect(root, **module.params)
    module.exit_json(changed=False, parts=[part._asdict() for part in found if part.content or part.note])


if __name__ == "__main__":
    main()
