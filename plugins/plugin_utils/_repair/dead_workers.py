# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workers that are off and still hold pods and volumes. Silence is no evidence: a machine that is cut off goes on writing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.out_of_service import KEY, is_ours, is_tainted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import NODE_LINES, Cause, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

IS_OFF, POWER_OFF, COMMAND = "repair_is_off", "repair_power_off", "repair_power_off_command"


def workers(facts: Facts) -> dict[str, Mapping[str, Any]]:
    """The Node of each worker that has one."""
    nodes = {node["name"]: node for node in (facts.cluster or {}).get("nodes", ()) if not node.get("control_plane")}
    return {host: nodes[one.name] for host, one in facts.hosts.items() if one.node and not one.control_plane and one.name in nodes}


def advice(facts: Facts, host: str) -> str:
    """What follows the remedy for a host that does not answer."""
    node = workers(facts).get(host)
    if node and any(map(is_ours, node.get("taints", ()))):
        pods = f"kubectl get pods -A --field-selector spec.nodeName={node['name']}"
        return f". It is declared out of service, and `{pods}` shows its remaining pods; when it is back, `{facts.command}` lets it run pods again"
    if not node or node["ready"] or is_tainted(node.get("taints", ())) or host in (*facts.named(IS_OFF), *facts.named(POWER_OFF)):
        return ""
    return (
        ". To free its StatefulSets' pods and their volumes, make sure that the machine is powered off, not just unreachable, "
        f"and run `{facts.command} -e {IS_OFF}={host}`"
        f"; with -e {POWER_OFF}={host} instead, your {COMMAND} powers it off first"
    )


def _dead(facts: Facts, nodes: Mapping[str, Mapping[str, Any]]) -> Iterator[Cause]:
    silent = [host for host, node in nodes.items() if host in facts.silent and not is_tainted(node.get("taints", ()))]
    named = [host for host in silent if host in (*facts.named(IS_OFF), *facts.named(POWER_OFF))]
    if ready := [host for host in named if nodes[host]["ready"]]:
        remedy = "if the machine has only just stopped, wait until its Node is NotReady; otherwise it is still running, so repair the SSH connection to it"
        yield Cause(
            "still_ready",
            ready,
            f"the {verb(ready, 'worker', 'workers')} may be running",
            [f"the Node of {host} is Ready" for host in ready],
            remedy,
            transient=True,
        )
    if hosts := [host for host in named if host not in ready]:
        powered, serving = [host for host in hosts if host in facts.named(POWER_OFF)], facts.serving
        machines = [{"name": nodes[host]["name"], "addresses": nodes[host]["addresses"]} for host in hosts]
        yield Cause(
            "dead_worker",
            hosts,
            verb(hosts, "a dead worker holds its pods and volumes", "dead workers hold their pods and volumes"),
            [f"{host} does not answer, its Node is not Ready, and you have named it in -e {POWER_OFF if host in powered else IS_OFF}" for host in hosts],
            (f"power {listed(powered)} off with {COMMAND}, " if powered else "")
            + f"check that nothing answers at {verb(hosts, 'its', 'their')} addresses, and set the taint {KEY}",
            cost="the pods there are deleted and their volumes detached by force; if a machine still runs, two pods may write to one volume",
            step=Step("dead_workers.yml", serving, {"machines": machines, "power_off": powered}) if serving else None,
        )


def _returned(facts: Facts, nodes: Mapping[str, Mapping[str, Any]]) -> Iterator[Cause]:
    """The Node need not be Ready: the taint may keep the pod network away. `site` replaces the Node of a new machine."""
    tainted = [host for host, node in nodes.items() if any(map(is_ours, node.get("taints", ()))) and facts.hosts[host].in_run]
    if hosts := [host for host in tainted if nodes[host]["ready"] or facts.found.get(host, {}).get("state", "clean") != "clean"]:
        serving = facts.serving
        yield Cause(
            "returned_worker",
            hosts,
            f"the {verb(hosts, 'worker is', 'workers are')} back, but still declared out of service",
            [f"{verb(hosts, 'its Node has', 'their Nodes have')} the taint {KEY} from an earlier repair"],
            "remove the taint",
            explains=NODE_LINES,
            # A drain would count on its capacity.
            refuses=True,
            handled_by=("site", "restore", "renew_certificates"),
            step=Step("returned_workers.yml", serving, {"names": [nodes[host]["name"] for host in hosts]}) if serving else None,
        )


def diagnose(facts: Facts) -> Iterator[Cause]:
    """Workers that are back come first, since the freed pods may need them."""
    nodes = workers(facts)
    yield from _returned(facts, nodes)
    yield from _dead(facts, nodes)
