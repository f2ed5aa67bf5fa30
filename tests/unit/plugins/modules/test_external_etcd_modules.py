# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What modules do for an etcd that does not run on the control planes."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, etcd_facts, external, joining
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    API_SERVER_MANIFEST,
    ETCD_CA,
    ETCD_CA_KEY,
    ETCD_MANIFEST,
    ApiServer,
    has_node_traces,
    read_traces,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_etcd
from ansible_collections.quorum.kubeadm.plugins.modules import _authority_keys, join_credentials, kubeadm_init, kubeadm_upgrade

from builders.authority import authority, served
from builders.kubeadm_certificates import Machine
from builders.kubeadm_init import PARAMS, Kubeadm
from builders.machines import CAPTURED, FIXTURES, lay_out

CA = CAPTURED["ca.crt"]
URL = "https://198.18.64.51:2379"
API_SERVER = CAPTURED["kube-apiserver.yaml"].replace("https://127.0.0.1:2379", URL)
EXTERNAL = {
    "endpoints": [URL],
    "caFile": "/etc/kubernetes/pki/etcd/ca.crt",
    "certFile": "/etc/kubernetes/pki/apiserver-etcd-client.crt",
    "keyFile": "/etc/kubernetes/pki/apiserver-etcd-client.key",
}
VOTER, LEARNER = json.loads((FIXTURES / "cluster/etcd_members.json").read_text())["members"]
PEER = LEARNER["peerURLs"][0]


def test_only_a_dedicated_host_reports_its_member(tmp_path):
    lay_out(tmp_path, {ETCD_MANIFEST: "etcd.yaml", ETCD_CA: CA, API_SERVER_MANIFEST: API_SERVER})
    assert (etcd_facts.read_etcd_facts(tmp_path)["address"], etcd_facts.read_external(tmp_path)) == (None, None)
    facts = etcd_facts.read_etcd_facts(lay_out(tmp_path, {etcd_facts.STANDALONE_KUBELET: ""}))
    assert (facts["name"], facts["address"], facts["has_ca_key"], facts["ca_hash"][:7]) == ("cp1", "198.18.79.11", False, "sha256:")


def test_joining_control_planes_get_the_files_that_the_api_server_uses(tmp_path):
    lay_out(tmp_path, {API_SERVER_MANIFEST: API_SERVER})
    documents = join_credentials.certificate_documents({"cri_socket": "unix:///x"}, ApiServer("198.18.64.11", 6443), "v1.37.2", "key", tmp_path)
    assert documents[1]["etcd"] == {"external": EXTERNAL}


def install(root, certificate=CA):
    return _authority_keys.for_etcd({"authority": {"certificate": certificate, "key": "key"}}, False, None, root)["changed"]


def test_only_what_is_missing_of_the_ca_is_written_and_no_other_is_replaced(tmp_path):
    before = lay_out(tmp_path, {ETCD_CA: CA}).joinpath(ETCD_CA).stat()
    assert (install(tmp_path), install(tmp_path)) == (True, False)
    assert ((tmp_path / ETCD_CA).stat().st_ino, (tmp_path / ETCD_CA_KEY).stat().st_mode & 0o777) == (before.st_ino, 0o600)
    with pytest.raises(Refused, match="is the CA of another etcd"):
        install(tmp_path, served("other", authority("other"), [], 1))


def test_a_control_plane_with_etcds_ca_alone_needs_no_reset_and_keeps_it_in_one(node, monkeypatch):
    monkeypatch.setattr(kubeadm_init, "wait_ready", lambda *_arguments: None)
    root, kubeadm = node("authority"), Kubeadm(node)
    asked_after = []
    monkeypatch.setattr(external, "refuse_another_cluster", lambda *_arguments: asked_after.append(kubeadm.calls[-1]))
    install(root)
    assert not has_node_traces(read_traces(root))
    lay_out(root, {"etc/kubernetes/pki/apiserver.crt": "left by a killed init"})
    configuration = {**PARAMS["cluster_configuration"], "etcd": {"external": EXTERNAL}}
    kubeadm_init.initialise({**PARAMS, "cluster_configuration": configuration, "reset": True}, False, kubeadm, root)
    assert [call.partition(" --")[0] for call in kubeadm.calls] == ["reset", "init phase certs apiserver-etcd-client", "init"]
    assert kubeadm.found[1] == ["pki/ca.crt", "pki/ca.key", "pki/etcd/ca.crt", "pki/etcd/ca.key", "pki/quorum.kubeadm.unfinished"]
    assert ["etcd" in documents[1] for documents in kubeadm.documents[1:]] == [False, True]
    assert asked_after == kubeadm.calls[1:2], "etcd is asked as soon as there is a client certificate"


@pytest.mark.parametrize(("stored", "own", "refused"), [(None, None, False), (CA, None, True), (CA, CA, False), ("another CA", CA, True)])
def test_the_data_of_another_cluster_are_not_written_over(tmp_path, monkeypatch, stored, own, refused):
    asked = []

    def ask(_url, body):
        asked.append(base64.b64decode(body["key"]).decode())
        return {"kvs": [{"value": base64.b64encode(f"k8s\0{stored}".encode()).decode()}]} if stored else {}

    monkeypatch.setattr(etcd, "asker_with", lambda _context: ask)
    lay_out(tmp_path, {"etc/kubernetes/pki/ca.crt": own} if own else {})
    configuration = {"etcd": {"external": {"endpoints": [URL]}}, "apiServer": {"extraArgs": [{"name": "etcd-prefix", "value": "second/"}]}}
    if refused:
        with pytest.raises(Refused, match="another Kubernetes cluster below /second"):
            external.refuse_another_cluster(configuration, tmp_path)
    else:
        external.refuse_another_cluster(configuration, tmp_path)
    assert asked == ["/second/configmaps/kube-system/extension-apiserver-authentication"]


class Etcd:
    """Refuses each kind of change once, as etcd does shortly after another one."""

    def __init__(self, *members):
        self.members, self.changes = [dict(member) for member in members], []

    def __call__(self, url, body):
        verb = url.rpartition("/")[2]
        if verb != "list":
            self.changes.append(verb)
            if self.changes.count(verb) == 1:
                raise etcd.EtcdError("etcdserver: unhealthy cluster")
        if verb == "add":
            self.members.append({"ID": LEARNER["ID"], **body})
        elif verb == "promote":
            assert body == {"ID": LEARNER["ID"]}
            del self.members[-1]["isLearner"]
        return {"members": self.members}


@pytest.mark.parametrize(("there", "changes"), [((VOTER,), ["add", "add"]), ((VOTER, LEARNER), [])])
def test_a_member_is_added_once_as_a_learner_and_then_promoted(there, changes):
    ask = Etcd(*there)
    flag = joining.announce(ask, [URL], "etcd2", PEER, Deadline(5), lambda _seconds: None)
    assert sorted(flag.split(",")) == ["cp1=https://198.18.79.11:2380", f"etcd2={PEER}"]
    assert (ask.changes, ask.members[-1]) == (changes, LEARNER)
    assert [joining.promote(ask, [URL], PEER, Deadline(5), lambda _seconds: None) for _again in range(2)] == [True, False]


def test_a_member_that_etcd_does_not_list_is_not_waited_for_without_end():
    with pytest.raises(etcd.EtcdError, match="etcd has no member at"):
        joining.promote(Etcd(VOTER), [URL], PEER, Deadline(0))


@pytest.mark.parametrize(("path", "said"), [("var/lib/etcd/member/wal", "manifest is missing"), ("etc/kubernetes/kubelet.conf", "is a node of a cluster")])
def test_no_member_is_started_over_what_a_host_has(tmp_path, path, said):
    with pytest.raises(Refused, match=said):
        kubeadm_etcd.work({}, False, None, lay_out(tmp_path, {path: ""}))


@pytest.mark.parametrize("has_key", [True, False])
def test_the_client_certificate_is_renewed_unless_it_is_someone_elses(tmp_path, has_key):
    machine = Machine(tmp_path)
    (tmp_path / ETCD_MANIFEST).unlink(missing_ok=True)
    lay_out(tmp_path, {API_SERVER_MANIFEST: API_SERVER, **({ETCD_CA_KEY: "key"} if has_key else {})})
    assert ("apiserver-etcd-client" in machine.certificates()["renewed"]) is has_key

    ran = []
    params = {"configuration": {}, "certificate_validity": "4380h", "version": "1.37.2"}
    kubeadm_upgrade.renew_etcd_client(params, lambda argv, stdin=None: ran.append((argv[1:4], "4380h" in stdin)) or Result(0, "", ""), tmp_path)
    assert ran == ([(["certs", "renew", "apiserver-etcd-client"], True)] if has_key else [])
