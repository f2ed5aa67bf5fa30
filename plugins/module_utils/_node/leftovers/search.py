# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a reset keeps, and a machine must not take out of a cluster that lives on."""

from __future__ import annotations

import glob
import os
import re
from pathlib import Path
from typing import Iterable, Iterator, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY as SNAPSHOTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.leftovers.storage import Storage
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import POD_LOGS, STORED
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import apt_sources, package_proxy, registries

# Of the others, only lines are the collection's.
PLACES = [path.lstrip("/") for row in STORED["owner"] if row.secret for path in row.paths.split() if path.lstrip("/").startswith("var/")]
DISPOSABLE = (*POD_LOGS, "run/helm-*")
SCHEDULED = "timer-*.db"
CONTAINERD = "etc/containerd/config.toml"
SETTINGS = (
    "etc/containerd/proxy.env",
    package_proxy.APT,
    *(f"etc/apt/sources.list.d/{name}.sources" for name in ("kubernetes", "containerd")),
    *(f"etc/yum.repos.d/{name}.repo" for name in ("kubernetes", "containerd", "docker-ce")),
)
LOGIN = re.compile(r"://[^/@\s]+@|PRIVATE KEY-----|^\s*[\"']?(authorization|auth|identitytoken|(proxy_)?password)[\"']?\s*=", re.IGNORECASE | re.MULTILINE)


class Leftovers(NamedTuple):
    """Files and links."""

    valuable: list[Path]
    """They go once another host has them."""
    disposable: list[Path]
    shared: list[Path]
    """The places that have such files on storage that others may use. These stay."""


def _files(path: Path) -> Iterator[Path]:
    """A place itself may be a link to a larger disk. Links below it are not followed."""
    if not path.is_dir():
        yield from [path] if path.is_file() else ()
    for directory, directories, names in os.walk(path):
        entries = (Path(directory, name) for name in sorted([*directories, *names]))
        yield from (entry for entry in entries if entry.is_symlink() or entry.is_file())


def _has_login(path: Path) -> bool:
    return bool(LOGIN.search(text_if_readable(path)))


def _logins(root: Path) -> Iterator[Path]:
    yield from (root / path for path in SETTINGS if _has_login(root / path))
    for name in ("kubernetes", "containerd"):
        login = root / apt_sources.LOGINS.format(name=name)
        # Without its login, the repository would fail every update.
        yield from (root / f"etc/apt/sources.list.d/{name}.sources", login) if login.exists() else ()
    for registry in sorted((root / registries.DIRECTORY.lstrip("/")).glob("*")):
        yield from [registry] if any(map(_has_login, _files(registry))) else ()
    # The owner's own has settings that nothing would write again.
    if _has_login(root / CONTAINERD) and backups.last_written(str(root / CONTAINERD)):
        yield root / CONTAINERD


def _audit_logs(path: str) -> list[str]:
    """The API server puts the time of a rotation before the extension."""
    log = Path(glob.escape(path.lstrip("/")))
    return [str(log), str(log.with_name(f"{log.stem}-????-??-??T*"))] if path else []


def _matches(root: Path, patterns: Iterable[str]) -> list[Path]:
    return [path for pattern in patterns for path in sorted(root.glob(pattern))]


def scheduled_snapshots(root: Path) -> list[str]:
    """Return their names, the oldest first."""
    return sorted(path.name for path in (root / SNAPSHOTS).glob(SCHEDULED))


def find(root: Path, covered: Sequence[str] = (), audit_log: str = "") -> Leftovers:
    """Search the host. `covered` are the scheduled snapshots of a host that stays: those from between its first and its last add nothing."""
    storage, found = Storage(root), Leftovers([], [], [])
    disposable = _matches(root, DISPOSABLE)
    for place in dict.fromkeys([*disposable, *_matches(root, [*PLACES, *_audit_logs(audit_log)]), *_logins(root)]):
        for file in _files(place):
            is_covered = bool(covered) and file.match(f"{SNAPSHOTS}/{SCHEDULED}") and min(covered) <= file.name <= max(covered)
            if not storage.is_own(file):
                found.shared.append(place)
            else:
                (found.disposable if is_covered or place in disposable else found.valuable).append(file)
    return Leftovers(*(list(dict.fromkeys(paths)) for paths in found))
