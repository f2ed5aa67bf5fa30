# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and kill the processes of this node's pods, without the container runtime.

A pod is recognised by its UID in the cgroup. `kubepods` alone would also match the pods of a cluster in which this host is a container.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import LOGS, PODS

# Seconds.
PATIENCE = 30.0


def known_pods(root: Path) -> dict[str, str]:
    """Return the names of the kubelet's pods by UID. `kubeadm reset` deletes their directories, but keeps their logs."""
    logged = (directory.name.split("_", 2) for directory in (root / LOGS).glob("*_*_*"))
    return {**{path.name: path.name for path in (root / PODS).glob("*")}, **{uid: name for _namespace, name, uid in logged}}


def _has_exited(thread: Path) -> bool:
    return "(zombie)" in text_if_readable(thread / "status")


def _cgroup(process: Path) -> str:
    """Return nothing once all threads have exited. The main one can exit while another still writes to a disk."""
    try:
        threads = (process / "task").iterdir() if _has_exited(process) else [process]
        return "".join(text_if_readable(thread / "cgroup") for thread in threads if not _has_exited(thread))
    except OSError:  # It is gone.
        return ""


def processes(pods: Mapping[str, str], root: Path) -> dict[int, str]:
    """Return the processes of these pods, each with the name of its pod."""
    found = {}
    for process in (root / "proc").glob("[0-9]*"):
        # The cgroup driver systemd writes a UID with underscores.
        uids = re.findall(r"pod([0-9a-f-]+)", _cgroup(process).replace("_", "-"))
        if name := next((pods[uid] for uid in uids if uid in pods), None):
            found[int(process.name)] = name
    return found


def terminate(pods: Mapping[str, str], root: Path, seconds: float) -> None:
    """Ask the processes of these pods to end, and wait for at most so long. Not the sandbox's, whose end may kill the others."""

    def running() -> list[int]:
        return [pid for pid in processes(pods, root) if text_if_readable(root / f"proc/{pid}/comm") != "pause\n"]

    for pid in running():
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)
    wait_until(lambda: not running(), Deadline(seconds), 0.1)


def kill(pods: Mapping[str, str], root: Path) -> None:
    """Kill the processes of these pods, and wait until none is left."""
    for _attempt in attempts(Deadline(PATIENCE), 0.1):
        running = processes(pods, root)
        if not running:
            return
        for pid in running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
    left = ", ".join(sorted(set(running.values())))
    raise Refused(f"these pods are still running {PATIENCE:g} seconds after SIGKILL: {left}. A disk or volume may hang. Reboot the host, and run again")
