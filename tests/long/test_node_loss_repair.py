# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A worker with a StatefulSet's pod is cut off, is powered off, and returns."""

from __future__ import annotations

import json
import time

import pytest
from harness import client, node_loss, repair
from harness.commands import ROOT, command, report
from harness.machines import W1, W2, disconnect, docker, power_off, power_on
from harness.waiting import wait_for

KEY = "node.kubernetes.io/out-of-service"
POWER_OFF = [str(ROOT / "lab/as_root"), "docker", "kill", W2.container.replace(W2.name, "{{ inventory_hostname }}")]
QUEUE = {
    "apiVersion": "apps/v1",
    "kind": "StatefulSet",
    "metadata": {"name": "held"},
    "spec": {
        "selector": {"matchLabels": {"app": "held"}},
        "template": {
            "metadata": {"labels": {"app": "held"}},
            "spec": {"containers": [{"name": "main", "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1", "args": ["pause"]}]},
        },
    },
}


def runs_on():
    pods = client.get("pods", "--selector=app=held")["items"]
    return next((pod["spec"]["nodeName"] for pod in pods if pod["status"]["phase"] == "Running"), None)


def is_tainted():
    return any(taint["key"] == KEY for taint in client.get("node", W2.name)["spec"].get("taints", []))


@pytest.fixture
def held(cluster):
    client.kubectl("cordon", W1.name)
    try:
        client.kubectl("apply", "--filename=-", stdin=json.dumps(QUEUE))
        wait_for("the pod on w2", lambda: runs_on() == W2.name, seconds=60)
    finally:
        client.kubectl("uncordon", W1.name)
    disconnect()
    yield
    power_on(W2)
    command(ROOT / "lab/cable", "on", W2.container)
    if is_tainted():
        client.kubectl("taint", "node", W2.name, f"{KEY}-")
    client.kubectl("delete", "statefulset", "held")
    client.wait_for_readiness(W2, "True")


def assert_freed(run):
    run.wait_for("the remedy", lambda: run.lines("^Repairing: w2: a dead worker"))
    began = time.monotonic()
    run.wait_for("the taint", is_tainted, pause=1)
    tainted = time.monotonic()
    wait_for("the pod on w1", lambda: runs_on() == W1.name, seconds=90)
    seconds = time.monotonic() - began
    report(f"the taint was set {tainted - began:.1f} s after the remedy began, and the pod ran elsewhere after {seconds:.1f} s")
    run.fails().says("^Repaired in .* w2: a dead worker", "It is declared out of service")
    assert seconds < 30


@node_loss.needs
@pytest.mark.usefixtures("held")
def test_a_worker_that_is_cut_off_keeps_its_pod_until_the_owner_has_it_powered_off(cluster):
    command(ROOT / "lab/cable", "off", W2.container)
    client.wait_for_readiness(W2, "Unknown")
    repair.start(cluster, repair_power_off_command=POWER_OFF).fails().says("-e repair_is_off=w2", "^Nothing was changed")
    assert (is_tainted(), runs_on(), W2.has_process("agnhost pause")) == (False, W2.name, True)

    assert_freed(repair.start(cluster, repair_power_off=W2.name, repair_power_off_command=POWER_OFF))
    assert docker("inspect", "--format={{.State.Running}}", W2.container).strip() == "false"

    power_on(W2)
    client.wait_for_readiness(W2, "True")
    repair.repaired(cluster, "^Repaired in .* w2: the worker is back")
    assert (is_tainted(), runs_on()) == (False, W1.name)


@node_loss.needs
@pytest.mark.usefixtures("held")
def test_the_owners_word_frees_the_pod(cluster):
    power_off(W2)
    assert_freed(repair.start(cluster, repair_is_off=W2.name))
