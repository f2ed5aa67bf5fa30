# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What plans, drift and repair make of cluster_dns_on_every_node and cluster_pods_use_endpoint."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import OF_API
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import ping_environment
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dns_and_api import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation

from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, PLAIN_NODES, SIX, living, plan, request
from builders.refusals import told

ON = {"cluster_dns_on_every_node": True, "cluster_pods_use_endpoint": True}
FLAG, VIP = {"name": "endpoint-reconciler-type", "value": "none"}, "198.18.64.10:16443"
AGENTS = ["kube-proxy", "calico-node"]
EXTERNAL = {"cluster_endpoint_type": "external", "cluster_endpoint_address": ""}


def cluster(dns="current", own=VIP, listed=VIP, flags=(FLAG,)):
    documents = {**CLUSTER["documents"], "cluster": CLUSTER["documents"]["cluster"] + yaml.safe_dump({"apiServer": {"extraArgs": list(flags)}})}
    return {**CLUSTER, "documents": documents, "dns_and_api": {"dns": dns, "api": dict(zip(map(str, OF_API), (own, listed, listed)))}}


WITHOUT = cluster("", "", "198.18.64.11:6443", ())


def situation(inputs, there, procedure):
    asked = request(inputs=inputs, cluster=there, found=living(), procedure=procedure)
    return look(asked, read_inputs(asked.variables))


def test_an_external_endpoint_that_is_an_address():
    inputs = {**plan()["inputs"], "endpoint_type": "external"}
    assert [dns_and_api.endpoint({**inputs, "endpoint_name": one}) for one in ("192.0.2.9", "127.0.0.1", "2001:db8::9")] == [("192.0.2.9", 6443), None, None]


def test_a_new_cluster_gets_the_flag_and_the_objects():
    made = plan(inputs=PLAIN_NODES | ON)
    assert FLAG in made["kubeadm"]["cluster_configuration"]["apiServer"]["extraArgs"]
    assert dns_and_api.work(made, {}, "build") == {"api": "endpoint", "addresses": ["198.18.64.10"], "port": 16443, "dns": True, "wait": False}


@pytest.mark.parametrize(
    ("inputs", "words"),
    [
        (EXTERNAL, "fixed, routable IPv4 address"),
        ({"cluster_endpoint_type": "load_balancer"}, "pods on a control plane may not reach"),
        ({"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}, "no address that pods can reach"),
        ({"cluster_service_subnets": ["fd00:96::/112", "10.96.0.0/12"]}, "write an IPv6 address into cluster_endpoint_second_address"),
        ({"cluster_node_loss_budget": False}, "or null for the default"),
        ({"cluster_kubernetes_version": "1.33.5"}, "needs Kubernetes 1.34"),
        ({"cluster_kubeadm_config": {"dns": {"disabled": True}}}, "copies kubeadm's CoreDNS"),
        ({"cluster_kubeadm_config": {"apiServer": {"extraArgs": [{**FLAG, "value": "lease"}]}}}, "cluster_kubeadm_config has lease"),
    ],
)
def test_refusals(inputs, words):
    assert words in "\n".join(told(request(inputs={**ON, **inputs})))


@pytest.mark.parametrize("phase", ["addon/kube-proxy", "preflight"])
def test_local_dns_warns_without_kube_proxy(phase):
    asked = request(inputs={**ON, "cluster_kubeadm_node_config": {"skipPhases": [phase]}})
    warnings = " ".join(dns_and_api.warn_of_dns_and_api(look(asked, read_inputs(asked.variables))))
    assert ("what replaces kube-proxy" in warnings) == (phase != "preflight")


def test_the_endpoint_does_not_move_away_from_under_the_pods():
    (problem,) = dns_and_api.check_dns_and_api(situation({**ON, **EXTERNAL}, cluster(), "change_endpoint"))
    assert (problem.subject, problem.write) == ("cluster_pods_use_endpoint", "leave it out")
    (warning,) = dns_and_api.warn_of_dns_and_api(situation(PLAIN_NODES | EXTERNAL, cluster(), "change_endpoint"))
    assert "reconfigure" in warning


@pytest.mark.parametrize(
    ("inputs", "there", "expected", "differing"),
    [
        ({}, WITHOUT, [(None, None)] * 4, 0),
        (ON, WITHOUT, [(None, None), (True, "endpoint"), (None, None), (None, None)], 4),
        ({}, cluster(), [(None, None), (False, "servers"), (True, None), (None, "endpoint")], 2),
        (ON, cluster(), [(None, "endpoint"), (True, "endpoint"), (True, None), (None, "endpoint")], 0),
        (ON, cluster("outdated"), [(None, "endpoint"), (True, "endpoint"), (True, None), (None, "endpoint")], 1),
    ],
)
def test_the_work_of_each_procedure_and_the_drift(inputs, there, expected, differing):
    made = {**plan(inputs=PLAIN_NODES | inputs, cluster=there, found=living()), "upgrade": {"version": "1.37.2"}}
    works = [dns_and_api.work(made, there, goal) for goal in ("build", "switch", "update_dns", "move_api")]
    assert [(one.get("dns"), one.get("api")) for one in works] == expected
    assert len(dns_and_api.differences(made["inputs"], there)) == differing


def test_site_completes_a_killed_first_run_and_a_restore_sets_only_the_service():
    made, there = {**plan(inputs=ON), "initialise": False}, {**cluster("", "", ""), "nodes": CLUSTER["nodes"][:1]}
    works = [dns_and_api.work({**made, "restore": restore}, there, "build") for restore in (None, {})]
    assert [(one.get("dns"), one["api"]) for one in works] == [(True, "endpoint"), (None, "endpoint")]


@pytest.mark.parametrize(
    ("budget", "network", "has", "built", "switched", "differing"),
    [
        (None, "calico", (0, 0), [], [], 0),
        (10, "calico", (), AGENTS, AGENTS, 0),
        (10, "calico", (0, 0), [], AGENTS, 2),
        (10, "calico", (10, 0), AGENTS[1:], AGENTS, 1),
        (10, "calico", (10, 10), [], AGENTS, 0),
        (20, "calico", (10, 10), [], AGENTS, 2),
        (None, "calico", (10, 10), [], AGENTS, 2),
        (10, "none", (0, 0), [], AGENTS[:1], 1),
        (10, "none", (10, 10), [], AGENTS, 0),
    ],
)
def test_site_gives_new_agents_their_pings_and_reconfigure_switches_them(budget, network, has, built, switched, differing):
    made = plan(inputs={**PLAIN_NODES, "cluster_node_loss_budget": budget or 0, "cluster_pod_network": network})
    pings = {name: {"ours": ping_environment(one), "owners": []} for name, one in zip(AGENTS, has)}
    there = {**WITHOUT, "dns_and_api": {**WITHOUT["dns_and_api"], "pings": pings}} if has else {}
    for restore, expected in ((None, built), ({}, [])):
        works = [dns_and_api.work({**made, "restore": restore}, there, goal) for goal in ("build", "build_calico")]
        assert [name for one in works for name in one.get("ping_budgets", ())] == expected
    assert dns_and_api.work(made, there, "switch") == ({"ping_budgets": dict.fromkeys(switched, budget or 0), "wait_for_agents": True} if switched else {})
    assert len(dns_and_api.differences(made["inputs"], there)) == differing


def test_the_new_coredns_waits_for_the_last_node_of_an_upgrade():
    made = {**plan(inputs=ON), "upgrade": {"version": "1.38.0"}}
    assert [bool(dns_and_api.work({**made, "todo": todo}, cluster(), "update_dns")) for todo in (CONTROL_PLANES, SIX)] == [False, True]


def test_adopt_leaves_the_owners_own_endpoints_alone():
    assert [set(dns_and_api.adopted(one).values()) for one in (cluster(), WITHOUT, cluster("", own=""))] == [{True}, {False}, {False}]


def test_repair_restores_but_does_not_switch_on():
    kinds = [[one.kind for one in diagnose(of_situation(situation(ON, there, "repair")))] for there in (cluster(), WITHOUT, cluster("incomplete", "", ""))]
    assert kinds == [[], [], ["api_service", "node_dns"]]


def test_prometheus_still_finds_each_api_server(tmp_path):
    words = {"monitoring_output": str(tmp_path), "monitoring_release": "kps"}
    made = plan(procedure="monitoring", inputs={**ON, "cluster_metrics_networks": "nodes"}, found=living(), cluster=cluster(), words=words)
    service, endpoints = yaml.safe_load_all(made["monitoring"]["files"]["api-servers.yml"])
    assert endpoints["subsets"][0]["addresses"] == [{"ip": ADDRESSES[host]} for host in CONTROL_PLANES]
    assert f"provider={service['metadata']['labels']['provider']}," in made["closing"][-2]
