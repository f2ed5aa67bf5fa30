# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`kubeadm reset` succeeds while a port is still held, or a pod still runs."""

from __future__ import annotations

import pytest
from harness import client
from harness.machines import CP1, NETWORK, W1
from harness.waiting import meanwhile, wait_for

INPUTS = {"cluster_metrics_networks": [f"{NETWORK.addresses}1"]}
SIGNAL_EXPORTER = ("systemctl", "kill", "quorum-metrics.service", "--signal")


@pytest.mark.needs(INPUTS, (CP1, W1), reusable=True)
def test_restore_waits_for_the_exporter_to_release_its_ports(cluster, vault, tmp_path):
    def delay_the_exporter(ended):
        wait_for("the kubelet to stop", lambda: ended.is_set() or not CP1.running("kubelet"), seconds=300, pause=0.05)
        CP1.run(*SIGNAL_EXPORTER, "STOP")
        held = CP1.run("ss", "-Hltn", "src", CP1.address)
        ended.wait(15)
        CP1.run(*SIGNAL_EXPORTER, "CONT")
        return held

    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path)
    with meanwhile(delay_the_exporter) as held:
        cluster.run("restore", vault, restore=next(tmp_path.glob("*.tar")), restore_over="kubernetes")
    assert ":10257 " in held.result() or ":10259 " in held.result()
    client.wait_for_readiness(CP1, "True")


@pytest.mark.needs(INPUTS, (CP1, W1))
def test_reset_ends_the_pods_of_a_runtime_that_is_down(cluster):
    programs = {"etcd", "kube-apiserver", "kube-proxy", "pause"}
    for node in (CP1, W1):
        node.run("systemctl", "stop", "containerd.service")
        assert {process.program for process in node.processes()} & programs
    cluster.run("reset", reset="kubernetes")
    for node in (CP1, W1):
        assert {process.program for process in node.processes()} & programs == set()
    # containerd still has records of the pods.
    cluster.run("site")
    assert client.names("nodes") == ["cp1", "w1"]
