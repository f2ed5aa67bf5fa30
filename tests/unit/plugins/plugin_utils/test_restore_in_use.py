# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a restore after a repair, with the owner's endpoint, and with encrypted objects in a snapshot on a host."""

from __future__ import annotations

import base64
import copy
import json
from dataclasses import replace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, layout_in, mark
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import plan as restore_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import from_host, with_encryption

from builders import removal
from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, LEASE, OURS, living, request
from builders.irreversible_steps import with_endpoint
from builders.restoration import NOW, RECORD, SNAPSHOT, refused, restored

OVER = {"restore_over": "kubernetes"}
MOVED = "/var/lib/etcd-restored/member/snap/db"
VIP = "198.18.64.10"
POD = {"manifest": "/etc/kubernetes/manifests/vip.yaml", "addresses": [VIP]}
OLD, NEW = ({"name": name, "secret": base64.b64encode(name[0].encode() * 32).decode()} for name in ("old", "new"))


def having(found, hosts, **facts):
    return {**found, **{host: {**found[host], **facts} for host in hosts}}


def down(**facts):
    return having(living(), CONTROL_PLANES, api_ready=False, api_problem="etcd failed", etcd_revision=1_000_049_000, etcd_database=MOVED, **facts)


def on_cp1(path="/root/etcd.db", **encrypted):
    found = {"path": path, "problem": None, "taken": "2026-11-28T17:00:00Z", "revision": 7, "ca_hash": OURS, "ca_certificate": "the CA"}
    return from_host("cp1", {**found, "encrypted": encrypted})


@pytest.mark.parametrize("record", [None, {**RECORD, "revision": 40_000}], ids=["after a repair", "after a killed restore of another snapshot"])
def test_data_with_a_later_revision_is_replaced_with_a_warning(record):
    plan = restored(down(unfinished_restore=record))
    assert plan["restore"]["replaced"] == list(CONTROL_PLANES)
    assert f"To restore that data instead, use -e restore=cp1:{MOVED}." in " ".join(plan["warnings"])


def test_a_killed_restore_begins_again_only_on_request():
    found = down(unfinished_restore=RECORD)
    (problem,) = refused(found, words=OVER)
    assert f"-e restore=cp1:{MOVED}" in problem and "-e restore_again=yes" in problem
    assert refused(found, words={"restore_again": "no"}) == [problem]
    assert restored(found, words={"restore_again": "yes"})["restore"]["path"] == SNAPSHOT["path"]


def test_a_restore_that_serves_and_cannot_end_can_be_replaced(monkeypatch):
    monkeypatch.setattr(restore_plan, "_snapshot", lambda *_arguments: (SNAPSHOT, None))

    def planned(verdict="dead", **words):
        there = {**CLUSTER, "lease": {**LEASE, "procedure": "restore"}}
        asked = request(found=living(), cluster=there, procedure="restore", lease_verdict=verdict, words=words)
        return make_plan(restore_plan.prepare(replace(asked, now=NOW), None))["restore"]

    assert planned(**OVER) is None
    assert planned(**OVER, restore_again="yes")["path"] == SNAPSHOT["path"]
    with pytest.raises(Refused, match="-e restore_over=kubernetes` with the same options"):
        planned(restore_again="yes")
    with pytest.raises(Refused, match="restore is running"):
        planned("alive", **OVER, restore_again="yes")


def test_the_usual_database_is_not_taken_silently_for_that_of_a_moved_etcd():
    warnings = restored(down(), on_cp1("/var/lib/etcd/member/snap/db"))["warnings"]
    assert f"etcd on cp1 does not use /var/lib/etcd/member/snap/db. To restore its current data, use -e restore=cp1:{MOVED}." in warnings


def test_the_plan_names_the_static_pods_that_stay():
    found = copy.deepcopy(down())
    found["cp2"]["condition"]["leftovers"]["static_pods"] = ["etcd.yaml", "etcd.yaml.bak", "vip.yaml"]
    found["cp2"]["condition"]["duplicate_manifests"] = [["etcd.yaml", "etcd.yaml.bak"]]
    assert [line.split() for line in restored(found)["summary"] if "static pods" in line] == ["cp2 keeps the static pods in vip.yaml".split()]


def served_by(*hosts, mover=None):
    given = with_endpoint(VIP)
    return {**given, "found": having(given["found"], hosts, address_movers=[mover or POD])}


@pytest.mark.parametrize("mover", [POD, {**POD, "addresses": []}, {**POD, "manifest": ""}], ids=["kube-vip", "no address is known", "a service"])
def test_the_last_host_that_can_have_the_virtual_ip_stays(mover):
    (problem,) = removal.refused("cp1", **served_by("cp1", mover=mover))
    assert problem.startswith(f"cp1: no other host can serve the endpoint {VIP}:6443") and (mover["manifest"] or "the service keepalived") in problem
    assert list(removal.removing("cp2", **served_by("cp1", mover=mover))["leaving"]) == ["cp2"]
    assert list(removal.removing("cp1", **served_by("cp1", "cp3", mover=mover))["leaving"]) == ["cp1"]


def test_another_address_or_a_host_without_the_port_does_not_count():
    assert removal.removing("cp1", **served_by("cp1", mover={**POD, "addresses": ["198.18.64.99"]}))["leaving"]
    given = served_by("cp1", "w1")
    given["found"] = having(given["found"], ["cp1"], listening=[{"port": 6443, "address": "::", "process": "kube-apiserver"}])
    assert "no other host can serve" in removal.refused("cp1", **given)[0]


def test_the_first_control_plane_has_to_serve_the_endpoint():
    asked = {"words": OVER, "snapshot": {**SNAPSHOT, "cluster": with_endpoint(VIP)["cluster"]}}
    assert restored(**served_by("cp1", "cp2"), **asked)["primary"] == "cp1"
    (problem,) = refused(**served_by("cp2", "cp3"), **asked)
    assert "cp1: is restored first, but only cp2 and cp3 can serve" in problem and "list cp2 first" in problem
    # Neither is stopped.
    assert restored(**served_by("cp2", mover={**POD, "manifest": ""}), **asked) and restored(**served_by("w1"), **asked)
    assert "only cp2 can serve" in refused(**with_endpoint(ADDRESSES["cp2"]), snapshot=on_cp1(), words=OVER)[0]


def encrypting(*keys):
    layout = {"secrets": [{"kind": "secretbox", "name": "new", "mark": mark(**NEW)}, {"kind": "identity", "name": "", "mark": ""}]}
    return {"found": down(encryption={"flag": FILE, "layout": layout}), "inputs": {"cluster_encryption_keys": list(keys)}}


def test_a_snapshot_on_a_host_needs_the_keys_that_its_objects_name():
    snapshot = on_cp1(secrets=[["aescbc", "old"], ["secretbox", "new"]])
    (problem,) = refused(**encrypting(NEW), snapshot=snapshot)
    assert "cluster_encryption_keys: lacks the key old" in problem and "/root/etcd.db needs it" in problem
    assert "lacks the key old" in refused(down(), on_cp1(secrets=[["aescbc", "old"]]))[0]
    providers = restored(**encrypting(NEW, OLD), snapshot=snapshot)["nodes"]["cp1"]["encryption"]["secrets"]
    assert [(one["kind"], one["name"]) for one in providers] == [("secretbox", "new"), ("aescbc", "old"), ("identity", "")]
    assert providers[1]["mark"] == mark(**OLD)


@pytest.mark.parametrize("in_inventory", [True, False])
def test_the_owners_file_needs_them_too(in_inventory):
    path = "/etc/kubernetes/enc/encryption.yaml"

    def given(*keys):
        text = json.dumps({"kind": "EncryptionConfiguration", "resources": [{"resources": ["*.*"], "providers": [{"aescbc": {"keys": keys}}]}]})
        volume = {"name": "enc", "hostPath": "/etc/kubernetes/enc", "mountPath": "/etc/kubernetes/enc"}
        inputs = {"cluster_kubeadm_config": {"apiServer": {"extraArgs": [{"name": "encryption-provider-config", "value": path}], "extraVolumes": [volume]}}}
        return {
            "found": down(encryption={"flag": path, "layout": None, "own_layout": layout_in(text)}),
            "inputs": {**inputs, **({"cluster_files": [{"path": path, "content": text}]} if in_inventory else {})},
            "snapshot": on_cp1(secrets=[["aescbc", "old"]]),
        }

    assert restored(**given(NEW, OLD))["restore"]
    (problem,) = refused(**given(NEW))
    assert f"{path} lacks the key old (aescbc, for secrets)" in problem


def test_an_archive_gets_the_flag_for_encryption_that_only_the_manifests_had():
    flag, other = {"name": "encryption-provider-config", "value": "/etc/enc/keys.yaml"}, {"name": "v", "value": "2"}
    volume = {"name": "enc", "hostPath": "/etc/enc", "mountPath": "/etc/enc"}
    described = {"apiServer": {"extraArgs": [other, flag], "extraVolumes": [volume]}}
    merged = with_encryption({"clusterName": "ours", "apiServer": {}}, described)
    assert merged == {"clusterName": "ours", "apiServer": {"extraArgs": [flag], "extraVolumes": [volume]}}
    assert with_encryption(merged, described) == merged
