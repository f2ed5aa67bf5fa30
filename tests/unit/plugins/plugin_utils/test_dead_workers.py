# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a worker is declared out of service, and when that is taken back."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import power_off_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import out_of_service
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.out_of_service import TAINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan, prepared
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dead_workers import COMMAND, IS_OFF, POWER_OFF
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose

from builders.actions import run_action
from builders.cluster_plan import request
from builders.repair import facts, world

FOREIGN = {**TAINT, "value": "nodeshutdown"}
UNREACHABLE = {"key": "node.kubernetes.io/unreachable", "effect": "NoExecute"}
SILENT = {"w2": "ssh: connect to host 192.0.2.22 port 22: No route to host"}


def causes(word="", ready=False, taints=(), answers=False):
    made = facts(words={"repair": "lab", COMMAND: "...", **({word: "w2"} if word else {})})
    next(node for node in made.cluster["nodes"] if node["name"] == "w2").update(ready=ready, taints=list(taints), addresses=["192.0.2.22"])
    return diagnose(made if answers else replace(made, found={host: one for host, one in made.found.items() if host != "w2"}, silent=SILENT))


@pytest.mark.parametrize(
    ("state", "steps"),
    [
        ({}, []),
        ({"word": IS_OFF}, [("dead_worker", [])]),
        ({"word": POWER_OFF}, [("dead_worker", ["w2"])]),
        ({"word": POWER_OFF, "ready": True}, []),
        ({"word": POWER_OFF, "answers": True}, []),
        ({"word": POWER_OFF, "taints": [TAINT]}, []),
        ({"word": IS_OFF, "taints": [FOREIGN]}, []),
        ({"taints": [TAINT], "answers": True}, [("returned_worker", None)]),
        ({"taints": [TAINT], "ready": True}, [("returned_worker", None)]),
        ({"taints": [FOREIGN], "ready": True, "answers": True}, []),
    ],
)
def test_steps(state, steps):
    assert [(one.kind, one.step.arguments.get("power_off")) for one in causes(**state) if one.step] == steps


def test_the_word_is_offered_only_for_a_node_that_is_not_ready():
    assert [f"-e {IS_OFF}=w2" in causes(ready=ready)[0].remedy for ready in (False, True)] == [True, False]


def plan_without_w2(**differs):
    made = world()
    del made["found"]["w2"]
    return make_plan(replace(request(**made, procedure="repair", **differs), found=made["found"], silent=SILENT))


@pytest.mark.parametrize(
    ("words", "is_said", "wrong"),
    [
        ({IS_OFF: "w2"}, False, "next outage"),
        ({IS_OFF: "w2,w1"}, True, "w1, which is running"),
        ({POWER_OFF: ["cp1"]}, True, "not a worker"),
        ({IS_OFF: True}, True, "not a worker"),
        ({IS_OFF: ""}, True, "is empty"),
        ({IS_OFF: "w2", POWER_OFF: "w2"}, True, "only one of them"),
    ],
)
def test_refused_names(words, is_said, wrong):
    with pytest.raises(Refused, match=wrong):
        plan_without_w2(words=words, said=list(words) * is_said)


def test_no_port_of_a_dead_worker_is_tested():
    """A blocked port would hold the remedy back."""
    places = plan_without_w2(words={IS_OFF: "w2"}, said=[IS_OFF])["places"]
    assert [host in json.dumps(places["cp1"]) for host in ("w1", "w2")] == [True, False]


@pytest.mark.parametrize(("said", "words"), [([], {}), ([COMMAND], {COMMAND: "..."})])
def test_the_command_stays_out_of_the_plan(said, words):
    assert prepared(request(procedure="repair", words={COMMAND: ["secret"]}, said=said), None).words == words


def power_off(check_mode=False, **commands):
    return run_action(power_off_action, {"hosts": list(commands)}, {"hostvars": {host: {COMMAND: one} for host, one in commands.items()}}, check_mode)


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_command_gets_the_host(tmp_path, check_mode):
    assert power_off(check_mode, w2=["touch", f"{tmp_path}/{{host}}"])["changed"]
    assert (tmp_path / "w2").exists() != check_mode


@pytest.mark.parametrize("wrong", [None, [], "true w2", ["true", False], ["true", {"host": None}]])
def test_no_command_runs_if_one_is_wrong(tmp_path, wrong):
    assert f"{COMMAND} of w2 is not" in power_off(w1=["touch", f"{tmp_path}/w1"], w2=wrong)["msg"]
    assert not (tmp_path / "w1").exists()


@pytest.mark.parametrize("program", ["false", "/", "/missing"])
def test_a_failed_command_is_not_quoted(program):
    result = power_off(w2=[program, "secret"])
    assert result["failed"]
    assert "secret" not in str(result)


def captured(name):
    return json.loads((Path(__file__).parents[2] / f"fixtures/drain/{name}.json").read_text(encoding="utf-8"))["items"][0]


class Api:
    """One Node and its pods."""

    def __init__(self):
        self.node, self.pods, self.patches, self.returns, self.now = {**captured("nodes"), "kind": "Node"}, [], [], False, 0
        self.node["metadata"]["resourceVersion"] = "7"
        self.deleted = []
        self.kubectl = Kubectl("admin.conf", Deadline(5, lambda: self.now), self.run)

    def show(self, ready, *taints):
        self.node["status"]["conditions"], self.node["spec"]["taints"] = [{"type": "Ready", "status": ready}], list(taints)

    def run(self, argv, stdin, _seconds):
        self.deleted += [json.loads(stdin)["preconditions"]] if "delete" in argv else []
        self.now += 1
        if "patch" in argv and self.returns:
            self.show("True")
            return Result(1, "", 'Error from server (Conflict): Operation cannot be fulfilled on nodes "w2": the object has been modified')
        self.patches += [json.loads(word.removeprefix("--patch=")) for word in argv if word.startswith("--patch=")]
        return Result(0, json.dumps({"kind": "PodList", "items": self.pods} if "--raw" in argv else self.node), "")


@pytest.fixture(name="api")
def api_without_pauses(monkeypatch):
    monkeypatch.setattr(out_of_service, "PAUSE", 0)
    return Api()


@pytest.mark.parametrize(
    ("present", "before", "after"),
    [(True, [UNREACHABLE], [UNREACHABLE, TAINT]), (True, [FOREIGN], None), (False, [TAINT, UNREACHABLE], [UNREACHABLE]), (False, [FOREIGN], None)],
)
def test_other_taints_stay(api, present, before, after):
    api.show("Unknown", *before)
    assert [out_of_service.set_taint(api.kubectl, "w2", present, check_mode) for check_mode in (True, False)] == [bool(after)] * 2
    assert api.patches == [{"metadata": {"resourceVersion": "7"}, "spec": {"taints": after}}] * bool(after)


@pytest.mark.parametrize(("ready", "returns"), [("True", False), ("False", False), ("Unknown", True)])
def test_a_node_whose_kubelet_reports_is_not_tainted(api, ready, returns):
    api.show(ready)
    api.returns = returns
    with pytest.raises(Refused, match="has not lost contact"):
        out_of_service.set_taint(api.kubectl, "w2", True)
    assert not api.patches


def test_what_stays_is_named(api):
    pod = captured("pods")
    pod["metadata"].update(namespace="shop", name="db-0", finalizers=["example.com/keep"], ownerReferences=[{"kind": "StatefulSet"}])
    pod["spec"].update(tolerations=[], volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}])
    api.pods, api.node["status"]["volumesAttached"] = [pod], [{"name": "disk"}]
    with pytest.raises(Refused, match=r"pod shop/db-0 \(finalizers: example.com/keep\), volume disk"):
        out_of_service.wait_until_free(api.kubectl, "w2")
    pod["spec"]["tolerations"] = [{"operator": "Exists"}]
    assert out_of_service.wait_until_free(api.kubectl, "w2") == ["pod shop/db-0"]


@pytest.mark.parametrize(
    ("ready", "taints", "grace", "deleted"),
    [("Unknown", [TAINT], 30, [{"uid": "old"}]), ("True", [TAINT], 30, []), ("Unknown", [], 30, []), ("Unknown", [TAINT], None, [])],
)
def test_only_the_evicted_pod_of_a_node_that_is_still_dead_is_deleted(api, ready, taints, grace, deleted):
    api.show(ready, *taints)
    api.pods = [{**captured("pods"), "spec": {}}]
    api.pods[0]["metadata"].update(uid="old", deletionGracePeriodSeconds=grace, ownerReferences=[{"kind": "StatefulSet"}])
    with pytest.raises(Refused, match="still holds"):
        out_of_service.wait_until_free(api.kubectl, "w2")
    assert api.deleted[:1] == deleted
