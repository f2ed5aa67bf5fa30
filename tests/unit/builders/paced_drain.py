# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of paced drain."""

from __future__ import annotations

import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from itertools import count

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import REVISION
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.paced_drain import PacedDrain, Settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import serves
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl

from builders.machines import objects

START = 15
NO_ROOM = "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) were unschedulable"
HOST = "kubernetes.io/hostname"
PINNED = {"nodeSelector": {HOST: "w1"}}
VERSIONS = {"Cluster": "example.org/v1", "Job": "batch/v1"}


class Killed(Exception):
    """The end of a process, which cleans up nothing."""


def stamp(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def owned_by(kind, name):
    return [{"apiVersion": VERSIONS.get(kind, "apps/v1"), "kind": kind, "name": name, "uid": name, "controller": True, "blockOwnerDeletion": True}]


def merge(target, patch):
    for key, value in patch.items():
        if isinstance(value, dict):
            merge(target.setdefault(key, {}), value)
        elif value is None:
            target.pop(key, None)
        else:
            target[key] = value


class World:
    def __init__(self, nodes="w1 w2 w3"):
        status = {**objects("drain/nodes.json")[0]["status"], "conditions": [{"type": "Ready", "status": "True"}]}
        self.nodes = {name: {"metadata": {"name": name, "labels": {HOST: name}, "annotations": {}}, "spec": {}, "status": {**status}} for name in nodes.split()}
        self.now, self.numbers, self.lock = 0.0, count(10), threading.Lock()
        self.apps, self.pods, self.budgets, self.at, self.warnings = {}, [], [], {}, []
        self.others = {"example.org/v1": {"resources": [{"name": name, "kind": "Cluster", "namespaced": True} for name in ("clusters", "clusters/scale")]}}
        self.evicted, self.least, self.lists = {}, {}, {}
        self.full, self.crashing, self.denial, self.delay = (), False, "", 0

    def app(self, name, nodes, kind="Deployment", top=None, rolling=None, **spec):
        found = next(one for one in objects("drain/owners.json") if one["kind"] == "Deployment")
        found.update(kind=kind, metadata={"name": name, "namespace": "shop", "ownerReferences": owned_by("Cluster", top) if top else []})
        found["spec"].update(replicas=len(nodes.split()), selector={"matchLabels": {"app": name}}, template={"spec": spec})
        found["spec"]["strategy"] = (
            {"type": "Recreate"} if rolling == "Recreate" else {"rollingUpdate": {"maxSurge": "25%", "maxUnavailable": rolling or "25%"}}
        )
        self.apps[name] = self.others[f"{kind.lower()}s/{name}"] = self.others[f"{name}/scale"] = found
        self.others[f"replicasets/{name}"] = {**found, "metadata": {**found["metadata"], "ownerReferences": owned_by(kind, name)}}
        self.evicted[name], self.least[name] = [], len(nodes.split())
        for node in nodes.split():
            self.create(name).update(since=-START)
            self.pods[-1]["spec"]["nodeName"] = node
        self.sleep(0)
        return self

    def create(self, app):
        name, kind = f"{app}-{next(self.numbers)}", self.apps[app]["kind"].replace("Deployment", "ReplicaSet")
        metadata = {"name": name, "uid": name, "namespace": "shop", "labels": {"app": app, REVISION: "a"}, "annotations": {}}
        metadata.update(creationTimestamp=stamp(self.now), ownerReferences=owned_by(kind, app))
        self.pods.append({"metadata": metadata, "spec": {**self.apps[app]["spec"]["template"]["spec"]}, "crashes": self.crashing})
        return self.pods[-1]

    def of(self, app):
        return [pod for pod in self.pods if pod["metadata"]["labels"]["app"] == app and "deletionTimestamp" not in pod["metadata"]]

    def budget(self, app, allowed, **metadata):
        status = {"disruptionsAllowed": allowed, "expectedPods": len(self.of(app))}
        self.budgets.append({"metadata": {"name": app, "namespace": "shop", **metadata}, "spec": self.apps[app]["spec"], "status": status})
        return status

    def advance(self, pod):
        spec, rivals = pod["spec"], [one["spec"].get("nodeName") for one in self.of(pod["metadata"]["labels"]["app"]) if "affinity" in one["spec"]]
        for name in spec.get("nodeSelector", {}).values() or self.nodes:
            if "nodeName" not in spec and not self.nodes[name]["spec"].get("unschedulable") and name not in (*self.full, *rivals):
                spec["nodeName"], pod["since"] = name, self.now + self.delay
        if "nodeName" not in spec:
            pod["status"] = {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": f"{NO_ROOM}. preemption: no"}]}
        elif pod["crashes"]:
            pod["status"] = {"containerStatuses": [{"state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}
        else:
            pod["status"] = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(self.now >= pod["since"] + START)}]}

    def sleep(self, seconds):
        self.now += seconds
        assert self.now < 2000
        for moment in [one for one in self.at if one <= self.now]:
            self.at.pop(moment)()
        self.pods = [pod for pod in self.pods if pod["metadata"].get("deletionTimestamp", "9") > stamp(self.now)]
        for name, app in self.apps.items():
            own = [pod for pod in self.of(name) if REVISION in pod["metadata"]["labels"]]
            for pod in [*own, *(self.create(name) for _number in range(len(own), app["spec"]["replicas"]))]:
                self.advance(pod)
            for pod in own[app["spec"]["replicas"] :]:
                self.pods.remove(pod)

    def read(self, words, query):
        pods = [pod for pod in self.pods if "nodeName" not in query or query.endswith(f"={pod['spec'].get('nodeName')}")]
        lists = {"pods": pods, "nodes": list(self.nodes.values()), "poddisruptionbudgets": self.budgets, **self.lists}
        if words[-1] in lists:
            return {"items": lists[words[-1]]}
        return self.nodes.get(words[-1]) if words[-2] == "nodes" else self.others.get("/".join(words[-2:]))

    def send(self, method, url, body, _headers):
        path, _mark, query = url.partition("?")
        with self.lock:
            if method == "GET":
                found = self.read(path.split("/"), query)
                return Answer(200 if found else 404, json.dumps(found))
            if query == "dryRun=All":
                return Answer(403 if self.denial and method == "POST" else 200, self.denial)
            (pod,) = [one for one in self.pods if one["metadata"]["name"] in path.split("/")]
            if method == "PATCH":
                pod["metadata"]["ownerReferences"] = []
                merge(pod, json.loads(body))
                return Answer(200, "")
            app = pod["metadata"]["labels"]["app"]
            for status in (one["status"] for one in self.budgets if one["metadata"]["name"] == app):
                if not status["disruptionsAllowed"]:
                    return Answer(429, "Cannot evict pod as it would violate the pod's disruption budget.")
                status["disruptionsAllowed"] -= 1
            pod["metadata"]["deletionTimestamp"] = stamp(self.now + 1)
            self.evicted[app].append(int(self.now))
            self.least[app] = min(self.least[app], sum(map(serves, self.of(app))))
            return Answer(201, "")

    def kubectl(self, argv, _stdin, _seconds):
        with self.lock:
            if argv[3] == "patch":
                merge(self.nodes[argv[5]], json.loads(argv[-1]))
        return Result(0, '{"items": []}', "")

    def module(self, node="w1", timeout=600, sleep=None, **settings):
        kubectl = Kubectl("admin.conf", Deadline(timeout, lambda: self.now), self.kubectl)
        made = PacedDrain(node, "run", kubectl, self.send, Settings(**settings), sleep=sleep or self.sleep, now=lambda: self.now)
        self.warnings = made.warnings.values()
        return made

    def drain(self, node="w1", **options):
        self.module(node, **options).enter(True, False)
        return self

    def wave(self, *nodes):
        ended, over = [], []

        def step():
            self.sleep(0.5)
            over[:] = ended

        def visit(node):
            try:
                self.drain(node, wave=nodes, sleep=lambda _seconds: tick.wait())
            finally:
                ended.append(node)
                while len(over) < len(nodes):
                    tick.wait()

        tick = threading.Barrier(len(nodes), step, timeout=60)
        with ThreadPoolExecutor(len(nodes)) as pool:
            list(pool.map(visit, nodes))
        return self

    def leave(self, node="w1", **options):
        self.module(node, **options).leave(False)
        assert self.nodes[node]["metadata"]["annotations"] == {}
        return self

    def killed(self, node="w1", **options):
        def sleep(seconds):
            self.sleep(seconds)
            raise Killed

        with pytest.raises(Killed):
            self.drain(node, sleep=sleep, **options)
        return self
