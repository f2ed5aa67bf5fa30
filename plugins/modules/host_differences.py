#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what task files would change on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_differences
short_description: Find what a task file would change on a host
version_added: 0.7.0
author: Quorum contributors (@quorum)
description:
  - Evaluates a task file and the roles that it includes on the controller, and compares the host with the arguments of their modules, in one round trip.
  - A task that it cannot predict counts as a difference, so a host without differences does not need these tasks.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  file:
    description: The task file, relative to the file of this task.
    type: path
    required: true
  expected_variable:
    description: The variable with the result of M(quorum.kubeadm.worker_expectations) for the same file. A worker that it covers needs no evaluation.
    type: str
    version_added: 0.10.0
  _calls:
    description: Set by the action plugin.
    type: list
    elements: dict
seealso:
  - module: quorum.kubeadm.cluster_scope
"""

EXAMPLES = r"""
- name: Compare the hosts with the plan
  quorum.kubeadm.host_differences:
    file: tasks/site/compared.yml
  register: __site_compared
"""

RETURN = r"""
differences:
  description: What the tasks would do. Incomplete after a task that cannot be predicted.
  returned: success
  type: list
  elements: str
  sample: [rewrite /etc/containerd/config.toml, hold kubelet]
kubeadm_files:
  description: The result of M(quorum.kubeadm.kubeadm_files). Its keys are also returned at the top level.
  returned: if the task file calls that module
  type: dict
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
        module.fail_json(msg="host_differences works through its action plugin; call it by its full name as a task.")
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
