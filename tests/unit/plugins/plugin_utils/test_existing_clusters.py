# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans for clusters that were built without this collection."""

from __future__ import annotations

import copy

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import containerd_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import api_server_names, compare
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene import proxy_problems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import questions

from builders.cluster_plan import ADDRESSES, CONTROL_PLANES, node, plan
from builders.drift import KUBELET, differing, seen
from builders.existing_clusters import CONTAINERD, CRIO, DESCRIBED, PACKAGED, by_hand
from builders.restoration import SNAPSHOT, refused, restored
from builders.samples import condition
from builders.verification import healthy

VIP = "198.18.64.10"
EXTERNAL = {"cluster_endpoint_type": "external", "cluster_endpoint_name": VIP}
BUNDLE = {"cluster_install_source": "bundle", "cluster_bundle_path": "/srv/bundle"}


@pytest.fixture(autouse=True)
def whole_bundle(monkeypatch):
    bundle = "ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.cluster_bundle"
    monkeypatch.setattr(f"{bundle}.faults", lambda *_arguments, **_named: [])
    monkeypatch.setattr(f"{bundle}.containerd_version", lambda _path: "2.3.9")


def refusal(world, **differs):
    with pytest.raises(Refused) as error:
        plan(**world | differs)
    return "\n".join(map(str, error.value.problems))


def with_cri_o(world):
    for facts in world["found"].values():
        facts |= {"cri_socket": CRIO, "containerd": {"version": None, "candidate": None}}
    for one in world["cluster"]["nodes"]:
        one["runtime"] = "cri-o://1.36.2"
    return world


# The endpoint.


@pytest.mark.parametrize("procedure", ["site", "verify", "snapshot", "renew_certificates", "reconfigure", "reboot", "etcd_defragment"])
def test_a_cluster_without_an_endpoint_keeps_kubeadms_defaults(procedure):
    made = plan(**by_hand(), procedure=procedure)
    configuration = made["kubeadm"]["cluster_configuration"]
    flags = ["encryption-provider-config", "encryption-provider-config-automatic-reload"] if procedure == "reconfigure" else []
    assert "controlPlaneEndpoint" not in configuration and configuration["apiServer"]["certSANs"] == []
    assert [flag["name"] for flag in configuration["apiServer"]["extraArgs"]] == flags
    assert set(configuration["apiServer"]) == {"certSANs", "extraArgs", *(["extraVolumes"] if flags else [])}
    assert (made["endpoint"]["host_port"], made["inputs"]["endpoint_name"]) == ("198.18.64.11:6443", "198.18.64.11")
    assert made["clients"] == {"w1": "198.18.64.11", "w2": "198.18.64.11"}
    assert made["unnamed"] == made["reporters"] == made["nodes"]["w1"]["hosts_entries"] == []
    assert made["nodes"]["w1"]["init_configuration"]["nodeRegistration"] == {"name": "w1", "criSocket": CONTAINERD, "kubeletExtraArgs": []}
    assert api_server_names(made["nodes"]["cp1"], configuration)[-2:] == ["10.96.0.1", "198.18.64.11"]


def test_a_cluster_without_an_endpoint_is_restored_at_its_address():
    world = by_hand()
    found, snapshot = world["found"] | {"cp1": node("cp1")}, SNAPSHOT | {"cluster": world["cluster"]}
    del world["hosts"]["cp1"]
    described = {key: value for key, value in world.items() if key not in ("found", "cluster")}
    made = restored(found, snapshot, **described)
    assert made["nodes"]["cp1"]["step"] == "init" and "controlPlaneEndpoint" not in made["kubeadm"]["cluster_configuration"]
    (problem,) = refused(found | {"cp1": node("cp4", hostname="cp1")}, snapshot, **described)
    assert "know only 198.18.64.11; give the machine that address" in problem


def test_no_control_plane_joins_a_cluster_without_an_endpoint():
    assert "run `ansible-playbook quorum.kubeadm.change_endpoint`" in refusal(by_hand(), control_planes=("cp1", "cp2"))


@pytest.mark.parametrize(
    ("inputs", "problem"),
    [
        ({}, "a new cluster needs an endpoint"),
        (EXTERNAL, "'198.18.64.10' is not a DNS name"),
        ({"cluster_pod_subnets": []}, "cluster_pod_subnets: is empty"),
        ({"cluster_kubeadm_config": {"certificatesDir": "/srv/pki"}}, "has certificatesDir, which is only for an existing cluster"),
    ],
)
def test_what_only_an_existing_cluster_may_have(inputs, problem):
    assert problem in refusal({"inputs": DESCRIBED | inputs})


@pytest.mark.parametrize(
    ("text", "parts"),
    [("k8s", ("k8s", 6443)), ("K8s.lab:8443", ("k8s.lab", 8443)), ("fd00::1", ("fd00::1", 6443)), ("[fd00:0::1]:443", ("fd00::1", 443)), ("", None)],
)
def test_spellings_of_an_endpoint(text, parts):
    assert split_endpoint(text) == parts


@pytest.mark.parametrize(
    ("endpoint", "name", "port"), [(VIP, VIP, None), (f"{VIP}:8443", VIP, 8443), ("api.lab.test", "api.lab.test", 6443), ("cp1", "cp1", None)]
)
def test_an_endpoint_is_not_rewritten(endpoint, name, port):
    made = plan(**by_hand(EXTERNAL | {"cluster_endpoint_name": name, "cluster_endpoint_port": port}, endpoint))
    configuration = made["kubeadm"]["cluster_configuration"]
    assert configuration["controlPlaneEndpoint"] == endpoint and name in api_server_names(made["nodes"]["cp1"], configuration)


def test_a_virtual_ip_of_ours_may_be_the_endpoints_name():
    inputs = {"cluster_endpoint_type": "vip", "cluster_endpoint_name": VIP, "cluster_endpoint_address": VIP, "cluster_endpoint_port": 8443}
    world = by_hand(inputs, f"{VIP}:8443", CONTROL_PLANES)
    made = plan(**world)
    assert made["unnamed"] == [] and made["nodes"]["w1"]["endpoint_address"] == "" and questions(inputs, "site")["resolve"] is None
    assert made["kubeadm"]["cluster_configuration"]["apiServer"]["extraArgs"][0]["name"] == "shutdown-delay-duration"
    assert "write the same address" in refusal(world, inputs=world["inputs"] | {"cluster_endpoint_address": "198.18.64.9"})
    assert "each node's own HAProxy" in refusal(world, inputs=world["inputs"] | {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": None})


@pytest.mark.parametrize(
    ("inputs", "endpoint", "advice"),
    [
        (EXTERNAL, None, "the cluster has no controlPlaneEndpoint; write none"),
        ({}, "lb:8443", "write external if someone else serves it, cluster_endpoint_name: lb and cluster_endpoint_port: 8443"),
        (EXTERNAL, "lb", "cluster_endpoint_name: lb and cluster_endpoint_port: 6443; or run `ansible-playbook quorum.kubeadm.change_endpoint`"),
        ({"cluster_endpoint_name": "lb"}, None, "cluster_endpoint_name: has no meaning with cluster_endpoint_type none"),
    ],
)
def test_another_endpoint_is_refused_with_what_to_write(inputs, endpoint, advice):
    assert advice in refusal(by_hand(inputs, endpoint), procedure="verify")


def guided():
    world = by_hand(EXTERNAL | {"cluster_endpoint_port": 8443}, f"{VIP}:8443", CONTROL_PLANES)
    for host in CONTROL_PLANES:
        world["found"][host]["listening"].append({"port": 8443, "address": "0.0.0.0", "process": "haproxy"})
    return world


def test_the_drill_finds_a_guides_proxies():
    world = guided()
    assert "no node has 198.18.64.10 as a virtual IP, with HAProxy on port 8443" in refusal(world, procedure="drill")
    world["found"]["cp2"]["interfaces"][1]["addresses"].append({"address": VIP, "prefix": 32})
    made = plan(**world, procedure="drill")
    assert made["inputs"]["endpoint_address"] == VIP and made["endpoint"]["balanced"]
    assert made["proxies"] == {host: {"address": ADDRESSES[host], "interface": "eth0"} for host in CONTROL_PLANES}
    assert plan(**world)["proxies"] == {}


def test_a_guides_haproxy_need_not_tell_its_backends():
    proxies = {"cp1": {"haproxy": {"active": True, "backends": []}, "keepalived": {"active": True}, "worth": None, "holds_vip": True}}
    assert proxy_problems(proxies, ["cp1"], None) == [] and proxy_problems(proxies, ["cp1"], 3) == ["cp1 sees 0 of 3 API servers"]


# Nodes.


def test_a_node_keeps_its_name_and_its_api_server_the_address():
    world = by_hand()
    world["found"]["w2"]["node_name"] = world["cluster"]["nodes"][-1]["name"] = "worker-two"
    world["found"]["cp1"]["interfaces"].append({"name": "eth1", "addresses": [{"address": "192.168.56.10", "prefix": 24}]})
    world["found"]["cp1"]["node_ip"] = "192.168.56.10"
    made = plan(**world)
    assert (made["nodes"]["w2"]["name"], made["nodes"]["cp1"]["address"], made["joining"]) == ("worker-two", "192.168.56.10", [])


@pytest.mark.parametrize("layout", [{}, PACKAGED])
def test_site_installs_a_new_node_and_leaves_the_others(layout):
    made = plan(**by_hand(**layout) | {"workers": ("w1", "w2", "w3")})
    old, new = made["nodes"]["w1"], made["nodes"]["w3"]
    assert (old["existing_programs"], old["existing_runtime"], new["existing_programs"], new["existing_runtime"]) == (True, CONTAINERD, False, "")
    assert new["join_configuration"]["nodeRegistration"] == {"name": "w3", "kubeletExtraArgs": [{"name": "node-ip", "value": "198.18.64.23"}]}
    assert list(made["repository_tests"]) == ["w3"] and made["package_managers"]["w1"] == ["kubelet"]


def test_packages_are_the_collections_without_kubeadm_defaults():
    assert not plan(**by_hand({"cluster_kubeadm_defaults": False}, **PACKAGED))["nodes"]["w1"]["existing_programs"]
    assert plan(**by_hand({"cluster_kubeadm_defaults": False}))["nodes"]["w1"]["existing_programs"]


def test_packages_are_upgraded_although_a_unit_overrides_theirs():
    world = by_hand({"cluster_kubeadm_defaults": False}, version="1.37.1", **PACKAGED)
    world["found"]["w1"]["kubelet"]["unit"] = "/etc/systemd/system/kubelet.service"
    assert not plan(**world, procedure="upgrade")["nodes"]["w1"]["existing_programs"]


def test_a_new_node_gets_no_second_kubelet():
    world = by_hand() | {"workers": ("w1", "w2", "w3")}
    world["found"]["w3"] = node("w3", **{name: copy.deepcopy(world["found"]["w1"][name]) for name in ("kubelet", "kubeadm", "programs")})
    assert plan(**world)["nodes"]["w3"]["existing_programs"]
    world["found"]["w3"]["kubeadm"]["version"] = "1.36.5"
    assert "w3: has /usr/local/bin/kubelet and /usr/local/bin/kubeadm, which this collection has not installed" in refusal(world)


def test_an_upgrade_replaces_programs_where_they_are():
    made = plan(**by_hand(BUNDLE, version="1.37.1"), procedure="upgrade")
    assert made["nodes"]["w1"]["existing_programs"] and made["nodes"]["w1"]["keeps_containerd"] and made["notes"].get("w1", "") == ""
    assert "each node keeps the old ones in /var/lib/quorum.kubeadm-programs" in made["summary"][1]
    assert not plan(**by_hand(version="1.37.1", **PACKAGED), procedure="upgrade")["nodes"]["w1"]["existing_programs"]


@pytest.mark.parametrize(
    ("world", "problem"),
    [
        (by_hand(version="1.37.1"), "without packages, which would be installed beside them; write cluster_install_source: bundle"),
        (by_hand(BUNDLE, version="1.37.1", **PACKAGED), "from packages, which a bundle would overwrite; write cluster_install_source: packages"),
        (with_cri_o(by_hand(BUNDLE, version="1.37.1")), "a bundle's images are loaded only into containerd"),
    ],
)
def test_an_upgrade_that_cannot_be_done_properly_is_refused(world, problem):
    assert problem in refusal(world, procedure="upgrade")


def test_an_upgrade_needs_what_it_cannot_install_in_the_owners_runtime():
    world = by_hand(version="1.37.1", **PACKAGED)
    world["found"]["w1"]["condition"] = condition("w1", missing_programs=["crictl"])
    world["found"]["w2"]["containerd"]["version"] = "1.7.27"
    said = refusal(world, procedure="upgrade")
    assert "w1: has no crictl" in said and "w2: containerd 1.7.27 does not support Kubernetes 1.37.2" in said


@pytest.mark.parametrize(("procedure", "words"), [("site", {}), ("reconfigure", {}), ("remove_node", {"remove": "w2"})])
def test_cri_o_is_left_alone(procedure, words):
    world = with_cri_o(by_hand(**PACKAGED)) | {"procedure": procedure, "words": words}
    made = plan(**world)
    assert made["nodes"]["w1"]["init_configuration"]["nodeRegistration"]["criSocket"] == CRIO and made["repository_tests"] == {}
    assert "write cluster_container_runtime: existing" in refusal(world, hosts={})


def test_the_owners_runtime_is_not_removed():
    assert "would remove the runtime of w2" in refusal(by_hand(), procedure="remove_node", words={"remove": "w2", "remove_packages": True})


def test_a_new_host_has_the_runtime_that_it_is_said_to_have():
    world = by_hand() | {"workers": ("w1", "w2", "w3")}
    world["hosts"]["w3"] = {"cluster_container_runtime": "existing"}
    assert "no running container runtime" in refusal(world)
    world["hosts"]["w3"]["cluster_kubeadm_node_config"] = {"nodeRegistration": {"criSocket": CRIO}}
    assert plan(**world)["nodes"]["w3"]["existing_runtime"] == CRIO
    del world["hosts"]["w3"]["cluster_container_runtime"]
    assert f"w3: has the criSocket {CRIO}, and would get containerd" in refusal(world)


@pytest.mark.parametrize("procedure", ["site", "verify", "reconfigure"])
def test_the_owners_encryption_and_oidc_are_described_by_their_flags(procedure):
    file = "/etc/kubernetes/enc/enc.yaml"
    server = {
        "extraArgs": [{"name": "encryption-provider-config", "value": file}, {"name": "oidc-issuer-url", "value": "https://id.example.org"}],
        "extraVolumes": [{"name": "enc", "hostPath": "/etc/kubernetes/enc", "mountPath": "/etc/kubernetes/enc", "readOnly": True}],
    }
    server["extraArgs"].append({"name": "oidc-client-id", "value": "kubernetes"})
    world = by_hand({"cluster_kubeadm_config": {"apiServer": server}})
    world["found"]["cp1"]["encryption"] = {"flag": file, "layout": None}
    made = plan(**world, procedure=procedure)
    assert made["kubeadm"]["cluster_configuration"]["apiServer"] == {"certSANs": [], **server} and not made["encryption"]["described"]


def test_the_owners_containerd_loses_nothing():
    found, findings = by_hand()["found"]["w1"], Findings()
    found["containerd"]["configuration"] = {"text": 'root = "/srv/containerd"\n', "unedited": None, "defaults": "", "shims": 3, "root": "/srv/containerd"}
    containerd_settings.check("w1", plan(**by_hand()), found, False, findings)
    assert not findings.problems


# Certificates and addons.


def kubespray():
    world = by_hand({"cluster_kubeadm_config": {"certificatesDir": "/etc/kubernetes/ssl", "dns": {"disabled": True}}})
    world["cluster"]["documents"]["cluster"] += "certificatesDir: /etc/kubernetes/ssl\n"
    for facts in world["found"].values():
        facts["kubelet"]["config"] = "/etc/kubernetes/kubelet-config.yaml"
    return world


def test_kubesprays_layout_is_verified_and_archived_but_not_reconfigured():
    assert plan(**kubespray(), procedure="verify")["kubeadm"]["cluster_configuration"]["certificatesDir"] == "/etc/kubernetes/ssl"
    assert any("restore does not support" in line for line in plan(**kubespray(), procedure="snapshot")["warnings"])
    assert "its kubelet reads /etc/kubernetes/kubelet-config.yaml" in refusal(kubespray(), procedure="reconfigure")


def test_another_certificates_directory():
    world = kubespray()
    assert "write certificatesDir: /etc/kubernetes/ssl into it" in refusal(world, inputs=DESCRIBED, procedure="verify")
    assert plan(**world)["nodes"]["w1"]["join_configuration"]["caCertPath"] == "/etc/kubernetes/ssl/ca.crt"
    world["found"]["cp1"]["certificates_dir"] = "/etc/kubernetes/ssl"
    assert "make that a link to /etc/kubernetes/ssl" in refusal(world, inputs=world["inputs"] | {"cluster_kubelet_serving_certificates": True})
    assert plan(**world)["inputs"]["snapshot_schedule"] == "hourly"


def test_a_kube_proxy_that_was_deleted_stays_away():
    world = by_hand(version="1.37.1", **PACKAGED)
    assert "skipPhases" not in plan(**world, procedure="upgrade")["nodes"]["cp1"]["upgrade_configuration"]
    world["cluster"]["addons"] = {}
    world["found"]["w1"]["listening"].append({"port": 10256, "address": "::", "process": "cilium-agent"})
    assert plan(**world, procedure="upgrade")["nodes"]["cp1"]["upgrade_configuration"]["skipPhases"] == ["addon/kube-proxy"]


def test_a_pod_network_without_a_subnet():
    world = by_hand()
    world["cluster"]["pod_subnets"] = []
    assert "write cluster_pod_subnets: []" in refusal(world)
    assert plan(**world | {"inputs": DESCRIBED | {"cluster_pod_subnets": []}})["kubeadm"]["cluster_configuration"]["networking"]["podSubnet"] == ""


@pytest.mark.parametrize(("version", "advice"), [("1.30.4", "first upgrade the cluster to 1.31 with `kubeadm upgrade`"), ("1.99.0", "that supports 1.99")])
@pytest.mark.parametrize("described", [True, False])
def test_an_unsupported_version_is_refused_with_what_to_do(version, advice, described):
    assert advice in refusal(by_hand({"cluster_kubernetes_version": version} if described else {}, version=version))


# What verify says.


def test_what_is_not_kubeadms_is_no_drift():
    world = seen()
    del world.cluster["addons"]["kube-proxy"]
    world.cluster["documents"]["kube_proxy"] = None
    world.plan["containerd"]["version"] = "9.9.9"
    for planned in world.plan["nodes"].values():
        planned["existing_runtime"] = CONTAINERD
    assert compare(world).differences == []


def test_files_that_the_kubelet_does_not_read_are_no_drift():
    world = differing(KUBELET, "maxPods: 77", "maxPods: 110")
    assert compare(world).differences
    world.found["cp1"]["kubelet"]["config"] = "/etc/kubernetes/kubelet-config.yaml"
    assert compare(world).differences == []


@pytest.mark.parametrize(("nodes", "warned"), [(["cp1"], True), (["cp1", "w1"], False)])
def test_dns_on_one_node_is_a_warning(nodes, warned):
    world = healthy()
    world.pods["dns_nodes"] = nodes
    (check,) = (check for check in world.verdict() if check.name.startswith("DNS"))
    assert (check.passed, check.warning, "runs only on cp1" in check.detail) == (True, warned, warned)


def test_pods_are_tested_without_a_subnet_and_without_dns():
    world = healthy()
    world.cluster["pod_subnets"] = []
    world.plan["inputs"]["kubeadm_config"] = {"dns": {"disabled": True}}
    for entry in world.pods["dns"]:
        entry |= {"ok": False, "error": "no such host"}
    checks = {check.name: check for check in world.verdict()}
    assert checks["Pods reach pods on other nodes"].passed and checks["Pod addresses are inside the pod network"].passed is None
    assert checks["DNS and Services work in a pod"].passed and checks["DNS and Services work in a pod"].warning
