# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of a sandbox and of an undelete that need no etcd. tests/long/test_proofs.py and test_undelete.py have the others."""

from __future__ import annotations

import base64
import json
from datetime import UTC, datetime
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import proofs
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import flags, keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.sandbox import last_error
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name, is_stored_as, name_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.create import Writer
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.identify import resolved
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import Resource

SECRET, OTHER = (base64.b64encode(bytes([number]) * 32).decode() for number in (1, 2))


def manifest(*words):
    return json.dumps({"spec": {"containers": [{"command": ["program", *words]}]}}, indent=1)


def effective(words):
    return dict(word.lstrip("-").partition("=")[::2] for word in words)


def test_etcd_gets_nothing_that_leads_to_the_members_data():
    own = manifest(
        "--data-dir=/var/lib/etcd", "--wal-dir", "/wal", "-config-file=/etc/etcd.yml", "--listen-metrics-urls=http://[::1]:2381", "--snapshot-count=9"
    )
    found = effective(flags.of_etcd(own, Path("/private")))
    assert (found["data-dir"], found["snapshot-count"]) == ("/private", "9")
    assert {"wal-dir", "/wal", "config-file", "listen-metrics-urls"}.isdisjoint(found)


def test_the_api_server_keeps_its_flags_but_not_its_etcd_audit_log_and_webhooks():
    own = manifest(
        "--etcd-servers=https://10.0.0.1:2379",
        "--etcd-servers-overrides=/events#https://10.0.0.2:2379",
        "--egress-selector-config-file=/egress.yaml",
        "--audit-log-path=/var/log/audit.log",
        "--enable-admission-plugins=NodeRestriction,MutatingAdmissionWebhook",
        "--encryption-provider-config=/own.yaml",
        "--made-up=1",
    )
    words = flags.of_api_server(own, Path("/tokens"), None)
    assert [word for word in words if "10.0.0" in word or "egress" in word] == []
    names = ("audit-log-path", "enable-admission-plugins", "encryption-provider-config", "made-up")
    assert [effective(words)[name] for name in names] == ["-", "NodeRestriction", "/own.yaml", "1"]


def test_keys_come_from_a_keyring_and_from_an_owners_file():
    keyring = json.dumps({"keys": [{"name": "a", "secret": SECRET}], "layout": None})
    own = f"""
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - kms: {{apiVersion: v2, name: vault, endpoint: "unix:///kms.sock"}}
      - aescbc:
          keys: [{{name: a, secret: "{OTHER}"}}]
      - identity: {{}}
"""
    (entry,) = json.loads(keys.reading([("secretbox", "a"), ("kms", "vault")], ["not: [yaml", keyring, own]))["resources"]
    assert entry["providers"] == [
        {"identity": {}},
        *({"secretbox": {"keys": [{"name": "a", "secret": secret}]}} for secret in (SECRET, OTHER)),
        {"kms": {"apiVersion": "v2", "name": "vault", "endpoint": "unix:///kms.sock"}},
    ]
    with pytest.raises(keys.MissingKey, match=r"the key b \(aescbc\)") as raised:
        keys.reading([("aescbc", "b")], [keyring])
    assert SECRET not in str(raised.value)


def test_the_error_is_found_among_the_usage():
    assert last_error("I0109 starting\nError: unknown flag: --gone\nUsage:\n  kube-apiserver [flags]") == "unknown flag: --gone"
    assert last_error('E0109 03:00:00.1 1 run.go:72] "command failed" err="bad"') == '"command failed" err="bad"'


@pytest.mark.parametrize(
    ("path", "name"),
    [
        ("secrets/shop/db", ("secrets", "shop", "db")),
        ("services/specs/shop/web", ("services", "shop", "web")),
        ("minions/w1", ("nodes", "", "w1")),
        ("example.org/baskets/shop/first", ("baskets.example.org", "shop", "first")),
        ("example.org/clusters/shop", ("clusters.example.org", "", "shop")),
    ],
)
def test_a_key_names_its_object(path, name):
    assert name_at(path) == name


def test_a_custom_resource_is_not_taken_for_a_built_in_one():
    assert not is_stored_as("services", "services.serving.knative.dev")
    assert is_stored_as("futurethings", "futurethings.new.k8s.io")


def test_kinds_are_read_as_kubectl_reads_them():
    served = [
        Resource("", "services", "Service", True, ["v1"], ["svc"]),
        Resource("serving.knative.dev", "services", "Service", True, ["v1"], []),
        *(Resource(group, "clusters", "Cluster", False, ["v1"], []) for group in ("a.example.org", "b.example.org")),
    ]
    assert [resolved(word, "shop", served) for word in ("Service/web", "svc/web")] == [Name("services", "shop", "web")] * 2
    assert resolved("cluster.b.example.org/x", "shop", served) == Name("clusters.b.example.org", "", "x")
    for word, said in (("cluster/x", "may be clusters.a.example.org or"), ("servcie/x", "no kind servcie")):
        with pytest.raises(Refused, match=said):
            resolved(word, "shop", served)


def test_a_failed_proof_is_repeated_and_not_hidden_by_a_skipped_one(tmp_path):
    snapshot = tmp_path / "timer-1.db"
    snapshot.touch()

    def after(outcome):
        proofs.record({"outcome": outcome, "detail": "why", "keys": 0}, snapshot, tmp_path, is_kept=True)
        found = proofs.read_proofs(tmp_path)
        return sorted(found), proofs.is_due(found, datetime.now(UTC))

    assert after("skipped") == (["skipped"], True)
    assert after("proven") == (["file", "proven"], False)
    assert after("failed") == (["failed", "file", "proven"], True)
    assert after("skipped") == (["failed", "file", "proven", "skipped"], True)
    assert proofs.is_due({"proven": "2020-01-01T00:00:00Z"}, datetime.now(UTC))
    assert proofs.is_due({"proven": "2999-01-01T00:00:00Z"}, datetime.now(UTC))


def write(name, stage, kind="ConfigMap", is_needed=False):
    body = {"kind": kind, "metadata": {"name": name}}
    return {
        "title": name,
        "action": "create",
        "collection": "/c",
        "name": name,
        "body": body,
        "owners": [],
        "managers": [],
        "stage": stage,
        "is_needed": is_needed,
    }


def run_writer(writes, answers):
    created = []

    def transport(method, _path, body, _headers):
        name = json.loads(body)["metadata"].get("name")
        if method == "POST" and answers.get(name):
            return answers[name].pop(0)
        created.extend([name] if method == "POST" else [])
        return Answer(200, "{}")

    writer = Writer(transport, sleep=lambda _seconds: None)
    writer.write(writes)
    return created, writer.failures


def test_no_workload_starts_without_its_claim():
    denied = Answer(403, '{"message": "denied the request"}')
    created, failures = run_writer([write("claim", 0, is_needed=True), write("settings", 0), write("workload", 1)], {"claim": [denied]})
    assert (created, failures[0], len(failures)) == (["settings"], "claim: denied the request", 2)


def test_a_definition_is_waited_for_and_a_refused_secret_is_not_quoted():
    answers = {"basket": [Answer(404, "404 page not found")], "db": [Answer(422, '{"message": "Invalid value: hunter2"}')]}
    created, (failure,) = run_writer([write("db", 0, "Secret"), write("basket", 1)], answers)
    assert created == ["basket"]
    assert "422" in failure and "hunter2" not in failure
