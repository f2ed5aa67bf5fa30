# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inject a temporary fault on a host.

Injects one fault and reverts it after `hold` seconds, even if the controller or its connection is lost. The process that does so runs in the systemd scope
`quorum-drill-fault.scope`. `systemctl stop 'quorum-drill-*'` reverts the fault at once.
The module sends no requests until it returns, so it does not affect the measurement.
With `break_command`, it runs that command and later `mend_command` instead of the built-in fault. In that case, run it on the controller.
"""

from __future__ import annotations

import shutil
import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_guard
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import SEARCH_PATH
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import Background
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS, Means, Recipe, command_recipe, own_means

# What mends may wait for a machine to start.
MENDING = 180.0


def packet_filter() -> str:
    """The packet filter that this host has."""
    return next((program for program in ("nft", "iptables") if shutil.which(program, path=SEARCH_PATH)), "tc")


def end_early(guard: Background, hold: float) -> None:
    """Revert a fault that has lasted so long. A command that shuts a machine down may still be running."""
    for one in guard.wait(MENDING, lambda found: any(one[0] == "broken" for one in found)):
        if one[0] == "broken":
            time.sleep(max(0.0, min(hold, one[1] + hold - time.time())))
    guard.end(MENDING)


def main(module: AnsibleModule) -> None:
    """Break, wait, or mend."""
    options = module.params
    if not (0 <= options["lead"] <= 60 and 0 <= options["hold"] <= 600 and 0 <= options["quiet"] <= 60):
        module.fail_json(msg="lead and quiet must be 0 to 60 seconds, hold 0 to 600")
    guard = Background("fault", Path(options["directory"]))
    seconds = options["lead"] + options["hold"] + MENDING
    changed = False
    with failing(module):
        if options["state"] == "present":
            recipe: Recipe
            if options["break_command"]:
                recipe = command_recipe(options["break_command"], options["mend_command"])
            else:
                recipe = own_means(options["fault"], Means(options["interface"], packet_filter()))
            job = {"breaks": recipe.breaks, "mends": recipe.mends, "lead": options["lead"], "hold": options["hold"]}
            guard.start(drill_guard, job, seconds)
            wanted = "started" if options["returns_first"] else "mended"
            records = guard.wait_started(seconds, lambda found: any(one[0] == wanted for one in found))
            changed = True
        elif options["state"] == "ended":
            if options["early"]:
                end_early(guard, options["hold"])
            records = guard.wait(seconds, lambda found: any(one[0] == "mended" for one in found))
        else:
            changed = bool(guard.ids())
            guard.end(MENDING)
            records = guard.records()
            guard.forget()
    if not (options["state"] == "present" and options["returns_first"]):
        time.sleep(options["quiet"])
    problems = [one[2] for one in records if one[0] == "problem"]
    if problems and options["state"] != "absent":
        module.fail_json(msg=f"{options['fault'] or 'the fault'}: {'; '.join(problems)}", events=records)
    module.exit_json(changed=changed, events=[one for one in records if one[0] != "problem"], problems=problems)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["present", "ended", "absent"], "default": "present"},
        "fault": {"type": "str", "choices": list(FAULTS)},
        "interface": {"type": "str", "default": "eth0"},
        "break_command": {"type": "list", "elements": "str", "default": []},
        "mend_command": {"type": "list", "elements": "str", "default": []},
        "lead": {"type": "float", "default": 1},
        "hold": {"type": "float", "default": 6},
        "quiet": {"type": "float", "default": 0},
        "returns_first": {"type": "bool", "default": False},
        "early": {"type": "bool", "default": False},
        "directory": {"type": "path", "default": "/run/quorum-drill"},
    },
    required_if=[("state", "present", ("fault",))],
    supports_check_mode=False,
)
