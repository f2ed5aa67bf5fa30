# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ping timeouts of node agents, on kubeadm's captured kube-proxy."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits, fields, kubeadm_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import node_agents, pings
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import KUBE_PROXY, MANAGER

from builders.dns_and_api import Cluster, captured

IDLE, PING, MARKER = "HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP2_PING_TIMEOUT_SECONDS", "quorum.kubeadm/ping-timeouts"


def proxy(budget=0):
    found = captured("edits/untouched.json")[KUBE_PROXY]
    fields.put(found, pings.edits(found, budget))
    return found


def env(workload):
    return workload["spec"]["template"]["spec"]["containers"][0]["env"]


class WithProxy(Cluster):
    def __call__(self, argv, stdin, seconds):
        if "--type=strategic" not in argv:
            return super().__call__(argv, stdin, seconds)
        self.writes += [] if "--dry-run=server" in argv else [json.loads(argv[-1])]
        return Result(0, "", "")


@pytest.mark.parametrize(
    ("before", "budget", "expected"),
    [
        (0, 10, [(f"{IDLE}=1 {PING}=3", [{"name": IDLE, "value": "1"}, {"name": PING, "value": "3"}])]),
        (10, 20, [(f"{IDLE}=2 {PING}=6", [{"name": IDLE, "value": "2"}, {"name": PING, "value": "6"}])]),
        (10, 0, [(None, [{"name": IDLE, "$patch": "delete"}, {"name": PING, "$patch": "delete"}])]),
        (10, 10, []),
    ],
)
@pytest.mark.parametrize("strategy", ["RollingUpdate", "OnDelete"])
def test_one_patch_switches_and_an_absent_agent_is_skipped(monkeypatch, before, budget, expected, strategy):
    cluster, awaited = WithProxy(), []
    monkeypatch.setattr(node_agents, "wait_for_rollout", lambda _kubectl, which: awaited.append(which))
    cluster.live[KUBE_PROXY] = proxy(before)
    cluster.live[KUBE_PROXY]["spec"]["updateStrategy"]["type"] = strategy
    for check_mode in (True, False):
        assert cluster.converge(check_mode, ping_budgets={"kube-proxy": budget, "calico-node": budget}, wait_for_agents=True) == bool(expected)
    assert [(one["metadata"]["annotations"][MARKER], env(one)) for one in cluster.writes] == expected
    assert awaited == ([] if strategy == "OnDelete" else [KUBE_PROXY])


@pytest.mark.parametrize(("before", "own"), [(0, {"value": "3"}), (10, {"value": "6"}), (10, {"valueFrom": {"configMapKeyRef": {"name": "a", "key": "b"}}})])
def test_the_owners_variable_outlasts_every_budget(before, own):
    live, entry = proxy(before), {"name": PING, **own}
    env(live)[:] = [*(one for one in env(live) if one["name"] != PING), dict(entry)]
    for budget in (10, 20, 0):
        fields.put(live, pings.edits(live, budget))
        assert entry in env(live)
    assert (env(live), live["metadata"]) == ([*env(proxy()), entry], proxy()["metadata"])


def test_they_are_kept_through_kubeadm_and_only_the_owners_are_reported():
    live, name = proxy(10), kubeadm_objects.DAEMON_SET
    variables = {fields.item(name=one): {".": {}, "f:name": {}, "f:value": {}} for one in (IDLE, PING)}
    pod = {"f:spec": {"f:containers": {fields.item(name="kube-proxy"): {"f:env": variables}}}}
    owned = {"f:metadata": {"f:annotations": {f"f:{MARKER}": {}}}, "f:spec": {"f:template": pod}}
    live["metadata"]["managedFields"].append({"manager": MANAGER, "fieldsV1": owned})
    env(live)[-1]["value"] = "9"
    found, replaced = addon_edits.compare(live, proxy(), proxy()), proxy()
    fields.put(replaced, found.kept)
    assert pings.read(replaced) == {"ours": {IDLE: "1"}, "owners": [PING]}
    reported = addon_edits.report({name: live}, {name: found})["objects"][name]["kept"]
    assert reported == [f"containers[kube-proxy].env[{PING}].{field}" for field in ("name", "value")]
