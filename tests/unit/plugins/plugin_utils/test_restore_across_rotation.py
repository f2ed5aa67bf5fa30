# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives and restores on both sides of a rotation, from real files."""

from __future__ import annotations

import base64
import json
import os
from datetime import timedelta
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_node, restored_trust
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import ArchiveName, short_hash, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin as pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import history
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.steps.restored_trust import work
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.download import newest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.rotations import as_restored

from builders import authority as issued
from builders.cluster_plan import control_plane, node, request, worker
from builders.restoration import DEAD, NOW, SNAPSHOT, refused, restored
from builders.restore_across_rotation import NEW, OLD, ca

ROTATED = {**NEW, "retired-cas.crt": "".join(text for name, text in OLD.items() if name != "sa.pub")}
TRUST = {"ca": OLD["ca.crt"], "retired": NEW["ca.crt"], "key_ids": ["restored"], "stale_data": False}


@pytest.fixture(autouse=True)
def unprivileged(monkeypatch):
    monkeypatch.setattr(os, "fchown", Mock())
    monkeypatch.setattr(backups, "keep_copy", Mock())


def write(directory, files):
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def kubeconfig(authority):
    return f"clusters:\n- cluster:\n    certificate-authority-data: {base64.b64encode(authority.encode()).decode()}\n    server: https://api:6443\n"


def archive(files):
    return {**SNAPSHOT, "ca_hash": pin(files["ca.crt"]), "etcd_ca_hash": pin(files["etcd/ca.crt"]), "history": history(files)}


def hosts(files):
    """One control plane is left. The workers have joined late, and know of no rotation."""
    ca_hash = pin(files["ca.crt"])
    workers = {host: {**worker(host), "ca_hash": ca_hash, "key_histories": [history({"ca.crt": files["ca.crt"]})]} for host in ("w1", "w2", "w3")}
    return {**DEAD, **workers, "cp2": {**control_plane("cp2", api_ready=False), "ca_hash": ca_hash, "key_histories": [history(files)]}}


def advice(plan):
    return [warning.rpartition("rotate=")[2].rstrip("`.") for warning in plan["warnings"] if "undoes the rotation" in warning]


@pytest.mark.parametrize(("archived", "present"), [(OLD, ROTATED), (ROTATED, OLD)])
def test_an_archive_from_the_other_side_of_a_rotation_is_restored(archived, present):
    plan = restored(hosts(present), archive(archived))
    assert advice(plan) == ["cluster,etcd,front_proxy,service_account"]
    assert plan["restore_staying"] == ["cp1", "w1", "w2", "w3"] and present["ca.crt"] in plan["restore_known_cas"]


@pytest.mark.parametrize(("file", "name"), [("etcd/ca.crt", "etcd"), ("front-proxy-ca.crt", "front_proxy"), ("sa.pub", "service_account")])
def test_the_warning_names_only_what_differs(file, name):
    assert advice(restored(hosts({**OLD, file: NEW[file]}), archive(OLD))) == [name]
    assert not advice(restored(hosts(ROTATED), archive(ROTATED)))


def test_clusters_that_share_only_a_companys_ca_for_etcd_are_strangers():
    shared = {"etcd/ca.crt": ca(), "retired-cas.crt": ca()}
    assert any("cp2: belongs to another cluster" in line for line in refused(hosts({**NEW, **shared}), archive({**OLD, **shared})))


def test_after_a_killed_restore_the_evidence_is_in_what_was_set_aside(tmp_path):
    write(tmp_path / "var/lib/quorum.kubeadm/replaced/20261128T170000Z/kubernetes/pki", ROTATED)
    found = {**hosts(ROTATED), "cp2": node("cp2", key_histories=restored_node.key_histories(tmp_path))}
    assert NEW["etcd/ca.crt"] in restored(found, archive(OLD))["restore_known_cas"]


def test_an_etcd_host_is_recognised_by_a_control_planes_evidence():
    members = {"ours": node("w1", etcd={"ca_hash": pin(NEW["etcd/ca.crt"])}), "foreign": node("w2", etcd={"ca_hash": "other"})}
    seen = as_restored(request(found={**hosts(ROTATED), **members}), archive(OLD)).found
    assert [seen[host]["etcd"]["ca_hash"] for host in members] == [pin(OLD["etcd/ca.crt"]), "other"]


def test_an_archive_with_an_expired_ca_is_refused():
    (problem,) = refused(hosts(OLD), archive({**OLD, "etcd/ca.crt": ca(days=-1)}))
    assert "etcd's CA expired on 2026-11-27" in problem


def test_an_archive_made_during_a_rotation_has_only_what_signs(tmp_path):
    new, root = {**NEW, "ca.crt": ca("intermediate", "root")}, ca("root", "root")
    both = {name: new[name] + OLD[name] for name in OLD}
    write(tmp_path / PKI, {**both, "ca-chain.crt": both["ca.crt"] + ca("former root", "former root") + root})
    assert shared_keys.read(tmp_path)[f"/{PKI}/ca.crt"] == both["ca.crt"]
    (tmp_path / PKI / "rotation").mkdir()
    assert shared_keys.read(tmp_path) == {f"/{PKI}/{name}": text for name, text in {**ROTATED, **new, "ca-chain.crt": new["ca.crt"] + root}.items()}


def test_uploads_of_both_cas_are_one_series():
    lineage = [pin(OLD["ca.crt"]), pin(NEW["ca.crt"])]
    names = [ArchiveName(NOW + timedelta(hours=hour), "a", short_hash(one), "11111111") for hour, one in enumerate(["ffffffff", *lineage])]
    for files in (names, names[:2]):
        assert newest(list(map(str, files)), "", "a", lineage[1:], lineage) == str(files[-1])
    assert surplus(names, names[2], 1, lineage) == [names[1]]


@pytest.fixture(name="ended")
def pods(tmp_path, monkeypatch):
    """Sandbox 1 has a token of the restored key, 2 of another key, and 3 none."""
    for number, key in enumerate(("restored", "newer", None), 1):
        write(tmp_path / f"proc/{number}", {"comm": "pause\n", "cgroup": f"0::/kubepods-poda_{number}.slice"})
        token = base64.urlsafe_b64encode(json.dumps({"kid": key}).encode()).decode().rstrip("=")
        files = {"token": f"{token}.x.y", "ca.crt": "", "namespace": ""} if key else {}
        write(tmp_path / f"var/lib/kubelet/pods/a-{number}/volumes/kubernetes.io~projected/kube-api-access", files)
    ended = set()
    monkeypatch.setattr(os, "kill", lambda process, _signal: ended.add(process))
    return ended


def follow(root, client=None, status=0, **trust):
    return work({"step": "follow", "trust": {**TRUST, **trust}, "client": client}, False, Mock(return_value=Result(status, "", "")), Mock(), root)


def test_a_worker_moves_to_the_restored_ca_also_after_a_failure(tmp_path, ended):
    files = {f"{PKI}/ca.crt": NEW["ca.crt"], "etc/kubernetes/kubelet.conf": kubeconfig(NEW["ca.crt"]), KUBELET_CERTIFICATE: "newer"}
    write(tmp_path, {**files, f"{PKI}/rotation/record.json": "{}"})
    assert follow(tmp_path)["needs_certificate"]
    with pytest.raises(Exception, match="cannot be restarted"):
        follow(tmp_path, "issued", status=1)
    assert follow(tmp_path)["needs_certificate"] and not ended
    follow(tmp_path, "issued")
    assert [(tmp_path / path).read_text() for path in files] == [OLD["ca.crt"], kubeconfig(OLD["ca.crt"]), "issued"]
    assert ended == {1, 2} and sorted(os.listdir(tmp_path / PKI)) == ["ca.crt", "retired-cas.crt"]


@pytest.mark.parametrize(("trust", "wanted"), [({}, {2}), ({"stale_data": True}, {1, 2}), ({"key_ids": ["restored", "newer"]}, ()), ({"key_ids": []}, ())])
def test_with_the_same_ca_only_pods_that_need_it_restart(tmp_path, ended, trust, wanted):
    write(tmp_path / PKI, OLD)
    assert (follow(tmp_path, retired="", **trust)["changed"], ended) == (bool(wanted), set(wanted))


def test_old_data_with_todays_keys(tmp_path):
    write(tmp_path / PKI, ROTATED)
    kubectl = Mock()
    for files, stale in ((NEW, False), (OLD, True)):
        kubectl.objects.return_value = [{"data": {"kubeconfig": kubeconfig(files["ca.crt"])}}]
        restored_trust.note_stale_data(kubectl, tmp_path)
        trust = restored_trust.read(NEW["ca.crt"], tmp_path)
        assert (trust["stale_data"], trust["retired"]) == (stale, ROTATED["retired-cas.crt"])
    kubectl.objects.return_value = [{"data": {"client-ca-file": OLD["ca.crt"] + NEW["ca.crt"], "requestheader-allowed-names": "[]"}}]
    assert restored_trust.distrust(trust, kubectl, tmp_path)
    assert json.loads(kubectl.call_args.args[-1]) == {"data": {"client-ca-file": NEW["ca.crt"]}}


def test_only_copies_of_the_replaced_admin_conf_are_updated(tmp_path):
    signer = issued.authority("kubernetes")
    former, current, foreign = (issued.admin_conf(one + signer.pem, issued.served("admin", signer, [])) for one in (NEW["ca.crt"], OLD["ca.crt"], ca()))
    copies = {"home/a/.kube/config": former, "home/b/.kube/config": foreign}
    write(tmp_path, {**copies, f"{PKI}/ca.crt": "", "etc/kubernetes/admin.conf": current, "var/lib/quorum.kubeadm/replaced/1/kubernetes/admin.conf": former})
    assert restored_trust.record(TRUST, tmp_path) and not restored_trust.record(TRUST, tmp_path)
    assert [(tmp_path / path).read_text() for path in copies] == [current, foreign]
