# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks, clocks and ports, which only the owner can correct, and under which intact data may look damaged; and the kernel's settings."""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import DISK_ERRORS, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import duration, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

# Seconds. An API server refuses the service account tokens of another one whose clock is a minute ahead (DefaultLeeway of go-jose).
APART = 30
# Seconds. While the hosts agree with each other, only the dates of certificates depend on the true time.
ALL_APART = 24 * 3600
DISK_PRESSURE = "node.kubernetes.io/disk-pressure"
REMEDIES = {
    "full": "free space or enlarge the file system (see `df -h` and `df -i` there), and delete nothing in etcd's data directory",
    "read-only": "see `dmesg` and `findmnt` there; check the file system, and mount it read-write",
    "failing": "see `dmesg` there; check the file system, or replace the disk",
}
SET_CLOCK = "synchronise it with chrony or systemd-timesyncd: see `timedatectl` there"


def _lines(facts: Facts, hosts: Sequence[str]) -> tuple[str, ...]:
    serving = any(facts.hosts[host].control_plane or facts.hosts[host].etcd or facts.hosts[host].proxy for host in hosts)
    return ETCD_LINES if serving else (*NODE_LINES, "The endpoint answers")


def _disk(facts: Facts, host: str, state: str, evidence: Sequence[str], refuses: bool = False) -> Cause:
    return Cause(
        kind=f"disk_{state.replace('-', '_')}",
        hosts=[host],
        title=f"a disk is {state}",
        evidence=evidence,
        remedy=REMEDIES[state],
        rank=Rank.MACHINE,
        explains=(*_lines(facts, [host]), "etcd's snapshots", *(["Every host is reachable"] if host in facts.silent else [])),
        refuses=refuses,
        holds_back=[host],
    )


def _disks(facts: Facts) -> Iterator[Cause]:
    for host, disks in facts.damage("machine").items():
        # The plan has its own checks for a machine that has yet to join.
        refuses = facts.found[host].get("state") != "clean"
        for state in REMEDIES:
            if own := [disk for disk in disks if disk["state"] == state]:
                details = dict.fromkeys(disk["detail"] for disk in own)
                yield _disk(facts, host, state, [f"{', '.join(disk['path'] for disk in own if disk['detail'] == one)}: {one}" for one in details], refuses)
    for host, problem in facts.silent.items():
        named = next((state for state, words in DISK_ERRORS.items() if words in problem), None)
        if named and host in facts.hosts:
            yield _disk(facts, host, named, [f"Ansible cannot run a module there: {explain(problem).wrong}"])


def _disk_pressure(facts: Facts) -> Iterator[Cause]:
    """The kubelet evicts pods long before a write fails, so this holds nothing back."""
    tainted = {node["name"] for node in (facts.cluster or {}).get("nodes", []) if any(taint["key"] == DISK_PRESSURE for taint in node.get("taints", []))}
    full = facts.damage("machine")
    if hosts := [one.host for one in facts.hosts.values() if one.name in tainted and one.host not in full]:
        yield Cause(
            kind="disk_pressure",
            hosts=hosts,
            title="a disk is too full for pods",
            evidence=[f"the {verb(hosts, 'Node has', 'Nodes have')} the taint {DISK_PRESSURE}"],
            remedy=f"{REMEDIES['full']}; the kubelet removes the taint about five minutes later",
            rank=Rank.MACHINE,
            explains=NODE_LINES,
        )


def _ahead(one: Sequence[float], other: Sequence[float]) -> float:
    """At least; each clock was read between two bounds, which are far apart on a slow host."""
    return max(0.0, one[0] - other[1]) or min(0.0, one[1] - other[0])


def _offset(seconds: float) -> str:
    return f"{duration(abs(seconds))} {'ahead of' if seconds > 0 else 'behind'}"


def _clocks(facts: Facts) -> Iterator[Cause]:
    machines = [one.host for one in facts.hosts.values() if one.node or one.etcd]
    read = {host: facts.found[host]["clock_ahead"] for host in machines if "clock_ahead" in facts.found.get(host, {})}
    of_controller = {host: _ahead(bounds, (0, 0)) for host, bounds in read.items()}
    explains, agree = ("No certificate expires", "No repository key", "etcd's snapshots", "Archives are"), True
    lower, upper = (sorted(bounds[end] for bounds in read.values()) for end in (0, 1))
    for host, bounds in read.items():
        differing = bisect_left(upper, bounds[0] - APART) + len(read) - bisect_right(lower, bounds[1] + APART)
        # The majority is right, and the controller breaks a tie.
        if 2 * differing + (abs(of_controller[host]) > APART) > len(read):
            agree = False
            others = {other: ahead for other in read if abs(ahead := _ahead(bounds, read[other])) > APART}
            evidence = [f"it is {_offset(min(others.values(), key=abs))} {listed(others)}"]
            evidence += (
                ["it agrees with the controller's clock, so the clocks of the other hosts may be wrong instead"] if abs(of_controller[host]) <= APART else []
            )
            held = [host] if abs(of_controller[host]) > APART else list(read)
            lines = (*_lines(facts, held), *explains)
            yield Cause("clock", [host], "the clock is wrong", evidence, SET_CLOCK, rank=Rank.MACHINE, explains=lines, holds_back=held)
    least = min(of_controller.values(), key=abs, default=0.0)
    if agree and abs(least) > ALL_APART:
        yield Cause(
            kind="controller_clock",
            hosts=[],
            title="the controller's clock is wrong, or those of all hosts",
            evidence=[f"the hosts agree with each other, and the controller is {_offset(-least)} them"],
            remedy=f"find the wrong clock, and {SET_CLOCK}",
            rank=Rank.MACHINE,
            explains=(*explains, *(() if facts.cluster else ETCD_LINES)),
            # Certificates that were renewed at a wrong date would not be valid at the right one.
            holds_back=[] if facts.cluster else list(read),
        )


def _ports(facts: Facts) -> Iterator[Cause]:
    sources: dict[tuple[str, str, str], list[str]] = {}
    # The collection's own firewall learns a new address only from the remedy that this cause would hold back.
    moved = {host for host, found in facts.found.items() if former(found) and facts.inputs["firewall"] != "none"}
    for source, blocked in facts.blocked.items():
        for one in (one for one in blocked if not moved & {source, one["host"]}):
            sources.setdefault((one["host"], one["target"], one["reason"]), []).append(source)
    if sources:
        hosts = sorted({host for host, _target, _reason in sources})
        ends = {key: [key[0], *found] for key, found in sources.items()}
        yield Cause(
            kind="blocked_port",
            hosts=hosts,
            title="a port is blocked",
            evidence=[f"{host} {target}: {reason}, from {listed(found)}" for (host, target, reason), found in sources.items()],
            remedy="open it in the firewalls on and between these hosts, or repair the network",
            rank=Rank.MACHINE,
            explains=_lines(facts, hosts),
            # Either end of one of etcd's connections may be the one that is cut off.
            holds_back=sorted({*hosts, *(host for key, both in ends.items() if re.match(r"port 23(79|80)\b", key[1]) for host in both)}),
            transient=all(reason != "refused by a firewall" for _host, _target, reason in sources),
        )


def _kernels(facts: Facts) -> Iterator[Cause]:
    # Without the collection's file, a node with an IPv6 address may have no use for IPv4.
    read = {host: one for host, one in facts.damage("kernel").items() if one["is_recorded"] or ":" not in facts.hosts[host].address}
    read = {host: one for host, one in read.items() if facts.hosts[host].node and runs_pods(facts.found[host])}
    for host, one in read.items():
        evidence = [f"the module {name} is not loaded" for name in one["unloaded"]]
        evidence += [f"{key} is {value}, and should be {one['parameters'][key]}" for key, value in one["changed"].items()]
        # One step for all: a hardening tool changes every node.
        together = [other for other in read if facts.hosts[other].in_run] if facts.hosts[host].in_run else [host]
        yield Cause(
            kind="kernel",
            hosts=[host],
            title="kernel settings have changed",
            evidence=evidence,
            remedy="set them again, now and for every boot",
            cost="nothing restarts; your files in /etc/sysctl.d and /etc/modprobe.d stay as they are, and are overridden",
            explains=NODE_LINES,
            step=Step("kernel.yml", together, {other: {name: read[other][name] for name in ("modules", "parameters")} for other in together}),
        )


def diagnose(facts: Facts) -> Iterator[Cause]:
    for find in (_disks, _disk_pressure, _clocks, _ports, _kernels):
        yield from find(facts)
