# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks ask of the variables of all hosts; each filter is described in the file of its name beside this one."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.inventory_groups import cluster_groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import is_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import is_skipped, progress_of, stored, stored_once
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import gone
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import failures


def serving(
    hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], facts_variable: str = "found", elsewhere: Iterable[Mapping[str, Any]] = ()
) -> list[str]:
    """The hosts of which the registered result of node_info says api_ready; last those with damaged files, such as admin.conf, and clones."""
    results = {host: stored(hostvars, host, facts_variable) or {} for host in hosts} | {str(result["item"]): result for result in elsewhere}
    ready = {host: result["node"] for host, result in results.items() if result.get("node", {}).get("api_ready", False)}
    faults = {host: (node.get("damage", {}).get("files") or {}).get("faults", ()) for host, node in ready.items()}
    # A clone has asked the API server at its original's address.
    return sorted(ready, key=lambda host: (bool(gone(ready[host])), any(fault["needed"] for fault in faults[host])))


def node_names(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], elsewhere: Iterable[Mapping[str, Any]] = ()) -> list[str]:
    """The Nodes of the hosts that are members; none if one of them does not know its name."""
    found = [result.get("node", {}) for result in (*(stored(hostvars, host, "found") or {} for host in hosts), *elsewhere)]
    names = [node["node_name"] for node in found if node.get("node_name") or node.get("state") in MEMBER_STATES]
    return names if all(names) else []


def _plan(hostvars: Mapping[str, Mapping[str, Any]]) -> Mapping[str, Any]:
    plan: Mapping[str, Any] = stored_once(hostvars, "planned").get("plan", {})
    return plan


def planned_hosts(hostvars: Mapping[str, Mapping[str, Any]], *fields: str) -> list[str]:
    """The hosts that fields of the plan name, each once: lists, or dictionaries by host, or one host."""
    plan = {} if is_skipped(hostvars) else _plan(hostvars)
    named = [[plan[field]] if isinstance(plan[field], str) else plan[field] for field in fields if plan]
    return list(dict.fromkeys(str(host) for hosts in named for host in hosts))


def hosts_in_scope(hostvars: Mapping[str, Mapping[str, Any]], play: str) -> list[str]:
    """The hosts of a play of `site`, by what _plan:scope returned."""
    scope = stored_once(hostvars, "__site_scope")
    return [str(host) for host in scope["hosts"][play]] if scope and not is_skipped(hostvars) else []


def with_etcd_hosts(hostvars: Mapping[str, Mapping[str, Any]], pattern: str = ":".join(Groups._fields), always: bool = False) -> list[str]:
    """A host pattern, and the dedicated etcd hosts of the plan, also those that leave."""
    if is_skipped(hostvars) and not always:
        return []
    pattern = ":".join(cluster_groups(stored_once(hostvars, "groups"), pattern.split(":"))) or pattern
    return [pattern, *(str(host) for host in _plan(hostvars).get("order", {}).get("etcd", []) if host in hostvars)]


def unless_skipped(hosts: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> Sequence[str]:
    """The hosts of a play, or none in a stage of `apply` that is not due."""
    return [] if is_skipped(hostvars) else hosts


def visited_at_once(hostvars: Mapping[str, Mapping[str, Any]]) -> int:
    """How many workers are visited at the same time, by what `playbooks/begin.yml` registered."""
    walk = stored_once(hostvars, "walk")
    return int(walk["visits"]["at_once"]) if walk else 1


def wave_group_sizes(hostvars: Mapping[str, Mapping[str, Any]]) -> list[int]:
    """The sizes of the groups from which waves are chosen, by what `playbooks/begin.yml` registered."""
    return [len(group) for group in stored_once(hostvars, "walk").get("waves", {}).get("groups", [])] or [visited_at_once(hostvars)]


def failed_visits(hosts: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], at_end: bool = False) -> list[str]:
    """A line for each visit that has failed, and one for a gate or a stop that has halted the run. At the end, a clean stop is no failure."""
    progress = progress_of(hostvars)
    halted = progress.get("halted")
    lines = [f"{host}: {why}" for host, why in failures(hosts, hostvars, at_end and not halted).items()]
    return [*lines, halted] if halted and not (at_end and progress["is_clean"]) else lines


def standing(hosts: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """The hosts of which no visit has failed; all of them, where none is left."""
    failed = failures(hosts, hostvars)
    return [host for host in hosts if host not in failed] or list(hosts)


def still_cordoned(visits: Mapping[str, Mapping[str, Any]], hostvars: Mapping[str, Mapping[str, Any]], nodes: Iterable[Mapping[str, Any]]) -> list[str]:
    """The hosts whose nodes an earlier run left cordoned, and which this one has not reached."""
    cordoned = {node["name"] for node in nodes if node["unschedulable"] and MAINTENANCE in node["annotations"] and SUSPENDED not in node["annotations"]}
    return [host for host, visit in visits.items() if visit["name"] in cordoned and not (host in hostvars and hostvars[host].get("visit_began"))]


def why_failed(result: Mapping[str, Any], no_log: object = False) -> str:
    """What the result of a task that failed says; of a loop, which itself says only that something failed, what its items say."""
    # A rescue gets the result uncensored, and from ansible-core 2.21 on without the mark: only the task tells.
    if no_log or is_hidden(result):
        return "it failed, and no_log hides why"
    items = [item for item in result.get("results") or [] if item.get("failed") or item.get("unreachable")]
    # dnf names the packages that it does not find apart.
    return "; ".join(": ".join([str(one.get("msg") or "it failed"), *(one.get("failures") or [])]) for one in items or [result])


class FilterModule:
    """The filters' registration."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {
            "_cluster_groups": cluster_groups,
            "_failed_visits": failed_visits,
            "_hosts_in_scope": hosts_in_scope,
            "_node_names": node_names,
            "_planned_hosts": planned_hosts,
            "_serving": serving,
            "_standing": standing,
            "_still_cordoned": still_cordoned,
            "_unless_skipped": unless_skipped,
            "_wave_group_sizes": wave_group_sizes,
            "_why_failed": why_failed,
            "_with_etcd_hosts": with_etcd_hosts,
        }
