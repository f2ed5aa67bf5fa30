# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an undelete writes and says, given a backup and the cluster."""

from __future__ import annotations

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import UNFINISHED
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.create import MANAGER
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import DEFINITIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete import backups, files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete.plan import Plan

SHOP = Name("namespaces", "", "shop")
KINDS = {
    "Namespace": ("namespaces", "v1"),
    "Secret": ("secrets", "v1"),
    "Service": ("services", "v1"),
    "ServiceAccount": ("serviceaccounts", "v1"),
    "ResourceQuota": ("resourcequotas", "v1"),
    "Pod": ("pods", "v1"),
    "Endpoints": ("endpoints", "v1"),
    "PersistentVolume": ("persistentvolumes", "v1"),
    "PersistentVolumeClaim": ("persistentvolumeclaims", "v1"),
    "StatefulSet": ("statefulsets.apps", "apps/v1"),
    "ReplicaSet": ("replicasets.apps", "apps/v1"),
    "Job": ("jobs.batch", "batch/v1"),
    "Basket": ("baskets.example.org", "example.org/v1"),
    "CustomResourceDefinition": (DEFINITIONS, "apiextensions.k8s.io/v1"),
}


def thing(kind, name, metadata=None, **fields):
    namespace = {} if kind in ("Namespace", "PersistentVolume", "CustomResourceDefinition") else {"namespace": "shop"}
    own = {"name": name, **namespace, "uid": f"old-{name}", "resourceVersion": "7", **(metadata or {})}
    return {"apiVersion": KINDS[kind][1], "kind": kind, "metadata": own, **fields}


def owned_by(kind):
    return {"ownerReferences": [{"apiVersion": "v1", "kind": kind, "name": "owner", "uid": "old-owner", "controller": True}]}


NAMESPACE = thing("Namespace", "shop")


def decoded(*backup, live=()):
    there = {(one["kind"], one["metadata"]["name"]): one for one in live}
    return {
        "pairs": [{"resource": KINDS[one["kind"]][0], "backup": one, "live": there.get((one["kind"], one["metadata"]["name"]))} for one in backup],
        "unread": {},
        "namespaces": {one["metadata"]["name"]: one for one in live if one["kind"] == "Namespace"},
        "volumes": [one for one in live if one["kind"] == "PersistentVolume"],
        "services": [one for one in live if one["kind"] == "Service"],
    }


def plan(*backup, live=(), replaces=False):
    return Plan(decoded(NAMESPACE, *backup, live=live), [SHOP], replaces)


def written(made):
    return {write["title"]: write for write in made.writes}


def test_data_come_before_workloads_and_operators_and_a_quota_last():
    definition = thing("CustomResourceDefinition", "baskets.example.org")
    made = plan(thing("ResourceQuota", "q"), thing("Basket", "b"), thing("StatefulSet", "s"), thing("Secret", "db", owned_by("Basket")), definition)
    assert [title.split()[0] for title in written(made)] == ["Namespace", "CustomResourceDefinition", "Secret", "StatefulSet", "Basket", "ResourceQuota"]
    secret = written(made)["Secret db"]
    assert (secret["body"]["metadata"], secret["owners"][0]["kind"]) == ({"name": "db", "namespace": "shop"}, "Basket")
    assert UNFINISHED in written(made)["Namespace shop"]["body"]["metadata"]["annotations"]


@pytest.mark.parametrize(
    "one",
    [
        thing("Pod", "p", owned_by("ReplicaSet"), spec={"restartPolicy": "Always"}),
        thing("Pod", "p", spec={"restartPolicy": "Never"}),
        thing("ReplicaSet", "r", owned_by("Deployment")),
        thing("Job", "j", owned_by("CronJob")),
        thing("Job", "j", status={"conditions": [{"type": "Complete", "status": "True"}]}),
        thing("Job", "j", status={"conditions": [{"type": "Failed", "status": "True"}]}),
        thing("Endpoints", "e", subsets=[{"addresses": [{"ip": "10.0.0.1", "targetRef": {}}]}]),
        thing("Basket", "run", status={"completionTime": "2027-01-01T00:00:00Z"}),
        thing("Secret", "s", {"deletionTimestamp": "2027-01-01T00:00:00Z"}),
    ],
)
def test_what_must_not_come_back_is_not_written(one):
    assert list(written(plan(one))) == ["Namespace shop"]


def test_the_claim_of_a_stateful_set_and_endpoints_by_hand_come_back():
    made = plan(thing("PersistentVolumeClaim", "c", owned_by("StatefulSet"), spec={}), thing("Endpoints", "e", subsets=[{"addresses": [{"ip": "10.0.0.1"}]}]))
    assert list(written(made))[1:] == ["PersistentVolumeClaim c", "Endpoints e"]


def test_a_job_that_was_running_is_suspended_and_loses_its_selector():
    labels = {"batch.kubernetes.io/controller-uid": "old", "app": "migrate"}
    body = written(plan(thing("Job", "j", spec={"selector": {}, "template": {"metadata": {"labels": labels}}})))["Job j"]["body"]
    assert body["spec"] == {"suspend": True, "template": {"metadata": {"labels": {"app": "migrate"}}}}


def volume(policy="Retain", phase="Released", claim="data", name="pv", **holder):
    spec = {"persistentVolumeReclaimPolicy": policy, "local": {"path": "/data"}, "claimRef": {"namespace": "shop", "name": claim, "uid": "old-data", **holder}}
    return thing("PersistentVolume", name, spec=spec, status={"phase": phase})


@pytest.mark.parametrize(
    ("backed_up", "live", "action", "lost"),
    [
        (volume(), [volume()], "patch", ""),
        (volume(), [volume(phase="Available", uid="")], None, ""),
        (volume(), [], "create", ""),
        (volume("Delete"), [volume("Delete", "Failed")], "patch", ""),
        (volume("Delete"), [], None, "was deleted, with its data"),
        (volume("Delete"), [volume("Delete")], None, "is being deleted"),
        (volume(), [volume(phase="Bound", claim="other")], None, "now belongs to the claim shop/other"),
        (volume(), [volume(name="twin")], None, "is now the volume twin"),
    ],
)
def test_a_claim_gets_its_volume_only_if_that_has_its_data(backed_up, live, action, lost):
    claim = thing("PersistentVolumeClaim", "data", {"annotations": {"pv.kubernetes.io/bind-completed": "yes"}}, spec={"volumeName": "pv"})
    made = plan(claim, backed_up, live=live)
    body = written(made)["PersistentVolumeClaim data"]["body"]
    assert (body["spec"], "annotations" in body["metadata"]) == ({} if lost else {"volumeName": "pv"}, False)
    assert written(made).get("PersistentVolume pv", {}).get("action") == action
    assert [lost in text for text in made.row("DATA LOST")] == ([True] if lost else [])


def test_a_service_gives_way_only_where_another_has_its_place():
    spec = {"clusterIP": "10.96.0.9", "clusterIPs": ["10.96.0.9"], "ports": [{"nodePort": 30001}, {"nodePort": 30002}]}
    made = plan(thing("Service", "web", spec=spec), live=[thing("Service", "other", spec={"ports": [{"nodePort": 30001}]})])
    assert written(made)["Service web"]["body"]["spec"] == {**spec, "ports": [{}, {"nodePort": 30002}]}
    assert made.row("note") == ["Service web: gets another node port: shop/other has 30001 now"]


def test_a_difference_is_named_without_its_value_and_replaced_only_if_asked():
    backup, live = thing("Secret", "db", data={"password": "b2xk"}), [NAMESPACE, thing("Secret", "db", {"resourceVersion": "9"}, data={"password": "bmV3"})]
    kept = plan(backup, live=live)
    assert (kept.writes, list(kept.lines())) == ([], ["  differs    Secret db: data.password", "  unchanged  1 object"])
    (write,) = plan(backup, live=live, replaces=True).writes
    assert (write["action"], write["body"]["data"], write["body"]["metadata"]["resourceVersion"]) == ("replace", {"password": "b2xk"}, "9")


def test_a_claim_is_never_replaced():
    backup, live = (thing("PersistentVolumeClaim", "data", spec={"volumeName": name}) for name in ("pv", "new"))
    made = plan(backup, live=[NAMESPACE, live, volume()], replaces=True)
    assert made.writes == []
    assert "former data are in the volume pv" in made.row("note")[0]
    (note,) = plan(backup, live=[NAMESPACE, live, volume(claim="other")]).row("note")
    assert "does not have its former data" in note and "delete" not in note


def test_what_cannot_be_replaced_is_neither_written_nor_recommended():
    frozen = [thing("Secret", "db", immutable=True, data={"password": text}) for text in ("b2xk", "bmV3")]
    ports = [thing("Service", name, spec={"ports": [{"nodePort": port}]}) for name, port in (("web", 30001), ("web", 30002), ("other", 30001))]
    for replaces in (False, True):
        made = plan(frozen[0], ports[0], live=[NAMESPACE, frozen[1], *ports[1:]], replaces=replaces)
        assert (made.writes, made.could_replace) == ([], False)
        assert "immutable" in made.row("differs")[0] and made.row("note") == ["Service web: cannot have the node port 30001 again: shop/other has it"]


def test_a_repeated_run_finishes_what_a_killed_one_has_created():
    account = thing("ServiceAccount", "default", imagePullSecrets=[{"name": "login"}])
    live = [
        thing("Namespace", "shop", {"annotations": {UNFINISHED: "true"}}),
        thing("Secret", "db", {"managedFields": [{"manager": MANAGER}]}),
        thing("ServiceAccount", "default"),
    ]
    made = plan(thing("Secret", "db"), account, thing("Secret", "later"), live=live)
    assert [write["action"] for write in made.writes] == ["finish", "replace", "finish", "create"]


def test_a_namespace_that_is_terminating_or_missing_is_refused():
    with pytest.raises(Refused, match="the namespace shop is still being deleted"):
        plan(live=[thing("Namespace", "shop", {"deletionTimestamp": "2027-01-01T00:00:00Z"})])
    with pytest.raises(Refused, match="the namespace shop does not exist"):
        Plan(decoded(thing("Secret", "db")), [Name("secrets", "shop", "db")])


def test_files_are_private_and_replace_nothing(tmp_path):
    finished = thing("Job", "j", spec={"template": {}}, status={"conditions": [{"type": "Complete", "status": "True"}]})
    manifests = files.manifests(decoded(thing("Secret", "db"), finished), [SHOP])
    assert (files.write(tmp_path, manifests, True), list(tmp_path.iterdir())) == (2, [])
    assert [files.write(tmp_path, manifests, False) for _run in range(2)] == [2, 0]
    (path,) = tmp_path.rglob("*.yaml")
    assert (yaml.safe_load(path.read_text())["metadata"], path.stat().st_mode & 0o777) == ({"name": "db", "namespace": "shop"}, 0o600)
    path.write_text("mine")
    with pytest.raises(Refused, match="exists with other content"):
        files.write(tmp_path, manifests, False)


def test_a_name_that_no_backup_has_tells_how_far_they_reach():
    text = backups.none_has([SHOP], {"cp1": {"searched": ["2027-01-02T00:00:00Z"]}}, ["2027-01-01T00:00:00Z"])
    assert text.startswith("none of the 2 backups from 2027-01-01T00:00:00Z to 2027-01-02T00:00:00Z has the namespace shop")
