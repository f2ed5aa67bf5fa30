# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a change of the endpoint plans and refuses, from each kind of endpoint and at each stage."""

from __future__ import annotations

import pytest
import yaml

from builders.change_endpoint import FLAGS, NAME, OTHER_VIP, VIP, Living, daemon, moved_from_guide, ours, single
from builders.cluster_plan import CLUSTER, CONTROL_PLANES, LEASE, LEAVING

NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
BALANCED = {"cluster_endpoint_type": "load_balancer", "cluster_endpoint_address": "192.0.2.50"}
LEFT = {**LEASE, "procedure": "change_endpoint"}


def guided(**options):
    return Living(f"{VIP}:8443", VIP, names=[VIP], flags={}).proxies(8443, **options)


def local():
    return Living(f"{NAME}:16443", "127.0.0.1", names=[NAME]).proxies(16443, (*CONTROL_PLANES, "w1"), True, vip="", listens="127.0.0.1").named("127.0.0.1")


def of_hosts(made, key):
    return {host: work[key] for host, work in made["change_endpoint"]["hosts"].items() if work[key]}


def stopped(made, key):
    return {host: [one["name"] for one in daemons] for host, daemons in of_hosts(made, key).items()}


def test_a_single_control_plane_gets_a_virtual_ip_and_the_others_wait_for_site():
    made = single().plan({"cluster_kubeadm_defaults": True})
    assert made["todo"] == ["cp1", "w1"] and list(made["proxies"]) == ["cp1"] and not made["drains"]
    assert of_hosts(made, "added_names") == {"cp1": [NAME, VIP]} and of_hosts(made, "removed_names") == {}
    assert of_hosts(made, "flags") == {"cp1": FLAGS}
    # The API server's own address is no endpoint that goes away.
    assert "198.18.64.11:6443" not in of_hosts(made, "old_peers")["w1"]
    assert made["summary"][-1].startswith("Downtime: the only API server, on cp1, restarts once and is away for about")
    assert "site` joins cp2 and cp3" in made["closing"][-1]
    assert any("with the server 198.18.64.11:6443;" in line for line in made["closing"])
    assert made["change_endpoint"]["probed"]["first"]["port"] == 6443
    assert made["change_endpoint"]["daemon_sets"] == ["podnet"] and any("kube-proxy, podnet  replace the pods" in line for line in made["summary"])


def test_kubeadm_config_gets_the_endpoint_and_keeps_what_the_inventory_lacks():
    document = yaml.safe_load(single().plan()["change_endpoint"]["documents"]["last"])
    assert document["controlPlaneEndpoint"] == f"{NAME}:16443"
    assert document["apiServer"] == {"certSANs": [NAME, VIP], "extraArgs": [{"name": "v", "value": "2"}, *LEAVING]}


def test_no_api_server_restarts_that_has_the_flags_even_with_other_values():
    living = single()
    living.use("cp1")["flags"] = dict.fromkeys(FLAGS, "20s")
    made = living.plan()
    assert of_hosts(made, "flags") == {} and not any("Downtime" in line for line in made["summary"])


@pytest.mark.parametrize("living", [ours, local])
def test_nothing_is_to_do_where_the_cluster_has_the_endpoint(living):
    made = living().plan(NODE_LOCAL if living is local else {})
    assert made["todo"] == [] and made["summary"] == ["Plan: the cluster has the endpoint that the inventory describes."]


def test_an_adopted_endpoint_is_left_alone():
    inputs = {"cluster_endpoint_type": "external", "cluster_endpoint_name": VIP, "cluster_endpoint_port": 8443, "cluster_endpoint_address": ""}
    assert guided().plan(inputs)["todo"] == []


def test_a_guides_standbys_stop_first_and_its_holder_last_and_its_port_stays_until_the_end():
    made = guided().plan()
    stages = made["change_endpoint"]["stages"]
    assert (stages["standbys"], stages["serve"], stages["hand_over"]) == (["cp1", "cp2"], ["cp1", "cp2"], ["cp3"])
    assert stopped(made, "displaced") == dict.fromkeys(CONTROL_PLANES, ["keepalived"]) and stopped(made, "retired") == {}
    assert of_hosts(made, "further_binds") == dict.fromkeys(CONTROL_PLANES, ["*:8443"]) and of_hosts(made, "kept_addresses") == {}
    assert of_hosts(made, "old_peers")["w1"] == [f"{VIP}:8443"]
    # The address is handed over once, and proxies turn away from an API server that restarts.
    assert (made["visits"]["cp3"]["address"], made["visits"]["cp3"]["proxies"]) == ("", list(CONTROL_PLANES))


def test_every_proxy_serves_the_old_port_if_the_address_or_the_name_stays():
    made = Living(f"{VIP}:8443", VIP, names=[VIP]).proxies(8443, hosts=("cp2", "cp3")).plan()
    assert of_hosts(made, "further_binds") == dict.fromkeys(CONTROL_PLANES, ["*:8443"])
    # On a control plane, the API server itself has the port.
    assert of_hosts(Living(f"{NAME}:6443", "192.0.2.50", names=[NAME]).plan(NODE_LOCAL), "further_binds") == {"w1": ["127.0.0.1:6443"]}


def test_a_static_pod_of_which_nothing_is_known_stays_unless_its_file_was_replaced():
    living = single()
    living.use("w1")["daemons"]["haproxy"] = [daemon(manifest="/etc/kubernetes/manifests/exporter.yaml")]
    assert stopped(living.plan(), "retired") == {}
    living.use("w1")["daemons"]["haproxy"][0]["replaced"] = True
    assert stopped(living.plan(), "retired") == {"w1": ["haproxy"]}


def test_static_pods_with_the_same_port_make_way_and_with_another_stay_until_the_end():
    assert stopped(guided(static=True).plan({"cluster_endpoint_port": 8443}), "displaced")["cp3"] == ["keepalived", "haproxy"]
    made = guided(static=True).plan()
    assert (stopped(made, "displaced")["cp3"], stopped(made, "retired")["cp3"], of_hosts(made, "further_binds")) == (["keepalived"], ["haproxy"], {})


def test_the_address_of_forwarded_ports_is_not_released_with_the_old_virtual_ip():
    living, own = ours(), "198.18.64.80"
    for host in CONTROL_PLANES:
        living.use(host)["daemons"]["keepalived"][0]["addresses"].append(own)
    made = living.plan({"cluster_endpoint_address": OTHER_VIP, "cluster_forwarded_ports": [{"port": 80}], "cluster_forwarded_addresses": [own]})
    assert made["change_endpoint"]["hosts"]["cp3"]["record"]["virtual"] == [VIP]


def test_an_old_virtual_ip_stays_on_its_holder_and_in_the_certificates_until_the_end():
    made = ours().plan({"cluster_endpoint_address": OTHER_VIP})
    work = made["change_endpoint"]["hosts"]["cp3"]
    assert (work["kept_addresses"], work["record"]["virtual"], work["added_names"], work["removed_names"]) == ([VIP], [VIP], [OTHER_VIP], [VIP])
    assert work["entries"]["before"] == [{"name": NAME, "address": VIP}] and work["entries"]["visited"] == [{"name": NAME, "address": OTHER_VIP}]
    assert made["visits"]["cp3"]["proxies"] == []


def test_an_old_name_stays_until_the_end_and_for_ever_in_extra_sans():
    made = ours().plan({"cluster_endpoint_name": "new.lab.test"})
    entries = made["change_endpoint"]["hosts"]["w1"]["entries"]
    assert {when: [one["name"] for one in some] for when, some in entries.items()} == {
        "before": ["new.lab.test", NAME],
        "visited": ["new.lab.test", NAME],
        "last": ["new.lab.test"],
    }
    assert of_hosts(made, "removed_names")["cp1"] == [NAME]
    assert [NAME in yaml.safe_load(text)["apiServer"]["certSANs"] for text in made["change_endpoint"]["documents"].values()] == [True, False]
    assert of_hosts(ours().plan({"cluster_endpoint_name": "new.lab.test", "cluster_extra_sans": [NAME]}), "removed_names") == {}


def test_from_vip_to_node_local_and_back():
    made = ours().plan(NODE_LOCAL)
    assert stopped(made, "displaced") == {} and stopped(made, "retired") == dict.fromkeys(CONTROL_PLANES, ["keepalived"])
    assert of_hosts(made, "further_binds") == dict.fromkeys(CONTROL_PLANES, ["*:16443"]) and of_hosts(made, "old_peers")["w1"] == [f"{VIP}:16443"]
    made = local().plan()
    assert stopped(made, "retired") == {"w1": ["haproxy"]} and of_hosts(made, "further_binds") == {}
    assert of_hosts(made, "old_peers")["w1"] == ["127.0.0.1:16443"]


def test_before_a_load_balancer_our_daemons_stop_and_the_owners_stay():
    assert stopped(ours().plan(BALANCED), "retired")["cp1"] == ["keepalived", "haproxy"]
    assert stopped(ours().plan({**BALANCED, "cluster_balancer_check": "readyz"}), "retired")["cp1"] == ["keepalived", "haproxy", "quorum-api-health"]
    made = guided().plan(BALANCED)
    assert stopped(made, "retired") == {} and any("keepalived and HAProxy left running" in line for line in made["closing"])


def test_our_daemons_stay_if_the_new_name_leads_to_them():
    living = ours()
    for host in living.members:
        living.use(host)["resolved_by_others"] = [VIP]
    assert stopped(living.plan({"cluster_endpoint_type": "external", "cluster_endpoint_port": 16443, "cluster_endpoint_address": ""}), "retired") == {}


def test_the_record_tells_a_later_run_what_is_left_of_the_old_endpoint():
    made = moved_from_guide().plan()
    assert made["todo"] == ["cp1"] and made["change_endpoint"]["id"].startswith("2026-01-01T00:00:00Z")
    assert (of_hosts(made, "further_binds"), of_hosts(made, "removed_names")) == (dict.fromkeys(CONTROL_PLANES, ["*:8443"]), {"cp1": ["old.lab.test"]})
    assert made["change_endpoint"]["probed"]["first"] == made["change_endpoint"]["probed"]["then"]


def test_after_a_killed_run_every_node_is_visited():
    living = moved_from_guide()
    living.cluster["lease"] = LEFT
    assert living.plan(lease_verdict="dead")["todo"] == [*CONTROL_PLANES, "w1"]


@pytest.mark.parametrize("procedure", ["site", "reconfigure"])
def test_nothing_else_removes_an_old_endpoint_that_stays(procedure):
    assert "change_endpoint did not finish" in moved_from_guide().refusal(procedure=procedure)


def test_the_old_endpoint_stays_on_request_or_while_a_pod_names_it():
    assert guided().plan(words={"keep_old_endpoint": True})["change_endpoint"]["stages"]["retire"] == []
    living = moved_from_guide()
    living.use("cp1")["references"]["pods"] = {"old.lab.test:8443": ["kube-system/cilium-x"], "10.96.0.1:443": ["default/other"]}
    made = living.plan()
    assert made["todo"] == [] and "stays, since it is used by kube-system/cilium-x;" in made["closing"][-1]


def test_a_pod_that_names_the_api_server_itself_is_only_warned_of():
    living = single()
    living.use("cp1")["references"]["pods"] = {"198.18.64.11:6443": ["kube-system/cilium-x"]}
    made = living.plan()
    assert made["change_endpoint"]["stages"]["retire"] and any("kube-system/cilium-x names 198.18.64.11:6443" in text for text in made["warnings"])
    assert any("kube-system/cilium-x: it names one API server, 198.18.64.11:6443" in line for line in made["closing"])


@pytest.mark.parametrize(
    ("living", "edit", "options", "said"),
    [
        (ours, None, {"run": CONTROL_PLANES}, "--limit: excludes w1"),
        (ours, lambda it: it.cluster["nodes"].append(CLUSTER["nodes"][-1]), {}, "w3: is in the cluster and not among"),
        (single, lambda it: it.use("cp1").update(cannot_sign="it has no ca.key"), {}, f"lacks {NAME} and {VIP}, and it has no ca.key"),
        (single, lambda it: it.found["w1"].update(taken_by="02:00:00:00:00:01"), {}, "in use by a machine that is not among"),
        (single, lambda it: it.found["cp1"]["interfaces"][1]["addresses"].append({"address": VIP, "prefix": 32}), {}, "no keepalived there has it"),
        (single, lambda it: it.found["cp1"]["listening"].append({"port": 16443, "address": "::", "process": "nginx"}), {}, "is taken by nginx"),
        (single, None, {"inputs": {"cluster_endpoint_type": "external", "cluster_endpoint_address": ""}}, f"DNS has no address for {NAME} on cp1 and w1"),
        (guided, lambda it: it.use("cp2")["daemons"]["haproxy"][0]["backends"].append("198.18.64.11:80"), {}, "cp2: its HAProxy also forwards"),
        (guided, lambda it: it.use("cp2")["daemons"]["haproxy"][0]["backends"].append("192.0.2.1:6443"), {}, "also forwards to 192.0.2.1:6443"),
        (guided, lambda it: it.use("cp2")["daemons"]["keepalived"][0]["further"].append("include"), {}, "has `include` in keepalived.conf"),
        (guided, lambda it: it.cluster["documents"].update(cluster=it.cluster["documents"]["cluster"] + "etcd: {external: {a: b}}"), {}, "etcd: is external"),
        (ours, None, {"inputs": BALANCED, "words": {"keep_old_endpoint": True}}, "where port 16443 does not serve the API"),
        (guided, lambda it: it.use("cp2")["daemons"]["keepalived"][0]["addresses"].append("198.18.64.80"), {}, "also has 198.18.64.80"),
        (guided, lambda it: it.use("cp2")["daemons"]["keepalived"][0]["addresses"].clear(), {}, "has no virtual_ipaddress"),
        (lambda: guided(static=True), None, {"inputs": {**NODE_LOCAL, "cluster_endpoint_port": 8443}}, "write another cluster_endpoint_port"),
        (ours, None, {"inputs": {"cluster_endpoint_type": "none", "cluster_endpoint_name": "", "cluster_endpoint_address": ""}}, "cannot be removed"),
    ],
)
def test_what_cannot_be_done_safely_is_refused(living, edit, options, said):
    it = living()
    if edit:
        edit(it)
    assert said in it.refusal(**options)


@pytest.mark.parametrize("living", [single, guided])
def test_site_points_to_this_procedure(living):
    assert "run `ansible-playbook quorum.kubeadm.change_endpoint`" in living().refusal(procedure="site")
