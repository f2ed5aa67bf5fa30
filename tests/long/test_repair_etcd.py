# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""repair of etcd. Each remedy is killed at its most delicate moment, and repeated."""

from __future__ import annotations

import base64
import re
import uuid

import pytest
from harness import client, machines, repair
from harness.checks import assert_changed_nothing, assert_healthy
from harness.commands import FILES, CommandFailed
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, ETCD1, ETCD2, ETCD3, ETCD_HOSTS
from harness.waiting import meanwhile, wait_for

MANIFEST, DATA = "/etc/kubernetes/manifests/etcd.yaml", "/var/lib/etcd"
TEAR = f"truncate --size=100000 {DATA}/member/snap/db"
WIPE = f"rm -r {DATA}/member"
GARBLE_LOG = f"for wal in {DATA}/member/wal/*.wal; do printf garbled | dd of=$wal bs=1 seek=36 conv=notrunc; done"
DAMAGED = "the etcd member's data is damaged or gone"


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def crash(machine, damage):
    machine.shell(f"etcd=$(pidof etcd); kill -STOP $etcd; {damage}; kill -KILL $etcd")


def voters(machine):
    return {one["name"]: one["ID"] for one in client.etcd("cluster/member/list", {}, machine)["members"] if not one.get("isLearner")}


def rebuilt(before, machine):
    now = voters(machine)
    assert set(now) == set(before)
    return {name for name in now if now[name] != before[name]}


def alarms():
    return {one["alarm"] for one in client.etcd("maintenance/alarm", {"action": "GET"}, CP1).get("alarms", [])}


def revision(machine):
    return int(client.etcd("maintenance/status", {}, machine)["header"]["revision"])


def kill_when_changed(run, machine, probe):
    """Kill the controller and the module as soon as a command prints something else. The machine itself watches, since the moment is short."""
    script = f"""
        set +e; before=$({probe})
        until [[ -e $1 || $({probe}) != "$before" ]]; do sleep 0.05; done
        [[ -e $1 ]] || kill -STOP $(find /proc/[0-9]*/fd -lname /run/quorum.kubeadm.lock | cut -d/ -f3)
    """
    ended = f"/run/{uuid.uuid4()}"
    with meanwhile(lambda _ended: machine.shell(script, ended, seconds=600)) as watcher:
        try:
            run.wait_for(f"a change of `{probe}`", watcher.done)
        finally:
            machine.run("touch", ended)
    kill_everything(run, [machine])
    return run


@repair.NEEDS
def test_a_full_database_and_a_torn_member_at_once(cluster):
    repair.furnish()
    manifest, before = CP1.read(MANIFEST), voters(CP1)
    quota = (int(client.etcd("maintenance/status", {}, CP1)["dbSize"]) >> 20) + 40
    with repair.nothing_lost():
        # Without a quota first, so that live data exceeds it.
        CP1.python((FILES / "fill_etcd.py").read_text(), quota, seconds=300)
        repair.run_etcd_with(CP1, manifest.replace("    - --name=", f"    - --quota-backend-bytes={quota << 20}\n    - --name="))
        with pytest.raises(CommandFailed):
            client.etcd("kv/put", {"key": encoded("filler/more")}, CP1)
        wait_for("NOSPACE", alarms, seconds=30)
        module = ("ansible", CP1.name, "-i", cluster.inventory.path, "--become", "-m", "quorum.kubeadm.etcd_defragment", "-a", "above=0")
        cluster.start_command("module", *module).fails().says("NOSPACE is still raised.* The largest resources: filler ")
        client.etcd("kv/deleterange", {"key": encoded("filler/"), "range_end": encoded("filler0")}, CP1)
        crash(CP3, TEAR)

        compaction = "grep -h 'compact tree index' $(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log | head -1)"
        kill_when_changed(repair.start(cluster), CP1, compaction).says("^Cause: etcd has reached its quota", f"^Cause: cp3: {DAMAGED}", "is cut short")
        assert alarms() == {"NOSPACE"}
        # The member is removed, the learner is added, and the kubelet is stopped.
        kill_when_changed(repair.start(cluster), CP3, "systemctl is-active kubelet")
        assert (alarms(), set(voters(CP1))) == (set(), {"cp1", "cp2"})
        repair.repaired(cluster, f"^Repaired.* cp3: ({DAMAGED}|the rebuild .* was interrupted)")
    assert rebuilt(before, CP1) == {"cp3"}
    assert "100000" in CP3.shell(f"stat --format=%s {DATA}/before-repair-*/member/snap/db").split()
    repair.run_etcd_with(CP1, manifest)


@repair.NEEDS
def test_the_corrupt_member_is_rebuilt_whichever_the_alarm_names(cluster):
    repair.furnish()
    before, key, value = voters(CP1), {"key": encoded("to-be-corrupted")}, uuid.uuid4().hex
    corrupt = f"""
import mmap
with open("{DATA}/member/snap/db", "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
    while (place := data.find(b"{value}")) >= 0:
        data[place] = ord("x")
"""

    def is_corrupt():
        return client.etcd("kv/range", key, CP2)["kvs"][0]["value"] != encoded(value)

    with repair.nothing_lost():
        client.etcd("kv/put", {**key, "value": encoded(value)}, CP2)
        wait_for("a wrong value", lambda: CP2.python(corrupt) or is_corrupt(), seconds=30)
        # As etcd's periodic check, which kubeadm leaves off, does on a corrupt leader.
        client.etcd("maintenance/alarm", {"action": "ACTIVATE", "alarm": "CORRUPT", "memberID": before["cp3"]}, CP2)
        repair.repaired(cluster, "^Cause: cp2: the etcd member's data is corrupt")
    assert (rebuilt(before, CP1), alarms(), is_corrupt()) == ({"cp2"}, set(), False)


@repair.NEEDS
def test_a_survivor_continues_after_its_own_consent(cluster):
    repair.furnish()
    with repair.nothing_lost():
        crash(CP1, GARBLE_LOG)
        wait_for("a write without cp1", lambda: client.etcd("kv/put", {"key": encoded("without-cp1")}, CP3), seconds=30)
        crash(CP2, TEAR)
        last = revision(CP3)
        wait_for("etcd's complaint", lambda: CP1.shell("grep -l 'crc mismatch' /var/log/pods/kube-system_etcd-*/etcd/*.log"), seconds=90)
        refused = (
            repair.start(cluster)
            .fails()
            .says("etcd has permanently lost its quorum", "repair_survivor=cp3", "cp3 has data up to revision .*any later write is lost")
        )
        assert_changed_nothing(refused)
        kill_when_changed(repair.start(cluster, repair_survivor="cp3"), CP3, f"echo {DATA}/before-repair-*")
        repair.repaired(cluster, "^Cause: cp3: a repair was interrupted", f"^Repaired.* cp1: {DAMAGED}", f"^Repaired.* cp2: {DAMAGED}", repair_survivor="cp3")
    assert set(voters(CP1)) == {"cp1", "cp2", "cp3"}
    assert revision(CP1) > last + 1_000_000
    assert [machine for machine in CONTROL_PLANES if "force-new-cluster" in machine.read(MANIFEST)] == []


@repair.NEEDS
def test_a_member_that_has_started_another_cluster_returns(cluster):
    repair.furnish()
    before = voters(CP2)
    # As the first member of a restored cluster: it knows of no other, and its flags lead to another ID.
    birth = f"    - --initial-cluster=cp1=https://{CP1.address}:2380\n    - --initial-cluster-token={uuid.uuid4()}\n"
    repair.run_etcd_with(CP1, re.sub(r"(    - --initial-cluster.*\n)+", birth, CP1.read(MANIFEST)))
    # A kubelet that asks the API server of an empty cluster stops its pods, whatever the remedy.
    with repair.nothing_lost(nodes=()):
        crash(CP1, WIPE)
        wait_for("a cluster of one", lambda: set(voters(CP1)) == {"cp1"}, seconds=90)
        repair.repaired(cluster, "^Cause: cp1: the etcd member belongs to another cluster")
    assert rebuilt(before, CP1) == {"cp1"}


@pytest.mark.needs({"cluster_etcd_topology": "dedicated"}, nodes=(CP1, *ETCD_HOSTS))
def test_a_dedicated_etcd_continues_only_once_a_silent_machine_is_declared_gone(cluster):
    client.kubectl("create", "configmap", "before-the-loss")
    machines.destroy(ETCD2)
    crash(ETCD1, TEAR)
    assert_changed_nothing(repair.start(cluster, repair_survivor="etcd3").fails().says("may still be running behind a network partition", "repair_gone=etcd2"))
    # It fails in the end, because etcd2 is still missing.
    run = repair.start(cluster, repair_survivor="etcd3", repair_gone="etcd2").fails()
    run.says("^Repaired.* etcd has permanently lost its quorum", f"^Repaired.* etcd1: {DAMAGED}")
    assert set(voters(ETCD3)) == {"etcd1", "etcd3"}
    assert "before-the-loss" in client.names("configmaps")
    machines.create(ETCD2)
    cluster.run("site")
    assert_healthy(cluster, [CP1])
