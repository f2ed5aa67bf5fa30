# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helm releases on the controller: their description, local charts, the pod networks' values, and what is shown."""

import hashlib
import shutil
import tarfile
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_source import files_of, wanted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_output import shown
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.charts import _charts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence

from builders.cluster_plan import CLUSTER, SIX, living, node, plan
from builders.ip_families import DUAL, IPV6_FIRST, with_ipv6
from builders.new_nodes import LAN, PUBLIC, connected
from builders.verification import healthy

CHART = Path(__file__).parents[3] / "long/files/chart"
NAMED = {"name": "web", "namespace": "web"}
WEB = {**NAMED, "chart": "web", "repository": "https://charts.example.org", "version": "1.2.3"}


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"values": "password: hunter2"}, "web has values that are not a mapping"),
        ({"repo": "x"}, "web has the unknown key repo; did you mean repository"),
        ({"version": None}, "web has no version"),
        ({"version": "^1.2"}, "is not an exact version"),
        ({"version": 1.2}, "web has a version of the wrong type"),
        ({"namespace": ""}, "web has no namespace"),
        ({"name": "--Web"}, "is not a name that Helm accepts"),
        ({"chart": "bitnami/web"}, "write only the chart's name, such as web"),
        ({"chart": "./web", "repository": None}, "does not say where it is"),
        ({"repository": "https://me:hunter2@example.org"}, "has a URL that contains credentials"),
        ({"password": "hunter2"}, "has only one of username and password"),
        ({"timeout": "5m"}, "write a whole number of seconds"),
        ({"repository": None}, "web in cluster_charts: the chart web has no repository"),
        ({"repository": None, "chart": "/nowhere"}, "/nowhere cannot be read on the controller"),
        ({"repository": None, "chart": str(CHART.parent)}, "is not a chart"),
        ({"repository": None, "chart": str(CHART)}, "has version 1.0.0, and not 1.2.3"),
    ],
)
def test_a_wrong_release_is_refused(change, words):
    with pytest.raises(Refused, match=words) as refused:
        plan(inputs={"cluster_charts": [{**WEB, **change}]})
    assert "hunter2" not in str(refused.value)


def test_the_plan_has_no_value_and_no_login():
    login, values = {"username": "me", "password": "hunter2"}, {"token": "hunter2"}
    inputs = {"cluster_charts": [{**WEB, **login, "values": values}], "cluster_pod_network_values": values, "cluster_pod_network_chart": login}
    assert "hunter2" not in str(plan(inputs={**inputs, "cluster_pod_network": "cilium"}))


def test_a_release_is_taken_as_people_write_it():
    release = wanted(
        {**WEB, "repository": "oci://example.org/charts/", "wait": "no", "timeout": "60", "values": {"a": {"b": 1}}, "secret_values": {"a": {"c": 2}}}, ""
    )
    assert (release.chart, release.repository, release.wait, release.timeout) == ("oci://example.org/charts/web", "", False, 60)
    assert release.values == {"a": {"b": 1, "c": 2}}


def test_only_the_content_of_a_local_chart_counts(tmp_path):
    chart = shutil.copytree(CHART, tmp_path / "chart")
    (chart / ".helmignore").write_text("# notes\n*.bak\n/ci/\n")
    item = {**NAMED, "chart": str(chart)}
    before = wanted(item, "").digest
    (chart / "ci").mkdir()
    for name in ("ci/values.yaml", "templates/objects.bak", "templates/.swp", "Chart.yaml"):
        (chart / name).touch()
    assert wanted(item, "").digest == before
    (chart / "templates/objects.yaml").write_text("")
    assert wanted(item, "").digest != before


def test_a_chart_of_the_bundle_is_found_by_name_and_verified(tmp_path):
    archive = tmp_path / "charts/sample-1.0.0.tgz"
    archive.parent.mkdir()
    with tarfile.open(archive, "w:gz") as files:
        files.add(CHART, "sample")
    (tmp_path / "SHA256SUMS").write_text(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  charts/{archive.name}\n")
    assert (wanted({**NAMED, "chart": "sample"}, str(tmp_path)).version, files_of(archive)) == ("1.0.0", files_of(CHART))
    with pytest.raises(Refused, match="the bundle has sample 1.0.0, and not 2.0.0"):
        wanted({**NAMED, "chart": "sample", "version": "2.0.0"}, str(tmp_path))
    archive.write_bytes(b"")
    with pytest.raises(Refused, match="does not match SHA256SUMS"):
        wanted({**NAMED, "chart": "sample"}, str(tmp_path))


@pytest.mark.parametrize("disabled", [False, True])
def test_cilium_follows_the_cluster(disabled):
    made = plan(inputs={"cluster_pod_network": "cilium", "cluster_kubeadm_config": {"proxy": {"disabled": disabled}}})
    release, values = made["charts"]["pod_network"], made["charts"]["pod_network"]["values"]
    assert (release["repository"], release["keeps_version"], release["step"]) == ("https://helm.cilium.io", True, 1)
    assert (values["ipam"], values["k8sServiceHost"], values["k8sServicePort"]) == ({"mode": "kubernetes"}, "api.lab.test", "16443")
    assert values["kubeProxyReplacement"] is disabled
    assert {"8472", "4240"} <= {one["port"] for one in made["firewall"]["openings"]["w1"]}
    assert "cls_bpf" in made["nodes"]["w1"]["modules_to_load"]


def test_cilium_keeps_dns_on_the_node_and_gets_the_ping_timeouts():
    inputs = {"cluster_pod_network": "cilium", "cluster_dns_on_every_node": True, "cluster_node_loss_budget": 20}
    values = plan(inputs=inputs)["charts"]["pod_network"]["values"]
    assert values["loadBalancer"] == {"serviceTopology": True}
    assert values["extraEnv"] == [{"name": "HTTP2_READ_IDLE_TIMEOUT_SECONDS", "value": "2"}, {"name": "HTTP2_PING_TIMEOUT_SECONDS", "value": "6"}]


def test_flannel_has_the_networks_by_family():
    values = plan(inputs={"cluster_pod_network": "flannel", **IPV6_FIRST}, found=with_ipv6())["charts"]["pod_network"]["values"]
    assert (values["podCidr"], values["podCidrv6"]) == ("10.244.0.0/16", "fd00:10:244::/56")


def test_flannel_uses_the_interface_of_the_nodes_addresses():
    found = {host: node(host, **connected(host, PUBLIC, LAN)) for host in SIX}
    assert plan(inputs={"cluster_pod_network": "flannel"}, found=found)["charts"]["pod_network"]["values"]["flannel"]["args"][-1] == "--iface=eth1"
    with pytest.raises(Refused, match="w1: has its address on eth0, and Flannel would use no interface"):
        plan(inputs={"cluster_pod_network": "flannel"}, found={**found, "w1": node("w1")})


def flannel_flags(found=None, **inputs):
    return plan(inputs={"cluster_pod_network": "flannel", **inputs}, found=found)["charts"]["pod_network"]["values"]["flannel"]["args"][2:]


def test_flannel_never_chooses_between_a_leased_address_and_the_virtual_ip():
    assert flannel_flags() == ["--iface-can-reach=192.0.2.1"]
    found = {host: node(host, **connected(host, PUBLIC, LAN)) for host in SIX}
    assert flannel_flags(found) == [f"--iface={LAN}.11", f"--iface={LAN}.12", f"--iface={LAN}.13", "--iface=eth1"]


def test_dual_stack_flannel_needs_no_default_route_of_the_second_family():
    found = with_ipv6()
    for facts in found.values():
        facts["routes"].pop()
    assert flannel_flags(found, **DUAL) == ["--iface-can-reach=192.0.2.1"]
    found = with_ipv6()
    for facts in found.values():
        facts.update(routes=facts["routes"][1:], default_address=facts["interfaces"][1]["addresses"][-1]["address"])
    assert flannel_flags(found, **IPV6_FIRST) == [f"--iface={LAN}.11", f"--iface={LAN}.12", f"--iface={LAN}.13", "--iface=eth0"]
    with pytest.raises(Refused, match="w1: has its address on eth0, and Flannel would use no interface"):
        flannel_flags({**with_ipv6(), "w1": found["w1"]}, **IPV6_FIRST)


def test_flannel_without_ipv4_goes_by_the_routes_of_ipv6():
    found, inputs = with_ipv6(), {**{name: networks[:1] for name, networks in IPV6_FIRST.items()}, "cluster_endpoint_address": "fd00::10"}
    assert flannel_flags(found, **inputs) == []
    for facts in found.values():
        facts["routes"][-1]["network"] = inputs["cluster_service_subnets"][0]
    assert flannel_flags(found, **inputs) == ["--iface=eth0"]


def test_what_a_pod_network_cannot_run_with_is_refused():
    with pytest.raises(Refused, match="w1: has Linux 5.4.0, and Cilium needs 5.10"):
        plan(inputs={"cluster_pod_network": "cilium"}, found={"w1": node("w1", kernel="5.4.0")})
    with pytest.raises(Refused, match="Flannel does not start without kube-proxy"):
        plan(inputs={"cluster_pod_network": "flannel", "cluster_kubeadm_config": {"proxy": {"disabled": True}}})


def test_a_running_cluster_keeps_its_pod_network(tmp_path):
    found, manifest = living(), tmp_path / "cilium.yaml"
    manifest.write_text("{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: cilium}}")
    for inputs in ({"cluster_pod_network": "cilium"}, {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [str(manifest)]}):
        with pytest.raises(Refused, match="the cluster runs Calico, which cannot be replaced"):
            plan(inputs=inputs, found=found, cluster=CLUSTER)
    found["w1"]["condition"]["leftovers"]["cni"] = ["10-weave.conflist", "87-podman-bridge.conflist"]
    with pytest.raises(Refused, match=r"another pod network \(10-weave.conflist in"):
        plan(inputs={"cluster_pod_network": "cilium"}, found=found, cluster={**CLUSTER, "addons": {}})


def test_diffs_and_errors_have_no_secret():
    def manifest(age):
        head = "apiVersion: v1\nmetadata: {name: web}\nkind:"
        return f"{head} Secret\ndata: {{a: made-{age}, b: made}}\n---\n{head} ConfigMap\ndata: {{url: 'me:login-{age}@db', x: token-{age}, age: {age}}}"

    item = {**WEB, "values": {"env": [{"name": "API_TOKEN", "value": "token-new"}]}, "secret_values": {"db": "login-new"}, "password": "hunter2"}
    secret = {"before": manifest("old"), "after": manifest("new"), "values": {"db": "login-old", "auth": {"apiKey": "token-old"}}}
    found = {"releases": [{**NAMED, "action": "upgrade", "problem": "bad hunter2, bG9naW4tbmV3", "secret": secret}]}
    _releases, (config_map, data), problems = result = shown([item], found, {})
    assert [word for word in ("made", "login-", "token-", "hunter2") if word in str(result)] == []
    assert ("age: old" in config_map["before"], "a: (hidden, changed)\n  b: (hidden)\n" in data["after"]) == (True, True)
    assert problems == ["web/web: bad (hidden), (hidden)"]


@pytest.mark.parametrize(
    ("change", "passed", "words"),
    [
        ({}, True, "web 1.2.3"),
        ({"action": "upgrade", "reason": "change replicas"}, True, "`apply` has changes for web: change replicas"),
        ({"action": "upgrade", "status": "failed"}, False, "web is failed"),
        ({"action": "install", "status": "absent"}, False, "web is absent"),
        ({"unready": ["Deployment web/web: does not exist"]}, False, "does not exist"),
    ],
)
def test_verify_has_a_line_for_releases(change, passed, words):
    release = {**NAMED, "version": "1.2.3", "status": "deployed", "action": "none", "reason": "", "unready": [], **change}
    (check,) = _charts(Evidence(**healthy()._asdict(), charts={"releases": [release], "problems": []}))
    assert (check.passed, words in check.detail) == (passed, True)


@pytest.mark.parametrize("form", ["hunter&22", "hunter\\u002622", "hunter%2622"])
@pytest.mark.parametrize(("item", "stored"), [({"state": "absent"}, {"db": {"dsn": "hunter&22"}}), ({"values": {"password": {"value": "hunter&22"}}}, {})])
def test_a_secret_stays_hidden_in_other_forms_and_after_it_left_the_inventory(form, item, stored):
    found = {"releases": [{**NAMED, "action": "none", "problem": form, "secret": {"values": stored}}]}
    assert shown([{**NAMED, **item}], found, {})[2] == ["web/web: (hidden)"]


def test_flannel_keeps_the_pod_subnet():
    with pytest.raises(Refused, match="has a podCidr that differs from cluster_pod_subnets"):
        plan(inputs={"cluster_pod_network": "flannel", "cluster_pod_network_values": {"podCidr": "10.99.0.0/16"}})


@pytest.mark.parametrize(("run", "managed"), [(SIX, True), (("w1",), False)])
def test_a_run_that_is_limited_to_workers_leaves_releases_alone(run, managed):
    assert plan(inputs={"cluster_charts": [WEB]}, found=living(), cluster=CLUSTER, run=run)["charts"]["managed"] is managed


def test_verify_inspects_the_releases():
    assert plan(inputs={"cluster_charts": [WEB]}, found=living(), cluster=CLUSTER, procedure="verify")["charts"]["managed"]
