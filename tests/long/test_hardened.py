# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The security profile, encryption at rest and a change of its key, on a cluster that is in use and on a new one."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
from pathlib import Path

import pytest
from harness import client, machines, wording
from harness.checks import assert_converged, assert_finds_no_file, assert_no_request_lost
from harness.commands import FILES, STATE, command, report
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, CP1, CP3, W1, W2, Machine
from harness.runs import LIMIT
from harness.waiting import meanwhile, wait_for

NODES = (*CONTROL_PLANES, W1, W2)
FIRST, SECOND, NEW = ({"name": name, "secret": base64.b64encode(os.urandom(32)).decode()} for name in ("first", "second", "new"))
HARDENED = {"cluster_security_profile": "hardened", "cluster_encryption_keys": [FIRST]}
UNENCRYPTED = {"cluster_encryption_provider": "identity"}
FROM_THE_START = {**HARDENED, "cluster_encryption_keys": [NEW], "cluster_statistics_password": "seen-by-nobody"}
# For Python and for grep. The third is a bootstrap token.
SECRET = NEW["secret"].replace("+", r"\+") + r"|seen-by-nobody|\b[a-z0-9]{6}\.[a-z0-9]{16}\b|PRIVATE KEY-----($|[^*])|client-key-data: L"
WRITTEN = {f"written-{number}": str(number) for number in range(1, 501)}
ISSUER = Machine("issuer", "198.18.64.95")


@pytest.fixture(scope="module", autouse=True)
def auditors(lab):
    if not (lab.running or (STATE / "judges").exists()):
        # A compiler would starve a cluster beside it.
        lab.clear()
    command("lab/auditing/compile", seconds=LIMIT)


def audit(cluster):
    """kube-bench and Kubernetes' own suite find what docs/reference/cis-benchmark.md says. Returns the lines about what the profile would mend."""
    run = cluster.start_command("audit", "lab/audit", cluster.inventory.path).succeeds()
    report(*run.output.splitlines())
    return run.lines(wording.UNPROFILED)


def keys_in_use():
    """The name of each secretbox key that a Secret in etcd is encrypted with, and the first bytes of any other Secret."""
    stored = [value[:60].decode("latin-1") for value in client.stored_secrets(CP1).values()]
    return {text.split(":")[4] if text.startswith("k8s:enc:secretbox:v1:") else text[:7] for text in stored}


def write_early_secret():
    client.kubectl("create", "secret", "generic", "early", "--from-literal=word=kept")


def write_secrets(ended):
    """Ten at a time, with pauses for as long as the key is changed."""
    secrets = [
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "labels": {"written": "yes"}}, "stringData": {"number": number}}
        for name, number in WRITTEN.items()
    ]
    for begin in range(0, len(secrets), 10):
        client.kubectl("apply", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": secrets[begin : begin + 10]}))
        ended.wait(5)


def read_secrets():
    secrets = client.get("secrets", "--selector=written=yes", "--request-timeout=60s")["items"]
    return {secret["metadata"]["name"]: base64.b64decode(secret["data"]["number"]).decode() for secret in secrets}


def status_of(path, *token):
    """What an API server answers to somebody unknown, or to the bearer of a token."""
    program = """
import http.client, ssl, sys
connection = http.client.HTTPSConnection(sys.argv[1], 6443, context=ssl._create_unverified_context(), timeout=30)
connection.request("GET", sys.argv[2], headers={"Authorization": f"Bearer {token}" for token in sys.argv[3:]})
print(connection.getresponse().status)
"""
    return int(W1.python(program, CP1.address, path, *token))


def trust_an_issuer(cluster):
    """An identity provider, which signs a token for this cluster and one for another."""
    machines.create(ISSUER)
    ISSUER.write("/usr/local/lib/issuer.py", (FILES / "issuer.py").read_text())
    ISSUER.run("systemd-run", "--quiet", "python3", "/usr/local/lib/issuer.py", ISSUER.address, "/run/issuer", "kubernetes", "another")
    wait_for("the issuer's tokens", lambda: ISSUER.read("/run/issuer/another.token"), seconds=20, pause=0.2)
    issuer = {"url": f"https://{ISSUER.address}:8443", "audiences": ["kubernetes"], "certificateAuthority": ISSUER.read("/run/issuer/ca.pem")}
    mappings = {"username": {"claim": "sub", "prefix": "oidc:"}, "groups": {"claim": "groups", "prefix": "oidc:"}}
    cluster.inventory.update(cluster_authentication_config={"jwt": [{"issuer": issuer, "claimMappings": mappings}]})


def build_with_users(cluster):
    trust_an_issuer(cluster)
    cluster.run("site")
    write_early_secret()
    assert keys_in_use() == {"first"}


def watch_arguments(ended):
    """Those of all processes of all machines, which are containers of this one."""
    seen = set()
    while not ended.wait(0.2):
        for pid in filter(str.isdigit, os.listdir("/proc")):
            # The process may have ended.
            with contextlib.suppress(OSError):
                seen.update(Path("/proc", pid, "cmdline").read_text(errors="replace").split("\0"))
    return seen


def revealing(lines):
    return [line[:300] for line in lines if re.search(SECRET, line)]


PLANTED = "planted-before-the-encryption"


def files_with_the_planted_value(node):
    return node.shell(f"grep -rla {PLANTED} /var/lib/etcd/member || true").split()


@pytest.mark.needs(UNENCRYPTED, nodes=NODES, reusable=True)
def test_a_cluster_in_use_gets_the_profile_and_encryption(cluster):
    write_early_secret()
    client.kubectl("create", "secret", "generic", "planted", f"--from-literal=word={PLANTED}")
    client.kubectl("delete", "secret", "planted")
    assert audit(cluster)

    cluster.inventory.describe(HARDENED)
    assert_no_request_lost(cluster.run("reconfigure"))
    assert all(map(files_with_the_planted_value, CONTROL_PLANES))
    assert_no_request_lost(cluster.run("rotate_encryption_key"))
    assert keys_in_use() == {"first"}
    assert not any(map(files_with_the_planted_value, CONTROL_PLANES))
    cluster.run("rotate_encryption_key").says("no node of this run needs")
    for node in CONTROL_PLANES:
        node.run("test", "-s", "/var/log/kubernetes/audit/audit.log")
    client.kubectl("logs", "--namespace=kube-system", "--tail=1", "kube-apiserver-cp2")
    assert (status_of("/readyz"), status_of("/version")) == (200, 401)
    assert_converged(cluster, NODES)


@pytest.mark.needs(HARDENED, nodes=NODES)
def test_users_log_in_and_then_all_is_switched_off(cluster):
    trust_an_issuer(cluster)
    client.kubectl("create", "clusterrolebinding", "readers", "--clusterrole=view", "--group=oidc:readers")
    assert_no_request_lost(cluster.run("reconfigure"))
    ours, another = (ISSUER.read(f"/run/issuer/{audience}.token") for audience in ("kubernetes", "another"))
    pods, secrets = "/api/v1/namespaces/default/pods", "/api/v1/namespaces/default/secrets"
    assert (status_of(pods, ours), status_of(secrets, ours), status_of(pods, another), status_of(pods)) == (200, 403, 401, 401)
    assert audit(cluster) == []

    client.kubectl("create", "secret", "generic", "late", "--from-literal=word=kept")
    assert keys_in_use() == {"first"}
    users = cluster.inventory.inputs["cluster_authentication_config"]
    cluster.inventory.describe({"cluster_encryption_provider": "identity", "cluster_encryption_keys": [FIRST], "cluster_authentication_config": users})
    cluster.run("rotate_encryption_key")
    stored = client.stored_secrets()
    assert b"kept" in stored["default/late"]
    assert [name for name, value in stored.items() if value.startswith(b"k8s:enc")] == []

    cluster.inventory.describe(UNENCRYPTED)
    assert_no_request_lost(cluster.run("reconfigure"))
    assert [node for node in CONTROL_PLANES if node.exists("/etc/kubernetes/api-server/encryption.json")] == []
    assert_converged(cluster, NODES)


@pytest.mark.needs(HARDENED, nodes=NODES, built=False)
def test_a_killed_change_of_the_key_is_completed_and_nodes_join_late(cluster):
    build_with_users(cluster)
    cluster.inventory.update(cluster_encryption_keys=[SECOND, FIRST])
    rewriting = re.escape(f"TASK [{wording.rewrite_task()}]")
    with meanwhile(write_secrets):
        run = cluster.start("rotate_encryption_key")
        run.wait_for("Secrets are rewritten, and under both keys", lambda: run.lines(rewriting) and keys_in_use() == {"first", "second"})
        kill_everything(run, CONTROL_PLANES)
        assert keys_in_use() == {"first", "second"}
        assert_no_request_lost(cluster.run("rotate_encryption_key"))
    assert read_secrets() == WRITTEN
    assert keys_in_use() == {"second"}
    cluster.inventory.update(cluster_encryption_keys=[SECOND])
    assert_converged(cluster, NODES)

    assert CP3.exists("/etc/kubernetes/api-server")
    cluster.run("remove_node", remove="cp3,w2")
    assert not CP3.exists("/etc/kubernetes/api-server")
    cluster.run("site")
    assert read_secrets() == WRITTEN
    assert_converged(cluster, NODES)


@pytest.mark.needs(HARDENED, nodes=NODES, built=False)
def test_an_archive_brings_the_key_of_its_time(cluster, vault, tmp_path):
    build_with_users(cluster)
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path)
    (archive,) = tmp_path.glob("*.tar")
    cluster.inventory.update(cluster_encryption_keys=[SECOND, FIRST])
    cluster.run("rotate_encryption_key")
    cluster.inventory.update(cluster_encryption_keys=[SECOND])
    cluster.run("restore", vault, restore=archive, restore_over="kubernetes")
    assert base64.b64decode(client.get("secret", "early")["data"]["word"]) == b"kept"
    cluster.run("rotate_encryption_key")
    assert keys_in_use() == {"second"}


@pytest.mark.needs(FROM_THE_START, nodes=NODES, built=False, reusable=True)
def test_nothing_secret_can_be_seen_of_a_new_cluster(cluster):
    with meanwhile(watch_arguments) as watched:
        build = cluster.run("site", "-vvvv", "--diff")
    assert "kube-apiserver" in watched.result(), "the processes of the machines cannot be seen"
    assert revealing(watched.result()) == []
    assert revealing(build.output.splitlines()) == []
    readable = "runuser -u nobody -- find / -path /proc -prune -o -path /sys -prune -o -type f -newer /etc/hostname -readable".split()
    for node in NODES:
        journal = node.run("journalctl", "--quiet", "--no-pager", "--output=cat").splitlines()
        assert journal
        assert revealing(journal) == [], node
        assert_finds_no_file(node, [*readable, "-exec", "grep", "-lIE", "--", SECRET, "{}", "+"], sample=NEW["secret"])
    assert audit(cluster) == []
