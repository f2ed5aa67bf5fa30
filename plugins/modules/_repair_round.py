#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _repair_round."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _repair_round
short_description: Internal. Choose the next remedy of a repair, and do the controller's part of it
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_repair_round.py), each of which has its own options.
"""

EXAMPLES = r"""
# See playbooks/tasks/repair/round.yml.
"""
