# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drain or enable a node behind the forwarded ports of the local proxy.

A port keeps its last healthy node, with a warning. A stopped forwarder has nothing to drain, and causes a warning too.
"""

from __future__ import annotations

import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarded_nodes import Forwarder
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import CONFIGURATION, SOCKET
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket import ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server import patient


def main(module: AnsibleModule) -> None:
    given = module.params
    if not os.path.exists(f"/{CONFIGURATION}"):
        module.exit_json(changed=False, serving={}, closed=0)
    name, drains, closed = given["name"], given["state"] == "drained", 0
    # systemd removes the socket of a stopped forwarder. A mere reading fails, so that waves stay small.
    if name and not os.path.exists(f"/{SOCKET}"):
        module.warn(f"quorum-forwarder.service does not run on {os.uname().nodename}, so that proxy forwards no port. Start it there with systemctl.")
        module.exit_json(changed=False, serving={}, closed=0)
    forwarder = Forwarder(patient(lambda command: ask(command, f"/{SOCKET}")))
    with failing(module):
        serving, servers, kept = forwarder.serving(), forwarder.servers(name), forwarder.needing(name)
        if drains and not module.check_mode:
            closed, kept = forwarder.drain(name, Deadline(given["patience"]))
        elif name and not module.check_mode:
            forwarder.put_back(name, given["served"], Deadline(given["patience"]))
    if drains and kept:
        module.warn(f"{name} is the last node that serves the forwarded {', '.join(kept)}. It keeps its connections, which fail while its pods are down.")
    changed = any(server.up if drains else server.drained for server in servers if server.backend not in kept)
    module.exit_json(changed=changed or closed > 0, serving=serving, closed=closed)


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str"},
        "state": {"type": "str", "choices": ["drained", "ready"]},
        "served": {"type": "dict", "default": {}},
        "patience": {"type": "float", "default": 30},
    },
    required_together=[("name", "state")],
    supports_check_mode=True,
)
