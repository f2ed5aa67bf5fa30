# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evidence of damage on a host, by subject.

A reader changes nothing, is bounded in time, and returns no secret. Unless it is asked to be thorough, it starts no process on a healthy host.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import activity, address, checkpoints, kernel, machine
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import reader as etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import corefile
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import reader as objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import reader as files

READERS: dict[str, Callable[[Path, bool], Any]] = {
    "activity": activity.read,
    "address": address.read,
    "corefile": corefile.read,
    "checkpoint": checkpoints.read,
    "etcd": etcd.read,
    "kernel": kernel.read,
    "machine": machine.read,
    "objects": objects.read,
    "files": files.read,
}


def read_damage(root: Path, thorough: bool, thorough_in: Collection[str] = ()) -> dict[str, Any]:
    """Return what each reader finds. One that fails is listed under `errors`: unforeseen damage must not hide the host from every playbook."""
    with ThreadPoolExecutor() as side_by_side:
        reads = {subject: side_by_side.submit(read, root, thorough or subject in thorough_in) for subject, read in READERS.items()}
        member = None if reads["etcd"].exception() else reads["etcd"].result()
        reads["snapshots"] = side_by_side.submit(snapshots.read, root, thorough, member)
    # The text of an exception may quote a key.
    errors = {subject: type(read.exception()).__name__ for subject, read in reads.items() if read.exception()}
    return {**{subject: read.result() for subject, read in reads.items() if subject not in errors}, **({"errors": errors} if errors else {})}
