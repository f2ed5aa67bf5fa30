# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's kubeconfig on the controller."""

from __future__ import annotations

import hashlib
import os
import re
import stat
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_origin import Origin, origin_of

MODE = 0o600
OWN_FILE = "write another path"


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


def read(path: Path) -> str:
    """The text of whatever file is there; empty without one."""
    if not path.is_file():
        return ""
    with path.open(encoding="utf-8", errors="replace") as file:
        # So much is enough to see that it is no kubeconfig of ours.
        return file.read(INPUT.size)


def fault(path: Path, wanted: Origin | None = None) -> tuple[str, str] | None:
    """Why a kubeconfig of this origin cannot be written, or should not be, and what to write; None where it can. Directories that are missing are made."""
    if path.is_dir():
        return f"{path} is a directory", f"write the name of a file, such as {path / 'kubeconfig'}"
    wrong = unwritable(path)
    if wrong:
        return wrong, "write another path, such as ~/kubeconfig"
    there = origin_of(read(path))
    if read(path).strip() and not there.is_plain:
        wrong = "has several clusters" if len(there.servers) > 1 else "has other logins than the administrator's" if there.servers else "is no kubeconfig"
        return f"{path} {wrong}, and would be replaced", OWN_FILE
    if there.servers and wanted and not there.gives_way_to(wanted):
        return f"{path} has the credentials of another CA, for {there.servers[0]}, and would be replaced", f"{OWN_FILE}; or delete it if nobody needs it"
    return None


def keep_former(path: Path) -> Path:
    """Copy the file beside itself, and return where. The server alone does not prove that its cluster is gone."""
    content = path.read_bytes()
    copy = path.with_name(f"{path.name}.{hashlib.sha256(content).hexdigest()[:8]}")
    atomic.write(copy, content, MODE)
    return copy
