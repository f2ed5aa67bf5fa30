# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and check the task file of a hook."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT, SMALLER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess

# The short names that the plays of rolling procedures read. A registered variable or a fact would take their place for the rest of the run.
RESERVED = frozenset(
    "away change changes components cordoned downtime everybody failed files found leaving left living next node own parts plan planned preserved probed "
    "problems procedure round serving stage step todo visit walk work works".split()
)


def places(path: str, directories: Sequence[str]) -> list[str]:
    """Where a path may be, in the order of precedence."""
    return list(dict.fromkeys(os.path.abspath(os.path.join(directory, path)) for directory in directories))


def _assigned(tasks: Any) -> Iterator[str]:
    for task in tasks if isinstance(tasks, list) else ():
        for key, value in task.items() if isinstance(task, dict) else ():
            if key == "register":
                yield str(value)
            elif key in ("set_fact", "ansible.builtin.set_fact"):
                yield from value if isinstance(value, dict) else (pair.partition("=")[0] for pair in str(value).split() if "=" in pair)
            elif key in ("block", "rescue", "always"):
                yield from _assigned(value)


def hook_faults(path: str, read: Callable[[str], str]) -> Iterator[Fault]:
    """What is wrong with a file that exists. Ansible judges the tasks themselves, in tasks/maintenance/rules.yml."""
    text = read(path)
    if found := yaml_excess(text, INPUT):
        yield f"{path} {found.wrong}", SMALLER
        return
    try:
        # This loader takes any tag, such as !vault and !unsafe.
        tasks = yaml.load(text, Loader=yaml.BaseLoader)
    except yaml.YAMLError as error:
        mark = getattr(error, "problem_mark", None)
        yield f"{path} is not valid YAML", f"correct line {mark.line + 1}" if mark else "write a list of tasks"
        return
    if not tasks:
        yield f"{path} is empty, or cannot be read or decrypted", "write a list of tasks into a readable file, or leave the input out"
    elif not (isinstance(tasks, list) and all(isinstance(task, dict) for task in tasks)):
        yield f"{path} is not a list of tasks", "write it like a role's tasks/main.yml; to run a script, use the module ansible.builtin.script there"
    elif any(key == "hosts" or key.endswith("import_playbook") for task in tasks for key in task):
        yield f"{path} is a playbook", "keep only the list below tasks:"
    elif taken := sorted(RESERVED.intersection(_assigned(tasks))):
        yield f"{path} sets {listed(taken)}, which the procedure itself uses", f"choose another name, such as my_{taken[0]}"
