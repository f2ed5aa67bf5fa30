# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which Jobs survive the loss of their pods."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.jobs import INDEX_FAILURES, TRACKING, JobPod, why_fatal

Fields = dict[str, Any]


def disruption(action: str) -> Fields:
    return {"action": action, "onPodConditions": [{"type": "DisruptionTarget", "status": "True"}]}


def codes(action: str, operator: str, *values: int) -> Fields:
    return {"action": action, "onExitCodes": {"operator": operator, "values": list(values)}}


def judged(spec: Fields, status: Fields | None = None, evicted: bool = True, **metadata: Any) -> str:
    return why_fatal({"metadata": {}, "spec": spec, "status": status or {}}, [JobPod.of({"metadata": {"uid": "a", **metadata}})], evicted)


@pytest.mark.parametrize(
    ("limit", "status", "fatal"),
    [
        (0, {}, True),
        (1, {}, False),
        (6, {"failed": 5}, False),
        (6, {"failed": 6}, True),
        (6, {"failed": 5, "uncountedTerminatedPods": {"failed": ["b"]}}, True),
        (6, {"failed": 5, "uncountedTerminatedPods": {"failed": ["a"]}}, False),
        (0, {"conditions": [{"type": "FailureTarget", "status": "True"}]}, False),
        (0, {"conditions": [{"type": "SuccessCriteriaMet", "status": "True"}]}, False),
    ],
)
def test_earlier_failures_count_against_the_limit(limit: int, status: Fields, fatal: bool) -> None:
    assert judged({"backoffLimit": limit}, status) == (f"backoffLimit: {limit} leaves no retry" if fatal else "")


@pytest.mark.parametrize(
    ("limit", "rules", "evicted", "said"),
    [
        (0, [disruption("Ignore")], True, ""),
        (0, [disruption("Ignore")], False, "backoffLimit"),
        (0, [disruption("Count"), disruption("Ignore")], True, "backoffLimit"),
        (6, [disruption("FailJob")], True, "FailJob"),
        (6, [disruption("FailIndex")], True, "FailIndex"),
        (0, [codes("FailJob", "In", 42), disruption("Ignore")], True, ""),
        (6, [codes("FailJob", "NotIn", 42), disruption("Ignore")], True, "FailJob"),
        (6, [disruption("Ignore"), codes("FailJob", "NotIn", 42)], True, ""),
        (0, [codes("Ignore", "In", 143)], True, "backoffLimit"),
        (0, [codes("Ignore", "In", 137, 143)], True, ""),
    ],
)
def test_the_first_rule_that_matches_decides(limit: int, rules: list[Fields], evicted: bool, said: str) -> None:
    why = judged({"backoffLimit": limit, "podFailurePolicy": {"rules": rules}}, evicted=evicted)
    assert said in why and bool(why) == bool(said)


@pytest.mark.parametrize(("failures", "said"), [("0", ""), ("1", "backoffLimitPerIndex: 1 leaves no retry")])
def test_an_index_has_its_own_limit(failures: str, said: str) -> None:
    assert judged({"backoffLimit": 2**31 - 1, "backoffLimitPerIndex": 1}, annotations={INDEX_FAILURES: failures}) == said


def test_a_terminating_pod_counts_until_the_controller_has_counted_it() -> None:
    assert judged({"backoffLimit": 0}, deletionTimestamp="2027-01-01T00:00:00Z", finalizers=[TRACKING])
    assert not judged({"backoffLimit": 0}, deletionTimestamp="2027-01-01T00:00:00Z")
