# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain fails no Job for good, and takes no last ready pod unannounced."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from harness import client, in_use
from harness.checks import assert_idle
from harness.cluster import Cluster
from harness.commands import report
from harness.machines import NODES, W1
from harness.waiting import wait_for

pytestmark = pytest.mark.needs(reusable=True)
REBOOT = ("reboot", "--limit=w1", "--extra-vars=reboot_all=yes")
HERE = "--namespace=losses"
GATE = "example.org/ready"


def workloads() -> str:
    """Pods of `frail` are ready only when the test says so."""
    (shop,) = next(yaml.safe_load_all(in_use.case("shop.yaml")))["spec"]["template"]["spec"]["containers"]
    pod = {
        # Not the image pause: it exits with 0 at SIGTERM, which may complete a Job.
        "containers": [{"name": "app", "image": shop["image"], "args": ["pause"]}],
        "terminationGracePeriodSeconds": 1,
    }

    def thing(version: str, kind: str, name: str, **spec: Any) -> dict[str, Any]:
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "losses", "labels": {"team": "a"}}, "spec": spec}

    def deployment(name: str, replicas: int, **more: Any) -> dict[str, Any]:
        template = {"metadata": {"labels": {"app": name}}, "spec": {**pod, **more}}
        return thing("apps/v1", "Deployment", name, replicas=replicas, selector={"matchLabels": {"app": name}}, template=template)

    def job(name: str, **spec: Any) -> dict[str, Any]:
        return thing("batch/v1", "Job", name, backoffLimit=0, template={"spec": {**pod, "restartPolicy": "Never"}}, **spec)

    policy = {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]}
    frail = deployment("frail", 3, readinessGates=[{"conditionType": GATE}])
    return yaml.safe_dump_all([thing("v1", "Namespace", "losses"), frail, deployment("one", 1), job("once"), job("patient", podFailurePolicy=policy)])


def ready() -> int:
    return int(client.get("deployment/frail", HERE)["status"].get("readyReplicas", 0))


def has_failed(job: str) -> bool:
    return any(one["type"] == "Failed" for one in client.get(f"job/{job}", HERE)["status"].get("conditions", ()))


def running_on_w1() -> list[str]:
    return client.names("pods", HERE, "--field-selector=spec.nodeName=w1,status.phase=Running")


@pytest.fixture
def degraded(cluster: Cluster) -> Iterator[None]:
    """Two of three pods are ready, both on w1."""
    with contextlib.ExitStack() as stack:
        client.kubectl("cordon", "w2", "w3")
        try:
            stack.enter_context(in_use.applied(workloads()))
            wait_for("the pods on w1", lambda: len(running_on_w1()) == 6, seconds=90)
        finally:
            client.kubectl("uncordon", "w2", "w3")
        for name in client.names("pods", HERE, "--selector=app=frail")[:2]:
            client.kubectl(
                "patch", "pod", name, HERE, "--subresource=status", "--patch", json.dumps({"status": {"conditions": [{"type": GATE, "status": "True"}]}})
            )
        wait_for("two ready pods", lambda: ready() == 2, seconds=60)
        yield


@pytest.mark.usefixtures("degraded")
def test_a_drain_stops_until_the_loss_is_announced_and_allowed(cluster: Cluster) -> None:
    drain = ("cp1", "-i", cluster.inventory.path, "--check", "--module-name=quorum.kubeadm.node_drain", "--args=node=w1 state=drained")
    cluster.start_command("unplanned", "ansible", *drain).succeeds().says("^The drain of w1 also interrupts Deployment losses/one")

    stopped = cluster.fails(*REBOOT, cluster_drain_timeout=40, cluster_drain_job_timeout=2)
    report(*stopped.lines("Jobs|losses/"))
    stopped.says("^  Jobs that an eviction would fail for good", r"^    Job losses/once on w1 \(backoffLimit: 0 leaves no retry\)")
    stopped.says("its eviction would fail Job losses/once for good", "is among the last ready pods of Deployment losses/frail")
    assert not stopped.lines("^    Deployment losses/frail")
    assert (ready(), has_failed("once"), has_failed("patient"), client.cordoned()) == (1, False, False, [])

    result = cluster.logs / "result.json"
    cluster.environment["QUORUM_RESULT_FILE"] = str(result)
    done = cluster.run(*REBOOT, cluster_drain_job_timeout=2, fail_jobs=True)
    report(*done.lines("Jobs|losses/|^[✓?~!✗]  |^Kubernetes API"))
    done.says("^    Deployment losses/frail on w1 .its other pods are not ready", "^  Jobs that fail for good")
    assert (ready(), has_failed("once"), has_failed("patient")) == (0, True, False)
    (cost,) = json.loads(result.read_text())["costs"]
    report(*(f"{row['hosts']}: {row['mark']} {row['unmeasured']}" for row in (*cost["visits"], cost["total"])))
    assert cost["total"]["unmeasured"] == []
    # Its pods never become ready.
    client.kubectl("scale", "deployment/frail", HERE, "--replicas=0")
    assert_idle(NODES)


def test_the_pods_that_a_drain_leaves_are_taken_out_of_their_services(cluster: Cluster) -> None:
    try:
        module = ("--module-name=quorum.kubeadm._node_removal", '--args={"node_withdrawal": {}}')
        cluster.start_command("withdrawal", "ansible", "w1", "-i", cluster.inventory.path, *module).succeeds()
        pods = client.get("pods", "--all-namespaces", "--field-selector=spec.nodeName=w1")["items"]
        assert {one["status"] for pod in pods for one in pod["status"]["conditions"] if one["type"] == "Ready"} == {"False"}
    finally:
        W1.run("systemctl", "start", "kubelet")
    client.wait_for_pods()
