# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own programs, for tests of what only they can show."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

COLLECTIONS = Path(__file__).parents[2] / "collections"
# By default Ansible looks for results a thousand times a second.
CONFIGURATION = "[defaults]\ninternal_poll_interval = 0.01\n"


def run_in(directory: Path, program: str, *arguments: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run a program of the ansible-core that is tested, with this collection and without its ansible.cfg."""
    if not (directory / "ansible.cfg").exists():
        (directory / "ansible.cfg").write_text(CONFIGURATION, encoding="utf-8")
    environment = {**os.environ, "ANSIBLE_CONFIG": "ansible.cfg", "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "ANSIBLE_NOCOLOR": "1"}
    command = [sys.executable, str(Path(sys.executable).with_name(program)), *arguments]
    return subprocess.run(command, input=stdin, capture_output=True, text=True, env=environment, cwd=directory, check=False)
