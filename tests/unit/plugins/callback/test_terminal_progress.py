# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the terminal shows for a sequence of events, and when."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.callback_events import task_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import Outcome, Task, debugged, why, without_excerpts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Progress, Text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.result import Result, write

JOIN, WRITE = Task("Join", "quorum.kubeadm.kubeadm_join"), Task("Write", "ansible.builtin.copy")
CHECK = Task("Check", "ansible.builtin.assert")
THOUSAND = [f"w{number}" for number in range(1, 1001)]


class Terminal(Progress):
    def __init__(self, **options):
        self.lines = []
        super().__init__(lambda texts: self.lines.extend(line for one in texts for line in one.text.split("\n")), **options)

    @property
    def words(self):
        return [" ".join(line.split()) for line in self.lines if line]


def failure(host, task, message, status="failed", **more):
    return Outcome(host, task, status, result={"msg": message}, **more)


@pytest.fixture
def terminal():
    made = Terminal()
    made.begin("Join nodes", 0)
    return made


@pytest.mark.parametrize("is_batch", [False, True])
def test_a_thousand_unchanged_hosts_take_no_line(is_batch):
    terminal = Terminal()
    for number, host in enumerate(THOUSAND):
        if is_batch or not number:
            terminal.begin("Prepare", number / 10, is_batch)
        terminal.started(host, WRITE, host, number / 10)
        terminal.tick(number / 10, has_status_line=False)
        terminal.ended(Outcome(host, WRITE), number / 10)
    terminal.finish(100, failed=False)
    assert terminal.words == ["Finished in 1:40: 1000 hosts, none changed."]


def test_each_batch_with_changes_has_a_line():
    terminal = Terminal()
    for number, host in enumerate(["cp1", "cp2", "cp3"]):
        terminal.begin("Upgrade", number * 10, is_batch=True)
        terminal.ended(Outcome(host, WRITE, changed=host != "cp1"), number * 10)
    terminal.pause(30)
    assert terminal.words == ["0:20 ✓ Upgrade 10 s cp2: 1 change", "0:30 ✓ Upgrade 10 s cp3: 1 change"]


def test_a_change_names_its_hosts_if_they_are_not_those_of_the_phase(terminal):
    for host, task in (("w1", WRITE), ("w2", WRITE), ("w2", JOIN)):
        terminal.ended(Outcome(host, task, changed=True), 1)
    terminal.pause(1)
    assert terminal.words == ["0:01 ✓ Join nodes 1 s w1, w2: 2 changes", "Write", "w2: Join"]


def test_a_phase_that_did_nothing_has_no_line(terminal):
    terminal.ended(Outcome("w1", JOIN, "skipped"), 1)
    terminal.ended(Outcome("w1", CHECK), 1)
    terminal.ended(Outcome("cp1", Task("Apply the manifests", "quorum.kubeadm.apply_manifests")), 1)
    terminal.pause(2)
    assert terminal.lines == []


def test_the_texts_of_phases_without_a_line_are_paragraphs():
    terminal = Terminal()
    for lines in (["Plan:", "  row"], [], ["Done."]):
        terminal.begin("Read", 0)
        terminal.ended(Outcome("w1", WRITE), 0)
        for line in lines:
            terminal.printed(Text(line), 0)
    terminal.finish(2, failed=False)
    assert terminal.lines == ["Plan:", "  row", "", "Done.", "", "Finished in 0:02: 1 host, none changed."]


@pytest.mark.parametrize(("check_mode", "listed", "ending"), [(False, 0, "1 changed."), (True, 5, "1 would change.")])
def test_many_changes_are_listed_only_in_check_mode(check_mode, listed, ending):
    terminal = Terminal(check_mode=check_mode)
    terminal.begin("Prepare", 0)
    for number in range(5):
        terminal.ended(Outcome("w1", Task(f"Write {number}"), changed=True), 1)
    terminal.finish(2, failed=False)
    assert [line.strip() for line in terminal.lines if "Write" in line] == [f"would run: Write {number}" for number in range(listed)]
    assert terminal.lines[-1].endswith(ending)


def test_a_verdict_that_was_printed_is_not_repeated_by_the_task_that_fails_for_it(terminal):
    terminal.printed(Text("It needs attention.", "error"), 1)
    terminal.ended(Outcome("w1", Task("Report")), 1)
    terminal.ended(failure("w1", Task("Fail", "ansible.builtin.fail", once=True), "It needs attention."), 1)
    terminal.finish(2, failed=True)
    assert terminal.words[1:] == ["It needs attention.", "Failed after 0:02: 1 host, none changed."]


def test_the_summary_follows_the_line_of_its_phase(terminal):
    terminal.ended(Outcome("w1", JOIN, changed=True), 1)
    terminal.printed(Text("Done."), 1)
    terminal.tick(2, has_status_line=True)
    terminal.finish(2, failed=False)
    assert terminal.words[:3] == ["0:02 ✓ Join nodes 2 s w1: 1 change", "Join", "Done."]


def test_text_is_not_held_while_the_phase_goes_on(terminal):
    terminal.started("w1", JOIN, "w1", 0)
    terminal.printed(Text("Waiting at most 600 seconds"), 1)
    terminal.tick(4, has_status_line=True)
    assert terminal.lines == ["Waiting at most 600 seconds"]


def test_text_is_not_held_while_more_of_it_comes(terminal):
    terminal.started("w1", JOIN, "w1", 0)
    for second in range(4):
        terminal.printed(Text(str(second)), second)
        terminal.tick(second, has_status_line=True)
    assert terminal.lines == list("0123")


def test_a_long_wait_is_named(terminal):
    for host in ("w1", "w2", "w3"):
        terminal.started(host, JOIN, host, 0)
    terminal.retried("w1", 2, 10)
    terminal.ended(Outcome("w3", JOIN), 1)
    for second in range(500):
        terminal.tick(second, has_status_line=False)
    assert [line.split()[0] for line in terminal.lines] == ["0:20", "1:00", "3:00", "8:00"]
    assert terminal.lines[0] == terminal.status(20) == " 0:20  … w1, w2: Join (20 s, attempt 2 of 10)"


def test_the_same_error_of_a_thousand_hosts_is_shown_once(terminal):
    for host in THOUSAND:
        terminal.ended(failure(host, JOIN, f"{host} cannot reach 192.0.2.10 from 10.0.{host[1:]}.1.", address=f"10.0.{host[1:]}.1"), 1)
    terminal.flush(1)
    assert terminal.words[:2] == ["✗ w1..w1000: Join", "w1 cannot reach 192.0.2.10 from 10.0.1.1."] and len(terminal.lines) == 3


def test_errors_about_different_peers_are_different(terminal):
    terminal.ended(failure("w1", JOIN, "cannot reach w10"), 1)
    terminal.ended(failure("w2", JOIN, "cannot reach w20"), 1)
    terminal.flush(1)
    assert terminal.words == ["✗ w1: Join", "cannot reach w10", "✗ w2: Join", "cannot reach w20"]


def test_an_error_waits_for_the_other_hosts_but_not_for_ever(terminal):
    terminal.started("w2", JOIN, "w2", 0)
    terminal.ended(failure("w1", JOIN, "no token"), 1)
    terminal.tick(10, has_status_line=True)
    assert terminal.lines == []
    terminal.tick(31, has_status_line=True)
    terminal.started("w3", JOIN, "w3", 31)
    for host, second in (("w2", 40), ("w3", 100)):
        terminal.ended(failure(host, JOIN, "no token"), second)
        terminal.tick(second + 50, has_status_line=True)
    assert terminal.words == ["✗ w1: Join", "no token", "✗ w2, w3: Join: see above"]


def test_a_later_play_does_not_repeat_an_error(terminal):
    terminal.ended(failure("cp2", JOIN, "etcd has no quorum"), 1)
    terminal.begin("Finish", 2)
    terminal.ended(failure("cp1", CHECK._replace(once=True), "cp2: Join: etcd has no quorum\nRun the same command again."), 3)
    terminal.finish(3, failed=True)
    assert terminal.words[-4:] == ["✗ Check", "cp2: Join: see above", "Run the same command again.", "Failed after 0:03: 2 hosts, none changed; failed: cp2."]


def test_two_commands_with_the_same_message_are_two_errors(terminal):
    for name in ("Drain", "Uncordon"):
        terminal.ended(failure("w1", Task(name, "ansible.builtin.command"), "non-zero return code"), 1)
    assert [note.task for note in terminal.journal.errors] == ["Drain", "Uncordon"]


def test_a_rescue_replaces_an_error_that_no_log_has_hidden(terminal):
    terminal.ended(Outcome("cp1", JOIN, "failed", result={"censored": "hidden"}), 1)
    terminal.ended(failure("cp1", Task("Report why", "ansible.builtin.fail"), "no API server answers"), 1)
    terminal.flush(1)
    assert terminal.words == ["✗ cp1: Report why", "no API server answers"]


def test_a_lost_connection_in_a_visit_is_told_once(terminal):
    for task in (JOIN, WRITE):
        terminal.ended(failure("w1", task, "Connection reset by peer", "unreachable", ignored=True, delegate="cp1"), 1)
    terminal.ended(failure("w1", CHECK, "A connection was lost: Connection reset by peer"), 1)
    terminal.flush(1)
    assert terminal.words == ["[WARNING]: cp1: unreachable: Connection reset by peer", "✗ w1: Check", "A connection was lost: see above"]


def test_a_host_that_is_back_does_not_fail_the_run(terminal):
    terminal.ended(failure("w1", JOIN, "timed out", "unreachable"), 1)
    assert terminal.journal.unreachable == {"w1"}
    terminal.ended(Outcome("w1", WRITE), 2)
    assert terminal.journal.unreachable == set()


def test_a_warning_is_shown_once(terminal):
    for hosts, task in ((["w1", "w2"], JOIN), (["w1", "w3"], WRITE)):
        for host in hosts:
            terminal.ended(Outcome(host, task, result={"warnings": ["swap is on"]}), 1)
        terminal.flush(1)
    assert terminal.lines == ["[WARNING]: w1, w2: swap is on"]


@pytest.mark.parametrize(
    ("result", "said"),
    [
        ({"msg": "Task failed: Module failed: no such file"}, "no such file"),
        ({"msg": "Failed to install", "failures": ["No package kubelet available."]}, "Failed to install\nNo package kubelet available."),
        ({"msg": "kubeadm said: boom", "stderr": "boom"}, "kubeadm said: boom"),
        ({"msg": "Assertion failed", "assertion": "a == b"}, "Assertion failed: a == b"),
        ({"msg": {"why": ["a"]}}, "why:\n- a"),
        ({"stdout": "not ok", "attempts": 3}, "not ok\nGave up after 3 attempts."),
        ({"stderr": "\n".join(map(str, range(25)))}, "\n".join(["(5 earlier lines are left out)", *map(str, range(5, 25))])),
        ({"results": [{"failed": True, "msg": "gone", "item": item} for item in ("a", "b", {"password": "x"})] + [{"item": "c"}]}, "a, b: gone"),
        ({}, "The task failed without a message."),
    ],
)
def test_why_a_task_failed(result, said):
    assert why(result) == said


def test_a_debug_task_shows_its_variable_or_items():
    assert debugged({"ports": [80, 443], "changed": False, "_ansible_verbose_always": True}) == "ports:\n- 80\n- 443"
    items = [{"msg": "one", "ansible_loop_var": "item"}, {"skip_reason": "no", "ansible_loop_var": "item"}]
    assert debugged({"msg": "All items completed", "results": items}) == "one"


def test_only_excerpts_of_our_files_are_removed():
    excerpt = "\nOrigin: {}/look.yml:10:10\n\n 9\n10   hosts: x\n            ^ column 10\n\n"
    assert without_excerpts(f"[ERROR]: no{excerpt.format('/ours')}because", "/ours/") == "[ERROR]: no\n\nbecause"
    assert without_excerpts(f"[ERROR]: no{excerpt.format('/theirs')}", "/ours/").endswith("^ column 10")


def test_the_result_has_checks_and_costs_but_no_other_results():
    result = Result("verify.yml", check_mode=False)
    result.journal.begin("Verify", 0)
    for action, step, returned in (
        ("_verdict", "cluster", {"checks": [{"name": "etcd"}]}),
        ("procedure_report", "", {"cost": {"writes": 3}}),
        ("_verdict", "balancer", {"checks": ["key"]}),
    ):
        result.record(Outcome("cp1", Task(action, f"quorum.kubeadm.{action}", step=step), result=returned))
    document = result.document("succeeded", 1)
    assert (document["checks"], document["costs"]) == ([{"name": "etcd"}], [{"writes": 3}])


def test_the_result_replaces_only_regular_files(tmp_path):
    (tmp_path / "link").symlink_to("result.json")
    write(str(tmp_path / "link"), {})
    assert sorted(path.name for path in tmp_path.iterdir()) == ["link", "result.json"] and (tmp_path / "link").is_symlink()
    with pytest.raises(OSError, match="not a regular file"):
        write(str(tmp_path), {})


@pytest.mark.parametrize(
    ("names", "line"),
    [
        ({"w3": "w3"}, "w3: swap is on"),
        ({"w1": "w1", "w2": "W2.example.org"}, "w1, w2: swap is on"),
        ({"w3.example.org": "w3"}, "w3.example.org: swap is on"),
        ({"w3": "w30"}, "w3: w30: swap is on"),
    ],
)
def test_a_warning_names_its_host_once(terminal, names, line):
    for host, name in names.items():
        terminal.ended(Outcome(host, WRITE, result={"warnings": [f"{name}: swap is on"]}), 1)
    terminal.flush(1)
    assert terminal.lines == [f"[WARNING]: {line}"]


def test_a_message_and_a_warning_of_the_plan_name_their_host_once(terminal):
    terminal.ended(Outcome("cp1", Task("Plan", "quorum.kubeadm._plan", once=True), result={"warnings": ["cp1: swap is on"]}), 1)
    terminal.ended(Outcome("w3", Task("Say", "ansible.builtin.debug"), result={"msg": "w3: drained"}), 1)
    terminal.flush(1)
    assert terminal.lines == ["[WARNING]: cp1: swap is on", "w3: drained"]


@pytest.mark.parametrize("module", ["_plan:admission", "_admission_rules", "apply_manifests", "_addons", "_drill_access"])
@pytest.mark.parametrize("once", [True, False])
def test_a_warning_about_the_cluster_names_no_host(terminal, module, once):
    action, _unused, step = f"quorum.kubeadm.{module}".partition(":")
    task = task_of(SimpleNamespace(name="Ask", action=action, args={"step": step}, resolved_action="quorum.kubeadm._host_module", run_once=once))
    terminal.ended(Outcome("w1", task, result={"warnings": ["Deployment shop/web: evicted pods may not be replaced."]}, delegate="cp1"), 1)
    terminal.ended(failure("w1", task, "timed out", "unreachable", ignored=True, delegate="cp1"), 1)
    terminal.flush(1)
    assert terminal.lines == ["[WARNING]: Deployment shop/web: evicted pods may not be replaced.", "[WARNING]: cp1: unreachable: timed out"]


@pytest.mark.parametrize(
    ("changed", "status", "message", "times"),
    [
        (True, "failed", "no space", 1),
        (False, "unreachable", "no route", 1),
        (True, "failed", "run the same command again", 1),
        (False, "failed", "no", 1),
        (False, "failed", "To confirm, pass -e drill_confirm=yes.", 0),
    ],
)
def test_a_run_that_stops_halfway_says_once_how_to_continue(terminal, changed, status, message, times):
    terminal.ended(Outcome("w1", WRITE, changed=changed), 1)
    terminal.ended(failure("w1", JOIN, message, status), 2)
    terminal.finish(3, failed=True)
    assert " ".join(terminal.words).count("run the same command again") == times


def test_one_error_of_kubectl_on_six_hosts_is_shown_once():
    terminal, hosts = Terminal(playbook="reboot"), ["cp1", "cp2", "cp3", "w1", "w2", "w3"]
    logged = '"Unhandled Error" err="couldn\'t get current server API group list: connection refused"'
    logs = ["".join(f"E0101 18:00:0{attempt}.12345{pid}    47{pid} memcache.go:265] {logged}\n" for attempt in range(5)) for pid in range(6)]
    errors = {host: f"`kubectl get nodes` failed: {log}No." for host, log in zip(hosts, logs, strict=True)}
    terminal.begin("Visit", 0)
    for task in (JOIN, WRITE):
        for host, error in errors.items():
            terminal.ended(failure(host, task, error), 1)
    terminal.begin("Finish", 2)
    terminal.ended(failure("cp1", CHECK._replace(once=True), "\n".join(f"{host}: Enter | Join on {host}: {error}" for host, error in errors.items())), 3)
    terminal.finish(3, failed=True)
    names = ", ".join(hosts)
    assert [line for line in terminal.words if not line.startswith(("0:0", "Failed after"))] == [
        f"✗ {names}: Join",
        f"`kubectl get nodes` failed: {logged}",
        "No.",
        f"✗ {names}: Write: see above",
        "✗ Check",
        f"{names}: Join: see above",
        "Correct this, and run `ansible-playbook quorum.kubeadm.reboot` again with the same options.",
    ]


def test_the_end_says_once_where_kubectl_runs(terminal):
    for node in ("w1", "w2"):
        terminal.printed(Text(f"see `kubectl --kubeconfig /etc/kubernetes/admin.conf describe node {node}`"), 1)
    terminal.finish(2, failed=False)
    assert terminal.words[2:-1] == ["Run kubectl as root on a control plane."]


@pytest.mark.parametrize(
    ("action", "changed", "hosts"),
    [("quorum.kubeadm._undelete", True, ["cp2"]), ("quorum.kubeadm._undelete", False, []), ("ansible.builtin.command", True, [])],
)
def test_what_a_failed_undelete_has_written_counts_as_a_change(terminal: Terminal, action: str, changed: bool, hosts: list[str]) -> None:
    outcome = failure("cp1", Task("Create", action, once=True), "1 problem; see the messages above", changed=changed, delegate="cp2")
    terminal.printed(Text("2 of 3 objects were written.", "error"), 1)
    terminal.ended(outcome, 1)
    terminal.finish(1, failed=True)
    assert terminal.words[-1].endswith(f", {len(hosts) or 'none'} changed.")
    result = Result("undelete", check_mode=False)
    result.journal.begin("Undelete", 0)
    result.record(outcome)
    assert result.document("failed", 1)["hosts"]["changed"] == hosts
