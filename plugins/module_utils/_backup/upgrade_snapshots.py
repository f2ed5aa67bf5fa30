# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshots of earlier upgrades, trials and rollbacks a host no longer needs."""

from __future__ import annotations

import re
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import TIME
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import previous_versions

BEFORE, TRIAL = "before", "before-trial"
_NAME = re.compile(rf"({BEFORE}|{TRIAL}|before-rollback|during)-((\d+\.\d+)\.(\d+))-({TIME})\.db")


class _Taken(NamedTuple):
    time: str
    path: Path
    kind: str
    version: str
    minor: str
    patch: int


def _parsed(path: Path) -> _Taken | None:
    """None for a name that no procedure gives."""
    name = _NAME.fullmatch(path.name)
    return _Taken(name[5], path, name[1], name[2], name[3], int(name[4])) if name and not path.is_symlink() else None


def outdated(new: Path, versions: int, root: Path) -> list[Path]:
    """Return the snapshots beside a new one that are of none of the last versions, and that no way back needs.

    Only a run that begins an upgrade or a trial deletes any: during the others, an unfinished upgrade may need them.
    """
    own = _parsed(new)
    if own is None or own.kind not in (BEFORE, TRIAL):
        return []
    taken = sorted(filter(None, map(_parsed, new.parent.iterdir())), reverse=True)
    last = list(dict.fromkeys(one.version for one in (own, *taken)))[:versions]
    # Only the snapshot from before the first release of a minor version leads back to the previous one. `rollback` names it.
    first = {version for version, before in previous_versions(root).items() if before.rpartition(".")[0] != version.rpartition(".")[0]}
    minors = {one.minor for one in taken if one.version in last}
    ways_back = [one for one in taken if one.kind == BEFORE and one.minor in minors]
    needed = [one for one in ways_back if one.version in first or one.patch == min(other.patch for other in ways_back if other.minor == one.minor)]
    if emulation.read(text_of(root / API_SERVER_MANIFEST)):
        needed += [one for one in taken if one.kind == TRIAL][:1]
    cut_short = [path for path in new.parent.glob(".*.partial") if _NAME.fullmatch(path.name[1 : -len(".partial")])]
    return [*(one.path for one in taken if one.version not in last and one not in needed), *cut_short]
