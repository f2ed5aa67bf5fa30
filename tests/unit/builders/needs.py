# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a test needs besides Python. Without it the test is skipped, or fails if QUORUM_NO_SKIPS is set, as by `make unit`."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
BUNDLE = ROOT / "lab/.state/bundle"


def has_history() -> bool:
    if not (shutil.which("git") and (ROOT / ".git").exists()):
        return False
    return subprocess.run(["git", "rev-parse", "--is-shallow-repository"], cwd=ROOT, capture_output=True, check=False).stdout == b"false\n"


def has_ipv6() -> bool:
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return False
    return True


# Any other name is that of a program.
CONDITIONS = {
    "bundle": (lambda: os.access(BUNDLE / "bin/kubeadm", os.X_OK), "a Kubernetes bundle (make setup)"),
    "history": (has_history, "a clone with its history (git fetch --unshallow)"),
    "ipv6": (has_ipv6, "the address ::1"),
    "linux": (lambda: sys.platform == "linux", "Linux"),
    "root": (lambda: os.geteuid() == 0, "root"),
}


def need(*names: str) -> None:
    """For fixtures and helpers; a test has the marker `needs`."""
    for name in names:
        is_there, what = CONDITIONS.get(name) or (lambda program=name: shutil.which(program), f"the program {name}")
        if not is_there():
            pytest.skip(f"needs {what}")
