# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays in Ansible's own hands, after a host has dropped out of an earlier play that had only some of the hosts."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from builders.ansible_programs import CONFIGURATION, run_in
from builders.task_files import plays_of

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
PLAN = {
    "order": {"control_planes": ["cp1"]},
    "nodes": {"cp1": {}},
    "primary": "cp1",
    "revoke": False,
    "marked": [],
    "etcd": {"needing_authority": []},
    "visits": {},
    "inputs": {"measure": False},
    "clients": {},
    "left_behind": {"hosts": [], "nodes": [], "notice": ""},
    "lease": {"run": "this"},
}
VARIABLES = {
    # Nothing is sent to these hosts, and nothing could be.
    "ansible_ssh_executable": "./ssh",
    "ansible_python_interpreter": "python3",
    "ansible_pipelining": True,
    "planned": {"plan": PLAN},
    "__site_scope": {"hosts": dict.fromkeys(["finish", "initialise"], ["cp1", "w1", "w2"])},
    "procedure": "remove_node",
    "walk": {"visits": {"nodes": ["cp1"]}},
    "visit_began": 1,
    "visit_ended": 2,
    "visit_stage": "done",
}
INVENTORY = {"all": {"vars": VARIABLES}, "control_planes": {"hosts": {"cp1": {}}}, "workers": {"hosts": {"w1": {}, "w2": {}}}}
# w1 does not answer, and every module succeeds on the others.
SSH = '#!/bin/sh\ncat > /dev/null\ncase "$*" in *" w1 "*) exit 255 ;; esac\necho "{}"\n'
UNREACHABLE = {"any_errors_fatal": True, "tasks": [{"ansible.builtin.ping": {}}]}
FAILED = {"tasks": [{"ansible.builtin.fail": {}, "when": "inventory_hostname == 'w1'"}]}
STOPPED = "The run cannot continue without w1, w2."
# What happens to the workers, the play that follows, and what that says.
CASES = {
    "prepared": (UNREACHABLE, "site.yml", "Check that every host is prepared", STOPPED),
    "restored": (UNREACHABLE, "restore.yml", "Initialise or check the cluster", STOPPED),
    "initialised": (FAILED, "site.yml", "Check that every host can continue", "The run cannot continue without w1."),
    "joined": (UNREACHABLE, "site.yml", "Complete the joins", STOPPED),
    "begin": (UNREACHABLE, "begin.yml", "Start the procedure", STOPPED),
    "end, unreachable": (UNREACHABLE, "end.yml", "Finish the procedure", "w1, w2: dropped out of the run"),
    "end, failed": (FAILED, "end.yml", "Finish the procedure", "w1: dropped out of the run"),
}


@pytest.mark.parametrize(("before", "playbook", "name", "said"), CASES.values(), ids=CASES)
def test_the_run_fails_for_all(tmp_path: Path, before: dict[str, Any], playbook: str, name: str, said: str) -> None:
    (play,) = [play for play in plays_of(playbook) if play["name"] == name]
    after = {"hosts": "all", "tasks": [{"name": "Go on", "ansible.builtin.debug": {}}]}
    files = {
        "play.yml": yaml.safe_dump([{"hosts": "workers", **before}, play, after]),
        "hosts.yml": yaml.safe_dump(INVENTORY),
        "ansible.cfg": CONFIGURATION + "gathering = explicit\n",
        "ssh": SSH,
    }
    for file, text in files.items():
        (tmp_path / file).write_text(text, encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    for directory in (ROOT / "playbooks").glob("*/"):
        (tmp_path / directory.name).symlink_to(directory)
    done = run_in(tmp_path, "ansible-playbook", "-i", "hosts.yml", "play.yml")
    assert done.returncode != 0 and said in done.stdout and "TASK [Go on]" not in done.stdout, done.stdout + done.stderr
