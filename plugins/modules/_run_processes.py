#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until nothing of a run that died is at work on this host any more.

It kills nothing. Processes that do not exit in time are reported with their IDs.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _run_processes
short_description: Internal. Wait for the processes of an interrupted run to exit
author: Quorum contributors (@quorum)
description: >-
  Processes on a host keep running when the controller or its connection is lost. The plays of a procedure set the environment variable C(QUORUM_KUBEADM_RUN) to
  the name of their run. This module waits until no process has that value.
options:
  run:
    description: The name of the run.
    type: str
    required: true
  timeout:
    description: Seconds to wait. Every module of this collection has a bound of its own, so waiting helps.
    type: float
    default: 600
"""

EXAMPLES = r"""
# See playbooks/begin.yml.
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts

PAUSE = 0.5


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"run": {"type": "str", "required": True}, "timeout": {"type": "float", "default": 600}},
        supports_check_mode=True,
    )
    given: dict[str, Any] = module.params
    waited_for: dict[str, None] = {}
    for _attempt in attempts(Deadline(given["timeout"]), PAUSE):
        found = processes(given["run"])
        if not found:
            module.exit_json(changed=False, waited_for=list(waited_for))
        waited_for.update(dict.fromkeys(found))
    module.fail_json(
        msg=f"after {given['timeout']:g} s processes of the interrupted run are still running here: {', '.join(found)}. "
        "Wait for that or stop it, and run again"
    )


if __name__ == "__main__":
    main()
