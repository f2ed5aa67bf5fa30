#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a machine is dead."""

from __future__ import annotations

DOCUMENTATION = r"""
module: dead_machine
short_description: Verify that a machine is down
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Connects from another node to ports of a machine that the controller cannot reach, and fails if the machine answers. A refused connection counts as an
    answer. A machine that is wrongly treated as down would keep running after the cluster has removed it.
  - Run it on several nodes, because a node that is itself cut off gets no answer.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  name:
    description: The name of the machine, for the message.
    type: str
    required: true
  addresses:
    description: Its addresses. Without any, nothing is probed.
    type: list
    elements: str
    required: true
  ports:
    description: The ports to try. Those of SSH, the kubelet, the API server and etcd, when not given.
    type: list
    elements: int
  timeout:
    description: Seconds to wait for an answer.
    type: float
    default: 3
  advice:
    description: What the message tells the user to do if the machine answers. By default, how to remove it.
    type: str
    version_added: 0.21.0
"""

EXAMPLES = r"""
- name: Require that it is dead
  quorum.kubeadm.dead_machine:
    name: cp3
    addresses: [192.0.2.13]
"""

RETURN = r"""
tried:
  description: How many pairs of address and port were tried.
  returned: success
  type: int
"""

import itertools
from concurrent.futures import ThreadPoolExecutor
from typing import Iterable, Tuple

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import answers
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import PORTS

SSH = 22
# What other nodes connect to, whoever proxies for whom.
REACHED = [port.number for port in PORTS if port.on in ("node", "control_plane", "etcd_member") and port.reached_from]

Place = Tuple[str, int]


def who_answers(addresses: Iterable[str], ports: Iterable[int], timeout: float) -> tuple[list[Place], int]:
    """Return the places that answer, and how many were tried, all at once."""
    places = list(itertools.product(addresses, ports))
    with ThreadPoolExecutor(max_workers=len(places) or 1) as side_by_side:
        found = list(side_by_side.map(lambda place: answers(place, timeout), places))
    return [place for place, there in zip(places, found) if there], len(places)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "addresses": {"type": "list", "elements": "str", "required": True},
            "ports": {"type": "list", "elements": "int"},
            "timeout": {"type": "float", "default": 3},
            "advice": {"type": "str"},
        },
        supports_check_mode=True,
    )
    given = module.params
    there, tried = who_answers(given["addresses"], given["ports"] or [SSH, *REACHED], given["timeout"])
    if there:
        address, port = there[0]
        advice = given["advice"] or "To remove it gracefully, keep it in the inventory and reachable by SSH; otherwise power it off"
        module.fail_json(msg=f"{given['name']} is not dead: its machine answers at {address}, port {port}. {advice}")
    module.exit_json(changed=False, tried=tried)


if __name__ == "__main__":
    main()
