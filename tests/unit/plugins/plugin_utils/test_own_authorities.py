# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's own CAs: their forms, what is refused, the plan, and the clients."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import ssl
import subprocess
from datetime import datetime, timezone

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from ansible_collections.quorum.kubeadm.plugins.filter._trust_anchors import trust_anchors
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import chain_context, client_context
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority import forbidden, parse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import INPUT, form_faults, own_authorities, problems, with_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, PLAIN_NODES, living, node, plan
from builders.company import MIDDLE, OWN, ROOT, SIBLING, Issued

FLAG = {"extraArgs": [{"name": "root-ca-file", "value": "/etc/kubernetes/pki/ca-chain.crt"}]}
EXPIRED = Issued("old", ROOT, days=(-9000, -8000))
FOR_CLIENTS = Issued("clients", ROOT, x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.CLIENT_AUTH]))
FORMS = {
    "plain": str.encode,
    "CRLF": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "folded": lambda text: text.replace("\n", " ").encode(),
    "attributes": lambda text: text.replace("-----BEGIN", "Bag Attributes\n  name: ü\n-----BEGIN").encode("latin-1"),
}
REFUSED = {
    "does not belong to": {**OWN.entry, "key": SIBLING.key},
    "is not a private key": {**OWN.entry, "key": OWN.key[:-40]},
    "more than one key": {**OWN.entry, "key": OWN.key + SIBLING.key},
    "protected by a password": {**OWN.entry, "key": OWN.key_as("PKCS8", password=b"x").decode()},
    "decrypt it with": {**OWN.entry, "key": OWN.key_as("TraditionalOpenSSL", password=b"x").decode()},
    "openssl x509 -in": {**OWN.entry, "certificate": trust_anchors(OWN.certificate)},
    "is not an X.509": {**OWN.entry, "certificate": OWN.key},
    "give PEM or DER": {**OWN.entry, "certificate": json.dumps(OWN.certificate)},
    "'CN=root' has not issued 'CN=cluster'": {**OWN.entry, "certificate": OWN.certificate + ROOT.certificate},
    "'CN=platforms' has not issued": {**OWN.entry, "certificate": OWN.certificate + Issued("platforms").certificate},
    "belongs to 'CN=root', which has issued": {**OWN.entry, "key": ROOT.key},
    "several certificates": {**OWN.entry, "certificate": OWN.chain + Issued("again", private=OWN.private).certificate},
    "type or size": Issued("a", ROOT, private=ed25519.Ed25519PrivateKey.generate()).entry,
    "at least 2048": Issued("a", private=rsa.generate_private_key(65537, 1024)).entry,
    "P-256": Issued("a", private=ec.generate_private_key(ec.SECP256K1())).entry,
    "expired on": EXPIRED.entry,
    "'CN=old' expired": Issued("a", EXPIRED).entry,
    "not valid before": Issued("a", days=(1, 2)).entry,
    "is not a CA": Issued("a", ROOT, x509.BasicConstraints(False, None)).entry,
    "allows 0 CAs": Issued("a", Issued("b", ROOT, x509.BasicConstraints(True, 0))).entry,
    "keyCertSign": Issued("a", ROOT, x509.KeyUsage(True, *[False] * 8)).entry,
    "without serverAuth": FOR_CLIENTS.entry,
    "no subject key identifier": Issued("a", identified=False).entry,
    "critical extension 1.2.3": Issued("a", ROOT, x509.UnrecognizedExtension(x509.ObjectIdentifier("1.2.3"), b"\5\0")).entry,
    "kind of name constraint": Issued("a", ROOT, x509.NameConstraints([x509.DirectoryName(ROOT.subject)], None)).entry,
}


def said(**value):
    return [str(one).replace("the certificate ", "") for one in problems(value, datetime.now(timezone.utc))]


@pytest.mark.parametrize("form", FORMS)
def test_one_file_in_any_form_and_order(form):
    file = FORMS[form](ROOT.certificate + OWN.key + MIDDLE.chain + OWN.certificate)
    assert parse(file, file) == (OWN.certificate, OWN.key_as("TraditionalOpenSSL").decode(), MIDDLE.chain)


def test_rsa_keys_and_der():
    made = Issued("rsa", private=rsa.generate_private_key(65537, 2048))
    keys = [made.key_as(form, encoding) for form in ("TraditionalOpenSSL", "PKCS8") for encoding in ("PEM", "DER")]
    assert {parse(ssl.PEM_cert_to_DER_cert(made.certificate), key) for key in keys} == {(made.certificate, keys[0].decode(), "")}


@pytest.mark.parametrize("why", REFUSED)
def test_refusals_show_no_key(why):
    (text,) = said(cluster=REFUSED[why])
    assert why in text
    assert REFUSED[why]["key"].splitlines()[1] not in text


def test_purposes_are_kept_apart():
    assert not said(cluster=OWN.entry, etcd=SIBLING.entry, front_proxy=FOR_CLIENTS.entry)
    assert "cluster and etcd have the same key" in said(cluster=OWN.entry, etcd=OWN.entry)[0]
    assert "etcd is issued by cluster" in said(cluster=ROOT.entry, etcd=OWN.entry)[0]
    assert "cluster is issued by etcd" in said(cluster={**OWN.entry, "certificate": OWN.certificate}, etcd=MIDDLE.entry)[0]


@pytest.mark.parametrize(
    ("value", "why"),
    [
        (OWN.entry, "not one of the CAs"),
        ({"etcd": {"certificate": "/a"}}, "has no key"),
        ({"etcd": OWN.key}, "does not consist"),
        ({"etcd": {"certificate": "/a", "key": "ca.key"}}, "the key of etcd is neither"),
    ],
)
def test_the_form_of_the_input(value, why):
    assert why in next(form_faults(value))[0]


def test_files_and_vaults(tmp_path):
    def read(decrypt):
        return with_files({"a": {INPUT: {"etcd": {"certificate": OWN.chain, "key": f"{tmp_path}/key"}}}}, decrypt)["a"][INPUT]

    def locked(_text):
        raise RefusedValue("no password")

    assert "key cannot be read on the controller" in said(**read(locked))[0]
    (tmp_path / "key").write_text("$ANSIBLE_VAULT;1.1")
    assert said(**read(locked))[0].endswith("key is encrypted; no password")
    value = read(lambda _text: OWN.key.encode())
    assert own_authorities(value)["etcd"].certificate == OWN.certificate
    assert "PRIVATE" not in repr((value, own_authorities(value)))


def test_name_constraints():
    rule = x509.NameConstraints([x509.DNSName("lab.test"), x509.DNSName(".svc")], [x509.IPAddress(ipaddress.ip_network("10.0.0.0/8"))])
    value = {"cluster": Issued("a", Issued("b", ROOT, rule)).entry}
    names = ["lab.test", "API.Lab.test", "a.svc", "192.0.2.1", "::1", "slab.test", "svc", "10.0.0.1"]
    assert forbidden(own_authorities(value)["cluster"], names) == names[5:]
    with pytest.raises(RefusedPlan, match="do not allow kubernetes, kubernetes.default, .*10.96.0.1"):
        plan(inputs={INPUT: value})


def flag_of(made):
    return made["kubeadm"]["cluster_configuration"].get("controllerManager")


def existing(trusted=OWN.certificate, chain=OWN.chain):
    found = living()
    for host in CONTROL_PLANES:
        found[host]["authorities"] = {"trusted": {"cluster": trusted}, "chain": chain, "retired": "", "rotation": None}
    return {"found": found, "cluster": CLUSTER}


@pytest.mark.parametrize(("entry", "flag", "warns"), [(OWN.entry, FLAG, 0), (ROOT.entry, None, 0), ({**OWN.entry, "certificate": OWN.certificate}, None, 1)])
def test_pods_of_a_new_cluster_get_the_chain(entry, flag, warns):
    made = plan(inputs={**PLAIN_NODES, INPUT: {"cluster": entry}})
    assert (flag_of(made), str(made["warnings"]).count("does not include its root")) == (flag, warns)
    assert "PRIVATE" not in str(made)


def test_the_ca_of_an_unfinished_run_is_not_overwritten():
    found = {host: node(host) for host in living()}
    found["cp1"].update(state="initialising", ca_hash="sha256:other")
    with pytest.raises(RefusedPlan, match="an unfinished run has left another CA on cp1"):
        plan(inputs={INPUT: {"cluster": OWN.entry}}, found=found)


def test_an_existing_cluster_decides_the_flag():
    assert flag_of(plan(**existing())) == FLAG
    assert flag_of(plan(inputs={INPUT: {"cluster": OWN.entry}}, **existing(chain=None))) is None
    stored = "controllerManager:\n  extraArgs:\n  - name: root-ca-file\n    value: /etc/kubernetes/pki/ca-chain.crt\n"
    assert flag_of(plan(found=living(), cluster={**CLUSTER, "documents": {**CLUSTER["documents"], "cluster": stored}})) == FLAG


@pytest.mark.parametrize(("entry", "warning"), [(EXPIRED.entry, "rotate_ca -e rotate=cluster"), (REFUSED["does not belong to"], "keeps the CA that it has")])
def test_a_bad_input_stops_only_a_new_cluster(entry, warning):
    with pytest.raises(RefusedPlan, match=INPUT):
        plan(inputs={INPUT: {"cluster": entry}})
    assert warning in str(plan(inputs={INPUT: {"cluster": entry}}, **existing())["warnings"])
    assert INPUT not in str(plan(inputs={INPUT: {"cluster": OWN.entry}}, **existing())["warnings"])


def test_an_issuer_in_the_ca_file_is_warned_of():
    files = (OWN.chain, OWN.certificate + SIBLING.certificate, ROOT.certificate + Issued("root").certificate)
    assert ["contains its issuer" in str(plan(**existing(file))["warnings"]) for file in files] == [True, False, False]


def accepts(context, issuer, directory):
    leaf, server = Issued("server", issuer, x509.BasicConstraints(False, None)), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    (directory / "server").write_text(leaf.certificate + leaf.key)
    server.load_cert_chain(directory / "server")
    context.check_hostname, up, down = False, ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = [context.wrap_bio(down, up), server.wrap_bio(up, down, server_side=True)]
    with contextlib.suppress(ssl.SSLCertVerificationError):
        for side in sides * 3:
            with contextlib.suppress(ssl.SSLWantReadError):
                side.do_handshake()
    return sides[0].version() is not None


@pytest.mark.parametrize("above", [MIDDLE, None])
def test_clients_trust_two_cas_of_one_name_and_no_sibling(above, tmp_path):
    twin, plain = Issued("cluster", above), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    both = twin.certificate + OWN.certificate
    (tmp_path / "both").write_text(both)
    (tmp_path / "anchors").write_text(trust_anchors(both))
    plain.load_verify_locations(tmp_path / "anchors")
    for context in (client_context(tmp_path / "both"), chain_context(both), plain):
        assert [accepts(context, issuer, tmp_path) for issuer in (OWN, twin, SIBLING)] == [True, True, False]


@pytest.mark.needs("openssl")
def test_anchors_are_those_of_openssl_and_a_root_stays_as_it_is():
    anchor = subprocess.run(["openssl", "x509", "-addtrust", "serverAuth"], input=OWN.certificate, capture_output=True, text=True, check=True).stdout
    root = "comment\r\n" + ROOT.certificate.replace("\n", "\r\n").rstrip()
    assert trust_anchors(OWN.certificate + root) == anchor + root


@pytest.mark.needs("openssl")
@pytest.mark.parametrize("lax", [True, False])
def test_what_strict_clients_reject_is_warned_of(lax, tmp_path):
    (tmp_path / "root").write_text(ROOT.certificate + ROOT.key)
    (tmp_path / "key").write_text(OWN.key)
    command = "openssl req -x509 -config /dev/null -subj /CN=a -key key -CA root -CAkey root -addext subjectKeyIdentifier=hash -addext basicConstraints="
    command += "CA:TRUE -sha1" if lax else "critical,CA:TRUE -addext keyUsage=keyCertSign"
    made = subprocess.run(command.split(), cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    warnings = str(plan(inputs={INPUT: {"cluster": {"certificate": made, "key": OWN.key}}})["warnings"])
    assert {words in warnings for words in ("no key usage", "not critical", "SHA-1", "Python 3.13")} == {lax}
