# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gates, hooks and stops in runs of ansible-playbook, from the plan to the report. A script answers in place of ssh, so nothing runs on any host."""

from __future__ import annotations

import json
import re
import shutil

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import HOOK_PENDING

from builders import lost_connections as planned_by_hand
from builders.ansible_programs import CONFIGURATION, run_without_modules
from builders.cluster_plan import CONTROL_PLANES, INPUTS, LEASE, WORKERS, cluster, living, marked
from builders.task_files import ROOT, read

pytestmark = pytest.mark.slow

# The file answer.MODULE.N is the answer to the N-th call of that module. An empty one is a lost connection.
SSH = r"""#!/bin/sh
cat > sent.$$
sent=$(grep -aoE "module_fqn='[a-z_.]+'|step=..[a-z_]+\"|\"state\": \"[a-z]+\"" sent.$$ | sed -E "s/.*[.\"]([a-z_]+)['\"]$/\1/" | paste -sd:)
grep -aoE '"(script|failed|step|_raw_params)": "[^"]*"' sent.$$ >> arguments
rm sent.$$
[ -n "$sent" ] || exit 0
# Two hosts that call at once must not get the same number.
answer=answer.$sent.$({ flock 3; echo "$sent" >&3; grep -cx "$sent" calls; } 3>> calls)
[ -e "$answer" ] || answer=answer
[ -s "$answer" ] || exit 255
cat "$answer"
"""
ANSWER = {"ping": "pong", "status": 0, "output": "", "obstacles": [], "interruptions": [], "wave": ["w1"], "rc": 0}
NAMES = {
    "_gate_command": "gate",
    "pending_hook": "pending",
    "command": "hook",
    "pending_hook:absent": "settled",
    "node_drain:drained": "drain",
    "node_drain:left": "return",
    "_procedure_lease:free": "free",
    "_procedure_lease:marked": "marked",
}
PLAYS = """
- hosts: all
  gather_facts: false
  tasks:
    - quorum.kubeadm._plan: {step: make, procedure: reboot, cluster: "{{ living.cluster }}"}
      run_once: true
      register: planned
- {import_playbook: quorum.kubeadm.begin, vars: {procedure: reboot}}
- {import_playbook: quorum.kubeadm.visits, vars: {procedure: reboot, work: none_lost.yml}}
- {import_playbook: quorum.kubeadm.end, vars: {procedure: reboot}}
"""
RULES = """
cluster_gates: [{name: ceph, command: !unsafe "login hunter2 {{ 1 + 1 }}"}]
cluster_hook_before_drain: hook.yml
cluster_hook_after_return: hook.yml
cluster_measure: false
ansible_ssh_executable: ./ssh
ansible_python_interpreter: python3
ansible_pipelining: true
ansible_become: false
ansible_remote_tmp: "{{ inventory_dir }}/.tmp"
"""
HOOK = "- command: echo {{ hook_name }} {{ hook_node }} {{ hook_procedure }} {{ hook_drains }} {{ hook_removes }} {{ hook_control_plane }}"
MANUAL_HOOK = re.findall(r"(?s)```yaml\n(- .*?)```", (ROOT / "docs/operations/gates.md").read_text(encoding="utf-8"))[0]
VISIT = "pending hook drain return hook settled"
CLOSED, FAILED = {"status": 127, "output": "line 1: {{ login }}: command not found"}, {"failed": True, "msg": "it says no"}
SECRET = {**FAILED, "msg": "hunter2 is wrong"}
UNFINISHED = {**LEASE, "run": "", "failed": "a gate"}
PENDING = [{**node, "annotations": {HOOK_PENDING: ""} if node["name"] == "w2" else {}} for node in marked()]


@pytest.fixture(name="run")
def fixture_run(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORUM_RESULT_FILE", "result.json")

    def run(*words, answers=None, hook=HOOK, **state):
        state["nodes"] = [{"unschedulable": False, "labels": {}, "taints": [], **node} for node in state.get("nodes", marked())]
        groups = {"control_planes": CONTROL_PLANES, "workers": WORKERS}
        hosts = {group: {"hosts": {host: {"found": {"node": living()[host]}} for host in names}} for group, names in groups.items()}
        files = {
            "hosts.json": json.dumps({**hosts, "all": {"vars": {**INPUTS, "living": {"cluster": cluster(**state)}}}}),
            "ansible.cfg": f"{CONFIGURATION}stdout_callback = quorum.kubeadm.terminal\ncallbacks_enabled = quorum.kubeadm.result_file\n",
            **{"play.yml": PLAYS, "rules.yml": RULES, "hook.yml": hook, "ssh": SSH, "calls": "", "answer": json.dumps(ANSWER)},
            **{f"answer.{call}": json.dumps(answer) if answer else "" for call, answer in (answers or {}).items()},
        }
        for name, text in files.items():
            (tmp_path / name).write_text(text)
        (tmp_path / "ssh").chmod(0o755)
        done = run_without_modules(tmp_path, "-i", "hosts.json", "play.yml", "-e@rules.yml", "--limit=w1,w2", *words)
        output = done.stdout + done.stderr
        print(output)
        assert "hunter2" not in output + (tmp_path / "result.json").read_text()
        return done.returncode == 0, " ".join(NAMES[call] for call in (tmp_path / "calls").read_text().split() if call in NAMES), output

    return run


def test_a_canary_finishes_the_interrupted_node_without_a_gate_and_stops_cleanly(run, tmp_path):
    succeeds, calls, output = run("-ereboot_all=yes stop_after=1", nodes=marked("w2"), lease=UNFINISHED, answers={"_gate_command.1": None})
    assert (succeeds, calls) == (True, f"{VISIT} gate gate free")
    assert "Stopped early: stop_after=1 is reached. Not visited: w1." in output
    assert "reboot -i hosts.json -e @rules.yml --limit w1` (add your -e reboot_all) with the same options" in output
    assert json.loads((tmp_path / "result.json").read_text())["stopped"]["left"] == ["w1"]
    sent = (tmp_path / "arguments").read_text()
    assert "login hunter2 {{ 1 + 1 }}" in sent and "before_drain w2 reboot True False cp" in sent and "completed reboot_all on w2" in sent


def test_a_failed_gate_ends_the_run_and_its_output_stays_out_of_the_lease(run, tmp_path):
    succeeds, calls, output = run("-ereboot_all=yes cluster_workers_at_once=2", lease=UNFINISHED, hook=MANUAL_HOOK, answers={"_gate_command.2": CLOSED})
    assert (succeeds, calls) == (False, f"gate {VISIT} gate marked") and CLOSED["output"] in output
    assert '"failed": "after w1: the gate ceph cannot run (exit status 127)"' in (tmp_path / "arguments").read_text()
    # Also after a left Lease, the first gate precedes whatever a procedure changes before its first wave.
    assert re.search("_gate_command|wave_info", (tmp_path / "calls").read_text())[0] == "_gate_command"


def test_a_gate_that_fails_at_the_start_leaves_nothing(run):
    # Loading a hook evaluates nothing of it, whatever its tags.
    hook = MANUAL_HOOK + "  tags: always\n- {command: a, loop: '{{ my.stdout | default(1) | from_json }}', tags: always}\n- meta: end_play"
    assert run("-ereboot_all=yes", "-vvvv", hook=hook, answers={"_gate_command.1": CLOSED})[:2] == (False, "gate free")


@pytest.mark.parametrize(("answers", "result"), [({}, (True, "hook settled gate free")), ({"command.1": SECRET}, (False, "hook marked"))])
def test_hook_and_gate_are_made_up_for_although_no_node_needs_work(run, answers, result):
    assert run(nodes=PENDING, lease=UNFINISHED, hook=f"{HOOK}\n  no_log: true", answers=answers)[:2] == result


@pytest.mark.parametrize(("answers", "calls"), [({"node_drain:drained.1": FAILED}, f"{VISIT} marked"), ({"command.1": None}, "pending hook")])
def test_a_failed_drain_is_undone_and_a_lost_hook_is_no_success(run, answers, calls):
    assert run("-ereboot_all=yes", lease=UNFINISHED, answers=answers)[:2] == (False, f"gate {calls}")


@pytest.mark.parametrize(
    ("fails", "state", "lease"),
    [
        ("_package_manager.1", {}, "free"),
        ("_package_manager.1", {"lease": UNFINISHED}, "marked"),
        ("maintenance_gate.1", {}, "free"),
        ("maintenance_gate.1", {"lease": UNFINISHED}, "marked"),
        ("maintenance_gate.2", {}, "marked"),
        ("node_drain:drained.1", {}, "marked"),
    ],
)
def test_a_run_that_has_touched_no_node_leaves_no_lease_of_its_own(run, fails, state, lease):
    succeeds, calls, output = run("-ereboot_all=yes", answers={fails: FAILED}, **state)
    assert (succeeds, calls.split()[-1]) == (False, lease) and FAILED["msg"] in output


def test_a_hook_with_a_missing_role_fails_its_visit(run):
    succeeds, calls, output = run("-ereboot_all=yes", hook="- include_role: {name: no_such_role}")
    assert (succeeds, calls) == (False, "gate pending return marked") and "w1: Load a role or task file: it failed (hook before_drain); and the hook" in output


def test_a_gate_before_a_control_plane_says_how_to_return_a_worker(run):
    succeeds, calls, output = run("-ereboot_all=yes", "--limit=cp2,w2", nodes=marked("w2"), lease=UNFINISHED, answers={"_gate_command.1": CLOSED})
    assert (succeeds, calls) == (False, "gate marked") and "returns any node" not in output
    assert re.search(r"with --limit w2\.\s+Correct this", output)


def test_a_hook_with_an_unknown_module_is_refused_before_the_lease(run, tmp_path):
    succeeds, _calls, output = run("-ereboot_all=yes", hook="- comand: a")
    assert not succeeds and "comand" in output and "_procedure_lease" not in (tmp_path / "calls").read_text()


def test_check_mode_waits_for_no_gate_and_a_canary_limits_the_wave(run):
    answers = {"_gate_command.1": {"status": 1, "output": "not met"}, "wave_info.1": {"wave": ["w1", "w2"]}}
    succeeds, calls, output = run("-ereboot_all=yes stop_after=1 cluster_workers_at_once=2", "--check", answers=answers)
    assert (succeeds, calls) == (True, f"gate {VISIT} free") and "does not hold now" in output and "Would stop early" in output


def test_a_stopped_upgrade_neither_raises_etcd_nor_queues_the_next_minor(tmp_path):
    shutil.copytree(ROOT / "playbooks", tmp_path, dirs_exist_ok=True)
    playbook = "tasks/upgrade/one_version.yml"
    plays = {play["name"]: {**play, "hosts": "workers"} for play in read(ROOT / "playbooks" / playbook)}
    hosts = planned_by_hand.inventory([0])
    planned = hosts["all"]["vars"]["planned"]
    planned["rules"] = {"deadline": 1}
    planned["plan"].update(todo=["n0"], closing=["Done."], upgrade={"etcd": {"images": {"n0": "etcd"}}, "further": ["1.38.0"]})
    start = {
        "hosts": "workers",
        "gather_facts": False,
        "vars": {"plan": {"lease": {"waits_for": []}, "primary": "primary"}},
        "tasks": [{"include_tasks": "../maintenance/rules.yml"}],
    }
    last = {**start, "tasks": [{"assert": {"that": "groups.upgraded_further is not defined"}}]}
    steps = [start, plays["Raise etcd, one member at a time"], planned_by_hand.END, plays["Check for another version in the upgrade path"], last]
    done = planned_by_hand.run(tmp_path, steps, hosts, playbook)
    assert (done.code, done.calls) == (0, {"primary": ["_procedure_lease:free"]}) and "Stopped early: the window has ended" in done.output, done.output
