# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's edits of objects. fixtures/edits has the add-ons of a cluster of 1.36 at each stage, up to an upgrade that kept nothing."""

from __future__ import annotations

import base64
import gzip
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits, applied_edits, fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import DAEMON_SET, DEPLOYMENT, DNS_CONFIG, IMAGES, touched
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import reconcile, release_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import VALUES, Revision, Wanted, values_digest
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.modules import _manifest_edits_info as manifest_edits_info

from builders.edits import MEMORY, Cluster, changed, stage


@pytest.mark.parametrize("name", ["untouched", "restarted", "overwritten"])
def test_a_restart_a_scale_and_an_upgrade_are_no_edits(name: str) -> None:
    assert [value for one in Cluster(name).report()["objects"].values() for value in one.values() if value] == []


def test_what_earlier_releases_left_on_kube_proxy_is_no_edit() -> None:
    moved = (*fields.dotted("spec.template.metadata.annotations"), "f:quorum.kubeadm/endpoint-change")
    for path, value in ((fields.dotted("spec.minReadySeconds"), 5), (fields.dotted("spec.updateStrategy.rollingUpdate.maxUnavailable"), 1), (moved, "a")):
        assert touched(changed(stage("untouched")[DAEMON_SET], path, value, "kubectl-patch")) == []


def test_edits_are_named_without_secrets() -> None:
    report = Cluster("edited").report()
    assert report["objects"][DEPLOYMENT]["kept"] == [
        "containers[coredns].resources.requests.cpu (removed)",
        "containers[coredns].resources.limits.memory: 512Mi",
    ]
    assert "env[TOKEN]" in str(report) and "not-to-be-shown" not in str(report)


def test_an_addon_that_kubeadm_does_not_manage_has_no_edits() -> None:
    cluster = Cluster("edited")
    cluster.live[addon_edits.KUBEADM_CONFIG]["data"]["ClusterConfiguration"] = "dns:\n  disabled: true\n"
    assert list(cluster.report()["objects"]) == [DAEMON_SET]


def test_an_edit_does_not_hide_a_patch_of_the_inventory() -> None:
    found = addon_edits.compare(stage("edited")[DEPLOYMENT], stage("rendered")[DEPLOYMENT], changed(stage("rendered")[DEPLOYMENT], MEMORY, "1Gi"))
    assert found.patched == [fields.Edit(MEMORY, "512Mi")] and len(found.kept) == 1


@pytest.mark.parametrize(("image", "is_named"), [("mirror:5000/coredns:v1.14.2", True), ("registry.k8s.io/coredns/coredns:v1.14.3", False)])
def test_an_image_is_never_kept(image: str, is_named: bool) -> None:
    cluster = Cluster("untouched")
    changed(cluster.live[DEPLOYMENT], IMAGES[DEPLOYMENT], image, "kubectl-set")
    found = cluster.report()["objects"][DEPLOYMENT]
    assert (found["kept"], found["image"] == image) == ([], is_named)


def test_a_run_that_was_killed_after_kubeadm_is_completed(tmp_path: Path) -> None:
    cluster = Cluster("edited")
    with pytest.raises(KeyboardInterrupt), cluster.keeping(tmp_path) as patches:
        given = json.loads(Path(patches, "corednsdeployment~edits+json.json").read_text(encoding="utf-8"))
        raise KeyboardInterrupt
    assert given[1] == {"op": "replace", "path": "/spec/template/spec/containers/0/resources/limits/memory", "value": "512Mi"}
    cluster.live, cluster.denies = stage("overwritten"), True
    with pytest.raises(KubectlError, match="They are in .*edits.json"):
        addon_edits.put_back(cluster.kubectl, tmp_path)
    cluster.denies = False
    changed(cluster.live[DEPLOYMENT], MEMORY, "1Gi", "kubectl-edit")
    assert addon_edits.put_back(cluster.kubectl, tmp_path)
    assert len(cluster.patches) == 5 and cluster.patches[DEPLOYMENT] == given[:1]
    assert not addon_edits.put_back(cluster.kubectl, tmp_path)


@pytest.mark.parametrize("migrated", [False, True])
def test_a_corefile_is_put_back_unless_kubeadm_has_migrated_it(tmp_path: Path, migrated: bool) -> None:
    cluster = Cluster("untouched")
    changed(cluster.live[DNS_CONFIG], fields.dotted("data.Corefile"), "mine", "kubectl-edit")
    with cluster.keeping(tmp_path):
        cluster.live = stage("overwritten")
        cluster.live[DNS_CONFIG]["data"].update({"Corefile-backup": "mine"} if migrated else {})
    assert list(cluster.patches) == ([] if migrated else [DNS_CONFIG])


def test_pods_that_wait_without_the_pull_secret_are_replaced(tmp_path: Path) -> None:
    cluster = Cluster("edited")
    pods = (("early", "Pending", []), ("late", "Pending", [{"name": "mirror"}]), ("serving", "Running", []))
    with cluster.keeping(tmp_path):
        cluster.live = stage("overwritten")
        cluster.pods = [{"metadata": {"name": name}, "status": {"phase": phase}, "spec": {"imagePullSecrets": secrets}} for name, phase, secrets in pods]
    assert cluster.deleted == ["early"]


def test_a_manifest_is_applied_without_the_edited_field() -> None:
    (applied,), lines = applied_edits.without_edited(Cluster("edited").kubectl, [stage("rendered")[DEPLOYMENT]], "kubeadm")
    assert fields.value_at(applied, MEMORY) is None and "memory: 512Mi" in lines[0]


def test_a_new_version_does_not_get_an_old_role() -> None:
    documents = [changed(stage("rendered")[DEPLOYMENT], IMAGES[DEPLOYMENT], "coredns:v2"), stage("rendered")["clusterrole/system:coredns"]]
    cluster = Cluster("edited")
    # Until the collection has applied an object, its rules are those of whatever version was installed.
    assert applied_edits.without_edited(cluster.kubectl, documents, "kubeadm")[0][1] == documents[1]
    cluster.live["clusterrole/system:coredns"]["metadata"]["managedFields"].append({"manager": "kubeadm", "operation": "Apply"})
    with pytest.raises(applied_edits.MixedVersions, match="^ClusterRole system:coredns has rules$"):
        applied_edits.without_edited(cluster.kubectl, documents, "kubeadm")


@pytest.mark.parametrize(("name", "stored", "named"), [("untouched", 1.0, ""), ("edited", 1.0, "memory: 512Mi"), ("untouched", 3.0, "inventory in size")])
def test_a_release_with_edits_is_refused(name: str, stored: float, named: str) -> None:
    there = Revision(1, "deployed", "dns", "1.0.0", {"size": stored}, "kind: List", {VALUES: values_digest({"size": 1})}, 0)
    release = reconcile.Release(Wanted("dns", "kube-system", values={"size": 2}), there)
    reconcile.check_edits([release], Cluster(name).kubectl, discards=False)
    assert named in release.problem if named else not release.problem


def stored_release(values: Any) -> dict[str, Any]:
    release = {"version": 1, "info": {"status": "deployed"}, "chart": {"metadata": {"name": "dns", "version": "1"}}, "config": values, "manifest": "kind: List"}
    metadata = {"namespace": "kube-system", "labels": {"name": "dns"}, "creationTimestamp": "2026-01-01T00:00:00Z"}
    return {"metadata": metadata, "data": {"release": base64.b64encode(base64.b64encode(gzip.compress(json.dumps(release).encode()))).decode()}}


@pytest.mark.parametrize(("wanted", "undone"), [({"a": {"b": 2}, "ab": 5}, []), ({"a": {"b": 1}, "ab": 5}, ["a.b"]), ({}, ["a"])])
def test_only_values_that_were_set_by_hand_are_protected(wanted: Any, undone: list[str]) -> None:
    cluster, given = Cluster("untouched"), {"a": {"b": 1}, "ab": 1}
    cluster.secrets = [stored_release(given)]
    there = Revision(2, "deployed", "dns", "1", {**given, "a": {"b": 2}}, "", {VALUES: values_digest(given)}, 0)
    assert release_edits.undone_values(cluster.kubectl, Wanted("dns", "kube-system", values=wanted), there) == undone


def as_applied(name: str) -> Cluster:
    """As if the collection had applied kubeadm's objects."""
    cluster = Cluster(name)
    for entry in (entry for one in cluster.live.values() for entry in one["metadata"].get("managedFields", ()) if entry["manager"] == "kubeadm"):
        entry.update(manager=applied_edits.MANAGER, operation="Apply")
    return cluster


def test_edits_are_named_without_an_inventory() -> None:
    cluster, line = as_applied("edited"), "Deployment kube-system/coredns has spec.replicas, containers[coredns].resources.limits.memory"
    cluster.secrets = [stored_release({})]
    assert f"kube-system/dns: {line}" in list(release_edits.of_all_releases(cluster.kubectl))
    assert line in applied_edits.without_manifest(cluster.kubectl)
    assert not list(applied_edits.without_manifest(Cluster("edited").kubectl))
    assert "restartedAt" not in str(list(applied_edits.without_manifest(as_applied("restarted").kubectl)))


def test_only_other_images_make_the_check_of_a_manifest_fail(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster, documents = as_applied("edited"), [stage("rendered")[name] for name in (DEPLOYMENT, "clusterrole/system:coredns")]
    cluster.live["clusterrole/system:coredns"]["metadata"]["managedFields"].append({"manager": applied_edits.MANAGER, "operation": "Apply"})
    monkeypatch.setattr(manifest_edits_info, "local_kubectl", lambda _deadline: cluster.kubectl)
    assert manifest_edits_info.compare(documents, "check") == {"kept": [], "problem": "", "same_images": True}
    assert len(manifest_edits_info.compare(documents, "inspect")["kept"]) == 2
    changed(documents[0], IMAGES[DEPLOYMENT], "coredns:v2")
    assert manifest_edits_info.compare(documents, "check")["failed"]
    assert "system:coredns has rules" in manifest_edits_info.compare(documents, "inspect")["problem"]
