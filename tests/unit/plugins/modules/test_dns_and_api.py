# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module dns_and_api, on kubeadm's captured objects."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import FORMER_DISTRIBUTION
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import Edit, dotted
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import api_service
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.steps import old_endpoint

from builders.dns_and_api import Cluster, by_reference

SERVERS, VIP = ["198.18.79.11", "198.18.79.12", "198.18.79.13"], "198.18.79.10"
ON = {"dns": True, "api": "endpoint", "addresses": [VIP], "port": 16443}
BACK = {"api": "servers", "addresses": SERVERS, "port": 6443}
DNS_PODS = {"matchLabels": {"k8s-app": "kube-dns"}}


@pytest.fixture(name="cluster")
def _cluster():
    return Cluster()


def test_check_mode_and_a_second_run_write_nothing(cluster):
    assert cluster.converge(True, **ON) and not cluster.writes
    assert cluster.converge(**ON)
    assert known.state(cluster.live) == {"dns": "current", "api": dict.fromkeys(map(str, known.OF_API), f"{VIP}:16443"), "pings": {}}
    cluster.writes.clear()
    assert not cluster.converge(**ON)
    assert cluster.converge(True, dns=False, **BACK) and not cluster.writes


def test_the_daemon_set_follows_the_pod_but_not_its_place_or_restarts(cluster):
    cluster.converge(dns=True)
    cluster.template["metadata"]["annotations"] = {"kubectl.kubernetes.io/restartedAt": "now"}
    cluster.template["spec"].update(nodeSelector={"pool": "system"}, affinity={})
    assert not cluster.converge(dns=True)
    cluster.template["spec"]["containers"][0]["image"] = "coredns:next"
    assert cluster.converge(dns=True)
    pod = cluster.live[known.DAEMON_SET]["spec"]["template"]["spec"]
    assert (pod["containers"][0]["image"], pod["volumes"][0]["configMap"]["name"]) == ("coredns:next", "coredns")


@pytest.mark.parametrize("own", [{}, {"trafficDistribution": "PreferSameZone"}, {"trafficDistribution": "PreferSameNode"}])
def test_switching_off_leaves_the_objects_as_they_were(cluster, own):
    cluster.service["spec"].update(own)
    before = json.dumps(list(cluster.live.values()))
    cluster.converge(**ON)
    del cluster.live[known.DAEMON_SET]
    assert cluster.converge(**ON)
    cluster.reconcile()
    assert cluster.converge(dns=False, **BACK)
    assert json.dumps(list(cluster.live.values())) == before


def test_the_last_dns_pods_are_not_removed(cluster):
    cluster.converge(dns=True)
    cluster.live[known.DEPLOYMENT]["status"] = {}
    with pytest.raises(Refused, match="no available pod"):
        cluster.converge(dns=False)


def test_settings_that_the_daemon_set_would_break_are_refused_together(cluster):
    apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"labelSelector": DNS_PODS}]}}
    cluster.template["spec"].update(hostNetwork=True, affinity=apart)
    cluster.service["metadata"]["annotations"]["service.kubernetes.io/topology-mode"] = "Auto"
    advised = {**DNS_PODS, "matchExpressions": [{"key": "quorum.kubeadm/dns", "operator": "DoesNotExist"}]}
    specs = {"a": {"maxUnavailable": 1}, "b": {"minAvailable": "50%"}, "c": {"minAvailable": 1}, "d": {"maxUnavailable": 1, "selector": advised}}
    cluster.lists["poddisruptionbudgets"] = [{"metadata": {"name": name}, "spec": {"selector": DNS_PODS, **spec}} for name, spec in specs.items()]
    with pytest.raises(Refused, match="hostNetwork.*\n.*anti-affinity.*\n.*topology-mode.*\n.*system/a .*\n.*system/b .*$"):
        cluster.converge(dns=True)
    assert not cluster.writes


def test_no_pod_is_preempted(cluster):
    cluster.lists["nodes"] = [{"metadata": {"name": f"w{cpu}"}, "status": {"allocatable": {"cpu": f"{cpu}m", "memory": "1Gi"}}} for cpu in (99, 100)]
    with pytest.raises(Refused, match="preempt others on w99:"):
        cluster.converge(dns=True)


def test_pods_are_not_sent_to_an_endpoint_that_does_not_answer(cluster):
    cluster.endpoint_answers = False
    with pytest.raises(Refused, match=f"does not answer at {VIP}:16443"):
        cluster.converge(**ON)
    assert not cluster.writes


def test_the_endpoint_stays_until_all_api_servers_are_listed(cluster):
    cluster.converge(**ON)
    assert not cluster.converge(**{**BACK, "addresses": SERVERS[:1]})
    cluster.reconcile()
    assert not cluster.converge(**{**BACK, "addresses": [*SERVERS, "198.18.79.14"]})


def policy(rule, name="own", selector=None):
    return {"metadata": {"namespace": "shop", "name": name}, "spec": {"podSelector": selector or {}, "policyTypes": ["Egress"], "egress": [rule]}}


@pytest.mark.parametrize(
    ("rule", "further", "blocks"),
    [
        ({"ports": [{"port": 6443}]}, [], True),
        ({"to": [{"ipBlock": {"cidr": "198.18.79.0/24", "except": [f"{VIP}/32"]}}]}, [], True),
        ({"to": [{"ipBlock": {"cidr": "198.18.79.0/24"}}], "ports": [{"port": 6443, "endPort": 20000}]}, [], False),
        ({"to": [{"podSelector": {}}], "ports": [{"port": 6443}]}, [], False),
        ({"ports": [{"port": 6443, "protocol": "UDP"}, {"port": "https"}]}, [], False),
        ({"ports": [{"port": 6443}]}, [policy({}, "all")], False),
        ({"ports": [{"port": 6443}]}, [policy({}, "others", DNS_PODS)], True),
    ],
)
def test_policies_that_allow_only_the_old_addresses(rule, further, blocks):
    assert api_service.blocking([policy(rule), *further], [(SERVERS[0], 6443)], [(VIP, 16443)]) == ["shop/own"] * blocks


def test_such_a_policy_stops_a_switch_but_not_a_recovery(cluster):
    cluster.lists["networkpolicies"] = [policy({"ports": [{"port": 6443}]})]
    with pytest.raises(Refused, match=f"shop/own. .* {VIP}:16443"):
        cluster.converge(check_policies=True, **ON)
    assert cluster.converge(**ON)


def with_cilium(cluster, topology):
    cluster.live.update(by_reference([{"kind": "ConfigMap", "metadata": known.CILIUM._asdict(), "data": {"enable-service-topology": topology}}]))


def test_a_policy_that_admits_ciliums_entity_stops_the_switch(cluster):
    with_cilium(cluster, "true")
    rule = {"metadata": {"namespace": "shop", "name": "webhook"}, "spec": {"egress": [{"toEntities": ["kube-apiserver"]}]}}
    cluster.lists["ciliumnetworkpolicies"] = [rule]
    assert cluster.converge(True, check_policies=True, **ON)
    rule["specs"] = [{"ingress": [{"fromEntities": ["kube-apiserver"]}]}]
    with pytest.raises(Refused, match="shop/webhook"):
        cluster.converge(True, check_policies=True, **ON)


@pytest.mark.parametrize("topology", ["true", "false"])
def test_a_cilium_that_ignores_dns_on_every_node_is_seen(cluster, topology):
    with_cilium(cluster, topology)
    assert known.state(cluster.live).get("dns_is_ignored", False) is (topology == "false")


def test_our_traffic_distribution_is_not_reported_as_the_owners_edit():
    edits = [Edit(dotted("spec.trafficDistribution"), "PreferSameNode"), Edit(("f:metadata", "f:annotations", f"f:{FORMER_DISTRIBUTION}"), "")]
    reports = [addon_edits.report({}, {"service": addon_edits.Edited({}, kept, [], "")}) for kept in (edits, edits[:1])]
    assert [len(one["objects"]["service"]["kept"]) for one in reports] == [0, 1]


def test_a_change_of_the_daemon_set_takes_four_rounds_in_a_cluster_of_any_size(cluster):
    assert known.daemon_set(cluster.live[known.DEPLOYMENT])["spec"]["updateStrategy"] == {"rollingUpdate": {"maxUnavailable": "25%"}}


def test_the_daemon_set_does_not_hide_a_deleted_deployment(cluster, tmp_path):
    def get(path):
        if "?" in path:
            return {"items": [known.daemon_set(cluster.live[known.DEPLOYMENT])] if "daemonsets" in path else []}
        return {} if path.endswith("deployments/coredns") else cluster.service

    assert reader.missing(get, tmp_path) == [str(known.DEPLOYMENT)]


@pytest.mark.parametrize("check_mode", [False, True])
def test_only_connections_to_the_old_endpoint_are_reset(tmp_path, check_mode):
    calls = []
    old_endpoint.work({"state": "disconnected", "peers": [f"{VIP}:16443"]}, check_mode, lambda argv: calls.append(argv) or Result(0, "", ""), tmp_path)
    assert [("--kill" in argv, argv[-2:]) for argv in calls] == [(not check_mode, ["src", f"{VIP}:16443"])]
