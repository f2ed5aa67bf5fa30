# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With the example's budget, a lost node costs no pod that Kubernetes would have kept, and a stateless replica returns quickly."""

from __future__ import annotations

import contextlib
import json
import time
from datetime import datetime

import pytest
from harness import client, machines
from harness.commands import AS_ROOT, ROOT, command, report
from harness.waiting import wait_for

BUDGET, EARLY, OWN = 20, 30, "--namespace=evictions"
W1, W2, W3 = WORKERS = (machines.W1, machines.W2, machines.W3)
CONTAINER = {"name": "main", "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1", "args": ["pause"]}
UNREACHABLE, NOT_READY = (f"node.kubernetes.io/{name}" for name in ("unreachable", "not-ready"))
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"

pytestmark = pytest.mark.needs(reusable=True)


def tolerating(seconds):
    return [{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": seconds} for key in (NOT_READY, UNREACHABLE)]


def term(node):
    return {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node.name]}]}


def test_only_pods_that_lose_nothing_get_the_short_toleration(cluster):
    def seconds(owner="ReplicaSet", **spec):
        owners = [{"apiVersion": "apps/v1", "kind": owner, "name": "one", "uid": "1", "controller": True}] if owner else []
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "one", "ownerReferences": owners}, "spec": {"containers": [CONTAINER], **spec}}
        admitted = json.loads(client.kubectl("create", "--dry-run=server", "--output=json", "--filename=-", stdin=json.dumps(pod)))
        return {one.get("tolerationSeconds") for one in admitted["spec"]["tolerations"] if one.get("key") in (UNREACHABLE, NOT_READY)}

    assert seconds() == {EARLY}
    assert seconds(volumes=[{"name": "v", "configMap": {"name": "one"}}], nodeSelector={"kubernetes.io/os": "linux"}) == {EARLY}
    assert seconds(tolerations=[{"key": "dedicated", "operator": "Exists"}]) == {EARLY}
    for owner in (None, "Job", "StatefulSet"):
        assert seconds(owner) == {300}, owner
    for volume in ({"emptyDir": {}}, {"hostPath": {"path": "/srv"}}, {"persistentVolumeClaim": {"claimName": "one"}}):
        assert seconds(volumes=[{"name": "v", **volume}]) == {300}, volume
    for place in ({"nodeName": "w1"}, {"nodeSelector": {"pool": "a"}}, {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [term(W1)]}}}}):
        assert seconds(**place) == {300}, place
    for own in (60, 300):
        assert seconds(tolerations=tolerating(own)) == {own}


@pytest.fixture
def pods(cluster):
    """One of each kind on W3, and a Service for the stateless one. Yields a function that returns their UIDs."""

    def template(name, **spec):
        affinity = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": term(W3)}]}}
        return {"metadata": {"name": name, "labels": {"app": name}}, "spec": {"containers": [CONTAINER], "affinity": affinity, **spec}}

    def deployment(name, **spec):
        spec = {"selector": {"matchLabels": {"app": name}}, "template": template(name, **spec)}
        return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": spec}

    def uids():
        return {one["metadata"]["labels"]["app"]: one["metadata"]["uid"] for one in client.not_terminating("pods", OWN)}

    items = [
        {"apiVersion": "v1", "kind": "Pod", **template("bare")},
        {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "job"}, "spec": {"backoffLimit": 0, "template": template("job", restartPolicy="Never")}},
        deployment("scratch", volumes=[{"name": "v", "emptyDir": {}}]),
        deployment("single"),
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "single"}, "spec": {"selector": {"app": "single"}, "ports": [{"port": 80}]}},
    ]
    client.kubectl("create", "--filename=-", stdin="apiVersion: v1\nkind: Namespace\nmetadata: {name: evictions, labels: {team: tests}}")
    try:
        wait_for("the service account", lambda: client.names("serviceaccounts", OWN), seconds=60)
        client.kubectl("create", OWN, "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        wait_for("the pods", lambda: len(uids()) == 4, seconds=60)
        client.wait_for_pods()
        assert {one["spec"]["nodeName"] for one in client.not_terminating("pods", OWN)} == {W3.name}
        yield uids
    finally:
        client.kubectl("delete", "namespace", "evictions", "--request-timeout=0", "--timeout=120s")


@contextlib.contextmanager
def cut_off(*nodes):
    try:
        for node in nodes:
            command(AS_ROOT, ROOT / "lab/cable", "off", node.container)
        yield time.time()
    finally:
        for node in nodes:
            command(AS_ROOT, ROOT / "lab/cable", "on", node.container)
    for node in nodes:
        client.wait_for_readiness(node, "True")


def test_no_pod_is_deleted_while_all_workers_are_away(pods):
    before = pods()
    with cut_off(*WORKERS):
        time.sleep(70)
        assert {client.readiness()[node.name] for node in WORKERS} == {"Unknown"}
    time.sleep(EARLY)
    assert pods() == before


def test_a_worker_that_is_away_for_three_minutes_loses_only_its_stateless_pod(pods):
    def serving():
        endpoints = [entry for one in client.get("endpointslices", OWN)["items"] for entry in one["endpoints"] or []]
        return [entry["nodeName"] for entry in endpoints if entry["conditions"]["ready"]]

    before = pods()
    with cut_off(W3) as began:
        wait_for("the pod to leave its Service", lambda: not serving(), seconds=60, pause=0.2)
        left = time.time() - began
        marked = datetime.fromisoformat(client.ready_condition(client.nodes()[W3.name])["lastTransitionTime"]).timestamp() - began
        wait_for("the replacement", serving, seconds=120, pause=0.2)
        report(f"the pod left its Service after {left:.1f} s, and its replacement served after {time.time() - began:.1f} s")
        time.sleep(max(0, began + 180 - time.time()))
    assert marked <= BUDGET
    assert {name for name, uid in pods().items() if uid != before[name]} == {"single"} and len(pods()) == 4
    assert "failed" not in client.get("job", "job", OWN)["status"]
