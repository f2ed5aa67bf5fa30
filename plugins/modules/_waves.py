#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _waves."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _waves
short_description: Internal. Order the visits of a rolling procedure, choose its waves, and wait for its gates
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_waves.py), each of which has its own options.
"""

EXAMPLES = r"""
# See playbooks/tasks/maintenance/next_wave.yml.
"""
