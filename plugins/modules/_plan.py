#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _plan."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _plan
short_description: Internal. Read the hosts, plan a run, and say what it did
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_plan.py), each of which has its own options.
"""

EXAMPLES = r"""
# See playbooks/tasks/nodes/facts_and_plan.yml.
"""
