# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record when keepalived cannot run during a drill.

Samples the kernel's scheduling counters in the background, so that the report can say why the virtual IP moved.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_stalls
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import Background

PATIENCE = 30.0
UNITS = ("keepalived", "quorum-proxy-state")
# The child process that sends the advertisements.
PID_FILE = Path("/run/vrrp.pid")


def logged(since: float) -> list[list[Any]]:
    shown = run(["journalctl", "--quiet", "--output=json", f"--since=@{int(since)}", *(f"--unit={unit}.service" for unit in UNITS)], timeout=PATIENCE)
    return [["logged", int(one["__REALTIME_TIMESTAMP"]) / 1e6, str(one.get("MESSAGE"))] for one in map(json.loads, shown.stdout.splitlines())]


def main(module: AnsibleModule) -> None:
    """Start it, or end it."""
    sampler, seconds = Background("stalls", Path(module.params["directory"])), module.params["seconds"]
    try:
        # Also one that an interrupted drill has left.
        sampler.end(PATIENCE)
        records = sampler.records()
        sampler.forget()
        if module.params["state"] == "absent":
            module.exit_json(changed=bool(records), records=records + logged(records[0][1]) if records else [])
        process = int(PID_FILE.read_bytes())
        drill_stalls.sample(process)
        sampler.start(drill_stalls, {"process": process, "seconds": seconds}, seconds)
        if not sampler.wait_started(PATIENCE, bool):
            raise Refused(sampler.words())
    except (Refused, OSError, ValueError) as error:
        # No verdict depends on it.
        module.warn(f"keepalived's stalls cannot be measured, so the report will not explain a move of the virtual IP: {error}")
        module.exit_json(changed=False, records=[])
    module.exit_json(changed=True)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        "seconds": {"type": "float", "default": 600},
        "directory": {"type": "path", "default": "/run/quorum-drill"},
    },
    supports_check_mode=False,
)
