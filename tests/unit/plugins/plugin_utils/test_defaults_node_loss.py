# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults for a lost machine and for the kubelets' certificates: on for a new cluster, by reconfigure on an existing one, and never a refusal."""

from __future__ import annotations

import copy
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import node_dns
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import DEPLOYMENT, OWN_SLICE, SERVICE, state
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.steps.node_room import require_room
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.choices import with_defaults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api, reservations, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.budget_checks import warn_of_kept_budget
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.cluster_summary import protection_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look

from builders.cluster_plan import CONTROL_PLANES, SIX, living, plan, request
from builders.node_loss_budget import CLUSTER as WITHOUT_PROXY, arguments, built, visit

CLUSTER = {**WITHOUT_PROXY, "addons": {**WITHOUT_PROXY["addons"], "kube-proxy": "registry.k8s.io/kube-proxy:v1.37.2"}}
NAMES = ("node_loss_budget", "dns_on_every_node", "pods_use_endpoint", "orderly_shutdown", "kubelet_serving_certificates")
BALANCED = {"cluster_endpoint_type": "load_balancer"}
UNNAMED = {"cluster_endpoint_address": ""}
OWN_NETWORK = {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": ["https://mirror.example.org/network.yaml"]}


def chosen(made):
    return tuple(made["inputs"][name] for name in NAMES)


def reserved(made):
    return {host for host, node in made["nodes"].items() if any(patch["path"].endswith(reservations.SUFFIX) for patch in node["patches"])}


def off(made):
    return {one["name"]: one["text"] for one in made["protections"] if not one["is_on"]}


def existing(procedure, found=None, cluster=CLUSTER, **more):
    return plan(found=found or living(), cluster=cluster, procedure=procedure, **more)


def protected():
    """The hosts and the cluster after a build with the defaults."""
    found, made = living(), plan()
    for host, node in found.items():
        visit(made, host, found)
        serves = host in CONTROL_PLANES
        node |= {"patches": [f"kubeletconfiguration{reservations.SUFFIX}"], "reserved": {"kubeReserved": {"cpu": "70m"}}, "orderly_shutdown": True}
        node |= {"kubelet_serving": {"requested": True, "required": serves, "approver": "active" * serves}, "lacks_reconciler": serves}
    documents = {
        **CLUSTER["documents"],
        "cluster": "apiServer:\n  extraArgs:\n  - {name: endpoint-reconciler-type, value: none}\n",
        "kubelet": "serverTLSBootstrap: true\n",
    }
    return found, {**CLUSTER, "documents": documents, "dns_and_api": {"dns": "current", "api": {str(OWN_SLICE): "198.18.64.10:16443"}, "pings": {}}}


@pytest.mark.parametrize(
    ("differs", "expected"),
    [
        ({}, (20, True, True, True, True)),
        ({"inputs": BALANCED}, (40, True, False, True, True)),
        ({"inputs": {"cluster_endpoint_type": "node_local", **UNNAMED}}, (20, True, False, True, True)),
        ({"inputs": {"cluster_endpoint_type": "external", **UNNAMED}}, (40, True, False, True, True)),
        ({"inputs": {"cluster_pod_network": "none"}}, (20, True, False, True, True)),
        ({"inputs": {"cluster_kubernetes_version": "1.35.8"}}, (50, True, True, True, True)),
        ({"control_planes": ("cp1",), "workers": ()}, (20, True, True, True, True)),
        ({"control_planes": ("cp1",), "workers": ("cp1",)}, (50, True, True, True, True)),
        ({"workers": CONTROL_PLANES}, (50, True, True, True, True)),
        ({"inputs": {"cluster_etcd_election_timeout": 10000}}, (40, True, True, True, True)),
        ({"inputs": {"cluster_node_loss_budget": 0, **{f"cluster_{name}": False for name in NAMES[1:]}}}, (None, False, False, False, False)),
    ],
)
def test_a_new_cluster(differs, expected):
    assert chosen(plan(**differs)) == expected


@pytest.mark.parametrize(
    ("inputs", "name"),
    [
        ({"cluster_kubeadm_config": {"controllerManager": arguments({"node-monitor-grace-period": "2m"})}}, "node_loss_budget"),
        ({"cluster_kubelet_config": {"nodeLeaseDurationSeconds": 160}}, "node_loss_budget"),
        ({"cluster_kubeadm_config": {"dns": {"disabled": True}}}, "dns_on_every_node"),
        ({"cluster_kubeadm_config": {"apiServer": arguments({"endpoint-reconciler-type": "lease"})}}, "pods_use_endpoint"),
        ({"cluster_kubelet_config": {"shutdownGracePeriod": "30s"}}, "orderly_shutdown"),
        ({"cluster_kubelet_config": {"serverTLSBootstrap": True}}, "kubelet_serving_certificates"),
        ({"cluster_kubeadm_config": {"controllerManager": arguments({"controllers": "*,-csrsigning"})}}, "kubelet_serving_certificates"),
    ],
)
def test_a_default_gives_way_to_the_owners_setting(inputs, name):
    made = plan(inputs=inputs)
    assert [one for one in NAMES if not made["inputs"][one]] == [name]


def test_the_same_value_in_the_inventory_is_refused():
    with pytest.raises(RefusedPlan) as refused:
        plan(inputs={"cluster_kubeadm_config": {"dns": {"disabled": True}}, "cluster_dns_on_every_node": True})
    assert [problem.subject for problem in refused.value.problems] == ["cluster_dns_on_every_node"]


@pytest.mark.parametrize("procedure", ["site", "verify", "reboot", "renew_certificates", "repair"])
def test_other_playbooks_keep_what_a_cluster_has(procedure):
    bare = existing(procedure)
    assert (chosen(bare), reserved(bare)) == ((None, False, False, True, False), set())
    safe = existing(procedure, *protected())
    assert (chosen(safe), reserved(safe)) == ((20, True, True, True, True), set(SIX))


def test_without_an_api_the_hosts_tell_what_the_cluster_has():
    made = existing("repair", protected()[0], None)
    assert (made["inputs"]["node_loss_budget"], made["inputs"]["pods_use_endpoint"], made["inputs"]["kubelet_serving_certificates"]) == (20, True, True)


def test_reconfigure_switches_on_all_but_the_way_to_the_api():
    made = existing("reconfigure")
    assert (chosen(made), reserved(made)) == ((20, True, False, True, True), set(SIX))


def test_reconfigure_with_a_limit_switches_nothing_on():
    made = existing("reconfigure", run=("w1",))
    assert (chosen(made), reserved(made)) == ((None, False, False, True, False), set())


def test_a_node_outside_the_inventory_keeps_the_budget_off():
    cluster = {**CLUSTER, "nodes": [*CLUSTER["nodes"], {**CLUSTER["nodes"][-1], "name": "stranger", "addresses": ["198.18.64.99"]}]}
    assert existing("reconfigure", built(0), cluster)["inputs"]["node_loss_budget"] is None
    assert "stranger" in off(existing("verify", built(0), cluster))["fast node failure detection"]


def test_a_budget_that_has_become_too_short_is_reported_and_lengthened():
    found, cluster = protected()
    made = existing("site", found, cluster, workers=SIX)
    assert made["inputs"]["node_loss_budget"] == 20
    assert "reconfigure" in off(made)["fast node failure detection"]
    longer = existing("reconfigure", found, cluster, workers=SIX)
    assert timings.flags_in(longer["kubeadm"]["cluster_configuration"]["controllerManager"])["node-monitor-grace-period"] == "48s"


@pytest.mark.parametrize("is_by_requests", [True, False])
def test_a_full_node_alone_stays_without_reservations(is_by_requests):
    found, cluster = living(), copy.deepcopy(CLUSTER)
    if is_by_requests:
        cluster["pod_demands"] = {"nodes": {"w2": {"free": {"cpu": 10, "memory": 10**15}, "static": {}, "newest": [("shop/db", {"cpu": 1500, "memory": 0})]}}}
    else:
        found["w2"]["memory_available_mb"] = 300
    assert reserved(existing("reconfigure", found, cluster)) == set(SIX) - {"w2"}
    assert "w2 would have too little" in off(existing("verify", found, cluster))["reserved resources"]


def test_a_node_that_joins_is_like_the_others():
    found, cluster = protected()
    assert "w3" in reserved(existing("site", {**found, "w3": living("w3")["w3"]}, {**cluster, "nodes": cluster["nodes"][:-1]}))
    assert reserved(existing("site", living("w3"))) == set()


def test_a_machine_that_replaces_a_node_is_like_that_node():
    cluster = {**CLUSTER, "nodes": [{**node, "reserves": node["name"] == "w2", "ready": node["name"] not in ("w2", "w3")} for node in CLUSTER["nodes"]]}
    assert reserved(existing("site", living("w2", "w3"), cluster)) == {"w2"}


def test_the_room_of_a_node_is_checked_again_at_its_visit():
    needed = existing("reconfigure")["reconfigure"]["room"]["w1"]
    assert needed["cpu"] == 140
    assert existing("reconfigure", *protected())["reconfigure"]["room"] == {}

    def api(cpu):
        node = {"metadata": {"name": "w1"}, "status": {"allocatable": {"cpu": "2", "memory": "64Gi"}}}
        spec = {"nodeName": "w1", "containers": [{"resources": {"requests": {"cpu": cpu}}}]}
        pod = {"metadata": {"namespace": "shop", "name": "db", "creationTimestamp": ""}, "spec": spec, "status": {"phase": "Running"}}
        return SimpleNamespace(pages=lambda path, _selector: [node if path.endswith("nodes") else pod])

    require_room(api("1860m"), "w1", needed)
    with pytest.raises(Refused, match="w1 has got more pods"):
        require_room(api("1861m"), "w1", needed)


def test_the_security_profile_counts_as_set():
    made = plan(inputs={"cluster_security_profile": "hardened", "cluster_kubelet_config": {"serverTLSBootstrap": True}})
    assert made["kubelet_certificates"]["requested"]


def test_dns_stays_off_without_kube_proxy_and_is_reported_when_damaged():
    assert existing("reconfigure", cluster=WITHOUT_PROXY)["inputs"]["dns_on_every_node"] is False
    found, cluster = protected()
    cluster["dns_and_api"]["dns"] = "incomplete"
    assert "quorum.kubeadm.repair" in off(existing("verify", found, cluster))["DNS on every node"]


def test_an_obstacle_in_the_cluster_keeps_dns_as_it_is():
    cluster = {**CLUSTER, "dns_and_api": {"dns": "", "api": {}, "pings": {}, "dns_obstacles": ["no room on w2"]}}
    made = existing("reconfigure", cluster=cluster)
    assert made["inputs"]["dns_on_every_node"] is False
    assert [line.endswith("no room on w2.") for line in made["summary"] if "stays off" in line] == [True]
    assert off(existing("verify", cluster=cluster))["DNS on every node"].endswith("no room on w2")


class Api:
    def __init__(self, refusal=""):
        self.refusal, self.calls = refusal, []

    def pages(self, _path):
        return []

    def within(self):
        return self

    def __call__(self, *words, **_options):
        self.calls.append(words)
        if self.refusal:
            raise KubectlError(self.refusal)


@pytest.mark.parametrize(
    ("selector", "refusal", "word"), [({}, "", ""), ({"role": "infra"}, "", "bound to certain nodes"), ({}, "denied by a policy", "denied by a policy")]
)
def test_what_speaks_against_dns_on_every_node(selector, refusal, word):
    pod = {"containers": [{"name": "coredns"}], "nodeSelector": {"kubernetes.io/os": "linux", **selector}}
    live, api = {DEPLOYMENT: {"spec": {"template": {"metadata": {"labels": {}}, "spec": pod}}}, SERVICE: {"metadata": {}, "spec": {}}}, Api(refusal)
    assert [word in text for text in node_dns.against_default(api, live, {})] == [True] * bool(word)
    assert all("--dry-run=server" in call for call in api.calls)


def test_kubelets_stay_unverified_without_the_cas_key():
    found = living()
    found["cp2"]["has_ca_key"] = False
    assert existing("reconfigure", found)["kubelet_certificates"]["requested"] is False
    assert "cp2" in off(existing("verify", found))["verified kubelets"]


def test_a_first_run_that_was_killed_goes_on_with_its_defaults():
    found, cluster = protected()
    found = {**living(*SIX[1:]), "cp1": {**found["cp1"], "kubelet_serving": {"requested": True, "required": True, "approver": ""}}}
    cluster |= {"nodes": cluster["nodes"][:1], "etcd_members": cluster["etcd_members"][:1], "dns_and_api": state({})}
    made = existing("site", found, cluster)
    assert (chosen(made), reserved(made), made["kubelet_certificates"]["required"]) == ((20, True, True, True, True), set(SIX), True)


def test_a_change_to_a_load_balancer_lists_the_api_servers():
    found, cluster = protected()
    made = existing("verify", found, {**cluster, "endpoint": "api.lab.test:6443"}, inputs=BALANCED)
    assert dns_and_api.work(made, cluster, "move_api") == {"api": "endpoint", "addresses": [f"198.18.64.1{number}" for number in "123"], "port": 6443}


@pytest.mark.parametrize(
    ("inputs", "proxies", "expected"),
    [
        (OWN_NETWORK, (), True),
        (OWN_NETWORK, ("w1", "w2"), True),
        (OWN_NETWORK, ("w1", "lb1"), False),
        ({**OWN_NETWORK, "cluster_pods_use_endpoint": True}, ("lb1", "lb2"), True),
        ({}, ("lb1", "lb2"), True),
    ],
)
def test_pods_use_separate_proxies_only_if_their_network_masquerades(inputs, proxies, expected):
    made = plan(inputs=inputs, proxies=proxies)
    assert made["inputs"]["pods_use_endpoint"] is expected
    assert "pods use the endpoint" not in off(made)


@pytest.mark.parametrize("procedure", ["change_endpoint", "reconfigure"])
@pytest.mark.parametrize(("network", "expected"), [(OWN_NETWORK, False), ({}, True)])
@pytest.mark.parametrize(
    ("endpoint", "proxies"), [({}, ("lb1", "lb2")), ({"cluster_endpoint_type": "external", "cluster_endpoint_name": "198.18.64.30", **UNNAMED}, ())]
)
def test_pods_follow_the_endpoint_off_the_nodes_only_if_their_network_masquerades(procedure, network, expected, endpoint, proxies):
    found, cluster = protected()
    made = request(found=found, cluster=cluster, procedure=procedure, inputs=network | endpoint, proxies=proxies)
    assert with_defaults(look(made, read_inputs(made.variables))).inputs.pods_use_endpoint is expected


def test_a_change_to_a_load_balancer_warns_of_the_short_budget():
    found, cluster = protected()
    made = request(found=found, cluster=cluster, procedure="change_endpoint", inputs=BALANCED)
    (warning,) = warn_of_kept_budget(with_defaults(look(made, read_inputs(made.variables))))
    assert "20 s" in warning


def test_a_new_cluster_has_one_thing_left_to_do():
    made = plan()
    assert list(off(made)) == ["backup off the control planes"]
    lines = protection_lines(made, in_full=True)
    assert (lines[0], lines[-2], len(lines)) == ("It is protected by:", "One thing is left to do:", len(made["protections"]) + 2)
    assert protection_lines(made, in_full=False) == lines[-2:]


def test_what_an_existing_cluster_lacks_is_named_with_what_turns_it_on():
    lacking = off(existing("verify"))
    for name in ("fast node failure detection", "DNS on every node", "reserved resources", "verified kubelets"):
        assert lacking[name].endswith("run `ansible-playbook quorum.kubeadm.reconfigure`")
    assert lacking["orderly shutdown"].endswith("run `ansible-playbook quorum.kubeadm.apply`")
    assert "cluster_pods_use_endpoint: true" in lacking["pods use the endpoint"]
    assert "remove cluster_dns_on_every_node" in off(existing("verify", inputs={"cluster_dns_on_every_node": False}))["DNS on every node"]
