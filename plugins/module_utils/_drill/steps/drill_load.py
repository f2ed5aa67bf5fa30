# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put load on the API servers during a drill.

Creates ConfigMaps, lists them repeatedly and keeps watches open, both through the endpoint and on each API server directly. Records every list request and
every watch that ends.
The ConfigMaps are kept for the next round. `drill_access` deletes them with the namespace.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_load
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import CLIENT_ARGUMENTS, CLIENT_REQUIRED_IF, Background

JOB = ("address", "port", "server_name", "ca_certificate", "token", "namespace", "labels", "api_servers", "seconds")
# 30 MB: enough to keep an API server busy, and little of etcd's default quota of 2 GB.
OBJECTS = 1500
OBJECT_SIZE = 20_000
WATCHES = 30
DIRECT_WATCHES = 3
START = 300.0
END = 30.0


def main(module: AnsibleModule) -> None:
    """Start it, or end it."""
    options = module.params
    if not (0 <= options["lists"] <= 50 and 0 < options["seconds"] <= 3600 and set(options["direct_lists"]) <= set(options["api_servers"])):
        module.fail_json(msg="lists must be 0 to 50, seconds at most 3600, and direct_lists must name hosts of api_servers")
    load = Background("load", Path(options["directory"]))
    running = bool(load.ids())
    with failing(module):
        # Also one that an interrupted drill has left.
        load.end(END)
        if options["state"] == "absent":
            records = load.records()
            load.forget()
            module.exit_json(changed=running or bool(records), records=records)
        job = {
            **{name: options[name] for name in JOB},
            "api_server_port": ports.API_SERVER,
            "objects": OBJECTS,
            "object_size": OBJECT_SIZE,
            "watches": [drill_load.ENDPOINT] * WATCHES + list(options["api_servers"]) * DIRECT_WATCHES,
            "lists": [drill_load.ENDPOINT] * options["lists"] + options["direct_lists"],
        }
        load.start(drill_load, job, START + options["seconds"])
        records = load.wait_started(START, lambda found: any(one[0] in ("begun", "problem") for one in found))
    if not any(one[0] == "begun" for one in records):
        reason = next((one[2] for one in records if one[0] == "problem"), load.words() or "it ended at once")
        module.fail_json(msg=f"the load cannot be started: {reason}")
    module.exit_json(changed=True)


STEP = ModuleStep(
    main,
    argument_spec={
        **CLIENT_ARGUMENTS,
        "api_servers": {"type": "dict", "default": {}},
        "lists": {"type": "int", "default": 2},
        "direct_lists": {"type": "list", "elements": "str", "default": []},
        "seconds": {"type": "float", "default": 600},
        "directory": {"type": "path", "default": "/run/quorum-drill"},
    },
    required_if=CLIENT_REQUIRED_IF,
    supports_check_mode=False,
)
