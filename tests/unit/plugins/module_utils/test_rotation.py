# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a host through a rotation, made by the real kubeadm. Processes are the subject of the long tests."""

from __future__ import annotations

import json
import shutil

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import certificate_renewal, issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CHAIN, ROTATION, SIGNER, read_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names, common_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, is_foreign, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import config_maps, files, host, progress, record
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CA_CERTIFICATE, KUBELET_CERTIFICATE, KUBERNETES, MANIFESTS, PKI

from builders.company import Issued, constraints
from builders.needs import BUNDLE, need

CLUSTER = {"encryptionAlgorithm": "ECDSA-P256", "kubernetesVersion": "v1.37.2", "controlPlaneEndpoint": "api.lab.test:16443"}
INIT = {"localAPIEndpoint": {"advertiseAddress": "198.18.64.11"}, "nodeRegistration": {"name": "cp1", "criSocket": "unix:///run/containerd/containerd.sock"}}
MANIFEST = "".join(f"    - --{flag}=/{CA_CERTIFICATE}\n" for flag in ("client-ca-file", "cluster-signing-cert-file", "root-ca-file"))
CONTROLLER_MANAGER = f"{MANIFESTS}/kube-controller-manager.yaml"
COPY = "root/.kube/config"


def runner(argv, stdin=None):
    return run([str(BUNDLE / "bin" / argv[0]), *argv[1:]], stdin)


@pytest.fixture(scope="module", name="built")
def _built(tmp_path_factory):
    need("bundle", "root")
    root = tmp_path_factory.mktemp("built")
    cluster = {**CLUSTER, "kind": "ClusterConfiguration", "certificatesDir": str(root / PKI), "apiServer": {"certSANs": ["by-hand.example.org"]}}
    documents = "\n---\n".join(json.dumps({"apiVersion": "kubeadm.k8s.io/v1beta4", **one}) for one in (cluster, {**INIT, "kind": "InitConfiguration"}))
    for phase in (["certs", "all"], ["kubeconfig", "all", f"--kubeconfig-dir={root / KUBERNETES}"]):
        assert runner(["kubeadm", "init", "phase", *phase, "--config=/dev/stdin"], f"---\n{documents}").rc == 0
    kubelet = issuing.kubelet_client("cp1", CLUSTER, INIT, runner, root)
    for path, text in {KUBELET_CERTIFICATE: kubelet, CONTROLLER_MANAGER: MANIFEST, COPY: (root / KUBERNETES / "admin.conf").read_text()}.items():
        (root / path).parent.mkdir(parents=True)
        (root / path).write_text(text)
    return root


@pytest.fixture(name="root")
def _root(built, tmp_path, monkeypatch):
    monkeypatch.setattr(backups, "DIRECTORY", tmp_path / "backups")
    monkeypatch.setattr(host.Host, "_restart", lambda *_arguments: None)
    return shutil.copytree(built, tmp_path / "root")


def begin(root, names=tuple(AUTHORITIES), **more):
    params = {"names": names, "given": {}, "revert": False, "at_once": False, "cluster_configuration": CLUSTER, "init_configuration": INIT}
    return record.begin({**params, **more}, runner, root)[1]


def advance(rotation, root, *stages):
    return [host.Host(rotation, CLUSTER, INIT, "", runner, root).advance(stage) for stage in stages]


def signed_by(side, root):
    return {leaf.name for leaf in progress.leaves(root) if leaf.authority in side and not is_foreign(leaf.certificate, leaf.key, side[leaf.authority], True)}


def embedded(kubeconfig):
    return public_blocks(decoded(yaml_reader.first(kubeconfig, files.AUTHORITY_DATA)))


def shared(root):
    return {path: (root / path).read_text() for one in AUTHORITIES.values() for path in (one.trusted, one.key)}


def test_each_stage_trusts_and_signs_what_it_should(root):
    rotation = begin(root)
    old, new, every = rotation["old"], rotation["new"], {leaf.name for leaf in progress.leaves(root)}
    assert len(every) == 12
    expected = {"trust": ([old, new], every), "issue": ([new, old], {"apiserver"}), "serve": ([new, old], set()), "distrust": ([new], set())}
    for stage, (sides, of_old) in expected.items():
        assert advance(rotation, root, stage, stage) == [True, False]
        assert read_authorities(root)["trusted"] == {name: "".join(side[name] for side in sides) for name in AUTHORITIES}
        assert (signed_by(old, root), signed_by(new, root), progress.reached(rotation, root)) == (of_old, every - of_old, stage)
        assert (root / SIGNER).read_text() == sides[0]["cluster"]
        assert (root / COPY).read_text() == (root / KUBERNETES / "admin.conf").read_text()
        for name in files.KUBECONFIGS:
            assert embedded((root / KUBERNETES / name).read_text()) == [side["cluster"] for side in sides]
    assert "by-hand.example.org" in alternative_names((root / PKI / "apiserver.crt").read_text())
    assert common_name((root / KUBELET_CERTIFICATE).read_text()) == "system:node:cp1"
    assert [record.end(root), record.end(root), (root / ROTATION).exists()] == [True, False, False]
    assert set(public_blocks(read_authorities(root)["retired"])) == set(old.values()) - {old["service_account"]}


@pytest.mark.parametrize("name", AUTHORITIES)
def test_one_authority_leaves_the_others_alone(root, name):
    before, leaves = shared(root), set(progress.leaves(root))
    advance(begin(root, [name], at_once=True), root, "distrust")
    assert {path for path, text in shared(root).items() if text != before[path]} == {AUTHORITIES[name].trusted, AUTHORITIES[name].key}
    assert leaves - set(progress.leaves(root)) == {leaf for leaf in leaves if leaf.authority == name}


@pytest.mark.parametrize("stages", [(), ("trust", "issue", "serve")])
def test_taking_back_ends_with_the_original_files(root, stages):
    before = shared(root)
    advance(begin(root), root, *stages)
    back = begin(root, revert=True)
    assert (begin(root, revert=True), progress.reached(back, root)) == (back, "trust")
    advance(back, root, "issue", "serve", "distrust")
    assert (shared(root), signed_by(back["old"], root)) == (before, set())


def test_the_files_count_before_the_marks(root):
    rotation, scheduler = begin(root, ["cluster"]), root / KUBERNETES / "scheduler.conf"
    before = scheduler.read_text()
    advance(rotation, root, "trust", "issue")
    scheduler.write_text(before)
    assert progress.reached(rotation, root) == "trust"
    assert f"/{KUBERNETES}/scheduler.conf" in files.dependent_kubeconfigs(rotation, root)
    with pytest.raises(Refused, match="has not completed the stage before"):
        advance(rotation, root, "distrust")
    with pytest.raises(Refused, match="still uses or trusts"):
        record.end(root)


def test_files_that_no_process_has_loaded_do_not_count(root):
    rotation = begin(root, ["etcd"])
    issuing.install(files.trust_files(rotation, "trust", root))
    assert (progress.stage_of_files(rotation, root), progress.reached(rotation, root)) == ("trust", "before")


def test_a_kubeconfig_that_is_issued_meanwhile_trusts_both(root):
    rotation = begin(root, ["cluster"])
    advance(rotation, root, "trust")
    (made,) = issuing.issue(["admin.conf"], CLUSTER, INIT, runner, root).values()
    assert embedded(made) == [rotation["old"]["cluster"], rotation["new"]["cluster"]]


def issued_by(rotation, root):
    """Which side signs a certificate for the API server outside the rotation's own stages."""
    key, certificate = issuing.issue(["apiserver"], CLUSTER, INIT, runner, root).values()
    return [side for side in ("old", "new") if not is_foreign(certificate, key, rotation[side]["cluster"], True)]


def test_the_old_ca_signs_for_api_servers_until_the_last_stage(root):
    rotation = begin(root, ["cluster"])
    sides = [advance(rotation, root, stage) and issued_by(rotation, root) for stage in ("trust", "issue", "serve", "distrust")]
    assert sides == [["old"], ["old"], ["new"], ["new"]]


def test_the_original_ca_signs_for_api_servers_once_a_rotation_is_taken_back(root):
    rotation = begin(root, ["cluster"])
    advance(rotation, root, "trust", "issue", "serve")
    begin(root, revert=True)
    assert issued_by(rotation, root) == ["old"]


def test_a_renewal_in_the_second_stage_changes_nothing(root):
    advance(begin(root, ["cluster"]), root, "trust", "issue")
    before, given = set(progress.leaves(root)), certificate_renewal.documents({"cluster_configuration": CLUSTER}, runner)
    with pytest.raises(Refused, match="apiserver was not installed"):
        certificate_renewal.renew(["etcd-peer", "apiserver"], given, runner, root)
    assert set(progress.leaves(root)) == before
    certificate_renewal.renew(["etcd-peer"], given, runner, root)
    assert [leaf.name for leaf in set(progress.leaves(root)) - before] == ["etcd-peer"]


def test_a_name_that_the_ca_may_not_sign_is_not_installed(root):
    own = Issued("company", None, constraints(excluded=["other.test"]))
    advance(begin(root, ["cluster"], given={"cluster": [own.certificate, own.key, ""]}, at_once=True), root, "distrust")
    (root / MANIFESTS / "kube-apiserver.yaml").write_text(f"- --tls-cert-file=/{PKI}/apiserver.crt\n- --tls-private-key-file=/{PKI}/apiserver.key\n")
    before = set(progress.leaves(root))
    with pytest.raises(Refused, match="clients would reject it: it has names that its CA may not sign: api.other.test"):
        api_server.sign(["api.other.test"], CLUSTER, INIT, runner, root)
    assert set(progress.leaves(root)) == before
    api_server.sign(["api.new.test"], CLUSTER, INIT, runner, root)
    assert "api.new.test" in alternative_names((root / PKI / "apiserver.crt").read_text())


def test_a_ca_that_the_owner_added_to_a_kubeconfig_stays(root):
    old, new, added = (read_authorities(root)["trusted"][name] for name in ("cluster", "etcd", "front_proxy"))
    edited = files.with_embedded((root / COPY).read_text(), {files.AUTHORITY_DATA: old + added})
    assert embedded(files.trusting(edited, [new], [old])) == [new, added]


def test_the_controller_manager_gets_a_signer_and_the_chain(root):
    there = read_authorities(root)["trusted"]
    rotation = begin(root, ["cluster"], given={"cluster": [there["etcd"], (root / PKI / "etcd/ca.key").read_text(), there["front_proxy"]]})
    advance(rotation, root, "trust")
    during = files.controller_manager(MANIFEST, "trust", root)
    assert [line.partition("=/")[2] for line in during.splitlines()] == [CA_CERTIFICATE, SIGNER, CHAIN]
    assert files.controller_manager(during, "distrust", root) == during.replace(SIGNER, CA_CERTIFICATE)
    assert (root / CHAIN).read_text() == there["cluster"] + there["etcd"] + there["front_proxy"]


def test_flags_with_the_owners_files_are_found(root):
    own = ["--service-account-private-key-file=/srv/sa.key", "--tls-cert-file=/srv/metrics.crt"]
    (root / CONTROLLER_MANAGER).write_text(MANIFEST + "    # - --root-ca-file=/srv/ca.crt\n" + "".join(f"    - {flag}\n" for flag in own))
    (root / PKI / "etcd/ca.key").unlink()
    assert progress.read_progress(root) == {"reached": "before", "keyless": ["etcd"], "own_flags": {"service_account": own[:1]}}


@pytest.mark.parametrize("section", [{}, {"extraArgs": [{"name": "v", "value": "2"}]}, {"extraVolumes": [{"name": "one"}]}])
def test_the_stored_configuration_gets_the_chain_once(section):
    edited = config_maps.with_chain(yaml.safe_dump({"controllerManager": section, "dns": {}}), f"/{CHAIN}")
    flags = [{"name": "root-ca-file", "value": f"/{CHAIN}"}, *section.get("extraArgs", [])]
    assert yaml.safe_load(edited) == {"controllerManager": {**section, "extraArgs": flags}, "dns": {}}
    assert config_maps.with_chain(edited, f"/{CHAIN}") == edited


def test_copies_follow_a_rotation_at_once_that_was_killed_after_the_old_ca_was_distrusted(root):
    rotation = begin(root, ["cluster"], at_once=True)
    issuing.install(files.trust_files(rotation, "distrust", root))
    advance(rotation, root, "distrust")
    assert (root / COPY).read_text() == (root / KUBERNETES / "admin.conf").read_text()
