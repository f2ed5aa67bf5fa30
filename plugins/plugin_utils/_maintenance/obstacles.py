# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that depend on which nodes a run visits and drains. That is known once the inputs and the hosts have passed all other checks."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import drain_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import etcd_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import left_behind, member_checks, unsupported_clusters
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import is_in_service
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import installation_checks


def _visited(situation: Situation, todo: Collection[str]) -> list[Host]:
    """`reconfigure` finds its nodes only after the plan, so all of the run count."""
    every = "new settings" in situation.request.procedure.aspects
    return [host for host in [*situation.leaving, *situation.with_kubelet] if host.host in todo or (every and host.in_run)]


def _in_service(situation: Situation, visited: list[Host]) -> list[Host]:
    emptied = [host for host in visited if not host.etcd_only and not situation.request.keeps_pods(host.host)]
    return [host for host in emptied if host not in situation.leaving or is_in_service(host, situation)]


def problems(situation: Situation, todo: Collection[str], drains: bool) -> list[Problem]:
    """What would stop the run halfway. `todo` and `drains` are those of the plan."""
    visited = _visited(situation, todo)
    in_service = _in_service(situation, visited)
    return [
        *unsupported_clusters.check_etcd(situation, visited),
        *etcd_checks.check_foreign_data(situation, situation.request.procedure.resets(situation)),
        *etcd_checks.check_quorum(situation, [host for host in visited if host.host in todo]),
        *unsupported_clusters.check_runtime(situation, visited),
        *installation_checks.problems(situation, visited),
        *left_behind.check_quorum(situation, visited),
        *left_behind.check_last_proxy(situation, visited),
        *(problem for check in situation.request.procedure.obstacles for problem in check(situation)),
        *member_checks.check_writable(situation, visited),
        *member_checks.check_clocks(situation, visited),
        *member_checks.check_disks(situation, visited),
        # A node that is removed loses its pods with or without a drain.
        *drain_checks.check_unmanaged_pods(situation, [host for host in in_service if drains or host in situation.leaving]),
        *drain_checks.check_destinations(situation, in_service if drains else []),
    ]


def warnings(situation: Situation, todo: Collection[str], drains: bool) -> list[str]:
    """What the run goes on in spite of."""
    visited = _visited(situation, todo)
    return [
        *filter(None, [left_behind.planned(situation)["notice"]]),
        *member_checks.warn_of_disks(situation, visited),
        *drain_checks.warn_of_budgets(situation, _in_service(situation, visited) if drains else []),
    ]
