# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The note on the page of every module that is not meant to be called directly."""

from __future__ import annotations


class ModuleDocFragment:
    """Marks a module as internal."""

    DOCUMENTATION = r"""
options: {}
notes:
  - This module is internal. The collection's own playbooks and roles use it, and it is not meant to be called directly. Any release may change or remove it.
"""
