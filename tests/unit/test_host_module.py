# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules use the bytecode cache when Ansible runs them."""

from __future__ import annotations

import importlib
import subprocess
import sys

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.bytecode_cache import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import READ_ONLY, HostAction, with_bytecode_cache
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction

from builders.ansible_programs import run_in
from builders.task_files import ROOT, read

ACTIONS = {path.stem for path in ROOT.glob("plugins/action/*.py")}
# Each host is this machine, with a cache of its own in the test's directory.
SSH = f"""#!/bin/sh
for word; do host=$command command=$word; done
sed "s|{DIRECTORY}|$host.cache|g" | sh -c "$command"
"""


def test_every_module_without_an_action_is_routed_to_host_module():
    expected = dict.fromkeys({path.stem for path in ROOT.glob("plugins/modules/*.py")} - ACTIONS, "quorum.kubeadm._host_module")
    routes = read(ROOT / "meta/runtime.yml")["plugin_routing"]["modules"]
    # The old name of a module has a redirect instead, and any name may be deprecated.
    assert {name: route["action_plugin"] for name, route in routes.items() if "action_plugin" in route and "redirect" not in route} == expected


def test_every_action_that_runs_modules_uses_the_cache():
    classes = {name: importlib.import_module(f"ansible_collections.quorum.kubeadm.plugins.action.{name}").ActionModule for name in ACTIONS}
    classes |= {f"{name}:{key}": step for name, action in classes.items() for key, step in getattr(action, "STEPS", {}).items()}
    assert [name for name, action in classes.items() if not issubclass(action, (HostAction, ControllerAction, StepAction))] == ["machine_reboot"]


def caches_after(directory, hosts, tasks, *options):
    """Run a module once for each of `tasks`, which are its keywords, and return the hosts that then have a cache."""
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    (directory / "python").symlink_to(sys.executable)
    (directory / "hashlib.py").write_text("raise SystemExit('imported from the login directory')")
    connection = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "./python", "ansible_pipelining": True}
    (directory / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts, "vars": connection}}))
    play = {
        "hosts": "all",
        "gather_facts": False,
        "module_defaults": {"quorum.kubeadm._file_part": {"path": "hunter2", "number": 0}},
        "tasks": [{"quorum.kubeadm._file_part": {}, **keywords} for keywords in tasks],
    }
    (directory / "hunter2").touch()
    (directory / "play.yml").write_text(yaml.safe_dump([play]))
    done = run_in(directory, "ansible-playbook", "-i", "hosts.yml", "play.yml", *options)
    assert done.returncode == 0 and "ok: [" in done.stdout, done.stdout + done.stderr
    return {path.stem for path in directory.glob("*.cache")}


@pytest.mark.interfaces
def test_a_module_gets_its_defaults_and_fills_the_cache_where_it_is_on(tmp_path):
    values = {"typed": "Yes", "off": "{{ 'no' }}", "wrong": "never"}
    hosts = {"default": {}, "verified": {READ_ONLY: True}, **{host: {"cluster_bytecode_cache": value} for host, value in values.items()}}
    assert caches_after(tmp_path, hosts, [{}, {"delegate_to": "{{ item }}", "loop": ["off"], "run_once": True}]) == {"default", "typed"}
    cached = b"".join(path.read_bytes() for path in (tmp_path / "default.cache").iterdir())
    assert b"module_utils/basic.py" in cached and b"file_part.py" in cached and b"hunter2" not in cached


def test_check_mode_writes_no_cache(tmp_path):
    assert caches_after(tmp_path, {"node": {}}, [{}, {"check_mode": False}], "--check") == set()


@pytest.mark.parametrize(("playbook", "on_the_controller"), [("adopt", 2), ("verify", 0)])
def test_the_plays_that_promise_it_write_no_cache(playbook, on_the_controller):
    others = [play for play in read(ROOT / f"playbooks/{playbook}.yml") if not play.get("vars", {}).get(READ_ONLY)]
    assert ["quorum.kubeadm._export" in task for play in others for task in play["tasks"]] == [True] * on_the_controller


def test_other_input_is_sent_unchanged():
    script = b'import sys\nif __name__ == "__main__":\n    main()\n'
    assert with_bytecode_cache(script) == script


def test_an_old_python_runs_without_the_cache(tmp_path):
    script = b'import sys\nsys.version_info = (3, 7)\n_ansiballz_main = print\nif __name__ == "__main__":\n    _ansiballz_main(\n"reached")\n'
    sent = with_bytecode_cache(script).replace(DIRECTORY.encode(), b"cache")
    done = subprocess.run([sys.executable], input=sent, cwd=tmp_path, capture_output=True, check=True)
    assert sent != script and done.stdout == b"reached\n" and not (tmp_path / "cache").exists()
