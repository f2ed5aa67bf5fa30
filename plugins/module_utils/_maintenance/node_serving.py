# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node that was worked on serves again."""

from __future__ import annotations

from datetime import datetime
from typing import Any, Callable, Iterable, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Ask, EtcdError, Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import condition, epoch_seconds

# Entries of etcd's log that a member may be behind the one that is furthest: some are always on their way.
LAG = 100


def when_started(unit: Mapping[str, str], by_age: float, timestamp: str = "ExecMainStartTimestamp") -> float:
    """Return when a unit was started, in seconds since the epoch, by the clock that was behind, should it have been set since.

    unit: its properties, where systemd has noted the time by the clock of then, in UTC. by_age: the same by the process's age and today's clock.
    """
    day, time = unit[timestamp].split()[1:3]
    return min(datetime.fromisoformat(f"{day}T{time}+00:00").timestamp(), by_age)


def when_booted(manager: Mapping[str, str], by_age: float) -> float:
    """Return when systemd started, which in a container is later than the kernel; the arguments are those of when_started."""
    return when_started(manager, by_age, "UserspaceTimestamp") if manager.get("UserspaceTimestamp") else by_age


def node_problems(node: Mapping[str, Any], version: str, began: float, boot: str) -> list[str]:
    """Say what is wrong with a node by its own object.

    began: when its kubelet was started, in seconds since the epoch. boot: the kernel's name of the machine's boot.
    """
    parsed = parse_node(node)
    if version and parsed["version"] != version:
        return [f"its kubelet reports {parsed['version']}, not {version}"]
    told = condition(node, "Ready").get("lastHeartbeatTime")
    # A node that was rebooted reads Ready for the better part of a minute. A kubelet that was started always writes its conditions anew, in whole seconds.
    since_boot = node["status"]["nodeInfo"]["bootID"] == boot
    if not told or not since_boot or epoch_seconds(told) < int(began):
        return [f"the kubelet of {parsed['name']} has not reported since it was started"]
    return [] if parsed["ready"] else [f"{parsed['name']} is not Ready"]


def behind(ask: Ask, members: Sequence[Member], name: str, with_health: Callable[[Ask, Iterable[Member]], list[Member]]) -> list[str]:
    """Say whether the member of this name is not yet what it was: a healthy voter that has what the others have."""
    own = next((member for member in with_health(ask, members) if member["name"] == name), None)
    if own is None:
        return [f"etcd has no member {name}"]
    if not own["healthy"] or own["learner"]:
        return [f"etcd's member {name} is {'a learner' if own['learner'] else 'not healthy'}"]
    applied: dict[str, int] = {}
    for member in members:
        for url in member["client_urls"][:1]:
            try:
                applied[member["name"]] = int(ask(url.rstrip("/") + "/v3/maintenance/status", {}).get("raftAppliedIndex", 0))
            except EtcdError:
                continue
    lag = max(applied.values(), default=0) - applied.get(name, 0)
    return [f"etcd's member {name} is {lag} entries behind"] if lag > LAG else []
