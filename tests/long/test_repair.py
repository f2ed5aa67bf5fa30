# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""repair changes nothing where nothing is damaged, and works on a cluster that the collection has not built."""

from __future__ import annotations

import contextlib
import re
import signal

import pytest
from harness import by_hand, checks, client, in_use, kills, machines, repair, wording
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1
from harness.repair import NEEDS, NO_CAUSE, NODES
from harness.waiting import in_parallel, wait_for

FILES = """
cd /etc/kubernetes
find . /var/lib/kubelet/config.yaml /var/lib/kubelet/pki -path ./tmp -prune -o -type f -exec sha256sum {} + | sort
ls -d /var/lib/etcd/* /run/quorum.kubeadm.repair 2> /dev/null || true
"""
RUNNING = 'systemctl show --property=MainPID kubelet containerd; crictl ps --quiet --name="$1" | sort'


@contextlib.contextmanager
def unchanged(containers=None):
    """The members of etcd and the files; with a pattern, also the daemons and the containers of these names."""

    def state():
        return repair.member_ids(), in_parallel(lambda node: node.shell(FILES + (RUNNING if containers else ""), containers or "").splitlines(), NODES)

    repair.furnish()
    before = state()
    yield
    assert state() == before
    checks.assert_idle(NODES)


def assert_applied_nothing(run):
    checks.assert_changed_nothing(run)
    assert run.lines("^Repairing") == []


@NEEDS
def test_a_healthy_cluster_is_left_alone(cluster):
    with unchanged("^(etcd|kube-.*|coredns)$"), repair.nothing_lost():
        cluster.refuses("repair", repair="kubernetes", cluster_name="other").says("^- -e repair: is 'kubernetes'", "^- cluster_name: is other")
        assert_applied_nothing(repair.repaired(cluster, NO_CAUSE))


@NEEDS
def test_an_overloaded_cluster_is_left_alone(cluster):
    """Each member is stopped for two of every three seconds, so requests time out and leaders change."""
    stall = "while :; do kill -STOP {0}; sleep 2; kill -CONT {0}; sleep 1; done"
    with unchanged("^etcd$"), repair.nothing_lost():
        pids = {node: one.pid for node in CONTROL_PLANES for one in node.processes() if one.program == "etcd"}
        assert len(pids) == 3
        try:
            for node, pid in pids.items():
                node.run("systemd-run", "--unit=stall", "--collect", "bash", "-c", stall.format(pid))
            run = repair.start(cluster, repair_wait=0)
            # What follows the diagnosis is verify, which may fail.
            wait_for("the diagnosis", lambda: run.lines(f"{NO_CAUSE}|^Cause: ") or not run.active, seconds=400)
        finally:
            in_parallel(lambda node: node.shell('systemctl stop stall || true; kill -CONT "$1"', pids[node]), CONTROL_PLANES)
        run.wait()
        assert_applied_nothing(run.says(f"{NO_CAUSE}|^Nothing was changed"))
        client.wait_for_pods()


@NEEDS
def test_a_partitioned_cluster_is_left_alone(cluster):
    """cp3 answers the controller and no other host. Not even the consent to continue from it changes anything."""
    others = ",".join(node.address for node in (CP1, CP2, W1))
    CP3.install("iptables")
    rules = 'iptables -w "$1" INPUT -p tcp -s "$2" -j DROP; iptables -w "$1" OUTPUT -p tcp -d "$2" -j DROP'
    with unchanged("^etcd$"), repair.nothing_lost():
        CP3.shell(rules, "-I", others)
        try:
            run = repair.start(cluster, repair_wait=0, repair_survivor="cp3").fails()
        finally:
            CP3.shell(rules, "-D", others)
        assert_applied_nothing(run.says("^Cause: .*cp3.*: a port is blocked", "^Nothing was changed"))
        client.wait_for_readiness(CP3, "True")


@NEEDS
def test_all_machines_lose_power_at_once(cluster):
    with unchanged(), repair.nothing_lost(nodes=()):
        machines.disconnect()
        machines.power_off(*NODES)
        machines.power_on(*NODES)
        assert_applied_nothing(repair.repaired(cluster, NO_CAUSE))
    in_use.assert_intact(W1)


@NEEDS
def test_a_killed_procedure_is_continued_by_the_command_that_repair_names(cluster):
    repair.furnish()
    after_the_backend = wording.leadership_task()
    client.kubectl("cordon", "w1")
    reboot = cluster.start("reboot", "--limit=cp3", reboot_all="yes")
    try:
        reboot.wait_for("the drained backend", lambda: after_the_backend in reboot.output)
        reboot.process.send_signal(signal.SIGSTOP)
        assert_applied_nothing(repair.start(cluster).fails().says("^Cause: reboot is running"))
        kills.kill_everything(reboot, NODES)

        W1.run("systemctl", "stop", "kubelet")
        run = repair.diagnosed(cluster, "cp3 is cordoned", "HAProxy on cp1, cp2 and cp3 sends no connections to cp3", "`systemctl start kubelet`")
        assert run.lines("^Cause: ") == ["Cause: w1: kubelet is stopped", "Cause: cp3: reboot did not finish"]
        W1.run("systemctl", "start", "kubelet")
        client.wait_for_readiness(W1, "True")

        command = re.search("Remedy: run `(.*)`, which continues it", run.output)[1]
        assert re.fullmatch(r"ansible-playbook quorum.kubeadm.reboot -i \S+ --limit cp3 -e reboot_all=yes", command)
        cluster.paste(command).succeeds()
        assert client.cordoned() == ["w1"]
    finally:
        reboot.kill()
        W1.run("systemctl", "start", "kubelet")
        client.kubectl("uncordon", "w1")
    assert checks.assert_healthy(cluster, NODES).lines("^Cause: ") == []

    # As docs/operations/power-off.md says: all machines shut down together.
    ledger = client.get("pod/ledger-0")["metadata"]["uid"]
    machines.disconnect()
    machines.docker("stop", "--time=210", *(node.container for node in NODES), seconds=240)
    machines.power_on(*NODES)
    assert_applied_nothing(repair.repaired(cluster, NO_CAUSE))
    in_use.assert_intact(W1)
    assert (client.get("pod/ledger-0")["metadata"]["uid"], client.cordoned()) == (ledger, [])


@pytest.mark.needs(by_hand=by_hand.GUIDED)
def test_an_adopted_cluster_is_repaired(cluster, vault):
    by_hand.adopt(cluster, vault)
    repair.furnish()
    members = repair.member_ids()
    with repair.nothing_lost():
        repair.tear_database(CP3)
        CP2.run("rm", "/etc/kubernetes/manifests/kube-apiserver.yaml")
        output = cluster.fails("verify", vault).says("^Cause: cp2: Kubernetes files are missing", "^Cause: cp3: the etcd member").output
        assert output.index("Cause: ") < output.index("✗ etcd has a voter") < output.index("Other checks:")
        repair.start(cluster, vault).succeeds().says(
            "^Repaired .*cp2: Kubernetes files are missing", "^Repaired .*cp3: the etcd member", "^✓ A pod runs on every node"
        )
    repair.assert_rebuilt(members, CP3)
    assert all(flag in "".join(CP2.running("kube-apiserver")) for flag in by_hand.OIDC_FLAGS)
    assert client.kubectl_at(CP2, "get", "secret/kept", "--output=go-template={{.data.text | base64decode}}") == by_hand.SECRET
