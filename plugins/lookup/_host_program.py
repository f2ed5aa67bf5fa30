# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402
"""The files of a program that runs on a host without Ansible."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _host_program
short_description: Internal. List the files of one of the collection's services
author: Quorum contributors (@quorum)
description:
  - Returns an executable that calls C(main) of a Python module in the collection's C(module_utils), and the modules that it imports. So services share
    their code with Ansible modules.
  - For a script of a role, returns only the modules that it imports.
  - For the collection's own roles.
options:
  _terms:
    description:
      - The dotted name of the module below C(module_utils), and the path of the executable, which needs a directory of its own.
      - Or the path of a script on the controller, which ends in C(.py), and the directory on the host from which it imports.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
# See roles/etcd_snapshots/tasks/scheduled.yml.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path, PurePosixPath
from typing import Any

from ansible.plugins.lookup import LookupBase

PACKAGE = "ansible_collections.quorum.kubeadm.plugins.module_utils."
SOURCES = Path(__file__).resolve().parents[1] / "module_utils"
# Parsing whole modules would cost about a second in each run.
IMPORTS = re.compile(rf"^from {re.escape(PACKAGE)}\S+ import (?:\([^)]*\)|.*)", re.MULTILINE)
# -S: nothing that is installed on the host takes the place of these modules.
EXECUTABLE = "#!/usr/bin/python3 -BS\nimport sys\n\nfrom {module} import main\n\nmain(*sys.argv[1:])\n"


def _file(module: str) -> str:
    return f"{module.replace('.', '/')}.py"


def _imported(source: str) -> Iterator[str]:
    for statement in ast.parse("\n".join(IMPORTS.findall(source))).body:
        if isinstance(statement, ast.ImportFrom):
            name = str(statement.module).removeprefix(PACKAGE)
            yield from [name] if (SOURCES / _file(name)).exists() else (f"{name}.{alias.name}" for alias in statement.names)


def _module_files(unread: set[str], directory: PurePosixPath) -> list[dict[str, str]]:
    sources: dict[str, str] = {}
    while unread:
        name = unread.pop()
        sources[name] = (SOURCES / _file(name)).read_text(encoding="utf-8")
        unread |= set(_imported(sources[name])) - set(sources)
    return [{"path": str(directory / _file(PACKAGE + name)), "content": sources[name]} for name in sorted(sources)]


def script_modules(script: str, directory: str) -> list[dict[str, str]]:
    return _module_files(set(_imported(Path(script).read_text(encoding="utf-8"))), PurePosixPath(directory))


def program_files(module: str, executable: str) -> list[dict[str, str]]:
    files = _module_files({module}, PurePosixPath(executable).parent)
    return [*files, {"path": executable, "content": EXECUTABLE.format(module=PACKAGE + module), "mode": "0755"}]


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[dict[str, str]]:
        return script_modules(*terms) if terms[0].endswith(".py") else program_files(*terms)
