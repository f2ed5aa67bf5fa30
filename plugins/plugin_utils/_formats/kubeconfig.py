# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's kubeconfig on the controller."""

from __future__ import annotations

import os
import re
import stat
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic

MODE = 0o600


def with_server(text: str, server: str) -> str:
    """Return a kubeconfig whose clusters have this server, host and port; an empty one leaves what is there.

    Edited as text: kubeadm's file stays as it is in everything else.
    """
    return re.sub(r"(?m)^( +server:) .*$", lambda line: f"{line[1]} https://{server}", text) if server else text


def is_as_wanted(path: Path, text: str) -> bool:
    """Tell whether the file has this content and only its owner may read it."""
    try:
        return path.read_text(encoding="utf-8") == text and stat.S_IMODE(path.stat().st_mode) == MODE
    except (FileNotFoundError, NotADirectoryError, UnicodeDecodeError):
        return False


def write(path: Path, text: str) -> None:
    """Put the file in its place in one step. At no moment has it another mode: it holds the key of the cluster's administrator."""
    path.parent.mkdir(parents=True, exist_ok=True)
    atomic.write(path, text, MODE)


def unwritable(path: Path) -> str:
    """Why nothing can be written at a path, nothing where it can; directories that are missing are made."""
    there = next(parent for parent in (path, *path.parents) if parent.exists() and not (parent == path and path.is_file()))
    if not there.is_dir():
        return f"{there} is not a directory"
    # Root may write in /proc, and cannot.
    if not os.access(there, os.W_OK | os.X_OK) or there.parts[1:2] in (("proc",), ("sys",)):
        return f"{path} cannot be written on the controller"
    return ""


def fault(path: Path) -> tuple[str, str] | None:
    """Why a file cannot be written, or should not be, and what to write; None where it can. Directories that are missing are made."""
    if path.is_dir():
        return f"{path} is a directory", f"write the name of a file, such as {path / 'kubeconfig'}"
    wrong = unwritable(path)
    if wrong:
        return wrong, "write another path, such as ~/kubeconfig"
    text = path.read_bytes().decode(errors="replace").strip() if path.exists() else ""
    if text:
        # Each cluster has one server. With kubectl's own file, the access to all others would be gone.
        servers = len(re.findall(r"(?m)^ +server:", text))
        if servers != 1:
            return f"{path} {'has several clusters' if servers else 'is no kubeconfig'}, and would be replaced", "write the path of a file of its own"
    return None
