#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin worker_expectations, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: worker_expectations
short_description: Evaluate a task file once for workers that are alike
version_added: 0.10.0
author: Quorum contributors (@quorum)
description:
  - Groups the workers of the play by their part of the plan in C(planned), their facts in C(found), and their variables for roles.
  - Evaluates the task file once for each group, which M(quorum.kubeadm.host_differences) otherwise does for each host.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  file:
    description: The task file, relative to the file of this task.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Evaluate the roles for the workers
  quorum.kubeadm.worker_expectations:
    file: tasks/site/compared.yml
  run_once: true
  register: __site_expected
"""

RETURN = r"""
expected:
  description: For each group, the arguments of the modules as JSON. They contain secrets, so Ansible does not show the result.
  returned: always
  type: dict
not_compared:
  description: The hosts that have work in any case.
  returned: always
  type: list
  elements: str
"""
