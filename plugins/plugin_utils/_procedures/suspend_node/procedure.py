# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `suspend_node`: take one node out of service until `resume_node` returns it."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_hosts import endpoint_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.suspension import check_one_node, chosen, resume_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visit_plan import _visit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DRAIN_WORDS, IGNORE_ADMISSION, TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _why_needed(situation: Situation) -> str:
    host, members = chosen(situation), len(situation.etcd_members)
    if situation.control_planes == [host]:
        return "is the only control plane"
    if host in situation.etcd_members and members - 1 < majority(members):
        return "has a member without which etcd has no quorum"
    if situation.endpoint_type.floating and situation.proxies == [host]:
        return "is the only proxy that can hold the virtual IP"
    return "is the cluster's endpoint" if frozenset([host.host]) in endpoint_hosts(situation) else ""


def check_spare(situation: Situation) -> Iterator[Problem]:
    """Rolling procedures accept an outage for the length of a visit. This one would last until somebody ends it."""
    if why := _why_needed(situation):
        write = "the API would be down until it is back. If that is acceptable, drain it with kubectl and power it off"
        yield Problem(chosen(situation).host, why, write)


def check_others_serve(situation: Situation) -> Iterator[Problem]:
    """An interrupted run may have taken out another node, which looks healthy to the gate."""
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    marked = [node["name"] for node in nodes if MAINTENANCE in node["annotations"]]
    for host in situation.nodes:
        if host.name in marked and not host.in_run and host not in situation.suspended:
            again = f"ansible-playbook quorum.kubeadm.suspend_node --limit {shlex.quote(host.host)}"
            yield Problem(host.host, "was left out of service by an earlier run", f"first run `{resume_command(host.host)}`, or `{again}`")


def planned(situation: Situation) -> dict[str, Any]:
    host = chosen(situation)
    return {"todo": [] if host in situation.suspended else [host.host], "visits": {host.host: {**_visit(host, situation), "returns": False}}}


def closing(situation: Situation) -> list[str]:
    host = chosen(situation).host
    return [f"Done: {host} is suspended, and may be powered off. When it is back, run `{resume_command(host)}`."]


SUSPEND_NODE = Procedure(
    name="suspend_node",
    playbook="quorum.kubeadm.suspend_node",
    aspects=WALKS,
    walks=True,
    drains=True,
    words=(TAKEOVER, *DRAIN_WORDS, IGNORE_ADMISSION),
    left_behind_notice=lambda _situation, _notice: "",
    checks=(check_one_node,),
    obstacles=(check_spare, check_others_serve),
    todo=lambda situation: [chosen(situation).host],
    planned=planned,
    closing=closing,
)
