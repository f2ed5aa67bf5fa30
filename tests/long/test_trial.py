# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next minor version on trial, on one highly available cluster in use: killed, rolled back, tried again and finished.

`bench/rollback --running` can do the rollback between d2 and d3. The last test leaves a cluster for `make conformance`.
"""

from __future__ import annotations

import json
import re

import pytest
from harness import client, in_use, machines, repair, stored, trial
from harness.checks import assert_healthy
from harness.commands import report
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.kills import kill_everything
from harness.lab import Needs
from harness.machines import CONTROL_PLANES, CP3, W1

NODES = in_use.NODES
CONTAINERS = "/root/containers-before-the-trial.json"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        # The benchmark times the removal of the flag.
        lab.build(bare_cluster, Needs(trial.inputs(flag=True), NODES))
    lab.inventory.reset(trial.inputs(trial.has_flag(NODES)), NODES)
    bare_cluster.environment["PYTHONUNBUFFERED"] = "1"
    trial.furnish()
    if not W1.exists(CONTAINERS):
        record_containers()
    return bare_cluster


def kill_twice(cluster, words, goal):
    """`goal` is the number of manifests on trial that the run leaves on a control plane."""

    def within_the_work():
        return trial.WORKING_TASK in run.output and trial.labelled(NODES) != before

    def after_the_work_on_a_second_node():
        return trial.WORKING_TASK in run.output and trial.labelled(NODES).count(goal) >= 2 and trial.WORKING_TASK not in run.lines("^TASK ")[-1]

    before, tasks = trial.labelled(NODES), []
    with trial.no_container_restarted(NODES):
        for moment in (within_the_work, after_the_work_on_a_second_node):
            run = cluster.start(*words)
            run.wait_for(moment.__name__, moment, pause=0.5)
            kill_everything(run, NODES)
            tasks.append(run.lines("^TASK ")[-1].rstrip("* "))
            report(f"killed in {tasks[-1]}; manifests on trial: {trial.labelled(NODES)}")
            assert client.serving()
    assert trial.WORKING_TASK in tasks[0]


def record_containers():
    W1.write(CONTAINERS, json.dumps(sorted(repair.application_containers(NODES))))


def assert_same_containers():
    before = set(map(tuple, json.loads(W1.read(CONTAINERS))))
    assert len(before) >= 5
    assert before - repair.application_containers(NODES) == set()
    in_use.assert_intact()


def leave_trial(cluster):
    """That of a test which has failed."""
    if any(trial.labelled(NODES)):
        cluster.run("rollback")


def try_measured(cluster):
    leave_trial(cluster)
    trial.prepare(cluster, NODES)
    trial.assert_nothing_failed(trial.start_measured(cluster, *trial.BEGIN))
    trial.assert_on_trial(NODES)
    assert_same_containers()


def test_a1_a_trial_is_killed_twice(cluster):
    leave_trial(cluster)
    trial.prepare(cluster, NODES)
    kill_twice(cluster, trial.BEGIN, goal=3)


def test_a2_the_trial_is_completed(cluster):
    trial.prepare(cluster, NODES)
    with trial.no_container_restarted(NODES):
        cluster.run(*trial.BEGIN)
    trial.assert_on_trial(NODES)


def test_b1_a_lost_control_plane_is_replaced(cluster):
    if not any(trial.labelled(NODES)):
        trial.provide(cluster, NODES)
    trial.ask_for(cluster, VERSION)
    members = repair.member_ids()
    machines.replace(CP3)
    cluster.run("site").says("^  cp3  +joined as a control plane")
    trial.assert_on_trial(NODES)
    repair.assert_rebuilt({CP3.name: None, **members}, CP3)


def test_b2_verify_passes_and_names_the_trial(cluster):
    trial.provide(cluster, NODES)
    assert_healthy(cluster, NODES).says(trial.NAMED)


def test_c1_a_rollback_is_killed_twice(cluster):
    if trial.labelled(NODES) != [3, 3, 3]:
        leave_trial(cluster)
    trial.provide(cluster, NODES)
    kill_twice(cluster, ["rollback"], goal=0)


def test_c2_the_rollback_is_completed_with_the_old_version_in_the_inventory(cluster):
    if not any(trial.labelled(NODES)) and not client.lease_holder():
        trial.provide(cluster, NODES)
    trial.ask_for(cluster, PREVIOUS_VERSION)
    with trial.no_container_restarted(NODES):
        cluster.run("rollback")
    trial.assert_rolled_back(NODES)


def test_d1_a_trial_loses_no_request(cluster):
    stored.delete()
    record_containers()
    try_measured(cluster)


def test_d2_every_stored_kind_is_written(cluster):
    trial.provide(cluster, NODES)
    assert set(stored.write()) == stored.discovered()


def test_d3_a_rollback_loses_no_request_and_no_object(cluster):
    if not stored.are_written():
        trial.provide(cluster, NODES)
        stored.write()
    # Otherwise the benchmark has done it, with the same checks.
    if any(trial.labelled(NODES)) or client.lease_holder():
        trial.ask_for(cluster, VERSION)
        trial.assert_nothing_failed(trial.start_measured(cluster, "rollback"))
    trial.assert_rolled_back(NODES)
    stored.assert_unchanged()
    assert_same_containers()
    stored.delete()


def remove_flag(cluster):
    if trial.has_flag(NODES):
        cluster.inventory.describe(trial.inputs(flag=False))
        trial.forget_manifests(NODES)
        cluster.run("reconfigure")


def test_e1_it_is_tried_again(cluster):
    remove_flag(cluster)
    try_measured(cluster)


def test_e2_an_upgrade_finishes_the_trial(cluster):
    def has_new_proxy():
        return trial.image_tag(client.get("daemonset/kube-proxy", "--namespace=kube-system")["spec"]["template"]) == f"v{VERSION}"

    # A pod without a controller would stop a drain.
    stored.delete()
    remove_flag(cluster)
    if not any(trial.labelled(NODES)) and trial.configured_version() != f"v{VERSION}":
        trial.provide(cluster, NODES)
    cluster.inventory.describe({})
    run = trial.start_measured(cluster, "upgrade")
    run.wait_for("the new kube-proxy", has_new_proxy, pause=5)
    emulating = [node for node in CONTROL_PLANES if "--emulated-version" in "".join(node.running("kube-apiserver"))]
    trial.assert_nothing_failed(run)
    assert emulating == []
    trial.assert_runs(NODES, VERSION)
    in_use.assert_intact()


def test_e3_then_a_rollback_is_refused_and_names_the_snapshot(cluster):
    remove_flag(cluster)
    cluster.inventory.describe({})
    if set(client.kubelet_versions().values()) != {VERSION}:
        cluster.run("upgrade")
    snapshot = rf"(cp\d):(/var/lib/quorum\.kubeadm/snapshots/before-{re.escape(VERSION)}-\S+?\.db)"
    host, path = re.search(snapshot, cluster.refuses("rollback").says(snapshot).output).groups()
    assert host in [node.name for node in CONTROL_PLANES if node.exists(path)]

    # The policy would deny the conformance suite its namespaces, and the webhook some of its pods.
    admission = ("validatingwebhookconfiguration/guard", "validatingadmissionpolicybinding/team", "validatingadmissionpolicy/team")
    applications = ("namespace/guard", "namespace/served-pods", "statefulset/ledger", "pvc/data-ledger-0", "pv/ledger")
    client.kubectl("delete", *admission, *applications, "--request-timeout=0", "--timeout=150s")
    assert_healthy(cluster, NODES)
