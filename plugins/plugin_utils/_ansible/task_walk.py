# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate task files for one host without running them: which modules they call, and with which arguments.

Only what the collection's own files use is understood. Anything else raises Unpredictable, so a task is never left out unnoticed.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain

ROLES = Path(__file__).resolve().parents[3] / "roles"
KEYWORDS = frozenset({"name", "when", "vars", "register", "loop", "check_mode", "changed_when", "run_once"})
SKIPPED = {"changed": False, "skipped": True}
Task = Mapping[str, Any]


class Unpredictable(Exception):
    """A task would run whose effect is not known. The message is its name."""


class Call(NamedTuple):
    """A task that runs a module."""

    task: str
    module: str
    arguments: dict[str, Any]
    reads_only: bool
    """Whether the task declares that it never changes anything."""


class Scope(NamedTuple):
    """Where a task stands, and the variables that it has from there."""

    directory: Path
    defaults: Mapping[str, Any] = {}
    role_variables: Mapping[str, Any] = {}
    parameters: Mapping[str, Any] = {}


class TaskWalk:
    """Follows conditions, includes and roles. `call` returns what a task registers, or raises Unpredictable."""

    def __init__(self, loader: DataLoader, templar: Templar, variables: Task, extra_variables: Task, call: Callable[[Call], Task]) -> None:
        self._loader, self._templar, self._call = loader, templar, call
        # The question is what a real run would do, also in check mode.
        self._variables, self._extra = variables, {**extra_variables, "ansible_check_mode": False}
        self._registered: dict[str, Task] = {}

    def file(self, path: Path, scope: Scope | None = None) -> None:
        """Evaluate the tasks of a file."""
        self._tasks(self._load(path), (scope or Scope(path))._replace(directory=path.parent))

    def _load(self, path: Path) -> Any:
        return self._loader.load_from_file(str(path), unsafe=True, trusted_as_template=True)

    def _tasks(self, tasks: Iterable[Task], scope: Scope) -> None:
        for task in tasks:
            try:
                result = self._task(task, scope._replace(parameters={**scope.parameters, **task.get("vars", {})}))
            except AnsibleError as error:
                raise Unpredictable(task["name"]) from error
            if "register" in task:
                self._registered[task["register"]] = result

    def _task(self, task: Task, scope: Scope) -> Task:
        # In Ansible's order of precedence.
        variables = {**scope.defaults, **self._variables, **scope.role_variables, **self._registered, **scope.parameters, **self._extra}
        templar = self._templar.copy_with_new_env(available_variables=variables)

        def holds(conditions: Any) -> bool:
            return all(map(templar.evaluate_conditional, conditions if isinstance(conditions, list) else [conditions]))

        if not holds(task.get("when", [])) or ("loop" in task and not templar.template(task["loop"])):
            return SKIPPED
        action, *others = (key for key in task if key not in KEYWORDS)
        if others or "loop" in task:
            raise Unpredictable(task["name"])
        given, builtin = task[action], action.removeprefix("ansible.builtin.")
        if builtin == "block":
            self._tasks(given, scope)
        elif builtin in ("include_tasks", "import_tasks"):
            self.file(scope.directory / templar.template(given["file"] if isinstance(given, Mapping) else given), scope)
        elif builtin in ("include_role", "import_role") and "apply" not in given:
            self._role(given["name"], templar.template(given.get("tasks_from", "main")), scope)
        elif builtin == "assert":
            if not holds(given["that"]):
                raise Unpredictable(task["name"])
        elif builtin != "debug":
            return self._call(Call(str(task["name"]), str(action), plain(templar.template(given or {})), task.get("changed_when") is False))
        return {"changed": False}

    def _role(self, name: str, tasks_from: str, scope: Scope) -> None:
        role = ROLES / name.removeprefix("quorum.kubeadm.")
        defaults, own = (self._load(path) if path.exists() else {} for path in (role / "defaults/main.yml", role / "vars/main.yml"))
        # Lookups find templates and files by the search path.
        own = {**scope.role_variables, **own, "role_path": str(role), "ansible_search_path": [str(role)]}
        self.file(role / "tasks" / f"{tasks_from}.yml", scope._replace(defaults={**scope.defaults, **defaults}, role_variables=own))
