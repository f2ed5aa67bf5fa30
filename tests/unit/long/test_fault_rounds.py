# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How tests/long/test_faults.py deals its rounds, reads advice, and decides who has lost the quorum."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.kubeadm.tests.long.harness.faults import advice, kinds, quorum, rounds

ALL = ("cp1", "cp2", "cp3")
REBOOT = advice.Command("reboot", ("--limit", "cp1"))


def test_any_twelve_seeds_have_every_procedure_and_fault():
    for first in range(72):
        dealt = rounds.dealt(first, 12)
        assert ([one.procedure for one in dealt], {one.fault for one in dealt}) == (list(rounds.PROCEDURES), set(kinds.FAULTS))


@pytest.mark.parametrize(
    ("output", "command"),
    [
        ("✗ Check\n  Correct this, and run `ansible-playbook quorum.kubeadm.reboot` again with the same options: it continues.", REBOOT),
        ("✗ Join\nCorrect this, and run the same command again.", REBOOT),
        ("✗ Plan\n  ansible-playbook quorum.kubeadm.repair -i mine -e repair=kubernetes", ("repair", ("-e", "repair=kubernetes"))),
        ("✗ Plan\nw1: is not Ready; if the machine is gone, run `ansible-playbook quorum.kubeadm.remove_node -e remove=w1`", None),
        ("Plan: run `ansible-playbook quorum.kubeadm.site` later\n✗ Join", None),
    ],
)
def test_the_command_that_a_failure_names(output, command):
    assert advice.named(output, [REBOOT]) == command


@pytest.mark.parametrize(("fault", "lost"), [(range(5, 60), True), (range(28, 60), False), (range(45, 60), False), (range(5, 25), False)])
@pytest.mark.parametrize("removed", [False, True])
def test_a_step_counts_if_the_fault_could_be_seen(fault, lost, removed):
    """The procedure takes cp1 away at 30 s, and the fault hits cp2."""

    def sample(member, at):
        up = {"cp1": at < 30, "cp2": at not in fault, "cp3": True}
        return quorum.Sample(at, ALL[removed and at >= 30 :] if up[member] else (), up[member] and sum(up.values()) >= 2)

    samples = {member: [sample(member, at) for at in range(60)] for member in ALL}
    assert len(list(quorum.losses(samples, lambda member, at: member == "cp2"))) == lost * (1 + removed)
