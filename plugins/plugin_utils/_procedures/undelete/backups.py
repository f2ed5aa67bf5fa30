# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the backup for an undelete, among the hosts' snapshots and the controller's archives."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import Lacking, Selection, described, select
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import KEYRING
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive, description_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue


class Backup(NamedTuple):
    where: str
    """As `undelete_from` takes it."""
    taken: str
    selection: Selection
    key_files: Sequence[str] = ()


def in_archive(archive: Archive, wanted: Sequence[Name], scratch: str, is_strict: bool = False) -> Backup:
    """The database has no name on the controller, so a killed run leaves nothing of it."""
    with tempfile.TemporaryFile(dir=scratch) as file:
        file.writelines(archive.database())
        file.flush()
        selection = select(file, wanted, is_strict)
    keys = [text for path, text in archive.contents["files"].items() if path == KEYRING or "EncryptionConfiguration" in text]
    return Backup(str(archive.path), archive.description["taken"], selection, keys)


class Archives:
    """Those that `snapshot` has written into a directory."""

    def __init__(self, directory: Path, opened: Callable[[Path], Archive], scratch: str) -> None:
        self._opened, self._scratch = opened, scratch
        self.times = {path: one["taken"] for path in directory.glob("*.tar") if (one := description_of(path))}
        self.problems: list[str] = []

    def newest(self, wanted: Sequence[Name], cluster: str, after: str) -> Backup | None:
        for path in sorted((path for path, taken in self.times.items() if taken > after), key=self.times.__getitem__, reverse=True):
            try:
                backup = in_archive(self._opened(path), wanted, self._scratch, is_strict=True)
            except Lacking:
                continue
            except Refused as error:
                self.problems.append(str(error) if isinstance(error, RefusedValue) else f"{path} {error}")
                continue
            if backup.selection["cluster"] in ("", cluster):
                return backup
        return None


def none_has(wanted: Iterable[Name], searches: Mapping[str, Mapping[str, Any]], archived: Iterable[str]) -> str:
    """`searches` has each host's result."""
    times, names = sorted([*(time for one in searches.values() for time in one["searched"]), *archived]), [described(one) for one in wanted]
    if not times:
        return "there is no snapshot on the hosts, and no archive in cluster_snapshot_directory. Name a backup with `-e undelete_from=`"
    advice = "Name them one at a time, since they must be in one backup" if len(names) > 1 else "Check the name, and its case"
    return (
        f"none of the {len(times)} backups from {times[0]} to {times[-1]} has {listed(names)}. {advice}. For an object, check undelete_namespace too. "
        "An uploaded archive is searched only if `-e undelete_from=` names it"
    )
