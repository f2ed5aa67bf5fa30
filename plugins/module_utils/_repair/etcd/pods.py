# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop and start etcd and its clients at once.

The kubelet keeps its back-off in memory, so a new one starts a crashing container without delay. Other containers keep running, and no manifest moves.
"""

from __future__ import annotations

import contextlib
import os
import time
from pathlib import Path
from typing import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import kill
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import flag, image, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, ETCD, KUBE_APISERVER, SCHEDULER
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import crictl

CLIENTS = (KUBE_APISERVER, CONTROLLER_MANAGER, SCHEDULER)
# An application may run the same programs. These flags tell ours.
OWN_FLAGS = {ETCD: "initial-advertise-peer-urls", KUBE_APISERVER: "advertise-address", CONTROLLER_MANAGER: "kubeconfig", SCHEDULER: "kubeconfig"}


def running(component: str, root: Path) -> list[int]:
    """Return the processes of a static pod."""
    own = f"--{OWN_FLAGS[component]}={flag(text_of(root / static_pods.manifest_of(component)), OWN_FLAGS[component])}"
    return [process.pid for process in static_pods.processes(component, root) if own in process.command]


def require_startable(components: Sequence[str], runner: Runner, root: Path) -> None:
    """Raise Refused if the kubelet could not start these components again. A container outlives its image, so a missing one is pulled."""
    if any(os.path.realpath(root / place / "systemd/system/kubelet.service") == os.devnull for place in ("etc", "run")):
        raise Refused("the kubelet is masked, and would not start again, so nothing was stopped: run `systemctl unmask kubelet`, and run again")
    runtime = crictl(root)
    for component in components:
        name = image(text_of(root / static_pods.manifest_of(component)))
        # A client that is down already must not keep etcd from being repaired.
        if runtime and name and (component == ETCD or running(component, root)) and "no such image" in runner([*runtime, "inspecti", name]).stderr:
            if (pulled := runner([*runtime, "pull", name])).rc:
                said = pulled.stderr.strip().rpartition("\n")[2]
                raise Refused(f"{name} is not on this host and cannot be pulled, so nothing was stopped. Pull or import it, and run again. crictl says: {said}")


def _kill(components: Sequence[str], root: Path, seconds: float = 0) -> bool:
    return kill(lambda: [pid for component in components for pid in running(component, root)], seconds)


@contextlib.contextmanager
def stopped(components: Sequence[str], runner: Runner, root: Path) -> Iterator[None]:
    """Kill these components, which have nothing to finish, and keep them from starting until the block ends. Call `require_startable` first."""
    try:
        if (done := runner(["systemctl", "stop", "kubelet.service"])).rc:
            raise Refused(f"the kubelet cannot be stopped: {done.stderr.strip()}")
        _kill(components, root)
        # The runtime finishes a start that the kubelet has asked for.
        time.sleep(0.5)
        if not _kill(components, root, 30):
            raise Refused(f"{' or '.join(components)} still runs 30 seconds after SIGKILL: check the disk")
        yield
    finally:
        kubelet.restart(runner)


def resume_api_server(runner: Runner, root: Path, restart: bool = False) -> str | None:
    """Once etcd serves, spare the API server its back-off, and wait for it; return why it is not ready."""
    server = read_api_server(root)
    if server is None:
        return None
    if restart:
        require_startable(CLIENTS, runner, root)
        _kill(CLIENTS, root)
        kubelet.restart(runner)
    restarts, absent = 0, Deadline(20 if restart else 3)
    for _attempt in attempts(Deadline(static_pods.start_limit(static_pods.RESTARTING, root)), 0.3):
        reason = why_not_ready(root, server, 10)
        if reason is None:
            break
        if running(KUBE_APISERVER, root):
            absent = Deadline(3)
        elif not absent.left:
            if restarts == 2:  # It has another problem.
                break
            kubelet.restart(runner)
            restarts, absent = restarts + 1, Deadline(20)
    return reason
