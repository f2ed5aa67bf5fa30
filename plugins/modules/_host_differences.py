#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what task files would change on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_differences
short_description: Internal. Find what a task file would change on a host
author: Quorum contributors (@quorum)
description:
  - Evaluates a task file and the roles that it includes on the controller, and compares the host with the arguments of their modules, in one round trip.
  - A task that it cannot predict counts as a difference, so a host without differences does not need these tasks.
options:
  file:
    description: The task file, relative to the file of this task.
    type: path
    required: true
  expected_variable:
    description: The variable with the result of C(_plan:expectations) for the same file. A worker that it covers needs no evaluation.
    type: str
  _calls:
    description: Set by the action plugin.
    type: list
    elements: dict
"""

EXAMPLES = r"""
# See playbooks/tasks/site/comparison.yml.
"""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drift.kubeadm_files import answer_for
from ansible_collections.quorum.kubeadm.plugins.module_utils._drift.predictions import PREDICTIONS, Warn, predict
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule


def answer(call: dict[str, Any], warn: Warn) -> dict[str, Any]:
    """Return the part of the result for one task."""
    try:
        if call["module"] in PREDICTIONS:
            return {"differences": predict(call["module"], call["arguments"], warn)}
        return {"differences": [], "kubeadm_files": {"changed": False, **answer_for(call["arguments"])}}
    except Exception:  # pylint: disable=broad-except  # the task itself then runs, and reports the error
        return {"differences": [f'run "{call["task"]}"']}


def main() -> None:
    """Entry point."""
    options = {"file": {"type": "path", "required": True}, "expected_variable": {"type": "str"}, "_calls": {"type": "list", "elements": "dict"}}
    module = SilentModule(argument_spec=options, supports_check_mode=True)
    if module.params["_calls"] is None:
        module.fail_json(msg="_host_differences works through its action plugin; call it by its full name as a task.")
    warnings: list[str] = []
    with ThreadPoolExecutor() as pool:
        parts = list(pool.map(lambda call: answer(call, warnings.append), module.params["_calls"]))
    for warning in warnings:
        module.warn(warning)
    result = {key: value for part in parts for key, value in part.items()}
    result["differences"] = list(dict.fromkeys(text for part in parts for text in part["differences"]))
    # The arguments contain secrets.
    module.exit_json(changed=False, invocation={}, **result)


if __name__ == "__main__":
    main()
