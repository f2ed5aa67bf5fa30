# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting with a deadline, on a clock that only the test advances."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until


class Clock:
    now = 0.0

    def __call__(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds


@pytest.mark.parametrize(
    ("seconds", "margin", "each", "starts"),
    [
        (0, 0, 0, [0]),
        (-1, 0, 0, [0]),
        (3, 0, 0, [0, 1, 2, 3]),
        (2.5, 0, 0, [0, 1, 2, 3]),
        (2.5, 1, 0, [0, 1, 2]),
        (4, 0, 2, [0, 3]),
    ],
)
def test_when_attempts_start(seconds, margin, each, starts):
    clock, seen = Clock(), {}
    for number in attempts(Deadline(seconds, clock), 1, clock.sleep, margin=margin):
        seen[number] = clock.now
        clock.sleep(each)
    assert seen == dict(enumerate(starts, 1))
    assert clock.now == starts[-1] + each, "no pause follows the last attempt"


@pytest.mark.parametrize(("true_from", "outcome", "ends"), [(0, True, 0), (2, True, 2), (5, True, 5), (6, False, 5)])
def test_a_wait_ends_with_its_condition_or_its_deadline(true_from, outcome, ends):
    clock = Clock()
    assert wait_until(lambda: clock.now >= true_from, Deadline(5, clock), 1, clock.sleep) is outcome
    assert clock.now == ends


def test_the_time_left_is_never_negative():
    clock = Clock()
    deadline = Deadline(2, clock)
    clock.sleep(0.5)
    assert deadline.left == 1.5
    clock.sleep(9)
    assert (deadline.left, deadline.seconds) == (0, 2)


def test_eager_attempts_begin_with_short_pauses_and_end_with_whole_ones():
    pauses = []
    list(attempts(Deadline(60, lambda: sum(pauses)), 1.0, pauses.append, eager=True))
    assert pauses == [0.25] * 40 + [1.0] * 50
