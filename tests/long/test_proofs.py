# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A sandbox proves backups and rehearses upgrades, and leaves nothing behind."""

from __future__ import annotations

import base64
import contextlib
import json

import pytest
from harness import client, shop, steps
from harness.inventory import VERSION
from harness.machines import CP1, W1
from harness.steps import needs
from harness.waiting import wait_for

SMALL = (CP1, W1)
pytestmark = needs(steps.INPUTS, SMALL)
RECORD, SNAPSHOTS = "/var/lib/quorum.kubeadm/proofs.json", "/var/lib/quorum.kubeadm/snapshots"
# The timer's own copy of the code, on a snapshot that is changed first. It gets a new hash, as if etcd had read a damaged disk.
PROVE = """
import hashlib, json, pathlib, sys
sys.path.insert(0, "/usr/local/libexec/quorum-kubeadm")
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import isolation, proof
data = bytearray(max(pathlib.Path(sys.argv[1]).glob("timer-*.db")).read_bytes()[:-32])
exec(sys.argv[2])
path = pathlib.Path("/root/changed.db")
path.write_bytes(data + hashlib.sha256(data).digest())
print(json.dumps(proof.prove(path)))
"""


@pytest.fixture(autouse=True)
def applications(cluster):
    steps.run_applications()


def prove(change):
    return json.loads(CP1.python(PROVE, SNAPSHOTS, change, seconds=600))


@contextlib.contextmanager
def stored(key, value):
    encoded = base64.b64encode(key.encode()).decode()
    client.etcd("kv/put", {"key": encoded, "value": base64.b64encode(value).decode()})
    try:
        yield
    finally:
        client.etcd("kv/deleterange", {"key": encoded})


def test_the_timer_proves_a_snapshot_a_day(cluster):
    CP1.run("rm", "--force", RECORD)
    assert ": proven: " in shop.take_snapshot()
    first = CP1.read(RECORD)
    shop.take_snapshot()
    assert CP1.read(RECORD) == first
    cluster.run("status").says(r"last proven: \d+ \w+ old")
    shop.assert_nothing_is_left()


@pytest.mark.parametrize(
    ("change", "outcome", "detail"),
    [
        pytest.param("", "proven", "objects of", id="whole"),
        pytest.param(
            r"data = data.replace(b'k8s\0\n\x0f\n\x02v1\x12\tConfigMap\x12', b'k8s\0' + bytes([255] * 18))", "failed", "configmaps cannot", id="value"
        ),
        pytest.param("at = data.rfind(b'/registry/leases/') // 4096 * 4096; data[at : at + 4096] = bytes(4096)", "failed", "damaged", id="page"),
        pytest.param("data = data.replace(b':v1:generated-', b':v1:vanished--')", "failed", "the key vanished--", id="missing key"),
        pytest.param("isolation.RESERVE = 1 << 50", "skipped", "MiB of memory available", id="no memory"),
    ],
)
def test_only_a_readable_snapshot_is_proven(cluster, change, outcome, detail):
    shop.take_snapshot()
    found = prove(change)
    assert (found["outcome"], detail in found["detail"]) == (outcome, True), found


def test_a_secret_that_does_not_decrypt_fails_snapshot_and_verify(cluster, tmp_path):
    value = next(iter(client.stored_secrets().values()))
    with stored("/registry/secrets/default/torn", value[:-1] + bytes([value[-1] ^ 1])):
        cluster.fails("snapshot", cluster_snapshot_directory=tmp_path, snapshot_encrypt="no").says("is not proven.*secrets cannot be read")
    cluster.fails("status").says("backups are not proven")
    assert ": proven: " in shop.take_snapshot()
    assert "failed" not in json.loads(CP1.read(RECORD))


def test_a_killed_sandbox_leaves_nothing(cluster):
    CP1.run("systemd-run", "--unit=killed-proof", "--collect", "--property=KillMode=process", "python3", "-B", "-c", PROVE, SNAPSHOTS, "")
    wait_for("the sandbox's API server", lambda: CP1.has_process("token-auth-file=/proc"), seconds=120, pause=0.1)
    CP1.run("systemctl", "kill", "--kill-whom=main", "--signal=KILL", "killed-proof")
    wait_for("its end", lambda: not CP1.has_process("name=sandbox|[t]oken-auth-file=/proc"), seconds=10)
    # etcd's image stays mounted until its next use, and has no data.
    assert "quorum.kubeadm.sandbox" not in CP1.read("/proc/mounts")
    assert prove("")["outcome"] == "proven"
    shop.assert_nothing_is_left()


def test_a_flag_that_the_next_version_refuses_stops_the_upgrade(cluster):
    """This flag takes only the previous minor version. The plan knows the names of flags, but not their values."""
    flag = {"name": "show-hidden-metrics-for-version", "value": f"1.{int(VERSION.split('.')[1]) - 2}"}
    inputs = {**steps.INPUTS, "cluster_kubeadm_config": {**steps.INPUTS["cluster_kubeadm_config"], "apiServer": {"extraArgs": [flag]}}}
    cluster.inventory.describe(inputs)
    cluster.run("reconfigure")

    def state():
        files = (*((node, "/usr/bin/kubelet") for node in SMALL), (W1, "/usr/bin/kubeadm"), (CP1, "/etc/kubernetes/manifests/kube-apiserver.yaml"))
        return [node.checksum(path) for node, path in files], [node.process_ids() for node in SMALL], client.cordoned(), client.lease_holder()

    before = state()
    cluster.inventory.describe({**inputs, "cluster_kubernetes_version": VERSION, "cluster_kubeadm_config": {"apiServer": {"extraArgs": [flag]}}})
    cluster.fails("upgrade").says(f"In a rehearsal of Kubernetes {VERSION} .*kube-apiserver does not start: .*showHiddenMetricsForVersion")
    assert state() == before
    shop.assert_nothing_is_left()

    cluster.inventory.describe(steps.INPUTS)
    cluster.run("apply")
    assert flag["name"] not in "".join(CP1.running("kube-apiserver"))
    assert VERSION not in CP1.run("kubeadm", "version")
