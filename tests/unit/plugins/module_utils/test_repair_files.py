# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Damaged files, from the reader through the diagnosis to the remedy, on hosts whose files the real kubeadm has written."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import os
import shutil
from datetime import datetime, timedelta

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.filter._hostvars import serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import archive as archives
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import certificates, key_pairs, kubelet_serving, shared_keys, verification
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_render
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, membership, node_state, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST, KUBELET_CERTIFICATE, PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import formats, reader, remedy, restarts, settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.api_server_files import PATHS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import archived_keys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import diagnose
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused as PlanRefused

from builders.cluster_plan import living, plan
from builders.repair_files import ADDRESSES, CONFIG, KUBELET_CONF, SCHEDULER, causes, edit, found, host, problems, repair, run_in, version, write
from builders.repair_files import fixture_built, fixture_make  # noqa: F401  # pylint: disable=unused-import

GARBAGE = b"\0\xff\xfe" * 20


def test_healthy_hosts_have_no_cause(make):
    root = make("cp1")
    for optional in ("etc/kubernetes/super-admin.conf", f"{PKI}/front-proxy-ca.key"):
        (root / optional).unlink()
    (root / SCHEDULER).rename(root / f"{SCHEDULER}.renamed")
    edit(root / API_SERVER_MANIFEST, "=/etc/kubernetes/pki/apiserver.crt", "=/etc/kubernetes/pki/own.crt")
    (root / PKI / "apiserver.key").unlink()
    assert not causes(root, make("w1"))


@pytest.mark.parametrize("problem", [formats.MISSING, formats.EMPTY, formats.BINARY, formats.INCOMPLETE])
def test_every_file_is_found_and_the_host_stays_a_control_plane(make, problem):
    root = make("cp1")
    files = [path for path in (root / "etc").rglob("*.*") if path.name != "super-admin.conf"] + [root / CONFIG, root / "var/lib/kubelet/kubeadm-flags.env"]
    for path in files:
        path.write_bytes({formats.BINARY: GARBAGE, formats.INCOMPLETE: path.read_bytes()[: path.stat().st_size * 3 // 4]}.get(problem, b""))
        if problem == formats.MISSING:
            path.unlink()
    assert problems(root) == {str(path.relative_to(root)): problem for path in files}
    assert node_state.read_membership(root)["state"] == "control_plane"
    assert (encryption_at_rest.read(root)["flag"], kubelet_server.left_elsewhere(root), restored_node.keys_to_restore(root)) == (None, [], None)
    assert not kubelet_serving.read_serving(run_in(""), root)["requested"]


def test_a_manifest_is_not_whole_at_any_line(built):
    lines = built[1][SCHEDULER].splitlines(True)
    assert [count for count in range(len(lines)) if formats.is_manifest("".join(lines[:count]))] == [lines.index("status: {}\n")]


def test_a_part_of_an_address_is_none(built):
    assert node_state.flag(built[1][API_SERVER_MANIFEST].partition("address=192.0.2")[0] + "address=192.0.2", "advertise-address") is None


def test_unfinished_work_is_no_damage(make, monkeypatch):
    root = make("cp1")
    (root / ETCD_MANIFEST).unlink()
    (root / "var/lib/etcd/member").rmdir()
    assert reader.read(root, False) is None
    monkeypatch.setattr(membership, "read_own_node", lambda *_arguments: {"metadata": {"name": "cp1", "labels": {"node-role.kubernetes.io/control-plane": ""}}})
    assert problems(root) == {ETCD_MANIFEST: formats.MISSING}
    write(root / node_state.UNFINISHED_MARK, "join")
    assert (reader.read(root, False), membership.actual_membership(root)["state"]) == (None, "half_joined")


def test_certificates_are_issued_with_their_names_from_a_copied_ca(make):
    root, peer = make("cp1"), make("cp2")
    pki = root / PKI
    for target, source in (("apiserver.key", "sa.key"), ("etcd/peer.crt", "front-proxy-client.crt"), ("etcd/peer.key", "front-proxy-client.key")):
        shutil.copy(pki / source, pki / target)
    for name in ("sa.key", "ca.key"):
        shutil.copy(pki / "etcd/ca.key", pki / name)
    assert problems(root) == {
        f"{PKI}/apiserver.crt": reader.MISMATCHED,
        f"{PKI}/etcd/peer.crt": reader.FOREIGN,
        f"{PKI}/ca.key": "does not match its certificate",
        f"{PKI}/sa.key": "does not match sa.pub",
        f"{PKI}/sa.pub": "does not match sa.key",
    }
    repair(root, peer)
    assert {"hand.test", "inventory.test"} <= set(certificates.alternative_names((pki / "apiserver.crt").read_text()))
    assert all((pki / name).read_text() == (peer / PKI / name).read_text() for name in ("sa.key", "ca.key"))
    assert [path.read_text() for path in backups.DIRECTORY.rglob("sa.key.*")] == [(pki / "etcd/ca.key").read_text()]
    assert [cause.kind for cause in causes(root)] == ["files not loaded"]


def test_a_wrong_signature_is_found(make):
    root = make("cp1")
    paths = [f"{PKI}/apiserver.crt", f"{PKI}/front-proxy-client.crt"]
    for path in paths:
        der = certificates.der_certificate((root / path).read_text())
        write(root / path, f"-----BEGIN CERTIFICATE-----\n{base64.encodebytes(der[:-1] + bytes([der[-1] ^ 1])).decode()}-----END CERTIFICATE-----\n")
    assert problems(root, True) == dict.fromkeys(paths, reader.FOREIGN)


def test_a_replaced_ca_is_copied_back_and_nothing_is_issued(make):
    root, peer = make("cp1"), make("cp2")
    for suffix in ("crt", "key"):
        shutil.copy(root / PKI / f"etcd/ca.{suffix}", root / PKI / f"ca.{suffix}")
    assert node_state.read_membership(root)["ca_hash"] == node_state.read_membership(peer)["ca_hash"]
    assert repair(root, peer).written == [f"/{PKI}/ca.crt", f"/{PKI}/ca.key"]


@pytest.mark.parametrize("path", [f"{PKI}/sa.key", f"{PKI}/ca.key", "etc/own-encryption.json"])
def test_a_shared_key_is_never_generated(make, path):
    root = make("cp1")
    if path.endswith("json"):
        edit(root / API_SERVER_MANIFEST, "- kube-apiserver\n", f"- kube-apiserver\n    - --encryption-provider-config=/{path}\n")
    (root / path).unlink(missing_ok=True)
    (cause,) = causes(root)
    assert (cause.step, cause.evidence, "-e repair_archive=" in cause.remedy) == (None, [f"/{path} is missing"], True)


def test_different_service_account_keys_are_only_reported():
    found = {name: {"damage": {"files": reader.Files(faults=[], shared={"sa.key": name}, unused=[], pending=[], reconfiguring=False)}} for name in "ab"}
    (cause,) = diagnose(Facts({name: Machine(name, name, "", True) for name in found}, found))
    assert (cause.kind, cause.step) == ("different keys", None)


def test_the_cluster_is_read_on_an_undamaged_control_plane():
    nodes = {"cp1": {"api_ready": True, "damage": {"files": {"faults": [{"needed": True}]}}}, "cp2": {"api_ready": True}}
    assert serving([], {}, elsewhere=[{"item": name, "node": node} for name, node in nodes.items()]) == ["cp2", "cp1"]


def test_expired_control_planes_share_a_step_and_refuse_nothing(make, monkeypatch):
    monkeypatch.setattr(verification, "datetime", type("Later", (), {"now": lambda zone: datetime.now(zone) + timedelta(days=400)}))
    first, second = causes(make("cp1"), make("cp2"))
    assert (first.title, first.refuses, len(first.evidence)) == ("certificates have expired", False, 12)
    assert first.step.hosts == second.step.hosts == ["cp1", "cp2"]


def test_a_worker_gets_its_own_credentials_and_no_key_of_a_ca(make):
    root, peer = make("w1"), make("cp1")
    shutil.rmtree(root / "etc")
    write(root / CONFIG, "")
    write(root / kubelet_serving.SELF_SIGNED, "")
    repair(root, peer)
    found = node_state.read_membership(root)
    assert (found["state"], found["node_name"], found["endpoint"]) == ("worker", "w1", "https://api.lab.test:6443")
    assert [path.name for path in (root / PKI).iterdir()] == ["ca.crt"]
    assert f"client-key: /{KUBELET_CERTIFICATE}" in (root / KUBELET_CONF).read_text()


def test_a_node_without_its_certificate_keeps_its_name(make):
    root = make("cp2")
    write(root / KUBELET_CERTIFICATE, "")
    assert (node_state.read_membership(root)["node_name"], problems(root)) == ("cp2", {KUBELET_CERTIFICATE: formats.EMPTY})


def test_a_worker_of_another_cluster_is_not_taken_over(make):
    root, peer = make("w1"), make("cp1")
    (root / PKI / "ca.crt").unlink()
    write(root / KUBELET_CERTIFICATE, "".join((peer / PKI / f"etcd/peer.{suffix}").read_text() for suffix in ("crt", "key")))
    with pytest.raises(Refused, match="another cluster"):
        repair(root, peer)


def test_etcd_on_other_hosts(make):
    root = make("cp1")
    (root / ETCD_MANIFEST).unlink()
    (root / PKI / "etcd/peer.key").unlink()
    assert not causes(root, etcd=False)
    member = root.with_name("e1")
    for path in (f"{PKI}/etcd", "var"):
        shutil.copytree(root / path, member / path, ignore=shutil.ignore_patterns("kubelet-client*"))
    write(member / STANDALONE_KUBELET, "")
    assert list(problems(member)) == [ETCD_MANIFEST, f"{PKI}/etcd/peer.key"]


def test_a_manifest_gets_what_all_peers_have(make):
    root, *peers = (make(name) for name in ("cp1", "cp2", "cp3"))
    for one in (root, *peers):
        edit(one / ETCD_MANIFEST, "http://127.0.0.1:2381", f"http://{ADDRESSES[one.name]}:2381")
        edit(one / ETCD_MANIFEST, "memory: 100Mi", "memory: 1Gi")
    edit(peers[0] / ETCD_MANIFEST, "- etcd\n", "- etcd\n    - --log-level=debug\n")
    before = (root / ETCD_MANIFEST).read_text()
    write(root / ETCD_MANIFEST, "spec:\n  containers:\n  - command:\n    - etcd\n    - --force-new-cluster\n    - --snapshot-count=7\n    - --name=c")
    assert "changes on cp2 that the peers do not share" in repair(root, *peers).notes[0]
    expected = before.replace("count=10000", "count=7").replace("    - --key-file", "    - --initial-cluster-state=existing\n    - --key-file")
    assert (root / ETCD_MANIFEST).read_text() == expected


def test_a_manifest_from_a_backup_and_its_mirror_pod(make, monkeypatch):
    root = make("cp1")
    edit(root / SCHEDULER, "cpu: 100m", "cpu: 100m\n        memory: 1Gi")
    pod = yaml.safe_load((root / SCHEDULER).read_text())
    (root / SCHEDULER).rename(root / "etc/kubernetes/kube-scheduler.yaml")
    pod["metadata"]["annotations"] = {"kubernetes.io/config.mirror": "1"}
    container = pod["spec"]["containers"][0]
    container["command"][-1] = "--vmodule=a: {{ b }} #c"
    container["env"] = [{"name": "A", "value": "1"}]
    container["volumeMounts"].insert(0, {"name": "own", "mountPath": "/own"})
    pod["spec"]["volumes"][0]["hostPath"]["path"] = "/moved"
    pod["spec"]["volumes"].insert(0, {"name": "own", "hostPath": {"path": "/own"}})
    monkeypatch.setattr(remedy, "get_once", lambda *_arguments: Answer(200, json.dumps(pod)))
    repair(root)
    assert yaml.safe_load((root / SCHEDULER).read_text())["spec"] == pod["spec"]


@pytest.mark.parametrize("peers", [[], ["cp2"]])
def test_an_old_copy_only_adds_and_only_without_peers(make, peers):
    root = make("cp1")
    before, copy = settings.flags((root / SCHEDULER).read_text()), root / "etc/kubernetes/kube-scheduler.yaml.bak"
    (root / SCHEDULER).rename(copy)
    edit(copy, "--leader-elect=true", "--v=3")
    repair(root, *map(make, peers))
    assert settings.flags((root / SCHEDULER).read_text()) == before + ([] if peers else ["--v=3"])


def test_etcd_is_not_started_with_older_data(make):
    root = make("cp1")
    (root / ETCD_MANIFEST).unlink()
    for directory in ("etcd", "etcd-restored"):
        write(root / f"var/lib/{directory}/member/snap/db", "")
    os.utime(root / "var/lib/etcd/member/snap/db", (1, 1))
    with pytest.raises(Refused, match="/var/lib/etcd-restored has newer data"):
        repair(root)
    os.utime(root / "var/lib/etcd-restored/member/snap/db", (0, 0))
    assert repair(root).written == [f"/{ETCD_MANIFEST}"]


def test_a_key_that_one_host_keeps_goes_only_where_it_signs(make):
    roots = [make(name) for name in ("cp1", "cp2", "cp3")]
    (roots[1] / PKI / "etcd/ca.key").unlink()
    assert [cause.hosts for cause in causes(*roots)] == [["cp2"]]
    (roots[2] / PKI / "etcd/ca.key").unlink()
    (roots[2] / PKI / "etcd/peer.crt").unlink()
    assert [(cause.hosts, cause.remedy) for cause in causes(*roots)] == [(["cp3"], "copy etcd/ca.key from cp1; issue etcd-peer again")]


def test_an_applications_etcd_is_no_component(tmp_path):
    for pid in ("self", "1", "2"):
        for name, text in {"cmdline": "etcd", "cgroup": "kubepods", "stat": "1 (etcd)" + " 0" * 20, "ns/net": ""}.items():
            write(tmp_path / "proc" / pid / name, text)
    (tmp_path / "proc/1/ns/net").unlink()
    (tmp_path / "proc/1/ns/net").symlink_to(tmp_path / "proc/self/ns/net")
    assert [process.pid for process in static_pods.processes("etcd", tmp_path)] == [1]


def test_leftover_pods_alone_make_no_member(tmp_path):
    (tmp_path / "var/lib/kubelet/pods/1/volumes/kubernetes.io~projected").mkdir(parents=True)
    assert node_state.read_membership(tmp_path)["state"] == "clean"
    write(tmp_path / PKI / "ca.crt", "")
    assert node_state.read_membership(tmp_path)["state"] == "worker"


def test_a_control_plane_without_any_trace_has_to_join_again(make):
    root, found = make("cp1"), living()
    for directory in ("etc", "var/lib/etcd"):
        shutil.rmtree(root / directory)
    found["cp1"] = {**found["cp1"], **node_state.read_membership(root), "api_ready": False, "damage": {"files": reader.read(root, False)}}
    (cause,) = diagnose(Facts({"cp1": Machine("cp1", "cp1", "", True)}, found))
    assert (cause.step, "quorum.kubeadm.remove_node" in cause.remedy) == (None, True)
    assert not plan(found=found, procedure="repair")["initialise"]


def test_without_a_peer_documents_come_from_the_inventory_and_keys_only_if_they_are_the_same(make):
    root, policy, keys = make("cp1"), PATHS["audit-policy-file"], encryption_at_rest.FILE
    edit(root / API_SERVER_MANIFEST, "- kube-apiserver\n", f"- kube-apiserver\n    - --audit-policy-file={policy}\n    - --encryption-provider-config={keys}\n")
    wanted = causes(root)[0].step.arguments["cp1"]["described"]
    configuration = {"kind": "EncryptionConfiguration", "resources": [{"resources": ["secrets"], "providers": [{"identity": {}}]}]}
    files, done = {policy: "kind: Policy\n", keys: json.dumps(configuration)}, remedy.Remedy(host(root), "member", [], {})
    for content in (files[keys].encode(), b"rotated since"):
        backups._remember(keys, content)
    with pytest.raises(Refused, match="not the one that was last written"):
        done.write_described(wanted, files)
    backups._remember(keys, files[keys].encode())
    done.write_described(wanted, files)
    assert (done.written, problems(root)) == ([policy, keys], {})


def test_a_flag_whose_volume_is_lost_is_not_dropped(make):
    root = make("cp1")
    write(root / SCHEDULER, "spec:\n  containers:\n  - command:\n    - kube-scheduler\n    - --config=/own/file\n")
    with pytest.raises(Refused, match="has --config, whose volumes are not known"):
        repair(root)


def test_the_version_is_that_of_the_other_manifests(make, monkeypatch):
    root = make("cp1")
    edit(root / API_SERVER_MANIFEST, f":v{version()}", ":v1.35.1")
    monkeypatch.setattr(kubeadm_render, "render", lambda _described, version, *_rest: version)
    assert host(root).rendered() == "1.35.1"


def test_only_a_peers_own_address_is_replaced():
    assert settings.readdressed("a=[fd::1]:1\nb=fd::11\nc=fd::1,fd::2\n", "fd::1", "fd::2") == "a=[fd::2]:1\nb=fd::11\nc=fd::1,fd::2\n"


@pytest.mark.parametrize(("health", "spared"), [("+++", True), ("++-", False), ("-++", True), ("---", True), ("+", True), ("+++--", False), ("++L-", False)])
def test_etcd_restarts_only_if_the_others_have_a_quorum(health, spared):
    members = [{"learner": sign == "L", "healthy": sign != "-", "client_urls": [str(number)]} for number, sign in enumerate(health)]
    assert restarts.can_spare(members, ["0"]) is spared


def test_a_restart_that_the_cluster_cannot_spare_stays_pending(tmp_path, monkeypatch):
    write(tmp_path / reader.PENDING, "pods")
    write(tmp_path / API_SERVER_MANIFEST, "- --advertise-address=192.0.2.1\n")
    monkeypatch.setattr(restarts, "OTHERS", 0)
    monkeypatch.setattr(restarts, "why_not_ready", lambda *_arguments: "it does not answer")
    monkeypatch.setattr(static_pods, "outdated", lambda _root: ["etcd", "kube-apiserver", "kube-scheduler"])
    monkeypatch.setattr(static_pods, "start_anew", lambda *_arguments: None)
    restarted, left = restarts.restart_running(["192.0.2.2"], [], run_in(""), tmp_path)
    assert (restarted, len(left), (tmp_path / reader.PENDING).exists()) == (["kube-scheduler"], 2, True)


def test_a_restarted_api_server_has_to_answer_like_the_others(tmp_path, monkeypatch):
    write(tmp_path / reader.PENDING, "pods")
    done = []
    monkeypatch.setattr(static_pods, "outdated", lambda _root: ["kube-apiserver", "kube-scheduler"])
    monkeypatch.setattr(static_pods, "start_anew", lambda component, *_rest: done.append(component))
    monkeypatch.setattr(restarts.comparison, "take", lambda _root, others: f"compared with {others[0]}")
    monkeypatch.setattr(restarts.comparison, "check", lambda _root, answers: done.append(answers))
    restarts.restart_running(["192.0.2.2"], [], run_in(""), tmp_path)
    assert done == ["kube-apiserver", "compared with 192.0.2.2", "kube-scheduler"]


def test_the_kubelet_is_restarted_for_a_stopped_component_and_a_second_cause_is_reported(tmp_path, monkeypatch):
    write(tmp_path / SCHEDULER, "")
    (tmp_path / "proc").mkdir()
    monkeypatch.setattr(restarts.kubelet, "wait_up", lambda timeout, runner, root: None)
    monkeypatch.setattr(restarts, "READY", 0)
    monkeypatch.setattr(restarts, "STARTS", 0)
    commands = []
    (note,) = restarts.start_stopped(lambda argv: commands.append(argv) or Result(0, "", ""), tmp_path)
    assert (commands, note.startswith("kube-scheduler is not up")) == ([["systemctl", "restart", "kubelet.service"]], True)


@pytest.mark.parametrize("hosts", [("cp1",), ("cp1", "cp2", "cp3", "w1")])
def test_the_plan_survives_the_loss_of_etc_kubernetes(make, hosts):
    found = living()
    for name in hosts:
        root = make(name)
        shutil.rmtree(root / "etc")
        read = {**node_state.read_membership(root), "node_name": name, "damage": {"files": reader.read(root, False)}}
        found[name] = {**found[name], **read, "images": {}, "certificates": []}
    found = {name: {**node, "api_ready": False} for name, node in found.items()}
    assert not any(plan(found=found, procedure=procedure)["initialise"] for procedure in ("repair", "verify"))
    with pytest.raises(PlanRefused, match=r"quorum\.kubeadm\.repair") as refused:
        plan(found=found)
    assert "reset" not in str(refused.value)


def test_a_chain_that_is_in_use_is_copied(make):
    root, peer = make("cp1"), make("cp2")
    path, chain = f"{PKI}/ca-chain.crt", (root / PKI / "ca.crt").read_text() * 2
    for one in (root, peer):
        edit(one / "etc/kubernetes/manifests/kube-controller-manager.yaml", f"root-ca-file=/{PKI}/ca.crt", f"root-ca-file=/{path}")
    assert "followed by the certificates of its issuers" in str(causes(root, peer))
    write(peer / path, chain)
    write(root / path, chain[:-100])
    repair(root, peer)
    assert (root / path).read_text() == chain


@pytest.mark.parametrize("has_budget", [False, True])
def test_with_a_budget_the_kubelet_reports_elsewhere_while_its_api_server_restarts(tmp_path, monkeypatch, has_budget):
    asked = []
    write(tmp_path / reader.PENDING, "pods")
    monkeypatch.setattr(restarts, "require_startable", lambda *_arguments: None)
    monkeypatch.setattr(restarts.static_pods, "outdated", lambda _root: ["kube-apiserver"])
    monkeypatch.setattr(restarts.static_pods, "start_anew", lambda *_arguments: None)
    monkeypatch.setattr(restarts.kubelet_server, "has_budget", lambda _root: has_budget)
    monkeypatch.setattr(restarts.kubelet_server, "elsewhere", lambda *_arguments, when: contextlib.nullcontext(asked.append(when)))
    restarts.restart_running([], [], run_in(""), tmp_path)
    assert asked == [has_budget]


@pytest.fixture(name="left_elsewhere")
def a_kubelet_that_a_killed_run_has_left_with_another_api_server(make):
    root = make("cp1")
    own = node_state.kubeconfig_server((root / KUBELET_CONF).read_text())
    write(root / KUBELET_CONF, kubelet_server.pointed((root / KUBELET_CONF).read_text(), own, "https://192.0.2.2:6443"))
    return root, own


def test_the_api_server_needs_no_certificate_for_the_kubelets_temporary_server(left_elsewhere):
    assert problems(left_elsewhere[0]) == {}


def test_a_renewed_kubeconfig_does_not_keep_the_temporary_server(left_elsewhere):
    root, own = left_elsewhere
    assert node_state.kubeconfig_server(remedy._with_server("clusters:\n- cluster:\n    server: new\n", (root / KUBELET_CONF).read_text())) == own


def archive_of(root, directory, **changed):
    """A plain archive of the host's keys as they are now, without a database."""
    files = {**shared_keys.read(root), **{f"/{PKI}/{name.replace('_', '.')}": text for name, text in changed.items()}}
    snapshot = {"taken": "2027-01-01T00:00:00Z", "revision": 1, "keys": 1, "size": 1, "sha256": "0" * 64}
    cluster = {"name": "lab", "version": version(), "etcd_members": []}
    description = archives.describe(snapshot, cluster, root.name, node_state.read_membership(root)["ca_hash"], 2**20, False)
    with (directory / "lab-20270101T000000Z.tar").open("wb") as file:
        archives.write_tar(file, description, {"files": files, "cluster": cluster, "key": ""}, [b""], None)
    return directory / "lab-20270101T000000Z.tar"


def lost_key(root, directory, ca_hash, **words):
    read = {**found(root), "ca_hash": ca_hash}
    machines = {root.name: Machine(root.name, root.name, ADDRESSES[root.name], True, etcd=True)}
    (cause,) = diagnose(Facts(machines, {root.name: read}, inputs={"name": "lab", "snapshot_directory": str(directory)}, words=words))
    return cause


def take_from_archive(root, cause):
    work = cause.step.arguments[root.name]
    wanted = work["archive"]
    offer = archived_keys.offer(wanted["path"], lambda: Archive(root / wanted["path"], bytes), wanted["files"], wanted["cas"])
    assert set(offer["copies"]) <= set(wanted["files"])
    remedy.Remedy(host(root), work["etcd"], [offer], work["names"]).run()


def give_token(root, public_key):
    digest = hashlib.sha256(key_pairs.blocks(public_key, "PUBLIC KEY")[0]).digest()
    header = json.dumps({"alg": "ES256", "kid": base64.urlsafe_b64encode(digest).decode().rstrip("=")})
    write(root / "var/lib/kubelet/pods/1/volumes/kubernetes.io~projected/api/token", f"{base64.urlsafe_b64encode(header.encode()).decode().rstrip('=')}.e30.x")


@pytest.mark.parametrize("lost", [["sa.key"], ["sa.key", "sa.pub"], ["ca.key"], ["etcd/ca.crt", "etcd/ca.key"], ["front-proxy-ca.crt"]])
def test_a_key_that_no_peer_has_comes_from_the_newest_archive(make, tmp_path, lost):
    root = make("cp1")
    before, ca_hash, path = shared_keys.read(root), node_state.read_membership(root)["ca_hash"], archive_of(root, tmp_path)
    give_token(root, before[f"/{PKI}/sa.pub"])
    for name in lost:
        write(root / PKI / name, "")
    cause = lost_key(root, tmp_path, ca_hash)
    assert f"from the archive {path}" in cause.remedy
    take_from_archive(root, cause)
    assert (shared_keys.read(root), problems(root)) == (before, {})


@pytest.mark.parametrize(
    ("lost", "said"),
    [
        (["sa.key"], "does not match the half of the pair"),
        (["sa.key", "sa.pub"], "has signed no token"),
        (["ca.key"], "its ca.key does not match"),
        (["front-proxy-ca.crt"], "has signed none of this host's certificates"),
    ],
)
def test_a_key_from_before_a_rotation_is_not_taken(make, tmp_path, lost, said):
    root = make("cp1")
    run_in("")(["kubeadm", "init", "phase", "certs", "sa", f"--cert-dir={tmp_path}/old"])
    key, public = ((tmp_path / "old" / name).read_text() for name in ("sa.key", "sa.pub"))
    ca_hash, other = node_state.read_membership(root)["ca_hash"], (root / PKI / "etcd/ca.crt").read_text()
    archive_of(root, tmp_path, sa_key=key, sa_pub=public, ca_key=key, **{"front-proxy-ca_crt": other})
    give_token(root, (root / PKI / "sa.pub").read_text())
    for name in lost:
        write(root / PKI / name, "")
    with pytest.raises(Refused, match=f"nothing was taken .*{said}"):
        take_from_archive(root, lost_key(root, tmp_path, ca_hash))
    assert [(root / PKI / name).read_text() for name in lost] == [""] * len(lost)


@pytest.mark.parametrize(("ca_hash", "said"), [(f"sha256:{'1' * 64}", "of another cluster"), (None, "no host has a CA left")])
def test_an_archive_must_be_known_to_be_of_this_cluster(make, tmp_path, ca_hash, said):
    root = make("cp1")
    path = archive_of(root, tmp_path)
    (root / PKI / "sa.key").unlink()
    assert lost_key(root, tmp_path, ca_hash).step is None
    with pytest.raises(Refused, match=said):
        take_from_archive(root, lost_key(root, tmp_path, ca_hash, repair_archive=str(path)))
