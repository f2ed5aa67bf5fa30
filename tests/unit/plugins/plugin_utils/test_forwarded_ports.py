# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forwarded ports in the plan, in its refusals, in `verify` and in `adopt`. Proxies have what the role's template makes of a plan."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding import forwarder_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.port_claims import claims
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import HAPROXY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import claimed_ports, questions

from builders import adoption
from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, plan, request
from builders.forwarded_ports import ADDRESSES, OWN, PORTS, VIP, WEB, forwarder, forwarding_already
from builders.ip_families import DUAL, IPV6_FIRST, node_ip, with_ipv6
from builders.machines import lay_out
from builders.restoration import DEAD, WORKING, restored
from builders.verification import healthy, marked


def backends(made):
    return [one["host"] for one in made["forwarding"]["ports"][0]["backends"]]


def refusal(**differs):
    try:
        plan(**differs)
    except Refused as refused:
        (problem,) = refused.problems
        return str(problem)
    return ""


def test_nothing_is_planned_or_asked_without_the_input(tmp_path):
    assert "forwarding" not in plan() and "unused_addresses" not in questions({}, "site") and forwarder_facts.read_forwarder(tmp_path) is None
    assert [claimed_ports(inputs, name) for inputs, name in (({}, "site"), (WEB, "restore"), (WEB, "reboot"), (WEB, "site"))] == [[], [], [], [80]]
    assert questions({**WEB, ADDRESSES: OWN}, "site")["unused_addresses"] == [OWN]
    assert forwarder_facts.read_forwarder(lay_out(tmp_path, {forwarder_facts.CONFIGURATION: "listen port_80\n  garbage"}))["running"] is None


@pytest.mark.parametrize("typed", [[80, 443], "80, 443", "[80, 443]", ["80", {"port": "443", "target_port": None}], '[{"port": 80}, 443]'])
def test_bare_ports(typed):
    assert [(one["port"], one["target_port"]) for one in plan(inputs={PORTS: typed})["forwarding"]["ports"]] == [(80, 80), (443, 443)]


def test_an_entry_in_text():
    made = plan(inputs={PORTS: {"port": "80", "target_port": "30080", "nodes": "w2", "health_check": "/ping", "proxy_protocol": "yes"}})
    port = {"port": 80, "target_port": 30080, "health_check": {"path": "/ping", "port": 30080}, "proxy_protocol": True}
    assert made["forwarding"]["ports"] == [{**port, "backends": [{"host": "w2", "name": "w2", "address": "198.18.64.22"}]}]
    assert made["summary"][-1].split() == f"port 80 is forwarded from {VIP} to port 30080 of w2".split()


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        (["80:30080"], "write {port: 80, target_port: 30080}"),
        ([{80: 30080}], "write {port: 80, target_port: 30080}"),
        ([65536], "write a number from 1 to 65535"),
        ([True], "has the boolean true as port"),
        ([None], "entry 1 has no port"),
        ([80, "80"], "has port 80 2 times"),
        ({"port": 80, "targetPort": 1}, "did you mean target_port?"),
        ({"port": 80, "nodePort": 1}, "did you mean target_port?"),
        ({"port": 53, "protocol": "UDP"}, "only TCP"),
        ({"port": 80, "proxy_protocol": "v2"}, "write true or false"),
        ({"port": 80, "health_check": True}, "such as /ping"),
        ({"port": 80, "health_check": "ping"}, "such as /ping"),
        ({"port": 80, "health_check": {"port": 81}}, "without a path"),
        ({"port": 80, "health_check": {"uri": "/"}}, "did you mean path?"),
        *(({"port": 80, "health_check": f"/a{letter}b"}, "percent-encode") for letter in " \n#$'\\"),
        ({"port": 80, "nodes": []}, "leave it out for all workers"),
        ({"port": 80, "nodes": "worker"}, "did you mean workers?"),
        ({"port": 80, "nodes": "198.18.64.21"}, "did you mean w1?"),
        (6443, "for the API server"),
        (16443, "for the cluster's endpoint; write another port, or first move the endpoint"),
        (30080, "write another port, with target_port: 30080"),
        ({"port": 80, "nodes": "cp1,w1"}, "would both need port 80 on cp1;"),
    ],
)
def test_wrong_ports(typed, words):
    assert words in refusal(inputs={PORTS: typed})


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        (f"{OWN}/24", "without prefix length"),
        ([OWN, "198.18.64.8"], "same IP family"),
        (VIP, "is a virtual IP of the endpoint"),
        ("198.18.64.21", "in use by w1;"),
        ("198.18.64.7", "in use by cp3;"),
        ("FD00:0::1", "in use by a gateway"),
        (OWN, "hardware address 02:42:c6:12:40:63"),
        ("198.18.64.255", "first or last address"),
        ("10.96.0.5", "of cluster_service_subnets"),
        ("203.0.113.7", "is in no network"),
    ],
)
def test_wrong_addresses(typed, words):
    found = with_ipv6()
    found["cp2"]["addresses_taken_by"] = {OWN: "02:42:c6:12:40:63"}
    found["cp3"]["interfaces"][1]["addresses"].append({"address": "198.18.64.7", "prefix": 32})
    assert words in refusal(inputs={**WEB, ADDRESSES: typed}, found=found)


def test_an_address_at_which_nodes_still_reach_the_api():
    found = living()
    found["w1"]["resolved"] = {"addresses": [OWN], "hosts_file": [OWN], "stale_copies": []}
    with pytest.raises(Refused, match=f"{OWN} still serves the API"):
        plan(inputs={**WEB, ADDRESSES: OWN}, found=found, cluster=CLUSTER)


def test_what_the_cluster_lacks():
    assert "has no virtual IP; delete it, and let your load balancer" in refusal(inputs={**WEB, "cluster_endpoint_type": "load_balancer"})
    assert "has no backend" in refusal(inputs=WEB, workers=())


def test_what_only_looks_like_a_collision():
    assert backends(plan(inputs={PORTS: [6443, 30080]}, proxies=("lb1", "lb2")))
    assert backends(plan(inputs={PORTS: 30080, "cluster_kube_proxy_config": {"mode": "nftables"}}))
    assert backends(plan(inputs=WEB, workers=CONTROL_PLANES)) == list(CONTROL_PLANES)


@pytest.mark.parametrize(
    ("address", "process", "is_refused"), [("0.0.0.0", "nginx", True), ("::", "traefik", True), (VIP, "haproxy", True), ("198.18.64.12", "nginx", False)]
)
def test_a_socket_on_a_proxy(address, process, is_refused):
    found = living()
    for host in ("cp2", "w1"):
        found[host]["listening"].append({"port": 80, "address": address, "process": process})
    assert refusal(inputs=WEB, found=found, cluster=CLUSTER).partition(";")[0] == (f"cp2: port 80 of {PORTS} is taken by {process}" if is_refused else "")


def claimed(node="cp2", service=None, **port):
    metadata = {"namespace": "ingress", "name": "door"}
    pods = [{"metadata": metadata, "spec": {"nodeName": node, "containers": [{"ports": [port]}]}}]
    return {**CLUSTER, "port_claims": claims([80], pods, [{"metadata": metadata, "spec": service or {}}])}


@pytest.mark.parametrize(
    ("cluster", "words"),
    [
        (claimed(hostPort=80), "hostPort of the pod ingress/door on the proxy cp2"),
        (claimed(service={"ports": [{"port": 1, "nodePort": 80}]}), "NodePort of the Service ingress/door"),
        (claimed(service={"ports": [{"port": 80}], "externalIPs": [VIP]}), f"has port 80 at {VIP}"),
        (claimed(service={"ports": [{"port": 80}], "externalIPs": [OWN]}), ""),
        (claimed("w1", hostPort=80), ""),
        (claimed(hostPort=80, protocol="UDP"), ""),
        (claimed(hostPort=80, hostIP="127.0.0.1"), ""),
    ],
)
def test_nat_on_a_proxy_refuses_a_new_port_and_warns_of_an_old_one(cluster, words):
    warnings = plan(inputs=WEB, found=forwarding_already(WEB), cluster=cluster)["warnings"]
    for text in (refusal(inputs=WEB, found=living(), cluster=cluster), "".join(one for one in warnings if PORTS in one)):
        assert words in text and bool(words) == bool(text)


def test_a_second_run_and_the_removal():
    inputs = {**WEB, ADDRESSES: OWN}
    found = forwarding_already(inputs)
    found["cp1"]["interfaces"][1]["addresses"].append({"address": OWN, "prefix": 32})
    found["cp2"]["addresses_taken_by"] = {OWN: "02:42:c6:12:40:0b"}
    assert plan(inputs=inputs, found=found, cluster=CLUSTER)["summary"][1:] == []
    assert plan(found=found, cluster=CLUSTER)["summary"][1:] == ["  port 80  is no longer forwarded"]


def test_recovery_is_not_refused():
    wrong = {**WEB, ADDRESSES: "198.18.64.21"}
    made = restored({**DEAD, **WORKING}, inputs=wrong)
    assert "forwarding" not in made and "This run forwards no port" in made["warnings"][0]
    assert backends(restored({**DEAD, **WORKING}, inputs=WEB)) == ["w1", "w2", "w3"]
    assert refusal(inputs=wrong, procedure="repair", found=living(), cluster=CLUSTER) == ""


def test_backends_are_members_and_hosts_that_join():
    without_w3, found = {**CLUSTER, "nodes": CLUSTER["nodes"][:-1]}, {**forwarding_already(WEB), "w1": None, "w3": living("w3")["w3"]}
    assert backends(plan(inputs=WEB, found=found, cluster=without_w3, run=("w3",))) == ["w1", "w2", "w3"]
    assert backends(plan(inputs=WEB, found=found, cluster=without_w3, run=("w2",))) == ["w1", "w2"]
    assert backends(make_plan(replace(request(inputs={PORTS: {"port": 80, "nodes": "edge"}}), all_groups={"edge": ["w3", "w1", "db"]}))) == ["w1", "w3"]


@pytest.mark.parametrize("run", [{"procedure": "remove_node", "words": {"remove": "w2"}, "said": ["remove"]}, {"procedure": "repair"}, {"run": ("cp1", "w2")}])
def test_a_run_that_cannot_apply_a_change_keeps_what_the_proxies_have(run):
    applied = {**WEB, ADDRESSES: OWN}
    found = forwarding_already(applied)
    usual = plan(inputs=applied, found=found, cluster=CLUSTER, **run)
    assert ("w2" in backends(usual)) != ("words" in run) and PORTS not in str(usual["warnings"])
    for edited in ({}, {PORTS: [80, 6443], ADDRESSES: "198.18.64.21"}, {PORTS: {**WEB[PORTS][0], "nodes": "wrokers"}}):
        made = plan(inputs=edited, found=found, cluster=CLUSTER, **run)
        assert (made["forwarding"], made["inputs"]["forwarded_addresses"]) == (usual["forwarding"], [OWN])
        assert ("does not apply" in str(made["warnings"])) != (run == {"procedure": "repair"}), "a repair prints no warnings"
    assert "forwarding" not in plan(inputs=applied, found=living(), cluster=CLUSTER, **run)


def test_a_change_waits_for_a_proxy_that_does_not_answer():
    made = plan(inputs={PORTS: [*WEB[PORTS], 443]}, found={**forwarding_already(WEB), "cp3": None}, cluster=CLUSTER, run=("cp1", "cp2", "w1"))
    assert [one["port"] for one in made["forwarding"]["ports"]] == [80] and "does not apply" in str(made["warnings"])


@pytest.mark.parametrize("networks", [DUAL, IPV6_FIRST])
def test_no_node_takes_the_address_of_the_applications_for_its_own(networks):
    inputs, found = {**WEB, **networks, ADDRESSES: "fd00::9"}, with_ipv6(cp1="fd00::9")
    found["cp1"]["forwarder"] = forwarder(plan(inputs=inputs, found=with_ipv6())["forwarding"])
    assert "fd00::11" in node_ip(plan(inputs=inputs, found=found), "cp1")


@pytest.mark.parametrize(
    ("firewall", "behind"),
    [
        ({"cluster_firewall": "ufw"}, ["81", "8080"]),
        ({"cluster_firewall": "nftables", "cluster_firewall_default": "drop"}, ["81", "8080"]),
        ({"cluster_firewall": "nftables"}, []),
        ({"cluster_firewall": "nftables", "cluster_firewall_ports": [{"port": "8000-9000/tcp", "from": ["pods"]}]}, ["8080"]),
    ],
)
def test_firewalls_let_the_ports_in_and_close_none(firewall, behind):
    made = plan(inputs={**firewall, PORTS: {"port": 80, "target_port": 81, "nodes": "w1", "health_check": {"path": "/", "port": 8080}}})
    added = {host: [(one["port"], *one["sources"]) for one in own if "forwarded" in one["purpose"]] for host, own in made["firewall"]["openings"].items()}
    assert (added["cp1"], added["w1"], added["w2"]) == ([("80", "any")], [(port, "proxies") for port in behind], [])


def status(word, *hosts):
    return lambda world: [world.found[host]["forwarder"]["running"]["80"].update(w1=word, w2=word) for host in hosts]


@pytest.mark.parametrize(
    ("change", "mark", "words"),
    [
        (status("DOWN", *CONTROL_PLANES), "!", "no node that answers at port 30080"),
        (status("DOWN", "cp2"), "✗", "cp2: reaches no node"),
        (status("DRAIN", "cp2"), "✗", "w1, w2 out of service"),
        (lambda world: world.found["cp2"]["forwarder"].update(running=None), "✗", "does not answer"),
        (lambda world: world.found["cp2"]["forwarder"].update(running={}), "✗", "does not run with its configuration"),
        (lambda world: world.found["cp2"].update(forwarder_rules=False), "✗", f"not loaded, so the API is open at {OWN}"),
        (lambda world: world.found["cp2"].pop("forwarder"), "✗", "cp2: has no forwarder"),
        (lambda world: world.found["cp1"]["interfaces"][1]["addresses"].append({"address": VIP}), "✗", "has only one of"),
        (lambda world: world.plan["forwarding"]["ports"][0]["backends"].pop(), "!", "differ from the inventory"),
        (lambda world: world.plan.pop("forwarding"), "!", "removes them from cp1"),
    ],
)
def test_verify(change, mark, words):
    world, inputs = healthy(), {**WEB, ADDRESSES: OWN}
    world.plan["forwarding"], found = plan(inputs=inputs)["forwarding"], forwarding_already(inputs)
    for host in CONTROL_PLANES:
        world.found[host].update(forwarder=found[host]["forwarder"], interfaces=found[host]["interfaces"])
    assert not marked(world) and f"at {OWN}, 80 to 2 of 3 nodes" in [check.detail for check in world.verdict()]
    change(world)
    (line,) = marked(world)
    assert line.startswith(f"{mark} Forwarded") and words in line


@pytest.mark.parametrize("own", [[], [OWN]])
def test_adopt_finds_the_inputs_again(own):
    items = [
        {"port": 80, "health_check": "/ping?a=b&c"},
        {"port": 443, "target_port": 30443, "nodes": ["cp1"], "health_check": {"path": "/healthz", "port": 30081}, "proxy_protocol": True},
    ]
    facts = adoption.captured()
    adoption.serve(facts, ["cp1"], ["cp1"], {"further_addresses": own})
    facts.found["cp1"]["forwarder"] = forwarder(plan(inputs={PORTS: items, ADDRESSES: own, "cluster_forwarded_max_connections": 50})["forwarding"])
    facts.found["cp1"]["forwarder"]["ports"][0]["backends"]["worker-two"] = adoption.ADDRESSES["worker-two"]
    description = adoption.drafted(facts)
    assert [description.get(f"forwarded_{name}") for name in ("ports", "addresses", "max_connections")] == [items, own, 50]
    assert not description.get("endpoint_second_address") and "forwarded" not in adoption.notes(description, "unmanaged")


@pytest.mark.parametrize(("verdict", "words"), [("stays", "your HAProxy also serves 80 and 443"), ("unmanaged", "site removes 80 and 443")])
def test_adopt_names_the_ports_of_the_owner(verdict, words):
    facts = adoption.captured()
    if verdict == "unmanaged":
        adoption.serve(facts, ["cp1"], ["cp1"], {})
    adoption.put(facts, "cp1", HAPROXY, facts.text("cp1", HAPROXY) + "\nlisten web\n    bind :80,:443\n    server w1 198.18.64.21\n")
    assert words in adoption.notes(adoption.drafted(facts), verdict)


@pytest.mark.parametrize(
    ("connections", "conntrack", "warns"), [(10000, {}, False), (70000, {}, True), (70000, {"min": 280000}, False), (70000, {"maxPerCore": 0}, False)]
)
def test_connections_that_could_fill_kube_proxys_table(connections, conntrack, warns):
    made = plan(inputs={**WEB, "cluster_forwarded_max_connections": connections, "cluster_kube_proxy_config": {"conntrack": conntrack}})
    assert ("conntrack: {min: " in str(made["warnings"])) == warns
