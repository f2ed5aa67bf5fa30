# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The harness of tests/long, as far as it needs no cluster."""

from __future__ import annotations

import ast
import inspect
import itertools
import os
import re
import sys
from functools import partial
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes import procedure_report
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.tests.long.harness import checks, combinations, kills, printed_commands, rounds, runs, wording
from ansible_collections.quorum.kubeadm.tests.long.harness.commands import ROOT, CommandFailed, command
from ansible_collections.quorum.kubeadm.tests.long.harness.inventory import PREVIOUS, Inventory
from ansible_collections.quorum.kubeadm.tests.long.harness.lab import BALANCED, Needs, built_repeatedly
from ansible_collections.quorum.kubeadm.tests.long.harness.machines import NODES
from ansible_collections.quorum.kubeadm.tests.long.harness.waiting import meanwhile, wait_for

RECAP = """
PLAY RECAP *********************************************************************
cp1                        : ok=6    changed={}    unreachable=0    failed=0    skipped=2    rescued=0    ignored=0
w1                         : ok=1    changed=0    unreachable=0    failed=0    skipped=1    rescued=0    ignored=0
"""
COST = "Kubernetes API, from w1: 4821 reads, {} failed{}, 300 late; 1928 writes, none failed. No acknowledged write was lost. Writes paused for at most 9 s.\n"
GOOD = COST.format(2, "")


@pytest.fixture(name="start")
def fixture_start(tmp_path):
    return lambda program: runs.Run([sys.executable, "-u", "-c", program], tmp_path / "run.log", tmp_path, os.environ)


@pytest.fixture(name="printed")
def fixture_printed(start):
    return lambda text: start(f"print({text!r})").succeeds()


def test_a_command_that_fails_raises_with_its_output():
    with pytest.raises(CommandFailed, match="exit status 3\nreason"):
        command("sh", "-c", "echo reason >&2; exit 3")


def test_a_command_that_hangs_raises():
    with pytest.raises(CommandFailed, match="has not ended within"):
        command("sleep", "10", seconds=0.05)


def test_waiting_returns_the_first_accepted_value():
    assert wait_for("three", iter(range(9)).__next__, accept=lambda number: number > 2, seconds=30, pause=0) == 3


def test_waiting_in_vain_shows_the_last_value():
    with pytest.raises(AssertionError, match=r"for no pod; last seen: \['dns'\]"):
        wait_for("no pod", lambda: ["dns"], accept=lambda pods: not pods, seconds=0)


def test_a_failed_probe_is_never_accepted():
    with pytest.raises(AssertionError, match="false has exit status 1"):
        wait_for("anything", lambda: command("false"), accept=lambda output: True, seconds=0)


def test_what_runs_meanwhile_learns_of_the_end_and_its_error_is_raised():
    with meanwhile(lambda ended: ended.wait(30)) as future:
        pass
    assert future.result() is True
    with pytest.raises(CommandFailed), meanwhile(lambda ended: command("false")):
        pass


def test_changes_are_listed_by_task():
    output = "TASK [role : A] ***\nok: [cp1]\nchanged: [cp2]\n\nTASK [B] ***\nok: [cp1]\nRUNNING HANDLER [C] ***\nchanged: [w1] => (item=x)\n"
    assert runs.changed_tasks(output + RECAP) == {"role : A": ["cp2"], "C": ["w1"]}


def test_a_run_must_end_as_expected(start):
    with pytest.raises(AssertionError, match="exit status 2, expected 0"):
        start("raise SystemExit(2)").succeeds()
    with pytest.raises(AssertionError, match="exit status 0, expected a failure"):
        start("pass").fails()
    with pytest.raises(AssertionError, match="exit status -9, expected a failure"):
        start("import os; os.kill(os.getpid(), 9)").fails()


def test_a_run_must_say_every_pattern(printed):
    run = printed("one\ntwo").says("^one$", "^two$")
    with pytest.raises(AssertionError, match="three"):
        run.says("one", "three")


def test_a_moment_that_does_not_come_during_the_run_fails(start):
    with pytest.raises(AssertionError, match="has ended with exit status 0 before the moment"):
        start("pass").wait_for("the moment", lambda: None, pause=0.01)


@pytest.mark.needs("ps", "linux")
def test_a_run_is_killed_with_a_worker_in_another_session(start):
    run = start("import subprocess; worker = subprocess.Popen(['sleep', '600'], start_new_session=True); print(worker.pid); worker.wait()")
    worker = int(run.wait_for("the worker", lambda: run.lines(r"^\d+$"), pause=0.01)[0])
    run.kill()
    assert not run.active
    # Nobody may reap it in a container.
    wait_for("its end", lambda: command("sh", "-c", f"cat {Path('/proc', str(worker), 'cmdline')} || true"), accept=lambda words: not words, seconds=30)


def test_the_tail_ends_with_the_failure():
    assert runs.tail("TASK [A]\nok: [cp1]\n\nTASK [B]\nskipping: [w1]\nfatal: [cp1]\n" + RECAP, 3) == "ok: [cp1]\nTASK [B]\nfatal: [cp1]"


def test_an_unchanged_run_has_a_recap_without_changes(printed):
    checks.assert_changed_nothing(printed(RECAP.format(0)))
    for output in (RECAP.format(10), "ERROR"):
        with pytest.raises(AssertionError):
            checks.assert_changed_nothing(printed(output))


def test_no_request_is_lost_only_where_every_sum_says_so(printed):
    checks.assert_no_request_lost(printed(GOOD * 2))
    for output in (GOOD + COST.format(10, " (10 also when retried)"), COST.format(10, " twice"), "nothing was measured"):
        with pytest.raises(AssertionError):
            checks.assert_no_request_lost(printed(output))


@pytest.mark.parametrize(
    ("good", "bad", "message"),
    [
        ("Writes paused", f"1 of 2 {wording.UNDRAINED}", "still open"),
        (wording.DRAINED, "", "no client saw"),
        ("300 late", "3000 late", "only 1819 of 4821"),
        (wording.NO_WRITE_LOST, "1 acknowledged write was LOST", "LOST"),
        (wording.NO_WRITE_LOST, "No write was acknowledged", "No write"),
        ("at most", wording.NOT_READ_BACK, "not read back"),
    ],
)
def test_a_slow_run_passes_but_none_that_proves_nothing(printed, good, bad, message):
    output = GOOD + wording.DRAINED
    checks.assert_no_request_lost(printed(output), drained=True)
    with pytest.raises(AssertionError, match=message):
        checks.assert_no_request_lost(printed(output.replace(good, bad)), drained=True)


def test_the_totals_are_read_as_the_report_writes_them(printed):
    figures = {"requests": 90, "lost": 4, "lost_twice": 1, "excused": 2, "writes_failed": 1, "service_requests": 50, "service_lost": 3, "service_lost_twice": 2}
    found = procedure_report.costs([], {}, [])
    found.update(clients=["w1", "w2"], writes=9, total={**found["total"], **figures})
    run = printed(procedure_report.summary(found))
    assert checks.totals(run)[0][:3] == ((90, 4, 1, 2), (10, 1, 0, 0), (50, 3, 2, 0))
    with pytest.raises(AssertionError):
        checks.assert_service_answered(run)


@pytest.mark.parametrize(
    ("line", "is_complete"),
    [
        ("run `ansible-playbook quorum.kubeadm.repair -i mine -e repair=lab`", True),
        ("  to verify it  ansible-playbook quorum.kubeadm.verify -i {}/mine", True),
        ("run `ansible-playbook quorum.kubeadm.repair -e repair=lab`", False),
        ("run `ansible-playbook quorum.kubeadm.repair -i other`", False),
        ("run `ansible-playbook quorum.kubeadm.mend -i mine`", False),
    ],
)
def test_a_printed_command_needs_the_inventory_and_a_playbook(tmp_path, line, is_complete):
    assert (printed_commands.incomplete(line.format(tmp_path), tmp_path / "mine", tmp_path) == []) is is_complete


@pytest.mark.parametrize(
    ("needs", "left", "fits"),
    [
        (Needs(), {}, True),
        (Needs(PREVIOUS), {"inputs": PREVIOUS}, True),
        (Needs(), {"inputs": PREVIOUS}, False),
        (Needs(), {"reusable": False}, False),
        (Needs(), {"suite": "trixie"}, False),
        (Needs(built=False), {}, False),
        (Needs(nodes=NODES[:4]), {}, False),
    ],
)
def test_a_cluster_is_reused_only_if_it_fits(needs, left, fits):
    identity = {"versions": {node.name: "1.37.2" for node in NODES}}
    assert needs.is_met_by({"identity": identity, "inputs": {}, "suite": "bookworm", "reusable": True, **left}) is fits


@pytest.mark.parametrize(
    ("sequence", "saved"),
    [
        ([Needs(), Needs(PREVIOUS), Needs()], [Needs()]),
        ([Needs(reusable=True), None, Needs()], [Needs()]),
        ([Needs(reusable=True), Needs()], []),
        ([Needs(), Needs(nodes=NODES[:4])], []),
        ([Needs(built=False)] * 2 + [Needs(by_hand="single")] * 2 + [Needs(BALANCED)] * 2, []),
    ],
)
def test_machines_are_saved_only_if_they_would_be_built_again(sequence, saved):
    assert built_repeatedly(sequence) == {needs.build for needs in saved}


def test_every_pair_of_features_occurs():
    rows = [(one.endpoint, one.families == "ipv4", *(name in one.features for name in combinations.FEATURES)) for one in combinations.COMBINATIONS]
    columns = list(zip(*rows, strict=True))
    assert [len(set(column)) for column in columns] == [4, 2, 2, 2, 2, 2, 2]
    names = dict(zip(("endpoint", "family", *combinations.FEATURES), columns, strict=True))
    pairs = itertools.combinations(names.items(), 2)
    lacking = [(one, other) for (one, first), (other, second) in pairs if set(zip(first, second, strict=True)) != set(itertools.product(first, second))]
    assert lacking == [("dedicated", "adopted")]


def test_a_copy_of_the_inventory_keeps_its_paths_and_the_order_of_hosts(tmp_path):
    inventory = Inventory(tmp_path / "inventory")
    inventory.reset({"a": 1}, NODES[:4])
    inventory.update(b=2)
    inventory.replace_host("cp2", "cp0", ansible_host="192.0.2.1")
    assert inventory.inputs == {"a": 1, "b": 2}
    assert inventory.read("group_vars/all/connection.yml")["lab_state"] == f"{ROOT}/lab/.state"
    assert list(inventory.read("hosts.yml")["control_planes"]["hosts"]) == ["cp1", "cp0", "cp3"]
    assert inventory.read("hosts.yml")["workers"] == {"hosts": {"w1": {"ansible_host": "198.18.64.21"}}}


def test_a_seed_repeats_its_round_also_when_the_run_is_named():
    drawn = [rounds.draw(seed) for seed in range(200)]
    assert drawn == [rounds.draw(one.seed, one.victim) for one in drawn]
    assert {one.victim for one in drawn[3:11]} == set(rounds.VICTIMS)
    assert {one.manner for one in drawn} == set(rounds.MANNERS)
    assert [one.balanced for one in drawn[:17]] == [False] * 8 + [True] * 8 + [False]


@pytest.mark.parametrize("phrase", [value for name, value in vars(wording).items() if name.isupper() and isinstance(value, str)])
def test_the_collection_has_the_phrase(phrase):
    assert any(phrase in file.read_text() for file in [*ROOT.glob("plugins/plugin_utils/**/*.py"), *ROOT.glob("lab/auditing/*.py")])


@pytest.mark.parametrize("name", [wording.leadership_task, wording.return_task])
def test_the_roles_have_the_task_at_which_a_run_is_killed(name):
    assert "{{" not in name()


@pytest.mark.parametrize(
    "name", [wording.containerd_restart_play, wording.rewrite_task, *(partial(wording.configure_task, role) for role in ("haproxy", "keepalived"))]
)
def test_the_playbooks_have_the_play_or_task(name):
    assert "{{" not in name()


def test_a_test_with_fewer_machines_names_them():
    """Helpers default to all six machines, and fail on one that does not exist."""
    functions = [member for module in (checks, kills) for member in inspect.getmembers(module, inspect.isfunction)]
    helpers = {name for name, function in functions if NODES in (function.__defaults__ or ())}
    texts = [file.read_text() for file in ROOT.glob("tests/long/test_*.py")]
    smaller = [ast.parse(text) for text in texts if "\nNODES = " in text]
    calls = [ast.unparse(one) for tree in smaller for one in ast.walk(tree) if isinstance(one, ast.Call) and ast.unparse(one.func) in helpers]
    assert calls
    assert [call for call in calls if not re.search("NODES|CONTROL_PLANES|SMALL", call)] == []


@pytest.mark.parametrize("playbook", [name for name in PROCEDURES if (ROOT / f"playbooks/{name}.yml").exists()])
def test_a_cluster_test_has_a_step_for_the_playbook(playbook):
    assert any(f"\ndef test_{playbook}_" in (ROOT / "tests/long" / name).read_text() for name in ("test_lifecycle.py", "test_playbooks.py"))


def test_every_molecule_scenario_is_in_a_long_test():
    long = " ".join(re.findall(r'^    "[\w-]+": "(.*)",$', (ROOT / "tests/long/test_scenarios.py").read_text(), re.MULTILINE)).split()
    assert sorted(long) == sorted(path.parent.name for path in ROOT.glob("molecule/*/molecule.yml"))


def test_a_command_in_the_diff_of_a_file_is_no_advice():
    diff = '+++ after\n@@ -0,0 +1,2 @@\n+\n+    raise NoControlPlane(f"{error}: run `ansible-playbook quorum.kubeadm.repair`") from None\n\n'
    assert printed_commands.commands(f"{diff}  run `ansible-playbook quorum.kubeadm.site`\n") == ["ansible-playbook quorum.kubeadm.site"]
