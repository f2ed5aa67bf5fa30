# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that are killed at a random moment, each completed by the next one. The options --rounds, --seed and --kill choose the rounds."""

from __future__ import annotations

import contextlib
import random
import subprocess
import time

import pytest
from harness import client, machines
from harness.checks import assert_healthy
from harness.commands import report
from harness.inventory import PREVIOUS
from harness.lab import BALANCED, Needs
from harness.machines import CONTROL_PLANES, NODES, W2, W3
from harness.rounds import MANNERS, VICTIMS, draw


def needs_of(drawn):
    inputs = {**(BALANCED if drawn.balanced else {}), **(PREVIOUS if drawn.victim == "upgrade" else {})}
    return {"inputs": inputs, "built": drawn.victim != "build", "reusable": True}


def pytest_generate_tests(metafunc):
    option = metafunc.config.option
    rounds = [draw(seed, option.kill) for seed in range(option.seed, option.seed + (option.rounds or len(VICTIMS)))]
    metafunc.parametrize("drawn", [pytest.param(one, id=f"seed-{one.seed}", marks=pytest.mark.needs(**needs_of(one))) for one in rounds])


def prepare(cluster, drawn, chance, vault, archives):
    """Give the run something to do. Returns its extra variables."""
    if drawn.victim == "join":
        client.kubectl("delete", "node", W2.name, W3.name)
        machines.replace(W2, W3)
    elif drawn.victim == "replacement":
        machines.replace(chance.choice(CONTROL_PLANES))
    elif drawn.victim == "reconfigure":
        cluster.inventory.update(cluster_kubeadm_config={"apiServer": {"extraArgs": [{"name": "event-ttl", "value": f"{chance.randrange(10, 100)}m"}]}})
    elif drawn.victim == "upgrade":
        cluster.inventory.describe(BALANCED if drawn.balanced else {})
    elif drawn.victim == "removal":
        return {"remove": chance.choice(NODES).name}
    elif drawn.victim == "snapshot":
        return {"cluster_snapshot_directory": archives}
    elif drawn.victim == "restore":
        cluster.run("snapshot", vault, cluster_snapshot_directory=archives)
        return {"cluster_snapshot_directory": archives, "restore": max(archives.glob("*.tar")), "restore_over": "kubernetes"}
    return {}


def test_the_next_run_completes_it(lab, cluster, vault, tmp_path, drawn):
    report(str(drawn), f"to repeat it: tests/long/run kill_anywhere --rounds=1 --seed={drawn.seed} --kill={drawn.victim}")
    playbook, seconds = VICTIMS[drawn.victim]
    chance = random.Random(drawn.seed)
    # A run that ends before its moment proves nothing: then there is another, with a moment within the time that it took.
    for attempt in range(3):
        if attempt and drawn.victim in ("build", "upgrade"):
            lab.build(cluster, Needs(**needs_of(drawn)))
        variables = prepare(cluster, drawn, chance, vault, tmp_path / "archives")
        run = cluster.start(playbook, vault, **variables)
        with contextlib.suppress(subprocess.TimeoutExpired):
            run.process.wait(drawn.moment * seconds)
        killed = run.active
        if killed:
            report(f"killing {drawn.manner} after {drawn.moment * seconds:.1f} s, at", *(line.rstrip("* ") for line in run.lines("^(TASK|PLAY) ")[-1:]))
            MANNERS[drawn.manner](run)
        else:
            run.succeeds()
            seconds = 0.8 * (time.monotonic() - run.began)
        cluster.run(playbook, vault, **variables)
        if drawn.victim == "removal":
            cluster.run("site")
        assert_healthy(cluster)
        if killed:
            return
    pytest.fail("every run has ended before its moment")
