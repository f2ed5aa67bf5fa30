# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains that keep workloads serving. Captured objects change as controllers and kubelets would change them, on a clock that sleeping moves."""

from __future__ import annotations

import json
import threading
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import EVICTED, REVISION
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import may_replace_first, serves

from builders.paced_drain import HOST, NO_ROOM, PINNED, World


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "Cluster"])
def test_the_last_pod_goes_two_seconds_after_a_replacement_is_ready(kind):
    world = World().app("a", "w1 w1", kind).app("b", "w1 w1").drain()
    assert world.evicted == {"a": [0, 17], "b": [0, 17]}
    assert world.leave().now == 33 and not world.warnings


@pytest.mark.parametrize(("rolling", "least"), [("25%", 6), (3, 5), ("0%", 7), ("100%", 1), (99, 1), ("Recreate", 7)])
def test_a_deployment_has_its_own_tolerance_and_progress_renews_the_timeout(rolling, least):
    assert World().app("a", "w1 " * 8, rolling=rolling).drain(timeout=30).least == {"a": least}


@pytest.mark.parametrize(("nodes", "spec", "least"), [("w1 w2 w3", {}, 2), ("w1 w1 w3", {}, 2), ("w1 w2", PINNED, 1)])
def test_a_replica_that_is_starting_counts_against_the_tolerance(nodes, spec, least):
    world = World().app("db", nodes, "StatefulSet", **spec)
    world.pods[-1]["since"] = 0
    world.sleep(0)
    assert world.drain().least == {"db": least}


def test_a_slow_workload_that_is_scaling_up_keeps_its_last_pod():
    world = World().app("a", "w1 w1")
    world.apps["a"]["spec"]["replicas"], world.delay, world.full = 3, 200, ("w1",)
    world.sleep(0)
    assert world.drain().least == {"a": 1}


def test_a_stuck_rollout_does_not_make_a_serving_workload_broken():
    world = World().app("a", "w1")
    world.crashing, world.full = True, ("w1",)
    surge = world.create("a")
    del surge["metadata"]["labels"][REVISION]
    world.advance(surge)
    with pytest.raises(Refused, match="Nothing is forced"):
        world.drain(replace_first=True, timeout=30)
    assert world.least == {"a": 1}


@pytest.mark.parametrize("key", ["node.kubernetes.io/disk-pressure", "node.cilium.io/agent-not-ready"])
def test_a_temporary_taint_of_the_other_node_does_not_evict_all_replicas(key):
    world = World("w1 w2").app("a", "w1 w1")
    world.nodes["w2"]["spec"]["taints"], world.full = [{"key": key, "effect": "NoSchedule"}], ("w2",)
    with pytest.raises(Refused, match="its last ready pod is not evicted"):
        world.drain()


@pytest.mark.parametrize(("node", "budgeted"), [("w2", ""), ("w1", "db"), ("w1", "web")])
def test_a_bound_database_outlasts_the_pods_that_may_need_it_to_start(node, budgeted):
    world = World().app("db", node, "StatefulSet", nodeSelector={HOST: node}).app("web", "w1 w1")
    status = world.budget(budgeted, 1) if budgeted else {}
    world.at[17] = lambda: status.update(disruptionsAllowed=1)
    assert 17 <= world.wave("w1", "w2").evicted["db"][0] < 20


def test_a_bound_database_outlasts_a_job():
    assert World().app("db", "w1", "StatefulSet", **PINNED).app("job", "w1", "Job").drain().evicted == {"db": [60], "job": [60]}


def test_a_wave_does_not_break_a_quorum_for_lack_of_room():
    world = World().app("db", "w1 w2 w3", "StatefulSet")
    world.full = ("w3",)
    with pytest.raises(Refused, match="so it loses no pod on a second node"):
        world.wave("w1", "w2")
    assert world.least == {"db": 2}


def test_pods_that_run_to_completion_are_not_waited_for():
    world = World().app("steps", "w1 w1 " + "w2 " * 8, "Cluster", restartPolicy="Never")
    world.others["example.org/v1"]["resources"].pop()
    world.at = {moment: lambda: world.pods.remove(next(one for one in world.pods if one["spec"]["nodeName"] != "w1")) for moment in range(5, 1900, 10)}
    world.at[1], world.full = lambda: world.apps["steps"]["spec"].update(replicas=6), ("w1",)
    drained = world.drain().now
    assert world.leave().now == drained < 310


def test_a_job_that_its_budget_keeps_is_not_called_interrupted():
    world = World().app("job", "w1", "Job")
    world.budget("job", 0)
    world.at[100] = lambda: world.apps["job"]["spec"].update(replicas=0)
    assert not world.drain().warnings


def test_a_budget_decides_alone():
    world = World().app("a", "w1 w1 w1")
    world.budget("a", 3)
    assert world.drain().evicted == {"a": [0, 0, 0]}


def degraded(nodes, crashed, kind="Deployment", **spec):
    world = World().app("a", nodes, kind, **spec)
    world.crashing = True
    for pod in world.pods[:crashed]:
        pod["crashes"] = True
    world.sleep(0)
    return world


@pytest.mark.parametrize(("crashed", "evicted"), [(2, [0, 0, 0]), (1, [0, 0, 3])])
def test_a_broken_workload_whose_outage_was_announced_holds_nothing_up(crashed, evicted):
    world = degraded("w1 w1 w1", crashed)
    assert world.drain(interrupted=["Deployment shop/a"]).leave().now < 10 and world.evicted["a"] == evicted and "It is not waited for" in str(world.warnings)


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet", "Cluster"])
@pytest.mark.parametrize(("nodes", "crashed"), [("w1 w1 w1", 1), ("w1 w1 w1", 2), ("w2 w1", 1)])
def test_a_degraded_workload_keeps_its_last_ready_pod(nodes, crashed, kind):
    world = degraded(nodes, crashed, kind)
    with pytest.raises(Refused, match=f"is among the last ready pods of {kind} shop/a. Nothing is forced: find out why that workload's other pods"):
        world.drain(timeout=30)
    assert world.leave().least["a"] >= 1 and sum(map(serves, world.pods)) == 1


def test_a_workload_that_an_earlier_visit_has_left_with_one_pod_keeps_it():
    world = degraded("w3 w1 w2", 1).drain().leave()
    with pytest.raises(Refused, match="last ready pods"):
        world.drain("w2", timeout=30)
    assert world.least == {"a": 1}


def test_a_wave_keeps_the_last_bound_pods_of_a_degraded_workload():
    world = degraded("w1 w1 w1", 1, **PINNED)
    with pytest.raises(Refused, match="last ready pods"):
        world.wave("w1", "w2")
    assert world.least == {"a": 2}


def test_a_wave_announces_a_degraded_workload_whose_ready_pods_have_no_other_node():
    """No plan does, since it judges each node alone."""
    world = degraded("w1 w1 w2", 1)
    world.nodes.pop("w3")
    assert world.module(wave=["w1", "w2"]).unannounced() == ["Deployment shop/a"]
    assert world.module().unannounced() == []


def test_the_last_ready_pod_leaves_when_another_has_recovered():
    world = degraded("w2 w1", 1)
    world.at[200] = lambda: world.pods[0].update(crashes=False)
    assert world.drain().evicted == {"a": [202]} and world.least == {"a": 1}


def test_an_operator_that_replaces_nothing_keeps_its_last_pod():
    world = World().app("a", "w1 w1", "Cluster")
    world.others["example.org/v1"]["resources"].pop()
    world.apps.clear()
    with pytest.raises(Refused, match="last ready pods"):
        world.drain()
    assert world.least == {"a": 1}


@pytest.mark.parametrize(
    ("settings", "names"),
    [({}, "one pinned recreated"), ({"replace_first": True}, "pinned recreated"), ({"interrupted": ["Deployment shop/pinned"]}, "one recreated")],
)
def test_outages_that_no_pace_avoids_are_known_before_the_first_change(settings, names):
    world = degraded("w2 w1", 1)
    world.crashing = False
    world.app("one", "w1").app("recreated", "w1", rolling="Recreate").app("pinned", "w1 w1", **PINNED).app("two", "w1 w1").app("far", "w2").app(
        "job", "w1", "Job"
    )
    assert world.module(**settings).unannounced() == [f"Deployment shop/{name}" for name in names.split()]
    assert not world.nodes["w1"]["spec"] and not any(world.evicted.values())


def test_a_pod_without_a_controller_that_arrives_before_the_cordon_stays():
    world = World().app("a", "w1").app("bare", "w2")
    world.apps.pop("bare")
    bare, patch = world.pods[-1], world.kubectl
    bare["metadata"]["ownerReferences"] = []
    world.kubectl = lambda *request: bare["spec"].update(nodeName="w1") or patch(*request)
    with pytest.raises(Refused, match="has no controller"):
        world.drain(timeout=30)
    assert world.evicted == {"a": [0], "bare": []}


def with_job(nodes="w1", limit=0):
    world = World().app("job", nodes, "Job")
    world.apps["job"]["spec"]["backoffLimit"] = limit
    return world


@pytest.mark.parametrize("running", [True, False])
def test_a_job_is_not_failed_for_good(running):
    world = with_job().app("db", "w1", "StatefulSet", **PINNED).app("a", "w1")
    world.pods[0]["crashes"] = not running
    with pytest.raises(Refused, match=r"its eviction would fail Job shop/job for good \(backoffLimit: 0 leaves no retry\).* `-e fail_jobs=yes`"):
        world.sleep(0) or world.drain(timeout=30)
    assert world.leave().evicted == {"job": [], "db": [], "a": [0]}


def test_a_job_without_a_retry_is_waited_for():
    world = with_job()
    world.at[500] = lambda: world.apps["job"]["spec"].update(replicas=0)
    assert world.drain().evicted == {"job": []} and world.now == 500 and not world.warnings


def test_the_owner_can_give_a_job_up():
    world = with_job().drain(fail_jobs=True)
    assert world.evicted == {"job": [60]} and "which fails it for good" in str(world.warnings)


def test_a_job_on_a_node_that_is_down_is_not_waited_for():
    world = with_job()
    world.nodes["w1"]["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
    assert world.drain().evicted == {"job": [0]}


def test_the_drains_of_a_wave_share_the_retries_of_a_job():
    assert with_job("w1 w2", limit=1).drain().evicted == {"job": [60]}
    world = with_job("w1 w2", limit=1)
    with pytest.raises(Refused, match="backoffLimit: 1"):
        world.wave("w1", "w2")
    assert world.evicted == {"job": []}


def test_a_degraded_workload_whose_replacements_start_keeps_serving():
    world = World().app("a", "w2 w1 w1")
    world.pods[0]["crashes"] = True
    world.sleep(0)
    assert world.drain().leave().evicted == {"a": [0, 17]}


@pytest.mark.parametrize("killed", [False, True])
def test_what_an_eviction_broke_keeps_its_last_pod(killed):
    world = World().app("a", "w1 w1")
    world.crashing = True
    with pytest.raises(Refused, match="waits for Deployment shop/a, which has 1 ready pods, and had 2. Nothing is forced: find out why the new pods"):
        (world.killed() if killed else world).drain(timeout=30)
    assert world.least == {"a": 1}


@pytest.mark.parametrize("kind", ["Deployment", "Cluster"])
@pytest.mark.parametrize("deleted", [False, True])
def test_a_scale_down_or_a_deletion_ends_the_wait(kind, deleted):
    world = World().app("a", "w2 w1 w1", kind)
    world.at[3] = lambda: world.others.pop(f"{kind.lower()}s/a") if deleted else world.apps["a"]["spec"].update(replicas=2)
    assert world.drain().leave().evicted == {"a": [0, 3]} and not world.warnings


def test_an_operator_that_states_no_number_and_replaces_nothing_gets_a_minute():
    world = World().app("a", "w1", "Cluster")
    world.others["example.org/v1"]["resources"].pop()
    world.apps.clear()
    assert world.drain().leave().now == 61 and world.warnings


def test_the_workloads_of_one_operator_take_turns():
    world = World().app("a", "w1", top="ceph", **PINNED).app("b", "w1", top="ceph").app("c", "w1 w1", top="ceph")
    assert world.drain().leave().evicted == {"b": [0], "c": [15, 33], "a": [33]}


@pytest.mark.parametrize(("nodes", "spec"), [("w1", {}), ("w1 w2", PINNED)])
def test_bound_pods_leave_together_and_are_awaited_afterwards(nodes, spec):
    world = World(nodes).app("a", "w1 w1 w1", **spec).drain()
    assert world.evicted == {"a": [0, 0, 0]} and world.leave().now == 16.5


def test_a_primary_on_a_local_volume_waits_for_its_operator():
    world = World().app("db", "w1 w1 w2", "Cluster", volumes=[{"persistentVolumeClaim": {"claimName": "data"}}])
    required = {"nodeSelectorTerms": [{"matchExpressions": [{"key": HOST, "operator": "In", "values": ["w1"]}]}]}
    spec = {"claimRef": {"namespace": "shop", "name": "data"}, "nodeAffinity": {"required": required}}
    world.others.update({"persistentvolumeclaims/data": {"spec": {"volumeName": "pv"}}, "persistentvolumes/pv": {"spec": spec, "status": {"phase": "Bound"}}})
    world.full, status = ("w2", "w3"), world.budget("db", 1)
    world.at[40] = lambda: status.update(disruptionsAllowed=1)
    assert world.drain().leave().evicted == {"db": [0, 40]} and all(map(serves, world.pods))


def test_one_replica_on_each_node_by_anti_affinity():
    term = {"topologyKey": HOST, "labelSelector": {"matchLabels": {"app": "a"}}}
    world = World().app("a", "w1 w2 w3", affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}})
    assert world.drain().leave().drain("w2").evicted == {"a": [0, 16]} and world.least == {"a": 2}
    world.module("w2").moved(False)
    assert NO_ROOM in str(world.warnings)


def without_room(nodes):
    world = World().app("a", nodes)
    world.full = ("w2", "w3")
    return world


@pytest.mark.parametrize(("budgeted", "said", "seconds"), [(False, "its last ready pod is not evicted", 12), (True, "PodDisruptionBudget shop/a", 60)])
def test_an_unschedulable_replacement_stops_the_drain_early(budgeted, said, seconds):
    world = without_room("w1 w1 w1")
    if budgeted:
        world.budget("a", 1)
    with pytest.raises(Refused) as raised:
        world.drain()
    assert f"is unschedulable: {NO_ROOM}), so {said}" in str(raised.value) and int(world.now) == seconds and world.leave().least == {"a": 2}


@pytest.mark.parametrize(("nodes", "interrupted", "least"), [("w1 w1 w2", [], 1), ("w1 w1", ["Deployment shop/a"], 0)])
def test_lack_of_room_stops_nothing_that_keeps_serving_or_was_announced(nodes, interrupted, least):
    world = without_room(nodes).drain(interrupted=interrupted)
    assert world.now < 15 and NO_ROOM in str(world.warnings) and world.leave().least == {"a": least}


@pytest.mark.parametrize("nodes", ["w1", "w1 w2"])
def test_nodes_are_not_removed_if_a_workload_would_have_no_room(nodes):
    world = without_room(nodes).drain()
    with pytest.raises(Refused, match=f"Insufficient cpu.* `kubectl annotate node w1 {EVICTED}-`"):
        world.module(wave=["w1", "w2"]).moved(False)
    del world.nodes["w1"]["metadata"]["annotations"][EVICTED]
    world.drain().module().moved(False)
    assert world.now < 15


def test_the_only_worker_can_be_removed():
    world = World("w1").app("a", "w1").drain()
    world.module().moved(False)
    assert "Deployment shop/a has 0 ready pods" in str(world.warnings)


def test_the_annotation_of_an_earlier_release_is_waited_for():
    world = World().app("a", "w1").drain()
    world.nodes["w1"]["metadata"]["annotations"][EVICTED] = '[{"kind": "Deployment", "namespace": "shop", "name": "a", "ready": 1}]'
    assert world.leave().now == 15.5


def test_the_drains_of_a_wave_share_the_tolerance_and_wait_for_each_others_cordon():
    world, wave, done = World("w1 w2 w3 w4").app("a", "w1 w2 w3").app("b", "w1 w2 w3 w3 " * 2), ["w1", "w2", "w3"], []
    tick = threading.Barrier(3, lambda: world.sleep(0.5), timeout=60)

    def visit(node):
        while node == "w1" and world.now < 5:
            tick.wait()
        done.append(world.drain(node, wave=wave, sleep=lambda _seconds: tick.wait()))
        while world.now < 60:
            tick.wait()

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(visit, wave))
    assert world.least == {"a": 2, "b": 6} and len(done) == 3
    assert [(min(times), len(times)) for times in world.evicted.values()] == [(5, 3), (5, 8)]


@pytest.mark.parametrize(("cordoned", "evicted"), [(False, 20), (True, 10)])
def test_a_peer_that_never_comes_or_has_failed_is_passed_over(cordoned, evicted):
    world = World().app("a", "w1 w2 w2")
    if cordoned:
        world.module("w2").cordon(world.nodes["w2"])
    assert world.drain(wave=["w1", "w2"]).evicted == {"a": [evicted]}


def test_a_late_drain_does_not_take_its_peers_eviction_for_breakage():
    world = World().app("a", "w1 w2")
    world.crashing = True
    with pytest.raises(Refused, match="has 1 ready pods, and had 2"):
        world.drain("w2").drain(wave=["w1", "w2"], timeout=30)


def test_the_node_that_returns_last_waits_for_a_pod_that_needs_it():
    world = World().app("a", "w1 w2 w3", rolling=2)
    world.full = ("w1", "w3")
    assert world.drain("w2").drain(wave=["w1", "w2"]).leave().warnings
    assert all(map(serves, world.leave("w2").pods))


@pytest.mark.parametrize(("ends", "evicted"), [(40, []), (999, [60])])
def test_a_job_gets_its_time_beside_the_other_evictions(ends, evicted):
    world = World().app("job", "w1", "Job").app("a", "w1")
    world.at[ends] = lambda: world.apps["job"]["spec"].update(replicas=0)
    assert world.drain(timeout=30).evicted == {"job": evicted, "a": [0]} and len(world.warnings) == len(evicted)
    assert world.leave().now == min(ends, 61)


@pytest.mark.parametrize(("ready", "detached", "seconds"), [("True", 9, 9), ("True", 999, 120), ("Unknown", 999, 0)])
def test_volumes_are_waited_for_except_those_of_pods_that_stay(ready, detached, seconds):
    world = World().app("agent", "w1", "DaemonSet", volumes=[{"persistentVolumeClaim": {"claimName": "logs"}}])
    world.others["persistentvolumeclaims/logs"] = {"spec": {"volumeName": "logs"}}
    attached = []
    for name in ("logs", "data"):
        attached.append({"name": f"kubernetes.io/csi/driver^{name}"})
        world.others[f"volumeattachments/csi-{sha256(f'{name}driverw1'.encode()).hexdigest()}"] = {"spec": {"source": {"persistentVolumeName": name}}}
    world.nodes["w1"]["status"].update(volumesAttached=attached, conditions=[{"type": "Ready", "status": ready}])
    world.at[detached] = attached.pop
    assert world.drain().now == seconds and ("elsewhere: data. See" in str(world.warnings)) == (seconds == 120)


@pytest.mark.parametrize("killed", [False, True])
def test_the_replacement_comes_first(killed):
    world = World().app("a", "w1").app("b", "w1", rolling="Recreate").app("c", "w1", **PINNED)
    (world.killed(replace_first=True) if killed else world).drain(replace_first=not killed).leave()
    assert world.least == {"a": 1, "b": 0, "c": 0} and world.evicted["a"] == [17] and len(world.pods) == 3


@pytest.mark.parametrize("ending", ["killed", "no room", "quota"])
def test_a_pod_that_is_not_replaced_first_is_as_it_was(ending):
    world = without_room("w1")
    before = json.loads(json.dumps(world.pods))
    world.denial = "exceeded quota: all, requested: pods=1, used: pods=1, limited: pods=1" if ending == "quota" else ""
    if ending == "killed":
        world.killed(replace_first=True).leave()
    else:
        with pytest.raises(Refused, match=f"{world.denial or 'Insufficient cpu'}.*cluster_drain_replace_first=false"):
            world.drain(replace_first=True)
    world.sleep(0)
    assert world.pods == before


@pytest.mark.parametrize(
    ("surge", "mode", "allowed"), [("1%", "ReadWriteMany", True), (1, "ReadOnlyMany", True), ("0%", "ReadWriteMany", False), (1, "ReadWriteOnce", False)]
)
def test_surge_and_volumes_have_to_allow_a_second_pod(surge, mode, allowed):
    pod = {"spec": {"volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}}
    assert may_replace_first({"spec": {"strategy": {"rollingUpdate": {"maxSurge": surge}}}}, pod, lambda _claim: [mode]) == allowed
