# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a control plane's last upload, for `verify` and the metrics."""

from __future__ import annotations

import contextlib
import fcntl
import json
import shutil
from pathlib import Path
from typing import Any, Iterator, Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import next_due
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import archives
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import SEARCH_PATH, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import UPLOAD_SETTINGS

TIMER = "quorum-snapshot-uploads.timer"
SETTINGS = UPLOAD_SETTINGS.lstrip("/")
DIRECTORY = SETTINGS.rpartition("/")[0]
STATUS, RUNNING = f"{DIRECTORY}/status.json", f"{DIRECTORY}/running"
INTERRUPTED = "the upload was interrupted"

# File systems whose files are gone after a reboot, as `stat` names them.
IN_MEMORY = ("tmpfs", "ramfs")
# Seconds for storage to answer, and how many of its newest archives are listed.
PATIENCE, LISTED = 20, 1000


class Storage(TypedDict):
    """What a host sees in a destination that is a directory."""

    archives: list[str]
    """With those that are being written."""
    problem: str


class _OfDirectories(TypedDict, total=False):
    storage: Storage


class Uploads(_OfDirectories):
    """Times are in UTC, ISO 8601."""

    installed: bool
    scheduled: bool
    """Whether the timer runs."""
    programs: list[str]
    """Those of age and rclone that the host has."""
    last: Optional[str]
    """When the newest archive was taken that this host has uploaded, or found in place of its own."""
    url: Optional[str]
    due: Optional[str]
    problem: str
    """Why the last attempt failed."""


def _is_running(root: Path) -> bool:
    with (root / RUNNING).open("rb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def _read(root: Path) -> dict[str, Any]:
    try:
        status: dict[str, Any] = step_records.load(root / STATUS) or {}
        destination = json.loads((root / SETTINGS).read_bytes())["destination"].rstrip("/")
        if (status.get("url") or "").rpartition("/")[0] != destination:
            status.update(last=None, url=None)
        return {**status, "problem": INTERRUPTED} if status["unfinished"] and not _is_running(root) else status
    except (FileNotFoundError, KeyError, ValueError):
        return {}


@contextlib.contextmanager
def attempt(root: Path) -> Iterator[dict[str, Any]]:
    """Yield the status, which is stored when the block ends. A process that is killed or crashes in it counts as interrupted."""
    status = _read(root)
    with (root / RUNNING).open("wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        step_records.store(root / STATUS, {**status, "unfinished": True})
        yield status
        step_records.store(root / STATUS, {**status, "unfinished": False})


def read_storage(directory: Path, runner: Runner) -> Storage:
    """By commands, which can be stopped when a file server does not answer."""
    bounded = ["timeout", "--signal=KILL", str(PATIENCE)]
    listed = runner([*bounded, "ls", "--almost-all", "--literal", f"{directory}/"])
    if listed.rc:
        return Storage(archives=[], problem=f"{directory} cannot be read: {listed.stderr.strip().rpartition(': ')[2] or 'the storage does not answer'}")
    kind = runner([*bounded, "stat", "--file-system", "--format=%T", f"{directory}/"]).stdout.strip()
    found = archives(name.removeprefix(".").removesuffix(".partial") for name in listed.stdout.splitlines())
    problem = f"{directory} is in memory ({kind}), so its archives are lost with the host: mount storage there that all control planes share"
    return Storage(archives=list(map(str, found[-LISTED:])), problem=problem if kind in IN_MEMORY else "")


def _directory(root: Path) -> Path | None:
    with contextlib.suppress(FileNotFoundError, KeyError, ValueError):
        destination = json.loads((root / SETTINGS).read_bytes())["destination"]
        return root / destination.lstrip("/") if destination.startswith("/") else None
    return None


def read_uploads(runner: Runner, root: Path, thorough: bool = False) -> Uploads:
    """thorough: also look into a destination that is a directory."""
    timer, status = root / "etc/systemd/system" / TIMER, _read(root)
    found = Uploads(
        installed=timer.exists() or (root / DIRECTORY).exists(),
        scheduled=timer.exists() and runner(["systemctl", "is-active", TIMER]).rc == 0,
        programs=[name for name in ("age", "rclone") if any(shutil.which(str(root / path[1:] / name)) for path in SEARCH_PATH.split(":"))],
        last=status.get("last"),
        url=status.get("url"),
        due=next_due(timer, status.get("last"), runner) if timer.exists() else None,
        problem=status.get("problem", ""),
    )
    if thorough and (directory := _directory(root)):
        found["storage"] = read_storage(directory, runner)
    return found
