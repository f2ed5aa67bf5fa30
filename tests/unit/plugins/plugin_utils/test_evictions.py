# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The early eviction from a lost node: what the plan asks for, and what the module writes. tests/long/test_evictions.py tests the policy itself."""

from __future__ import annotations

import copy
import itertools
import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import evictions
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import TOLERATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import evictions as planned

CONTROL_PLANE = "node-role.kubernetes.io/control-plane"
FLAGS = {"apiServer": {"extraArgs": [{"name": name, "value": "30"} for name in TOLERATIONS]}}
INPUTS = {"node_loss_budget": 20, "kubeadm_config": {}}
WANTED = {"seconds": 30, "label": True, "former": 0}


def node(name, *taints, **labels):
    role = {CONTROL_PLANE: ""} if name.startswith("cp") else {}
    return {"metadata": {"name": name, "labels": {**role, **labels}}, "spec": {"taints": [{"key": key, "effect": "NoSchedule"} for key in taints]}}


def pod(name, seconds, *before, is_own=False):
    added = [{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": seconds} for key in evictions.TAINTS]
    fields = [{"fieldsV1": {"f:spec": {"f:tolerations": {}} if before or is_own else {}}}]
    return {"metadata": {"namespace": "shop", "name": name, "managedFields": fields}, "spec": {"tolerations": [*before, *added]}}


class Cluster:
    def __init__(self, *pods, has_policies=True):
        nodes = [node("cp1", CONTROL_PLANE), node("cp2", "node.kubernetes.io/unschedulable"), node("cp3", CONTROL_PLANE, **{evictions.EXCLUDED: "own"})]
        self.lists = {"nodes": [*nodes, node("w1", "dedicated")], "pods": list(pods)}
        self.lists |= {"mutatingadmissionpolicies": [], "mutatingadmissionpolicybindings": []} if has_policies else {}
        self.patched, self.kubectl = {}, Kubectl("admin.conf", Deadline(1, itertools.count(step=100).__next__), self)

    def __call__(self, argv, stdin, _seconds):
        verb, *words = argv[3:]
        if verb == "get":
            items = self.lists.get(words[1].partition("?")[0].rpartition("/")[2])
            return Result(1, "", "Error from server (NotFound): no") if items is None else Result(0, json.dumps({"kind": "List", "items": items}), "")
        if "--dry-run=server" in words:
            return Result(0, "", "")
        if verb == "label":
            for labels in (one["metadata"]["labels"] for one in self.lists["nodes"] if one["metadata"]["name"] in words):
                labels.pop(words[-1][:-1]) if words[-1].endswith("-") else labels.update([words[-1].split("=")])
        elif verb == "patch":
            self.patched |= {one["metadata"]["name"]: json.loads(words[3])[0]["path"] for one in json.loads(stdin)["items"]}
            return Result(1, "", 'admission webhook "guard" denied the request') if "guarded" in stdin else Result(0, "", "")
        else:
            policy, binding = ([one] * (verb == "apply") for one in json.loads(stdin)["items"])
            self.lists |= {"mutatingadmissionpolicies": policy, "mutatingadmissionpolicybindings": binding}
        return Result(0, "", "")

    def converge(self, check_mode=False, **wanted):
        return evictions.converge(self.kubectl, {**WANTED, **wanted}, check_mode)[0]

    def differences(self, **inputs):
        return [subject.split()[1] for subject, _there, _wanted in planned.differences({**INPUTS, **inputs}, {"evictions": evictions.read(self.kubectl)})]


@pytest.mark.parametrize("has_policies", [True, False])
def test_it_goes_on_and_off(has_policies):
    cluster = Cluster(has_policies=has_policies)
    before = copy.deepcopy(cluster.lists)
    assert cluster.converge(check_mode=True) and cluster.lists == before
    assert cluster.differences() == ["toleration"] * has_policies + ["nodes"]
    assert cluster.converge() and not cluster.converge() and not cluster.differences()
    assert evictions.read(cluster.kubectl) == {"seconds": 30 if has_policies else None, "labelled": ["cp1"], "without_applications": ["cp1"]}
    assert cluster.converge(seconds=0, label=False) and cluster.lists == before


def test_a_policy_without_its_binding_is_drift():
    cluster = Cluster()
    cluster.converge()
    cluster.lists["mutatingadmissionpolicybindings"] = []
    assert cluster.differences() == ["toleration"] and cluster.converge() and not cluster.differences()


@pytest.mark.parametrize("former", [30, 0])
def test_running_pods_get_five_minutes_again_unless_they_chose_their_own(former):
    """0 is after a run that was killed when it had removed the flags."""
    cluster = Cluster(pod("bare", 30), pod("dedicated", 30, {"key": "dedicated"}), pod("own", 30, is_own=True), pod("other", 60), pod("usual", 300))
    cluster.converge(former=former)
    assert cluster.patched == {"bare": "/spec/tolerations/0/tolerationSeconds", "dedicated": "/spec/tolerations/1/tolerationSeconds"}
    cluster.patched.clear()
    assert not cluster.converge() and not cluster.patched


def test_a_webhook_that_guards_a_pod_stops_nothing():
    changed, refused = evictions.converge(Cluster(pod("guarded", 30)).kubectl, WANTED, check_mode=False)
    assert changed and "denied the request" in refused[0]


def test_flags_that_the_inventory_lacks_are_left_to_reconfigure():
    cluster = {"documents": {"cluster": json.dumps(FLAGS)}, "evictions": evictions.read(Cluster().kubectl)}
    assert planned.work(INPUTS, cluster) == {"evictions": {**WANTED, "former": 30}}
    assert next(planned.differences(INPUTS, cluster))[1:] == ("30 s", "300 s")
    assert planned.completion(INPUTS, cluster, expected=True) == {}
    assert planned.work({**INPUTS, "kubeadm_config": FLAGS}, cluster) == {"evictions": {**WANTED, "seconds": 0}}


def test_reconfigure_moves_the_label_with_a_taint_that_it_changes():
    cluster = Cluster()
    cluster.converge()
    inputs = {**INPUTS, "pods_use_endpoint": False, "dns_on_every_node": False, "pod_network": "none"}
    work = dns_and_api.work({"inputs": inputs}, {"evictions": evictions.read(cluster.kubectl)}, "switch")
    cluster.lists["nodes"][0]["spec"]["taints"] = []
    assert cluster.converge(**work["evictions"]) and evictions.read(cluster.kubectl)["labelled"] == []
