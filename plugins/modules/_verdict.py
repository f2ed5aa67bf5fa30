#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _verdict."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _verdict
short_description: Internal. Judge what the hosts have registered, and print a line for each check
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_verdict.py), each of which has its own options.
"""

EXAMPLES = r"""
# See playbooks/tasks/verify/checks.yml and playbooks/status.yml.
"""
