# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan and the diagnosis for hosts that came back with another address."""

import copy
import dataclasses

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import ADVERTISED, FLAGS, NODE_IP, PEER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import situation_of, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.address import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation

from builders import external_etcd as external
from builders.cluster_plan import ADDRESSES, CLUSTER, SIX, living, plan, request
from builders.ip_families import DUAL, node_ip, with_ipv6

CP1, CP2, CP3, W1 = (f"198.18.64.{number}" for number in (111, 112, 113, 121))


def files(found, flags, **record):
    found["damage"] = {"address": {"flags": flags, "without_ca_key": {}, "former": [], "restarted": False, **record}}


def moved(found=None, begun=False, **addresses):
    found = found or living()
    for host, text in addresses.items():
        old, new = found[host]["default_address"], text.split()
        found[host]["interfaces"][1]["addresses"][:1] = [{"address": one, "prefix": 24} for one in new]
        found[host] |= {"default_address": new[0], "api_ready": begun and host.startswith("cp")}
        flags = {"c": FLAGS, "w": [NODE_IP], "e": [NODE_IP, PEER]}[host[0]]
        files(found[host], {flag: [new[0] if begun else old] for flag in flags}, former=[old] if begun else [], restarted=begun)
    return found


def causes(found, cluster=None, etcd_hosts=(), limit=None, **options):
    """The plan must not refuse either."""
    asked = request(found=found, cluster=cluster or CLUSTER, procedure="verify", **options)
    variables = {**asked.variables, **dict.fromkeys(etcd_hosts, asked.variables["cp1"])}
    asked = dataclasses.replace(asked, variables=variables, etcd_hosts=etcd_hosts)
    make_plan(asked)
    return list(diagnose(of_situation(situation_of(dataclasses.replace(asked, run=frozenset(limit or asked.hosts)))[0])))


@pytest.mark.parametrize(("begun", "tasks", "hosts"), [(False, "address_files.yml", ("cp1", "cp2", "w1")), (True, "address_cluster.yml", SIX)])
def test_hosts_move_together_in_two_steps(begun, tasks, hosts):
    found = moved(begun=begun, cp1=CP1, cp2=CP2, w1=W1)
    (cause,) = causes(found)
    assert (cause.step.tasks, tuple(cause.step.hosts)) == (tasks, hosts)
    assert cause.step.arguments["shared"] == {ADDRESSES["cp1"]: CP1, ADDRESSES["cp2"]: CP2}
    with pytest.raises(Refused, match=r"changed\.\n- cp1, cp2 and w1: [^\n]*quorum.kubeadm.repair[^\n]*$"):
        plan(found=found, cluster=CLUSTER)


@pytest.mark.parametrize(
    ("has", "variables", "new"),
    [
        (f"192.0.2.5 {W1}", {"ansible_host": "192.0.2.5"}, W1),
        (f"{CP1} {W1}", {"ansible_host": W1}, W1),
        ("192.0.2.5", {"cluster_node_address": "192.0.2.5"}, "192.0.2.5"),
        ("192.0.2.5", {"ansible_host": "192.0.2.5"}, None),
        (f"{CP1} {W1}", {}, None),
        (W1, {"cluster_node_address": ADDRESSES["w1"]}, None),
        (W1, {"ip": ADDRESSES["w1"]}, None),
    ],
)
def test_only_a_certain_address_is_taken(has, variables, new):
    (cause,) = causes(moved(w1=has), hosts={"w1": variables})
    assert (cause.step and cause.step.arguments["moves"]["w1"][ADDRESSES["w1"]]) == new
    assert ("set cluster_node_address of w1" in cause.remedy) == (new is None)


@pytest.mark.parametrize(
    ("addresses", "options", "advice"),
    [
        ({"cp1": CP1, "cp2": CP2, "cp3": CP3}, {}, "On 1 of cp1, cp2 and cp3"),
        ({"cp1": ADDRESSES["cp2"], "cp2": ADDRESSES["cp1"]}, {}, "is the former address of cp"),
        ({"cp1": "192.0.2.5"}, {"hosts": {"cp1": {"cluster_node_address": "192.0.2.5"}}}, "in the network of the virtual IP"),
        ({"cp1": CP1}, {"limit": ["cp1"]}, "without --limit"),
    ],
)
def test_what_cannot_be_moved_is_advice(addresses, options, advice):
    assert {(cause.step, advice in cause.remedy) for cause in causes(moved(**addresses), **options)} == {(None, True)}


def test_the_remedy_names_the_command_that_follows():
    assert "afterwards, run `ansible-playbook quorum.kubeadm.apply`" in causes(moved(cp1=CP1))[0].remedy


def test_an_external_ca_issues_first():
    found = moved(cp1=CP1)
    names = found["cp1"]["damage"]["address"]["without_ca_key"]["/pki/apiserver.crt"] = [ADDRESSES["cp1"]]
    assert f"issue /pki/apiserver.crt for {CP1}" in causes(found)[0].remedy
    names.append(CP1)
    assert causes(found)[0].step


def test_a_virtual_ip_or_nat_is_no_cause_while_api_servers_are_down():
    found = living()
    found["cp1"]["api_ready"] = found["cp2"]["api_ready"] = False
    files(found["cp2"], {NODE_IP: [ADDRESSES["cp2"]], ADVERTISED: ["198.18.64.100"]})
    files(found["cp1"], {ADVERTISED: ["203.0.113.1"]})
    files(found["w1"], {NODE_IP: ["203.0.113.2"]})
    assert not causes(found)


def test_etcd_does_not_leave_an_interface_of_its_own():
    found = living()
    files(found["cp1"], {NODE_IP: [ADDRESSES["cp1"]], PEER: ["192.0.2.11"]})
    assert causes(found, hosts={"cp1": {"cluster_node_address": ADDRESSES["cp1"]}})[0].step is None


@pytest.mark.parametrize("second", ["fd00::21", "fd00::99"])
def test_both_families_move_and_the_firewall_forgets_them(second):
    cluster = {**copy.deepcopy(CLUSTER), **{name.removeprefix("cluster_"): value for name, value in DUAL.items()}}
    cluster["nodes"][3]["addresses"].append(second)
    found, inputs = moved(with_ipv6(living()), w1=W1), {**DUAL, "cluster_firewall": "nftables"}
    files(found["w1"], {NODE_IP: [ADDRESSES["w1"], second]})
    (cause,) = causes(found, cluster, inputs=inputs)
    assert {second: second, **cause.step.arguments["moves"]["w1"]} == {ADDRESSES["w1"]: W1, second: "fd00::21"}
    assert tuple(cause.step.hosts) == SIX
    made = plan(found=found, cluster=cluster, inputs=inputs, procedure="verify")
    assert node_ip(made, "w1") == f"{W1},fd00::21"
    assert {ADDRESSES["w1"], "fd00::99", W1} & set(made["firewall"]["peers"]["nodes"]) == {W1}
    found["w1"]["interfaces"][1]["addresses"].pop()
    assert "one address of that family" in causes(found, cluster, inputs=inputs)[0].remedy


@pytest.mark.parametrize(("kind", "name", "stored"), [("none", "", None), ("external", CP1, f"{ADDRESSES['cp1']}:6443")])
def test_a_sole_control_plane_takes_its_endpoint_along(kind, name, stored):
    inputs = {"cluster_endpoint_type": kind, "cluster_endpoint_name": name, "cluster_endpoint_address": ""}
    (cause,) = causes(moved(begun=True, cp1=CP1), {**CLUSTER, "endpoint": stored}, inputs=inputs, control_planes=("cp1",))
    assert cause.step.arguments["is_endpoint"]


def test_a_load_balancer_is_left_to_its_owner():
    (cause,) = causes(moved(cp1=CP1), inputs={"cluster_endpoint_type": "load_balancer", "cluster_endpoint_port": 16443})
    assert f"replace {ADDRESSES['cp1']} with {CP1} yourself" in cause.remedy


@pytest.mark.parametrize("begun", [False, True])
def test_a_dedicated_etcd_host_moves(begun):
    there = external.cluster_with({"endpoints": [external.url("etcd1")]}, members=[external.member("etcd1")])
    found = moved({**there["found"], "etcd1": external.etcd_host("etcd1")}, begun, etcd1=W1)
    (cause,) = causes(found, there["cluster"], ("etcd1",), inputs={"cluster_etcd_topology": "dedicated"})
    assert (cause.step.arguments["etcd_endpoints"], cause.step.arguments["nodes"]) == ([f"https://{W1}:2379"], {})
