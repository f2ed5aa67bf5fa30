# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that was built by hand, as it was captured and with changes, and the description that adopt makes of it."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import CREDENTIALS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall, hosts_file, node_settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import settings_files as paths
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import OWN_SLICE
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import registries
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import drift, structure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_documents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import discovery, hand_edits, inventory_files, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import description as steps
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import RefusedAdoption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import containerd_config

from builders.adoption import ADDRESSES, KEY, VIP, captured, drafted, notes, planner, put, serve, store
from builders.timings import configured
from builders.uploads import RECIPIENT, S3

API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml"
PEM = "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"


@pytest.fixture
def facts():
    return captured()


def add_host(facts, host, address, like):
    """A copy of a host at another address."""
    for table in (facts.found, facts.files, facts.connections):
        table[host] = json.loads(json.dumps(table[like]).replace(ADDRESSES[like], address).replace(f'"{like}"', f'"{host}"'))


def add_control_plane(facts, host, address):
    add_host(facts, host, address, "cp1")
    facts.cluster["nodes"].append({**facts.cluster["nodes"][0], "name": host, "addresses": [address]})


def silence(facts, host):
    del facts.found[host], facts.files[host]
    facts.silent[host] = "ssh: connect to host x port 22: No route to host"


def refusal(function, *arguments):
    with pytest.raises(RefusedAdoption) as refused:
        function(*arguments)
    return str(refused.value)


def test_only_what_differs_from_the_defaults_is_described(facts):
    description = drafted(facts)
    assert description.groups == {"control_planes": ["cp1"], "workers": ["w1", "worker-two"], "proxies": []}
    kubelet = description.shared.pop("kubelet_config")
    assert set(kubelet) == {"resolvConf", "evictionHard", "failCgroupV1", "localStorageCapacityIsolation"}
    assert description.shared == {
        "endpoint_type": "none",
        "kubernetes_version": "1.37.2",
        "cgroup_driver": "cgroupfs",
        "pod_network": "none",
        "kubeadm_defaults": True,
        "kube_proxy_config": {"conntrack": {"maxPerCore": 0}},
        "swap": "keep",
    }
    assert description.hosts == {host: {"container_runtime": "existing"} for host in ADDRESSES}
    assert "pod network : podnet" in notes(description, "stays")
    assert notes(description, "unmanaged") == ""


# Finding the nodes.


def only(facts, **hosts):
    """The hosts of a run, each with the captured host that it is."""
    return replace(facts, connections={host: {} for host in hosts}, found={host: facts.found[like] for host, like in hosts.items() if like}, files={})


@pytest.mark.parametrize(
    ("given", "listed", "added"),
    [
        ("cp1.example.org", True, {"w1": "198.18.64.21", "worker-two": "198.18.64.22"}),
        ("cp1", True, {"w1": "w1", "worker-two": "worker-two"}),
        ("198.18.64.11", True, ADDRESSES),
        ("198.18.64.11", False, {"w1": "198.18.64.21", "worker-two": "198.18.64.22"}),
        # The name is taken by another machine.
        ("w1", False, {"198.18.64.21": "198.18.64.21", "worker-two": "198.18.64.22"}),
    ],
)
def test_the_other_nodes_are_added(facts, given, listed, added):
    hosts = discovery.further_hosts(only(facts, **{given: "cp1"}), [given] if listed else [])
    assert {host["name"]: host["address"] for host in hosts} == added


def test_what_a_kubelet_calls_its_address_has_to_be_one(facts):
    facts.cluster["nodes"][1]["addresses"] = ["not an address", "198.18.64.21"]
    facts.cluster["nodes"][2]["addresses"] = ["not an address"]
    assert [host["address"] for host in discovery.further_hosts(only(facts, first="cp1"), [])] == ["198.18.64.21", "worker-two"]


def test_hosts_of_an_inventory_keep_their_names(facts):
    given = only(facts, master="cp1", big="worker-two", **{"w1.example.org": None})
    assert discovery.further_hosts(given, []) == []
    assert discovery.nodes(given).groups == {"control_planes": ["master"], "workers": ["big", "w1.example.org"], "proxies": []}


def test_an_empty_group_is_written_so_that_ansible_does_not_warn_of_its_pattern(facts):
    assert inventory_files.render(facts, drafted(facts))[0]["hosts.yml"].endswith("\nproxies:\n  hosts:\n")


def test_a_node_that_does_not_answer_stays_in_the_inventory(facts):
    silence(facts, "w1")
    description = drafted(facts)
    assert "no answer w1: in the inventory without its own settings (port 22: No route to host)" in notes(description, "unmanaged")
    text = inventory_files.render(facts, description)[0]["hosts.yml"]
    assert (
        "# Did not answer, so its own settings are not described.\n    w1:\n      ansible_host: 198.18.64.21\n      cluster_container_runtime: existing" in text
    )


def test_a_host_of_no_cluster_is_left_out(facts):
    add_host(facts, "db", "198.18.64.40", "w1")
    facts.found["db"].update(state="clean", ca_hash=None, node_name=None)
    description = drafted(facts)
    assert "db" not in description.all_hosts and "other hosts db: not part of this cluster" in notes(description, "stays")


def test_another_machine_at_the_address_of_a_node_is_refused(facts):
    facts.found["w1"]["ca_hash"] = "sha256:another"
    assert "w1: the machine at this node's address is not that node" in refusal(steps.draft, facts)


@pytest.mark.parametrize(
    ("change", "said"),
    [
        (lambda facts: facts.cluster.update(version="1.30.4"), "Kubernetes 1.30.4: cannot be managed yet"),
        (lambda facts: facts.cluster.update(version="1.99.0"), "use a later release"),
        (lambda facts: facts.cluster["documents"].update(cluster=None), "no readable ConfigMap kubeadm-config"),
        (lambda facts: facts.cluster.update(reachable=False, reason="Unauthorized"), "cannot be read: Unauthorized"),
        (lambda facts: facts.found["cp1"].update(api_ready=False, api_problem="certificate has expired"), "kubeadm certs renew all"),
        (lambda facts: facts.found["w1"].update(state="control_plane", ca_hash="sha256:another"), "cp1 and w1: are control planes of different clusters"),
        (lambda facts: silence(facts, "cp1"), "w1: is a worker; name a control plane"),
    ],
)
def test_what_cannot_be_understood_is_refused(facts, change, said):
    change(facts)
    assert said in refusal(discovery.check, facts)


# The endpoint.


@pytest.mark.parametrize(
    ("stored", "name", "port"),
    [("api.example.org", "api.example.org", None), (f"{VIP}:8443", VIP, 8443), ("198.18.64.11:6443", "198.18.64.11", None)],
)
def test_an_endpoint_of_somebody_else(facts, stored, name, port):
    store(facts, controlPlaneEndpoint=stored)
    description = drafted(facts)
    assert [description.shared.get(f"endpoint_{part}") for part in ("type", "name", "port")] == ["external", name, port]
    assert ("is the control plane cp1 itself" in notes(description, "stays")) == (name == ADDRESSES["cp1"])


@pytest.mark.parametrize(
    ("files", "process", "said"),
    [
        ({paths.KEEPALIVED: f"virtual_ipaddress {{\n  {VIP}/24\n}}"}, "haproxy", "keepalived (service) and HAProxy (service)"),
        (
            {"/etc/kubernetes/manifests/a.yaml": "  - image: haproxy:2.8", "/etc/kubernetes/manifests/b.yaml": "  - image: osixia/keepalived:2"},
            "haproxy",
            "keepalived (static pod) and HAProxy (static pod)",
        ),
        ({"/etc/kubernetes/manifests/kube-vip.yaml": "    image: ghcr.io/kube-vip/kube-vip:v1.0.0"}, None, "kube-vip (static pod)"),
    ],
)
def test_who_serves_it_is_recognised(facts, files, process, said):
    store(facts, controlPlaneEndpoint=f"{VIP}:8443")
    facts.found["cp1"]["listening"].append({"port": 8443, "address": "0.0.0.0", "process": process})
    for path, text in files.items():
        put(facts, "cp1", path, text)
    description = drafted(facts)
    assert f"endpoint cp1: {said}\n" in notes(description, "stays")
    assert description.get("balancer_test") == ("fail" if process else "skip")


def of_endpoint(description):
    return {name: value for name, value in description.shared.items() if name.startswith(("endpoint", "proxy", "vrrp", "statistics", "failover"))}


def test_a_virtual_ip_with_the_defaults_keeps_the_order_of_its_control_planes(facts):
    add_control_plane(facts, "cp2", "198.18.64.12")
    serve(facts, ["cp2", "cp1"], ["cp2", "cp1"], {})
    description = drafted(facts)
    assert of_endpoint(description) == {"endpoint_name": "api.lab.test", "endpoint_address": VIP, "statistics_password": "secret"}
    assert (description.groups["control_planes"], description.groups["proxies"]) == (["cp2", "cp1"], [])
    assert description.hosts["cp1"] == {"container_runtime": "existing"}


@pytest.mark.parametrize("order", [["cp1", "cp2"], ["cp2", "cp1"]])
def test_a_proxy_that_was_named_by_its_address_counts_once(facts, order):
    add_control_plane(facts, "cp2", "198.18.64.12")
    serve(facts, order, order, {})
    twice = {table: {ADDRESSES["cp1"]: getattr(facts, table)["cp1"], **getattr(facts, table)} for table in ("connections", "found", "files")}
    description = drafted(discovery.each_machine_once(replace(facts, **twice)))
    assert (description.groups["control_planes"], description.groups["proxies"]) == (order, [])


def test_the_settings_of_a_virtual_ip_are_read_back(facts):
    timings = {"maxconn": 400, "check_interval": 500, "check_timeout": 300, "dead_interval": 2000, "dead_timeout": 400, "dead_fall": 3, "connect_timeout": 250}
    login = {"statistics_user": "operator", "statistics_password": "a \"b\" #c '{{ d }}'"}
    given = {**timings, **login, "port": 7443, "statistics_address": "127.0.0.1"}
    serve(facts, ["cp1"], ["cp1"], {"router_id": 51, "advert_interval": 500}, **{f"haproxy_{name}": value for name, value in given.items()})
    description = drafted(facts)
    assert description.shared.pop("failover_budget") > 1
    assert of_endpoint(description) == {
        **{"endpoint_name": "api.lab.test", "endpoint_address": VIP, "endpoint_port": 7443, "vrrp_router_id": 51, "vrrp_advert_interval": 500},
        **{f"proxy_{name}": value for name, value in timings.items()},
        **login,
    }
    assert description.hosts["cp1"]["statistics_address"] == "127.0.0.1"


def serve_by_separate_proxies(facts):
    for host, address in (("lb1", "198.18.64.31"), ("lb2", "198.18.64.32")):
        add_host(facts, host, address, "w1")
        facts.found[host].update(state="clean", ca_hash=None, node_name=None, interfaces=[{"name": "eth0", "addresses": [{"address": address, "prefix": 24}]}])
    serve(facts, ["lb2", "lb1"], ["cp1"], {})
    put(facts, "cp1", paths.HEALTH_REPORTER, configured("health_reporter", "api-health.service.j2", health_reporter_address=ADDRESSES["cp1"]))


@pytest.mark.parametrize(
    ("endpoint", "is_written"),
    [
        (serve_by_separate_proxies, True),
        (lambda facts: store(facts, controlPlaneEndpoint=f"{VIP}:16443"), True),
        (lambda facts: serve(facts, ["cp1"], ["cp1"], {}), False),
    ],
    ids=["separate proxies", "external", "on the control planes"],
)
def test_pods_that_use_the_endpoint_keep_it(facts, endpoint, is_written):
    endpoint(facts)
    assert "pods_use_endpoint" not in drafted(facts).shared
    store(facts, apiServer={"extraArgs": [{"name": "endpoint-reconciler-type", "value": "none"}]})
    facts.cluster["dns_and_api"] = {"dns": "", "api": {str(OWN_SLICE): f"{VIP}:16443"}, "pings": {}}
    description = drafted(facts)
    assert steps.checked_plan(facts, description, planner)["inputs"]["pods_use_endpoint"]
    assert ("pods_use_endpoint" in description.shared) == is_written


def test_proxies_of_their_own_have_to_be_named(facts):
    serve_by_separate_proxies(facts)
    assert drafted(facts).groups["proxies"] == ["lb2", "lb1"]
    for host, said in (("lb2", "198.18.64.32: is a proxy beside lb1"), ("lb1", "is served by proxies on hosts of their own")):
        del facts.connections[host], facts.found[host], facts.files[host]
        assert said in refusal(steps.draft, facts)


def test_a_reporter_at_all_addresses_is_for_a_load_balancer(facts):
    facts.cluster["endpoint"] = "api.example.org:6443"
    put(facts, "cp1", paths.HEALTH_REPORTER, configured("health_reporter", "api-health.service.j2", health_reporter_address="0.0.0.0"))
    inputs = drafted(facts).shared
    assert (inputs["endpoint_type"], inputs.get("balancer_check")) == ("external", None)


def test_node_local(facts):
    serve(facts, list(ADDRESSES), ["cp1"], haproxy_address="127.0.0.1", haproxy_check_interval=1000, haproxy_dead_interval=1000)
    assert of_endpoint(drafted(facts)) == {"endpoint_type": "node_local", "endpoint_name": "api.lab.test", "statistics_password": "secret"}


def test_load_balancer(facts):
    store(facts, controlPlaneEndpoint="api.lab.test:6443")
    for host, address in ADDRESSES.items():
        put(facts, host, paths.HOSTS, hosts_file.render("", "endpoint", [hosts_file.Entry("api.lab.test", address if host == "cp1" else "198.18.64.30")]))
    assert of_endpoint(drafted(facts)) == {"endpoint_type": "load_balancer", "endpoint_name": "api.lab.test", "endpoint_address": "198.18.64.30"}


# kubeadm's documents.


def test_what_the_collection_has_rendered_is_rendered_again():
    facts = captured()
    store(facts, controlPlaneEndpoint="api.lab.test:6443")
    original = steps.draft(facts)
    keys = [{"name": "one", "secret": KEY}]
    own = {"scheduler": {"extraArgs": [{"name": "v", "value": "2"}]}, "certificateValidityPeriod": "720h0m0s"}
    original.set(
        kubeadm_defaults=False, security_profile="hardened", encryption_keys=keys, extra_sans=["a.test"], etcd_election_timeout=500, kubeadm_config=own
    )
    original.set(kubelet_serving_certificates=False)
    situation = original.situation(facts)
    configuration = kubeadm_documents.cluster_configuration(situation)

    facts = captured()
    store(facts, **configuration)
    put(facts, "cp1", API_SERVER, yaml.safe_dump({"command": [f"--{flag['name']}={flag['value']}" for flag in configuration["apiServer"]["extraArgs"]]}))
    for file in [*api_server_files.files(situation.inputs), *encryption.files(encryption.described(situation), keys)]:
        put(facts, "cp1", file["path"], file["content"])
    for found in facts.found.values():
        found["kubelet"]["has_node_ip"] = True
    description = drafted(facts)
    again = description.situation(facts)
    assert structure.by_name(kubeadm_documents.cluster_configuration(again)) == structure.by_name(configuration)
    assert api_server_files.files(again.inputs) == api_server_files.files(situation.inputs)
    assert [description.shared.get(name) for name in ("encryption_keys", "extra_sans", "etcd_election_timeout")] == [keys, ["a.test"], 500]
    assert {"kubeadm_defaults", "audit_policy"}.isdisjoint(description.shared)
    assert "shutdown" not in json.dumps(description.shared) and "extraVolumes" not in json.dumps(description.shared)


def test_a_field_that_no_input_takes_is_named_and_the_others_stay(facts):
    flags = [{"name": name, "value": "1"} for name in ("v", "no-such-flag-at-all", "audit-log-maxage")]
    store(facts, apiServer={"extraArgs": flags}, etcd={"local": {"dataDir": "/data/etcd"}}, certificatesDir="/etc/kubernetes/ssl")
    description = drafted(facts)
    assert description.shared["kubeadm_config"] == {"apiServer": {"extraArgs": [flags[0], flags[2]]}, "certificatesDir": "/etc/kubernetes/ssl"}
    assert "no-such-flag-at-all" in notes(description, "unmanaged") and "etcd.local.dataDir" in notes(description, "unmanaged")
    assert "restore : does not support a cluster whose certificatesDir is /etc/kubernetes/ssl" in notes(description, "unmanaged")


def test_what_cannot_be_managed_yet_is_named(facts):
    put(facts, "w1", paths.KUBESPRAY, "KUBELET_ARGS=")
    facts.found["w1"]["kubelet"]["config"] = "/etc/kubernetes/kubelet-config.yaml"
    said = notes(drafted(replace(facts, without_ca_key=frozenset(ADDRESSES))), "unmanaged")
    assert [line.partition(":")[0] for line in said.splitlines()] == ["cluster CA cp1", "Kubespray w1"]


def test_an_external_etcd_is_described_and_stays_with_its_operator(facts):
    external = {"endpoints": ["https://198.18.64.11:2379"], "caFile": "/etc/ssl/etcd/ssl/ca.pem"}
    store(facts, etcd={"external": {**external, "httpEndpoints": external["endpoints"]}})
    description = drafted(facts)
    assert (description.get("etcd_topology"), description.get("kubeadm_config")["etcd"]) == ("external", {"external": external})
    assert "its operator upgrades" in notes(description, "stays")


def test_no_kube_proxy_cri_o_and_a_control_plane_that_runs_pods(facts):
    del facts.cluster["addons"]["kube-proxy"]
    store(facts, proxy={"disabled": True})
    facts.cluster["nodes"][0].update(taints=[], runtime="cri-o://1.37.0")
    description = drafted(facts)
    assert description.shared["kubeadm_config"] == {"proxy": {"disabled": True}} and "kube_proxy_config" not in description.shared
    assert "container runtime cp1: cri-o 1.37.0" in notes(description, "stays")
    assert "cp1" in description.groups["workers"]


# Hand edits.


def refined(facts, *edited):
    """`edited`: a host, a path, what kubeadm would write, and what is there."""
    description = drafted(facts)
    answers = {host: {"kubeadm": "1.37.2", "problem": None, "files": []} for host in facts.found}
    for host, path, wanted, there in edited:
        answers[host]["files"].append({"path": path, "wanted": wanted, "there": there})
    steps.refine(facts, description, drift.Seen(steps.checked_plan(facts, description, planner), facts.cluster, facts.found, answers))
    steps.checked_plan(facts, description, planner)
    return description


def with_flags(facts, *flags):
    return facts.text("cp1", API_SERVER).replace("    - kube-apiserver\n", "".join(f"    - {word}\n" for word in ("kube-apiserver", *flags)))


def test_flags_and_fields_of_a_manifest(facts):
    there = with_flags(facts, "--oidc-client-id=kubernetes").replace("cpu: 250m", "cpu: 500m")
    description = refined(facts, ("cp1", API_SERVER, with_flags(facts), there))
    assert description.shared["kubeadm_config"] == {"apiServer": {"extraArgs": [{"name": "oidc-client-id", "value": "kubernetes"}]}}
    assert "cpu: 500m" in description.patches["kube-apiserver-kept+strategic.yaml"]


def test_a_flag_that_only_the_config_map_has_is_left_out(facts):
    store(facts, apiServer={"extraArgs": [{"name": "v", "value": "4"}]})
    assert "kubeadm_config" not in refined(facts, ("cp1", API_SERVER, with_flags(facts, "--v=4"), with_flags(facts))).shared


def test_a_flag_that_differs_between_control_planes_is_named(facts):
    store(facts, controlPlaneEndpoint="api.example.org")
    add_control_plane(facts, "cp2", "198.18.64.12")
    description = refined(facts, *((host, API_SERVER, with_flags(facts), with_flags(facts, f"--v={host[-1]}")) for host in ("cp1", "cp2")))
    assert "kubeadm_config" not in description.shared
    assert "setting cp1,cp2: kube-apiserver has the flag --v, which the inventory cannot hold; its value differs" in notes(description, "unmanaged")


@pytest.mark.parametrize("hosts", [["w1"], list(ADDRESSES)])
def test_a_kubelet_field_belongs_to_its_hosts(facts, hosts):
    stored = facts.cluster["documents"]["kubelet"]
    description = refined(facts, *((host, "/var/lib/kubelet/config.yaml", stored, f"{stored}maxPods: 77\n") for host in hosts))
    assert [host for host in ADDRESSES if description.get("kubelet_config", host).get("maxPods") == 77] == hosts
    assert "resolvConf" in description.get("kubelet_config", "w1")
    assert ("maxPods" in description.shared["kubelet_config"]) == (len(hosts) > 1)


def test_the_fields_of_an_only_node_are_not_given_to_new_ones(facts):
    for host in ("w1", "worker-two"):
        silence(facts, host)
    stored = facts.cluster["documents"]["kubelet"]
    description = refined(facts, ("cp1", "/var/lib/kubelet/config.yaml", stored, f"{stored}providerID: aws:///a/i-1\n"))
    assert "providerID" in description.hosts["cp1"]["kubelet_config"] and "providerID" not in description.shared["kubelet_config"]


@pytest.mark.parametrize("labels", [{"node.kubernetes.io/instance-type": "small"}, {}], ids=["initialised", "never initialised"])
def test_the_kubelets_cloud_flags(facts, labels):
    for node in facts.cluster["nodes"]:
        node["labels"] |= labels
    flags = {host: f'KUBELET_KUBEADM_ARGS="--cloud-provider=external --provider-id=lab:///{host}"' for host in ADDRESSES}
    description = refined(facts, *((host, "/var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS=""', text) for host, text in flags.items()))
    assert description.get("cloud_controller") == ("external" if labels else "")
    assert ("cloud-provider" in str(description.get("kubeadm_node_config"))) == (not labels)
    for host, node in steps.checked_plan(facts, description, planner)["nodes"].items():
        planned = {flag["name"]: flag["value"] for flag in node["join_configuration"]["nodeRegistration"]["kubeletExtraArgs"]}
        assert (planned["cloud-provider"], planned["provider-id"], description.get("provider_id", host)) == ("external", *[f"lab:///{host}"] * 2)


def test_files_that_flags_name(facts):
    named = {"encryption-provider-config": "/etc/enc.yaml", "audit-policy-file": "/etc/audit.yaml", "oidc-ca-file": "/etc/kubernetes/pki/oidc.crt"}
    store(facts, apiServer={"extraArgs": [{"name": name, "value": path} for name, path in {**named, "token-auth-file": "/etc/gone.csv"}.items()]})
    put(facts, "cp1", "/etc/enc.yaml", KEY)
    put(facts, "cp1", "/etc/audit.yaml", "rules: []\n", "0644")
    description = drafted(facts)
    hand_edits.describe_files(facts, description)
    assert description.shared["files"] == [
        {"path": "/etc/enc.yaml", "content": KEY, "secret": True},
        {"path": "/etc/audit.yaml", "content": "rules: []\n", "mode": "0644"},
    ]
    assert "/etc/kubernetes/pki/oidc.crt, among" in notes(description, "stays") and "/etc/gone.csv" in notes(description, "stays")


# What the collection has written on the machines.


def test_containerd_of_the_collection(facts):
    fields = {"root": "/data/containerd"}
    mirrors = [{"registry": "docker.io", "endpoints": [{"url": "https://mirror.test", "skip_verify": True, "ca": PEM, "username": "u", "password": "p:w"}]}]
    given = {"containerd_sandbox_image": "registry.k8s.io/pause:3.10.2", "containerd_restrict_oom_score_adj": True, "containerd_node": facts.found["w1"]}
    facts.found["w1"]["containerd"]["imports"] = True
    facts.found["w1"]["containerd"]["configuration"]["text"] = containerd_config.with_fields(configured("containerd", "config_v3.toml.j2", **given), fields)
    put(facts, "w1", paths.CONTAINERD_UNIT, configured("containerd", "containerd.service.j2"))
    proxy = {"containerd_http_proxy": "http://u:p@proxy.test:3128", "containerd_no_proxy": ["localhost", "10.96.0.0/12", ".corp.test"]}
    put(facts, "w1", paths.HTTP_PROXY, configured("containerd", "proxy.env.j2", **proxy))
    for file in registries.files_of(mirrors[0]):
        put(facts, "w1", file.path, file.content)
    description = drafted(facts)
    assert description.hosts["w1"] == {"containerd_config": fields}
    names = ("containerd_source", "restrict_oom_score_adj", "registry_mirrors", "http_proxy", "https_proxy", "no_proxy")
    assert [description.shared.get(name) for name in names] == ["bundle", True, mirrors, proxy["containerd_http_proxy"], None, [".corp.test"]]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("/etc/apt/sources.list.d/k.list", "# deb https://old.test/v1.37/deb/ /\ndeb [signed-by=/k.gpg] https://mirror.test/k8s/v1.37/deb/ /\n"),
        ("/etc/yum.repos.d/k.repo", "[kubernetes]\nbaseurl=https://mirror.test/k8s/v1.37/rpm/\n"),
    ],
)
def test_a_mirror_of_the_packages(facts, path, text):
    put(facts, "cp1", "/etc/apt/sources.list.d/a.list", "deb https://other.test/tools/deb/ /\n")
    put(facts, "cp1", path, text)
    assert drafted(facts).shared["repository_url"] == "https://mirror.test/k8s/v{minor}"


@pytest.mark.parametrize(
    "files",
    [
        {"yum.repos.d/k.repo": "[a]\nusername = other\n[kubernetes]\nbaseurl = https://mirror.test/v1.37/rpm/\npassword = a/b\nusername = ci\n"},
        {
            "apt/sources.list.d/kubernetes.sources": "URIs: https://mirror.test/v1.37/deb/\n",
            "apt/auth.conf.d/quorum-kubeadm-containerd.conf": "machine https://mirror.test/docker/ login other\n",
            "apt/auth.conf.d/quorum-kubeadm-kubernetes.conf": "machine https://mirror.test/v1.37/deb/ login ci password a/b\n",
        },
    ],
)
def test_a_mirror_keeps_its_login(facts, files):
    for path, text in files.items():
        put(facts, "cp1", f"/etc/{path}", text)
    assert drafted(facts).shared["repository_url"] == "https://ci:a%2Fb@mirror.test/v{minor}"


@pytest.mark.parametrize("digest", ["", "@sha256:" + "0" * 64])
@pytest.mark.parametrize("registry", ["example.org/calico", "example.org:5000/mirror", "quay.io/example", "quay.io/calico", "docker.io/calico", "calico"])
def test_calico_keeps_its_mirror(facts, registry, digest):
    for host in ADDRESSES:
        put(facts, host, paths.MODULES, node_settings.modules_file("overlay br_netfilter nf_conntrack xt_conntrack xt_comment ip_set xt_set".split()))
    facts.cluster["addons"]["calico-node"] = f"{registry}/node:v3.33.0{digest}"
    facts.cluster["calico_pools"] = [{"name": "default-ipv4-ippool", "cidr": "10.244.0.0/16", "ipip": "Always", "vxlan": "Never"}]
    shared = drafted(facts).shared
    assert (shared["calico_version"], shared.get("calico_image_registry")) == ("3.33.0", registry if "example" in registry else None)


def test_kernel_settings_calico_and_snapshots(facts):
    modules = "overlay br_netfilter rbd nf_conntrack xt_conntrack xt_comment xt_statistic ip_set xt_set ipip".split()
    for host in ADDRESSES:
        put(facts, host, paths.MODULES, node_settings.modules_file(modules))
        put(
            facts, host, paths.SYSCTLS, node_settings.sysctl_file({"net.ipv4.ip_forward": "1", "net.bridge.bridge-nf-call-iptables": "1", "vm.swappiness": "5"})
        )
    for path, kind in ((paths.SNAPSHOT_TIMER, "timer"), (paths.SNAPSHOT_SERVICE, "service")):
        put(facts, "cp1", path, configured("etcd_snapshots", f"etcd-snapshots.{kind}.j2", etcd_snapshots_schedule="daily", etcd_snapshots_keep=3, role_path=""))
    facts.cluster["addons"]["calico-node"] = "quay.io/calico/node:v3.33.0"
    facts.cluster["calico_pools"] = [{"name": "default-ipv4-ippool", "cidr": "10.244.0.0/16", "ipip": "Always", "vxlan": "Never"}]
    names = ("kernel_modules", "sysctls", "pod_network", "calico_version", "calico_encapsulation", "snapshot_schedule", "snapshot_keep")
    shared = drafted(facts).shared
    assert [shared.get(name) for name in names] == [modules[:3], {"vm.swappiness": "5"}, None, "3.33.0", "ipip", "daily", 3]
    uploads = {"destination": "s3://backups", "keep": 5, "recipients": [RECIPIENT], "s3": {**S3, "env_auth": False}}
    put(facts, "cp1", paths.UPLOAD_SETTINGS, json.dumps(uploads))
    shared = drafted(facts).shared
    assert (shared["snapshot_destination"], shared["snapshot_s3"]) == ("s3://backups", S3)
    assert all(map(inventory_files.SECRET_NAME.fullmatch, CREDENTIALS))


def test_the_networks_of_metrics_follow_the_nodes_again(facts):
    put(facts, "w1", paths.METRICS_NETWORKS, configured("metrics", "networks.j2", metrics_networks=["192.0.2.40", *ADDRESSES.values()]))
    assert drafted(facts).shared["metrics_networks"] == ["192.0.2.40", "nodes"]


@pytest.mark.parametrize("kind", ["nftables", "firewalld"])
def test_firewall_ports(facts, kind):
    openings = [
        {"purpose": "kubelet", "protocol": "tcp", "port": "10250", "sources": ["192.0.2.1"]},
        {"purpose": "cluster_firewall_ports", "protocol": "tcp", "port": "30000-32767", "sources": ["any"]},
        {"purpose": "cluster_firewall_ports", "protocol": "udp", "port": "8472", "sources": ["192.0.2.0/24", "2001:db8::1"]},
    ]
    wanted = firewall.Wanted(openings, {}, closes=True)
    for path, text in ({firewall.RULES: firewall.nftables(wanted)} if kind == "nftables" else firewall.firewalld(wanted)).items():
        put(facts, "w1", path, text)
    facts.found["w1"]["firewall"] = [kind]
    description = drafted(facts)
    assert (description.get("firewall"), description.get("firewall_default")) == (kind, "drop" if kind == "nftables" else "accept")
    assert description.hosts["w1"]["firewall_ports"] == [{"port": "30000-32767/tcp"}, {"port": "8472/udp", "from": ["192.0.2.0/24", "2001:db8::1"]}]


# The files of the inventory.


def test_ansible_reads_the_same_values_and_only_the_vault_has_secrets(facts):
    texts = ["{{ 6 * 7 }}", "{% if x %}", "#jinja2:variable_start_string:'<'\n<7}}", "yes", "0o17", "1e3", "a\n b\n"]
    description = drafted(facts)
    server = {
        "extraArgs": [{"name": "oidc-client-id", "value": text} for text in texts],
        "extraEnvs": [{"name": "A_B", "value": "hidden {{ 1 }}"}, {"name": "a.b", "value": "hidden 2"}],
    }
    description.set(
        kubeadm_config={"apiServer": server},
        statistics_password="hidden 3",
        http_proxy="http://u:hidden4@proxy.test",
        encryption_keys=[{"name": "one", "secret": "hidden 5"}],
        files=[{"path": "/etc/a", "content": "hidden 6\n", "secret": True}, {"path": "/etc/b", "content": "{{ shown }}\n"}],
        registry_mirrors=[{"registry": "docker.io", "endpoints": [{"url": "https://m.test", "username": "u", "password": "hidden 7"}]}],
    )
    facts.connections["w1"]["ansible_become_password"] = "hidden 8"
    files, vault = inventory_files.render(facts, description)
    assert "hidden" not in "".join(files.values()).replace("A hidden directory", "") and len(vault) == 8

    loader = DataLoader()
    variables = loader.load(trust_as_template(files["group_vars/all/cluster.yml"] + inventory_files.dump(dict(vault))))
    resolved = Templar(loader=loader, variables=variables).template(variables)
    assert {name: resolved[f"cluster_{name}"] for name in description.shared} == description.shared


def test_nothing_is_overwritten(tmp_path):
    assert inventory_files.destination(f"{tmp_path}/new/mine") == tmp_path / "new/mine"
    assert inventory_files.destination(str(tmp_path)) == tmp_path
    (tmp_path / "hosts.yml").write_text("mine")
    for given, said in (
        (None, "is missing"),
        (["a"], "is not a path"),
        ("a,b", "has a comma"),
        (str(tmp_path), "is not empty"),
        (f"{tmp_path}/hosts.yml/a", "is not a directory"),
    ):
        assert said in refusal(inventory_files.destination, given)
    assert "File exists" in refusal(inventory_files.write, tmp_path, {"hosts.yml": "other"}, inventory_files.Vault(), bytes)
    assert (tmp_path / "hosts.yml").read_text() == "mine"


def test_a_node_cannot_control_the_terminal(facts):
    put(facts, "w1", "/etc/kubernetes/manifests/a\x1b[2J\nNext: rm.yaml", "")
    lines = summary.lines(drafted(facts), inventory_files.Vault(), drift.Drift([], {}), [], "my inventory", True)
    assert any("static pod" in line for line in lines) and all(line.isprintable() for line in lines)
    assert lines[-1] == "Next: ansible-playbook quorum.kubeadm.verify -i 'my inventory'"
