# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of `make test`: built, backed up, restored, upgraded, joined, verified and reset, with default inputs and while it is in use.

It has one control plane for as long as that will do. No assertion limits a duration.
"""

from __future__ import annotations

import gzip
import tarfile

import pytest
from harness import checks, client, machines, steps
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.machines import CP1, CP2, CP3, W1
from harness.steps import assert_works, needs

SMALL, ALL = (CP1, W1), (CP1, CP2, CP3, W1)
BUILT = steps.INPUTS
UPGRADED = {**BUILT, "cluster_kubernetes_version": VERSION, "cluster_kubeadm_config": {}}


@pytest.fixture(autouse=True)
def applications(cluster):
    steps.run_applications()


@needs(BUILT, SMALL)
def test_site_builds_a_cluster(cluster):
    checks.assert_version(PREVIOUS_VERSION, SMALL)
    W1.write("/root/fetched", steps.KUBECONFIG.read_text())
    assert W1.run("kubectl", "--kubeconfig=/root/fetched", "get", "nodes", "--output=name").split() == ["node/cp1", "node/w1"]
    assert {value[:8] for value in client.stored_secrets().values()} == {b"k8s:enc:"}
    assert_works(SMALL)


def take_snapshot(cluster, vault, directory):
    cluster.run("snapshot", vault, cluster_snapshot_directory=directory).says(r"^  proven +\d+ objects")
    (archive,) = directory.glob("*.tar")
    return archive


@needs(BUILT, SMALL)
def test_snapshot_writes_an_encrypted_archive(cluster, vault, tmp_path):
    with tarfile.open(take_snapshot(cluster, vault, tmp_path / "snapshots")) as archive:
        files = {member.name: archive.extractfile(member).read() for member in archive if member.isfile()}
    assert {content[:14] for name, content in files.items() if name.startswith(("files/", "secrets"))} == {b"$ANSIBLE_VAULT"}
    database = next(content for name, content in files.items() if name.startswith("etcd/"))
    with pytest.raises(gzip.BadGzipFile):
        gzip.decompress(database)


@needs(BUILT, SMALL)
def test_undelete_brings_back_a_secret(cluster):
    client.kubectl("create", "secret", "generic", "deleted", "--from-literal=word=kept")
    CP1.run("systemctl", "start", "quorum-etcd-snapshots", seconds=600)
    client.kubectl("delete", "secret", "deleted")
    cluster.run("undelete", undelete="secret/deleted")
    assert client.get("secret/deleted")["data"] == {"word": "a2VwdA=="}
    client.kubectl("delete", "secret", "deleted")


@needs(BUILT, SMALL)
def test_restore_replaces_the_running_cluster(cluster, vault, tmp_path):
    client.kubectl("create", "secret", "generic", "before")
    archive = take_snapshot(cluster, vault, tmp_path / "snapshots")
    client.kubectl("delete", "secret", "before")
    client.kubectl("create", "secret", "generic", "after")
    ledger = W1.run("crictl", "ps", "--quiet", "--name=ledger")
    assert ledger

    cluster.run("restore", vault, restore=archive, restore_over="kubernetes")
    assert client.names("secrets") == ["before"]
    CP1.shell("test -s /var/lib/quorum.kubeadm/replaced/*/etcd/member/snap/db")
    assert W1.run("crictl", "ps", "--quiet", "--name=ledger") == ledger
    assert_works(SMALL)


@needs(BUILT, SMALL)
def test_upgrade_keeps_an_edit(cluster):
    with steps.edited_and_upgraded(cluster, UPGRADED, SMALL):
        cluster.run("upgrade")


@needs(UPGRADED, SMALL)
def test_site_joins_two_control_planes(cluster):
    machines.create(CP2, CP3)
    cluster.inventory.reset(UPGRADED, ALL)
    cluster.run("site")
    assert steps.etcd_voters() == ["cp1", "cp2", "cp3"]
    assert_works(ALL)


@needs(UPGRADED, ALL)
def test_verify_passes(cluster):
    with steps.no_bytecode_written():
        assert checks.assert_healthy(cluster, ALL).lines("^Cause: ") == []


@needs(UPGRADED, ALL)
def test_status_finds_it_fine(cluster):
    with steps.no_bytecode_written():
        cluster.run("status").says("^The cluster kubernetes is fine", "✓ Nodes +4 of 4 Ready", "✓ etcd +3 of 3")


@needs(UPGRADED, ALL)
def test_apply_finds_nothing_to_do(cluster):
    assert steps.in_terminal(cluster, "apply").says("4 hosts, none changed").lines("  ✓ |^Corrected") == []


@pytest.mark.needs(UPGRADED, ALL)
def test_reset_removes_the_cluster(cluster):
    cluster.run("reset", reset="kubernetes")
    steps.assert_reset(ALL)
