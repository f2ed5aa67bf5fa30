# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible parses every file in an inventory's directory that is not hidden, and runs those that are executable. No advice may put one there."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
VISIBLE = re.compile(r"""inventory_dir (?:}+|~ ['"])/[^.]""")


def test_no_advice_names_a_visible_file_in_the_inventory():
    patterns = ("docs/**/*.md", "roles/*/README.md", "inventories/*/group_vars/**/*.yml", "plugins/plugin_utils/**/*.py")
    files = [file for pattern in patterns for file in ROOT.glob(pattern)]
    assert files
    # adopt has its hidden directory in a constant.
    assert [line for file in files for line in file.read_text().splitlines() if VISIBLE.search(line) and "{PATCHES}" not in line] == []
