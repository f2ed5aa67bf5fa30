# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a seed of test_kill_anywhere.py stands for: which run is killed, how and when."""

from __future__ import annotations

import random
from typing import NamedTuple

from . import kills
from .runs import Run


class Victim(NamedTuple):
    playbook: str
    seconds: int
    """How long it takes; the moment lies within."""


VICTIMS = {
    "build": Victim("site", 150),
    "join": Victim("site", 60),
    "replacement": Victim("site", 100),
    "reconfigure": Victim("reconfigure", 130),
    "upgrade": Victim("upgrade", 450),
    "removal": Victim("remove_node", 70),
    "snapshot": Victim("snapshot", 10),
    "restore": Victim("restore", 140),
}
MANNERS = {
    "the run and all that it has started": kills.kill_everything,
    "the run alone": Run.kill,
    "its main process alone": kills.kill_main_process,
    "its connections": kills.kill_connections,
}


class Round(NamedTuple):
    seed: int
    victim: str
    manner: str
    moment: float
    """As a share of the run."""
    balanced: bool


def draw(seed, victim=None):
    chance = random.Random(seed)
    # Eight seeds in a row kill each run once.
    drawn = list(VICTIMS)[seed % len(VICTIMS)]
    # Eight seeds in a row have the same kind of endpoint, so that they can share a cluster.
    return Round(seed, victim or drawn, chance.choice(list(MANNERS)), chance.random(), balanced=seed // 8 % 2 == 1)
