# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules use the bytecode cache when Ansible runs them."""

from __future__ import annotations

import importlib
import subprocess
import sys

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.bytecode_cache import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction, with_bytecode_cache

from .ansible_programs import run_in
from .task_files import ROOT, read

ACTIONS = {path.stem for path in ROOT.glob("plugins/action/*.py")}
# The host is this machine, with the cache in the test's directory.
SSH = f"""#!/bin/sh
for command; do :; done
sed 's|{DIRECTORY}|cache|g' | sh -c "$command"
"""


def test_every_module_without_an_action_is_routed_to_host_module():
    plain = {path.stem for path in ROOT.glob("plugins/modules/*.py")} - ACTIONS
    assert read(ROOT / "meta/runtime.yml")["plugin_routing"]["modules"] == {name: {"action_plugin": "quorum.kubeadm.host_module"} for name in plain}


def test_every_action_that_runs_modules_uses_the_cache():
    classes = {name: importlib.import_module(f"ansible_collections.quorum.kubeadm.plugins.action.{name}").ActionModule for name in ACTIONS}
    assert [name for name, action in classes.items() if not issubclass(action, (HostAction, ControllerAction))] == ["machine_reboot"]


def test_a_module_gets_its_defaults_fills_the_cache_and_leaves_no_argument_there(tmp_path):
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    (tmp_path / "hashlib.py").write_text("raise SystemExit('imported from the login directory')")
    play = {
        "hosts": "all",
        "gather_facts": False,
        "vars": {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": sys.executable, "ansible_pipelining": True},
        "module_defaults": {"quorum.kubeadm.config_files": {"files": [{"path": str(tmp_path / "new"), "content": "hunter2"}]}},
        "tasks": [{"quorum.kubeadm.config_files": {}}] * 2,
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
    done = run_in(tmp_path, "ansible-playbook", "-i", "node,", "play.yml", "--check")
    assert done.returncode == 0 and "changed=2" in done.stdout, done.stdout + done.stderr
    cached = b"".join(path.read_bytes() for path in (tmp_path / "cache").iterdir())
    assert b"module_utils/basic.py" in cached and b"config_files.py" in cached and b"hunter2" not in cached


def test_other_input_is_sent_unchanged():
    script = b'import sys\nif __name__ == "__main__":\n    main()\n'
    assert with_bytecode_cache(script) == script


def test_an_old_python_runs_without_the_cache(tmp_path):
    script = b'import sys\nsys.version_info = (3, 7)\n_ansiballz_main = print\nif __name__ == "__main__":\n    _ansiballz_main(\n"reached")\n'
    sent = with_bytecode_cache(script).replace(DIRECTORY.encode(), b"cache")
    done = subprocess.run([sys.executable], input=sent, cwd=tmp_path, capture_output=True, check=True)
    assert sent != script and done.stdout == b"reached\n" and not (tmp_path / "cache").exists()
