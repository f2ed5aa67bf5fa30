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

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Untemplated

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
    """Where a task stands, and its variables, in Ansible's order of precedence."""

    directory: Path
    variables: Task
    parameters: Task = {}
    """The `vars` of the task, and of the blocks and includes around it."""
    extra: Task = {}


class TaskWalk:
    """Follows conditions, includes and roles. `call` returns what a task registers, or raises Unpredictable."""

    def __init__(self, loader: DataLoader, templar: Templar, call: Callable[[Call], Task]) -> None:
        self._loader, self._templar, self._call = loader, templar, call
        self._registered: dict[str, Task] = {}

    def file(self, name: str, scope: Scope) -> None:
        """Evaluate the tasks of a file."""
        path = scope.directory / name
        self._tasks(self._load(path), scope._replace(directory=path.parent))

    def _load(self, path: Path) -> Any:
        return self._loader.load_from_file(str(path), unsafe=True, trusted_as_template=True)

    def _variables_of(self, path: Path) -> Task:
        return self._load(path) if path.exists() else {}

    def _tasks(self, tasks: Iterable[Task], scope: Scope) -> None:
        for task in tasks:
            try:
                result = self._task(task, scope._replace(parameters={**scope.parameters, **task.get("vars", {})}))
            except AnsibleError as error:
                raise Unpredictable(task["name"]) from error
            if "register" in task:
                self._registered[task["register"]] = result

    def _task(self, task: Task, scope: Scope) -> Task:
        # The question is what a real run would do, also in check mode.
        variables = {**scope.variables, **self._registered, **scope.parameters, **scope.extra, "ansible_check_mode": False}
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
            self.file(templar.template(given["file"] if isinstance(given, Mapping) else given), scope)
        elif builtin in ("include_role", "import_role") and "apply" not in given:
            self._role(given["name"], templar.template(given.get("tasks_from", "main")), scope, templar)
        elif builtin == "assert":
            if not holds(given["that"]):
                raise Unpredictable(task["name"])
        elif builtin != "debug":
            return self._call(Call(str(task["name"]), str(action), plain(templar.template(given or {})), task.get("changed_when") is False))
        return {"changed": False}

    def _role(self, name: str, tasks_from: str, scope: Scope, templar: Templar) -> None:
        """A role gets only the variables with its prefix, as values: Ansible would evaluate their templates again at each use."""
        role = ROLES / name.removeprefix("quorum.kubeadm.")
        defaults, own = self._variables_of(role / "defaults/main.yml"), self._variables_of(role / "vars/main.yml")
        outside = templar.available_variables
        given = resolved(outside, (key for key in outside if key.lstrip("_").startswith(f"{role.name}_")), templar.template)
        variables = {**defaults, **given, **own, **{key: value for key, value in given.items() if key in scope.parameters or key in scope.extra}}
        # Lookups find templates and files by the search path.
        variables |= {"role_path": str(role), "ansible_search_path": [str(role)], "inventory_hostname": outside.get("inventory_hostname")}
        self.file(f"{tasks_from}.yml", Scope(role / "tasks", {key: value for key, value in variables.items() if not isinstance(value, Untemplated)}))
