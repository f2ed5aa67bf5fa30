# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that are down or suspended, and excluded by --limit: when a procedure can go on without them, and how they catch up later."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Sequence
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class LeftBehind(TypedDict):
    """The nodes that a run goes on without: by their names in the inventory and in the cluster, and what the user is told of them."""

    hosts: list[str]
    nodes: list[str]
    notice: str


def limit_without(situation: Situation, hosts: Iterable[str]) -> str:
    """The option that excludes these hosts, and those that are left behind already."""
    excluded = dict.fromkeys([*(host.host for host in situation.left_behind), *hosts])
    # Ansible splits at colons only where there is no comma, and an IPv6 address has colons.
    separator = "," if any(":" in host for host in excluded) else ":"
    return "--limit " + shlex.quote(separator.join(["all", *(f"!{host}" for host in excluded)]))


def _catch_up_command(situation: Situation) -> str:
    procedure = situation.request.procedure
    options = [f"-e {word}=yes" for word in procedure.repeated_words if situation.said(word)]
    return " ".join(["ansible-playbook", procedure.playbook, *options, "--limit", ",".join(host.host for host in situation.left_behind)])


def planned(situation: Situation) -> LeftBehind:
    """What the tasks are told of the nodes that are left behind."""
    hosts, notice = [host.host for host in situation.left_behind], ""
    if hosts:
        is_left, it_is = ("is", "it is") if len(hosts) == 1 else ("are", "they are")
        suspended = [host for host in situation.left_behind if host in situation.suspended]
        why = "not Ready" if not suspended else "suspended" if len(suspended) == len(hosts) else "suspended or not Ready"
        notice = f"{listed(hosts)} {is_left} left behind: {why}, and excluded by --limit. When {it_is} back, run `{_catch_up_command(situation)}`."
        notice = situation.request.procedure.left_behind_notice(situation, notice)
    return LeftBehind(hosts=hosts, nodes=[host.name for host in situation.left_behind], notice=notice)


def check_quorum(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """A control plane that is down is no obstacle to work on workers. Another control plane may stop only if etcd has a majority without both."""
    down = [host.host for host in situation.left_behind if host.control_plane]
    stopping = [host for host in visited if host.control_plane and host.found and host not in situation.suspended]
    if not down or not stopping:
        return
    procedure, living = situation.request.procedure, situation.request.cluster
    voters = [member for member in living["etcd_members"] if not member["learner"]] if living else []
    healthy = {member["name"] for member in voters if member["healthy"]}
    short = [host.host for host in stopping if voters and len(healthy - {host.name}) < majority(len(voters))]
    if short:
        why = f"etcd would lose its quorum while {' or '.join(short)} is out of service"
    elif not procedure.independent:
        why = f"{procedure.name} needs all control planes when it works on one of them"
    else:
        return
    write = f"{RUN_REPAIR}; if the machine is gone, run `{remove_command(down)}`"
    workers = "; to work on workers alone, use --limit 'workers'" if procedure.independent else ""
    yield Problem(listed(down), f"{'is' if len(down) == 1 else 'are'} not Ready, and {why}", write + workers)


def check_last_proxy(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """The virtual IP needs another proxy while the one that has it is out of service."""
    up = [host for host in situation.proxies if situation.proxies_left_out.get(host.host, True) and host not in situation.suspended]
    down = [host.host for host in situation.left_behind if situation.is_proxy(host) and host not in up]
    if situation.endpoint_type.floating and down and len(up) == 1 and up[0] in visited:
        yield Problem(
            up[0].host,
            f"is the only proxy that can hold the virtual IP while {listed(down)} {'is' if len(down) == 1 else 'are'} down",
            f"repair {listed(down)} first, or exclude {up[0].host} too: {limit_without(situation, [up[0].host])}",
        )
