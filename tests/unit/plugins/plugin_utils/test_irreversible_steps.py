# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would go with a node or an archive: local volumes, the endpoint, the backups of another cluster."""

from __future__ import annotations

import json
import tarfile
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.local_volumes import read_local_volumes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import snapshot_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import ADDRESSES, cluster, living, node, request
from builders.irreversible_steps import with_endpoint
from builders.removal import dead, refused, removing

HOSTNAME, ZONE, LVM = "kubernetes.io/hostname", "topology.kubernetes.io/zone", "openebs.io/nodeid"
NODES = [{"name": name, "labels": {HOSTNAME: f"{name}.lan", ZONE: zone, LVM: f"id-{zone}"}} for name, zone in (("w2", "a"), ("w3", "b"))]
LEDGER = {"name": "ledger", "claim": "default/data", "released": False, "path": "/data", "nodes": ["w3"]}
NAMED = "ledger (claim default/data, /data)"
CONSENT = {"abandon_local_volumes": "yes"}


def pinned(source, key, *values, operator="In"):
    term = {"matchExpressions": [{"key": key, "operator": operator, "values": list(values)}]}
    return {source: {"path": "/data"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}


def volumes(spec, phase="Bound", policy="Retain", owner="StatefulSet"):
    claimed = {} if phase == "Available" else {"claimRef": {"namespace": "default", "name": "data"}}
    volume = {"metadata": {"name": "ledger"}, "spec": {**spec, **claimed, "persistentVolumeReclaimPolicy": policy}, "status": {"phase": phase}}
    objects = {
        "/api/v1/persistentvolumes": [volume],
        "/api/v1/persistentvolumeclaims": [{"metadata": {"ownerReferences": [{"kind": owner, "controller": True}]}, "spec": {"volumeName": "ledger"}}],
        "/api/v1/namespaces/default/pods": [{"spec": {"nodeName": "w2", "volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}}],
    }
    return read_local_volumes(SimpleNamespace(pages=objects.__getitem__), NODES)


@pytest.mark.parametrize(
    ("spec", "places"),
    [
        (pinned("local", HOSTNAME, "w2.lan", "w3.lan"), [["w2", "w3"]]),
        (pinned("local", ZONE, "a", operator="NotIn"), [["w3"]]),
        (pinned("local", HOSTNAME, "removed"), []),
        (pinned("hostPath", HOSTNAME, "w3.lan"), [["w3"]]),
        ({"hostPath": {"path": "/data"}}, [["w2"]]),
        (pinned("csi", LVM, "id-b"), [["w3"]]),
        (pinned("csi", ZONE, "b"), []),
        (pinned("nfs", HOSTNAME, "w3.lan"), []),
    ],
)
def test_where_the_data_of_a_volume_are(spec, places):
    assert [one["nodes"] for one in volumes(spec)] == places


def test_only_volumes_with_lasting_data_count():
    spec = pinned("local", HOSTNAME, "w3.lan")
    assert volumes(spec) == [LEDGER] and volumes(spec, "Released") == [{**LEDGER, "released": True}]
    assert volumes(spec, "Available") == volumes(spec, "Released", "Delete") == volumes(spec, owner="Pod") == []


@pytest.mark.parametrize("state", [dead(), dead("w3")])
def test_a_node_with_a_local_volume_leaves_only_with_consent(state):
    state = {**state, "cluster": {**state["cluster"], "local_volumes": [LEDGER]}}
    (problem,) = refused("w3", **state)
    assert problem.startswith("w3: ") and NAMED in problem and "-e abandon_local_volumes=yes" in problem
    assert NAMED in " ".join(removing("w3", words={"remove": "w3", **CONSENT}, **state)["warnings"])
    assert NAMED in " ".join(removing("w3", words={"remove": "w3", **CONSENT}, **state)["closing"])


def test_a_volume_that_another_node_has_too_is_no_obstacle():
    shared = cluster(local_volumes=[{**LEDGER, "nodes": ["w2", "w3"]}])
    assert removing("w3", cluster=shared)["todo"] == ["w3"]
    assert refused("w2,w3", cluster=shared)[0].startswith("w2 and w3: local volumes there")


def test_a_new_machine_takes_the_volumes_of_a_node_only_with_consent():
    there, replaced = cluster(local_volumes=[LEDGER]), {**living(), "w3": node("w3")}
    assert make_plan(request(found=living(), cluster=there))["stale_nodes"] == []
    with pytest.raises(Refused, match="w3: would replace a Node with local volumes"):
        make_plan(request(found=replaced, cluster=there))
    assert NAMED in " ".join(make_plan(request(found=replaced, cluster=there, words=CONSENT))["warnings"])


def test_reset_names_the_volumes():
    given = {"procedure": "reset", "found": living(), "cluster": cluster(local_volumes=[LEDGER])}
    with pytest.raises(Refused, match="write -e reset=kubernetes .*the local volumes of w3: ledger"):
        make_plan(request(**given))
    assert NAMED in " ".join(make_plan(request(**given, words={"reset": "kubernetes"}))["warnings"])


@pytest.mark.parametrize("endpoint", [[ADDRESSES["cp1"]], ["cp1", "203.0.113.1"], ["api.example.org", ADDRESSES["cp1"]]])
def test_the_host_that_is_the_endpoint_stays(endpoint):
    (problem,) = refused("cp1", **with_endpoint(*endpoint))
    assert problem.startswith(f"cp1: the endpoint {endpoint[0]}:6443 leads only there") and "quorum.kubeadm.change_endpoint" in problem
    assert "is the endpoint" in removing("cp2", **with_endpoint(*endpoint))["notes"]["cp1"]


@pytest.mark.parametrize("endpoint", [["198.18.64.10"], ["api.example.org", ADDRESSES["cp1"], ADDRESSES["cp2"]], ["cp1", ADDRESSES["cp2"]]])
def test_a_virtual_ip_or_a_name_of_other_hosts_is_no_obstacle(endpoint):
    assert "is the endpoint" not in removing("cp1", **with_endpoint(*endpoint))["notes"].get("cp1", "")


@pytest.mark.parametrize("lines", [1, 2])
def test_a_name_that_leads_each_host_to_itself_is_no_obstacle(lines):
    given = with_endpoint("api.example.org", ADDRESSES["cp1"])
    for host, found in given["found"].items():
        found["resolved"] = {**found["resolved"], "addresses": [ADDRESSES[host]] * lines}
    assert removing("cp1", **given)["todo"] == ["cp1"]


def test_only_earlier_archives_of_the_same_cluster_are_deleted(tmp_path):
    def archive(year, ca_hash):
        path, description = tmp_path / f"kubernetes-{year}0101T000000Z.tar", tmp_path / snapshot_archive.DESCRIPTION
        description.write_text(json.dumps({"ca_hash": ca_hash}))
        with tarfile.open(path, "w") as tar:
            tar.add(description, description.name)
        return path

    archive(2021, "ours").write_text("unreadable")
    old, _foreign, newest, _future = archive(2022, "ours"), archive(2023, "theirs"), archive(2024, "ours"), archive(2099, "ours")
    assert snapshot_archive.surplus(tmp_path, "kubernetes", 1, newest) == [old]
