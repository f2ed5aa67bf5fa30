# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Damage that a procedure would only wait for."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import UNFINISHED_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import REMOVE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause, Rank
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import headline


def has_damaged_ca(host: Host, name: str = "ca") -> bool:
    """Such a certificate does not tell which cluster the host belongs to."""
    files = (host.found.get("damage", {}).get("files") if host.found else None) or {}
    return name in files.get("unused", ()) or any(fault["name"] == f"{name}.crt" for fault in files.get("faults", ()))


def diagnosed_addresses(host: Host, situation: Situation) -> list[str]:
    """A host's former addresses, if this procedure reports their loss as a cause and so must not refuse it."""
    return former(host.found) if "diagnosing" in situation.request.procedure.aspects else []


def _causes(situation: Situation) -> list[Cause]:
    """Those that concern this procedure. A removal is a way out of damage, and what a living procedure has changed is none."""
    procedure = situation.request.procedure
    if "registered" not in procedure.aspects or REMOVE in procedure.words or situation.request.lease_verdict == "alive":
        return []
    return [cause for cause in diagnose(of_situation(situation)) if cause.refuses and procedure.name not in cause.handled_by]


def _refuses(cause: Cause, situation: Situation) -> bool:
    """Not for hosts that the run excludes, nor for what an interrupted run may have left and this one completes."""
    procedure, lease = situation.request.procedure, situation.lease
    continues = lease["procedure"] == procedure.name if lease else False
    if cause.rank in (Rank.QUORUM, Rank.WRITES):
        return True
    if not cause.hosts:
        return not continues
    hosts = [situation.hosts[host] for host in cause.hosts if host in situation.hosts]
    half_done = [host.host for host in hosts if host.etcd_only or host.host in situation.left_in_maintenance] if continues else []
    return any(host.in_run and host.state not in UNFINISHED_STATES and host.host not in half_done for host in hosts)


def check_damage(situation: Situation) -> Iterator[Problem]:
    for cause in _causes(situation):
        if _refuses(cause, situation):
            yield Problem(listed(cause.hosts) or "this cluster", cause.title, RUN_REPAIR)


def warn_of_damage(situation: Situation) -> list[str]:
    return [f"{headline(cause)}. If this run does not correct it, {RUN_REPAIR}." for cause in _causes(situation)]
