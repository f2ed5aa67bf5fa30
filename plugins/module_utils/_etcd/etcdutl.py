# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run etcdutl out of etcd's own image, so that a node needs no package for it and has the version of its etcd.

The program is linked statically, so it runs from where containerd has mounted the image, without a container. With another runtime, it runs from the
file system of the member's container.
"""

from __future__ import annotations

import contextlib
import json
import shutil
from datetime import datetime, timezone
from pathlib import Path
from typing import Iterator, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process, all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import PATIENCE, BusyError, exclusively

CTR = ("ctr", "--address", "/run/containerd/containerd.sock", "--namespace", "k8s.io", "images")
MOUNT = "run/quorum.kubeadm.etcdutl"
LOCK = f"{MOUNT}.lock"
PROGRAM = "usr/local/bin/etcdutl"
# Kubernetes built its images of etcd 3.5 without etcdutl (cluster/images/etcd of v1.33.4). The etcdctl of 3.5 takes the same commands.
PROGRAMS = (PROGRAM, "usr/local/bin/etcdctl")
# Whoever watches the cluster has seen revisions that the snapshot does not have. The restored etcd begins so far after them that none comes twice, and
# calls all before that compacted, so that every watch begins anew (https://etcd.io/docs/v3.6/op-guide/recovery/, "Restoring with revision bump").
BUMP = 1_000_000_000
# The revisions that clients have seen may be on no disk any more. So a new etcd begins no earlier than a clock, which counts faster than any cluster writes,
# and passes BUMP in less time than a restore takes. It stays below 2**53, up to which JSON's numbers are exact, until 2054.
CLOCK_BEGAN, CLOCK_RATE = datetime(2026, 1, 1, tzinfo=timezone.utc), 10_000_000


class EtcdutlError(RuntimeError):
    """etcdutl could not be run, or did not do what it was to do."""


class Status(NamedTuple):
    """What etcdutl reads in a snapshot."""

    revision: int
    keys: int


class Place(NamedTuple):
    """The member that a snapshot is restored for, the first of a new cluster."""

    name: str
    peer_url: str
    token: str
    """Tells this cluster of members from every other, above all from the one that there was."""


def least_bump(revision: int, now: datetime) -> int:
    """Return how many revisions after data with this one etcd has to begin, to be later than all that earlier restores and repairs have led to."""
    return max(BUMP, CLOCK_RATE * int((now - CLOCK_BEGAN).total_seconds()) - revision)


def _ask(runner: Runner, argv: Sequence[str]) -> str:
    result = runner(argv)
    if result.rc != 0:
        words = (result.stderr.strip() or result.stdout.strip()).splitlines()
        raise EtcdutlError(f"`{Path(argv[0]).name} {' '.join(argv[1:])}` failed: {' '.join(words[-3:]) or f'exit status {result.rc}'}")
    return result.stdout


@contextlib.contextmanager
def etcdutl(image: str, runner: Runner, root: Path = Path("/"), patience: float = PATIENCE) -> Iterator[str]:
    """Yield the path of etcdutl while the image, which the node has, is mounted; one that an earlier run has left at work is waited for."""
    with contextlib.ExitStack() as alone:
        try:
            alone.enter_context(exclusively(root, patience, LOCK))
        except BusyError as error:
            raise EtcdutlError(f"an earlier run is still processing a snapshot here after {patience:g} seconds: {', '.join(error.processes)}") from None
        with mount_point(root / MOUNT, runner) as mount:
            yield _mount(image, runner, mount, root)


@contextlib.contextmanager
def mount_point(mount: Path, runner: Runner) -> Iterator[Path]:
    """Yield an empty directory for `ctr images mount`, and unmount it afterwards."""

    def unmount() -> None:
        runner([*CTR, "unmount", "--rm", str(mount)])
        if mount.is_dir():
            mount.rmdir()

    # What a killed run has left.
    if mount.is_dir():
        unmount()
    mount.mkdir(mode=0o700, parents=True)
    try:
        yield mount
    finally:
        unmount()


def _mount(image: str, runner: Runner, mount: Path, root: Path) -> str:
    try:
        _ask(runner, [*CTR, "mount", image, str(mount)])
    except EtcdutlError:
        running = _of_running_etcd(root)
        if running is None:
            raise
        return running
    program = _program_in(mount)
    if program is None:
        raise EtcdutlError(f"{image} has no /{PROGRAM}, which upstream's image has")
    return program


def _program_in(image_root: Path) -> str | None:
    return next((str(image_root / name) for name in PROGRAMS if (image_root / name).is_file()), None)


def _of_running_etcd(root: Path) -> str | None:
    """Return etcdutl in the container of this node's member. It is run as root, and any pod may call itself etcd: only the member has the database open."""
    database = read_directories(root).database
    for process in all_processes(root / "proc"):
        with contextlib.suppress(OSError):
            is_member = process.name() == "etcd" and _has_open(process, database)
            if is_member and (program := _program_in(process.directory / "root")):
                return program
    return None


def _has_open(process: Process, file: Path) -> bool:
    for descriptor in process.descriptors():
        with contextlib.suppress(FileNotFoundError):  # closed meanwhile
            if descriptor.samefile(file):
                return True
    return False


def status(program: str, snapshot: Path, runner: Runner) -> Status:
    """Read a snapshot's last revision, and how many keys it has."""
    found = json.loads(_ask(runner, [program, "snapshot", "status", str(snapshot), "--write-out=json"]))
    return Status(int(found["revision"]), int(found["totalKey"]))


def restore(program: str, snapshot: Path, data: Path, place: Place, runner: Runner, hashed: bool = True, bump: int = BUMP) -> None:
    """Make the data directory of an etcd that has one member and the snapshot's content; what is there is replaced.

    hashed: whether the file has the hash behind it that etcd appends to a snapshot, which the database of a member has not.
    bump: how many revisions after the snapshot etcd begins.
    """
    shutil.rmtree(data, ignore_errors=True)
    command = [
        *(program, "snapshot", "restore", str(snapshot), "--data-dir", str(data)),
        *("--name", place.name, "--initial-cluster", f"{place.name}={place.peer_url}"),
        *("--initial-cluster-token", place.token, "--initial-advertise-peer-urls", place.peer_url),
        *("--bump-revision", str(bump), "--mark-compacted"),
    ]
    _ask(runner, [*command, *([] if hashed else ["--skip-hash-check"])])
