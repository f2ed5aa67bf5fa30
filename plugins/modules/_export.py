#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _export."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _export
short_description: Internal. Write an inventory, a bundle or an archive on the controller
author: Quorum contributors (@quorum)
description: The option C(step) selects one of the steps in C(plugins/action/_export.py), each of which has its own options.
"""

EXAMPLES = r"""
# See playbooks/snapshot.yml.
"""
