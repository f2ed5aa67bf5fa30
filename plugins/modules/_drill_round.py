#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _drill_round."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_round
short_description: Internal. Choose the target of a drill's round, record the round, and report all rounds
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_drill_round.py), each of which has its own options.
"""

EXAMPLES = r"""
# See roles/drill/tasks/round.yml.
"""
