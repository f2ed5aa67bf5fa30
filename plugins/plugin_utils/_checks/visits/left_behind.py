# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that are down and excluded by --limit: when a procedure can go on without them, and how they catch up later."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Sequence
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model import upgrade
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import (
    ETCD_DEFRAGMENT,
    REBOOT,
    REMOVE_NODE,
    RENEW_CERTIFICATES,
    SITE,
    UPGRADE,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.removal import remove_command

# By how many minor versions a kubelet may be older than the API servers (Kubernetes' version skew policy).
KUBELET_SKEW = 3
# The options that say what is to be done on a node, which the run that catches it up needs too.
REPEATED_WORDS = ("renew_all", "reboot_all", "reboot_update")
# The procedures after which control planes need not be alike, so that one of them may catch up later.
INDEPENDENT = (REBOOT, RENEW_CERTIFICATES)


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
    # What the others learn when a node is removed (host names, backends, firewall rules) is what `site` writes.
    playbook = (SITE if procedure is REMOVE_NODE else procedure).playbook
    options = [f"-e {word}=yes" for word in REPEATED_WORDS if situation.said(word)]
    return " ".join(["ansible-playbook", playbook, *options, "--limit", ",".join(host.host for host in situation.left_behind)])


def planned(situation: Situation) -> LeftBehind:
    """What the tasks are told of the nodes that are left behind."""
    hosts, notice = [host.host for host in situation.left_behind], ""
    # A worker has no etcd to defragment.
    if hosts and (situation.request.procedure is not ETCD_DEFRAGMENT or any(host.control_plane for host in situation.left_behind)):
        is_left, it_is = ("is", "it is") if len(hosts) == 1 else ("are", "they are")
        notice = f"{listed(hosts)} {is_left} left behind: not Ready, and excluded by --limit. When {it_is} back, run `{_catch_up_command(situation)}`."
        if situation.request.procedure is UPGRADE:
            notice += " Until then, rolling updates of DaemonSets such as kube-proxy can wait, since a node that is down counts against maxUnavailable."
    return LeftBehind(hosts=hosts, nodes=[host.name for host in situation.left_behind], notice=notice)


def check_quorum(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """A control plane that is down is no obstacle to work on workers. Another control plane may stop only if etcd has a majority without both."""
    down = [host.host for host in situation.left_behind if host.control_plane]
    stopping = [host for host in visited if host.control_plane and host.found]
    if not down or not stopping:
        return
    procedure, living = situation.request.procedure, situation.request.cluster
    voters = [member for member in living["etcd_members"] if not member["learner"]] if living else []
    healthy = {member["name"] for member in voters if member["healthy"]}
    short = [host.host for host in stopping if voters and len(healthy - {host.name}) < majority(len(voters))]
    if short:
        why = f"etcd would lose its quorum while {' or '.join(short)} is out of service"
    elif procedure not in INDEPENDENT:
        why = f"{procedure.name} needs all control planes when it works on one of them"
    else:
        return
    write = f"repair it; if the machine is gone, run `{remove_command(down)}`"
    workers = "; to work on workers alone, use --limit 'workers'" if procedure in INDEPENDENT else ""
    yield Problem(listed(down), f"{'is' if len(down) == 1 else 'are'} not Ready, and {why}", write + workers)


def check_last_proxy(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """The virtual IP needs another proxy while the one that has it is out of service."""
    down = [host.host for host in situation.left_behind if situation.proxies_left_out.get(host.host) is False]
    up = [host for host in situation.proxies if situation.proxies_left_out.get(host.host, True)]
    if situation.endpoint_type.floating and down and len(up) == 1 and up[0] in visited:
        yield Problem(
            up[0].host,
            f"is the only proxy that can hold the virtual IP while {listed(down)} {'is' if len(down) == 1 else 'are'} down",
            f"repair {listed(down)} first, or exclude {up[0].host} too: {limit_without(situation, [up[0].host])}",
        )


def check_skew(situation: Situation) -> Iterator[Problem]:
    """A kubelet that stays behind must still be supported by the last version of the upgrade."""
    following = situation.upgrade
    if following is None or not following["nodes"]:
        return
    last = [following["version"], *following["further"]][-1]
    running = {one.host: one.running for one in situation.versions}
    for host in situation.left_behind:
        version = (running.get(host.host) or "").partition("-")[0]
        if upgrade.older(version, last) and upgrade.minor(last) - upgrade.minor(version) > KUBELET_SKEW:
            yield Problem(
                host.host,
                f"would be left behind with kubelet {version}, more than {KUBELET_SKEW} minor versions older than Kubernetes {last}",
                f"bring it back and upgrade it first, or run `{remove_command([host.host])}`",
            )
