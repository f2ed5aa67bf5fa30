# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dry runs against the recorded answers of a real API server. A request that it never got, also one of another user, is a KeyError."""

from __future__ import annotations

import copy
import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import kubeadm_objects, pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.drain_guard import DrainGuard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, Request, objection
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import evicted_from, find_obstacles, grouped
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import CONFIGURATIONS, read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import identity, last_warning
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl

from builders.machines import FIXTURES


def recorded(name):
    return json.loads((FIXTURES / f"dry_runs/{name}.json").read_text())


class Cluster:
    """The webhook guard has a pod on w1 and one on w2."""

    def __init__(self, state="healthy"):
        self.answers, self.objects, self.sent, self.now = {**recorded("healthy"), **recorded(state)}, recorded("objects"), [], 0.0
        self.nodes = {node["metadata"]["name"]: node for node in self.objects["nodes"]}
        self.answers.update({f"GET /api/v1/nodes/{name}": [200, node] for name, node in self.nodes.items()})
        self.api, self.kubectl = Api(self.send), Kubectl("admin.conf", Deadline(600, clock=lambda: self.now), runner=self.run)
        self.webhooks = self.objects["configurations"][0]["webhooks"]
        self.slices = {one["metadata"]["labels"]["kubernetes.io/service-name"]: one for one in self.objects["slices"]}
        self.pods = {node: self.answers[f"GET /api/v1/pods?fieldSelector=spec.nodeName={node}"][1]["items"] for node in ("w1", "w2")}
        for pod in (*self.pods["w1"], *self.pods["w2"]):
            namespace, name, _uid = identity(pod)
            self.answers[f"GET /api/v1/namespaces/{namespace}/pods/{name}"] = [200, pod]
            self.answers[f"GET /api/v1/namespaces/{namespace}"] = [200, {"metadata": {"labels": {"kubernetes.io/metadata.name": namespace}}}]

    def send(self, method, path, body, headers):
        self.sent.append((method, path, body))
        metadata = json.loads(body or "{}").get("metadata", {})
        key = (method, path, metadata.get("name") or metadata.get("generateName"), headers.get("Impersonate-User"))
        status, answer = self.answers[" ".join(filter(None, key))]
        return Answer(status, json.dumps(answer))

    def run(self, argv, _stdin, _seconds):
        items = self.objects[{CONFIGURATIONS: "configurations", "endpointslices": "slices", "--raw": "nodes"}[argv[4]]]
        return Result(0, json.dumps({"kind": "List", "items": items}), "")

    def sleep(self, seconds):
        self.now += seconds

    def pod(self, prefix, node="w1"):
        return next(pod for pod in self.pods[node] if pod["metadata"]["name"].startswith(prefix))

    def serve(self, *served):
        self.slices["guard"]["endpoints"] = [{"targetRef": pod["metadata"], "nodeName": pod["spec"]["nodeName"]} for pod in served]

    def obstacles(self):
        writes = [write for part in kubeadm_objects.PARTS for write in kubeadm_objects.of_part(self.api, part)]
        writes += [*kubeadm_objects.health_check("pause"), kubeadm_objects.maintenance("w1", True), *kubeadm_objects.joins(["w9"])]
        return find_obstacles(self.api, ServedWebhooks(self.api, read_webhooks(self.kubectl)), lambda: self.objects["nodes"], ["w1", "w2"], writes)

    def guard(self, node="w1", ignore=False):
        return DrainGuard(node, self.kubectl, self.api, ignore, self.sleep)


def test_a_healthy_cluster_with_a_full_quota_has_no_obstacle_and_is_not_changed():
    cluster = Cluster()
    assert cluster.obstacles() == []
    assert all(path.endswith("?dryRun=All") for method, path, _body in cluster.sent if method != "GET")
    assert {body for method, _path, body in cluster.sent if method == "DELETE"} == {None}
    assert sum("/guard/" in path and "/eviction" in path for _method, path, _body in cluster.sent) == 1


@pytest.mark.parametrize(
    ("subject", "words"),
    [
        ("Deployment secured/web", "violates PodSecurity"),
        ("Deployment quota/web", "exceeded quota"),
        ("Deployment apps/account", 'serviceaccount "account" not found'),
        ("Namespace apps/apps", "no PriorityClass with name high"),
        ("PersistentVolumeClaim apps/data", "may delete the volume's data"),
        ("Deployment apps/budgets", "more than one PodDisruptionBudget"),
        ("Job apps/job", "rule eviction"),
        ("Job apps/job", "rule binding"),
        ("Deployment apps/osd", "rule deletion"),
        ("Job kube-system/upgrade-health-check", "rule jobs"),
        ("the mirror pods", "rule mirrors"),
        ("DaemonSet kube-system/kube-proxy", "rule proxy"),
        ("Node w1", "rule cordon"),
    ],
)
def test_each_damage_is_found_once(subject, words):
    assert [one["certain"] for one in Cluster("damaged").obstacles() if one["subject"].startswith(subject) and words in one["problem"]] == [True]


def test_a_deleted_config_map_counts_only_if_it_is_mounted():
    cluster = Cluster("damaged")
    assert "ConfigMap settings" not in str(cluster.obstacles())
    (owner,) = [answer for key, (_status, answer) in cluster.answers.items() if "/replicasets/account-" in key]
    owner["spec"]["template"]["spec"]["containers"][0]["volumeMounts"] = [{"name": "settings"}]
    assert "ConfigMap settings does not exist" in str(cluster.obstacles())


def test_the_search_ends_early_unless_all_pods_have_to_be_known():
    cluster = Cluster("dead_webhook")
    pod = cluster.pod("guard")
    cluster.pods["w1"] += [{**pod, "metadata": {**pod["metadata"], "labels": {"number": str(number)}}} for number in range(30)]
    cluster.pods["w1"].append(cluster.pod("ledger", "w2"))
    assert len(cluster.obstacles()) == 24
    assert "default/ledger-0" in cluster.guard(ignore=True).check()


def test_a_dead_webhook_is_one_problem():
    cluster = Cluster("dead_webhook")
    cluster.webhooks[0]["name"] = "pods.policy.example.org"
    ((subjects, problem, advice),) = grouped(cluster.obstacles())
    assert subjects == "Deployment guard/guard, StatefulSet default/ledger"
    assert problem.endswith('service "policy" not found')
    assert advice == "repair the webhook, or delete its configuration if it is a leftover (ValidatingWebhookConfiguration guard)"


@pytest.mark.parametrize(
    ("status", "message", "certain"),
    [
        (403, "exceeded quota: q, requested: cpu=500m, used: cpu=1500m, limited: cpu=1", True),
        (403, "exceeded quota: q, requested: memory=1Gi, used: memory=1G, limited: memory=1Gi", None),
        (403, "exceeded quota: q, requested: memory=2Gi, used: memory=0, limited: memory=1Gi", True),
        (429, 'admission webhook "a" denied the request: evacuation has begun', False),
        (409, 'admission webhook "a" denied the request: no', True),
        (400, 'admission webhook "a" does not support dry run', False),
        (422, 'Pod "a" is invalid: spec.containers[1].name: Duplicate value', False),
    ],
)
def test_what_will_differ_is_allowed_for(status, message, certain):
    found = objection(Request("CREATE", "v1", "pods", {}, replaces=True), Answer(status, json.dumps({"message": message})))
    assert (found and found.certain) is certain


def test_a_replacement_has_its_claim_and_nothing_that_admission_has_added():
    cluster = Cluster()
    spec = pods.replacement(cluster.api, cluster.pod("ledger", "w2")).target["spec"]
    assert spec["volumes"] == [{"name": "data", "persistentVolumeClaim": {"claimName": "data-ledger-0"}}]
    assert {"nodeName", "tolerations", "priority"}.isdisjoint(spec)


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({}, []),
        ({"namespaceSelector": {}}, [True]),
        ({"namespaceSelector": {}, "failurePolicy": "Ignore"}, []),
        ({"namespaceSelector": {}, "objectSelector": {"matchLabels": {"app": "other"}}}, []),
        ({"namespaceSelector": {}, "matchConditions": [{"name": "a", "expression": "true"}]}, [False]),
        ({"namespaceSelector": {}, "matchConditions": [{"name": "quorum.kubeadm/recovery", "expression": "true"}]}, [True]),
        ({"namespaceSelector": {}, "rules": [{"apiGroups": ["*"], "operations": ["*"], "resources": ["*/*"]}]}, [True]),
        ({"namespaceSelector": {}, "rules": [{"apiGroups": ["cert-manager.io"], "operations": ["*"], "resources": ["*/*"]}]}, []),
    ],
)
def test_the_only_pod_of_a_webhook_stays_if_it_has_to_admit_the_next(fields, expected):
    cluster = Cluster()
    cluster.webhooks[0].update(fields)
    assert cluster.obstacles() == []
    cluster.serve(cluster.pod("guard"))
    assert [one["certain"] for one in cluster.obstacles()] == expected


@pytest.mark.parametrize(("operation", "resource", "words"), [("UPDATE", "nodes", "the uncordon of w1"), ("DELETE", "pods", "the eviction of apps/")])
def test_a_webhook_without_another_node_is_gone_for_the_whole_visit(operation, resource, words):
    cluster = Cluster()
    cluster.serve(cluster.pod("guard"))
    cluster.webhooks[0]["rules"][0].update(operations=[operation], resources=[resource])
    assert cluster.obstacles() == []
    cluster.nodes["w2"]["spec"]["unschedulable"] = True
    assert [words in one["problem"] for one in cluster.obstacles()] == [True]


def test_a_drain_waits_for_an_obstacle_to_pass_unless_it_is_ignored():
    cluster = Cluster("dead_webhook")
    assert cluster.guard(ignore=True).check() == {str(identity(cluster.pod("guard")))} and cluster.now == 0
    with pytest.raises(Refused, match="nothing is evicted from w1. Deployment guard/guard: .* failed calling webhook"):
        cluster.guard().check()
    assert cluster.now == 60


def test_the_last_pod_of_a_webhook_waits_for_its_replacement():
    cluster = Cluster()
    cluster.webhooks[0]["namespaceSelector"] = {}
    first, second = cluster.pod("guard"), cluster.pod("guard", "w2")
    moved = copy.deepcopy(second)
    moved["metadata"]["name"], second["spec"]["nodeName"] = "guard-new", "w1"
    cluster.pods["w1"].append(second)
    cluster.serve(first, second)
    guard = cluster.guard()
    guard.check()
    allowed, held = guard.divide([identity(pod) for pod in evicted_from(cluster.api, "w1")])
    assert allowed[0] == identity(first) and list(held) == [identity(second)]
    # The EndpointSlice still lists the first.
    assert guard.divide([identity(second)])[0] == []
    cluster.serve(second, moved)
    assert guard.divide([identity(second)]) == ([identity(second)], {})


def test_two_webhooks_that_admit_each_other_leave_in_turn():
    cluster = Cluster()
    first, second = cluster.pod("guard"), cluster.pod("account")
    second["spec"]["nodeSelector"] = {}
    cluster.serve(first)
    other = {"metadata": {**cluster.slices["guard"]["metadata"], "namespace": "apps"}, "endpoints": [{"targetRef": second["metadata"], "nodeName": "w1"}]}
    cluster.objects["slices"].append(other)
    selector = {"matchLabels": {"kubernetes.io/metadata.name": "guard"}}
    cluster.webhooks.append({**cluster.webhooks[0], "namespaceSelector": selector, "clientConfig": {"service": {"namespace": "apps", "name": "guard"}}})
    guard = cluster.guard()
    guard.check()
    assert guard.divide([identity(first), identity(second)])[0] == [identity(first)]


@pytest.mark.parametrize(("node", "released"), [("w1", False), ("w2", True)])
def test_of_two_drains_at_once_only_one_evicts_its_pod_of_the_webhook(node, released):
    cluster = Cluster()
    cluster.webhooks[0]["namespaceSelector"] = {}
    pod = identity(cluster.pod("guard", node))
    # The recording has the dry runs of the pod on w1 alone.
    cluster.pods["w2"].clear()
    for name in ("w1", "w2"):
        cluster.nodes[name]["metadata"]["annotations"]["quorum.kubeadm/maintenance"] = "run"
    guard = cluster.guard(node)
    guard.check()
    assert guard.divide([pod])[0] == []
    cluster.sleep(10)
    assert guard.divide([pod])[0] == [pod] * released


@pytest.mark.parametrize("evicted", [False, True])
def test_in_a_wave_the_peers_pod_is_read_and_nothing_has_to_settle(evicted):
    cluster = Cluster()
    cluster.webhooks[0]["namespaceSelector"] = {}
    pod = identity(cluster.pod("guard", "w2"))
    cluster.pods["w2"].clear()
    cluster.nodes["w1"]["metadata"]["annotations"]["quorum.kubeadm/maintenance"] = "run"
    cluster.pod("guard")["metadata"].update({"deletionTimestamp": "2026-12-01T00:00:00Z"} if evicted else {})
    guard = DrainGuard("w2", cluster.kubectl, cluster.api, wave=["w1", "w2"])
    guard.check()
    assert guard.divide([pod])[0] == ([] if evicted else [pod])


def test_a_workload_that_stays_down_has_the_clusters_words():
    events = recorded("objects")["events"]
    assert last_warning({"namespace": "default", "name": "shop"}, events).startswith("FailedCreate: Error creating: Internal error occurred: failed calling")
    assert last_warning({"namespace": "default", "name": "sho"}, events) == ""
