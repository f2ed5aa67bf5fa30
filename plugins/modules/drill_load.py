#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put load on a cluster's API servers, in the background."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_load
short_description: Put load on the API servers during a drill
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Creates ConfigMaps, lists them repeatedly and keeps watches open, both through the endpoint and on each API server directly. Records every list request
    and every watch that ends.
  - O(state=present) starts the load and returns when all watches are open. O(state=absent) stops it and returns the records. It stops by itself after
    O(seconds).
  - The ConfigMaps are kept for the next round. M(quorum.kubeadm.drill_access) deletes them with the namespace.
  - Runs in the systemd scope C(quorum-drill-load.scope). The token is passed on standard input and is never written to disk.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.anew
  - quorum.kubeadm.drill.client
  - quorum.kubeadm.internal
attributes:
  idempotent:
    description: O(state=present) restarts the load each time. Stopping a load that does not run changes nothing.
    support: partial
options:
  api_servers:
    description: The addresses of the API servers, by host.
    type: dict
    default: {}
  lists:
    description: The number of clients that list through the endpoint, at most 50.
    type: int
    default: 2
  direct_lists:
    description: For each client that lists on an API server directly, the host of that server.
    type: list
    elements: str
    default: []
  seconds:
    description: When it ends by itself, at most 3600.
    type: float
    default: 600
  directory:
    description: Where its records are kept while it runs.
    type: path
    default: /run/quorum-drill
"""

EXAMPLES = r"""
- name: Start the load
  quorum.kubeadm.drill_load:
    address: 192.0.2.10
    port: 16443
    server_name: api.example.org
    ca_certificate: "{{ lookup('ansible.builtin.file', 'ca.crt') }}"
    token: "{{ access.token }}"
    api_servers: {cp1: 192.0.2.11, cp2: 192.0.2.12, cp3: 192.0.2.13}

- name: End the load
  quorum.kubeadm.drill_load:
    state: absent
  register: loaded
"""

RETURN = r"""
records:
  description: The records. C(plugins/module_utils/_drill/drill_load.py) describes them.
  returned: O(state=absent)
  type: list
  elements: list
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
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


def main() -> None:
    """Start it, or end it."""
    module = AnsibleModule(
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


if __name__ == "__main__":
    main()
