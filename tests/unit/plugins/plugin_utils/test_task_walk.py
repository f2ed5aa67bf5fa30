# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Task files are evaluated as Ansible would run them, and what is not understood is never left out."""

from __future__ import annotations

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import task_walk
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.task_walk import Scope, TaskWalk, Unpredictable


@pytest.fixture(name="walk")
def walk_files(tmp_path, monkeypatch):
    monkeypatch.setattr(task_walk, "ROLES", tmp_path / "roles")

    def walk(tasks, files=None, variables=None, extra=None):
        for name, content in {"main.yml": tasks, **(files or {})}.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(yaml.safe_dump(content))
        calls, loader = [], DataLoader()
        scope = Scope(tmp_path, variables or {}, extra=extra or {})
        TaskWalk(loader, Templar(loader=loader), lambda call: calls.append(call) or {"answer": 42}).file("main.yml", scope)
        return [call.arguments for call in calls]

    return walk


def write(value, **keywords):
    return {"name": "Write", "some.module": {"value": value}, **keywords}


def test_conditions_and_registered_results(walk):
    tasks = [
        write(1, when=["true", "false"], register="first"),
        write(2, when="first.skipped", register="second"),
        {"name": "Both", "when": "not ansible_check_mode", "vars": {"more": 1}, "block": [write("{{ second.answer + more }}")]},
        write(4, loop="{{ [] }}"),
        write("{{ more | default(omit) }}"),
    ]
    assert walk(tasks, variables={"ansible_check_mode": True}) == [{"value": 2}, {"value": 43}, {}]


def test_includes_are_relative_to_their_file(walk):
    files = {"sub/a.yml": [{"name": "B", "ansible.builtin.import_tasks": "b.yml"}], "sub/b.yml": [write("b")]}
    assert walk([{"name": "A", "ansible.builtin.include_tasks": {"file": "sub/{{ 'a' }}.yml"}}], files) == [{"value": "b"}]


def test_precedence_of_variables(walk):
    levels = ["default", "inventory", "role", "parameter", "extra"]
    given = {level: {f"r_{name}": level for name in levels[number:]} for number, level in enumerate(levels)}
    files = {
        "roles/r/defaults/main.yml": given["default"],
        "roles/r/vars/main.yml": given["role"],
        "roles/r/tasks/other.yml": [write([f"{{{{ r_{level} }}}}" for level in levels])],
    }
    role = {"name": "R", "ansible.builtin.include_role": {"name": "quorum.kubeadm.r", "tasks_from": "other"}, "vars": given["parameter"]}
    assert walk([role], files, given["inventory"], given["extra"]) == [{"value": levels}]


def test_a_variable_of_a_role_may_be_undefined_until_it_is_used(walk):
    files = {"roles/r/defaults/main.yml": {"r_password": "default"}, "roles/r/tasks/main.yml": [write("{{ r_password }}", when="r_uses")]}
    role = {"name": "R", "ansible.builtin.import_role": {"name": "quorum.kubeadm.r"}, "vars": {"r_password": "{{ not_set }}"}}
    assert walk([role], files, {"r_uses": False}) == []
    with pytest.raises(Unpredictable):
        walk([role], files, {"r_uses": True})


@pytest.mark.parametrize(
    "task",
    [
        write(1, delegate_to="other"),
        write(1, loop=[1]),
        write("{{ undefined }}"),
        {"name": "Write", "ansible.builtin.assert": {"that": "1 == 2"}},
        {"name": "Write", "block": [], "always": []},
        {"name": "Write", "ansible.builtin.include_tasks": "missing.yml"},
    ],
)
def test_what_is_not_understood(walk, task):
    with pytest.raises(Unpredictable, match=r"^Write$"):
        walk([task])
    assert walk([{**task, "when": "false"}]) == []
