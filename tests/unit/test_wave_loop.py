# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs of ansible-playbook through the waves of quorum.kubeadm.visits. Nothing runs on any host."""

from __future__ import annotations

import json

import pytest
import yaml

from builders.ansible_programs import CONFIGURATION, run_without_modules
from builders.lost_connections import FIRST, inventory

pytestmark = pytest.mark.slow

# wave_info gets the lines of a file as its answers, and loses its connection at an empty one.
SSH = r"""#!/bin/sh
grep -aq 'step={"wave_info"' || { echo '{"serving": {"port_80": ["n1", "n2"]}}'; exit 0; }
answer=$(head -1 answers); sed -i 1d answers
[ -n "$answer" ] && echo "$answer" || { echo "Connection reset by peer" >&2; exit 255; }
"""
WORK = [
    {"debug": {"msg": "visit of {{ wave_hosts | join('+') }}"}, "changed_when": True},
    {"include_role": {"name": "own"}, "when": "inventory_hostname == 'n2'"},
    {"assert": {"that": "inventory_hostname != failing"}},
]
ROLE = {"tasks": [{"assert": {"that": True}, "changed_when": True, "notify": "Handle"}], "handlers": [{"name": "Handle", "debug": {"msg": "handled"}}]}


def run(directory, groups, answers, *options, apart=(), failing="", forwarded=False):
    """Return the output, and the hosts that each phase has changed."""
    hosts = inventory([int(host[1:]) for group in groups for host in group])
    if forwarded:
        plan = hosts["all"]["vars"]["planned"]["plan"]
        plan.update(forwarding={}, visits={host: {**visit, "forwarders": [visit["serving"]]} for host, visit in plan["visits"].items()})
    walk = hosts["all"]["vars"]["walk"]
    walk["visits"]["at_once"], walk["waves"] = 2, {"groups": groups, "out": [], "apart": list(apart)}
    hosts["workers"]["children"] = {"visited_workers_2": hosts["workers"]["children"]["visited_workers"]}
    visits = {"import_playbook": "quorum.kubeadm.visits", "vars": {"work": f"{directory}/work.yml", "round": "_2", "failing": failing}}
    after = {"hosts": "workers", "gather_facts": False, "tasks": [{"debug": {"msg": "{{ ansible_play_hosts | length }} go on"}, "run_once": True}]}
    files = {
        "play.yml": yaml.safe_dump([FIRST, visits, after]),
        "work.yml": yaml.safe_dump(WORK),
        **{f"roles/own/{part}/main.yml": yaml.safe_dump(tasks) for part, tasks in ROLE.items()},
        "hosts.json": json.dumps(hosts),
        "ssh": SSH,
        "answers": "".join(f"{json.dumps({'wave': wave}) if wave else ''}\n" for wave in answers),
        "ansible.cfg": f"{CONFIGURATION}roles_path = roles\nstdout_callback = quorum.kubeadm.terminal\ncallbacks_enabled = quorum.kubeadm.result_file\n"
        "[callback_result_file]\nfile = result.json\n",
    }
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text, encoding="utf-8")
    (directory / "ssh").chmod(0o755)
    done = run_without_modules(directory, "-i", "hosts.json", "play.yml", *options)
    print(output := done.stdout + done.stderr)
    assert not done.returncode
    assert not (directory / "answers").read_text(encoding="utf-8")
    return output, [phase["changes"][0]["hosts"] for phase in json.loads((directory / "result.json").read_text(encoding="utf-8"))["phases"] if phase["changes"]]


def test_each_wave_is_chosen_in_its_turn_and_has_its_own_line(tmp_path):
    output, waves = run(tmp_path, [["n1", "n2", "n3"], ["n4", "n5"]], [["n2", "n3"]], apart=["n4", "n5"])
    assert waves == [["n2", "n3"], ["n1"], ["n4"], ["n5"]]
    assert output.count("✓ Work on the workers") == 4
    assert output.index("visit of n2+n3") < output.index("handled") < output.index("visit of n1") < output.index("5 go on")


def test_without_a_survey_one_node_goes_and_after_a_failure_none(tmp_path):
    output, waves = run(tmp_path, [["n0", "n1", "n3"], ["n4", "n5"]], [None], "--check", "--limit=all:!n0", failing="n1")
    assert waves == [["n1"]]
    assert "One worker is visited alone" in output
    assert "4 go on" in output


def test_the_two_nodes_that_serve_a_forwarded_port_are_not_in_one_wave(tmp_path):
    output, waves = run(tmp_path, [["n1", "n2"]], [], forwarded=True)
    assert waves == [["n1"], ["n2"]]
    assert "visited alone" not in output
