#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find ports of other hosts that a firewall closes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: closed_ports
short_description: Find TCP ports of other hosts that a firewall blocks
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Connects to TCP ports of other hosts in parallel, and returns those that a firewall blocks. Nothing has to listen on them yet, because a host resets a
    connection to an unused port, while a firewall drops it or rejects it in another way.
  - A firewall that sends TCP resets cannot be told from an unused port. UDP is not tested, because unused and blocked ports look the same.
extends_documentation_fragment: quorum.kubeadm.attributes.reads
options:
  places:
    description: The addresses and ports to test from this host.
    type: list
    elements: dict
    required: true
    suboptions:
      host:
        description: The name of the other host, for the message.
        type: str
        required: true
      address:
        description: Its address.
        type: str
        required: true
      port:
        description: The port.
        type: int
        required: true
      purpose:
        description: The service that uses the port, for the message.
        type: str
        required: true
  timeout:
    description: Seconds to wait for answers. A packet that was lost is sent again after one second.
    type: float
    default: 2.5
  on_failure:
    description: What to do if a port is closed. V(fail) fails the task, V(warn) warns, and V(report) only returns the closed ports.
    type: str
    choices: [fail, warn, report]
    default: fail
"""

EXAMPLES = r"""
- name: Require that etcd can be reached
  quorum.kubeadm.closed_ports:
    places:
      - {host: cp2, address: 192.0.2.12, port: 2380, purpose: etcd's members}
"""

RETURN = r"""
closed:
  description: The closed ports, each with the reason.
  returned: success
  type: list
  elements: str
  sample: ["cp2 port 2380 (etcd's members): no answer"]
blocked:
  description: The same for a report, with the C(host), the C(target) there, the C(reason) and the C(advice).
  returned: success
  type: list
  elements: dict
  sample: [{host: cp2, target: "port 2380 (etcd's members)", reason: no answer, advice: open it in the firewalls on and between these hosts}]
tried:
  description: The number of targets that were tested.
  returned: success
  type: int
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.closed_ports import closed_ports


def main() -> None:
    """Entry point."""
    place = {
        "host": {"type": "str", "required": True},
        "address": {"type": "str", "required": True},
        "port": {"type": "int", "required": True},
        "purpose": {"type": "str", "required": True},
    }
    module = AnsibleModule(
        argument_spec={
            "places": {"type": "list", "elements": "dict", "required": True, "options": place},
            "timeout": {"type": "float", "default": 2.5},
            "on_failure": {"type": "str", "choices": ["fail", "warn", "report"], "default": "fail"},
        },
        supports_check_mode=True,
    )
    places, react = module.params["places"], module.params["on_failure"]
    found = closed_ports([(one["address"], one["port"]) for one in places], module.params["timeout"])
    reasons = [(one, found.get((one["address"], one["port"]))) for one in places]
    closed = [f"{one['host']} port {one['port']} ({one['purpose']}): {reason}" for one, reason in reasons if reason]
    advice = "open it in the firewalls on and between these hosts"
    blocked = [{"host": one["host"], "target": f"port {one['port']} ({one['purpose']})", "reason": why, "advice": advice} for one, why in reasons if why]
    if closed and react != "report":
        message = f"Ports that the cluster needs cannot be reached from here: {'; '.join(closed)}. Open them in the firewalls on and between these hosts"
        if react == "fail":
            module.fail_json(msg=message, closed=closed, tried=len(places))
        module.warn(message)
    module.exit_json(changed=False, closed=closed, blocked=blocked, tried=len(places))


if __name__ == "__main__":
    main()
