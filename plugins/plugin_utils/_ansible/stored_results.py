# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read registered results as Ansible stores them. They contain no templates, and templating would copy them whole."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def stored(hostvars: Mapping[str, Any], host: str, name: str) -> Any:
    """The result that a host has registered under a name, or None. It must not be modified."""
    value = getattr(hostvars, "raw_get", hostvars.__getitem__)(host).get(name)
    # An inventory may define the name as a template.
    return hostvars[host][name] if isinstance(value, str) else value


def stored_once(hostvars: Mapping[str, Any], name: str) -> Any:
    """The result of a task with run_once; empty if no host has it."""
    return next(filter(None, (stored(hostvars, host, name) for host in hostvars)), {})


def progress_of(hostvars: Mapping[str, Any]) -> Mapping[str, Any]:
    """The fields of `_maintenance.gates.progress.Progress`; empty in a run without gates, hooks and stops."""
    return (stored(hostvars, "localhost", "__progress") if "localhost" in hostvars else None) or {}


def apply_state(hostvars: Mapping[str, Any]) -> Mapping[str, Any]:
    """What playbooks/tasks/apply/stage.yml has recorded; empty outside of `apply`."""
    return (stored(hostvars, "localhost", "__apply") if "localhost" in hostvars else None) or {}


def is_skipped(hostvars: Mapping[str, Any]) -> bool:
    """Whether `apply` is in a stage that is not due. Ansible cannot skip an imported playbook, so its plays get no hosts."""
    state = apply_state(hostvars)
    return bool(state) and state["stage"] not in (*state["checks"], *state.get("work", ()))


def is_empty_loop(value: object) -> bool:
    """Whether a value is the result of a loop without items, as an earlier playbook of the run leaves it. Ansible warns when that is copied."""
    return isinstance(value, Mapping) and "skipped_reason" in value
