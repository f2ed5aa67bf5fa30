"""Take a snapshot of the etcd member on this control plane, when no other control plane does, and keep the newest ones.

usage: etcd-snapshots DIRECTORY KEEP METRICS_FILE

With a KEEP of 0, they are thinned out and reach back a week, if the disk has room. A control plane proves one of them each day.

All control planes start at the same time, by the same timer. etcd's own lock lets one after the other work, so at any moment at most one member has to
read all of its database beside its work. Without a majority etcd gives no lock; then it serves nobody, and its data may be the last.
"""

from __future__ import annotations

import sys
import time
from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import proofs
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import TIME, NoRoomError, SnapshotError, fetch, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.proof import prove
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import (
    is_same_cluster,
    replaced,
    require_room_for_pods,
    require_usable,
    thinned,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, retrying
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import client
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_lock import turn

# kubeadm lets etcd listen on the loopback address of its IP family, too (cmd/kubeadm/app/phases/etcd/local.go).
ENDPOINT = "https://127.0.0.1:2379"
IPV6_ENDPOINT = "https://[::1]:2379"
ROOT = Path("/")
API_SERVER = Path("/etc/kubernetes/manifests/kube-apiserver.yaml")
MANIFEST = Path("/etc/kubernetes/manifests/etcd.yaml")
UNFINISHED_RESTORE = Path("/var/lib/quorum.kubeadm/unfinished-restore.json")
# Seconds for which the member may be away, as after a boot and during a playbook's visit, and between two attempts.
PATIENCE, PAUSE = 600, 20
# The names of the files begin so; those of procedures have other names, and are kept apart.
PREFIX = "timer-"


def endpoint_of(manifest: str) -> str:
    """Return the loopback URL of the member that has this manifest."""
    return IPV6_ENDPOINT if IPV6_ENDPOINT in manifest else ENDPOINT


def metrics(now: float, seconds: float, size: int, kept: int) -> str:
    """What Prometheus reads of the last snapshot that succeeded (the text format of its node exporter's textfile collector)."""
    rows = (
        ("last_success_timestamp_seconds", "When the last snapshot of etcd on this control plane was complete.", f"{now:.3f}"),
        ("duration_seconds", "How long it took.", f"{seconds:.3f}"),
        ("size_bytes", "The size of the database in it.", str(size)),
        ("kept", "How many snapshots of the timer are on this control plane.", str(kept)),
    )
    return "".join(
        f"# HELP quorum_etcd_snapshot_{name} {text}\n# TYPE quorum_etcd_snapshot_{name} gauge\nquorum_etcd_snapshot_{name} {value}\n"
        for name, text, value in rows
    )


def write(path: Path, text: str) -> None:
    """Write a file that anybody may read, whole or not at all."""
    path.parent.mkdir(parents=True, exist_ok=True)
    atomic.write(path, text, 0o644)


def take(directory: Path) -> tuple[Path, float, float, int]:
    """Return the file, when it was begun and complete, and the size. Each attempt reads the certificates, which a playbook may have replaced."""
    context, endpoint = client(), endpoint_of(MANIFEST.read_text(encoding="utf-8"))
    with turn(context, endpoint):
        began = time.time()
        path = directory / f"{PREFIX}{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime(began))}.db"
        size = fetch(endpoint, path, context, room=require_room_for_pods).size
        return path, began, time.time(), size


def prune(newest: Path, keep: int, spares_proven: bool = True) -> bool:
    """Return whether any was deleted. A restore that has to be repeated still needs its snapshot."""
    old = [] if UNFINISHED_RESTORE.exists() else replaced(newest, PREFIX, keep) if keep else thinned(newest, PREFIX)
    # The later ones are not known to be of use.
    proven = proofs.read_proofs(ROOT).get("file") if spares_proven else None
    old = [path for path in old if path.name != proven]
    for path in old:
        path.unlink()
    return bool(old)


def prove_if_due(path: Path) -> None:
    """Not a host's first snapshot, for which `site` waits."""
    is_first = list(path.parent.glob(f"{PREFIX}{TIME}.db")) == [path]
    if API_SERVER.exists() and not is_first and proofs.is_due(proofs.read_proofs(ROOT), datetime.now(timezone.utc)):
        proof = prove(path)
        proofs.record(proof, path, ROOT, is_kept=True)
        print(f"{path}: {'proven' if proof['outcome'] == 'proven' else 'not proven'}: {proof['detail']}")


def main(directory: Path, keep: int, metrics_file: Path) -> None:
    """Take one snapshot."""

    def may_pass(error: Exception) -> bool:
        if isinstance(error, NoRoomError):
            # Something else has filled the disk since the last one. If that is another cluster's, these may be the last of it.
            there = [path for path in surplus(directory, PREFIX, 0, TIME) if path.suffix == ".db"]
            return bool(there) and is_same_cluster(there[0], read_directories(ROOT).database) and prune(there[0], keep, spares_proven=False)
        return isinstance(error, (SnapshotError, EtcdError, OSError))

    path, began, now, size = retrying(lambda: take(directory), may_pass, Deadline(PATIENCE), PAUSE)
    require_usable(path)
    prove_if_due(path)
    prune(path, keep)
    write(metrics_file, metrics(now, now - began, size, len(list(directory.glob(f"{PREFIX}{TIME}.db")))))
    print(f"{path}: {size / 2**20:.1f} MiB in {now - began:.1f} s")


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]), int(sys.argv[2]), Path(sys.argv[3]))
    except (SnapshotError, EtcdError, OSError) as problem:
        sys.exit(f"no snapshot of etcd was taken: {problem}")
