# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workloads that use what a minor version removes: how they are found, and what the plan says."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.feature_use import find, is_ambiguous
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import referring_pods

from builders.upgrade_paths import LISTED, old, refusals, upgrade

GIT = {"volumes": [{"name": "site", "gitRepo": {"repository": "https://example.org/site"}}]}


def thing(kind, name, spec, **metadata):
    return {"kind": kind, "metadata": {"namespace": "a", "name": name, **metadata}, "spec": spec}


def using(version, problem="", **users):
    cluster = old(version, "3.6.11-0")
    cluster["cluster"]["feature_use"] = {"users": users, "problem": problem}
    return cluster


def test_addresses():
    assert all(map(is_ambiguous, ["010.0.0.1", "::ffff:10.0.0.1", "10.0.0.1/8", "10.0.0.0/08"]))
    assert not any(map(is_ambiguous, ["0.0.0.0/0", " 10.0.0.0/8", "fd00:0001::01", "::/0", "10.0.100.1"]))


def test_each_workload_is_named_once():
    owned = {"labels": {"pod-template-hash": "5d"}, "ownerReferences": [{"kind": "ReplicaSet", "name": "site-5d", "controller": True}]}
    objects = [
        thing("Deployment", "site", {"template": {"spec": GIT}}),
        thing("Pod", "site-5d-x", GIT, **owned),
        thing("CronJob", "nightly", {"jobTemplate": {"spec": {"template": {"spec": GIT}}}}),
        {**thing("Pod", "done", GIT), "status": {"phase": "Succeeded"}},
        thing("Pod", "probed", {"containers": [{"livenessProbe": {"exec": {}}}]}),
        thing("NetworkPolicy", "out", {"egress": [{"to": [{"ipBlock": {"cidr": "10.0.0.0/8", "except": ["10.1.0.1/16"]}}]}, {}]}),
        thing("PodGroup", "gang", {}),
        thing("StatefulSet", "named", {"template": {"spec": {"hostAliases": [{"ip": "010.0.0.1"}]}}}),
    ]
    assert find(objects) == {
        "git_repo": ["CronJob a/nightly", "Deployment a/site"],
        "exec_probe": ["Pod a/probed"],
        "ambiguous_address": ["NetworkPolicy a/out"],
        "ambiguous_pod_address": ["StatefulSet a/named"],
        "alpha_scheduling": ["PodGroup a/gang"],
    }


@pytest.mark.parametrize(("level", "policy", "conflict"), [("s0:c2", "", True), ("", "", True), ("s0:c1", "", False), ("s0:c2", "Recursive", False)])
def test_a_volume_with_two_selinux_levels(level, policy, conflict):
    mounts = {"volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}], "containers": [{"volumeMounts": [{"name": "v"}]}]}
    levels = {"x": "s0:c1", "y": level}
    pods = [thing("Pod", name, {**mounts, "securityContext": {"seLinuxOptions": {"level": levels[name]}, "seLinuxChangePolicy": policy}}) for name in levels]
    volume = thing("PersistentVolume", "v", {"claimRef": {"namespace": "a", "name": "data"}})
    assert find([volume, *pods]) == ({"shared_selinux_volume": ["Pod a/x", "Pod a/y"]} if conflict else {})
    assert find(pods) == {}


def test_static_pods_are_found_on_their_hosts(tmp_path):
    directory = tmp_path / "etc/kubernetes/manifests"
    directory.mkdir(parents=True)
    (directory / "kube-apiserver.yaml").write_text((Path(__file__).parents[2] / "fixtures/node/kube-apiserver.yaml").read_text())
    for name in ("own.yaml", ".hidden.yaml"):
        (directory / name).write_text("spec: {containers: [{envFrom: [{secretRef: {name: a}}]}]}")
    cluster = using("1.36.5")
    cluster["found"]["w1"]["upgrade"] = {**cluster["found"]["w1"]["upgrade"], "referring_pods": referring_pods(tmp_path)}
    assert [line.partition(" that ")[0] for line in refusals(cluster)] == ["own.yaml on w1: Kubernetes 1.37 starts no static pod"]


def test_only_minors_on_the_path_count():
    (said,) = refusals(using("1.34.3", git_repo=["Pod a/b"]), inputs=LISTED)
    assert said.startswith("Pod a/b: Kubernetes 1.36 starts no pod with a gitRepo volume")
    assert upgrade(using("1.36.5", git_repo=["Pod a/b"]))["warnings"] == []
    assert "were not checked" in refusals(using("1.36.5", "timeout"))[0]


def test_an_ambiguous_address_is_refused_only_in_pods():
    (warning,) = upgrade(using("1.34.3", ambiguous_address=["Service a/b"]), inputs=LISTED)["warnings"]
    assert warning.startswith("Service a/b: Kubernetes 1.36 rejects new objects")
    (said,) = refusals(using("1.34.3", ambiguous_pod_address=["Deployment a/b"]), inputs=LISTED)
    assert said.startswith("Deployment a/b: Kubernetes 1.36 rejects new pods")


def test_a_shared_volume_is_refused_only_where_it_would_be_mounted_with_a_label():
    cluster = using("1.36.5", shared_selinux_volume=["Pod a/x", "Pod a/y"])
    assert upgrade(cluster)["warnings"] == []
    cluster["found"]["w1"]["upgrade"] = {**cluster["found"]["w1"]["upgrade"], "selinux": True}
    assert "does not let pods with different SELinux labels" in refusals(cluster)[0]
    cluster["cluster"]["documents"] = {**cluster["cluster"]["documents"], "kubelet": "featureGates: {SELinuxMount: false}"}
    assert upgrade(cluster)["warnings"] == []


def test_refusals():
    assert refusals(using("1.36.5", alpha_scheduling=["PodGroup a/b"]))[0].startswith("PodGroup a/b: Kubernetes 1.37 cannot read")
    cluster = using("1.34.3", exec_probe=["Pod a/b"])
    assert upgrade(cluster, inputs=LISTED)["warnings"] == []
    cluster["cluster"]["documents"] = {**cluster["cluster"]["documents"], "kubelet": "featureGates: {ExecProbeTimeout: false}"}
    assert any(line.startswith("Pod a/b: Kubernetes 1.35 enforces") for line in refusals(cluster, inputs=LISTED))
