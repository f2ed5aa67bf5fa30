# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which late requests count in the report of a procedure."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import Visit, costs, failure_reasons, lines, shifted

LATE = "readyz: no answer within 2 s"
RESET = "connect: reset"
NO_ETCD = "500 failed checks: etcd, etcd-readiness"
VISITS = [Visit(("cp1",), 5, 20)]
BEFORE = [["b", 0], ["r", 0, 0.1, None], *(["d", 0, 0.1, None, host] for host in ("cp1", "cp2", "cp3"))]


def controls(seconds, error=None, hosts=("cp2", "cp3"), start=10):
    return [["d", start, start + seconds, error and f"control: {error}", host] for host in hosts]


def report(*records, before=tuple(BEFORE), visits=tuple(VISITS)):
    return costs(visits, {"w1": [*before, *records, ["k", []], ["z", 99]]}, ["w1"])


def counts(*records, **more):
    total = report(*records, **more)["total"]
    return total["lost"], total["lost_twice"], total["excused"]


@pytest.mark.parametrize(
    ("evidence", "excused"),
    [
        pytest.param(controls(0.02), 0, id="in time"),
        pytest.param(controls(3), 1, id="late"),
        pytest.param(controls(1.9), 1, id="barely in time"),
        pytest.param(controls(0.02) + controls(2, start=10.4), 1, id="the stall began just after the first control"),
        pytest.param(controls(0.01) + controls(0.6, start=11), 0, id="too short a stall to explain it"),
        pytest.param(controls(3, start=7.1), 0, id="slow before"),
        pytest.param(controls(0.02, NO_ETCD, start=11), 1, id="the servers' own timeout"),
        pytest.param([], 0, id="missing"),
        pytest.param(controls(3, "reset"), 0, id="reset"),
        pytest.param(controls(3, "403 Forbidden"), 0, id="refused"),
        pytest.param(controls(60, "no answer within 60 s"), 0, id="dropped"),
        pytest.param(controls(3, hosts=["cp1", "cp2"]) + controls(0.02, hosts=["cp3"]), 0, id="one in service was quick"),
        pytest.param(controls(3) + controls(0.02, hosts=["cp1"]), 1, id="only the visited one was quick"),
        pytest.param(controls(3, NO_ETCD, ["cp2"]) + controls(0, "reset", ["cp3"]), 0, id="a second control plane is gone"),
        pytest.param([["l", 12, 1.6]], 1, id="the client did not run"),
        pytest.param([["l", 11, 0.6]] * 3, 0, id="three loops note one short pause"),
    ],
)
def test_a_late_request(evidence, excused):
    assert counts(["r", 10, 12, LATE, None, 3, 3.1], *evidence) == (1 - excused, 0, excused)


@pytest.mark.parametrize("error", [RESET, "object: closed", "object: 429 x", "readyz: 500 failed checks: shutdown", f"readyz: {NO_ETCD}, shutdown"])
def test_nothing_excuses_an_error(error):
    assert counts(["r", 10, 12, error, error, 3, 5], *controls(9), ["l", 19, 9]) == (1, 1, 0)


@pytest.mark.parametrize("error", [f"readyz: {NO_ETCD}", "readyz: 500 failed checks: etcd-readiness", "object: 504 Timeout"])
def test_a_timeout_of_the_server_is_judged_by_the_time_before_it(error):
    request = ["r", 12.5, 12.52, error, None, 1, 1.1]
    assert counts(request, *controls(2.2)) == (0, 0, 1)
    assert counts(request, *controls(0.02), ["l", 13, 3]) == (1, 0, 0)


@pytest.mark.parametrize(
    ("first", "second", "slow_for", "expected"),
    [(LATE, LATE, 6, (0, 0, 1)), (LATE, LATE, 2, (1, 0, 0)), (LATE, LATE, 0.1, (1, 1, 0)), (RESET, LATE, 6, (1, 0, 0)), (LATE, RESET, 6, (1, 0, 0))],
)
def test_each_attempt_is_judged_by_itself(first, second, slow_for, expected):
    assert counts(["r", 10, 12, first, second, 3, 5], *controls(slow_for)) == expected


def test_the_only_control_plane_excuses_nothing_while_it_is_visited():
    records = [["r", 10, 12, LATE, None], *controls(3, hosts=["cp1"])]
    assert counts(*records, before=BEFORE[:3]) == (1, 0, 0)
    assert counts(*records, before=BEFORE[:3], visits=[Visit(("w1",), 5, 20)]) == (0, 0, 1)


def test_a_removed_control_plane_stays_out_of_service():
    records, visits = [["r", 10, 12, LATE, None], *controls(4)], [Visit(("cp1",), 1, 5)]
    assert counts(*records, *controls(0, "reset", ["cp1"]), visits=visits) == (0, 0, 1)
    assert counts(*records, *controls(0.02, hosts=["cp1"]), visits=visits) == (1, 0, 0)


def test_control_planes_that_are_all_visited_at_once_stay_in_service():
    hosts = ("cp1", "cp2", "cp3")
    assert counts(["r", 10, 12, LATE, None], *controls(3, hosts=hosts), visits=[Visit((host,), 5, 20) for host in hosts]) == (0, 0, 1)


def test_the_report_has_both_numbers():
    records = [
        *controls(3),
        *(["r", 10, 12, error, None] for error in (LATE, LATE, RESET)),
        *(["w", 10, 12, f"write: {error}", 1] for error in ("no answer within 2 s", '500 {"message":"etcdserver: request timed out"}', "reset")),
        *(["p", 10, 12, error, None] for error in ("service: no answer within 2 s", "connect: no answer within 2 s", "service: 504 x")),
        *(["s", 15, stopping] for stopping in (True, False, False)),
    ]
    head, row, _legend, late, kept, blind, totals = lines(report(*records))
    assert "reads  failed  late  failed writes  failed to Service" in head
    assert row.split()[4:9] == ["3", "1", "2", "1", "2"]
    assert blind == "No client was measuring for all or part of the visit of cp1."
    assert late.startswith("Late requests timed out")
    assert kept == "1 of 3 connections were still open when their API server began to stop (cp1)."
    assert "4 reads, 1 failed, 2 late; 3 writes, 1 failed, 2 late." in totals and "drained" not in totals
    assert totals.endswith("2 failed, 1 late.")
    assert failure_reasons({"w1": BEFORE + records}, VISITS)[0].endswith(f": 1 \N{MULTIPLICATION SIGN} {RESET}")
    assert failure_reasons({"w1": BEFORE + records}, VISITS)[1] == "Failed writes: 1 \N{MULTIPLICATION SIGN} write: reset"


def test_the_report_says_what_is_not_known():
    records = [["b", -9], ["k", []], ["b", 0], ["r", 10, 12, LATE, None], *controls(60, "no answer within 60 s")]
    *_table, direct, _blind, writes, totals = lines(costs(VISITS, {"w1": records}, ["w1"]))
    assert direct.startswith("No API server answered a direct request")
    assert writes.startswith("The writes from w1 were not read back")
    assert "was lost" not in totals


def test_controls_are_shifted_with_the_clock():
    assert shifted(controls(3), 5) == controls(3, start=5)
