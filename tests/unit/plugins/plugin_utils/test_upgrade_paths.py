# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters of older minor versions, and upgrades by several of them."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_edits import edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import etcd_step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository

from builders.cluster_plan import CONTROL_PLANES, FACTS, RUN, SIX, node, plan
from builders.upgrade_paths import LISTED, PATH, old, refusals, upgrade

CGROUP_V1 = {"cluster_kubelet_config": {"failCgroupV1": False}}


def versions(made):
    return [made["upgrade"]["version"], *made["upgrade"]["further"]]


@pytest.fixture
def repository(monkeypatch):
    """The versions by minor; nobody answers for others."""
    has = {34: ["1.34.10", "1.34.9"], 35: ["1.35.8"], 36: ["1.36.5"], 37: ["1.37.2", "1.37.3"]}

    def read(url):
        for minor, listed in has.items():
            if url == f"https://pkgs.k8s.io/core:/stable:/v1.{minor}/deb/Packages":
                return "".join(f"Package: kubeadm\nVersion: {version}-1.1\n\n" for version in listed).encode()
        raise package_repository.NoAnswer

    monkeypatch.setattr(package_repository, "read", read)
    return has


def test_the_path_has_the_newest_patch_releases_of_the_repository(repository):
    made = upgrade(old(), online=True)
    assert versions(made) == ["1.34.10", "1.35.8", "1.36.5", "1.37.2"]
    assert made["summary"][0].endswith("from Kubernetes 1.33.4 to 1.34.10, and then to 1.35.8, 1.36.5, 1.37.2.")
    assert versions(upgrade(old(), online=True, inputs={"cluster_upgrade_path": ["1.34.9", *PATH[1:]]}))[0] == "1.34.9"


def test_a_minor_that_the_repository_does_not_list_is_left_to_the_user(repository):
    del repository[35]
    (said,) = refusals(old(), online=True)
    assert "write cluster_upgrade_path: [1.34.10, 1.35.N, 1.36.N, 1.37.2]" in said and "if the controller can read cluster_repository_url" in said


def test_a_later_version_that_the_repository_lacks_is_refused_at_once(repository):
    (said,) = refusals(old(), online=True, inputs={"cluster_upgrade_path": ["1.34.9", "1.35.7", *PATH[2:]]})
    assert "1.35.7" in said and said.endswith("write 1.35.8, the newest that it has")


@pytest.mark.parametrize("pattern", ["{version}", "a[1]/bundle-{version}-amd64/{version}"])
def test_the_path_has_the_newest_bundles(tmp_path, monkeypatch, pattern):
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_options: [])
    monkeypatch.setattr(etcd_step.bundle_contents, "images", lambda _bundle: ["registry.k8s.io/etcd:3.5.27-0", "registry.k8s.io/etcd:3.6.11-0"])
    inputs = {"cluster_install_source": "bundle", "cluster_bundle_path": f"{tmp_path}/{pattern}"}

    def make(*names):
        for name in names:
            (tmp_path / pattern.replace("{version}", name)).mkdir(parents=True)

    make("1.34.9", "1.34.10", "1.34.11.partial", "1.36.5", "1.37.2")
    (said,) = refusals(old(), inputs=inputs)
    assert "[1.34.10, 1.35.N, 1.36.N, 1.37.2]" in said and "with a bundle of each minor version" in said
    make("1.35.8")
    assert versions(upgrade(old(), inputs=inputs)) == ["1.34.10", *PATH[1:]]


def test_etcd_3_5_is_raised_before_it_becomes_3_6():
    assert upgrade(old(), inputs=LISTED)["upgrade"]["etcd"]["images"] == dict.fromkeys(CONTROL_PLANES, "registry.k8s.io/etcd:3.5.27-0")
    made = upgrade(old("1.31.4", "3.5.15-0"), inputs={"cluster_upgrade_path": ["1.32.3", "1.33.4", *PATH]})
    assert made["upgrade"]["etcd"] is None and len(versions(made)) == 6


def test_what_a_later_version_refuses_is_said_once_and_at_the_beginning():
    cluster = old()
    cluster["cluster"]["documents"]["cluster"] = "featureGates: {WaitForAllControlPlaneComponents: true}\n"
    cluster["cluster"]["documents"]["kubelet"] = "featureGates: {TopologyManagerPolicyOptions: false}\n"
    cluster["found"]["w1"]["containerd"] = {**cluster["found"]["w1"]["containerd"], "version": "1.7.27"}
    flag = {"nodeRegistration": {"kubeletExtraArgs": [{"name": "containerd", "value": "/run/containerd/containerd.sock"}]}}
    said = refusals(cluster, inputs=LISTED, hosts={"w2": {"cluster_kubeadm_node_config": flag}})
    assert [line.partition(";")[0] for line in said] == [
        "w1: containerd 1.7.27 does not support Kubernetes 1.36.5, which requires 2.0 or later",
        "cluster_kubeadm_node_config of w2: has the flag containerd, which kubelet 1.37 no longer has",
        "kubeadm-config in kube-system: the feature gate WaitForAllControlPlaneComponents: kubeadm 1.35 no longer has it",
        "kubelet-config in kube-system: has the feature gate TopologyManagerPolicyOptions, which is always on in Kubernetes 1.36",
    ]


@pytest.mark.parametrize(
    ("described", "stored", "refused"),
    [((), "", True), (SIX, "", True), (SIX, "failCgroupV1: false\n", False), (("w1",), "", False), (("w2",), "", True)],
)
def test_cgroup_v1_needs_its_setting_where_the_upgrade_reads_it(described, stored, refused):
    cluster = old()
    cluster["found"]["w1"]["condition"] = {**cluster["found"]["w1"]["condition"], "cgroup_v2": False}
    cluster["cluster"]["documents"]["kubelet"] += stored
    given = {"inputs": LISTED, "hosts": dict.fromkeys(described, CGROUP_V1)}
    if refused:
        (said,) = refusals(cluster, **given)
        assert said.startswith("w1: uses cgroup v1, on which the kubelet of Kubernetes 1.35.8 does not start")
    else:
        assert versions(upgrade(cluster, **given)) == PATH


def test_a_removed_flag_of_a_running_kubelet_is_refused():
    cluster = old()
    cluster["found"]["w1"]["upgrade"] = {**FACTS, "kubelet_flags": ["config", "pod-infra-container-image"]}
    (said,) = refusals(cluster, inputs=LISTED)
    assert said.startswith("the kubelet of w1: has the flag pod-infra-container-image, which kubelet 1.35 no longer has; delete it from")
    next(one for one in cluster["cluster"]["nodes"] if one["name"] == "w1")["annotations"] = {"quorum.kubeadm/maintenance": RUN}
    assert upgrade(cluster, inputs=LISTED)["todo"]


def test_limits_on_anonymous_requests_need_a_gate_in_1_31():
    gate = {"apiServer": {"extraArgs": [{"name": "feature-gates", "value": "AnonymousAuthConfigurableEndpoints=true"}]}}

    def is_refused(version="1.31.4", **more):
        try:
            plan(
                **old(version, "3.5.15-0"),
                procedure="reconfigure",
                inputs={"cluster_kubernetes_version": version, "cluster_security_profile": "hardened", **more},
            )
        except Refused as refused:
            return "an alpha feature in Kubernetes 1.31; upgrade to 1.32 first" in str(refused)
        return False

    assert [is_refused(), is_refused(cluster_kubeadm_config=gate), is_refused("1.32.3")] == [True, False, False]


def test_kubeadm_1_31_cannot_be_told_to_leave_kube_proxy_out():
    cluster, inputs = old("1.31.4", "3.5.15-0"), {"cluster_kubernetes_version": "1.31.14", "cluster_kubeadm_defaults": True}
    (said,) = refusals(cluster, inputs=inputs)
    assert said.startswith("the ConfigMap kube-proxy in kube-system: makes kubeadm 1.31.14 install kube-proxy")
    cluster["cluster"]["documents"]["kube_proxy"] = None
    assert "skipPhases" not in upgrade(cluster, inputs=inputs)["nodes"]["cp1"]["upgrade_configuration"]
    assert "skipPhases" in upgrade(cluster, inputs={**inputs, "cluster_kubernetes_version": "1.32.3"})["nodes"]["cp1"]["upgrade_configuration"]


BALANCED = {"cluster_endpoint_type": "load_balancer", "cluster_endpoint_port": 16443, "cluster_statistics_password": ""}


@pytest.mark.parametrize(
    ("version", "inputs", "warned"),
    [
        ("1.36.5", BALANCED, True),
        ("1.36.5", {**BALANCED, "cluster_endpoint_type": "external", "cluster_endpoint_address": ""}, True),
        ("1.36.5", {**BALANCED, "cluster_balancer_check": "reporter"}, False),
        ("1.36.5", {}, False),
        ("1.37.2", BALANCED, False),
    ],
)
def test_requests_that_a_check_of_readyz_loses_are_announced(version, inputs, warned):
    assert any("cluster_balancer_check: reporter" in line for line in upgrade(old(version, "3.6.14-0"), inputs=inputs)["warnings"]) == warned


def test_an_update_of_containerd_alone_restarts_no_api_server():
    made = upgrade(old("1.37.2", "3.6.14-0"), inputs={**BALANCED, "cluster_containerd_version": "2.9.9"})
    assert "cp1" in made["todo"]
    assert not any("cluster_balancer_check" in line for line in made["warnings"])


def test_a_stop_for_calico_is_announced():
    cluster = old()
    cluster["cluster"]["addons"] = {"calico-node": "quay.io/calico/node:v3.30.2"}
    assert [line for line in upgrade(cluster, inputs=LISTED)["warnings"] if line.startswith("The upgrade will stop before Kubernetes 1.36.5: ")]


def test_the_advice_names_a_published_tag_of_etcd():
    (said,) = refusals(old(), inputs={**LISTED, "cluster_kubeadm_config": {"etcd": {"local": {"imageTag": "3.5.21-0"}}}})
    assert "to be 3.5.26 or later" in said and "{imageTag: 3.5.27-0}" in said


def test_a_control_plane_that_joins_during_an_upgrade_gets_files_of_its_own_version():
    cluster = old()
    cluster["found"]["w1"]["kubelet"] = {**cluster["found"]["w1"]["kubelet"], "version": "1.33.3"}
    cluster["found"]["cp3"] = node("cp3")
    made = plan(**cluster, inputs={"cluster_pod_network": "none", "cluster_authentication_config": {"anonymous": {"enabled": True}}})["nodes"]["cp3"]
    assert made["version"] == "1.33.4" and "/v1beta1\n" in made["files"][0]["content"]


def test_an_older_minor_is_for_clusters_that_exist():
    inputs = {"cluster_kubernetes_version": "1.33.4", "cluster_pod_network": "none"}
    with pytest.raises(Refused, match=r"Kubernetes 1\.33\.4 is not supported for a new cluster; write a version of 1\.35, 1\.36, 1\.37"):
        plan(inputs=inputs)
    assert plan(**old(), inputs=inputs)["nodes"]["w1"]["version"] == "1.33.4"


@pytest.mark.parametrize(("version", "api"), [("1.33.4", "v1beta1"), ("1.34.3", "v1")])
def test_the_authentication_configuration_has_an_api_version_that_the_minor_knows(version, api):
    inputs = {"cluster_kubernetes_version": version, "cluster_pod_network": "none", "cluster_authentication_config": {"anonymous": {"enabled": True}}}
    (file,) = plan(**old(version), inputs=inputs)["nodes"]["cp1"]["files"]
    assert yaml.safe_load(file["content"])["apiVersion"] == f"apiserver.config.k8s.io/{api}"


def test_the_pause_image_of_an_earlier_minor_is_no_setting_of_the_owners():
    there, wanted = (f'KUBELET_KUBEADM_ARGS="--pod-infra-container-image=registry.k8s.io/pause:{tag}"\n' for tag in ("3.9", "3.10"))
    assert edits({"path": "/var/lib/kubelet/kubeadm-flags.env", "there": there, "wanted": wanted}) == []


def test_one_run_has_a_round_for_each_minor():
    """An unfinished upgrade to the oldest minor takes the first one."""
    *plays, last = yaml.safe_load((Path(__file__).parents[4] / "playbooks/upgrade.yml").read_text(encoding="utf-8"))[1:]
    assert len(plays) == len(MINORS), "add a round to playbooks/upgrade.yml"
    assert [play["vars"]["round"] for play in plays[1:]] == [play["vars"]["next_round"] for play in plays[:-1]]
    assert f"groups.upgraded_further{plays[-1]['vars']['next_round']} " in last["hosts"]
