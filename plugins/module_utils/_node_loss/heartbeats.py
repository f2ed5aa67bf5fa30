# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a node's kubelet reports that it lives, and how long its control plane waits for that."""

from __future__ import annotations

import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, KUBELET_FILES, KUBELET_KUBECONFIG, MANIFESTS, flag

DROP_IN = "etc/systemd/system/kubelet.service.d/25-quorum-kubeadm-heartbeat.conf"
LEASE = "nodeLeaseDurationSeconds"
DEFAULT_LEASE = 40
# A kubelet gives up a heartbeat after this, or after the duration of its Lease if that is shorter (cmd/kubelet/app/server.go).
TIMEOUT = "nodeStatusUpdateFrequency"
DEFAULT_TIMEOUT = 10
GRACE, PERIOD = "node-monitor-grace-period", "node-monitor-period"
ELECTION = ("leader-elect-lease-duration", "leader-elect-renew-deadline", "leader-elect-retry-period")
CONTROLLER_FLAGS = (GRACE, PERIOD, *ELECTION)
TOLERATIONS = ("default-unreachable-toleration-seconds", "default-not-ready-toleration-seconds")
DEFAULT_TOLERATION = 300
PING_VARIABLES = ("HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP2_PING_TIMEOUT_SECONDS")
# What a kubelet logs when its API server is too slow (k8s.io/component-helpers/apimachinery/lease). Every URL in these lines has "timeout" in lower case.
TIMED_OUT = "Failed to (update|ensure) lease.*(deadline exceeded|Timeout|timed out)"


class Heartbeats(TypedDict):
    """What a node's files say. `budget` is 0 without the drop-in, `script` false if the drop-in lacks it, and `flags` None without a controller manager."""

    budget: int
    lease: int
    script: bool
    flags: dict[str, str] | None


def ping_timeouts(budget: int) -> tuple[int, int]:
    """Return after how many seconds of silence a kubelet pings its API server, and how long it waits for the answer."""
    return min(max(1, budget // 10), 30), min(max(1, 3 * budget // 10), 15)


def ping_environment(budget: int) -> dict[str, str]:
    """Return the variables that give these timeouts to any program that uses client-go; none for 0."""
    return dict(zip(PING_VARIABLES, map(str, ping_timeouts(budget)))) if budget else {}


def reconnect_script(budget: int) -> str:
    """Return the script that takes a worker's kubelet away from a slow API server.

    Such a server still answers pings, and the endpoint keeps its connections, so the node would become NotReady and lose its pods. A reset makes the kubelet
    list everything again, so the connection stays unless a new one reaches a ready server, and the pause after it doubles while resets do not help.
    A control plane's kubelet has only its own server. The port identifies the connection, because ss can wait ten seconds for DNS if it is given a name.
    """
    return f"""\
test ! -e /{API_SERVER_MANIFEST} || exit 0;
resumed=0;
while journalctl --follow --lines=0 --output=cat _PID="$MAINPID" | grep -qE "{TIMED_OUT}"; do
  kubectl --kubeconfig=/{KUBELET_KUBECONFIG} --request-timeout=2s get --raw=/readyz >/dev/null 2>&1 || continue;
  echo "A heartbeat has timed out, and the endpoint has a ready API server: resetting the connection";
  server=$(grep -m1 -o "https://[][[:alnum:].:-]*" /{KUBELET_KUBECONFIG});
  ss -Htnp state established dport = ":${{server##*:}}" | grep "pid=$MAINPID," |
    while read -r _ _ own peer _; do ss -tn --kill src "$own" dst "$peer" >/dev/null; done;
  pause=$(($(date +%s) - resumed > 300 ? {budget} : pause < {8 * budget} ? 2 * pause : pause));
  sleep "$pause";
  resumed=$(date +%s);
done &"""


def _timeouts(budget: int) -> str:
    """A failed heartbeat does not close an HTTP/2 connection. Without these variables a kubelet stays with a dead API server for 45 seconds, or for the ten
    after which our HAProxy ends the connection (configureHTTP2 in k8s.io/apimachinery/pkg/util/net). Its unit would wait another ten after a crash.
    """
    variables = " ".join(f"{name}={value}" for name, value in ping_environment(budget).items())
    return f"# Managed by quorum.kubeadm, for a budget of {budget} seconds for a lost node.\n[Service]\nEnvironment={variables}\nRestartSec=2\n"


def drop_in(budget: int) -> str:
    """Return the kubelet's drop-in for a budget; nothing for 0. The script runs in the kubelet's unit, and so ends with it."""
    script = reconnect_script(budget).replace("$", "$$").replace("%", "%%").replace("\n", " \\\n  ")
    return f"{_timeouts(budget)}# Leaves an API server that is too slow for heartbeats.\nExecStartPost=-/bin/sh -c '{script}'\n" if budget else ""


def read_budget(root: Path) -> int:
    """Return the budget that this node's kubelet is set up for; 0 also if the drop-in was edited. Until 0.23.0 it had only the timeouts."""
    text = text_if_readable(root / DROP_IN)
    number = re.search("[0-9]+", text)
    return int(number[0]) if number and text in (drop_in(int(number[0])), _timeouts(int(number[0]))) else 0


def read_heartbeats(root: Path) -> Heartbeats:
    """Read the timings of this node's kubelet, controller manager and API server."""
    kubelet = text_if_readable(root / KUBELET_FILES["config.yaml"])
    lease = yaml_reader.setting(kubelet, LEASE) or ""
    controller, server = text_if_readable(root / MANIFESTS / "kube-controller-manager.yaml"), text_if_readable(root / API_SERVER_MANIFEST)
    asked = ((controller, CONTROLLER_FLAGS), (server, TOLERATIONS))
    flags = {name: flag(manifest, name) or "" for manifest, names in asked for name in names if f"--{name}=" in manifest}
    return Heartbeats(
        budget=read_budget(root),
        lease=(int(lease) if lease.isdecimal() else 0) or DEFAULT_LEASE,
        script=text_if_readable(root / DROP_IN) == drop_in(read_budget(root)),
        flags={name: value for name, value in flags.items() if value} if controller else None,
    )
