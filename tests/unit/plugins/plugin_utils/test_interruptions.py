# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan says of applications: their interruptions, and the budgets of operators."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import read_drain_facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.interruptions import lines, problems, questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

from builders.ansible_programs import CONFIGURATION, run_in
from builders.cluster_plan import WORKERS, plan
from builders.interruptions import VOLUMES, found, planned_with, postgres
from builders.obstacles import DRAINING, asked
from builders.scheduled import HOSTNAME, ZONE, apart, budget, claim, cpu, metadata, node, pod

ADMIN = pod("admin-0", "w1", "ReplicaSet admin-1")
SPREAD = [pod(f"db-{on}", on, affinity=apart("db")) for on in WORKERS]
BOUND = [pod(f"db-{on}", on, volumes=claim(on)) for on in ("w1", "w2")]
PAIR = [pod(f"db-{number}", "w1") for number in range(2)]
ONCE, TWICE = pod("once-0", "w1", "Job once"), [pod(f"twice-{on}", on, "Job twice") for on in ("w1", "w2")]


def allowing(evictions):
    return {"metadata": metadata("db"), "spec": {"selector": {"matchLabels": {"app": "db"}}}, "status": {"disruptionsAllowed": evictions}}


@pytest.mark.parametrize(
    ("pods", "options", "down_by_cause"),
    [
        (PAIR, {}, {}),
        (PAIR, {"drain": False}, {"not_drained": True}),
        (PAIR, {"drain": False, "remove": True}, {"not_drained": True}),
        (PAIR, {"nodes": WORKERS}, {}),
        (PAIR, {"nodes": WORKERS, "remove": True}, {"no_place": True}),
        ([PAIR[0], pod("db-1", "w2", ready=False)], {}, {"single": True}),
        ([ADMIN], {}, {"replaceable": True}),
        ([ADMIN], {"nodes": ["w2"]}, {}),
        ([ADMIN], {"replace_first": True}, {"replaced_first": False}),
        ([ADMIN], {"replace_first": True, "fall_back": True}, {"replaced_first": False}),
        ([ADMIN], {"replace_first": True, "fall_back": True, "paused": True}, {"single": True}),
        ([ADMIN], {"replace_first": True, "paused": True}, {"replaced_first": False}),
        ([pod("admin-0", "w1", "ReplicaSet admin-1", volumes=claim("ReadWriteOnce"))], {"replace_first": True}, {"single": True}),
        ([pod("admin-0", "w1", "ReplicaSet admin-1", volumes=claim("ReadWriteMany"))], {}, {"replaceable": True}),
        (SPREAD, {}, {"no_place": False}),
        (BOUND, {"nodes": WORKERS}, {"bound": False}),
        (BOUND, {"nodes": ["w1", "w2"], "remove": True}, {"bound": True}),
        ([pod("db-0", "w1", ready=False, volumes=claim("w1"))], {}, {}),
        ([pod("db-0", "w1", ready=False, volumes=claim("w1"))], {"remove": True}, {"bound": False}),
        (PAIR, {"budgets": [allowing(2)]}, {"budget": True}),
        (PAIR, {"budgets": [allowing(1)]}, {}),
        ([ONCE], {}, {"job_fails": False}),
        (TWICE, {}, {"job": False}),
        (TWICE, {"nodes": WORKERS}, {"job_fails": False}),
        ([pod("debug", "w1", "")], {}, {"unmanaged": True}),
        ([pod("agent-0", "w1", "DaemonSet agent", volumes=[{"emptyDir": {}}])], {}, {}),
        ([pod("sum-0", "w1", "Job sum", volumes=[{"emptyDir": {}}])], {}, {"job": False, "empty_dir": False}),
        ([pod("sum-0", "w1", "Job sum", volumes=[{"emptyDir": {}}])], {"drain": False}, {"job": False}),
        ([pod("sum-0", "w1", "Job sum", volumes=[{"emptyDir": {"medium": "Memory"}}])], {"drain": False}, {"job": False, "empty_dir": False}),
    ],
)
def test_causes(pods, options, down_by_cause):
    interruptions = found(pods, **options)
    assert {one["cause"]: one["down"] for one in interruptions} == down_by_cause
    said = lines(interruptions, {"leaving": [], "drains": True, "inputs": {"drain_job_timeout": 60}})
    assert sum(" on w1" in line for line in said) == len(interruptions)


@pytest.mark.parametrize(
    ("procedure", "skip", "expected"),
    [
        ("reboot", "no", (True, False)),
        ("reboot", "yes", (False, False)),
        ("upgrade", "no", (True, False)),
        ("upgrade", "yes", None),
        ("remove_node", "no", (True, True)),
        ("remove_node", "yes", (False, True)),
    ],
)
def test_which_runs_stop_pods(procedure, skip, expected):
    visits = questions(plan(**asked(procedure, skip_drain=skip)), PROCEDURES[procedure], ["w1"])
    assert (visits and (visits["drain"], visits["remove"])) == expected


def test_the_last_pod_of_a_degraded_workload_is_not_promised_a_replacement():
    said = lines(found([PAIR[0], pod("db-1", "w2", ready=False)]), plan(**asked("reboot")))
    assert said[-1] == "    StatefulSet shop/db on w1 (its other pods are not ready, so the replacement may not become ready either)"


@pytest.mark.parametrize("procedure", ["reboot", "remove_node"])
def test_a_job_without_a_retry_is_announced_and_without_a_drain_refused(procedure):
    drained, skipped, given_up = (plan(**asked(procedure, **words)) for words in ({}, {"skip_drain": "yes"}, {"skip_drain": "yes", "fail_jobs": "yes"}))
    doomed = found([ONCE])
    assert "the run stops if they outlast" in lines(doomed, drained)[1] and not problems(doomed, drained)
    assert [(one.subject, one.wrong) for one in problems(doomed, skipped)] == [
        ("Job shop/once", "would fail for good when w1 stops: backoffLimit: 0 leaves no retry")
    ]
    assert lines(doomed, given_up)[1] == "  Jobs that fail for good (fail_jobs):" and not problems(doomed, given_up)


def test_the_list_is_short_and_begins_with_what_goes_down():
    pods = [*BOUND, *(pod(f"log-{number}", "w1", f"StatefulSet log{number}", volumes=claim("w1")) for number in range(9))]
    said = lines(found(pods), plan(**asked("remove_node")))
    assert said[1:3] == ["  Bound to a node that is removed, and will not run again:", "    StatefulSet shop/log0 on w1: no ready pod remains"]
    assert len(said) == 8 and said[-1].startswith("    and 5 more")


def test_a_cluster_without_applications_has_no_list_unless_dns_goes_down():
    calico = {**found([ADMIN])[0], "workload": "Deployment kube-system/calico-kube-controllers"}
    dns, made = {**found(SPREAD)[0], "workload": "Deployment kube-system/coredns"}, plan(**asked("reboot"))
    assert not lines([calico, dns], made)
    assert "coredns on w1: no ready pod remains (0/3 nodes are available: 1 node(s) were unschedulable, 2" in lines([{**dns, "down": True}], made)[-1]


def test_check_mode_shows_the_list_and_the_result_file_has_all(tmp_path):
    interruptions = found([ADMIN, *(pod(f"sum-{number}", "w1", f"Job sum{number}") for number in range(7))])
    variables = {"planned": {"plan": plan(**asked("reboot"))}, "ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3"}
    tasks = [
        {"quorum.kubeadm._plan": {"step": "admission", "procedure": "reboot", "hosts": ["w1"]}, "register": "admitted"},
        {"ansible.builtin.assert": {"that": "admitted.down == ['Deployment shop/admin']"}},
    ]
    callbacks = "stdout_callback = quorum.kubeadm.terminal\ncallbacks_enabled = quorum.kubeadm.result_file\n"
    files = {
        "play.yml": json.dumps([{"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}]),
        "ansible.cfg": f"{CONFIGURATION}pipelining = true\n{callbacks}[callback_terminal]\nall_plays = true\n[callback_result_file]\nfile = result.json\n",
        "answer.json": json.dumps({"obstacles": [], "interruptions": interruptions}),
        "ssh": "#!/bin/sh\ncat > /dev/null\ncat answer.json\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    done = run_in(tmp_path, "ansible-playbook", "-i", "cp1,", "--check", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "would keep it up):\n    Deployment shop/admin on w1\n  Jobs, evicted unless they finish within 60 s" in done.stdout
    assert json.loads((tmp_path / "result.json").read_text(encoding="utf-8"))["interruptions"] == interruptions


def test_an_outage_that_the_plan_did_not_know_is_printed_before_the_drain(tmp_path):
    variables = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3"}
    tasks = [
        {"quorum.kubeadm.node_drain": {"node": "w1", "state": "drained"}, "register": "drained"},
        {"ansible.builtin.assert": {"that": "drained.evicted == ['shop/admin-0'] and drained.unannounced == ['Deployment shop/admin']"}},
    ]
    files = {
        "play.yml": json.dumps([{"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}]),
        "ansible.cfg": f"{CONFIGURATION}pipelining = true\n",
        "true.json": json.dumps({"unannounced": ["Deployment shop/admin"], "interrupted": ["Deployment shop/admin"]}),
        "false.json": json.dumps({"evicted": ["shop/admin-0"]}),
        "ssh": """#!/bin/sh\ncat "$(sed -n 's/.*"announce": \\([a-z]*\\).*/\\1/p').json"\n""",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    done = run_in(tmp_path, "ansible-playbook", "-i", "cp1,", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "The drain of w1 also interrupts Deployment shop/admin: no ready pod remains." in done.stdout


@pytest.mark.parametrize("procedure", DRAINING)
@pytest.mark.parametrize(
    "application",
    [postgres(3), ([pod("manager-1", "w1", "InstanceManager one")], [budget("manager", 1, 1)]), (SPREAD, [budget("db", 3, 2)])],
    ids=["CloudNativePG", "Longhorn", "one on each node"],
)
def test_healthy_applications_are_neither_refused_nor_warned_of(procedure, application):
    assert "PodDisruptionBudget" not in str(planned_with(procedure, *application)["warnings"])


@pytest.mark.parametrize("application", [postgres(1), postgres(2), postgres(3, "")], ids=["one instance", "a replica is missing", "no operator"])
def test_a_primary_that_may_not_be_switched_over_stops_only_an_upgrade(application):
    with pytest.raises(Refused, match="shop/primary: lets none"):
        planned_with("upgrade", *application)
    assert "shop/primary allows no eviction now" in str(planned_with("reboot", *application)["warnings"])


@pytest.mark.parametrize(
    ("others", "spec", "pinned"),
    [([], {"nodeSelector": {HOSTNAME: "w1"}}, True), (["w2"], {"volumes": claim("w1")}, True), (["w2"], {"nodeSelector": {ZONE: "a"}}, False), ([], {}, False)],
)
def test_which_pods_an_operator_may_have_pinned(others, spec, pinned):
    facts = read_drain_facts([node("w1"), *(node(name, "b") for name in others)], [pod("db-0", "w1", **spec)], [budget("db", 2, 1)], volumes=VOLUMES)
    assert [(one["pinned"], one["destinations"]) for one in facts["protected"]] == [(pinned, [])]


def test_a_budget_that_waits_for_room_is_refused_in_the_schedulers_words():
    pods = [pod(f"db-{number}", "w1", containers=[cpu("1")]) for number in range(2)]
    pods += [pod(f"agent-{on}", on, "DaemonSet agent", containers=[cpu("1500m")]) for on in ("w2", "w3")]
    with pytest.raises(Refused, match="w1: cannot be drained: .*0/3 nodes are available: .* 2 Insufficient cpu"):
        planned_with("reboot", pods, [budget("db", 2, 1)])
    assert planned_with("reboot", pods, [budget("db", 2, 1, "CephCluster ceph")])["drains"]


@pytest.mark.parametrize(("given", "first", "fall_back"), [(None, True, True), (True, True, False), (False, False, False)])
def test_only_the_default_falls_back_to_an_eviction(given, first, fall_back):
    made = plan(**{**asked("reboot"), "inputs": {"cluster_kubernetes_version": "1.37.2", "cluster_drain_replace_first": given}})
    visits = questions(made, PROCEDURES["reboot"], ["w1"])
    assert made["replacement"] == {"first": first, "fall_back": fall_back}
    assert (visits["replace_first"], visits["fall_back"]) == (first, fall_back)
