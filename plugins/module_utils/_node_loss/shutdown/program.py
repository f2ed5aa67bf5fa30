# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program of quorum-shutdown.service, which systemd stops while the kubelet, the proxy and the network still run."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import os
import re
import signal
import sys
import time
from pathlib import Path
from typing import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import processes, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import is_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import balancer_label, handover
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import balancer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_ip import lacking_address
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, MANIFESTS, ApiServer, flag, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown.own_node import own_node

# Has the time at which the last shutdown began to stop pods, for the report of `reboot`.
SERVED_UNTIL = "var/lib/quorum-kubeadm/served-until"
PROXY_UNIT = "etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf"
# The priority system-node-critical. The network and the volumes of the other pods depend on such pods.
NODE_CRITICAL = 2000001000
# Bounds in seconds. The unit's TimeoutStopSec is above their sum.
LABELLING, MARKING, STOPPING, ETCD = 5.0, 10.0, 30.0, 10.0
# Seconds until every kube-proxy has followed; a kubelet may not read EndpointSlices to find out. Their controller writes 20 a second by default.
SETTLING, FOR_EACH_POD, LONGEST_SETTLING = 5.0, 0.05, 15.0
# Seconds for the requests that an API server has accepted before it closed its port.
LAST_REQUESTS = 3.0
# Seconds after a boot: for the DaemonSets, for the API, and between attempts.
DAEMON_SETS, RETURNING, PAUSE = 60.0, 24 * 3600.0, 5.0

_run = functools.partial(run, timeout=10)


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


@contextlib.contextmanager
def _step(name: str) -> Iterator[None]:
    """The machine goes down in any case, so a failure must not cost the later steps."""
    try:
        yield
    except (Refused, KubectlError, NoControlPlane, OSError, ValueError, KeyError) as error:
        _say(f"Could not {name}: {error}")


def _is_shutting_down() -> bool:
    return _run(["systemctl", "is-system-running"]).stdout.strip() == "stopping"


def _signal_kubelet(number: int) -> None:
    pid = _run(["systemctl", "show", "--property=MainPID", "--value", "kubelet.service"]).stdout.strip()
    if pid.isdecimal() and int(pid):
        processes.send([int(pid)], number)


def _why_no_substitute(root: Path, server: ApiServer) -> str | None:
    """A reporter that does not answer may only be behind a firewall."""
    return why_not_ready(root, server) or (None if balancer.report_of(server.address) in (None, 200) else "it is out of service")


def _leave_api_balancer(root: Path) -> None:
    given, server = os.environ.get("QUORUM_BALANCER", "").split(), read_api_server(root)
    # Whoever has set the mark has waited too.
    if not given or not server or (root / balancer.OUT_OF_SERVICE).exists():
        return
    where = balancer.Balancer(given[0], int(given[1]), float(given[2]), observed="observed" in given[3:])

    def is_last() -> bool:
        return not kubelet_server.another_ready(local_kubectl(Deadline(MARKING), root), server, root, _why_no_substitute)

    # Again during the wait, since all control planes may be shutting down together.
    if where.asks(root) and not is_last():
        _say(balancer.leave(root, where, server, "shutdown", is_last))


def _leave_services(root: Path) -> list[KubernetesObject]:
    """Return the node's pods."""
    if not (node := own_node(root)):
        return []
    deadline = Deadline(MARKING)
    pods = node.pods(deadline)
    ready = list(filter(is_ready, pods))
    problems = node.leave_services(ready, deadline)
    _say("\n".join([f"{len(ready) - len(problems)} of {len(ready)} ready pods leave their Services", *problems]))
    if ready:
        _settle(ready)
    return pods


def _settle(pods: Sequence[KubernetesObject]) -> None:
    time.sleep(min(SETTLING + FOR_EACH_POD * len(pods), LONGEST_SETTLING))


def withdraw(root: Path, check_mode: bool) -> tuple[int, list[str]]:
    """Before a reset: take the ready pods out of their Services, and stop the kubelet. Return their number, and the errors, which do not keep the node."""
    deadline = Deadline(MARKING)
    try:
        node = own_node(root)
        ready = list(filter(is_ready, node.pods(deadline))) if node else []
    except (Refused, OSError) as error:
        return 0, [str(error)]
    if check_mode or not node or not ready:
        return len(ready), []
    _signal_kubelet(signal.SIGSTOP)
    try:
        problems = node.leave_services(ready, deadline)
        _settle(ready)
    finally:
        # systemd would let it continue before it ends, and restart it after the signal alone.
        _signal_kubelet(signal.SIGKILL)
        _run(["systemctl", "stop", "--no-block", "kubelet.service"])
    return len(ready), problems


def _stop_pods(pods: Sequence[KubernetesObject], root: Path) -> dict[int, Deadline]:
    """Signal the first process of each container, so that it closes its connections while there is a network. Return until when each is waited for."""
    graces = {one["metadata"]["uid"]: one["spec"]["terminationGracePeriodSeconds"] for one in pods if one["spec"].get("priority", 0) < NODE_CRITICAL}
    # This finds no static pod, whose mirror has another UID.
    found = pod_processes.running({uid: uid for uid in graces}, root, without=[pod_processes.SANDBOX, pod_processes.MONITOR])
    first = {pid: Deadline(min(graces[uid], STOPPING)) for pid, uid in found.items() if processes.Process(pid, root / "proc").parent() not in found}
    processes.send(first)
    return first


def _stop_control_plane(root: Path) -> None:
    """At the end of the shutdown there would be no network for etcd to hand its leadership over, or for clients to learn that a connection is closed."""
    if manifest := text_of(root / API_SERVER_MANIFEST):
        delay = duration(flag(manifest, "shutdown-delay-duration") or "") or 0
        # They need the API server to release a Lease.
        for component in (static_pods.SCHEDULER, static_pods.CONTROLLER_MANAGER):
            static_pods.end(component, 0, root)
        if not static_pods.end(static_pods.KUBE_APISERVER, min(delay + LAST_REQUESTS, STOPPING), root):
            # Watches would keep it for a minute. It exits at the second signal.
            static_pods.end(static_pods.KUBE_APISERVER, 1, root)
    if (root / MANIFESTS / "etcd.yaml").exists():
        _say("etcd has stopped" if static_pods.end(static_pods.ETCD, ETCD, root) else "etcd is still running")


def _hand_over_address(root: Path) -> None:
    """HAProxy's own stop would move it too, but leave its idle connections hanging."""
    given = re.search(rf"^ExecStop=-{handover.LEAVES} (\S+) (\S+)$", text_of(root / PROXY_UNIT), re.MULTILINE)
    if given and str(ipaddress.ip_address(given[2])) in (before := handover.addresses(_run)):
        handover.hand_over(given[2], given[1], before, _run)
        _say(f"Another proxy has {given[2]}")


def leave(root: Path) -> None:
    """Lead all traffic away, and then stop what has served it. Whatever still runs afterwards is left to systemd."""
    pods: list[KubernetesObject] = []
    ending: dict[int, Deadline] = {}
    with _step("leave the load balancer of the API"):
        _leave_api_balancer(root)
    # Before the pods: with externalTrafficPolicy Local, a node drops what arrives for an unready pod.
    with _step("leave the load balancers"):
        if (node := own_node(root)) and node.leave_balancers(Deadline(LABELLING)):
            _say("The node leaves the load balancers")
            time.sleep(balancer_label.SECONDS)
    # It would report the pods as ready again, and restart them. Its exit would stop the API server too early, by api-server-leaves.
    _signal_kubelet(signal.SIGSTOP)
    with _step("take the pods out of their Services"):
        pods = _leave_services(root)
    with _step("record the time"):
        step_records.mark(root / SERVED_UNTIL, str(time.time()))
    with _step("stop the pods"):
        ending = _stop_pods(pods, root)
    with _step("stop the control plane"):
        _stop_control_plane(root)
    wait_until(lambda: not any(grace.left and processes.Process(pid, root / "proc").is_running() for pid, grace in ending.items()), Deadline(STOPPING), 0.1)
    # systemd would let it continue before it ends.
    _signal_kubelet(signal.SIGKILL)
    # Last, since only HAProxy's stop keeps the address away.
    with _step("hand over the virtual IP"):
        _hand_over_address(root)
    _say("The host is out of service")


def come_back(root: Path) -> None:
    """Return to the load balancers. The kubelet reports the pods by itself."""
    patience = Deadline(DAEMON_SETS)
    for _attempt in attempts(Deadline(RETURNING), PAUSE):
        with _step("return to the load balancers"):
            if _is_shutting_down() or not (node := own_node(root)) or node.join_balancers(Deadline(MARKING), bool(patience.left)):
                return
    _say("Giving up. When the API answers, run `systemctl restart quorum-shutdown`")


def main(command: str, root: Path = Path("/")) -> None:
    """Entry point: `start` or `stop`. To stop or restart only the unit does nothing."""
    if command == "start":
        come_back(root)
    # A clone has its original's certificate, with which it would take that node's pods out of service.
    elif _is_shutting_down() and not lacking_address(root, _run):
        leave(root)
