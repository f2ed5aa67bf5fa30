# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans for an etcd on dedicated hosts, and for someone else's."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene import rounds_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import lines, visits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles

from builders.cluster_plan import CONTROL_PLANES, OTHERS, OURS, SIX, at, node, request
from builders.external_etcd import CA, ETCD, EXTERNAL, THEIRS, THREE, asking, cluster_with, dedicated, etcd_host, facts, machine, plan, url, with_data


def joining(made):
    return [(one["host"], one["peers"], one["replaces"]) for one in made["etcd"]["joining"]]


def test_a_new_etcd_begins_with_one_member_and_the_api_servers_get_all():
    made = plan(inputs={"cluster_etcd_election_timeout": 600})
    assert joining(made) == [("etcd1", [], False), ("etcd2", [url("etcd1")], False), ("etcd3", [url("etcd1"), url("etcd2")], False)]
    assert made["kubeadm"]["cluster_configuration"]["etcd"]["external"]["endpoints"] == list(map(url, THREE))
    assert "local" not in made["kubeadm"]["cluster_configuration"]["etcd"]
    assert made["etcd_hosts"]["etcd2"]["cluster_configuration"]["etcd"]["local"]["extraArgs"] == [
        {"name": "election-timeout", "value": "600"},
        {"name": "bootstrap-defrag-threshold-megabytes", "value": "100"},
    ]
    assert (made["etcd"]["authority"], made["etcd"]["needing_authority"]) == ("cp1", ["cp2", "cp3"])
    assert list(made["nodes"]) == list(SIX)
    assert not any(one["runs_etcd"] for one in made["nodes"].values())


def test_the_kubelet_of_an_etcd_host_asks_no_cluster_also_in_the_hardened_profile():
    inputs = {"cluster_kubelet_serving_certificates": True}
    patch = json.loads(plan(inputs=inputs)["etcd_hosts"]["etcd1"]["patches"][-1]["content"])
    assert (patch["enableServer"], patch["serverTLSBootstrap"], patch["authentication"]["webhook"]["enabled"]) == (False, False, False)


def test_two_control_planes_are_enough_and_two_members_are_not():
    assert plan(control_planes=("cp1", "cp2"))["initialise"]
    with pytest.raises(Refused, match="- etcd: there are 2, which tolerate no more failures than 1"):
        plan(etcd=THREE[:2])


def test_only_members_and_control_planes_reach_etcd():
    made = plan(inputs={"cluster_firewall": "nftables"})
    members = [ETCD[host] for host in THREE]
    assert {one["port"]: one["sources"] for one in made["firewall"]["openings"]["etcd1"]} == {"2379": [*members, "control planes"], "2380": members}
    assert {(place["host"], place["port"]) for place in made["places"]["etcd1"]} == {(host, port) for host in THREE[1:] for port in (2379, 2380)}
    assert "2379" not in [one["port"] for one in made["firewall"]["openings"]["cp1"]]


def test_a_killed_build_goes_on_with_those_that_have_begun():
    found = {"cp1": node("cp1", state="initialising", ca_hash=OURS, etcd=facts()), "etcd2": etcd_host("etcd2")}
    assert joining(plan(found=found)) == [("etcd2", [], False), ("etcd1", [url("etcd2")], True), ("etcd3", [url("etcd2"), url("etcd1")], True)]


def test_a_complete_cluster_has_nothing_to_do():
    made = plan(**dedicated())
    assert (joining(made), made["etcd"]["needing_authority"]) == ([], [])
    assert made["summary"][0].endswith("none has to join.")
    assert all(host["keeps_containerd"] for host in made["etcd_hosts"].values())


def test_a_new_machine_takes_the_place_of_a_dead_member():
    made = plan(**dedicated(sick=["etcd1"], etcd1=machine("etcd1")))
    assert joining(made) == [("etcd1", [url("etcd2"), url("etcd3")], True)]
    assert made["etcd"]["serving"]["etcd1"] == "etcd2"


def test_a_learner_is_promoted_by_the_next_run():
    there = dedicated()
    there["cluster"]["external_etcd"]["members"][2]["learner"] = True
    assert joining(plan(**there)) == [("etcd3", [url("etcd1"), url("etcd2")], False)]


def test_a_dead_member_with_another_name_is_removed_first():
    there, hosts = dedicated(sick=["etcd3"]), ("etcd1", "etcd2", "etcd4")
    with pytest.raises(Refused, match="etcd member etcd3: does not answer, and until it does, etcd cannot add etcd4; .*remove=etcd3"):
        plan(**there, etcd=hosts)
    made = plan(**{**there, "found": {**there["found"], "etcd3": None}}, etcd=hosts, procedure="remove_node", words={"remove": "etcd3"})
    assert (made["todo"], made["order"]["etcd"][0], made["visits"]["etcd3"]["control_plane"]) == (["etcd3"], "etcd3", False)
    assert made["etcd"]["serving"]["etcd3"] in ("etcd1", "etcd2")
    assert made["summary"] == ["Plan: without etcd3, etcd has 2 healthy of 2 voters, and tolerates no failure."]


def test_api_servers_that_lack_a_member_are_named():
    assert any("do not use etcd4 until" in line for line in plan(**dedicated(), etcd=(*THREE, "etcd4"))["warnings"])


def silent(there):
    for host in CONTROL_PLANES:
        there["found"][host] |= {"api_ready": False, "api_problem": "connection refused"}
    return {**there, "cluster": None}


@pytest.mark.parametrize(
    ("options", "said"),
    [
        ({"etcd": ()}, "cluster_etcd_topology: is dedicated, and the group etcd has no host"),
        ({"etcd": ("cp1", "etcd2", "etcd3")}, "cp1: is in the group etcd and in another group"),
        ({"run": (*SIX, "etcd1")}, "etcd2 and etcd3: must start etcd before the first control plane"),
        ({"found": {"etcd1": machine("etcd1", condition=with_data("etcd1"))}}, "etcd1: /var/lib/etcd is not empty"),
        ({"found": {"etcd1": machine("etcd1", state="worker", ca_hash=OTHERS)}}, "etcd1: is in the group etcd, and has the files of a Kubernetes node"),
        ({"found": {"w1": node("w1", etcd=facts(dedicated=True))}}, "w1: is set up for a dedicated etcd member"),
        ({"found": {host: etcd_host(host) for host in THREE}}, "have the etcd of another cluster than the control planes; if all control planes .*restore"),
        (dedicated(etcd3=etcd_host("etcd3", etcd=facts(ca_hash=OTHERS, dedicated=True))), "etcd3: has the etcd of another cluster"),
        ({**dedicated(etcd4=etcd_host("etcd4")), "etcd": tuple(ETCD)}, "etcd4: has a member that etcd no longer lists"),
        (dedicated(**{host: machine(host, condition=with_data(host)) for host in THREE}), "no host of the group etcd has a member of this collection"),
        (silent(dedicated(etcd1=machine("etcd1"), etcd2=machine("etcd2"))), r"etcd: has lost its quorum \(2 of 3 members are gone: etcd1 and etcd2\)"),
        (dedicated(etcd3=machine("etcd3", etcd=facts(dedicated=True), condition=with_data("etcd3"))), "etcd3: has the data of an etcd member, and no manifest"),
        (at("1.37.2"), "cluster_etcd_topology: is dedicated, but the cluster's etcd is stacked"),
        ({**dedicated(sick=["etcd2", "etcd3"]), "procedure": "reboot", "words": {"reboot_all": "yes"}}, "etcd2 and etcd3: are not healthy voters"),
        ({**dedicated(), "procedure": "reset", "words": {"reset": "kubernetes"}, "run": THREE}, "cp1, cp2 and cp3: belong to the cluster, but this run"),
        ({**dedicated(), "procedure": "remove_node", "words": {"remove": ",".join(THREE)}}, "would leave etcd without a member"),
    ],
)
def test_what_is_refused(options, said):
    with pytest.raises(Refused, match=said) as refused:
        plan(**options)
    assert "rm -r" not in str(refused.value) or "not empty" in said


def test_a_control_plane_without_the_key_of_etcds_ca_gets_it_before_anything_needs_it():
    there = dedicated()
    there["found"]["cp1"]["etcd"]["has_ca_key"] = False
    made = plan(**there)
    assert (made["etcd"]["authority"], made["etcd"]["needing_authority"]) == ("cp2", ["cp1"])
    for procedure in ("snapshot", "renew_certificates"):
        with pytest.raises(Refused, match="cp1: lacks the key of etcd's CA"):
            plan(**there, procedure=procedure)


def upgrading(tag, **options):
    return plan(**{**dedicated("1.36.5", tag), **options}, procedure="upgrade", inputs={"cluster_kubernetes_version": "1.37.2"})


def test_an_upgrade_begins_with_etcd_and_its_leader_comes_last():
    made = upgrading("3.6.8-0")
    assert made["upgrade"]["etcd"]["images"] == dict.fromkeys(THREE, "registry.k8s.io/etcd:3.6.11-0")
    walk = visits(made["order"], made["todo"], 1)
    assert (walk["etcd"], walk["control_planes"]) == (["etcd2", "etcd3", "etcd1"], list(CONTROL_PLANES))
    assert not made["visits"]["etcd1"]["enters"]
    assert set(THREE) < set(made["compared"])
    assert lines(walk, "upgrade", SIX, made["notes"])[3].split() == ["etcd1", "etcd", "host;", "etcd", "leader"]
    assert made["upgrade"]["nodes"]["cp1"]["mode"] == "apply"


def test_an_upgrade_leaves_no_etcd_host_behind():
    with pytest.raises(Refused, match="etcd3: would keep the old version"):
        upgrading("3.6.11-0", run=(*SIX, "etcd1", "etcd2"))


def test_a_member_that_is_down_is_visited_first():
    made = plan(**dedicated(sick=["etcd1"]), procedure="reboot", words={"reboot_all": "yes"})
    assert made["order"]["etcd"][0] == "etcd1"


def test_members_are_defragmented():
    assert plan(**dedicated(), procedure="etcd_defragment")["todo"] == list(THREE)


def test_members_whose_certificates_have_expired_are_renewed_at_once():
    expired = [{"name": "etcd-server", "path": "/x", "not_before": "2020-01-01T00:00:00Z", "not_after": "2021-01-01T00:00:00Z", "names": []}]
    made = plan(**dedicated(etcd2=etcd_host("etcd2", certificates=expired)), procedure="renew_certificates")
    assert (made["expired"]["etcd"], made["todo"]) == (["etcd2"], [])


def restoring(source, there):
    made = asking(**there, procedure="restore", words={"restore": source})
    return make_plan(made.procedure.prepare(made, ControllerFiles(str, str, bytes)))


def last_member():
    path = "/var/lib/etcd/member/snap/db"
    file = {"path": path, "problem": None, "taken": "2026-11-28T17:00:04Z", "revision": None, "ca_hash": None, "ca_certificate": None}
    there = silent(dedicated(etcd1=machine("etcd1"), etcd2=etcd_host("etcd2", snapshot=file, etcd_revision=7000), etcd3=machine("etcd3")))
    there["found"]["cp2"]["restorable"] = {"ca_hash": OURS, "ca_certificate": "PEM", "etcd_ca_hash": CA}
    return f"etcd2:{path}", there


def test_a_restore_from_the_last_member_takes_the_keys_of_a_control_plane():
    made = restoring(*last_member())
    assert joining(made) == [("etcd2", [], False), ("etcd1", [url("etcd2")], False), ("etcd3", [url("etcd2"), url("etcd1")], False)]
    assert (made["primary"], made["etcd"]["authority"], made["restore"]["host"]) == ("cp2", "cp2", "etcd2")
    assert made["restore"]["replaced"] == [*CONTROL_PLANES, "etcd2"]


def test_a_restore_needs_the_keys_and_every_etcd_host():
    source, there = last_member()
    with pytest.raises(Refused, match="etcd3: must start etcd"):
        restoring(source, {**there, "run": (*SIX, "etcd1", "etcd2")})
    with pytest.raises(Refused, match="cp1 is not in the group etcd"):
        restoring("cp1:/x.db", there)
    del there["found"]["cp2"]["restorable"]
    with pytest.raises(Refused, match="no control plane has the cluster's keys"):
        restoring(source, there)


def external(there=None, inputs=None, **options):
    return make_plan(request(**(there or {}), inputs={**EXTERNAL, **(inputs or {})}, **options))


def test_someone_elses_etcd_is_passed_to_kubeadm_also_in_the_hardened_profile():
    hardened = {"cluster_security_profile": "hardened", "cluster_encryption_keys": [{"name": "first", "secret": "A" * 43 + "="}]}
    made = external(inputs=hardened, control_planes=("cp1", "cp2"))
    assert made["kubeadm"]["cluster_configuration"]["etcd"] == {"external": THEIRS}
    assert (made["etcd_hosts"], joining(made), made["etcd"]["needing_authority"]) == ({}, [], [])


def test_control_planes_join_it_and_an_upgrade_leaves_it_alone():
    there = cluster_with(THEIRS)
    there["found"]["cp3"] = node("cp3")
    assert external(there)["joining_control_planes"] == ["cp3"]
    made = external(cluster_with(THEIRS, "1.36.5"), procedure="upgrade")
    assert "takes no snapshot" in made["summary"][1]
    assert not any(one["runs_etcd"] for one in made["nodes"].values())


def config(**fields):
    return {"cluster_kubeadm_config": {"etcd": {"external": {**THEIRS, **fields}}}}


@pytest.mark.parametrize(
    ("options", "said"),
    [
        ({"inputs": {"cluster_etcd_topology": None}}, "cluster_etcd_topology: is stacked, and cluster_kubeadm_config has etcd.external; write external"),
        ({"inputs": {"cluster_kubeadm_config": None}}, "cluster_kubeadm_config has no etcd.external"),
        ({"inputs": config(endpoints=["192.0.2.31"])}, "has '192.0.2.31' in etcd.external.endpoints; write a URL"),
        ({"inputs": config(endpoints=["http://192.0.2.31:2379"])}, "in etcd.external.endpoints"),
        ({"inputs": {"cluster_kubeadm_config": {"etcd": {"external": {"caFile": "/ca"}}}}}, "without endpoints"),
        ({"inputs": config(caFile="/etc/kubernetes/pki/etcd/ca.crt")}, "must be empty on a new control plane"),
        ({"inputs": {"cluster_snapshot_schedule": "daily"}}, "cluster_snapshot_schedule: is set, and someone else operates etcd"),
        ({"found": {"cp1": node("cp1", absent_files=[THEIRS["keyFile"]])}}, "there is no /etc/etcd-client/keyFile on cp1"),
        ({"there": cluster_with(THEIRS), "inputs": config(endpoints=["https://192.0.2.99:2379"])}, "but the cluster uses https://192.0.2.31:2379"),
        ({"there": cluster_with(THEIRS), "procedure": "etcd_defragment"}, "someone else maintains etcd"),
    ],
)
def test_what_is_refused_of_someone_elses_etcd(options, said):
    with pytest.raises(Refused, match=said):
        external(**options)


@pytest.mark.parametrize(("procedure", "words"), [("remove_node", {"remove": "cp3"}), ("reset", {"reset": "kubernetes"})])
def test_the_data_of_someone_elses_member_on_a_control_plane_are_not_deleted(procedure, words):
    there = cluster_with(THEIRS)
    assert external(there, procedure=procedure, words=words)
    there["found"]["cp3"]["condition"] = with_data("cp3")
    with pytest.raises(Refused, match="cp3: has data of the external etcd in /var/lib/etcd"):
        external(there, procedure=procedure, words=words)


def test_a_drill_leaves_out_the_faults_of_an_etcd_that_is_not_stacked():
    left_out = {fault for _number, fault in rounds_of([], 1)} - {fault for _number, fault in rounds_of([], 1, stacked_etcd=False)}
    assert left_out == {"etcd_leader_killed", "etcd_leader_frozen", "etcd_without_quorum"}
    with pytest.raises(Refused, match="need a stacked etcd"):
        rounds_of(["etcd_leader_killed"], 1, stacked_etcd=False)


@pytest.mark.parametrize("procedure", ["repair", "verify"])
def test_a_cluster_without_kubeadms_config_maps_is_not_taken_for_a_stacked_one(procedure):
    there = dedicated()
    there["cluster"] |= dict.fromkeys(("name", "version", "endpoint", "dns_domain"))
    there["cluster"] |= {"documents": dict.fromkeys(there["cluster"]["documents"]), "addons": {}, "pod_subnets": [], "service_subnets": []}
    assert plan(**there, procedure=procedure)["kubeadm"] == plan(**dedicated(), procedure=procedure)["kubeadm"]
