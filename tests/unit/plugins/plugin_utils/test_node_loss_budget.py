# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The budget for a lost node, the steps to it, and the reservations."""

from __future__ import annotations

import copy
import itertools
import json
import re
import subprocess

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import (
    DROP_IN,
    GRACE,
    LEASE,
    TIMED_OUT,
    TIMEOUT,
    TOLERATIONS,
    drop_in,
    read_heartbeats,
    reconnect_script,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import pod_demands
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.reserved import read_reserved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.cost import cost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import needs_pod_demands

from builders import adoption
from builders.cluster_plan import CLUSTER as UNTAINTED, CONTROL_PLANES, SIX, living, request
from builders.machines import FIXTURES
from builders.node_loss_budget import BUDGET, CLUSTER, RESERVE, arguments, built, flags, reconfigure, visit


def own(named):
    return {"cluster_kubeadm_config": {"controllerManager": arguments(named)}}


@pytest.mark.parametrize(("version", "budget", "warns"), [("1.36.5", 10, True), ("1.37.2", 10, False), ("1.36.5", 60, False), ("1.36.5", None, False)])
def test_a_short_budget_warns_of_a_controller_manager_that_trusts_its_cache(version, budget, warns):
    plan = make_plan(request(inputs={BUDGET: budget, "cluster_kubernetes_version": version}))
    assert any("is paused for more than" in warning for warning in plan["warnings"]) == warns


def test_a_new_cluster_gets_all_timings_at_once():
    plan = make_plan(request(inputs={BUDGET: 10, "cluster_kubelet_serving_certificates": False}))
    assert flags(plan) == {GRACE: "8s", "node-monitor-period": "1s", **timings.SHORT_ELECTION}
    assert flags(plan, "scheduler") == timings.SHORT_ELECTION
    assert set(TOLERATIONS).isdisjoint(flags(plan, "apiServer"))
    assert plan["kubeadm"]["kubelet_configuration"] == {"cgroupDriver": "systemd", LEASE: 5, TIMEOUT: "2.5s", "nodeStatusReportFrequency": "5m0s"}


@pytest.mark.parametrize("budget", [*range(10, 35), 60])
def test_the_grace_period_has_room_for_a_slow_heartbeat_and_one_that_times_out(budget):
    """The second is followed by a reconnection, which takes about a second."""
    plan = make_plan(request(inputs={BUDGET: budget}))
    kubelet = plan["kubeadm"]["kubelet_configuration"]
    assert 2 * min(kubelet[LEASE], timings.seconds(kubelet, TIMEOUT, 10)) + 1.04 * kubelet[LEASE] / 4 + 1 < timings.grace_of(flags(plan), 37)


@pytest.mark.parametrize(
    ("fields", "timeout", "report"), [({TIMEOUT: "4s"}, "4s", "5m0s"), ({LEASE: 4}, "2.5s", "5m0s"), ({"nodeStatusReportFrequency": "1m"}, "2.5s", "1m")]
)
def test_the_owners_kubelet_timings_win(fields, timeout, report):
    kubelet = make_plan(request(inputs={BUDGET: 10, "cluster_kubelet_config": fields}))["kubeadm"]["kubelet_configuration"]
    assert (kubelet.get(TIMEOUT), kubelet.get("nodeStatusReportFrequency")) == (timeout, report)


def storing(lease, timeout):
    return {**CLUSTER, "documents": {**CLUSTER["documents"], "kubelet": f"{LEASE}: {lease}\n{TIMEOUT}: {timeout}\n"}}


@pytest.mark.parametrize("stored", [storing(12, "0s"), storing(12, "4s"), storing(8, "0s")])
def test_a_cluster_without_the_shorter_timeout_gets_it(stored):
    assert reconfigure(built(20), {BUDGET: 20}, stored)["kubeadm"]["kubelet_configuration"][TIMEOUT] == "6s"


@pytest.mark.parametrize("lease", [8, 16])
def test_a_host_with_its_own_lease_changes_no_timeout(lease):
    plan = make_plan(request(inputs={BUDGET: 20}, hosts={"w2": {"cluster_kubelet_config": {LEASE: lease}}}))
    assert plan["kubeadm"]["kubelet_configuration"][TIMEOUT] == "6s"
    assert TIMEOUT not in json.dumps([node["patches"] for node in plan["nodes"].values()])


@pytest.mark.parametrize(
    ("budget", "own", "added"),
    [
        (20, {}, {"iptables": {"minSyncPeriod": "100ms"}}),
        (20, {"mode": "nftables", "nftables": {"masqueradeAll": True}}, {"nftables": {"masqueradeAll": True, "minSyncPeriod": "100ms"}}),
        (20, {"iptables": {"minSyncPeriod": "5s"}}, {}),
        (20, {"mode": "ipvs"}, {}),
        (0, {}, {}),
    ],
)
def test_kube_proxy_does_not_wait_beyond_the_budget(budget, own, added):
    assert make_plan(request(inputs={BUDGET: budget, "cluster_kube_proxy_config": own}))["kubeadm"]["kube_proxy_configuration"] == own | added


@pytest.mark.parametrize("budget", [*range(11, 22), 30, 60, 300])
def test_every_longer_budget_is_possible_and_kept(budget):
    plan = make_plan(request(inputs={BUDGET: budget}))
    assert timings.detection(flags(plan), 37) == budget
    assert bool(flags(plan, "scheduler")) is (budget < 18)


def test_the_owners_flags_win_and_count():
    plan = make_plan(request(inputs={BUDGET: 30, "cluster_kubelet_config": {LEASE: 8}, **own({"node-monitor-period": "2.5s"})}))
    assert (flags(plan), plan["kubeadm"]["kubelet_configuration"][LEASE]) == ({"node-monitor-period": "2.5s", GRACE: "25s"}, 8)


@pytest.mark.parametrize(
    ("inputs", "more", "said"),
    [
        ({BUDGET: 9}, {}, "NotReady after 7 s.*write 10, the shortest"),
        ({BUDGET: 1}, {}, "write 10, the shortest"),
        ({"cluster_etcd_election_timeout": 2500}, {}, "would exit in the 5.1 s .*write 18,"),
        ({"cluster_etcd_election_timeout": 5000}, {}, "if etcd takes 10.1 s.*write 18,"),
        ({"cluster_endpoint_type": "load_balancer"}, {}, "load balancer.*write 39,"),
        ({}, {"workers": ("cp2", "w1")}, "applications run on cp2.*write 47,"),
        (own({GRACE: "40s"}), {}, f"costs 42 s.*write 42, .*or remove {GRACE} from"),
        (own({GRACE: "5s"}), {}, "write 0, or remove"),
        (own({"leader-elect-lease-duration": "20s"}), {}, "for 12 s, during which a controller manager stays leader.*write 18,"),
        ({}, {"hosts": {"w2": {"cluster_kubelet_config": {LEASE: 40}}}}, f"write 25, .*or remove {LEASE}"),
        ({"cluster_orderly_shutdown": True, "cluster_kubelet_config": {"shutdownGracePeriod": "30s"}}, {}, "before they have left their Services"),
    ],
)
def test_a_refusal_says_what_is_possible(inputs, more, said):
    with pytest.raises(RefusedPlan, match=said):
        make_plan(request(inputs={BUDGET: 10, **inputs}, **more))


@pytest.mark.parametrize(("count", "said"), [(994, "1000 nodes would write 800 .*write 14,"), (1, "the inventory lacks n0")])
def test_nodes_outside_the_inventory_count(count, said):
    others = [{**CLUSTER["nodes"][-1], "name": f"n{number}", "addresses": []} for number in range(count)]
    found = built(10)
    found["cp3"]["heartbeats"]["flags"] = {}
    with pytest.raises(RefusedPlan, match=said):
        reconfigure(found, {BUDGET: 10}, {**CLUSTER, "nodes": [*CLUSTER["nodes"], *others]})


@pytest.mark.parametrize(("old", "new"), list(itertools.permutations([None, 10, 30], 2)))
@pytest.mark.parametrize("turns_back_after", [None, 2, 5, 7, 11])
def test_no_kubelet_is_ever_slower_than_a_controller_manager_expects(old, new, turns_back_after):
    found = built(old)

    def run(budget):
        for _step in range(2):
            plan = reconfigure(found, {BUDGET: budget or 0})
            for host in SIX:
                visit(plan, host, found)
                grace = min(timings.grace_of(found[one]["heartbeats"]["flags"], 37) for one in CONTROL_PLANES)
                assert all(one["heartbeats"]["lease"] < grace and (one["heartbeats"]["budget"] or 52) <= grace + 2 for one in found.values())
                yield
            if not plan["reconfigure"]["further"]:
                return

    list(itertools.islice(run(new), turns_back_after))
    if turns_back_after:
        list(run(old))
    assert found == built(old if turns_back_after else new)


def test_a_control_plane_that_was_untainted_by_hand_counts():
    with pytest.raises(RefusedPlan, match="no taint keeps them from cp1, cp2 and cp3"):
        reconfigure(built(None), {BUDGET: 10}, UNTAINTED)


def test_a_timing_in_a_patch_is_refused(tmp_path):
    (tmp_path / "kubeletconfiguration.yaml").write_text(f"{LEASE}: 40")
    with pytest.raises(RefusedPlan, match=f"sets {LEASE}, where"):
        make_plan(request(inputs={BUDGET: 10, "cluster_kubeadm_patches": str(tmp_path)}))


def test_controller_managers_wait_for_a_node_outside_the_limit():
    found, done = built(10), built(None)
    for host in CONTROL_PLANES:
        found[host]["heartbeats"]["flags"] = done[host]["heartbeats"]["flags"]
    plan = reconfigure({**found, "w3": None}, {BUDGET: 10, **own({GRACE: "8s"})}, run=SIX[:5])
    assert (flags(plan), plan["reconfigure"]["further"]) == ({}, False)
    assert any("half done, because this run excludes w3" in one for one in plan["warnings"])
    assert flags(reconfigure({**built(10), "w3": None}, {BUDGET: 10}, run=SIX[:5]))[GRACE] == "8s"


@pytest.mark.parametrize(("stored", "grace"), [(f"{LEASE}: 5\n", "8s"), ("", None)])
def test_without_a_controller_manager_the_config_map_speaks_for_an_unseen_node(stored, grace):
    found = built(10)
    for host in CONTROL_PLANES:
        found[host]["heartbeats"]["flags"] = None
    cluster = {**CLUSTER, "documents": {**CLUSTER["documents"], "kubelet": CLUSTER["documents"]["kubelet"] + stored}}
    assert flags(reconfigure({**found, "w3": None}, {BUDGET: 10}, cluster, run=SIX[:5])).get(GRACE) == grace


def test_a_kubelet_without_its_drop_in_is_drift():
    found = built(10)
    found["w1"]["heartbeats"]["budget"] = 0
    plan = reconfigure(found, {BUDGET: 10})
    assert [row for host in SIX for row in timings.kubelet_drift(host, plan, found[host])] == [("kubelet node-loss budget", "w1", "", "10s")]


def test_what_a_node_has_is_read_from_its_files(tmp_path):
    for path, text in {DROP_IN: drop_in(10), "var/lib/kubelet/config.yaml": f"kubeReserved:\n  cpu: 70m\n{LEASE}: 5\n{TIMEOUT}: 2.5s\n"}.items():
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(text)
    assert read_heartbeats(tmp_path) == {"budget": 10, "lease": 5, "script": True, "flags": None}
    assert read_reserved(tmp_path) == {"kubeReserved": {"cpu": "70m"}}
    (tmp_path / DROP_IN).write_text(drop_in(10).replace("=3", "=30"))
    assert read_heartbeats(tmp_path)["budget"] == 0


@pytest.mark.parametrize("release", ["0.21.0", "0.24.0"])
def test_every_drop_in_that_nodes_can_have_tells_its_budget(tmp_path, release):
    """The whole text is compared, so a change of the script is a new format."""
    (tmp_path / DROP_IN).parent.mkdir(parents=True)
    (tmp_path / DROP_IN).write_text((FIXTURES / f"heartbeats/drop-in-{release}.conf").read_text())
    heartbeats = read_heartbeats(tmp_path)
    drift = timings.kubelet_drift("w1", {"inputs": {"node_loss_budget": 20}}, {"heartbeats": heartbeats})
    assert (heartbeats["budget"], len(drift)) == (20, release == "0.21.0")


def test_only_a_heartbeat_that_timed_out_makes_the_kubelet_reconnect():
    """The others are a refusal and a conflict."""
    lines = (FIXTURES / "heartbeats/lease_errors.txt").read_text().splitlines()
    assert [bool(re.search(TIMED_OUT, line)) for line in lines] == [False, True, False, True, True]


@pytest.mark.needs("shellcheck")
def test_the_script_is_valid_and_needs_no_further_escapes_in_a_unit():
    subprocess.run(["shellcheck", "--shell=sh", "-"], input=reconnect_script(10), text=True, check=True)
    assert not set("'\\") & set(reconnect_script(10))


def with_pods(*memory):
    """A cluster whose w1 has 4 GiB, and copies of a captured pod with these requests, the oldest first."""
    like = json.loads((FIXTURES / "tolerating_pod.json").read_text())
    pods = [copy.deepcopy(like) for _amount in memory]
    for number, (pod, amount) in enumerate(zip(pods, memory, strict=True)):
        pod["metadata"] = {"namespace": "shop", "name": f"web-{number}", "creationTimestamp": f"2026-12-01T00:00:{number:02}Z"}
        pod["spec"].update(nodeName="w1", priority=0, containers=[{"resources": {"requests": {"memory": amount}}}])
    return {**CLUSTER, "pod_demands": pod_demands([{"metadata": {"name": "w1"}, "status": {"allocatable": {"cpu": "2", "memory": "3800Mi"}}}], pods)}


def test_verify_names_pods_with_other_tolerations():
    cluster, found = with_pods(*["1Mi"] * 12), built(10)
    text, exceeds = cost({"node_loss_budget": 10}, {**cluster, "evictions": {"seconds": 15}}, found)
    assert "within 10 s, and are evicted 300 s later, or 15 s if they lose nothing by it; " in text and not exceeds
    for host in CONTROL_PLANES:
        found[host]["heartbeats"]["flags"].update(dict.fromkeys(TOLERATIONS, "15"))
    text, _exceeds = cost({"node_loss_budget": 10}, cluster, found)
    assert "evicted 15 s later (300 s for shop/web-0" in text and "shop/web-9 and 2 more" in text
    text, exceeds = cost({"node_loss_budget": 10}, cluster, built(None))
    assert "within 56 s, and are evicted 300 s later; " in text and exceeds


def test_pods_are_read_only_for_these_inputs():
    assert [procedure for procedure in ("site", "reconfigure", "upgrade", "verify") if needs_pod_demands({}, procedure)] == ["reconfigure", "verify"]
    assert needs_pod_demands(RESERVE, "upgrade")


def sized(memory):
    return {host: {**one, "memory_mb": memory, "condition": {**one["condition"], "processors": 2}} for host, one in living().items()}


def patches(plan, host):
    ours = [one for one in plan["nodes"][host]["patches"] if "-quorum-reserved" in one["path"]]
    return {one["path"].rpartition("/")[2].partition("-quorum")[0]: json.loads(one["content"]) for one in ours}


def test_reservations_follow_the_machine_and_leave_the_owners_alone(tmp_path):
    (tmp_path / "kube-apiserver.yaml").write_text("spec: {containers: [{name: kube-apiserver, resources: {limits: {memory: 1Gi}}}]}")
    hosts = {"w2": {"cluster_kubelet_config": {"kubeReserved": {"memory": "1Gi"}, "reservedSystemCPUs": "0"}}}
    plan = reconfigure(sized(3900), {**RESERVE, "cluster_kubeadm_patches": str(tmp_path)}, hosts=hosts)
    reserved = {"systemReserved": {"cpu": "50m", "memory": "192Mi"}, "kubeReserved": {"cpu": "70m", "memory": "384Mi"}}
    assert patches(plan, "w1") == patches(reconfigure(sized(3790), RESERVE), "w1") == {"kubeletconfiguration": reserved}
    assert patches(plan, "w2") == {"kubeletconfiguration": {"systemReserved": {"memory": "192Mi"}}}
    assert list(patches(plan, "cp1")) == ["kubeletconfiguration", "etcd"]


def test_pods_that_would_no_longer_fit_are_named():
    found, full = sized(3900), with_pods("3000Mi", "500Mi", "100Mi")
    assert reconfigure(found, RESERVE, with_pods("3224Mi"))
    with pytest.raises(RefusedPlan, match="leaves 70 MiB"):
        reconfigure(found, {**RESERVE, "cluster_dns_on_every_node": True}, with_pods("3224Mi"))
    with pytest.raises(RefusedPlan, match="on w1: leaves 376 MiB of memory too little, so the kubelet would end shop/web-1[;.:]"):
        reconfigure(found, RESERVE, full)
    found["w1"]["reserved"] = patches(reconfigure(found, RESERVE), "w1")["kubeletconfiguration"]
    assert reconfigure(found, RESERVE, full)
    with pytest.raises(RefusedPlan, match="leaves nothing for pods"):
        reconfigure(sized(480), RESERVE)


def test_adopt_writes_the_inputs_and_not_what_follows_from_them():
    facts, plan = adoption.captured(), make_plan(request(inputs={BUDGET: 10, **RESERVE}))
    before = adoption.drafted(adoption.captured()).shared
    tolerations = dict.fromkeys(TOLERATIONS, "15")
    adoption.store(facts, apiServer=arguments(tolerations), controllerManager=arguments(flags(plan)), scheduler=arguments(flags(plan, "scheduler")))
    adoption.store(facts, "kubelet", **{LEASE: 5, TIMEOUT: "2.5s"}, nodeStatusReportFrequency="5m0s")
    assert "node_loss_budget" not in adoption.drafted(facts).shared
    for host in facts.found:
        visit(plan, host, facts.found)
        facts.found[host]["orderly_shutdown"] = True
    for patch in plan["nodes"]["cp1"]["patches"]:
        adoption.put(facts, "cp1", patch["path"], patch["content"])
    adoption.store(facts, "kube_proxy", iptables={"minSyncPeriod": "100ms"})
    description = adoption.drafted(facts)
    assert (description.shared, description.patches) == ({**before, "node_loss_budget": 10}, {})
