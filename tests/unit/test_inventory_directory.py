# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible parses every file in an inventory's directory that is not hidden, and runs those that are executable. No advice may put one there."""

from __future__ import annotations

import re
from pathlib import Path

from builders.task_files import FILES, read, tasks

ROOT = Path(__file__).resolve().parents[2]
VISIBLE = re.compile(r"""inventory_dir (?:}+|~ ['"])/[^.]""")


def test_no_advice_names_a_visible_file_in_the_inventory():
    patterns = ("docs/**/*.md", "roles/*/README.md", "inventories/*/group_vars/**/*.yml", "plugins/plugin_utils/**/*.py")
    files = [file for pattern in patterns for file in ROOT.glob(pattern)]
    assert files
    # adopt has its hidden directory in a constant.
    assert [line for file in files for line in file.read_text().splitlines() if VISIBLE.search(line) and "{PATCHES}" not in line] == []


def test_tasks_on_the_controller_have_the_directory_of_the_inventory():
    every = [task for path in FILES for task in tasks(read(path))]
    delegated = [task for task in every if task.get("delegate_to") == "localhost" or task.get("loop") == "{{ __drill_where }}"]
    assert delegated and [task["name"] for task in delegated if "inventory_dir" not in task.get("vars", {})] == []
    assert [play["name"] for play in every if play.get("hosts") == "localhost"] == []
