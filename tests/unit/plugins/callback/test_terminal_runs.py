# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The callbacks in runs of ansible-playbook, with the shipped ansible.cfg. The hosts are this machine."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import termios
import time

import pytest

from builders.ansible_programs import COLLECTIONS
from builders.needs import need
from builders.terminal_runs import command, run

SECRET = "hunter2-secret"


def run_on_terminal(directory, plays, cue, react, **variables):
    """What a terminal of 60 columns receives. From the text `cue` on, `react` is called with the process and the terminal until it returns True."""
    need("linux", "setsid")
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 60, 0, 0))
    options = command(directory, plays, hosts=["w1"], **variables)
    # A background job of a shell inherits that Ctrl-C is ignored.
    options["args"] = ["env", "--default-signal=INT", "setsid", "--ctty", *options["args"]]
    received = b""
    with subprocess.Popen(**options, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        deadline, has_reacted = time.monotonic() + 900, False
        with contextlib.suppress(OSError):
            while time.monotonic() < deadline:
                if select.select([ours], [], [], 0.2)[0]:
                    received += os.read(ours, 4096)
                elif cue.encode() in received and not has_reacted:
                    has_reacted = react(process, ours)
            process.terminate()
    os.close(ours)
    return received.decode()


def named(name, **task):
    return {"name": name, **task}


RESCUE = [named("Raise it again", fail={"msg": "{{ ansible_failed_result.msg }}"})]
TROUBLE = [
    {
        "name": "Change",
        "hosts": "w1:w2",
        "tasks": [
            named("Ignored", fail={"msg": "nobody cares"}, ignore_errors=True),
            named("Say", debug={"msg": "hello"}),
            named("Say a secret", debug={"msg": SECRET}, no_log=True),
            named("Write", copy={"content": "a\x1b[2Jb\n", "dest": "/nonexistent-file"}, check_mode=True, diff=True),
            named("Write a secret", copy={"content": SECRET, "dest": "/nonexistent-file"}, check_mode=True, diff=True, no_log=True, run_once=True),
        ],
    },
    {"name": "Batches", "hosts": "w1:w2", "serial": 1, "tasks": [named("Ask", raw="true", changed_when=False)]},
    {
        "name": "Break",
        "strategy": "free",
        "tasks": [
            {
                "block": [named("Worker | Join", shell=r"printf '{{ inventory_hostname }} is \033]0;title\007broken\010' >&2; exit 3")],
                "rescue": RESCUE,
                "when": "inventory_hostname in ('w1', 'w2')",
            },
            named("Fail in secret", fail={"msg": SECRET}, no_log=True, when="inventory_hostname == 'w3'"),
            named("Loop", fail={"msg": "not {{ item }}"}, loop=["a", "b"], when="inventory_hostname == 'w4' and item == 'b'"),
            named("Connect", raw="true"),
        ],
    },
]


@pytest.fixture(scope="module")
def trouble(tmp_path_factory):
    return run(tmp_path_factory.mktemp("trouble"), TROUBLE, hosts=["w1", "w2", "w3", "w4", "lost1", "lost2"])


@pytest.mark.interfaces
def test_each_error_is_shown_once(trouble):
    status, output, _result = trouble
    assert status == 4
    assert len(re.findall(r"\n  The command failed \(exit status 3\)\.\n  w[12] is broken\\x08\n", output)) == 1
    assert output.count("broken") == output.count("No route to host") == output.count("\n  b: not b\n") == output.count("has no_log") == 1
    assert "nobody cares" not in output and "Raise it again" not in output
    assert re.search(r"\nFailed after \d+:\d\d: 6 hosts, 2 changed; failed: w1, w2, w3, w4; unreachable: lost1, lost2\.\n$", output)


@pytest.mark.interfaces
def test_there_is_no_json_excerpt_secret_or_control_character(trouble):
    _status, output, result = trouble
    assert not re.search(r'\{"|Origin:|play\.yml|PLAY|TASK|[\x00-\x09\x0b-\x1f]', output)
    assert SECRET not in output + json.dumps(result)


@pytest.mark.interfaces
def test_messages_and_diffs_are_shown_once(trouble):
    _status, output, _result = trouble
    assert output.count("hello") == output.count("\n+a\\x1b[2Jb\n") == 1


def test_a_phase_without_changes_is_only_in_the_result(trouble):
    _status, output, result = trouble
    assert re.findall(r"\d  [✓✗] (\w+)", output) == ["Change", "Break"]
    assert [phase["name"] for phase in result["phases"]] == ["Change", "Batches", "Batches", "Break"]


@pytest.mark.interfaces
def test_the_result_of_a_failed_run(trouble):
    _status, _output, result = trouble
    assert (result["status"], result["playbook"], result["check_mode"]) == ("failed", "play.yml", False)
    assert result["hosts"] == {
        "all": ["lost1", "lost2", "w1", "w2", "w3", "w4"],
        "changed": ["w1", "w2"],
        "failed": ["w1", "w2", "w3", "w4"],
        "unreachable": ["lost1", "lost2"],
    }
    errors = {error["task"]: error["hosts"] for error in result["errors"]}
    assert errors == {"Join": ["w1", "w2"], "Fail in secret": ["w3"], "Loop": ["w4"], "Connect": ["lost1", "lost2"]}


def test_the_manual_describes_every_key(trouble):
    page = (COLLECTIONS.parent / "docs/operations/playbooks.md").read_text(encoding="utf-8")
    result = trouble[2]
    assert [key for keys in (result, result["hosts"], result["phases"][0], result["errors"][0]) for key in keys if f"`{key}`" not in page] == []


@pytest.mark.parametrize("callback", ["quorum.kubeadm.terminal", "default"])
def test_a_refusal_of_the_plan(tmp_path, callback):
    words = ("-e", "cluster_pod_network=none cluster_kubernets_version=1", "-e", "ansible_python_interpreter=/nonexistent")
    status, output, result = run(tmp_path, "quorum.kubeadm.site", *words, hosts=["cp1"], ANSIBLE_STDOUT_CALLBACK=callback, QUORUM_PHASES_FILE="phases.json")
    assert status == 2
    assert output.count("there is no such input") == 1
    assert [word in output for word in ("Origin:", "fatal:", "above", "PLAY RECAP", "on hosts  changed")] == [callback == "default"] * 5
    assert "ignoring: proxies" not in output
    (error,) = result["errors"]
    assert (result["status"], error["task"], error["hosts"]) == ("failed", "Plan the run", [])
    assert "there is no such input" in error["message"] and "fatal" not in error["message"]
    assert json.loads((tmp_path / "phases.json").read_text())[0]["name"] == "Gather facts and plan"


def test_a_refusal_before_the_first_play(tmp_path):
    status, output, result = run(tmp_path, "quorum.kubeadm.verify", hosts=[])
    assert status != 0
    assert output.count("The run cannot start") == 1 and "[ERROR]" not in output and "look.yml" not in output
    assert result["status"] == "failed"
    assert [error["message"].split(";")[0] for error in result["errors"]] == ["The run cannot start"]


SAY = [{"name": "Mine", "tasks": [named("Say", debug={"msg": "hello"})]}]


def test_other_playbooks_get_the_default_output(tmp_path):
    def output(**variables):
        return re.sub(r" +\d+\.\d ", " ", run(tmp_path, SAY, hosts=["w1"], QUORUM_TERMINAL_ALL_PLAYS="no", **variables)[1])

    assert '"msg": "hello"' in (ours := output())
    assert ours == output(ANSIBLE_STDOUT_CALLBACK="default")


def test_verbose_runs_get_the_default_output(tmp_path):
    status, output, result = run(tmp_path, SAY, "-v")
    assert (status, result["status"]) == (0, "succeeded")
    assert "TASK [Say]" in output and "PLAY RECAP" in output and output.count("on hosts  changed") == 1


def test_a_result_file_that_cannot_be_written_ends_the_run_at_once(tmp_path):
    status, output, _result = run(tmp_path, SAY, QUORUM_RESULT_FILE="missing/result.json")
    assert status == 1
    assert "The result cannot be written to" in output and "hello" not in output


def test_an_empty_name_means_no_result_file(tmp_path):
    status, output, result = run(tmp_path, SAY, QUORUM_RESULT_FILE="")
    assert (status, result) == (0, None) and "w1, w2: hello" in output


def test_a_prompt_is_not_held_back_or_overwritten(tmp_path):
    def answer(process, terminal):
        # Again and again, since Ansible discards what is typed before it reads.
        os.write(terminal, b"\r")

    plays = [{"name": "Ask", "tasks": [named("Say", debug={"msg": "hello"}), named("Ask", pause={"prompt": "Go on?"})]}]
    received = run_on_terminal(tmp_path, plays, "Go on?:", answer)
    assert received.index("hello") < received.index("Go on?") < received.index("Finished in") and "… w1: Ask" not in received


def test_a_terminal_has_a_status_line_until_ctrl_c(tmp_path):
    before = {}

    def interrupt(process, _terminal):
        before.update(json.loads((tmp_path / "result.json").read_text()))
        process.send_signal(signal.SIGINT)
        return True

    plays = [{"name": "Wait", "tasks": [named("Say", debug={"msg": "word " * 20}), named("Wait for the node", wait_for={"timeout": 60})]}]
    received = run_on_terminal(tmp_path, plays, "… w1: Wait for the node", interrupt, NO_COLOR="1")
    assert re.search(r"\r\x1b\[K +\d:\d\d  … w1: Wait for the node", received)
    lines = [line.rpartition("\r\x1b[K")[2] for line in received.split("\r\n")]
    assert "\x1b" not in "".join(lines) and max(map(len, lines)) <= 60
    assert "".join(lines).count("word") == 20
    assert re.match(r"Stopped after \d:\d\d, during: w1: Wait for the node", lines[-2]) and lines[-1] == ""
    assert (before["status"], json.loads((tmp_path / "result.json").read_text())["status"]) == ("running", "interrupted")
