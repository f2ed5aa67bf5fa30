# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a recovery sets aside, and that it puts it back."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import finalizers
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.steps import recovery_exemptions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.extensions import _exemptions

ROOT = Path(__file__).parents[4]
RULES = [one for one in yaml.safe_load_all((ROOT / "tests/long/files/in_use/deny_everything.yaml").read_text()) if "Binding" not in one["kind"]]
VALIDATING, MUTATING, FREEZE, WITH_PARAMETERS = RULES
NODE = {"kind": "Node", "metadata": {"name": "cp2", "finalizers": ["example.org/a", "example.org/b"]}}
RECORD = {"kind": "ConfigMap", "data": {"cp2": "example.org/a\nexample.org/b", "cp3": "example.org/a"}}


class Script:
    """A kubectl that gives these answers in turn; a text is an error."""

    def __init__(self, *answers):
        self.answers, self.calls, self.sent = list(answers), [], []
        self.kubectl = Kubectl("admin.conf", Deadline(5), self.run)

    def run(self, argv, stdin, _seconds):
        self.calls.append(" ".join(argv[3:]))
        self.sent += [json.loads(stdin)] if stdin else []
        answer = self.answers.pop(0)
        return Result(1, "", answer) if isinstance(answer, str) else Result(0, json.dumps(answer) if answer else "", "")


def listing(*items):
    return {"kind": "List", "items": items}


@pytest.mark.parametrize("rule", RULES)
def test_a_rule_is_as_before_however_often_it_was_changed(rule):
    once = exemptions.with_condition(rule, "first")
    assert once != rule
    assert exemptions.with_condition(once, "first") == once
    assert exemptions.with_condition(exemptions.with_condition(once, "second"), "") == rule


def test_only_a_policy_with_parameters_ignores_its_errors():
    assert [exemptions.with_condition(one, "x")["spec"]["failurePolicy"] for one in (FREEZE, WITH_PARAMETERS)] == ["Fail", "Ignore"]


def test_the_pod_network_is_told_from_other_daemons_on_the_hosts_network():
    def daemon_set(namespace, path):
        return {"metadata": {"namespace": namespace}, "spec": {"template": {"spec": {"hostNetwork": True, "volumes": [{"hostPath": {"path": path}}, {}]}}}}

    assert exemptions.pod_network_namespaces([daemon_set("kube-flannel", "/etc/cni/net.d"), daemon_set("monitoring", "/")]) == ["kube-flannel"]


def test_a_concurrent_change_is_kept():
    newer = {**MUTATING, "metadata": {"name": "everything", "resourceVersion": "2"}}
    script = Script(listing(), listing(MUTATING), "Error from server (Conflict): modified", newer, None, listing())
    assert exemptions.set_condition(script.kubectl, "x") == (["MutatingWebhookConfiguration everything"], [])
    assert script.sent[-1] == exemptions.with_condition(newer, "x")


def test_a_rule_that_cannot_be_changed_is_named_and_stops_nothing():
    script = Script(listing(), listing(FREEZE), None, listing(MUTATING), "must have at most 64 items", listing())
    exempt, denied = exemptions.warnings(exemptions.exempt(script.kubectl, sleep=lambda _seconds: None))
    assert "exempt from ValidatingAdmissionPolicy freeze, by" in exempt
    assert "denied by MutatingWebhookConfiguration everything" in denied


def test_policies_are_exempt_before_the_webhooks_that_they_may_protect_and_until_after_them():
    script = Script(listing(FREEZE), None, *[listing()] * 5)
    exemptions.set_condition(script.kubectl, "x", sleep=script.calls.append)
    exemptions.set_condition(script.kubectl, "")
    assert script.calls[2] == exemptions.TAKES_EFFECT
    assert all(exemptions.POLICIES in script.calls[index] for index in (0, 1, -1))


def test_only_the_lease_is_exempt_when_it_is_released():
    rules = (listing(), listing(), listing(exemptions.with_condition(FREEZE, "x")), None)
    script = Script(None, *rules[2:], *rules[:2], {"metadata": {}, "spec": {"holderIdentity": "dead"}}, None, *rules)
    result = recovery_exemptions.finish(script.kubectl, {"run": "this", "takes_over": "dead"}, False)
    assert script.sent == [exemptions.with_condition(FREEZE, exemptions.ALL_BUT_THE_LEASE), FREEZE]
    assert "delete lease" in script.calls[6]
    assert "again: ValidatingAdmissionPolicy freeze." in result["report"][0]


def test_a_condition_that_stays_fails_the_run():
    script = Script(None, listing(), listing(), listing(exemptions.with_condition(FREEZE, "x")), "refused")
    with pytest.raises(KubectlError, match="kubectl edit`:\nValidatingAdmissionPolicy freeze"):
        recovery_exemptions.finish(script.kubectl, {"run": ""}, False)


@pytest.mark.parametrize(("expression", "check_mode"), [("", False), ("x", True)])
def test_a_second_run_and_a_check_write_nothing(expression, check_mode):
    script = Script(None, listing(), listing(), listing(exemptions.with_condition(FREEZE, expression)))
    assert recovery_exemptions.finish(script.kubectl, {"run": ""}, check_mode)["changed"] is check_mode


def test_finalizers_are_recorded_before_they_are_removed_beside_those_of_a_killed_run():
    script = Script({"data": {"cp3": "example.org/a"}}, None, None)
    finalizers.set_aside(script.kubectl, [NODE, {"metadata": {"name": "cp3"}}])
    assert script.sent[0]["data"] == RECORD["data"]
    assert script.calls[-1] == 'patch node cp2 --type=merge --patch {"metadata": {"finalizers": null}}'


def test_finalizers_return_to_the_nodes_that_have_joined():
    script = Script(RECORD, NODE, None, None, None)
    joined, gone = finalizers.put_back(script.kubectl)
    assert joined == "Node cp2 has its finalizers again: example.org/a, example.org/b."
    assert "cp3 has not joined again" in gone
    assert script.calls[2].endswith('{"finalizers": ["example.org/a", "example.org/b"]}}')
    assert "delete configmap" in script.calls[-1]


def test_verify_fails_while_an_exemption_is_left():
    (check,) = _exemptions(SimpleNamespace(extensions={"exempted": ["ValidatingAdmissionPolicy freeze"]}))
    assert check.passed is False
    assert "still exempt from ValidatingAdmissionPolicy freeze: run that playbook again" in check.detail
    assert not list(_exemptions(SimpleNamespace(extensions={"exempted": []})))
