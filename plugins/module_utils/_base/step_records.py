# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of an unfinished step: a file that is written before the step and removed after it, so that the run after a killed one continues.

It is whole and on the disk before the step begins. Its directory must exist.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of


def mark(path: Path, text: str = "", mode: int | None = None) -> None:
    """Record a few words, or only that the step has begun. Without a mode the umask decides."""
    atomic.write(path, text, mode)


def store(path: Path, record: Mapping[str, object], mode: int | None = atomic.PRIVATE) -> None:
    """Record fields as JSON."""
    atomic.write(path, json.dumps(record), mode)


def load(path: Path, strict: bool = False) -> Any:
    """Return the stored fields, or None if there are none. A damaged record counts as none; with `strict` it raises ValueError."""
    try:
        record = json.loads(text_of(path) or "null")
        if record is None or isinstance(record, dict):
            return record
    except ValueError:
        pass
    if strict:
        raise ValueError(f"{path} is damaged: it is not a JSON object")
    return None


def clear(path: Path) -> None:
    """Remove the record, if there is one."""
    path.unlink(missing_ok=True)
