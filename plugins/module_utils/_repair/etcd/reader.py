# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evidence about this host's etcd member: its files, its last log, and whether it is part of a quorum."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Sequence
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import answers
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, KUBELET_KUBECONFIG, UNFINISHED_MARK
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import database, member

# A member says this also if the peer is the one that is wrong.
DISAGREES = "found data inconsistency with peers"
_FATAL = re.compile(r'^(?:\S+ std(?:out|err) [FP] )?(\{"level":"(?:fatal|panic)".*|panic: .*|fatal error: .*)$', re.MULTILINE)
# Damage that leaves the database usable.
OF_LOG = r"\bwal(?:pb)?: |failed to (?:open|read|repair) WAL|Was the raft log corrupted|state\.commit \d+ is out of range"
_OF_DATA = re.compile(
    rf"{OF_LOG}|failed to recover v3 backend|database file \(|invalid database|checksum error|freepages: "
    r"|invalid freelist page|[Pp]age expected to be|page \d+ already freed|invalid page type|unexpected type/flags|failed to unmarshal mvccpb"
    rf"|\bproto:|{DISAGREES}"
)
_OF_MACHINE = re.compile("no space left|quota exceeded|read-only file|permission denied|input/output error|cannot allocate|too many open|already locked")
# SSH and the kubelet, besides the peer port.
PORTS = (22, 10250)


def complaint(log: str) -> str | None:
    """Return the line with which etcd has ended because of its data."""
    for line in _FATAL.findall(log):
        said = str(line)
        with contextlib.suppress(ValueError):
            fields = json.loads(line)
            said = ": ".join(str(fields[name]) for name in ("msg", "error") if name in fields)
        if _OF_DATA.search(said) and not _OF_MACHINE.search(said):
            # bbolt quotes keys, which in a damaged page can be any stored bytes.
            return re.sub(r"[0-9a-f]{20,}", "...", said)[:240]
    return None


def logged(own: member.Local, root: Path, start: int = -1) -> str | None:
    """Return the complaint of etcd's last start, unless its files have changed since; or that of an earlier start."""
    with contextlib.suppress(OSError, IndexError):
        # The UID of a static pod has no dashes.
        logs = (log for log in (root / "var/log/pods").glob("kube-system_etcd-*/etcd/*.log") if "-" not in log.parts[-3].rpartition("_")[2])
        log = sorted(logs, key=os.path.getmtime)[start]
        changed = max((file.stat().st_ctime for file in (own.database, *own.wal.glob("*.wal")) if file.exists()), default=0)
        with log.open("rb") as file:
            file.seek(max(0, log.stat().st_size - 2**18))
            return complaint(file.read(2**18).decode(errors="replace")) if start != -1 or changed <= log.stat().st_mtime + 2 else None
    return None


def torn(own: member.Local) -> str | None:
    """Return what is wrong with the files."""
    if not (own.data / "member").exists():
        return f"{own.data / 'member'} is missing"
    if not database.identity(own.wal)[0]:
        return f"{own.wal} has no valid write-ahead log"
    problem = database.why_torn(own.database)
    return problem and f"{own.database} {problem}"


def unmounted(own: member.Local, root: Path) -> str | None:
    """Return a mount point of /etc/fstab that would hold the data, and has nothing mounted."""
    wanted, mounted = (set(re.findall(r"^[ \t]*[^#\s]+[ \t]+(/\S*[^/\s])", text_of(root / name), re.MULTILINE)) for name in ("etc/fstab", "proc/mounts"))
    for point in sorted(wanted):
        real = (root / point[1:]).resolve()
        if not {point, str(real)} & mounted and any(path.resolve().is_relative_to(real) for path in (own.data, own.wal)):
            return str(point)
    return None


def answering(peer_urls: Sequence[str]) -> list[str]:
    """Return the URLs at whose address a machine accepts or refuses a connection."""
    with ThreadPoolExecutor(32) as side_by_side:
        tried = [(url, side_by_side.submit(answers, (urlsplit(url).hostname, port), 3)) for url in peer_urls for port in (urlsplit(url).port or 443, *PORTS)]
    return sorted({url for url, answer in tried if answer.result()})


def _has(ask: etcd.Ask, url: str, prefix: str) -> bool:
    begin, end = (base64.b64encode(f"/registry/{prefix}{last}".encode()).decode() for last in ("", "~"))
    return bool(ask(f"{url}/v3/kv/range", {"key": begin, "range_end": end, "count_only": True}).get("count"))


def _asked(own: member.Local, root: Path, thorough: bool) -> dict[str, Any]:
    """What the running member says. It may have files open that were deleted."""
    said: dict[str, Any] = {"answers": False, "quorum": False}
    with contextlib.suppress(etcd.EtcdError, OSError):
        ask = etcd.asker(root, 5 if thorough else 1)
        status = ask(f"{own.client_url}/v3/maintenance/status", {})
        header = status["header"]
        said.update(answers=True, id=format(int(header["member_id"]), "x"), cluster=format(int(header["cluster_id"]), "x"), size=int(status["dbSize"]))
        # Without a leader the question would only time out; but a thorough reader waits for an election.
        if members := member.agreed_members(ask, own.client_url) if thorough or status.get("leader") else []:
            listed = [database.Listed(id=one["id"], name=one["name"], peer_url=one["peer_urls"][0], learner=one["learner"]) for one in members]
            said.update(quorum=True, members=listed, revision=int(header["revision"]))
        if len(members) == 1 and _has(ask, own.client_url, "namespaces/"):
            said["empty"] = not any(_has(ask, own.client_url, prefix) for prefix in database.OF_A_CLUSTER)
    return said


def read(root: Path, thorough: bool) -> dict[str, Any] | None:
    """Return the fields of `Seen` in plugin_utils/_repair/etcd; None without a usable manifest, and while kubeadm has not finished with the host."""
    if thorough and not any((root / path).exists() for path in (ETCD_MANIFEST, f"{ETCD_DATA}/member", etcd.CLIENT_CERTIFICATE, KUBELET_KUBECONFIG)):
        return {"absent": True}
    own = member.local(root)
    if own is None or (root / UNFINISHED_MARK).exists():
        return None
    said = _asked(own, root, thorough)
    if thorough and not said["quorum"] and not torn(own) and logged(own, root, -2):
        # It may be between a start and its next crash.
        wait_until(lambda: logged(own, root), Deadline(5), 0.2)
        said = _asked(own, root, thorough)
    found = {
        **dict(zip(("id", "cluster"), database.identity(own.wal))),
        **(database.contents(own.database) or {}),
        **said,
        "peer_url": own.peer_url,
        "client_url": own.client_url,
        "data": str(own.data),
        "quota": own.quota,
        "torn": torn(own),
        "logged": None if said["answers"] else logged(own, root),
        "unmounted": unmounted(own, root),
        "unfinished": text_of(own.mark).strip(),
    }
    if thorough or not said["quorum"]:
        found["written"] = database.last_write(own.database)
        found["whole"] = not database.why_torn(own.database)
    if thorough and not said["quorum"]:
        found["answering"] = answering([one["peer_url"] for one in found.get("members", [])])
    if thorough and "CORRUPT" in found.get("alarms", {}) and said["quorum"]:
        found["checksum"] = member.checksum(root, own.peer_url)
    if thorough and "NOSPACE" in found.get("alarms", {}):
        found["largest"] = database.largest(own.database, 5)
    return found
