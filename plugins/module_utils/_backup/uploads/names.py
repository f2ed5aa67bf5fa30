# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of uploaded archives.

They contain parts of the CA's hash and of etcd's cluster ID, which a restore changes. So neither a new cluster of the same name nor a restored copy deletes
or replaces the archives of the original.
"""

from __future__ import annotations

import re
from datetime import datetime, timezone
from typing import Collection, Iterable, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.thinning import one_a_day

SUFFIX = ".tar.age"
TIME = "%Y%m%dT%H%M%SZ"


class ArchiveName(NamedTuple):
    taken: datetime
    cluster: str
    ca: str
    etcd: str

    def __str__(self) -> str:
        return f"{self.cluster}-{self.ca}-{self.etcd}-{self.taken.strftime(TIME)}{SUFFIX}"


def short_hash(ca_hash: str) -> str:
    return ca_hash.rpartition(":")[2][:8]


def short_id(cluster_id: str) -> str:
    return f"{int(cluster_id):016x}"[:8]


def archives(files: Iterable[str]) -> list[ArchiveName]:
    """Return the archives among the names of files, the oldest first."""
    found = []
    for match in filter(None, (re.fullmatch(rf"([^/]+)-([0-9a-f]{{8}})-([0-9a-f]{{8}})-(\d{{8}}T\d{{6}}Z){re.escape(SUFFIX)}", name) for name in files)):
        try:
            found.append(ArchiveName(datetime.strptime(match[4], TIME).replace(tzinfo=timezone.utc), *match.group(1, 2, 3)))
        except ValueError:
            continue
    return sorted(found)


def surplus(earlier: Iterable[ArchiveName], uploaded: ArchiveName, keep: int, former: Collection[str] = (), days: int = 0) -> list[ArchiveName]:
    """Return what is deleted after an upload; nothing if `keep` is 0. Archives with a later time, as after a wrong clock, stay and do not count.

    former: the hashes of the CAs that the cluster had before. days: for how many the first archive of each stays besides.
    """
    ours = {uploaded._replace(ca=ca) for ca in (uploaded.ca, *map(short_hash, former))}
    older = sorted((one for one in earlier if one._replace(taken=uploaded.taken) in ours and one < uploaded), reverse=True)
    daily = one_a_day([*reversed(older), uploaded], lambda one: one.taken.date(), days)
    return [one for one in older[keep - 1 :] if one not in daily] if keep else []
