# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What depends on an old authority, among captured pods and certificates."""

from __future__ import annotations

import base64
import hashlib
import json
from datetime import datetime, timezone
from urllib.parse import parse_qsl

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.credentials import Rotation, kubeconfig_depends
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.report import describe
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.search import TOKEN_TYPE, find_dependents, parse_since
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api

from builders.machines import CAPTURED, objects

KEY = ec.generate_private_key(ec.SECP256R1())
LATER = "2030-01-01T00:00:00Z"


def issue(name, key, signer):
    """Without key identifiers, and with the issuer's name of every kubeadm cluster."""
    issuer, when = x509.load_pem_x509_certificate(CAPTURED["ca.crt"].encode()).subject, datetime(2026, 1, 1, tzinfo=timezone.utc)
    made = x509.CertificateBuilder(issuer, x509.Name.from_rfc4514_string(name) if name else issuer, key.public_key(), 1, when, when)
    return made.sign(signer, hashes.SHA256()).public_bytes(Encoding.PEM).decode()


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def token(public):
    kid = base64.urlsafe_b64encode(hashlib.sha256(public).digest()).decode().rstrip("=")
    return ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in ({"alg": "ES256", "kid": kid}, {"sub": "a"}, "x"))


def kubeconfig(authority, client=""):
    return CAPTURED["admin.conf"].replace("QQ==", encoded(authority), 1).replace("QQ==", encoded(client), 1)


OLD_CA, NEW_CA, CLIENT = CAPTURED["ca.crt"], issue("", KEY, KEY), CAPTURED["kubelet-client.crt"]
OLD = {"cluster": OLD_CA, "service_account": KEY.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()}
NEW = {"cluster": NEW_CA}
TOKEN = token(KEY.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo))
KUBECONFIGS = {
    "old CA": (kubeconfig(OLD_CA), True),
    "both CAs": (kubeconfig(OLD_CA + NEW_CA), False),
    "old client": (kubeconfig(NEW_CA + OLD_CA, CLIENT), True),
    "old token": (f"{kubeconfig(NEW_CA)}    token: {TOKEN}\n", True),
    "other token": (f"{kubeconfig(NEW_CA)}    token: {token(b'other')}\n", False),
    "comment": (f"{kubeconfig(NEW_CA)}    # token: {TOKEN}\n", False),
    "JSON": (json.dumps({"tlsClientConfig": {"caData": encoded(OLD_CA)}}), True),
    "damaged": (kubeconfig("-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----") + "eyJab.eyJ", False),
}


def search(old=None, since=LATER, absent=(), **lists):
    """Each page has one object."""

    def send(method, url, _body, _headers):
        path, _mark, text = url.partition("?")
        query, resource = dict(parse_qsl(text)), path.rpartition("/")[2]
        assert method == "GET" and int(query["limit"]) <= (500 if resource == "pods" else 50)
        start = int(query.get("continue", 0))
        rest = lists.get(resource, [])[start:]
        return Answer(200, json.dumps({"items": rest[:1], "metadata": {"continue": str(start + 1) if rest[1:] else ""}}))

    return find_dependents(Api(send), Rotation(old or OLD, NEW), since and parse_since(since), absent)


def named(name, namespace="kube-system", **fields):
    return {"metadata": {"name": name, "namespace": namespace}, **fields}


@pytest.fixture(name="pod")
def coredns():
    found = objects("drain/rebooted.json")[0]
    found["spec"]["volumes"] = objects("node/kubelet-pods.json")[2]["spec"]["volumes"]
    return found


@pytest.mark.parametrize("case", KUBECONFIGS)
def test_kubeconfigs(case):
    text, depends = KUBECONFIGS[case]
    assert kubeconfig_depends(text, OLD, NEW) is depends
    assert not kubeconfig_depends(text, OLD, OLD)


def test_without_key_identifiers_the_signature_tells_cas_of_one_name_apart():
    key = rsa.generate_private_key(65537, 2048)
    rotation = Rotation({"etcd": issue("", key, key), "cluster": OLD_CA}, {})
    assert rotation.uses(issue("CN=prometheus", KEY, key)) == [("client_certificate", "etcd")]


@pytest.mark.parametrize("old", [{"proxy": OLD_CA}, {"cluster": None}, {"service_account": OLD_CA}])
def test_a_wrong_authority_is_refused(old):
    with pytest.raises(Refused, match=next(iter(old))):
        Rotation(old, {})


def test_objects_are_named_without_their_content():
    old, both = {"caBundle": encoded(OLD_CA)}, {"caBundle": encoded(NEW_CA + OLD_CA)}
    _pods, found = search(
        secrets=[named("ci", type=TOKEN_TYPE, data={"token": encoded(TOKEN), "ca.crt": encoded(OLD_CA)}), named("tls", data={"tls.crt": encoded(CLIENT)})],
        configmaps=[named("cluster-info", namespace, data={namespace: kubeconfig(OLD_CA)}) for namespace in ("kube-public", "shop")],
        validatingwebhookconfigurations=[named("policy", "", webhooks=[{"name": "a", "clientConfig": old}, {"name": "b", "clientConfig": both}])],
        apiservices=[named("local", "", spec={}), named("metrics", "", spec=old)],
        customresourcedefinitions=[named("widgets", "", spec={"conversion": {"webhook": {"clientConfig": old}}})],
    )
    bundles = dict.fromkeys(("a", "caBundle", "conversion"), "ca_bundle")
    assert {one["key"]: one["use"] for one in found} == {"token": "token", "tls.crt": "client_certificate", "shop": "kubeconfig", **bundles}
    assert "  Secret kube-system/ci: token (service_account)" in describe([], found) and TOKEN not in str(found)


def test_a_pod_is_listed_by_the_start_of_its_containers(pod):
    status = pod["status"]["containerStatuses"][0]
    started = status["state"]["running"]["startedAt"]
    assert not describe(*search(pods=[pod], since=started))
    assert "  Deployment kube-system/coredns (2 pods)" in describe(*search(pods=[pod, pod]))
    status.update(state={"waiting": {"reason": "CrashLoopBackOff"}}, lastState={"terminated": {"startedAt": started}})
    assert search(pods=[pod])[0][0]["uid"] == pod["metadata"]["uid"]


@pytest.mark.parametrize("options", [{"since": None}, {"absent": ["w1"]}, {"old": {"etcd": OLD_CA}}])
def test_options_that_exempt_a_pod(pod, options):
    assert not search(pods=[pod], **options)[0]


@pytest.mark.parametrize("metadata", [{"labels": {"quorum.kubeadm/owner": "a"}}, {"name": "etcd-w1", "annotations": {"kubernetes.io/config.mirror": "a"}}])
def test_probes_and_static_pods_are_exempt(pod, metadata):
    pod["metadata"].update(metadata)
    assert not search(pods=[pod])[0]


@pytest.mark.parametrize(
    ("volume", "count"), [({"secret": {"secretName": "ci"}}, 1), ({"secret": {"secretName": "tls"}}, 0), ({"configMap": {"name": "kube-root-ca.crt"}}, 1)]
)
def test_other_volumes(pod, volume, count):
    pod["spec"]["volumes"] = [volume]
    assert len(search(pods=[pod], secrets=[named("ci", type=TOKEN_TYPE), named("tls")])[0]) == count


@pytest.mark.parametrize(("path", "count"), [("/etc/kubernetes/admin.conf", 1), ("/etc/kubernetes/pki/", 1), ("/var/log", 0)])
def test_a_static_pod_with_credentials_of_its_node_is_listed(pod, path, count):
    pod["metadata"].update(name="kube-vip-w1", annotations={"kubernetes.io/config.mirror": "a"})
    pod["spec"]["volumes"] = [{"hostPath": {"path": path}}]
    assert len(search(pods=[pod])[0]) == count


def test_the_token_that_monitoring_renews_is_no_dependent():
    secrets = [named("quorum-metrics", namespace, type=TOKEN_TYPE, data={"token": encoded(TOKEN)}) for namespace in ("kube-system", "copied")]
    assert [one["namespace"] for one in search(secrets=secrets)[1]] == ["copied"]
