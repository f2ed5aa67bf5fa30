# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects in etcd keep a key from being removed, and when etcd is asked."""

from __future__ import annotations

import json

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.quorum.kubeadm.plugins.filter._changed_encryption import changed_encryption
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest, stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, PLAIN
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import key_values
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.modules import stored_encryption

from builders.machines import CAPTURED, lay_out

OLD, NEW = ({"kind": "secretbox", "name": name, "mark": name} for name in ("key", "key2"))
KMS = {"kind": "kms", "name": "secrets@/run/kms.sock", "mark": ""}
BY_OLD, BY_NEW, DEPLOYMENT = b"k8s:enc:secretbox:v1:key:\xff:x", b"k8s:enc:secretbox:v1:key2:\xff", b"k8s\0\n\x15\n\x07apps/v1\x12\nDeployment"
BOTH = [NEW, OLD, PLAIN]
SAME = {"path": "/own", "content": "{kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [identity: {}]}]}"}
MERGED = {"path": "/own", "content": "{kind: EncryptionConfiguration, resources: [{resources: [pods], <<: {providers: [identity: {}]}}]}"}


@pytest.mark.parametrize(
    ("path", "value", "before", "after", "verdict"),
    [
        ("secrets/a/b", BY_OLD, {"secrets": BOTH}, {"secrets": [NEW, PLAIN]}, "needed"),
        ("secrets/a/b", BY_NEW, {"secrets": BOTH}, {"secrets": [NEW, PLAIN]}, None),
        ("secrets/a/b", BY_NEW, {"secrets": BOTH}, {}, "needed"),
        ("secrets/a/b", BY_OLD, {"secrets": [OLD]}, {"secrets": [{**OLD, "kind": "aescbc"}]}, "needed"),
        ("secrets/a/b", BY_OLD, {"secrets": [OLD]}, {"secrets": [{**OLD, "mark": "another secret"}]}, "needed"),
        ("secrets/a/b", b"k8s:enc:kms:v2:secrets@/run/kms.sock:x", {"secrets": [NEW, KMS]}, {"secrets": [NEW]}, "needed"),
        ("secrets/a/b", b"k8s\0", {"secrets": BOTH}, {"secrets": [NEW, OLD]}, "needed"),
        ("secrets/a/b", b"k8s\0", {"secrets": BOTH}, {}, None),
        ("secrets/a/b", BY_OLD, {"secrets": [NEW]}, {"secrets": [NEW]}, "unreadable"),
        ("secrets/a/b", BY_OLD, {}, {"secrets": [NEW]}, "unreadable"),
        ("second/secrets/a/b", BY_OLD, {"secrets": [NEW]}, {"secrets": [NEW]}, "unknown"),
        ("example.org/widgets/a", BY_NEW, {"secrets": [NEW], "widgets.example.org": BOTH}, {"secrets": [NEW]}, "needed"),
        ("services/specs/a/b", BY_NEW, {"*.": BOTH}, {"endpoints": BOTH}, "needed"),
        ("services/specs/a/b", BY_NEW, {"*.": BOTH}, {"services": [NEW]}, None),
        ("deployments/a/b", BY_NEW, {"*.*": BOTH}, {"secrets": [NEW]}, "needed"),
        ("deployments/a/b", BY_NEW, {"*.*": BOTH}, {"*.apps": [NEW]}, None),
        ("deployments/a/b", DEPLOYMENT, {}, {"*.apps": [NEW]}, "needed"),
        ("deployments/a/b", DEPLOYMENT, {}, {"*.batch": [NEW]}, None),
        ("ranges/servicenodeports", b"k8s\0", {"*.*": BOTH}, {"namespaces": [PLAIN], "*.*": [NEW]}, None),
        ("jobs/a/b", BY_OLD, {"*.apps": BOTH, "*.batch": BOTH}, {"*.apps": BOTH}, "needed"),
        ("deployments/a/b", BY_OLD, {"*.apps": BOTH, "*.batch": BOTH}, {"*.apps": BOTH}, None),
        ("unheard-of/a", BY_OLD, {"*.apps": BOTH, "*.batch": BOTH}, {"*.apps": BOTH}, "needed"),
        ("unheard-of/a", BY_OLD, {"*.": BOTH}, {"*.": [NEW, PLAIN]}, "needed"),
    ],
)
def test_an_object_needs_the_provider_that_it_is_stored_with(path, value, before, after, verdict):
    found = stored_objects.examine("/r", [("/r/namespaces/kube-system", b"k8s\0"), (f"/r/{path}", value)], before, after)._asdict()
    assert found.pop("read") == 2
    assert {name: list(keys.values()) for name, keys in found.items() if keys} == ({verdict: [[f"/r/{path}"]]} if verdict else {})


def manifest(*flags):
    return CAPTURED["kube-apiserver.yaml"].replace("    - --etcd-servers=", "".join(f"    - --{flag}\n" for flag in flags) + "    - --etcd-servers=")


def test_every_etcd_of_the_api_server_is_read_and_an_empty_one_proves_nothing(tmp_path, monkeypatch):
    stored = {"https://127.0.0.1:2379": {b"/own/namespaces/kube-system": b"k8s\0"}, "https://other:2379": {b"/own/secrets/gone/left": BY_OLD}}
    monkeypatch.setattr(key_values, "by_gateway", lambda url, _context, key, end: [pair for pair in stored[url].items() if key <= pair[0] < end])
    providers = [{"secretbox": {"keys": [{"name": "key", "secret": "YQ=="}]}}]
    text = json.dumps({"kind": "EncryptionConfiguration", "resources": [{"resources": ["secrets"], "providers": providers}]})
    flags = (f"encryption-provider-config={FILE}", "etcd-prefix=own/", "etcd-servers-overrides=/secrets#https://other:2379")
    lay_out(tmp_path, {API_SERVER_MANIFEST: manifest(*flags), FILE[1:]: text, "copy.yaml": text, "etc/kubernetes/pki/etcd/ca.crt": "ca.crt"})
    assert stored_encryption.check({"file": "/copy.yaml"}, pytest.fail, tmp_path) == 2
    # The plan of the run that generates a key does not have its mark.
    assert stored_encryption.check({"file": None, "layout": {"secrets": [{"kind": "secretbox", "name": "key", "mark": "new"}]}}, pytest.fail, tmp_path) == 2
    with pytest.raises(Refused, match="stores with secretbox key: /own/secrets/gone/left. Run quorum"):
        stored_encryption.check({"file": None, "layout": {}}, pytest.fail, tmp_path)
    stored = dict.fromkeys(stored, {})
    with pytest.raises(Refused, match="the 0 keys below /own/ do not include the namespace kube-system"):
        stored_encryption.check({"file": None, "layout": {}}, pytest.fail, tmp_path)


@pytest.mark.parametrize(
    ("now", "then", "own_files", "options"),
    [
        (None, None, {}, {}),
        (None, FILE, {}, {}),
        (FILE, FILE, {}, {}),
        (FILE, None, {}, {"layout": {}}),
        ("/own", None, [SAME], {"layout": {}}),
        ("/own", "/own", [SAME], {}),
        ("/own", "/own", [MERGED], {"layout": {"pods": [PLAIN]}}),
        (None, "/own", [MERGED], {"layout": {"pods": [PLAIN]}}),
        ("/own", "/other", {}, {"file": "/other"}),
    ],
)
def test_etcd_is_asked_when_the_providers_change(now, then, own_files, options):
    wanted = manifest(f"encryption-provider-config={then}") if then else manifest()
    files = [] if now == then else [{"path": f"/{API_SERVER_MANIFEST}", "wanted": wanted}]
    assert changed_encryption({"flag": now, "own_layout": {"secrets": [PLAIN]}}, files, own_files) == options


def test_a_file_is_found_wherever_it_is_mounted_and_must_be_understood(tmp_path):
    container = {"command": ["--encryption-provider-config=/keys/own"], "volumeMounts": [{"name": "keys", "mountPath": "/keys/"}]}
    pod = json.dumps({"spec": {"containers": [container], "volumes": [{"name": "keys", "hostPath": {"path": "/"}}]}})
    there = encryption_at_rest.read(lay_out(tmp_path, {API_SERVER_MANIFEST: pod, "own": SAME["content"]}))
    assert (changed_encryption(there, [], [SAME]), changed_encryption(there, [], [MERGED])) == ({}, {"layout": {"pods": [PLAIN]}})
    assert shared_keys.read(tmp_path) == {"/own": SAME["content"]}
    with pytest.raises(AnsibleFilterError, match="/own is not a valid EncryptionConfiguration"):
        changed_encryption(there, [], [{"path": "/own", "content": "{secret"}])


@pytest.mark.parametrize(("last", "found"), [(BY_OLD, False), (b"k8s\0", True), (None, None)])
def test_a_plain_secret_is_found(tmp_path, monkeypatch, last, found):
    def page(_reader, key, end):
        if last is None:
            raise stored_objects.EtcdError("no quorum")
        stored = {b"/registry/pods/a/a": b"k8s\0", b"/registry/secrets/a/a": BY_OLD, b"/registry/secrets/b/b": last}
        return [pair for pair in stored.items() if key <= pair[0] < end]

    monkeypatch.setattr(key_values.Reader, "_page", page)
    lay_out(tmp_path, {API_SERVER_MANIFEST: manifest(), "etc/kubernetes/pki/etcd/ca.crt": "ca.crt"})
    assert stored_objects.has_plain_secret(tmp_path) is found
