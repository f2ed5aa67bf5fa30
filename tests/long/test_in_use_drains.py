# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No pod is evicted that cannot come back, and a healthy cluster is not refused."""

from __future__ import annotations

import contextlib
import json

import pytest
import yaml
from harness import client, in_use
from harness.checks import assert_idle
from harness.commands import report
from harness.inventory import VERSION
from harness.machines import W1
from harness.waiting import wait_for

pytestmark = in_use.NEEDS
SHOP = next(yaml.safe_load_all(in_use.case("shop.yaml")))["spec"]["template"]["spec"]
CONTAINER = {"name": "app", "image": SHOP["containers"][0]["image"], "args": ["pause"], "resources": {"requests": {"cpu": "1m", "memory": "512Ki"}}}
ON_W1 = {"nodeSelector": {"kubernetes.io/hostname": "w1"}, "containers": [CONTAINER], "terminationGracePeriodSeconds": 1}
REBOOT = ("reboot", "--limit=w1", "--extra-vars=reboot_all=yes")


def thing(api_version, kind, name, **fields):
    namespace, _slash, name = name.rpartition("/")
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, "namespace": namespace, "labels": {"team": "a"}}, **fields}


def deployment(name, replicas=1, **spec):
    labels = {"app": name.rpartition("/")[2]}
    template = {"metadata": {"labels": labels}, "spec": {**ON_W1, **spec}}
    return thing("apps/v1", "Deployment", name, spec={"replicas": replicas, "selector": {"matchLabels": labels}, "template": template})


def budget(name, app):
    return thing("policy/v1", "PodDisruptionBudget", name, spec={"maxUnavailable": 1, "selector": {"matchLabels": {"app": app}}})


def policy(name, operation, resource, allowed):
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": [operation], "resources": [resource]}
    spec = {"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": allowed, "message": f"rule {name}"}]}
    return [
        thing("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", name, spec=spec),
        thing("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", name, spec={"policyName": name, "validationActions": ["Deny"]}),
    ]


def applied(*things):
    return in_use.applied(yaml.safe_dump_all(things))


def operated(one):
    """Its controller is of a kind that the collection does not know, like an operator's."""
    uid = client.get("namespace", "apps")["metadata"]["uid"]
    one["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Namespace", "name": "apps", "uid": uid, "controller": True}]
    return one


def pod_ids():
    return {pod["metadata"]["uid"] for pod in client.not_terminating("pods", "--all-namespaces")}


@pytest.fixture(autouse=True)
def furnished(cluster):
    in_use.furnish()


@contextlib.contextmanager
def healthy_workloads():
    volume = {"accessModes": ["ReadWriteOnce"], "storageClassName": "apps"}
    things = [
        *(thing("v1", "Namespace", name) for name in ("apps", "quota", "secured")),
        thing("v1", "ResourceQuota", "quota/full", spec={"hard": {"pods": "2", "requests.memory": "1Mi"}}),
        thing("v1", "ServiceAccount", "apps/account"),
        thing("v1", "ConfigMap", "apps/settings"),
        thing("scheduling.k8s.io/v1", "PriorityClass", "high", value=5),
        thing("v1", "PersistentVolume", "data", spec={**volume, "capacity": {"storage": "1Mi"}, "hostPath": {"path": "/tmp"}}),
        thing("v1", "PersistentVolumeClaim", "apps/data", spec={**volume, "resources": {"requests": {"storage": "1Mi"}}}),
        *policy("controllers", "CREATE", "pods", "request.namespace != 'quota' || request.userInfo.username.endsWith('-controller')"),
        deployment("quota/web", 2),
        deployment("secured/web", volumes=[{"name": "unmounted", "secret": {"secretName": "absent"}}]),
        deployment("apps/osd", 2),
        deployment("apps/account", serviceAccountName="account", containers=[{**CONTAINER, "envFrom": [{"configMapRef": {"name": "settings"}}]}]),
        deployment("apps/budgets", volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]),
        thing("batch/v1", "Job", "apps/job", spec={"template": {"spec": {**ON_W1, "restartPolicy": "Never"}}}),
    ]
    with applied(*things):
        client.wait_for_pods()
        with applied(operated(budget("apps/osd", "osd")), operated(thing("v1", "Pod", "apps/operated", spec={**ON_W1, "priorityClassName": "high"}))):
            client.kubectl("wait", "deployments", "--all", "--all-namespaces", "--for=condition=Available", "--timeout=120s", "--request-timeout=0")
            client.wait_for_pods()
            yield


def damaged_workloads():
    """None of this disturbs a pod that runs."""
    client.kubectl("label", "namespace", "secured", "pod-security.kubernetes.io/enforce=restricted")
    client.kubectl("patch", "quota", "full", "--namespace=quota", "--patch", json.dumps({"spec": {"hard": {"pods": "1"}}}))
    client.kubectl("delete", "--namespace=apps", "--wait=false", "serviceaccount/account", "configmap/settings", "pvc/data", "priorityclass/high")
    return applied(
        budget("apps/one", "budgets"),
        budget("apps/two", "budgets"),
        *policy("eviction", "CREATE", "pods/eviction", "!request.name.startsWith('job-')"),
        *policy("binding", "CREATE", "pods/binding", "!request.name.startsWith('job-')"),
        *policy("deletion", "DELETE", "pods", "!request.name.startsWith('osd-')"),
        *policy("jobs", "CREATE", "jobs", "request.namespace != 'kube-system'"),
        *policy("mirrors", "CREATE", "pods", "!request.userInfo.username.startsWith('system:node:')"),
        *policy("proxy", "UPDATE", "daemonsets", "request.name != 'kube-proxy'"),
        *policy("nodes", "DELETE", "nodes", "false"),
        *policy("cordon", "UPDATE", "nodes", "!has(object.spec.unschedulable)"),
    )


@contextlib.contextmanager
def webhook_of_its_own_pods():
    """Like the healthy one, but named gate, without a budget, and with both pods on w1."""
    script, text = ((in_use.OBJECTS / name).read_text().replace("guard", "gate") for name in ("apply.sh", "objects.yaml"))
    kinds = {one["kind"]: one for one in yaml.safe_load_all(text)}
    kinds["Deployment"]["spec"]["template"]["spec"]["affinity"] = SHOP["affinity"]
    try:
        client.kubectl("cordon", "w2")
        client.serving().shell(script, "w2", stdin=yaml.safe_dump_all(kinds[kind] for kind in ("Namespace", "Secret", "Deployment", "Service")))
        client.kubectl("uncordon", "w2")
        (webhook,) = kinds["ValidatingWebhookConfiguration"]["webhooks"]
        webhook["clientConfig"]["caBundle"] = client.get("secret", "gate", "--namespace=gate")["data"]["tls.crt"]
        webhook["namespaceSelector"] = {"matchLabels": {"kubernetes.io/metadata.name": "gate"}}
        with applied(kinds["ValidatingWebhookConfiguration"]):
            yield
    finally:
        client.kubectl("delete", "namespace", "gate", "--request-timeout=0")


def test_the_plan_finds_every_refusal_and_no_other(cluster):
    upgrade = {"cluster_kubernetes_version": VERSION, "cluster_kubeadm_config": {}}
    with healthy_workloads():
        before = pod_ids()
        assert not cluster.run(*REBOOT, "--check").lines("The API server says|PodDisruptionBudget")
        with damaged_workloads():
            refused = cluster.refuses("upgrade", "--check", **upgrade)
            report(*refused.lines("^- "))
            refused.says(
                "Deployment secured/web: evicted pods would not be replaced.* violates PodSecurity",
                "Deployment quota/web: evicted pods would not be replaced.* exceeded quota",
                'Deployment apps/account: .*serviceaccount "account" not found',
                "Deployment apps/account: .*ConfigMap settings does not exist",
                "Namespace apps/apps: .*no PriorityClass with name high",
                "PersistentVolumeClaim apps/data: was deleted",
                "Deployment apps/budgets: pods would not leave.* more than one PodDisruptionBudget",
                "Job apps/job: pods would not leave.* rule eviction",
                "Job apps/job: evicted pods would not be replaced.* rule binding",
                "Deployment apps/osd: pods would not leave.* rule deletion",
                "upgrade-health-check.* rule jobs",
                "mirror pods.* rule mirrors",
                "DaemonSet kube-system/kube-proxy: .* rule proxy",
                "Node cp1.* rule cordon",
            )
            assert not refused.lines("^- .*(ledger|guard|coredns)")
            asked = ("--module-name=quorum.kubeadm._drain_info", '--args={"admission_info": {"leaving": ["w1"]}}')
            cluster.start_command("leaving", "ansible", "cp1", "-i", cluster.inventory.path, *asked).succeeds().says("rule nodes")
        assert pod_ids() == before


def test_a_dead_webhook_keeps_the_shop_where_it_is(cluster):
    with in_use.applied(in_use.case("shop.yaml")):
        wait_for("the shop's pods", lambda: len(client.names("pods", "--selector=app=shop")) == 2, seconds=60)
        client.wait_for_pods()
        with in_use.applied(in_use.case("dead_webhook.yaml")):
            before = pod_ids()
            refused = cluster.refuses(*REBOOT).says('Deployment default/shop.* failed calling webhook "pods.policy.example.org".* service "policy" not found')
            report(*refused.lines("^- "))
            # As when it dies after the plan.
            drain = ("cp1", "-i", cluster.inventory.path, "--module-name=quorum.kubeadm.node_drain", "--args=node=w1 state=drained timeout=10")
            cluster.start_command("drain", "ansible", *drain).fails().says("nothing is evicted from w1.* failed calling webhook")
            assert pod_ids() == before
            assert_idle(in_use.NODES)


def test_a_webhook_that_admits_its_own_pods_keeps_one(cluster):
    with webhook_of_its_own_pods():
        booted = W1.booted_at()
        cluster.run(*REBOOT)
        assert W1.booted_at() != booted
        assert [pod["spec"]["nodeName"] for pod in client.get("pods", "--namespace=gate")["items"]] == ["w2", "w2"]
        client.kubectl("scale", "deployment/gate", "--namespace=gate", "--replicas=1")
        cluster.refuses("reboot", reboot_all=True).says("webhook pods.gate.example.org .* the drain of w2 would evict its last pod. It has to admit its own")
    in_use.assert_intact()
