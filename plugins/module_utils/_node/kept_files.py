# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files as they were before a trial, until it is known whether what is new works."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES

BEFORE = f"{KUBERNETES}/quorum.kubeadm/before"
# Apart from the others, since another playbook judges them.
CONTAINERD = f"{KUBERNETES}/quorum.kubeadm/containerd-before"
# Stands for a file that there was not.
ABSENT = ".absent"


def keep(paths: Iterable[str], root: Path, store: str = BEFORE) -> None:
    """Keep these files, paths relative to the root directory, as they are now.

    What an earlier run has kept, and not judged, stays: it is older, and known to have worked.
    """
    for path in paths:
        source, kept = root / path, root / store / path
        absent = kept.with_name(kept.name + ABSENT)
        if kept.exists() or absent.exists():
            continue
        _directory(kept.parent, root)
        if source.is_file():
            backups.copy(source, kept)
        elif not source.exists():
            atomic.write(absent, "")


def _directory(path: Path, root: Path) -> None:
    """Make a directory below ours that only root can read: keys may be kept in it."""
    if not path.exists():
        if path != root / KUBERNETES:
            _directory(path.parent, root)
        path.mkdir(mode=0o700)


def is_keeping(root: Path, store: str = BEFORE) -> bool:
    """Tell whether there is a trial that has not been judged."""
    return os.path.isdir(root / store)


def text_before(path: str, root: Path) -> str:
    """Return what a file had before the trial."""
    kept = root / BEFORE / path
    return "" if kept.with_name(kept.name + ABSENT).exists() else text_of(kept if kept.exists() else root / path)


def differs(path: str, root: Path) -> bool:
    """Tell whether the trial has changed a file."""
    return text_before(path, root) != text_of(root / path)


def put_back(root: Path, store: str = BEFORE) -> list[str]:
    """Write all that was kept and has changed since over what is there; return the paths."""
    before = root / store
    changed = []
    for kept in sorted(path for path in before.rglob("*") if path.is_file() and not atomic.is_temporary(path)) if before.is_dir() else []:
        path = str(kept.relative_to(before))
        if path.endswith(ABSENT):
            target = root / path[: -len(ABSENT)]
            if target.exists():
                target.unlink()
                changed.append(path[: -len(ABSENT)])
        elif not (root / path).exists() or (root / path).read_bytes() != kept.read_bytes():
            atomic.rewrite(root / path, kept.read_bytes(), kept.stat())
            changed.append(path)
    return changed


def forget(root: Path, store: str = BEFORE) -> None:
    """Forget what was kept: what is new works, or what was old is back."""
    shutil.rmtree(root / store, ignore_errors=True)
