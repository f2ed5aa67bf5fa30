# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a seed stands for. Any twelve seeds in a row have every procedure and every kind of fault."""

from __future__ import annotations

import random
from typing import NamedTuple

from ..machines import CONTROL_PLANES, W1, Machine
from .kinds import FAULTS, daemons

# For how many seconds each changes things, at least. Rounds run in this order, so that they share a cluster: the last three change its inputs.
PROCEDURES = {
    "upgrade": 300,
    "renew_certificates": 45,
    "etcd_defragment": 15,
    "reboot": 40,
    "reboot_worker": 20,
    "remove_node": 40,
    "join": 25,
    "repair": 10,
    "restore": 70,
    "reconfigure": 90,
    "change_endpoint": 90,
    "rotate_encryption_key": 150,
}


class Round(NamedTuple):
    seed: int
    procedure: str
    node: Machine
    """What the procedure works on, if it takes a single node."""
    fault: str
    machine: Machine
    daemon: str
    moment: float
    """As a share of the procedure's seconds."""
    seconds: int

    @property
    def stops_etcd(self):
        return self.daemon in ("", "etcd")


def draw(seed):
    chance = random.Random(seed)
    cycle, place = divmod(seed, len(PROCEDURES))
    procedure, fault = list(PROCEDURES)[place], list(FAULTS)[(place + cycle) % len(FAULTS)]
    node = W1 if procedure == "reboot_worker" else chance.choice(CONTROL_PLANES)
    of_daemon = fault in ("hung", "killed")
    # The small disk survives no reboot, and a removed node has no daemons.
    spared = procedure.startswith("reboot") if fault == "full_disk" else of_daemon and procedure == "remove_node"
    machine = chance.choice([one for one in (*CONTROL_PLANES, *CONTROL_PLANES, W1) if not (spared and one == node)])
    return Round(seed, procedure, node, fault, machine, chance.choice(daemons(machine)) if of_daemon else "", chance.random(), chance.randrange(20, 50))


def dealt(first, count):
    return sorted(map(draw, range(first, first + count)), key=lambda one: one.seed % len(PROCEDURES))
