# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All control planes are destroyed with their disks, or two of them, and the cluster comes back."""

from __future__ import annotations

import contextlib
import json
import shutil
import tarfile
import time
from datetime import datetime

import pytest
from harness import client, machines
from harness.checks import assert_converged
from harness.commands import AS_ROOT, FILES, STATE, command, report
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1, Machine
from harness.runs import LIMIT
from harness.waiting import meanwhile, wait_for

ARCHIVES = STATE / "snapshots"
INPUTS = {
    "cluster_snapshot_directory": str(ARCHIVES),
    "cluster_snapshot_keep": 2,
    # The control planes take snapshots meanwhile, too.
    "cluster_snapshot_schedule": "minutely",
    "cluster_files": [{"path": "/etc/kubernetes/own/file", "content": "own"}],
}
LARGE = {
    **INPUTS,
    # Control planes that copied it every minute would do nothing else.
    "cluster_snapshot_schedule": "daily",
    "cluster_kubeadm_config": {"etcd": {"local": {"extraArgs": [{"name": "quota-backend-bytes", "value": "4294967296"}]}}},
}
READY = """
import ssl, urllib.request
urllib.request.urlopen("https://api.lab.test:16443/readyz", timeout=1, context=ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt"))
"""


@pytest.fixture(autouse=True)
def carrying_pods(cluster):
    shutil.rmtree(ARCHIVES, ignore_errors=True)
    client.run_served_pods()


def newest_archive():
    return max(ARCHIVES.glob("*.tar"))


def timestamp(text):
    return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def write_objects(count):
    """One after the other. Returns when each was acknowledged."""
    script = """
    for number in $(seq "$1"); do
        kubectl --kubeconfig=/etc/kubernetes/admin.conf create configmap "written-$number" > /dev/null && echo "written-$number $(date +%s.%N)"
        sleep 0.2
    done"""
    return {name: float(moment) for name, moment in map(str.split, CP1.shell(script, count, seconds=LIMIT).splitlines())}


def written_objects():
    return {name for name in client.names("configmaps") if name.startswith("written-")}


def containers():
    """Those of the workers' pods: one that was started again has another ID."""
    pods = [pod for pod in client.get("pods", "--all-namespaces")["items"] if pod["spec"].get("nodeName", "").startswith("w")]
    return {(pod["metadata"]["name"], *sorted(one.get("containerID", "") for one in pod["status"].get("containerStatuses", []))) for pod in pods}


@contextlib.contextmanager
def little_memory(run):
    """No part of this run, and no module on a node, has as much in memory as a large database. The run must end within the block."""
    with meanwhile(lambda _: command(AS_ROOT, "python3", FILES / "peak_memory.py", run.process.pid, seconds=LIMIT)) as watched:
        yield
    peak = json.loads(watched.result())
    report(f"MiB of the largest process: {peak}")
    assert 0 < peak["controller"] <= 1024
    assert 0 < peak["node"] <= 1024


def snapshot_while_writing(cluster, vault):
    with meanwhile(lambda _: write_objects(200)) as writer:
        wait_for("forty objects", lambda: len(written_objects()), accept=lambda count: count > 40, seconds=300)
        run = cluster.start("snapshot", vault)
        with little_memory(run):
            run.succeeds()
    report(*run.says("encrypted by Ansible's vault").lines(r"^Snapshot |^  (taken|size|protected) "))
    return run, writer.result()


def restore(cluster, vault, source, **variables):
    def answers():
        return W1.status("python3", "-c", READY) == 0

    began = time.time()
    run = cluster.start("restore", vault, restore=source, **variables)
    with little_memory(run):
        # A cluster that lives does so until it is replaced.
        run.wait_for("the endpoint is silent", lambda: not answers())
        run.wait_for("the endpoint answers", answers)
        answered = time.time()
        run.succeeds()
    ended = time.time()
    ready = max(timestamp(client.ready_condition(node)["lastTransitionTime"]) for node in client.nodes().values())
    report(f"the endpoint answers after {answered - began:.0f} s, the last node is Ready after {ready - began:.0f} s, the run ends after {ended - began:.0f} s")
    report(*run.lines("^  lost "))
    return run


def assert_only_younger_objects_are_lost(written):
    with tarfile.open(newest_archive()) as archive:
        taken = timestamp(json.load(archive.extractfile("snapshot.json"))["taken"])
    there = written_objects()
    lost = [moment for name, moment in written.items() if name not in there]
    assert there
    assert lost
    report(f"{len(written)} objects were written, {len(there)} are there; the oldest lost one was written {min(lost) - taken:.1f} s after the snapshot began")
    assert min(lost) >= taken


def assert_works(cluster, containers_before):
    assert containers_before
    assert containers_before - containers() == set()
    for node in CONTROL_PLANES:
        assert node.read("/etc/kubernetes/own/file").strip() == "own"
    deployment = ("deployment", "served", "--namespace=served-pods")
    replicas = 5 - client.get(*deployment)["spec"]["replicas"]
    client.kubectl("scale", *deployment, f"--replicas={replicas}")
    client.wait_for_served_pods(60)
    for node in CONTROL_PLANES:
        # A snapshot that was due while its etcd was still to start has failed, and counts until the next one.
        node.run("systemctl", "start", "quorum-etcd-snapshots.service", seconds=600)
    report(*cluster.run("verify").lines("schedule:"))


def assert_bad_restores_are_refused(cluster, vault, work):
    good, over = newest_archive(), {"restore_over": "kubernetes"}
    content = bytearray(good.read_bytes())
    (work / "short.tar").write_bytes(content[: len(content) // 2])
    content[len(content) * 3 // 4] ^= 1
    (work / "flipped.tar").write_bytes(content)
    (work / "wrong").write_text("another one\n")
    cluster.refuses("restore", vault, restore=good).says("restore_over: is needed")
    # The old majority would go on running.
    cluster.refuses("restore", vault, "--limit=cp1", restore=good, **over).says("excluded by --limit, but a restore needs")
    cluster.refuses("restore", vault, restore=work / "short.tar", **over).says("not a complete archive")
    cluster.refuses("restore", vault, restore=work / "flipped.tar", **over).says("is damaged")
    cluster.refuses("restore", f"--vault-password-file={work / 'wrong'}", restore=good, **over).says("no vault password of this run")


@pytest.mark.needs(INPUTS, reusable=True)
def test_on_new_machines_with_the_same_addresses(cluster, vault, tmp_path):
    _, written = snapshot_while_writing(cluster, vault)
    before = containers()
    assert_bad_restores_are_refused(cluster, vault, tmp_path)
    machines.replace(*CONTROL_PLANES)
    restore(cluster, vault, newest_archive()).says("lost +.*written since .* minutes? ago")
    assert_only_younger_objects_are_lost(written)
    assert_works(cluster, before)
    assert_converged(cluster)


@pytest.mark.needs(LARGE)
def test_with_2_gib_on_machines_that_have_moved(cluster, vault):
    """Needs 20 GB of disk space."""
    CP1.python((FILES / "fill_etcd.py").read_text(), 2048, seconds=LIMIT)
    snapshot, written = snapshot_while_writing(cluster, vault)
    snapshot.says("database of 2[0-9]{3}[.]")
    before = containers()
    moved = [Machine(node.name, f"198.18.64.4{number}") for number, node in enumerate(CONTROL_PLANES, 1)]
    machines.replace(*moved)
    for node in moved:
        cluster.inventory.replace_host(node.name, node.name, ansible_host=node.address)
    restore(cluster, vault, newest_archive())
    assert_only_younger_objects_are_lost(written)
    assert_works(cluster, before)


@pytest.mark.needs(INPUTS)
def test_from_the_last_member_after_the_majority_is_lost_and_from_a_scheduled_snapshot(cluster, vault):
    def revision():
        return int(client.get("lease", "cp1", "--namespace=kube-node-lease")["metadata"]["resourceVersion"])

    write_objects(20)
    before = containers()
    machines.replace(CP1, CP3)
    restore(cluster, vault, "cp2:/var/lib/etcd/member/snap/db")
    assert written_objects() == {f"written-{number}" for number in range(1, 21)}
    CP2.shell("test -e /var/lib/quorum.kubeadm/replaced/*/etcd/member/snap/db")
    assert_works(cluster, before)

    # The next snapshots push it out of its directory, two minutes later.
    kept = "/var/lib/quorum.kubeadm/taken-back-to.db"
    CP1.shell(f'cp --preserve "$(ls /var/lib/quorum.kubeadm/snapshots/timer-*.db | tail -n 1)" {kept}')
    client.kubectl("delete", "configmap", "written-1")
    before = containers()
    restore(cluster, vault, f"cp1:{kept}", restore_over="kubernetes")
    assert "written-1" in written_objects()
    seen = revision()
    restore(cluster, vault, f"cp1:{kept}", restore_over="kubernetes")
    # After all revisions that watches have seen.
    assert revision() > seen + 10_000_000
    assert_works(cluster, before)


@pytest.mark.needs(INPUTS)
def test_on_a_renamed_machine_killed_before_its_node_is_labelled(cluster, vault):
    _, written = snapshot_while_writing(cluster, vault)
    before = containers()
    machines.replace(*CONTROL_PLANES)
    cluster.inventory.replace_host("cp1", "cp0", ansible_host=CP1.address)
    run = cluster.start("restore", vault, restore=newest_archive())
    run.wait_for("an API server runs", lambda: CP1.running("kube-apiserver"))
    kill_everything(run, CONTROL_PLANES)
    wait_for("the control plane to come up by itself", lambda: CP1.run(*client.KUBECTL, "get", "node", "cp0"), seconds=120)
    client.kubectl("create", "configmap", "meanwhile")

    cluster.run("restore", vault, restore=newest_archive()).says("Node is not marked as a control plane")
    assert client.names("nodes", "--selector=node-role.kubernetes.io/control-plane") == ["cp0", "cp2", "cp3"]
    assert "cp1" not in client.names("nodes")
    assert "meanwhile" in client.names("configmaps")
    assert_only_younger_objects_are_lost(written)
    assert_works(cluster, before)
