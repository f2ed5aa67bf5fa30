# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The measurement of keepalived's stalls."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_stalls import Sample, sample, stalls, steal_times

BEFORE = Sample(time=100.0, own_wait=5.0, wait=2.0, stolen={0: 10.0, 1: 20.0}, processor=1, blocked=False)


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        pytest.param(BEFORE._replace(time=100.03, wait=2.01), {}, id="calm"),
        pytest.param(BEFORE._replace(time=100.52), {"paused": 0.5}, id="late timer"),
        pytest.param(BEFORE._replace(time=100.52, own_wait=5.5), {}, id="busy is not paused"),
        pytest.param(BEFORE._replace(time=100.52, own_wait=5.5, stolen={0: 10.0, 1: 20.4}), {"paused": 0.4}, id="stolen while runnable"),
        pytest.param(BEFORE._replace(time=100.02, stolen={0: 10.4, 1: 20.0}), {}, id="another processor"),
        pytest.param(BEFORE._replace(time=100.02, wait=2.6), {"waited": 0.6}, id="run queue"),
    ],
)
def test_stalls_are_told_apart(after: Sample, expected: dict[str, float]) -> None:
    assert stalls(BEFORE, after, blocked_since=0) == expected


def test_a_block_is_recorded_when_it_ends() -> None:
    blocked = BEFORE._replace(blocked=True)
    assert stalls(blocked, blocked._replace(time=100.02), blocked_since=99.6) == {}
    assert stalls(blocked, BEFORE._replace(time=100.02), blocked_since=99.6) == {"blocked": 0.4}


def test_steal_time_is_read_for_each_processor() -> None:
    stat = """\
cpu  1416983 73380 568146 1521993 23703 0 37356 19380 0 0
cpu0 694614 35439 281175 783809 9154 0 16566 9718 0 0
cpu1 722369 37941 286970 738184 14548 0 20789 9662 0 0
"""
    assert steal_times(stat) == {0: 97.18, 1: 96.62}


@pytest.mark.needs("linux")
def test_the_state_and_processor_of_a_real_process() -> None:
    processor = max(os.sched_getaffinity(0))
    program = f"import os; os.sched_setaffinity(0, [{processor}]); os.kill(os.getpid(), {signal.SIGSTOP:d})"
    with subprocess.Popen([sys.executable, "-c", program]) as child:
        try:
            os.waitpid(child.pid, os.WUNTRACED)
            found = sample(child.pid)
        finally:
            child.kill()
    assert (found.blocked, found.processor) == (True, processor)
    assert not sample(os.getpid()).blocked
