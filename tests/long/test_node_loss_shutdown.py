# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An orderly shutdown loses no request. `docker stop` asks a machine's systemd for one."""

from __future__ import annotations

import contextlib
import time

import pytest
from harness import client, ingress, machines, node_loss
from harness.commands import AS_ROOT, report
from harness.machines import CONTROL_PLANES, W1, W2
from harness.waiting import wait_for

OFF = 60
VIP = f"{machines.NETWORK.addresses}10"
UNIT = "quorum-shutdown.service"


@pytest.fixture
def door(cluster):
    with ingress.installed(client.kubectl, W2):
        yield


def is_excluded(machine):
    return ingress.LABEL in client.get("node", machine.name)["metadata"]["labels"]


@contextlib.contextmanager
def shut_down(machine):
    """Yields the seconds that it took."""
    began = time.time()
    try:
        machines.docker("stop", "--time=150", machine.container, seconds=180)
        report(f"{machine} was off after {time.time() - began:.1f} s")
        yield time.time() - began
    finally:
        machines.disconnect()
        machines.power_on(machine)
        report(machine.run("journalctl", f"--unit={UNIT}", f"--since=@{began:.0f}"))
        client.wait_for_readiness(machine, "True")


def reboot(cluster, off):
    script = f"docker stop --time=150 {W1.container} && sleep {off} && docker start {W1.container}"
    return cluster.start("reboot", "--limit=w1", reboot_all=True, reboot_command=[str(AS_ROOT), "sh", "-c", script])


@node_loss.needs
def test_a_worker_is_shut_down_outside_the_playbooks(cluster, door):
    with ingress.losing_no_request(W2):
        with shut_down(W1):
            assert is_excluded(W1)
            time.sleep(OFF)
        ingress.wait_until_ready(client.kubectl)
        wait_for("w1 in load balancers", lambda: not is_excluded(W1), seconds=90)


@node_loss.needs
def test_the_control_plane_with_the_virtual_ip_is_shut_down(cluster, door):
    (holder,) = [one for one in CONTROL_PLANES if one.run("ip", "-oneline", "address", "show", "to", VIP)]
    others = {name: client.ready_condition(node)["lastTransitionTime"] for name, node in client.nodes().items() if name != holder.name}

    def connections():
        return {line.split()[2] for line in W2.run("ss", "-Htn", "state", "established", "dst", VIP).splitlines()}

    before = connections()
    with ingress.losing_no_request(W2):
        with shut_down(holder):
            assert before and not before & connections()
            time.sleep(2 * node_loss.BUDGET)
        ingress.wait_until_ready(client.kubectl)
    assert {name: client.ready_condition(node)["lastTransitionTime"] for name, node in client.nodes().items() if name in others} == others
    assert is_excluded(holder)
    client.wait_for_pods()


@node_loss.needs
def test_reboot_takes_a_daemon_set_out_of_its_service(cluster, door):
    def reason():
        return client.get("node", W1.name)["metadata"]["annotations"].get("quorum.kubeadm/excluded-for")

    with ingress.losing_no_request(W2):
        run = reboot(cluster, OFF)
        assert run.wait_for("the label", reason, pause=10) == "visit"
        run.succeeds()
    run.says("Service default/stubborn kept an endpoint on w1, which was off")
    assert run.lines("Service (default/door|kube-system/kube-dns)") == []
    assert not is_excluded(W1)


@node_loss.needs
def test_the_report_shows_what_is_lost_without_the_service(cluster, door):
    W1.run("systemctl", "stop", UNIT)
    run = reboot(cluster, 5)
    run.succeeds()
    run.says("Service default/door kept an endpoint on w1, which was off")


@node_loss.needs
def test_a_shutdown_ends_without_an_api(cluster):
    # The boot removes the route.
    W1.run("ip", "route", "add", "blackhole", VIP)
    with shut_down(W1) as seconds:
        assert seconds < 60
    client.wait_for_pods()


@node_loss.needs
def test_reconfigure_removes_and_installs_the_service(cluster):
    try:
        cluster.run("reconfigure", "--limit=w1", cluster_orderly_shutdown=False)
        assert W1.run("find", "/etc/systemd", "/usr/local/libexec", "/var/lib/quorum-kubeadm", "-name", "quorum-shutdown*", "-o", "-name", "served-until") == ""
    finally:
        cluster.run("reconfigure", "--limit=w1")
    assert W1.status("systemctl", "is-active", UNIT) == 0
