# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operator who knows nothing but what the output says."""

from __future__ import annotations

import re
import shlex
import time
from typing import NamedTuple

from .. import wording
from ..commands import report

RUNS = 5
NAMED = re.compile(r"ansible-playbook quorum\.kubeadm\.(\w+)([^`\n]*)|run the same command again")


class Command(NamedTuple):
    playbook: str
    options: tuple = ()

    def start(self, cluster):
        """With the output that a user sees."""
        words = ("ansible-playbook", f"quorum.kubeadm.{self.playbook}", "-i", cluster.inventory.path, *self.options)
        return cluster.start_command(self.playbook, *words, ANSIBLE_STDOUT_CALLBACK="quorum.kubeadm.terminal", PYTHONUNBUFFERED="1")


def _options(text):
    """Command.start gives the inventory."""
    words = shlex.split(text, comments=True)
    return tuple(word for pair in zip(words, words[1:]) if pair[0] in ("-e", "--limit", "--vault-password-file") for word in pair)


def named(output, earlier):
    """The first command that a failed run names after its first error, or None. `earlier` are the commands so far, its own last.

    Warnings, and advice with a condition ("if the machine is gone"), do not count.
    """
    lines = [line for line in output[max(0, output.find("✗")) :].splitlines() if not line.startswith("[WARNING]")]
    for clause in re.split(r"[;.] |\n", "\n".join(lines)):
        if (found := NAMED.search(clause)) and not clause.strip().lower().startswith("if "):
            if not found[1]:
                return earlier[-1]
            if "with the same" in clause:
                return next((one for one in reversed(earlier) if one.playbook == found[1]), Command(found[1]))
            return Command(found[1], _options(found[2]))
    return None


def follow(cluster, command, run):
    """Run what the messages name, until a playbook that has failed has succeeded. One that was sent to another playbook first is repeated after it."""
    earlier, unfinished = [command], [command]
    for _ in range(RUNS):
        if run.wait():
            advised = named(run.output, earlier)
            if not advised and wording.REFUSED in run.output and len(earlier) > 1:
                report("refused, while the cluster may still be recovering: the earlier advice stands")
                time.sleep(20)
                advised = earlier[-1]
            assert advised, f"{run.log} names no command"
            unfinished = [*(one for one in unfinished if one.playbook != advised.playbook), advised]
        else:
            unfinished.pop()
        if not unfinished:
            return
        earlier.append(unfinished[-1])
        report(f"as advised: {shlex.join([earlier[-1].playbook, *earlier[-1].options])}")
        run = earlier[-1].start(cluster)
    assert not run.wait() and len(unfinished) == 1, f"{RUNS} commands have not completed {command.playbook}"
