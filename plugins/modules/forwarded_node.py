#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a node out of the forwarded ports of this proxy, and put it back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: forwarded_node
short_description: Drain or enable a node behind the forwarded ports of the local proxy
version_added: 0.21.0
author: Quorum contributors (@quorum)
description:
  - Uses the runtime socket of C(quorum-forwarder.service), and does not change its configuration. Does nothing on a host without that configuration.
  - A port keeps its last healthy node, with a warning. A stopped forwarder has nothing to drain, and causes a warning too.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  name:
    description: The name of the Node. Without it, the module only reads.
    type: str
  state:
    description: V(drained) gets no new connections, and loses the open ones after O(patience). V(ready) gets connections while it passes its checks.
    type: str
    choices: [drained, ready]
  served:
    description: With O(state=ready), RV(serving) of the drain. The module waits until the node, or another in its place, serves those ports again.
    type: dict
    default: {}
  patience:
    description: Seconds to wait, for connections to end or for the node to serve.
    type: float
    default: 30
"""

EXAMPLES = r"""
- name: Forward nothing to a worker
  quorum.kubeadm.forwarded_node:
    name: w1
    state: drained
  become: true
"""

RETURN = r"""
serving:
  description: The nodes that passed each port's check before the change.
  returned: success
  type: dict
  sample: {port_80: [w1, w2]}
closed:
  description: How many connections were closed.
  returned: success
  type: int
"""

import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarded_nodes import Forwarder
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import CONFIGURATION, SOCKET
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket import ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server import patient


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str"},
            "state": {"type": "str", "choices": ["drained", "ready"]},
            "served": {"type": "dict", "default": {}},
            "patience": {"type": "float", "default": 30},
        },
        required_together=[("name", "state")],
        supports_check_mode=True,
    )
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


if __name__ == "__main__":
    main()
