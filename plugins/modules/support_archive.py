#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin support_archive, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: support_archive
short_description: Prepare or write a support archive
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - Reads what the tasks of the playbook C(quorum.kubeadm.support_archive) have registered.
  - Runs on the controller, and connects to no host.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
attributes:
  idempotent:
    support: none
    description: Each run writes a new archive.
options:
  stage:
    description:
      - V(prepare) checks the playbook's variables, and combines the secrets of all hosts. Ansible does not show its result.
      - V(write) packs what M(quorum.kubeadm.support_info) has collected.
    type: str
    choices: [prepare, write]
    required: true
"""

EXAMPLES = r"""
- name: Write the archive
  quorum.kubeadm.support_archive:
    stage: write
  run_once: true
"""

RETURN = r"""
path:
  description: The archive on the controller.
  returned: success
  type: str
"""
