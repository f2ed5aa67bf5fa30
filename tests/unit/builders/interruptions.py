# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of interruptions."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import read_drain_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.interruptions import Visits, find_interruptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import Reading
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import strict_budgets

from builders.cluster_plan import WORKERS, plan
from builders.obstacles import asked
from builders.scheduled import budget, claim, lists, local_volume, metadata, node, pod

NODES, VOLUMES = [node(name) for name in WORKERS], [local_volume(name) for name in WORKERS]


def found(pods, nodes=("w1",), budgets=(), paused=False, **options):
    pages = lists(
        jobs=[{"metadata": metadata(name), "spec": {"backoffLimit": limit}} for name, limit in (("once", 0), ("twice", 1))],
        poddisruptionbudgets=budgets,
        nodes=NODES,
        pods=pods,
        persistentvolumes=VOLUMES,
        persistentvolumeclaims=[{"metadata": metadata(mode), "spec": {"accessModes": [mode]}} for mode in ("ReadWriteOnce", "ReadWriteMany")],
        replicasets=[{"metadata": metadata("admin-1", "Deployment admin")}],
        deployments=[{"metadata": metadata("admin"), "spec": {"replicas": 1, "paused": paused, "strategy": {"rollingUpdate": {"maxSurge": "25%"}}}}],
    )
    return find_interruptions(Reading(pages), Visits(frozenset(nodes), **options))


def planned_with(procedure, pods, budgets):
    arguments = asked(procedure)
    arguments["cluster"].update(drain_facts=read_drain_facts(NODES, pods, budgets, True, VOLUMES), strict_budgets=strict_budgets(budgets))
    return plan(**arguments)


def postgres(instances, owner="Cluster db"):
    """CloudNativePG's pods and budgets."""
    pods = [pod(name, on, "Cluster db", volumes=claim(on)) for name, on in zip(("primary-1", "replica-2", "replica-3"), WORKERS[:instances])]
    return pods, [budget("primary", 1, 1, owner), budget("replica", instances - 1, 1, owner)]
