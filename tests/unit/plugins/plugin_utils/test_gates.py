# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gates, hooks and stops: what is refused, what the plan says, and when a run waits or stops."""

from __future__ import annotations

import re
import shlex
import time
from datetime import UTC, datetime
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import HOOK_PENDING, parse_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate_command import check_syntax
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.procedure_lease import lease
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates import window
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.gates import read_gate
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.hooks import hook_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.progress import Progress
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.rules import Rules, read_rules, rule_lines, rule_warnings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.waiting import Closed, wait_for
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan

from builders.cluster_plan import CLUSTER, cluster, living, marked, request, walked

# The evening before Europe's summer time begins.
NOW = datetime(2027, 3, 27, 22, tzinfo=UTC).timestamp()
GATE = {"name": "ceph", "command": "login hunter2"}
TASKS = "- debug: {msg: !unsafe '{{'}"


def planned(directories=("/nowhere",), earlier=None, **differs):
    asked = request(**{"procedure": "reboot", "found": living(), "cluster": CLUSTER, "said": differs.get("words", ()), **differs})
    plan = make_plan(asked)
    rules = read_rules(asked, plan, earlier or {}, directories, lambda path: Path(path).read_text(encoding="utf-8"), NOW)
    assert "hunter2" not in f"{plan} {rules}"
    return rules, "\n".join([*rule_lines(rules, asked, plan, NOW), *rule_warnings(rules, asked, plan)])


@pytest.mark.parametrize(
    ("gates", "message"),
    [
        (["login hunter2"], "is not a list of mappings"),
        ([{"command": "login hunter2"}], "entry 1 has no name"),
        ([GATE, GATE], "has ceph 2 times"),
        ([{**GATE, "wait": "x"}], "both command and wait"),
        ([{"name": "a", "cmd": "hunter2"}], "did you mean command"),
        ([{**GATE, "-p hunter2": 1}], "has an unknown key"),
        ([{**GATE, "timeout": "2h"}], "write 7200"),
        ([{**GATE, "timeout": 0}], "above 0"),
        ([{**GATE, "command": True}], "put it in quotes"),
        ([{**GATE, "command": " "}], "empty command"),
        ([{"name": "a", "wait": "pod/a"}], "without --for"),
        ([{"name": "a", "wait": "pod/a --for='x"}], "not closed"),
        ([{"name": "a", "wait": "pod/a --for=delete --timeout 5m"}], "as the gate's timeout"),
    ],
)
def test_a_wrong_gate_is_refused_without_its_command(gates, message):
    with pytest.raises(RefusedPlan, match=message) as refused:
        planned(inputs={"cluster_gates": gates})
    assert "hunter2" not in str(refused.value)


@pytest.mark.parametrize("wait", ["-n a --for='{.b}'=\"c $d\"", "kubectl -n a wait \\\n '--for={.b}=c $d'", ["-n", "a", "--for={.b}=c $d"]])
def test_the_arguments_of_a_wait_stay_text(wait):
    assert read_gate({"name": 1, "wait": wait}).script == shlex.join(["kubectl", "wait", "--timeout=0", "-n", "a", "--for={.b}=c $d"])


def test_the_examples_of_the_manual_pass_the_checks():
    texts = re.findall(r"```yaml\n(.*?)```", (Path(__file__).parents[4] / "docs/operations/gates.md").read_text(encoding="utf-8"), re.DOTALL)
    gates = [gate for text in texts if text.startswith("cluster_gates") for gate in yaml.safe_load(text)["cluster_gates"]]
    assert {"ceph", "longhorn", "postgres-healthy"} < set(planned(inputs={"cluster_gates": gates})[0].gates)
    for gate in gates:
        check_syntax(read_gate(gate).script)
    assert [list(hook_faults(text, str)) for text in texts if text.startswith("- ")] == [[]]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (None, "there is no file"),
        ("", "is empty"),
        ("- a: [", "not valid YAML"),
        ("#!/bin/sh\nceph osd set noout", "not a list of tasks"),
        ("- hosts: all\n  tasks: []", "is a playbook"),
        ("- block: [{command: a, register: node}, {set_fact: plan=1}]", "sets node and plan"),
    ],
)
def test_a_wrong_hook_is_refused(tmp_path, text, message):
    if text is not None:
        (tmp_path / "a.yml").write_text(text)
    with pytest.raises(RefusedPlan, match=f"cluster_hook_after_return: .*{message}"):
        planned([str(tmp_path)], inputs={"cluster_hook_after_return": "a.yml"})


def test_a_pending_hook_runs_first_or_with_its_visit_or_is_named(tmp_path):
    (tmp_path / "a.yml").write_text(TASKS)
    nodes = [{**node, "annotations": {**node["annotations"], HOOK_PENDING: ""}} if node["name"][0] == "w" else node for node in marked("w2")]
    rules, said = planned(["/nowhere", str(tmp_path)], inputs={"cluster_hook_after_return": "a.yml"}, cluster=cluster(nodes=nodes), run=("w1", "w2"))
    assert (rules.pending, rules.interrupted, rules.hooks) == (["w1"], ["w2"], {"after_return": str(tmp_path / "a.yml")})
    assert "\nw3: cluster_hook_after_return is pending" in said


@pytest.mark.parametrize(
    ("differs", "applies"),
    [
        ({}, True),
        ({"procedure": "rotate_encryption_key"}, True),
        ({"procedure": "remove_node", "words": {"remove": "w1"}}, True),
        ({"procedure": "remove_node", "words": {"remove": "w1"}, "found": {**living(), "w1": None}}, False),
        ({"procedure": "site"}, False),
    ],
)
def test_the_gates_of_any_host_apply_except_to_a_recovery(differs, applies):
    assert planned(hosts={"w3": {"cluster_gates": [GATE]}}, **differs)[0].gates == ["ceph"] * applies


def test_default_inputs_have_no_rules():
    rules, said = planned(words={"reboot_all": True, "stop_after": None})
    assert not rules and not said


@pytest.mark.parametrize(
    ("procedure", "words", "message"),
    [
        *(("reboot", {"stop_after": value}, "number of nodes above 0") for value in ("0", "w1", True, -1)),
        *(("reboot", {"stop_before": value}, "is not a time") for value in ("25:00", "soon", "2030-01-31", "2030-02-30T05:30")),
        *(("reboot", {"stop_before": value}, "may be a range") for value in ("01:00-05:00", "2030-01-31 01:00-05:00")),
        *(("reboot", {word: ""}, "is empty") for word in ("stop_after", "stop_before")),
        ("reboot", {"stop_before": "5:30", "_raw_params": "pm"}, "may have lost a word"),
        ("reboot", {"stop_before": 330}, "without quotes"),
        ("reboot", {"stop_before": "5:30pm"}, "unknown time zone pm"),
        ("reboot", {"stop_before": "2020-01-31T05:30"}, "has passed"),
        ("change_endpoint", {"stop_after": 1}, "change_endpoint cannot stop halfway"),
        ("rotate_encryption_key", {"stop_before": "05:30"}, "cannot stop halfway"),
        ("remove_node", {"stop_after": 1, "remove": "cp3,w1"}, "cannot stop the removal"),
    ],
)
def test_a_wrong_stop_is_refused(procedure, words, message):
    with pytest.raises(RefusedPlan, match=message):
        planned(procedure=procedure, words=words)


@pytest.mark.parametrize(
    ("text", "hours"), [("23:30", 0.5), ("5:30", 5.5), ("05:30Z", 7.5), ("05:30 utc", 7.5), ("2027-03-28 05:30", 5.5), ("2027-03-28T05:30:00-0100", 8.5)]
)
def test_a_time_is_read_in_its_zone(text, hours):
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
            time.tzset()
            assert window.deadline(text, NOW) == NOW + hours * 3600
    finally:
        time.tzset()


def test_a_stop_that_may_be_the_users_own_is_only_warned_of():
    rules, said = planned(said={"stop_services", "stop_attempts", "skip_dns", "drain_note", "_raw_params"})
    assert not rules and said.startswith("-e stop_attempts does not stop the run")


@pytest.mark.parametrize(
    ("word", "meant"),
    [
        *((word, "stop_before=TIME or stop_after=N") for word in ("stop", "stop_at", "stopAt", "STOP_BY", "stop_after_nodes", "stop_time")),
        *((word, "skip_drain") for word in ("skip_drian", "SKIP_DRAIN", "skipDrain", "drain_skip", "skip_draining")),
        ("stpo_bfore", "stop_before"),
    ],
)
def test_a_misspelt_option_is_refused(word, meant):
    with pytest.raises(RefusedPlan, match=f"-e {word}: .* has no such variable; did you mean {meant}"):
        planned(said={word})


def test_a_later_plan_of_the_run_keeps_the_window():
    words = {"stop_before": "21:59Z"}
    assert "which is in 23 h 59 min." in planned(words=words)[1]
    assert planned(words=words, earlier={"plan": {"words": words}, "rules": {"deadline": NOW - 60}})[0].deadline == NOW - 60


def test_the_lease_keeps_completed_hosts_for_the_same_switches():
    held = None
    for step in [planned(words={"reboot_all": True})[0].completing_step + "w1", *["enters w2"] * 30]:
        held = lease("run", "reboot", step, "a gate", held, datetime.now(UTC))
        held["metadata"]["resourceVersion"] = "1"
    left = {"cluster": cluster(lease=parse_lease(held)), "run": ("w1", "w2")}
    assert walked(words={"reboot_all": True}, **left)["todo"] == ["w2"]
    assert walked(words={"reboot_all": True, "reboot_update": True}, **left)["todo"] == ["w1", "w2"]
    left["cluster"]["lease"]["steps"][0] = "2020-01-01T00:00:00Z completed reboot_all on w1"
    assert walked(words={"reboot_all": True}, **left)["todo"] == ["w1", "w2"]


def test_a_canary_counts_across_rounds_but_no_earlier_step_or_removed_node():
    rules = Rules(stop_after=2, gone=["w0"])
    progress = Progress.start(rules, ["w0", "w1"], None)
    for wave, completes in ((["w1"], False), (["w0"], True), (["w1"], True)):
        progress.finish(rules, wave, completes)
    assert Progress.start(rules, ["w1"], progress).allowed == 1


@pytest.mark.parametrize(
    ("now", "interrupted", "reason", "is_clean"),
    [(900, [], "^$", False), (901, [], "longest wave took 100 s", True), (1000, [], "has ended", True), (1000, ["w1"], "with --limit w1", False)],
)
def test_no_wave_starts_that_would_end_too_late(now, interrupted, reason, is_clean):
    rules = Rules(deadline=1000, interrupted=interrupted)
    progress = Progress.start(rules, ["cp1", "w1"], Progress(longest=100))
    progress.stop_if_due(rules, now)
    assert re.search(reason, progress.halted) and progress.is_clean is is_clean


def waited(answer, said, **keys):
    slept = []
    gate = read_gate({**GATE, "timeout": 7200, **keys})
    wait_for(gate, lambda _seconds: answer(sum(slept)), said.append, Deadline(gate.timeout, lambda: sum(slept)), slept.append)


def test_a_gate_of_an_hour_prints_few_lines():
    said = []
    waited(lambda now: (int(now < 3600), "first\ndegraded"), said)
    assert (said[0], len(said), said[-1]) == ("Waiting for the gate ceph, at most 2 h 0 min more: degraded", 7, "The gate ceph holds after 1 h 0 min.")


@pytest.mark.parametrize(
    ("answer", "keys", "is_wrong"),
    [
        ((1, "hunter2"), {"secret": "yes"}, False),
        ((127, "command terminated with exit code 127"), {}, False),
        ((127, "line 1: login: command not found"), {}, True),
        ((1, 'error: unrecognized condition: "Ready"'), {"command": None, "wait": "pod/a --for=Ready"}, True),
    ],
)
def test_only_a_wrong_gate_fails_at_once(answer, keys, is_wrong):
    said = []
    with pytest.raises(Closed) as closed:
        waited(lambda _now: answer, said, **keys)
    assert closed.value.is_wrong is is_wrong is (not said) and "hunter2" not in f"{said} {closed.value} {closed.value.output}"
