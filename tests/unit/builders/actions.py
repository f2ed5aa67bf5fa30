# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of actions."""

from __future__ import annotations

from types import ModuleType
from typing import Any
from unittest.mock import MagicMock

from ansible.template import Templar


def run_action(
    plugin: ModuleType, arguments: dict[str, Any], task_vars: dict[str, Any] | None = None, check_mode: bool = False, **stubs: Any
) -> dict[str, Any]:
    """Run an action with a task's arguments, and return what it registers; `stubs` take the place of methods that need a connection."""
    task = MagicMock(args=arguments, async_val=0, action=plugin.__name__, check_mode=check_mode, diff=False, environment=[])
    connection = MagicMock()
    connection._shell.tmpdir = None
    connection._shell.join_path = lambda *parts: "/".join(part.strip("/") if number else part.rstrip("/") for number, part in enumerate(parts))
    action = plugin.ActionModule(task, connection, MagicMock(), MagicMock(path_dwim=lambda path: path), Templar(loader=None), MagicMock())
    for name, stub in stubs.items():
        setattr(action, name, stub)
    result: dict[str, Any] = action.run(task_vars=task_vars or {})
    return result
