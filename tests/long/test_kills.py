# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Procedures are killed at one moment and repeated, on a cluster in use with the default inputs. harness/release.py names the tests that kill the others."""

from __future__ import annotations

import pytest
from harness import checks, client, repair, rotation, steps, wording
from harness.kills import kill_everything
from harness.machines import CP1, CP2, CP3, W1
from harness.repair import NEEDS, NODES

SHRUNK = (CP1, CP2, W1)


@pytest.fixture(autouse=True)
def applications(cluster):
    repair.furnish()


def kill(cluster, moment, *words, nodes=NODES, **variables):
    """`moment` is the name of a task, or a probe."""
    run = cluster.start(*words, **variables)
    run.wait_for("the moment to kill it", moment if callable(moment) else lambda: moment in run.output)
    kill_everything(run, nodes)
    assert run.lines("^PLAY RECAP") == []


def kill_and_repeat(cluster, moment, *words, nodes=NODES, **variables):
    kill(cluster, moment, *words, nodes=nodes, **variables)
    return cluster.run(*words, **variables)


@NEEDS
def test_etcd_defragment(cluster):
    client.waste_space(CP2)
    before = client.database_size(CP2)
    kill(cluster, wording.return_task(), "etcd_defragment", "--limit=cp2", etcd_defragment_above=2)
    # As a killed `reboot` leaves it.
    CP2.run("systemctl", "stop", "keepalived.service")
    cluster.run("etcd_defragment", "--limit=cp2", etcd_defragment_above=2)
    assert CP2.status("systemctl", "is-active", "keepalived.service") == 0
    assert client.database_size(CP2) < before - (2 << 20)
    steps.assert_works(NODES)


@NEEDS
def test_renew_certificates(cluster):
    before = CP2.checksum("/etc/kubernetes/pki/apiserver.crt")
    kill_and_repeat(cluster, wording.return_task(), "renew_certificates", "--limit=cp2", renew_all="yes")
    assert CP2.checksum("/etc/kubernetes/pki/apiserver.crt") != before
    steps.assert_works(NODES)


@NEEDS
def test_suspend_node_and_resume_node(cluster):
    kill_and_repeat(cluster, wording.leadership_task(), "suspend_node", "--limit=cp2")
    assert (client.cordoned(), client.lease_holder()) == (["cp2"], "")
    assert CP2.status("systemctl", "is-enabled", "keepalived.service") != 0
    kill_and_repeat(cluster, wording.return_task(), "resume_node", "--limit=cp2")
    assert CP2.status("systemctl", "is-enabled", "keepalived.service") == 0
    steps.assert_works(NODES)


@NEEDS
def test_rotate_ca(cluster):
    (old,) = rotation.trusted(CP1, "front_proxy")
    kill_and_repeat(cluster, wording.return_task(), "rotate_ca", rotate="front_proxy")
    cluster.run("rotate_ca", rotate_finish="yes")
    (new,) = {ca for node in (CP1, CP2, CP3) for ca in rotation.trusted(node, "front_proxy")}
    assert new != old
    steps.assert_works(NODES)


@NEEDS
def test_drill(cluster):
    # test_defaults.py has the real limits.
    lenient = {"cluster_failover_budget": 60, "drill_write_budget": 60, "drill_rate": 5, "drill_repeats": 1, "drill_output": cluster.logs / "drill"}

    def has_a_fault():
        return any(node.status("systemctl", "is-active", "quorum-drill-fault.scope") == 0 for node in (CP1, CP2, CP3))

    kill_and_repeat(cluster, has_a_fault, "drill", drill_confirm="yes", drill_faults=["haproxy_killed"], drill_hold=10, **lenient)
    checks.assert_healthy(cluster, NODES)


@NEEDS
def test_remove_node(cluster):
    kill_and_repeat(cluster, lambda: "cp3" not in repair.member_ids(), "remove_node", remove="cp3")
    cluster.inventory.reset({}, SHRUNK)
    assert not CP3.exists("/etc/kubernetes/pki/ca.key")
    steps.assert_works(SHRUNK)


@pytest.mark.needs(nodes=SHRUNK)
def test_reset(cluster):
    kill_and_repeat(cluster, lambda: not CP1.has_process("kube-apiserver --"), "reset", nodes=SHRUNK, reset="kubernetes")
    steps.assert_reset(SHRUNK)
