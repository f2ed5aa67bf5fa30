# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that is drained and put back, with the objects of a real cluster behind a kubectl that obeys."""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Sequence
from datetime import datetime, timezone
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain import Drain
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl, KubectlError

from builders.machines import objects

REFUSED = "Error from server (TooManyRequests): Cannot evict pod as it would violate the pod's disruption budget.\n"
OURS = ("quorum.kubeadm/maintenance", "quorum.kubeadm/cordoned-by", "quorum.kubeadm/evicted", "quorum.kubeadm/daemon-sets")


class World:
    """A cluster of one node, w3, with the Deployment shop/web and its budget, and a clock that sleeping moves."""

    def __init__(self, allows: int = 1, pods: Callable[[str], bool] = lambda name: name.startswith(("web-", "kube-proxy", "etcd"))) -> None:
        self.node = next(node for node in objects("drain/nodes.json") if node["metadata"]["name"] == "w3")
        self.node["spec"] = {}
        self.annotations.clear()
        self.pods = [pod for pod in objects("drain/pods.json") if pods(pod["metadata"]["name"])]
        self.budgets, self.owners = objects("drain/budgets.json"), objects("drain/owners.json")
        self.budgets[0]["status"]["disruptionsAllowed"] = allows
        self.events: list[dict[str, Any]] = []
        self.evicted: list[str] = []
        self.patches: list[dict[str, Any]] = []
        self.now, self.on_sleep = 0.0, list[Callable[[], None]]()

    @property
    def annotations(self) -> dict[str, str]:
        found: dict[str, str] = self.node["metadata"].setdefault("annotations", {})
        return found

    @property
    def ours(self) -> dict[str, str]:
        return {name.partition("/")[2]: value for name, value in self.annotations.items() if name in OURS}

    def web(self, field: str) -> dict[str, Any]:
        found: dict[str, Any] = next(one for one in self.owners if (one["kind"], one["metadata"]["name"]) == ("Deployment", "web"))[field]
        return found

    def run(self, argv: Sequence[str], stdin: str | None, _seconds: float) -> Result:
        words = [word for word in argv[3:] if not word.startswith("-")]
        asked = words[1] if words[0] == "get" and len(words) > 1 else ""
        answers: dict[str, Callable[[], dict[str, Any]]] = {
            "node": lambda: self.node,
            "pods": lambda: {"kind": "PodList", "items": self.pods},
            "poddisruptionbudgets": lambda: {"kind": "List", "items": self.budgets},
            "events": lambda: {"kind": "List", "items": self.events},
        }
        if asked in answers:
            return Result(0, json.dumps(answers[asked]()), "")
        if words[0] == "patch":
            self.patch(json.loads(words[-1]))
            return Result(0, "", "")
        if words[0] == "get":  # those of standard input
            wanted = {(one["kind"], one["metadata"]["name"]) for one in json.loads(stdin or "")["items"]}
            return Result(0, json.dumps({"kind": "List", "items": [one for one in self.owners if (one["kind"], one["metadata"]["name"]) in wanted]}), "")
        return self.evict(json.loads(stdin or ""))

    def patch(self, body: dict[str, Any]) -> None:
        self.patches.append(body)
        for target, change in ((self.annotations, body["metadata"]["annotations"]), (self.node["spec"], body.get("spec", {}))):
            for name, value in change.items():
                if value is None:
                    target.pop(name, None)
                else:
                    target[name] = value

    def evict(self, eviction: dict[str, Any]) -> Result:
        pod = next(one for one in self.pods if one["metadata"]["name"] == eviction["metadata"]["name"])
        assert eviction["deleteOptions"]["preconditions"]["uid"] == pod["metadata"]["uid"]
        if not self.budgets[0]["status"]["disruptionsAllowed"]:
            return Result(1, "", REFUSED)
        self.budgets[0]["status"]["disruptionsAllowed"] -= 1
        self.pods.remove(pod)
        self.evicted.append(pod["metadata"]["name"])
        self.web("status")["readyReplicas"] -= 1
        return Result(0, "", "")

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        if self.on_sleep:
            self.on_sleep.pop(0)()

    def drain(self, run: str = "this", timeout: float = 30) -> Drain:
        return Drain("w3", run, Kubectl("admin.conf", Deadline(timeout, clock=lambda: self.now), runner=self.run, sleep=self.sleep), self.sleep)

    def allow_one_more(self) -> None:
        self.budgets[0]["status"]["disruptionsAllowed"] = 1


def test_pods_leave_one_after_the_other_as_the_budget_lets_them() -> None:
    world = World(allows=1)
    world.on_sleep = [lambda: None, world.allow_one_more]
    result = world.drain().enter(True, False)
    assert len(world.evicted) == 2 and sorted(result["evicted"]) == sorted(f"shop/{name}" for name in world.evicted) and result["changed"]
    assert world.node["spec"]["unschedulable"] and world.ours == {
        "maintenance": "this",
        "cordoned-by": "this",
        "daemon-sets": "kube-system/kube-proxy",
        "evicted": '[{"kind": "Deployment", "namespace": "shop", "name": "web", "ready": 2}]',
    }
    # Cordon and mark are one request: a run that is killed leaves both or none.
    assert "unschedulable" in world.patches[0]["spec"] and len(world.patches[0]["metadata"]["annotations"]) == 3


def test_what_comes_back_in_spite_of_the_cordon_stays() -> None:
    """As operators do that tolerate every taint, such as Tigera's."""
    world = World(allows=99)
    pod = copy.deepcopy(world.pods[-1])

    def comes_back() -> None:
        world.pods.append({**pod, "metadata": {**pod["metadata"], "name": f"web-{world.now:g}", "uid": f"{world.now:g}"}})

    world.on_sleep = [comes_back] * 20
    world.drain().enter(True, False)
    # The third may have been on its way already.
    assert len(world.evicted) == 3 and world.evicted[-1] == "web-0.25" and world.now == 0.5


def test_a_budget_that_blocks_is_named_and_nothing_is_forced() -> None:
    world = World(allows=0)
    names = ", ".join(f"shop/{pod['metadata']['name']}" for pod in world.pods if pod["metadata"]["name"].startswith("web-"))
    with pytest.raises(Refused, match=f"w3 is not drained after 30 s. {names}: kept by PodDisruptionBudget shop/web .has 2 healthy pods, wants 2.. Nothing"):
        world.drain().enter(True, False)
    assert world.evicted == [] and 30 <= world.now < 32


def test_a_bare_pod_is_refused_before_anything_is_done() -> None:
    world = World(pods=lambda name: name == "bare" or name.startswith("web-"))
    with pytest.raises(Refused, match="no controller would recreate shop/bare, so nothing is evicted"):
        world.drain().enter(True, False)
    assert world.patches == [] and world.evicted == []


def after_a_killed_run(allows: int) -> World:
    """Return a node that a run has begun to drain, while a budget let so many pods go, and the next run has drained."""
    world = World(allows=allows)
    with pytest.raises(Refused):
        world.drain("killed").enter(True, False)
    world.budgets[0]["status"]["disruptionsAllowed"] = 2
    world.drain("next").enter(True, False)
    return world


def test_what_a_killed_run_has_cordoned_the_next_one_takes_back() -> None:
    world = after_a_killed_run(allows=0)
    assert world.ours["cordoned-by"] == "next"
    world.web("status")["readyReplicas"] = 2
    assert world.drain("next").leave(False)["changed"]
    assert world.ours == {} and world.node["spec"] == {}
    assert not world.drain("next").leave(False)["changed"]


def test_what_was_ready_before_a_killed_run_is_waited_for() -> None:
    # One of the two is gone then; the note is still of two.
    world = after_a_killed_run(allows=1)
    assert json.loads(world.ours["evicted"])[0]["ready"] == 2


def test_an_administrators_cordon_stays() -> None:
    world = World(allows=2)
    world.node["spec"]["unschedulable"] = True
    assert world.drain().enter(True, False)["cordoned_by_others"]
    assert "cordoned-by" not in world.ours and len(world.evicted) == 2
    world.web("status")["readyReplicas"] = 2
    assert world.drain().leave(False)["cordoned_by_others"]
    assert world.node["spec"] == {"unschedulable": True} and world.ours == {}


def test_what_was_evicted_is_waited_for_while_the_node_takes_pods_again() -> None:
    world = World(allows=2)
    world.drain().enter(True, False)
    cordoned: list[bool] = []

    def one_runs() -> None:
        cordoned.append("unschedulable" in world.node["spec"])
        world.web("status")["readyReplicas"] += 1

    world.on_sleep = [one_runs, one_runs]
    world.now = 0
    world.drain().leave(False)
    assert cordoned == [False, False] and world.now == 0.5 and world.ours == {}


def test_a_node_that_leaves_is_gone_when_its_pods_run_elsewhere() -> None:
    """The next one may have the others of the same workload."""
    world = World(allows=2)
    world.drain().enter(True, False)
    before = dict(world.ours)

    def one_runs() -> None:
        world.web("status")["readyReplicas"] += 1

    world.on_sleep = [one_runs, one_runs]
    world.now = 0
    assert not world.drain().moved(False)["changed"] and world.now == 0.5
    assert world.node["spec"]["unschedulable"] and world.ours == before
    world.web("status")["readyReplicas"] = 1
    with pytest.raises(Refused, match="after 30 s not all pods evicted from w3 are running elsewhere: Deployment shop/web has 1 ready pods, and had 2"):
        world.drain().moved(False)
    assert not world.drain().moved(True)["changed"]


def test_what_does_not_run_again_is_named_and_the_mark_stays_for_the_next_run() -> None:
    world = World(allows=2)
    world.drain().enter(True, False)
    expected = "w3 is uncordoned, but after 30 s not all evicted pods are running again: Deployment shop/web has 0 ready pods, and had 2"
    with pytest.raises(Refused, match=expected):
        world.drain().leave(False)
    assert set(world.ours) == {"maintenance", "evicted", "daemon-sets"} and world.node["spec"] == {}


def test_an_older_run_evicts_nothing_more_once_another_one_works_on_the_node() -> None:
    world = World(allows=0)

    def another() -> None:
        world.annotations["quorum.kubeadm/maintenance"] = "another"

    world.on_sleep = [lambda: None, another]
    with pytest.raises(Refused, match="another run has taken it over"):
        world.drain().enter(True, False)
    assert world.now == 0.5


class ToldToEnd(list[dict[str, Any]]):
    """Pods whose kubelet does not answer: those that are removed are only told to end."""

    def remove(self, pod: dict[str, Any]) -> None:
        self[self.index(pod)] = {**pod, "metadata": {**pod["metadata"], "deletionTimestamp": "2026-11-28T16:52:30Z"}}


@pytest.mark.parametrize(("status", "waits"), [("Unknown", False), ("True", True)])
def test_a_node_that_is_not_ready_confirms_nothing(status: str, waits: bool) -> None:
    world = World(allows=2)
    world.node["status"]["conditions"] = [{"type": "Ready", "status": status}]
    world.pods = ToldToEnd(world.pods)
    if waits:
        with pytest.raises(Refused, match="was told to end and has not ended"):
            world.drain().enter(True, False)
    else:
        assert len(world.drain().enter(True, False)["evicted"]) == 2 and world.now == 0.25


def test_a_node_may_be_entered_without_being_drained() -> None:
    world = World()
    assert world.drain().enter(False, False) == {"changed": True, "evicted": [], "cordoned_by_others": False}
    assert world.ours == {"maintenance": "this", "daemon-sets": "kube-system/kube-proxy"} and world.node["spec"] == {} and world.evicted == []
    world.drain().leave(False)
    assert world.ours == {}


def test_check_mode_says_who_would_go() -> None:
    world = World()
    before = copy.deepcopy(world.node)
    result = world.drain().enter(True, True)
    assert len(result["evicted"]) == 2 and result["changed"] and world.evicted == [] and world.node == before
    assert not world.drain().leave(True)["changed"]


def test_a_node_that_there_is_not() -> None:
    def nothing(_argv: Sequence[str], _stdin: str | None, _seconds: float) -> Result:
        return Result(1, "", 'Error from server (NotFound): nodes "w9" not found')

    with pytest.raises(KubectlError, match="w9"):
        Drain("w9", "this", Kubectl("admin.conf", Deadline(1), runner=nothing)).enter(True, False)


def test_a_pod_without_a_controller_is_evicted_with_consent() -> None:
    world = World(pods=lambda name: name == "bare")
    assert world.drain().enter(True, False, evict_unmanaged=True)["evicted"] == ["shop/bare"] and world.pods == []


# The kubelet of rebooted.json started its containers at 00:11:01.
BOOTED, BOOTED_AGAIN = (datetime(2026, 12, 28, 0, minute, tzinfo=timezone.utc).timestamp() for minute in (10, 20))


def with_daemon_pods():
    """A node with the ready pods of kube-proxy and of the pod network, in this order."""
    world = World()
    world.pods = objects("drain/rebooted.json")[1:]
    return world


def set_ready(pod, status):
    next(one for one in pod["status"]["conditions"] if one["type"] == "Ready")["status"] = status


def test_a_rebooted_node_stays_cordoned_until_its_daemon_pods_have_started_again():
    world = with_daemon_pods()
    world.drain().enter(True, False)
    assert world.ours["daemon-sets"] == "kube-system/kube-proxy kube-system/podnet"
    cordoned = []

    def starts(pod):
        cordoned.append("unschedulable" in world.node["spec"])
        pod["status"]["containerStatuses"][0]["state"]["running"]["startedAt"] = "2026-12-28T00:20:30Z"

    # Their status still says Ready, from before the reboot.
    world.on_sleep = [lambda pod=pod: starts(pod) for pod in world.pods]
    world.drain().leave(False, BOOTED_AGAIN)
    assert cordoned == [True, True] and world.now == 0.5 and world.ours == {} and world.node["spec"] == {}


def test_a_daemon_pod_may_need_the_node_uncordoned():
    world = with_daemon_pods()
    world.drain().enter(True, False)
    world.on_sleep = [lambda: set_ready(world.pods[1], str("unschedulable" not in world.node["spec"]))] * 600
    set_ready(world.pods[1], "False")
    world.drain(timeout=600).leave(False, BOOTED)
    assert world.now == 61 and world.ours == {}


@pytest.mark.parametrize("drained", [True, False])
def test_a_daemon_pod_that_is_not_ready_again_stops_this_run_and_the_next(drained):
    world = with_daemon_pods()
    for run in ("this", "next"):
        world.drain(run).enter(drained, False)
        set_ready(world.pods[1], "False")
        with pytest.raises(Refused, match=r"w3 is not cordoned, .* again: kube-system/podnet-jzgk8\. .*node w3 quorum.kubeadm/daemon-sets-`"):
            world.drain(run).leave(False, BOOTED)
    # As advised.
    del world.annotations["quorum.kubeadm/daemon-sets"]
    world.drain("last").enter(drained, False)
    world.drain("last").leave(False, BOOTED)
    assert world.ours == {} and world.node["spec"] == {}


def test_a_terminating_daemon_pod_is_not_ready():
    world = with_daemon_pods()
    world.drain().enter(True, False)
    world.pods[0]["metadata"]["deletionTimestamp"] = "2026-12-28T00:21:00Z"
    with pytest.raises(Refused, match="`kubectl describe pod -n kube-system kube-proxy-6qqxx`"):
        world.drain().leave(False, BOOTED)


def test_daemon_pods_that_were_not_ready_or_are_gone_are_not_waited_for():
    world = with_daemon_pods()
    set_ready(world.pods[1], "False")
    world.drain().enter(True, False)
    del world.pods[0]
    world.drain().leave(False, BOOTED)
    assert world.now == 0 and world.ours == {}


def guarded(world, **guard):
    return Drain("w3", "this", Kubectl("admin.conf", Deadline(30, clock=lambda: world.now), runner=world.run), world.sleep, SimpleNamespace(**guard))


def test_a_pod_that_the_guard_holds_is_not_evicted():
    world = World(allows=2)
    with pytest.raises(Refused, match="shop/web-.*: serves a webhook"):
        guarded(world, check=set, divide=lambda pods: (pods[1:], {pods[0]: "serves a webhook"})).enter(True, False)
    assert len(world.evicted) == 1


def test_pods_that_are_given_up_are_not_waited_for():
    world = World(allows=2)
    guarded(world, check=lambda: {f"shop/{pod['metadata']['name']}" for pod in world.pods}, divide=lambda pods: (pods, {})).enter(True, False)
    assert len(world.evicted) == 2 and world.ours["evicted"] == "[]"


def test_the_finalizer_of_a_pod_that_stays_is_named():
    world = World(allows=2)
    world.pods[-1]["metadata"].update(deletionTimestamp="2026-12-01T00:00:00Z", finalizers=["example.org/hold"])
    with pytest.raises(Refused, match="is terminating, and has the finalizers example.org/hold"):
        world.drain().enter(True, False)


def test_the_cordon_of_an_interrupted_drain_is_lifted_for_a_webhook_that_needs_the_node():
    def check():
        if world.node["spec"].get("unschedulable"):
            raise Refused("failed calling webhook")
        return set()

    world = World(allows=2)
    world.drain("killed").cordon(world.node)
    guarded(world, check=check, divide=lambda pods: (pods, {})).enter(True, False)
    assert len(world.evicted) == 2 and world.ours["cordoned-by"] == "this"


def test_the_mark_can_outlast_the_cordon() -> None:
    world = after_a_killed_run(allows=0)
    world.web("status")["readyReplicas"] = 2
    world.drain("next").leave(False, keep_mark=True)
    assert world.ours == {"maintenance": "next"} and world.node["spec"] == {}
