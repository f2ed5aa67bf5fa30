# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts in the simulated cluster of the drain's tests, where a pod takes 15 seconds to become ready."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import parse_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import identity, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import serves

from builders.paced_drain import PINNED, Killed
from builders.pod_restart import Cluster


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "DaemonSet", "Cluster"])
def test_workloads_go_in_parallel_and_lose_one_pod_at_a_time(kind):
    world = Cluster().app("a", "w1 w2 w3", kind).app("b", "w1 w2")
    predicted = world.restart(check=True)
    assert world.evicted == {"a": [], "b": []}
    assert world.restart()["restarted"] == predicted["restarted"] == sorted(map(str, world.listed))
    assert world.evicted == {"a": [0, 17, 35], "b": [0, 17]} and all(map(serves, world.pods))
    assert world.restart() == {"changed": False, "restarted": [], "left": [], "report": []}


@pytest.mark.parametrize(("rolling", "least"), [("25%", 6), ("100%", 1), ("Recreate", 7)])
def test_a_deployment_has_its_own_tolerance(rolling, least):
    world = Cluster().app("a", "w1 " * 8, rolling=rolling)
    assert len(world.restart()["restarted"]) == 8 and world.least == {"a": least}


def test_kube_proxy_and_the_pod_network_come_first_and_an_operators_workloads_take_turns():
    world = Cluster().app("a", "w1", top="db").app("b", "w1", top="db").app("calico-node", "w1 w2", "DaemonSet").app("kube-proxy", "w1 w2", "DaemonSet")
    world.restart()
    assert world.evicted == {"kube-proxy": [0, 17], "calico-node": [35, 53], "a": [71], "b": [89]}


def test_failing_replacements_stop_the_run_and_a_repetition_costs_no_further_pod():
    world = Cluster().app("a", "w1 w2 w3", top="db").app("b", "w1", top="db")
    world.crashing = True
    with pytest.raises(Refused, match="shop/a has 2 ready pods, and had 3"):
        world.restart()
    assert len(world.restart()["left"]) == 3 and world.least == {"a": 2, "b": 1}


def test_nothing_follows_a_pod_network_that_fails():
    world = Cluster().app("cilium", "w1 w2 w3", "DaemonSet").app("a", "w1")
    world.crashing = True
    for _run in range(2):
        with pytest.raises(Refused, match="no further pod"):
            world.restart()
    assert world.least == {"cilium": 2, "a": 1}


def test_the_last_ready_pod_of_several_stays():
    world = Cluster().app("a", "w1 w2")
    world.full = tuple(world.nodes)
    with pytest.raises(Refused, match="Insufficient cpu"):
        world.restart()
    assert "last ready pod" in world.reason() and world.least == {"a": 1}


@pytest.mark.parametrize("moment", [0.5, 5, 16])
@pytest.mark.parametrize(("nodes", "least"), [("w1", 1), ("w1 w2 w3", 2)])
def test_a_killed_run_is_continued_at_the_same_pace(nodes, least, moment):
    def kill():
        raise Killed

    world = Cluster().app("a", nodes)
    world.at[moment] = kill
    with pytest.raises(Killed):
        world.restart(replace_first=True)
    world.restart(replace_first=True)
    assert world.least == {"a": least} and set(world.listed).isdisjoint(map(identity, world.pods))


def test_a_pod_returns_to_its_replica_set_if_the_replacement_fails():
    world = Cluster().app("a", "w1")
    world.crashing = True
    assert "have not become ready" in world.reason(replace_first=True)
    assert world.least == {"a": 1} and not any(map(released, world.pods))


@pytest.mark.parametrize("settings", [{}, {"check": True}, {"broken": True}])
def test_a_budget_keeps_ready_pods(settings):
    world = Cluster().app("a", "w1 w2")
    world.budget("a", 0)
    assert "PodDisruptionBudget shop/a" in world.reason(**settings)
    assert list(map(identity, world.pods)) == world.listed and world.now < 30


def test_broken_pods_pass_their_budget_and_what_a_broken_webhook_kept_is_tried_again():
    world = Cluster().app("hook", "w1 w2").app("kube-proxy", "w1 w2", "DaemonSet")
    world.budget("hook", 0)
    world.break_pods("hook")
    world.denies = lambda body: "kube-proxy" in body and not any(map(serves, world.of("hook")))
    assert len(world.restart(ignore_admission=True)["left"]) == 4
    assert len(world.restart(broken=True)["restarted"]) == 4 and all(map(serves, world.pods))


def test_a_pod_that_turns_unready_waits_for_its_restarting_peer():
    world = Cluster().app("a", "w1 w2", "StatefulSet")
    world.at[5] = lambda: world.of("a")[0].update(crashes=True)
    world.restart()
    assert world.evicted == {"a": [0, 15]}


def test_pods_that_would_not_be_admitted_stay_unless_that_is_ignored():
    world = Cluster().app("a", "w1 w2")
    world.denies = bool
    assert "would not be replaced" in world.reason()
    assert len(world.restart(ignore_admission=True)["restarted"]) == 2


def test_a_webhook_that_admits_its_own_pods_needs_its_replacement_first():
    world = Cluster().app("hook", "w1").app("a", "w1")
    rules = [{"operations": ["CREATE"], "apiGroups": [""], "resources": ["pods"]}]
    hook = {"name": "policy.example.org", "clientConfig": {"service": {"namespace": "shop", "name": "hook"}}, "rules": rules}
    world.webhooks = parse_webhooks([{"kind": "ValidatingWebhookConfiguration", "metadata": {"name": "hook"}, "webhooks": [hook]}], [])
    world.webhooks[0]["endpoints"] = [{"pod": str(world.listed[0]), "node": "w1"}]
    assert "last pod of webhook policy.example.org" in world.reason(check=True)
    world.restart(replace_first=True)
    assert world.evicted["a"][0] > world.evicted["hook"][0] > 15


def test_a_pod_without_a_controller_needs_the_word():
    world = Cluster().app("a", "w1")
    world.pods[0]["metadata"]["ownerReferences"] = []
    assert "evict_unmanaged_pods=yes" in world.reason()
    assert world.restart(evict_unmanaged=True)["restarted"] == ["shop/a-10"]


def test_a_job_gets_time_and_interruptions_are_named():
    world = Cluster().app("job", "w1", "Job").app("a", "w1", volumes=[{"name": "cache", "emptyDir": {}}])
    report = "".join(world.restart(job_timeout=300)["report"])
    assert world.evicted == {"job": [300], "a": [0]}
    assert all(text in report for text in ("is lost:  Deployment shop/a", "is ready:  Deployment shop/a", "backoffLimit:  Job shop/job"))


@pytest.mark.parametrize("check", [False, True])
def test_a_job_is_failed_for_good_only_on_request(check):
    world = Cluster().app("job", "w1", "Job")
    world.apps["job"]["spec"]["backoffLimit"] = 0
    assert "would fail the Job for good (backoffLimit: 0" in world.reason(check=check) and world.evicted == {"job": []}
    assert "Failed for good unless finished in time:  Job shop/job" in "".join(world.restart(check, fail_jobs=True)["report"])
    assert len(world.evicted["job"]) == (not check)


def test_a_pod_that_is_bound_to_a_cordoned_node_stays():
    world = Cluster().app("a", "w1", **PINNED).app("b", "w1")
    world.nodes["w1"]["spec"]["unschedulable"] = True
    assert "no node would accept" in world.reason() and world.evicted == {"a": [], "b": [0]}


def test_a_daemon_set_passes_over_a_silent_node():
    world = Cluster().app("a", "w1 w2 w3", "DaemonSet")
    world.nodes["w1"]["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
    assert "kubelet of w1" in world.reason() and world.evicted == {"a": [0, 17]}


def with_w1_down(nodes):
    world = Cluster().app("a", nodes)
    world.nodes["w1"]["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
    world.full, world.pods[0]["crashes"] = ("w1",), True
    del world.listed[0]
    world.sleep(0)
    return world


def test_a_pod_on_an_excluded_node_is_no_failed_replacement():
    world = with_w1_down("w1 w2 w3")
    assert world.restart()["restarted"] == sorted(map(str, world.listed)) and world.least == {"a": 1}


def test_the_node_that_keeps_the_last_ready_pod_is_named():
    world = with_w1_down("w1 w2")
    assert "the one on w1, which is down" in world.reason() and world.evicted == {"a": []}
