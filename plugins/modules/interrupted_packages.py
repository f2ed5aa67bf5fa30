#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete the packages that a killed package manager has left by half."""

from __future__ import annotations

DOCUMENTATION = r"""
module: interrupted_packages
short_description: Complete an interrupted package installation
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - After dpkg is killed or the machine loses power, APT installs nothing until C(dpkg --configure -a) has run. This module runs it, and keeps existing
    configuration files.
  - It does the same if a package of this collection's roles is unpacked but not configured, as after a killed APT.
  - Does nothing if dpkg has completed, or on systems without dpkg. Waits for a package manager that is running.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  patience:
    description: Seconds to wait for a running package manager.
    type: float
    default: 600
"""

EXAMPLES = r"""
- name: Complete what was installed by half
  quorum.kubeadm.interrupted_packages:
  become: true
"""

RETURN = r"""
interrupted:
  description: Whether there was something to complete.
  returned: success
  type: bool
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages import complete, is_interrupted

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={"patience": {"type": "float", "default": 600}}, supports_check_mode=True)
    needed = is_interrupted(ROOT)
    with failing(module):
        if needed and not module.check_mode:
            needed = complete(module.params["patience"], run, ROOT)
    module.exit_json(changed=needed, interrupted=needed)


if __name__ == "__main__":
    main()
