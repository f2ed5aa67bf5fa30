# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`repair` names and mends intact certificates that clients reject, on hosts whose files the real kubeadm has written."""

from __future__ import annotations

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import serialization

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_foreign
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import record
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import host as rotating
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import reader, remedy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import diagnose
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import CLIENT, SERVER

from builders import repair_files
from builders.company import Issued, constraints
from builders.repair_files import CLUSTER, causes, edit, found, host, problems, repair, run_in
from builders.signed_certificates import leaf, usages

BUILT, MAKE = repair_files.fixture_built, repair_files.fixture_make
NAMES = ["kubernetes", "kubernetes.default.svc", "10.96.0.1", "api.lab.test", "192.0.2.1"]


def signing(root, stem="ca"):
    """The host's CA, as an issuer."""
    authority = Issued("ca")
    authority.private = serialization.load_pem_private_key((root / PKI / f"{stem}.key").read_bytes(), None)
    own = x509.load_pem_x509_certificate((root / PKI / f"{stem}.crt").read_bytes())
    authority.subject, authority.identifier = own.subject, own.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    return authority


def plant(root, stem, one):
    (root / PKI / f"{stem}.crt").write_text(one.certificate)
    (root / PKI / f"{stem}.key").write_text(one.key)


def rotate(root, monkeypatch, stages, **more):
    init = host(root).described.init
    params = {"names": ["cluster"], "given": {}, "revert": False, "at_once": False, "cluster_configuration": CLUSTER, "init_configuration": init}
    rotation = record.begin({**params, **more}, run_in(""), root)[1]
    monkeypatch.setattr(rotating.Host, "_restart", lambda *_arguments: None)
    for stage in stages:
        rotating.Host(rotation, CLUSTER, init, "", run_in(""), root).advance(stage)
    return rotation


def constrain(root, monkeypatch, *excluded):
    own = Issued("company", None, constraints(excluded=excluded))
    rotate(root, monkeypatch, ["distrust"], given={"cluster": [own.certificate, own.key, ""]}, at_once=True)
    record.end(root)
    return own


@pytest.mark.parametrize(
    ("stem", "names", "usage", "problem"),
    [
        ("apiserver", NAMES, CLIENT, "may not be used for serverAuth"),
        ("apiserver", NAMES[:3], SERVER, "is not valid for api.lab.test, 192.0.2.1"),
        ("apiserver", NAMES[3:], SERVER, "is not valid for kubernetes, kubernetes.default.svc, 10.96.0.1"),
        ("apiserver-kubelet-client", NAMES, SERVER, "may not be used for clientAuth"),
        ("etcd/peer", NAMES, SERVER, "may not be used for clientAuth"),
        ("etcd/peer", ["cp1"], "any", "is not valid for 192.0.2.1"),
        ("etcd/server", NAMES, SERVER, "is not valid for 127.0.0.1"),
    ],
)
def test_a_wrong_usage_or_a_missing_name_is_mended(make, stem, names, usage, problem):
    root = make("cp1")
    plant(root, stem, leaf(signing(root, issuing.authority_of(stem)), names, usages(usage)))
    (cause,) = causes(root)
    assert (cause.title, cause.evidence, cause.refuses) == ("clients reject certificates", [f"/{PKI}/{stem}.crt {problem}"], True)
    assert repair(root).written == [f"/{PKI}/{stem}.key", f"/{PKI}/{stem}.crt"]


def test_a_name_that_the_client_does_not_verify_is_not_missed(make):
    root = make("cp1")
    edit(root / "etc/kubernetes/admin.conf", "server: https://api.lab.test", "tls-server-name: kubernetes\n    server: https://tunnel.test")
    assert not problems(root)


def test_the_address_of_another_control_plane_is_not_missed(make):
    root = make("cp1")
    edit(root / "etc/kubernetes/admin.conf", "api.lab.test", "192.0.2.2")
    assert causes(root) and not causes(root, make("cp2"))


@pytest.mark.parametrize(("ahead", "count"), [(0, 1), (-90000, 0)])
def test_a_certificate_of_the_future_counts_only_by_a_right_clock(make, ahead, count):
    root = make("cp1")
    plant(root, "apiserver", leaf(signing(root), NAMES, days=(1, 9)))
    facts = Facts({"cp1": Machine("cp1", "cp1", "192.0.2.1", True, etcd=True)}, {"cp1": {**found(root), "clock_ahead": (ahead, ahead)}})
    assert [cause.refuses for cause in diagnose(facts)] == [False] * count


def test_a_forbidden_name_is_left_out_although_the_inventory_has_it(make, monkeypatch):
    root = make("cp1")
    plant(root, "apiserver", leaf(constrain(root, monkeypatch, "other.test"), [*NAMES, "hand.test", "api.other.test"]))
    assert causes(root)[0].evidence == [f"/{PKI}/apiserver.crt has names that its CA may not sign: api.other.test"]
    done = remedy.Remedy(host(root, controlPlaneEndpoint="api.other.test:6443", apiServer={"certSANs": ["api.other.test"]}), "member", [], {})
    done.run()
    assert not done.faults() and "issued without api.other.test" in done.notes[0]
    assert {*NAMES, "hand.test"} < set(alternative_names((root / PKI / "apiserver.crt").read_text()))


def test_a_forbidden_name_that_clients_use_is_left_to_the_owner(make, monkeypatch):
    root = make("cp1")
    constrain(root, monkeypatch, "other.test")
    edit(root / "etc/kubernetes/admin.conf", "api.lab.test", "api.other.test")
    (cause,) = causes(root)
    assert cause.step is None and cause.remedy.startswith("the CA may not sign api.other.test, by which clients connect")


@pytest.mark.parametrize("damage", ["deleted", "signed too early"])
def test_in_the_second_stage_of_a_rotation_the_old_ca_signs(make, monkeypatch, damage):
    root, path = make("cp1"), f"{PKI}/apiserver.crt"
    rotation = rotate(root, monkeypatch, ["trust", "issue"])
    assert not problems(root, thorough=True)
    if damage == "deleted":
        (root / path).unlink()
    else:
        plant(root, "apiserver", leaf(signing(root), NAMES))
        assert (problems(root), causes(root)[0].refuses) == ({path: reader.PREMATURE}, False)
    repair(root)
    assert not is_foreign((root / path).read_text(), (root / path).with_suffix(".key").read_text(), rotation["old"]["cluster"], True)
