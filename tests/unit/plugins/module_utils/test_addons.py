# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wait for kube-proxy and CoreDNS, with objects captured from Kubernetes 1.37."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import addons

from builders.addons import CAPTURED, LOG, PROXY, Cluster, crashing, pod

WORKLOADS = [CAPTURED["kube-proxy"]["workload"], CAPTURED["coredns"]["workload"]]


CREATING_DNS = pod("kube-dns", ready=False, state={"waiting": {"reason": "ContainerCreating"}}, lastState={})


@pytest.mark.parametrize(
    ("documents", "options"),
    [
        ([*WORKLOADS, PROXY, pod("kube-dns")], {"new_nodes": True}),
        ([], {"new_nodes": True}),
        ([*WORKLOADS, PROXY, CREATING_DNS], {"new_nodes": True, "pod_network": False}),
        ([*WORKLOADS, PROXY, crashing("kube-proxy", "down"), crashing("kube-dns", "down")], {}),
        ([*WORKLOADS, PROXY, pod("kube-dns", "")], {}),
        ([PROXY, {**crashing("kube-dns"), "status": {"phase": "Failed", "reason": "Evicted"}}], {}),
    ],
    ids=["healthy", "add-ons skipped", "no pod network", "a node left out", "not schedulable", "evicted"],
)
def test_no_wait(documents, options):
    cluster = Cluster(documents)
    assert (cluster.wait(**options), cluster.waited) == ([], 0)


def test_a_crash_is_reported_at_the_deadline_with_pod_node_and_log():
    cluster = Cluster([CREATING_DNS, crashing("kube-proxy")])
    lines = addons.report(cluster.kubectl, cluster.wait()).splitlines()
    assert cluster.waited == 300 and lines[0] == "Pods of kube-proxy and CoreDNS are not ready after 300 s:"
    assert lines[1].startswith("  pod kube-proxy-cp1 on cp1: container kube-proxy waits: CrashLoopBackOff") and f"  log of kube-proxy-cp1: {LOG}" in lines


def test_a_crash_of_coredns_counts_also_under_a_pod_network_of_the_user():
    assert Cluster([crashing("kube-dns")]).wait(pod_network=False)


def test_ready_between_two_crashes_is_not_enough():
    assert Cluster([PROXY], [crashing("kube-proxy")], age=1).wait()


@pytest.mark.parametrize(("age", "waited"), [(4, 6), (-1000, 10)], ids=["just started", "the node's clock is ahead"])
def test_a_new_container_has_to_run_for_a_while(age, waited):
    cluster = Cluster([PROXY], age=age)
    assert (cluster.wait(), cluster.waited) == ([], waited)


def test_on_new_nodes_pods_without_a_node_are_waited_for():
    assert Cluster(WORKLOADS, [*WORKLOADS, PROXY], [*WORKLOADS, PROXY, crashing("kube-dns")]).wait(new_nodes=True)
    never = Cluster([*WORKLOADS, PROXY])
    assert (never.wait(new_nodes=True), never.waited) == ([], addons.SCHEDULING)


def pending_dns(sandbox="False", label=addons.NODE_DNS_LABEL, node="cp1"):
    made = pod("kube-dns", node, ready=False, state={"waiting": {"reason": "ContainerCreating"}}, lastState={})
    made["metadata"].update(creationTimestamp="2026-11-23T15:35:16Z", labels={"k8s-app": "kube-dns", label: "node"})
    made["status"].update(phase="Pending", conditions=[{"type": "PodReadyToStartContainers", "status": sandbox}])
    return made


@pytest.mark.parametrize(
    ("waiting", "age", "options", "deleted"),
    [
        (pending_dns(), 80, {"new_nodes": True}, ["pod/kube-dns-cp1"]),
        (pending_dns(), 5, {"new_nodes": True}, []),
        (pending_dns(sandbox="True"), 80, {"new_nodes": True}, []),
        (pending_dns(label="the-owners"), 80, {"new_nodes": True}, []),
        (pending_dns(node="down"), 80, {"new_nodes": True}, []),
        (pending_dns(), 80, {"new_nodes": True, "pod_network": False}, []),
        (pending_dns(), 80, {}, []),
    ],
    ids=["older than the pod network", "new", "pulls its image", "not ours", "a node left out", "no pod network", "no node joined"],
)
def test_a_pod_of_the_daemon_set_that_the_kubelet_has_backed_off_from_is_replaced_once(waiting, age, options, deleted):
    cluster = Cluster([PROXY, waiting], [PROXY, waiting], [PROXY, pod("kube-dns")], age=age)
    assert (cluster.wait(**options), cluster.deleted) == ([], deleted)
