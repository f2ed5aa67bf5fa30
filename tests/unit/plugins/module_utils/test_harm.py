# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which records of a measuring client stop a run."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import refusal
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import harm

UNAUTHORIZED = b'{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Unauthorized","reason":"Unauthorized","code":401}'
REFUSED = "connect: [Errno 111] Connect call failed ('198.18.64.10', 16443)"
BAD_CERTIFICATE = "connect: [SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: permitted subtree violation (_ssl.c:992)"


def records(*failures, at=50.0):
    """Ten good reads, and then these errors: of a read as a pair of attempts, of a write alone."""
    failed = [["r", at, at + 0.1, *one] if isinstance(one, tuple) else ["w", at, at + 0.1, one, 7] for one in failures]
    return [["b", 0.0], *(["r", 1.0, 1.1, None] for _read in range(10)), *failed]


def test_an_error_of_the_api_is_recorded_by_its_message():
    assert str(refusal(401, UNAUTHORIZED)) == "401 Unauthorized"


@pytest.mark.parametrize(
    ("failures", "redundant", "alone"),
    [
        ([("readyz: 401 Unauthorized", None)], True, False),
        (['write: 403 configmaps "w1-0" is forbidden'], True, False),
        ([('object: 404 configmaps "w1-0" not found', None)], True, False),
        (["write: 500 Internal error occurred: no matching prefix found"] * 2, True, False),
        (["write: 500 Internal error occurred: no matching prefix found"], False, False),
        (["write: 500 rpc error: code = Unavailable desc = error reading from server: EOF"] * 2, False, False),
        ([(BAD_CERTIFICATE, None)], True, True),
        ([f"write: {harm.LOST_WRITE}"], True, True),
        ([(REFUSED, REFUSED)] * 6, True, False),
        ([(REFUSED, REFUSED)] * 5, False, False),
        ([("connect: reset", None)] * 50, False, False),
        ([("readyz: no answer within 2 s",) * 2] * 50, False, False),
        ([("readyz: 500 failed checks: etcd, etcd-readiness",) * 2] * 50, False, False),
        (["write: 500 etcdserver: leader changed", "write: 504 Timeout: request did not complete", "write: 429 Too many requests"], False, False),
    ],
)
def test_harm_with_and_without_redundancy(failures, redundant, alone):
    assert [bool(harm.found(records(*failures), 0, flag)) for flag in (True, False)] == [redundant, alone]


def test_harm_is_counted_once_and_named():
    seen = records(*[("readyz: 401 Unauthorized", None)] * 3)
    assert harm.found(seen, 0, True) == ["3 of its requests got a wrong answer (readyz: 401 Unauthorized)"]
    assert harm.found(seen, len(seen), True) == []


def test_what_failed_before_the_run_stops_it_only_while_reads_get_wrong_answers():
    denied, unauthorized = "write: 403 denied by a policy", ("readyz: 401 Unauthorized", None)
    seen = records(denied, unauthorized, (REFUSED, None), at=0.5) + records(denied, unauthorized)[1:]
    assert harm.found(seen, 0, True) == []
    assert harm.ongoing(seen) == ["1 of its requests still fail (readyz: 401 Unauthorized)"]
    assert harm.ongoing(seen + records((REFUSED, None))[1:]) == []


def test_an_outage_has_to_end():
    down = records((REFUSED, REFUSED))
    assert harm.ongoing(down)
    assert harm.ongoing(down + records()[1:]) == []
    assert harm.ongoing(records("write: 403 forbidden")) == ["1 of its requests still fail (write: 403 forbidden)"]


@pytest.mark.parametrize(("seconds", "stops"), [(0.01, True), (1.5, False)])
def test_an_endpoint_that_never_answers_is_not_late_while_the_servers_are_quick(seconds, stops):
    silent = records(*[("connect: no answer within 2 s",) * 2] * 10)
    assert bool(harm.ongoing(silent + [["d", 50.0, 50 + seconds, None, "cp1"]] * 10)) is stops


@pytest.mark.parametrize("error", ["write: 500 failed calling webhook", "write: 500 etcdserver: mvcc: database space exceeded"])
@pytest.mark.parametrize(("first", "seconds", "stops"), [(None, 0.01, True), (None, 1.5, False), ("write: 500", 0.01, False)])
def test_writes_that_are_all_refused_at_once_are_not_late(error, first, seconds, stops):
    assert bool(harm.ongoing(records(first, at=1.0) + [["w", 50.0, 50 + seconds, error, 8]] * 10)) is stops
