# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventories that people copy: what is in them is accepted, and what they say is true."""

from __future__ import annotations

import base64
import ipaddress
import json
import re
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import JoinFacts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE

from builders.company import ROOT as ROOT_CA, Issued
from builders.inventories import COPIED, ROOT, load
from builders.samples import clean_machine

# Addresses that RFC 5737 gives to documentation.
NOBODYS = {"onprem": "192.0.2.0/24", "cloud": "198.51.100.0/24"}
KEY = base64.b64encode(bytes(32)).decode()
DEFAULTS = {PREFIX + definition.name: definition.metadata["default"] for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
BARE = yaml.safe_load((ROOT / "bench/defaults.yml").read_text(encoding="utf-8"))

# What release 0.1.0 gave to kubeadm for inventories/lab, written down by its own code.
RELEASED: dict[str, list[dict[str, Any]]] = json.loads((ROOT / "tests/unit/fixtures/kubeadm/lab-0.1.0.json").read_text(encoding="utf-8"))
CREDENTIALS = JoinFacts(
    endpoint="api.lab.test:16443",
    token="abcdef.0123456789abcdef",
    ca_cert_hashes=["sha256:" + "b" * 64],
    certificate_key="a" * 64,
    control_plane=True,
)


@pytest.fixture(autouse=True)
def empty_home(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """The examples name a kubeconfig there."""
    monkeypatch.setenv("HOME", str(tmp_path))


def dual_stack(host: str, address: str) -> dict[str, Any]:
    """A clean machine that also has the IPv6 address that the lab would give it."""
    machine = clean_machine(host, address)
    machine["interfaces"][1]["addresses"].append({"address": "fd00:{}:{}:{}::{}".format(*address.split(".")), "prefix": 64})
    return machine


def request(name: str, **given: Any) -> Request:
    """What is asked for by an inventory of fresh machines; an input that is given as None is left out."""
    groups, variables = load(COPIED / name)
    changed = {host: {key: value for key, value in {**values, **given}.items() if value is not None} for host, values in variables.items()}
    found: Any = {host: dual_stack(host, values["ansible_host"]) for host, values in variables.items()}
    return Request(groups=groups, run=frozenset(variables), variables=changed, found=found, procedure=SITE)


@pytest.mark.parametrize("name", ["onprem", "cloud", "lab"])
def test_every_input_is_accepted(name: str) -> None:
    groups, variables = load(COPIED / name)
    assert len(groups.control_planes) == 3 and len(groups.workers) == 3
    assert read_inputs(variables).problems == []


def test_on_premises_nothing_more_is_needed() -> None:
    plan = make_plan(request("onprem"))
    assert plan["primary"] == "cp1" and plan["joining"] == ["cp2", "cp3", "w1", "w2", "w3"]
    assert list(plan["proxies"]) == ["cp1", "cp2", "cp3"] and plan["fetch_kubeconfig_server"] == "192.0.2.10:16443"
    assert plan["warnings"] == []


def test_the_benchmarks_turn_off_what_bare_kubeadm_lacks():
    assert [one["name"] for one in make_plan(request("onprem", **BARE))["protections"] if one["is_on"]] == ["etcd defragmentation"]


def test_a_cloud_needs_nothing_more() -> None:
    plan = make_plan(request("cloud"))
    assert plan["primary"] == "cp1" and plan["joining"] == ["cp2", "cp3", "w1", "w2", "w3"]
    assert plan["proxies"] == {} and plan["warnings"] == []
    assert plan["endpoint"]["host_port"] == "api.kubeadm.internal:6443" and plan["fetch_kubeconfig_server"] == "198.51.100.10:6443"
    assert plan["balancer"]["test"] == "fail" and plan["balancer"]["listen"]


@pytest.mark.parametrize(("address", "workers"), [("198.51.100.10", "198.51.100.10"), (None, "")], ids=["address", "name only"])
def test_the_name_in_a_cloud_has_its_stages(address: str | None, workers: str) -> None:
    asked = request("cloud", cluster_endpoint_name="api.example.org", cluster_endpoint_address=address)
    for machine in asked.found.values():
        machine["resolved"] = {"addresses": ["198.51.100.10"], "hosts_file": [], "stale_copies": []}
    nodes = make_plan(asked)["nodes"]
    own = {"cp1": "198.51.100.11", "cp2": "198.51.100.12", "cp3": "198.51.100.13"}
    assert {host: node["endpoint_address"] for host, node in nodes.items()} == dict.fromkeys(own, own["cp1"]) | dict.fromkeys(["w1", "w2", "w3"], workers)
    assert {host: node["endpoint_address_joined"] for host, node in nodes.items()} == own | dict.fromkeys(["w1", "w2", "w3"], workers)


@pytest.mark.parametrize("name", NOBODYS)
def test_addresses_are_nobodys(name: str) -> None:
    _groups, variables = load(COPIED / name)
    addresses = {values[key] for values in variables.values() for key in ("ansible_host", "cluster_endpoint_address")}
    assert len(addresses) == 7 and all(ipaddress.ip_address(address) in ipaddress.ip_network(NOBODYS[name]) for address in addresses)


@pytest.mark.parametrize("page", ["README.md", "README.zh-CN.md", "docs/install/first-cluster.md"])
def test_the_first_pages_show_the_example_and_use_its_kubeconfig(page: str) -> None:
    text, example = (re.sub(r"(?m)^#.*\n", "", path.read_text(encoding="utf-8")) for path in (ROOT / page, COPIED / "onprem/hosts.ini"))
    assert f"```ini\n{example}```" in text
    assert f"kubectl --kubeconfig {load(COPIED / 'onprem')[1]['cp1']['cluster_fetch_kubeconfig_to']} get nodes" in text


@pytest.mark.parametrize("host", RELEASED)
def test_kubeadm_is_told_what_the_first_release_told_it(monkeypatch: pytest.MonkeyPatch, host: str) -> None:
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [])
    monkeypatch.setattr(cluster_bundle, "containerd_version", lambda _path: None)
    plan = make_plan(request("lab", **BARE))
    node, kubeadm = plan["nodes"][host], plan["kubeadm"]
    if node["step"] == "init":
        # What has come since: an API server ends its watches when it stops.
        assert kubeadm["cluster_configuration"]["apiServer"]["extraArgs"].pop() == {"name": "shutdown-watch-termination-grace-period", "value": "10s"}
        assert kubeadm["cluster_configuration"]["etcd"]["local"]["extraArgs"].pop()["name"] == "bootstrap-defrag-threshold-megabytes"
        told = [
            kubeadm_config.init_configuration(node["init_configuration"]),
            kubeadm_config.cluster_configuration(kubeadm["cluster_configuration"]),
            kubeadm_config.kubelet_configuration(kubeadm["kubelet_configuration"]),
            kubeadm_config.kube_proxy_configuration(kubeadm["kube_proxy_configuration"]),
        ]
    else:
        told = [kubeadm_config.join_configuration(node["join_configuration"], CREDENTIALS, node["control_plane"])]
    if node["control_plane"]:
        # A starting API server has four minutes, where the first release left it kubeadm's one.
        assert told[0]["timeouts"].pop("kubernetesAPICall") == "4m0s"
        told[0] = {field: value for field, value in told[0].items() if (field, value) != ("timeouts", {})}
    assert told == RELEASED[host]


def scenario(name: str, *ages: str) -> Request:
    """What a Molecule scenario asks for: its machines, new, and its extra variables as Ansible resolves them; of `ages`, the last counts."""
    directory = ROOT / "molecule" / name
    described = yaml.safe_load((directory / "molecule.yml").read_text(encoding="utf-8"))
    members = {group: [host["name"] for host in described["platforms"] if group in host["groups"]] for group in Groups._fields}
    given: dict[str, Any] = {"inventory_dir": str(COPIED / "lab")}
    for argument in [*described["provisioner"]["ansible_args"], *(f"--extra-vars=@{directory}/inputs/{age}.yml" for age in ages)]:
        text = re.sub(r"\$\{MOLECULE_PROJECT_DIRECTORY\}", str(ROOT), argument.removeprefix("--extra-vars="))
        text = re.sub(r"\$\{MOLECULE_EPHEMERAL_DIRECTORY\}", "/var/tmp/nowhere", text)
        read = DataLoader().load_from_file(text[1:], trusted_as_template=True) if text.startswith("@") else dict([text.split("=", 1)])
        given.update(read)
    inputs = {key: Templar(loader=DataLoader(), variables=given).template(value) for key, value in given.items() if key.startswith(PREFIX)}
    hosts = {host["name"]: dual_stack(host["name"], host["address"]) for host in described["platforms"] if host["name"] in sum(members.values(), [])}
    resolved = {"addresses": [described["platforms"][0]["address"]], "hosts_file": [], "stale_copies": []}
    found: Any = {host: {**machine, "resolved": resolved} for host, machine in hosts.items()}
    return Request(groups=Groups(**members), run=frozenset(hosts), variables=dict.fromkeys(hosts, inputs), found=found, procedure=SITE)


SCENARIOS = [("life",), ("life", "reconfigured"), ("life", "upgraded"), ("cloud",), ("node_local",), ("external",)]


@pytest.mark.parametrize("named", SCENARIOS, ids=" ".join)
def test_what_the_scenarios_ask_for_is_accepted(monkeypatch: pytest.MonkeyPatch, named: tuple[str, ...]) -> None:
    # The bundle is there when they run.
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [])
    monkeypatch.setattr(cluster_bundle, "containerd_version", lambda _path: None)
    asked = scenario(*named)
    assert make_plan(asked)["joining"] == [host for host in asked.hosts if host != asked.hosts[0]]


# What a vault, a file of certificates and any other file may have.
SECRET = '"-----BEGIN CERTIFICATE----- -----BEGIN PRIVATE KEY-----"'
PAGES = "".join(page.read_text(encoding="utf-8") for folder in ("operations", "configuration") for page in sorted((ROOT / "docs" / folder).glob("*.md")))
for written, meant in (
    (r'"\{\{ vault_encryption_key\w* \}\}"', KEY),
    (r"age1\.\.\.", "age16eky935hp6ex329qcgr5tfuqx4arpcjc2zuympfj5azz6dnax58s7gf3gj"),
    (r'"\{\{ (vault_|lookup).*? \}\}"', SECRET),
    (r'"\{\{ inventory_dir \}\}/.*?"', __file__),
):
    PAGES = re.sub(written, meant, PAGES)
BLOCKS = map(yaml.safe_load, re.findall(r"^```yaml\n(.*?)^```", PAGES, re.MULTILINE | re.DOTALL))
# Neither a hook's tasks nor the configuration of Prometheus.
SHOWN = [block for block in BLOCKS if isinstance(block, dict) and "scrape_configs" not in block]


@pytest.mark.parametrize("block", SHOWN, ids=lambda block: next(iter(block)))
def test_the_examples_of_the_pages_are_accepted(block: dict[str, Any]) -> None:
    (given,) = block["workers"]["hosts"].values() if "workers" in block else [block]
    if own := given.get("cluster_certificate_authorities"):
        # The action reads the files before the plan.
        given = {**given, "cluster_certificate_authorities": {name: {**entry, **Issued(name, ROOT_CA).entry} for name, entry in own.items()}}
    secrets = {"cluster_statistics_password": "s3cret", "cluster_encryption_keys": [{"name": "key", "secret": KEY}]}
    asked = request("onprem", **(secrets | {name: value for name, value in given.items() if name.startswith(PREFIX)}))
    if given.get("cluster_etcd_topology") == "dedicated":
        asked = replace(asked, groups=asked.groups._replace(workers=[]), etcd_hosts=asked.groups.workers)
    make_plan(asked)


def test_the_pages_have_examples() -> None:
    assert SHOWN


def test_the_cloud_controller_fits_the_cluster_and_starts_before_the_pod_network() -> None:
    (values,) = (chart["values"] for example in SHOWN for chart in example.get("cluster_charts", []) if chart["name"].startswith("aws-"))
    default = yaml.safe_load((ROOT / "roles/kubernetes/defaults/main.yml").read_text(encoding="utf-8"))["kubernetes_version"]
    assert values["image"]["tag"].startswith(f"v{default.rpartition('.')[0]}.")
    assert {"operator": "Exists", "effect": "NoSchedule"} in values["tolerations"]
