# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gates and hooks that fail, take long or are killed; a window and a canary. Each run continues the one before."""

from __future__ import annotations

import json
import time
from datetime import UTC, datetime, timedelta

import pytest
from harness import applications, client
from harness.machines import CP1, W1, W2, W3, WORKERS
from harness.waiting import wait_for

pytestmark = [applications.NEEDS, pytest.mark.usefixtures("application_bundles")]
REBOOT = ("reboot", "--limit=workers", "--extra-vars=reboot_all=yes cluster_workers_at_once=1")
LEASE = ("lease", "quorum.kubeadm", "--namespace=kube-system", "--ignore-not-found")
PENDING = "quorum.kubeadm/hook-pending"
STATE = "/run/gate-state"
NODES_READY = {"name": "nodes", "wait": """nodes --all --for=jsonpath='{.status.conditions[?(@.type=="Ready")].status}'=True"""}
STORAGE = f"""
password=hunter2
case $(cat {STATE}) in
  closed) echo "3 groups are 'degraded'"; exit 3 ;;
  hangs) sleep 1234 ;;
esac
"""
# Logs each call, and fails or hangs if the log then has a certain length.
HOOK = """
- name: Log the call
  ansible.builtin.shell: |
    cordon=$(kubectl --kubeconfig {{ hook_kubeconfig }} get node {{ hook_node }} --output=jsonpath={.spec.unschedulable}) &&
    echo {{ hook_name }} {{ hook_node }} $cordon >> STATE && wc -l < STATE
  delegate_to: "{{ hook_control_plane }}"
  register: my_calls
- name: Fail
  ansible.builtin.fail: {msg: the storage says no}
  when: my_calls.stdout | int in [1, 6]
- name: Hang
  ansible.builtin.wait_for: {timeout: 300}
  delegate_to: localhost
  vars: {ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
  when: my_calls.stdout | int in [3, 7]
""".replace("STATE", STATE)


def pending():
    return [name for name, node in client.nodes().items() if PENDING in node["metadata"]["annotations"]]


def boots():
    return {worker: worker.booted_at() for worker in WORKERS}


def rebooted(before):
    return [worker for worker, moment in boots().items() if moment != before[worker]]


def assert_stopped(cluster, run, reason, left):
    run.says(f"^Stopped early: {reason}", f"^To continue, .*--limit {','.join(left)}`")
    result = json.loads((cluster.logs / "result.json").read_text())
    assert (result["status"], result["stopped"]["left"], len(result["costs"])) == ("succeeded", left, 1)
    assert (client.kubectl("get", *LEASE), client.cordoned(), pending()) == ("", [], [])


@pytest.fixture(autouse=True)
def nothing_is_left(cluster):
    cluster.environment["QUORUM_RESULT_FILE"] = str(cluster.logs / "result.json")
    CP1.write(STATE, "")
    yield
    for run in cluster.runs:
        run.kill()
    del cluster.environment["QUORUM_RESULT_FILE"]
    CP1.run("rm", "-f", STATE)
    client.kubectl("annotate", "nodes", "--all", f"{PENDING}-")
    if client.kubectl("get", *LEASE):
        cluster.run("reboot")


def test_a_gate_fails_is_killed_and_outlasts_the_window(cluster):
    def start(timeout, **variables):
        gates = [NODES_READY, {"name": "storage", "command": STORAGE, "timeout": timeout}]
        return cluster.start(*REBOOT, cluster_gates=gates, **variables)

    before = boots()
    run = start(5)
    run.wait_for("the first cordon", client.cordoned, pause=1)
    CP1.write(STATE, "closed")
    run.fails().says(r"^✗ after w1: the gate storage did not hold within 5 s \(exit status 3\)", "^  3 groups are 'degraded'")
    assert (rebooted(before), client.cordoned(), client.lease_holder()) == ([W1], [], "")

    before = boots()
    CP1.write(STATE, "hangs")
    run = start(3600)
    run.wait_for("the gate's command", lambda: CP1.has_process("sleep 1234"), pause=1)
    assert not CP1.has_process("hunter2")
    run.kill()
    wait_for("the end of the killed run's gate", lambda: not CP1.has_process("sleep 1234"), seconds=20)

    CP1.write(STATE, "closed")
    run = start(3600, stop_before=(datetime.now(UTC) + timedelta(seconds=120)).strftime("%H:%M:%SZ"))
    run.wait_for("the gate", lambda: run.lines("^Waiting for the gate storage, at most .* more: 3 groups"), pause=1)
    time.sleep(121)
    assert run.active and client.lease_holder()
    CP1.write(STATE, "")
    run.succeeds().says("^Plan: skipping w1,", "^Plan: the run stops before ", r"^The gate storage holds after 1[2-7]\d s")
    assert_stopped(cluster, run, "the window has ended", ["w2", "w3"])
    assert rebooted(before) == [] and not [one for one in cluster.runs if "hunter2" in one.output]


def test_hooks_fail_are_killed_and_end_with_a_canary(cluster, tmp_path):
    hook = tmp_path / "hook.yml"
    hook.write_text(HOOK)
    given = {"cluster_hook_before_drain": hook, "cluster_hook_after_return": hook, "cluster_gates": [NODES_READY], "stop_after": 1, "cluster_measure": False}

    def calls():
        return CP1.read(STATE).splitlines()

    def kill_at(number):
        run = cluster.start(*REBOOT, **given)
        run.wait_for("the hook", lambda: len(calls()) == number, pause=1)
        run.kill()
        assert pending() == ["w1"]

    before = boots()
    cluster.fails(*REBOOT, **given).says("w1: Fail: the storage says no")
    assert (calls(), pending(), rebooted(before)) == (["before_drain w1", "after_return w1"], [], [])

    kill_at(3)
    cluster.fails(*REBOOT, **given).says("runs first for w1", "w1: Fail: the storage says no")
    assert (calls()[3:], pending(), rebooted(before)) == (["after_return w1", "before_drain w1", "after_return w1"], ["w1"], [W1])

    before = boots()
    kill_at(7)
    run = cluster.run(*REBOOT, **given)
    assert (calls()[7:], rebooted(before)) == (["after_return w1", "before_drain w2", "after_return w2"], [W2])
    assert_stopped(cluster, run, "stop_after=1 is reached", [W3.name])
