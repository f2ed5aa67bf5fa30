# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a sandbox from harming its node: the kernel takes its network and its files away when this process ends, however it ends."""

from __future__ import annotations

import contextlib
import ctypes
import os
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory import kibibytes

MOUNT = Path("/run/quorum.kubeadm.sandbox")
MEMINFO = Path("/proc/meminfo")
# Bytes that stay available: twice the threshold below which a kubelet evicts pods.
RESERVE = 200 << 20
CLONE_NEWNET = 0x40000000


class Unavailable(Refused):
    """This node cannot run a sandbox, which says nothing about the backup."""


def require_memory(needed: int = 0) -> None:
    available = kibibytes(MEMINFO, "MemAvailable") << 10
    if available < needed + RESERVE:
        raise Unavailable(f"the node has {available >> 20} MiB of memory available, and needs {(needed + RESERVE) >> 20} MiB for that")


def _run(*argv: str) -> None:
    if (done := run(argv, timeout=60)).rc:
        raise Unavailable(f"`{' '.join(argv)}` failed: {done.stderr.strip()}")


@contextlib.contextmanager
def private_directory() -> Iterator[Path]:
    """Yield a tmpfs that is mounted nowhere. Only root reaches it, through this process."""
    MOUNT.mkdir(mode=0o700, exist_ok=True)
    _run("mount", "--types=tmpfs", "--options=mode=0700,size=100%", "sandbox", str(MOUNT))
    descriptor = os.open(MOUNT, os.O_DIRECTORY)
    try:
        # Also an empty one that a killed run has left below it.
        while MOUNT.is_mount():
            _run("umount", "--lazy", str(MOUNT))
        MOUNT.rmdir()
        yield Path(f"/proc/{os.getpid()}/fd/{descriptor}")
    finally:
        os.close(descriptor)


@contextlib.contextmanager
def without_network() -> Iterator[None]:
    """Move this thread, with the processes and sockets that it makes, into a network namespace that has only a loopback interface."""
    # The module os has these calls from Python 3.12 on.
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net", "rb") as own:
        if libc.unshare(CLONE_NEWNET):
            raise Unavailable(f"no network namespace can be created: {os.strerror(ctypes.get_errno())}")
        try:
            _run("ip", "link", "set", "lo", "up")
            yield
        finally:
            libc.setns(own.fileno(), CLONE_NEWNET)
