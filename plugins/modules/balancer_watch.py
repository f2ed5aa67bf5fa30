#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a load balancer has left a control plane, or uses it again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: balancer_watch
short_description: Wait until a load balancer has left a backend, or uses it again
version_added: 0.22.0
author: Quorum contributors (@quorum)
description:
  - Connects through the load balancer, about 16 times a second, and tells the backends apart by their certificates.
  - A backend is left when no connection has gone to it for as long as it took until the last one, and for at least ten seconds.
  - If all connections of this host go to the same backend, it cannot see that, and waits for O(wait) seconds.
  - Fails if the load balancer is seen not to follow, or has no other healthy backend.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
attributes:
  check_mode:
    details: Does not wait.
options:
  state:
    description: What to wait for.
    type: str
    choices: [left, used]
    required: true
  name:
    description: The backend's name, for messages.
    type: str
    required: true
  address:
    description: The backend's address.
    type: str
    required: true
  backend_port:
    description: The port at which the backends listen.
    type: int
    default: 6443
  own_address:
    description: The address of this host if it is a backend too. Connections that time out then count as connections to itself.
    type: str
    default: ""
  host:
    description: The load balancer's address or name.
    type: str
    required: true
  addresses:
    description: Its addresses, in place of those to which O(host) resolves here.
    type: list
    elements: str
    default: []
  port:
    description: Its port.
    type: int
    default: 6443
  since:
    description: When the backend began to fail its check, in seconds since the epoch. By default, now.
    type: float
  wait:
    description: Seconds that it may take.
    type: float
    default: 180
  observed:
    description: Whether it is only inferred that the load balancer asks the health reporter. If it does not leave the backend, that is then a warning.
    type: bool
    default: false
    version_added: 0.25.0
"""

EXAMPLES = r"""
- name: Wait until the load balancer has left cp2
  quorum.kubeadm.balancer_watch:
    state: left
    name: cp2
    address: 192.0.2.12
    host: api.example.org
  delegate_to: w1
"""

RETURN = r"""
outcome:
  description: >-
    V(followed); V(ignored) if the load balancer is seen not to follow; V(unseen) if this host cannot tell; V(needed) if nothing answers without the backend.
  returned: except in check mode
  type: str
  sample: followed
seconds:
  description: How long the load balancer took to follow; for the other outcomes, how long it was watched.
  returned: except in check mode
  type: float
  sample: 21.5
"""

import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import IGNORED, NEEDED, UNSEEN, Balancer, describe, watch
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["left", "used"], "required": True},
            "name": {"type": "str", "required": True},
            "address": {"type": "str", "required": True},
            "backend_port": {"type": "int", "default": 6443},
            "own_address": {"type": "str", "default": ""},
            "host": {"type": "str", "required": True},
            "addresses": {"type": "list", "elements": "str", "default": []},
            "port": {"type": "int", "default": 6443},
            "since": {"type": "float"},
            "wait": {"type": "float", "default": 180.0},
            "observed": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    given = module.params
    if module.check_mode:
        module.exit_json(changed=False)
    leaving, own = given["state"] == "left", ApiServer(given["own_address"], given["backend_port"]) if given["own_address"] else None
    balancer = Balancer(given["host"], given["port"], given["wait"], given["addresses"])
    # By another host's clock, which may be wrong.
    late = min(max(0.0, time.time() - given["since"]), given["wait"] / 4) if given["since"] else 0.0
    result = watch(balancer, ApiServer(given["address"], given["backend_port"]), own, leaving, late)
    # What asks the reporter may be the owner's monitoring.
    excused = result.outcome == IGNORED and given["observed"] and leaving
    if result.outcome == UNSEEN or excused:
        module.warn(describe(result, given["name"], leaving))
    end = module.fail_json if result.outcome in (IGNORED, NEEDED) and not excused else module.exit_json
    end(changed=False, msg=describe(result, given["name"], leaving), **result._asdict())


if __name__ == "__main__":
    main()
