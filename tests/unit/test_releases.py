# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every name of every release still works. The lists are in tests/releases."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

RELEASES = Path(__file__).parents[1] / "releases"


def names(command):
    """Run the tool in a process of its own: it installs Ansible's collection loader."""
    result = subprocess.run([sys.executable, str(RELEASES / "names.py"), command], capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


def test_every_name_of_every_release_works():
    assert names("missing") == "", "keep the old name as an alias, or redirect it in meta/runtime.yml"


def test_every_name_of_this_checkout_is_listed():
    assert names("unlisted") == "", "run tests/releases/names.py update"
