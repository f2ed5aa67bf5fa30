# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that write the files of systemd units."""

from __future__ import annotations


class ModuleDocFragment:
    """For modules that check whether units have loaded their files."""

    DOCUMENTATION = r"""
options:
  units:
    description:
      - Units that are only inspected. The task reports a change when one of them runs with older files, so that it can notify a handler of your own.
    type: list
    elements: str
    default: []
  boot_units:
    description:
      - Units to enable, so that they start at boot.
    type: list
    elements: str
    default: []
"""
