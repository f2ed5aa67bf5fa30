# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify that a machine is down.

Connects from another node to ports of a machine that the controller cannot reach, and fails if the machine answers. A refused connection counts as an answer. A
machine that is wrongly treated as down would keep running after the cluster has removed it.
Run it on several nodes, because a node that is itself cut off gets no answer.
"""

from __future__ import annotations

import itertools
from concurrent.futures import ThreadPoolExecutor
from typing import Iterable, Tuple

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import answers
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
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


def main(module: AnsibleModule) -> None:
    given = module.params
    there, tried = who_answers(given["addresses"], given["ports"] or [SSH, *REACHED], given["timeout"])
    if there:
        address, port = there[0]
        advice = given["advice"] or "To remove it gracefully, keep it in the inventory and reachable by SSH; otherwise power it off"
        module.fail_json(msg=f"{given['name']} is not dead: its machine answers at {address}, port {port}. {advice}")
    module.exit_json(changed=False, tried=tried)


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str", "required": True},
        "addresses": {"type": "list", "elements": "str", "required": True},
        "ports": {"type": "list", "elements": "int"},
        "timeout": {"type": "float", "default": 3},
        "advice": {"type": "str"},
    },
    supports_check_mode=True,
)
