# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, stop and restart the processes of this node's pods, without the container runtime.

A pod is recognised by its UID in the cgroup. `kubepods` alone would also match the pods of a cluster in which this host is a container.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import LOGS, PODS

# Seconds.
PATIENCE = 30.0
# The process that holds the namespaces of a pod, and the one with which CRI-O watches a container.
SANDBOX, MONITOR = "pause", "conmon"


def known_pods(root: Path) -> dict[str, str]:
    """Return the names of the kubelet's pods by UID. `kubeadm reset` deletes their directories, but keeps their logs."""
    logged = (directory.name.split("_", 2) for directory in (root / LOGS).glob("*_*_*"))
    return {**{path.name: path.name for path in (root / PODS).glob("*")}, **{uid: name for _namespace, name, uid in logged}}


def running(pods: Mapping[str, str], root: Path, without: Collection[str] = ()) -> dict[int, str]:
    """Return the processes of these pods, each with the name of its pod. `without` has names of processes."""
    found = {}
    for process in processes.all_processes(root / "proc"):
        # The cgroup driver systemd writes a UID with underscores.
        uids = re.findall(r"pod([0-9a-f-]+)", process.cgroup().replace("_", "-"))
        if (name := next((pods[uid] for uid in uids if uid in pods), None)) and process.name() not in without:
            found[process.pid] = name
    return found


def terminate(pods: Mapping[str, str], root: Path, seconds: float) -> None:
    """Ask the processes of these pods to end, and wait for at most so long. Not the sandbox's, whose end may kill the others."""
    processes.terminate(lambda: running(pods, root, without=[SANDBOX]), seconds)


def kill(pods: Mapping[str, str], root: Path) -> None:
    """Kill the processes of these pods, and wait until none is left."""
    if not processes.kill(lambda: running(pods, root), PATIENCE) and (left := ", ".join(sorted(set(running(pods, root).values())))):
        raise Refused(f"these pods are still running {PATIENCE:g} seconds after SIGKILL: {left}. A disk or volume may hang. Reboot the host, and run again")


def restart(uids: Collection[str], root: Path) -> None:
    """End the sandboxes of these pods, upon which the kubelet stops the containers gracefully and starts them again, init containers too."""
    processes.send(pid for pid in running({uid: uid for uid in uids}, root) if processes.Process(pid, root / "proc").name() == SANDBOX)
