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

from ansible.errors import AnsibleError, AnsibleValueOmittedError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import is_empty_loop

ROLES = Path(__file__).resolve().parents[3] / "roles"
KEYWORDS = frozenset({"name", "when", "vars", "register", "loop", "check_mode", "changed_when", "run_once", "no_log", "throttle"})
INCLUDES = ("ansible.builtin.include_tasks", "ansible.builtin.include_role")
ROLE_OPTIONS = frozenset({"name", "tasks_from", "rolespec_validate"})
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
    """Where a task stands, and its variables."""

    directory: Path
    variables: Task
    parameters: Task = {}
    """The `vars` of the includes around the task."""
    extra: Task = {}
    local: Task = {}
    """The `vars` of the task, and of its role and the blocks and imports around it."""
    defaults: Task = {}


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
            own = task.get("vars", {})
            is_include = any(action in task for action in INCLUDES)
            inner = scope._replace(parameters={**scope.parameters, **own}) if is_include else scope._replace(local={**scope.local, **own})
            try:
                result = self._task(task, inner)
            except AnsibleError as error:
                raise Unpredictable(task["name"]) from error
            if "register" in task:
                self._registered[task["register"]] = result

    def _templar_of(self, scope: Scope) -> Templar:
        """In Ansible's order of precedence. The question is what a real run would do, also in check mode."""
        variables = {**scope.defaults, **scope.variables, **scope.local, **self._registered, **scope.parameters, **scope.extra, "ansible_check_mode": False}
        return self._templar.copy_with_new_env(available_variables=variables)

    def _task(self, task: Task, scope: Scope) -> Task:
        templar = self._templar_of(scope)
        if not _holds(task.get("when", []), templar):
            self._skip(task, scope.directory)
            return SKIPPED
        if "loop" in task and not templar.template(task["loop"]):
            return {**SKIPPED, "results": []}
        action, *others = (key for key in task if key not in KEYWORDS)
        if others or "loop" in task or task.get("changed_when", False) is not False:
            raise Unpredictable(task["name"])
        self._check_precedence(task.get("vars", {}), scope, templar)
        given, builtin = task[action], action.removeprefix("ansible.builtin.")
        if builtin == "block":
            self._tasks(given, scope)
        elif builtin in ("include_tasks", "import_tasks"):
            self.file(templar.template(_file_of(given)), scope)
        elif builtin in ("include_role", "import_role"):
            if not set(given) <= ROLE_OPTIONS:
                raise Unpredictable(task["name"])
            self._role(given["name"], templar.template(given.get("tasks_from", "main")), scope)
        elif builtin == "assert":
            if not _holds(given["that"], templar):
                raise Unpredictable(task["name"])
        elif builtin != "debug":
            return self._call(Call(str(task["name"]), str(action), plain(templar.template(given or {})), task.get("changed_when") is False))
        # Ansible evaluates this condition again for each task within, when earlier ones have registered their results.
        if builtin in ("block", "import_tasks", "import_role") and "when" in task and not _holds(task["when"], self._templar_of(scope)):
            raise Unpredictable(task["name"])
        return {"changed": False}

    def _skip(self, task: Task, directory: Path) -> None:
        """The tasks of a skipped block or imported file register that, unlike those of an include."""
        tasks = task.get("block", [])
        if imported := task.get("ansible.builtin.import_tasks"):
            path = directory / _file_of(imported)
            tasks, directory = self._load(path), path.parent
        for inner in tasks:
            self._skip(inner, directory)
            if "register" in inner:
                self._registered[inner["register"]] = SKIPPED

    def _check_precedence(self, names: Iterable[str], scope: Scope, templar: Templar) -> None:
        """`vars` override a host's variable from the inventory, but not one from set_fact, and Ansible does not say which it is."""
        for name in names:
            if name in scope.variables and not any(name in above for above in (self._registered, scope.parameters, scope.extra)):
                if resolved(scope.variables, [name], templar.template) != resolved(scope.local, [name], templar.template):
                    raise AnsibleError(f"the host has a variable {name}, which this task sets to another value")

    def _role(self, name: str, tasks_from: str, scope: Scope) -> None:
        """A role gets only the variables with its prefix, as values: Ansible would evaluate their templates again at each use."""
        role = ROLES / name.removeprefix("quorum.kubeadm.")
        defaults, own = self._variables_of(role / "defaults/main.yml"), self._variables_of(role / "vars/main.yml")
        # Lookups find templates and files by the search path.
        magic = {"role_path": str(role), "ansible_search_path": [str(role)], "inventory_hostname": scope.variables.get("inventory_hostname")}
        # The names in `own` are private, so no set_fact is expected to override them.
        templar = self._templar_of(scope._replace(defaults={**scope.defaults, **defaults}, local={**own, **scope.local}, extra={**scope.extra, **magic}))

        def values(variables: Task) -> Task:
            prefixed = ((key, value) for key, value in variables.items() if key.lstrip("_").startswith(f"{role.name}_"))
            return {key: _value(value, templar) for key, value in prefixed if not is_empty_loop(value)}

        extra, local = {**values(scope.extra), **magic}, {**own, **values(scope.local)}
        self.file(f"{tasks_from}.yml", Scope(role / "tasks", values(scope.variables), values(scope.parameters), extra, local, defaults))


def _holds(conditions: Any, templar: Templar) -> bool:
    return all(map(templar.evaluate_conditional, conditions if isinstance(conditions, list) else [conditions]))


def _file_of(arguments: Any) -> Any:
    if isinstance(arguments, Mapping) and set(arguments) != {"file"}:
        raise AnsibleError("only the option file is understood")
    return arguments["file"] if isinstance(arguments, Mapping) else arguments


def _value(template: Any, templar: Templar) -> Any:
    """A variable without a value stays a template, because that matters only where it is used."""
    try:
        return plain(templar.template(template))
    except AnsibleValueOmittedError:
        return trust_as_template("{{ omit }}")
    except AnsibleError:
        return trust_as_template("{{ undef() }}")
