# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands on this machine. One that fails or takes too long raises, so no check passes because its probe has failed."""

from __future__ import annotations

import os
import shlex
import subprocess
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
STATE = ROOT / "lab/.state"
AS_ROOT = ROOT / "lab/as_root"
FILES = ROOT / "tests/long/files"
# Persistent SSH connections to the lab's machines, apart from the user's own.
CONNECTIONS = Path.home() / ".ansible/cp-lab"


class CommandFailed(Exception):
    """A command has failed or timed out."""


def environment(**changes):
    return {
        **os.environ,
        "PATH": f"{ROOT / '.venv/bin'}:{os.environ['PATH']}",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(CONNECTIONS),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_FORCE_COLOR": "0",
        # Tests wait for tasks, and count changes in the recap.
        "ANSIBLE_STDOUT_CALLBACK": "default",
        **changes,
    }


def command(*words, stdin="", seconds=180, cwd=ROOT, env=None):
    """The standard output of a command that succeeds."""
    words = [str(word) for word in words]
    try:
        ended = subprocess.run(words, input=stdin, capture_output=True, text=True, errors="replace", timeout=seconds, cwd=cwd, env=env or environment())
    except subprocess.TimeoutExpired:
        raise CommandFailed(f"{shlex.join(words)} has not ended within {seconds} s") from None
    if ended.returncode:
        raise CommandFailed(f"{shlex.join(words)} has exit status {ended.returncode}\n{ended.stdout[-3000:]}{ended.stderr[-3000:]}")
    return ended.stdout


def export(commit, directory):
    """The files of an earlier commit, in a new directory."""
    directory.mkdir()
    archive = directory.with_suffix(".tar")
    command("git", "archive", f"--output={archive}", commit)
    command("tar", "--extract", "--file", archive, "--directory", directory)
    (directory / "lab/.state").symlink_to(STATE)
    return directory


def report(*lines):
    """Show progress or measured figures."""
    for line in lines:
        print(f"    {time.strftime('%T')}  {line}", flush=True)
