# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which daemons are stopped on a host, and what runs of playbooks are doing there or have left."""

from __future__ import annotations

import csv
import re
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import VARIABLE
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import haproxy_socket
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import own_proxies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import configured_cri_socket

# Has the name of the run of `repair` that is changing the cluster. /run needs no disk.
LOCK = "run/quorum.kubeadm.repair"
KUBELET = "kubelet.service"
FORWARDER = "quorum-forwarder.service"
RUNTIMES = {"containerd.sock": "containerd.service", "crio.sock": "crio.service"}
PROPERTIES = "--property=Id,LoadState,ActiveState,Job,ActiveEnterTimestampMonotonic"


def parse_units(shown: str, now: float) -> dict[str, Any]:
    """Return the stopped units, and the seconds since the last one started. A unit that restarts or waits for its start is not stopped."""
    known = [unit for unit in unit_properties(shown) if unit.get("LoadState") in ("loaded", "masked")]
    stopped = [unit for unit in known if unit["ActiveState"] in ("inactive", "failed") and not unit.get("Job")]
    return {
        "stopped": {unit["Id"]: "masked" if unit["LoadState"] == "masked" else unit["ActiveState"] for unit in stopped},
        "started": min((0 if unit.get("Job") else round(now - int(unit["ActiveEnterTimestampMonotonic"]) / 1e6) for unit in known), default=None),
    }


def parse_drained(statistics: str) -> list[str]:
    """Return the servers that a command has drained in HAProxy."""
    rows = csv.DictReader(statistics.removeprefix("# ").splitlines())
    return sorted({row["svname"] for row in rows if re.fullmatch(r"DRAIN( \d+/\d+)?", row.get("status") or "")})


def _drained(root: Path) -> list[str]:
    with suppress(OSError):
        return parse_drained(haproxy_socket.ask("show stat -1 4 -1", str(root / haproxy_socket.PATH.lstrip("/"))))
    return []


def _runs(root: Path) -> list[str]:
    """Return the runs that have processes here."""
    variables = (entry.partition("=") for process in all_processes(root / "proc") for entry in process.environment())
    return sorted({value for name, _equals, value in variables if name == VARIABLE and value})


def _cluster_names(root: Path) -> list[str]:
    """Return the cluster's name from two files, since the owner may have changed it in one."""
    context = re.findall(r"^current-context: kubernetes-admin@(\S+)\n", text_if_readable(root / ADMIN_KUBECONFIG), re.MULTILINE)
    flag = re.findall(r"- --cluster-name=(\S+)\n", text_if_readable(root / "etc/kubernetes/manifests/kube-controller-manager.yaml"))
    return sorted({*context, *flag})


def read(root: Path, thorough: bool) -> dict[str, Any]:
    """Return the evidence."""
    lock = {"lock": text_if_readable(root / LOCK)}
    if not thorough:
        return lock
    socket, proxies = configured_cri_socket(root) or "", own_proxies(root)
    units = [*(unit for name, unit in RUNTIMES.items() if socket.endswith(name)), KUBELET, *proxies, *([FORWARDER] if proxies else [])]
    return {
        **lock,
        **parse_units(run(["systemctl", "show", PROPERTIES, *units], timeout=20).stdout, time.monotonic()),
        "drained": _drained(root) if proxies else [],
        "runs": _runs(root),
        "cluster_names": _cluster_names(root),
    }
