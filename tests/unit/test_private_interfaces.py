# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The private interfaces of ansible-core that docs/design/speed.md describes, in real runs; also on a copy of Ansible that has lost one."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import sys
from pathlib import Path

import ansible
import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import forks, vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.guards import interfaces, secrecy

from builders.ansible_programs import run_in
from builders.task_files import ROOT

pytestmark = pytest.mark.interfaces

# In place of ssh: it prints a module's result, and connects to nothing.
SSH = """#!/bin/sh\ncat >> sent\necho '{"key": "hunter2"}'\n"""
HOST = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True}
READ_A_SECRET = [{"quorum.kubeadm._adoption_info": {}, "register": "read"}, {"assert": {"that": "read.key | length == 7"}}]
IN_DIFF_MODE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({})
module.exit_json(failed=not module._diff)
"""
# What is replaced in Ansible's source, by what, and the reason for the refusal.
CHANGES = {
    "no context": (r"\b_play_context\b", "_renamed", "has no attribute '_play_context'"),
    "ignored context": (r"self\._play_context\.no_log", "False", "would print secrets in the output of commands;"),
    "ignored key": ("_ansible_no_log", "_ansible_renamed", "would print secrets in the results of tasks;"),
    "no variables and vault": (r"\b(raw_get|_vault)\b", r"\1_renamed", "HostVars.raw_get, DataLoader._vault, which this collection uses;"),
}


def run(directory, playbook, tasks=tuple(READ_A_SECRET), option="-vvv", **variables):
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    (directory / "hosts.yml").write_text(yaml.safe_dump({"control_planes": {"hosts": {"cp1": {**HOST, **variables}}}}))
    (directory / "own.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    done = run_in(directory, "ansible-playbook", "-i", "hosts.yml", playbook, option)
    return done.returncode, done.stdout + done.stderr


def test_a_secret_is_registered_and_not_printed(tmp_path):
    status, output = run(tmp_path, "own.yml")
    assert status == 0 and "hunter2" not in output, output


@pytest.mark.parametrize(
    ("change", "playbook"),
    [
        ("no context", "quorum.kubeadm.snapshot"),
        ("ignored context", "own.yml"),
        ("ignored key", "own.yml"),
        ("no variables and vault", "quorum.kubeadm.adopt"),
    ],
)
def test_a_changed_ansible_is_refused_before_anything_is_sent(tmp_path, monkeypatch, change, playbook):
    old, new, reason = CHANGES[change]
    for path in shutil.copytree(Path(ansible.__path__[0]), tmp_path / "changed/ansible").rglob("*.py"):
        text, count = re.subn(old, new, path.read_text(encoding="utf-8"))
        if count:
            path.write_text(text, encoding="utf-8")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "changed"))
    status, output = run(tmp_path, playbook)
    assert "hunter2" not in output and not (tmp_path / "sent").exists()
    assert status and reason in output and secrecy.ADVICE in output, output


@pytest.mark.parametrize(("version", "trials"), [(f"{secrecy.TESTED}.9", 0), ("2.100.0b1", 1)])
def test_without_verbosity_only_a_newer_version_is_tried_and_only_once(tmp_path, monkeypatch, version, trials):
    tried = []
    monkeypatch.setattr(secrecy, "__version__", version)
    monkeypatch.setattr(secrecy, "_trial", lambda directory: tried.append(directory) or "leaks")
    monkeypatch.setattr("ansible.constants.DEFAULT_LOCAL_TMP", str(tmp_path))
    assert [len(secrecy.problems()), len(secrecy.problems()), len(tried)] == [trials] * 3


def test_the_version_that_counts_as_tested_is():
    assert secrecy.__version__.startswith(f"{secrecy.TESTED}.")


def test_only_guarded_code_hides_secrets():
    files = {path.name for path in ROOT.glob("plugins/**/*.py") if re.search(rb"_ansible_no_log|_play_context", path.read_bytes())}
    assert files == {"host_action.py", "secret_modules.py", "secrecy.py"}


def test_the_required_interfaces_exist_until_an_argument_changes(monkeypatch):
    assert interfaces.problems(DataLoader()) == []
    monkeypatch.setattr("ansible.inventory.manager.InventoryManager", lambda loader: None)
    assert "InventoryManager" in str(*interfaces.problems(DataLoader()))


def test_the_vault_passwords_of_the_run():
    loader = DataLoader()
    assert not vault.has_identity(loader)
    loader.set_vault_secrets([("ops", VaultSecret(b"password"))])
    encrypted = vault.encrypt(loader, b"hunter2")
    assert encrypted.startswith(b"$ANSIBLE_VAULT;1.2;AES256;ops\n") and vault.decrypt(loader, encrypted) == b"hunter2"


@pytest.mark.needs("root")
def test_transfers_diff_mode_templates_and_the_count_of_tasks(tmp_path, monkeypatch):
    monkeypatch.setenv("ANSIBLE_CALLBACKS_ENABLED", "quorum.kubeadm.phases")
    monkeypatch.setenv("QUORUM_PHASES_FILE", "phases.json")
    (tmp_path / "library").mkdir()
    (tmp_path / "library/in_diff_mode.py").write_text(IN_DIFF_MODE)
    (tmp_path / "name.j2").write_text("{{ playbook_dir }}/copy")
    (tmp_path / "program").write_text("code")
    (tmp_path / "SHA256SUMS").write_text(f"{hashlib.sha256(b'code').hexdigest()}  program\n")
    (tmp_path / "python").symlink_to(sys.executable)
    file = {"src": "program", "dest": "{{ lookup('quorum.kubeadm._role_template', 'name.j2') }}"}
    tasks = [{"quorum.kubeadm.bundle_files": {"path": str(tmp_path), "files": [file]}}, {"in_diff_mode": {}}]
    status, output = run(tmp_path, "own.yml", tasks, "--diff", ansible_connection="local", ansible_python_interpreter="./python")
    assert status == 0 and (tmp_path / "copy").read_text() == "code", output
    assert [(phase["tasks"], phase["changed"]) for phase in json.loads((tmp_path / "phases.json").read_text())] == [(2, 1)]


def test_forks_are_prepared_without_ansibles_codecs(monkeypatch):
    loaded = []
    monkeypatch.delattr("ansible.module_utils.common.json.get_module_encoder")
    monkeypatch.setattr("os.register_at_fork", lambda **_hooks: None)
    monkeypatch.setattr(forks, "read_inputs", loaded.append)
    forks.prepare.__wrapped__()
    assert loaded
