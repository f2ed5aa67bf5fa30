# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is taken from a bundle, and what is said of one that lacks something."""

from __future__ import annotations

import base64
import hashlib
import json
import platform
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.action import helm_releases
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import reconcile
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import DIGEST, ORIGIN, REMOTE, Revision, decide
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import oci_images
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.steps import used_images_info
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import chart_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents, bundle_layout, bundle_offers, cluster_bundle

from builders.actions import run_action
from builders.cluster_plan import KUBEADMS_ETCD, at, node, plan, with_etcd
from builders.samples import image_archive
from builders.task_files import ROOT

URL, DIGESTED = "https://example.org/net.yaml", f"r.io/app@sha256:{'a' * 64}"
CHART = {"name": "app", "namespace": "apps", "chart": "app", "repository": "https://example.org/charts/", "version": "1.0.0"}
PLUGIN = {"name": "enable-admission-plugins", "value": "NodeRestriction,AlwaysPullImages"}


def pod(image, **more):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "spec": {"containers": [{"image": image, **more}]}}


def make(root, version="1.37.2", architecture="amd64", without=()):
    """A directory of a bundle, whose programs are ELF headers."""
    header = b"\x7fELF".ljust(18, b"\0") + {"amd64": b">\0", "arm64": b"\xb7\0"}[architecture]
    files = {path: (path, "2.3.7", header) for path in (*cluster_bundle.needed(True, True), "bin/helm")}
    images = {f"kube-{name}": f"kube-{name}:v{version}" for name in ("apiserver", "controller-manager", "scheduler", "proxy")}
    images |= {"etcd": "etcd:3.7.0-0", "etcd-later": "etcd:3.6.11-0", "coredns": "coredns/coredns:v1", "pause": "pause:3.10.2"}
    images = {file: f"registry.k8s.io/{name}" for file, name in images.items()}
    images |= {"net": "docker.io/library/net:1", "latest": "r.io/app:latest", "app": DIGESTED, "calico": "quay.io/calico/agnhost:2.66.1"}
    files |= {f"images/{file}.tar": (name, "", image_archive(name)) for file, name in images.items()}
    files["omitted/own.txt"] = ("site.example/own:latest", "", b"left out")
    files["manifests/net.yaml"] = (URL, "", json.dumps(pod("net:1")).encode())
    files["manifests/calico.yaml"] = ("https://example.org/calico.yaml", "", (ROOT / "molecule/calico/files/calico.yaml").read_bytes())
    for name, repository in (("app", "https://example.org/charts"), ("flannel", "https://flannel-io.github.io/flannel")):
        archive = base64.b64decode(chart_source._packed({"Chart.yaml": f"name: {name}\nversion: 1.0.0".encode()}))
        files[f"charts/{name}-1.0.0.tgz"] = (f"{repository}/{name}", "1.0.0", archive)
    directory, items = Path(bundle_layout.directory(str(root), version, architecture)), []
    for path, (name, its_version, content) in files.items():
        if path not in without:
            (directory / path).parent.mkdir(parents=True, exist_ok=True)
            (directory / path).write_bytes(content)
            items.append(bundle_layout.Item(path, name, its_version, "", hashlib.sha256(content).hexdigest()))
    bundle_layout.finish(str(directory), version, architecture, items)
    return directory


@pytest.fixture(name="whole", scope="module")
def whole_bundle(tmp_path_factory):
    return make(tmp_path_factory.mktemp("bundle"))


def planned(root, arm=(), cluster=None, **inputs):
    given = {"install_source": "bundle", "bundle_path": str(root), "pod_network": "manifests", "pod_network_manifests": [URL], **inputs}
    found = dict(cluster["found"]) if cluster else {host: node(host) for host in arm}
    found |= {host: {**found[host], "system": {**found[host]["system"], "architecture": "aarch64"}} for host in arm}
    others = {**cluster, "procedure": "upgrade"} if cluster else {}
    return plan(**{**others, "found": found}, inputs={f"cluster_{name}": value for name, value in given.items()})


def refusal(root, **differs):
    with pytest.raises(Refused) as refused:
        planned(root, **differs)
    return str(refused.value).replace(str(root), "B")


@pytest.mark.parametrize("below", ["", "k8s-{version}"])
def test_each_host_gets_its_architecture_and_the_controller_runs_its_own(tmp_path, monkeypatch, below):
    amd, arm = (str(make(tmp_path / below, architecture=one)) for one in ("amd64", "arm64"))
    asked = []
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    monkeypatch.setattr(cluster_bundle, "kubeadm_refusal", lambda bundle, _documents: asked.append(bundle))
    made = planned(tmp_path / below, arm=["cp1", "w2"], charts=[CHART], pod_network_manifests=[URL.replace("//", "//a:b@")])
    assert [one["bundle_path"] for one in made["nodes"].values()] == [arm, amd, amd, amd, arm, amd]
    assert (made["charts"]["bundle"], made["containerd"]["version"], asked) == (arm, "2.3.7", [amd])
    assert made["inputs"]["pod_network_manifests"] == [f"{arm}/manifests/net.yaml"]


def test_a_bundle_of_an_earlier_release_leaves_the_rest_to_the_network(tmp_path):
    old = make(tmp_path / "made", without=["images/net.tar"]).rename(tmp_path / "1.37.2")
    (old / "contents.json").unlink()
    for path in (old, tmp_path / "{version}"):
        made = planned(path, charts=[{**CHART, "version": "2.0.0"}], image_repository="r.io")
        assert (made["nodes"]["w1"]["bundle_path"], made["inputs"]["pod_network_manifests"]) == (str(old), [URL])
    assert not chart_source.wanted(CHART, str(old)).archive
    assert "- w1 and w2: each has the architecture arm64, and bin/kubelet of B is for amd64;" in refusal(old, arm=["w1", "w2"])


def test_all_that_is_lacking_is_named_at_once(whole):
    said = refusal(
        whole.parents[1],
        arm=["w3"],
        charts=[{**CHART, "version": "2.0.0"}],
        bundle_images=["net:1", "net:2", "site.example/own"],
        pod_network_manifests=[URL, f"{URL}2"],
        kubeadm_config={"dns": {"imageRepository": "r.io"}, "apiServer": {"extraArgs": [PLUGIN]}},
    )
    assert [line.partition(";")[0] for line in said.splitlines()[1:]] == [
        "- cluster_bundle_path: B/1.37.2/amd64 lacks the images r.io/coredns, net:2",
        "- w3: has the architecture arm64, and B has Kubernetes 1.37.2 only for amd64",
        "- cluster_kubeadm_config: has the admission plugin AlwaysPullImages, with which the bundle's images need a registry",
        f"- cluster_pod_network_manifests: B/1.37.2/amd64 lacks the manifest {URL}2",
        "- app in cluster_charts: B/1.37.2/amd64 lacks the chart app 2.0.0 (it has 1.0.0)",
    ]


def test_a_missing_directory_is_one_problem(whole):
    (said,) = refusal(whole.parents[1], arm=["cp1"], charts=[CHART]).splitlines()[1:]
    assert said.startswith("- cp1: has the architecture arm64")


def test_each_architecture_must_be_whole(tmp_path):
    make(tmp_path)
    arm = make(tmp_path, architecture="arm64", without=["images/net.tar", "charts/app-1.0.0.tgz"])
    said = refusal(tmp_path, arm=["w1"], charts=[CHART])
    assert "needs docker.io/library/net:1, which B/1.37.2/arm64 lacks" in said and "B/1.37.2/arm64 lacks the chart app" in said
    (arm / "contents.json").write_text('{"format": 2}')
    assert "format 2, which needs a later release" in refusal(tmp_path, arm=["w1"])
    (arm / "contents.json").unlink()
    assert "it has no contents.json" in refusal(tmp_path, arm=["w1"])
    bundle_layout.begin(str(arm))
    assert "B/1.37.2/arm64 is unfinished: it has no SHA256SUMS" in refusal(tmp_path, arm=["w1"])


def test_the_pod_networks_come_from_the_bundle(whole):
    root = whole.parents[1]
    for manifest in ("", "https://example.org/calico.yaml"):
        assert planned(root, pod_network="calico", calico_manifest=manifest)["calico_manifest"] == f"{whole}/manifests/calico.yaml"
    assert "needs r.io/c/agnhost:2.66.1" in refusal(root, pod_network="calico", calico_image_registry="r.io/c")
    release = chart_source.wanted(planned(root, pod_network="flannel")["charts"]["pod_network"], str(whole))
    assert release.archive and (release.version, release.keeps_version) == ("1.0.0", True)


def test_a_new_node_needs_the_pod_network_that_the_cluster_keeps(whole):
    inputs, cluster = {"cluster_install_source": "bundle", "cluster_bundle_path": str(whole), "cluster_pod_network": "flannel"}, at("1.37.2")
    cluster["cluster"]["addons"] = {"kube-flannel-ds": "ghcr.io/flannel-io/flannel:v0.9.0"}
    assert plan(**cluster, inputs=inputs)
    cluster["found"]["w3"] = node("w3")
    with pytest.raises(Refused, match="keeps ghcr.io/flannel-io/flannel:v0.9.0, which .* lacks for new nodes"):
        plan(**cluster, inputs=inputs)


def test_another_calico_is_refused(tmp_path):
    (make(tmp_path) / "manifests/calico.yaml").write_text("image: quay.io/calico/node:v3.32.0\n")
    assert "is 3.32.1, but the bundle has Calico 3.32.0" in refusal(tmp_path, pod_network="calico", calico_version="3.32.1")


def test_upgrades(tmp_path):
    amd, arm = (str(make(tmp_path, architecture=one)) for one in ("amd64", "arm64"))
    assert planned(tmp_path, ["cp2"], with_etcd(*KUBEADMS_ETCD))["upgrade"]["etcd"]["bundles"] == {"cp1": amd, "cp2": arm, "cp3": amd}
    old = with_etcd(*KUBEADMS_ETCD, version="1.35.8")
    said = refusal(tmp_path, cluster=old, upgrade_path=["1.36.5", "1.37.2"], bundle_images=["net:2"])
    assert "B lacks Kubernetes 1.36.5 (it has 1.37.2)" in said and "B/1.37.2/amd64 lacks the image net:2" in said
    make(tmp_path, "1.36.5")
    bundle_layout.begin(str(tmp_path / "1.36.6/amd64"))
    made = planned(tmp_path, cluster=old)["upgrade"]
    assert (made["version"], made["further"]) == ("1.36.5", ["1.37.2"])


def test_an_installed_release_does_not_change_with_its_source(whole, monkeypatch):
    wanted, there = chart_source.wanted(CHART, str(whole)), Revision(1, "deployed", "app", "1.0.0", {}, "", {ORIGIN: "installed", DIGEST: REMOTE}, 0)
    assert wanted.archive and decide(wanted, there) == ("none", "")
    monkeypatch.setattr(reconcile, "read_revisions", lambda *_given: [there._replace(version="0.9.0")])
    monkeypatch.setattr(reconcile, "workloads", lambda *_given: [])
    monkeypatch.setattr(reconcile.cluster_wait, "read", lambda *_given: [])
    problems = [reconcile.inspect(wanted._replace(keeps_version=True, values=values), SimpleNamespace(within=str)).problem for values in ({}, {"a": 1})]
    assert [one.partition(";")[0] for one in problems] == ["", "has version 0.9.0, and the bundle has 1.0.0"]


@pytest.mark.parametrize(
    ("one", "registries", "begins"),
    [
        *((pod(image), [], []) for image in ("auto", "!*:latest", "$(params.image)", "site.example/own")),
        (pod("[fd00::1]:5000/a_b:1"), [], ["needs"]),
        (pod("docker.io/net:1"), [], []),
        (pod(DIGESTED.replace("@", ":1@")), [], []),
        (pod("r.io/app", imagePullPolicy="IfNotPresent"), [], []),
        (pod("r.io/app"), ["r.io"], []),
        (pod("r.io/app"), ["docker.io"], ["has"]),
        (pod(DIGESTED.replace("@", ":latest@")), [], ["has"]),
        (pod("net:2", imagePullPolicy="Always"), [], ["needs", "has"]),
    ],
)
def test_which_pods_would_start(whole, one, registries, begins):
    assert [wrong.split()[0] for wrong, _write in bundle_contents.image_faults(str(whole), [one], registries)] == begins


@pytest.mark.parametrize(("image", "failed"), [("net:1", False), ("net:2", True)])
def test_the_images_of_a_rendered_chart_are_checked(whole, image, failed):
    def module(_name, arguments, _variables):
        release = reconcile.Release(chart_source.wanted(CHART, str(whole)), action="install", manifest=json.dumps(pod(image)))
        return {"releases": [release.result(json.loads(arguments["_request"])["diff"])]}

    result = run_action(helm_releases, {"releases": [CHART], "stage": "check", "kubernetes_version": "1.37.2", "bundle": str(whole)}, secretly=module)
    assert result.get("failed", False) is failed and "diff" not in result


def test_the_images_that_stay_pinned(whole):
    objects = {
        "pods": [pod("a"), {**pod("b"), "status": {"phase": "Succeeded"}}, {**pod("c"), "metadata": {"ownerReferences": [{"kind": "DaemonSet"}]}}],
        "cronjobs": [{"metadata": {}, "spec": {"jobTemplate": {"spec": {"template": pod("r.io/d:1")}}}}],
        "nodes": [{"status": {"nodeInfo": {"kubeletVersion": "v1.37.2"}}}] * 2,
    }
    used = used_images_info.read(SimpleNamespace(pages=lambda path: objects.get(path.rpartition("/")[2], [])))
    offer = bundle_offers.images_offer(str(whole), {"exclude": [], "repository": None, "unpin_except": used["images"]})
    assert (offer.arguments["unpin_except"], used["kubelets"]) == (["docker.io/library/a:latest", "r.io/d:1"], ["1.37.2"])


def test_an_archive_of_skopeo_counts_if_it_has_a_full_name():
    index = {"manifests": [{"digest": "d", "annotations": {"org.opencontainers.image.ref.name": name}} for name in ("v1", "app:v1", DIGESTED)]}
    assert oci_images(index) == [(DIGESTED, "d")]


def test_the_name_of_a_manifest_has_no_token():
    names = {bundle_layout.manifest_name(f"{URL}?ref={ref}&private_token=SECRET") for ref in "ab"}
    assert len(names) == 2 and "SECRET" not in str(names)
