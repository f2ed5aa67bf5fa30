# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services and URLs in the report. w1 is visited from second 10 to 40, w3 from 50 to 80."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.service_watch import DOWN, GONE, READY, TERMINATING
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import shifted

from builders.procedure_report import report

pytestmark = pytest.mark.usefixtures("printed")

SHOP, SHOP6, OTHER = "a/shop IPv4", "a/shop IPv6", "a/other IPv4"
NONE = "No Service was without a ready endpoint"


def client(*changes, start=0, end=90, first=None, fails=None):
    """The records of one process. A resource version is the true time."""
    asked = [["u0", second, second + 0.1, *(["refused"] * 2 if second in fails else [None])] for second in range(start, end)] if fails is not None else []
    return [
        ["n", start, [["http", "shop/"]] if asked else []],
        ["i", start, start, first or {SHOP: READY}],
        ["b", start],
        *(["e", moment, moment, states, True] for moment, states in changes),
        *asked,
        ["a", start, end],
        *(["r", second, second, None] for second in range(start, end + 1)),
        *(record for second in range(start, end) for record in (["w", second, second, None, second], ["v", second, second])),
        ["k", list(range(end))],
        ["z", end],
    ]


def told(ahead=0, **clients):
    facts = {"w1": {"visit_began": 10, "visit_ended": 40}, "w3": {"visit_began": 50, "visit_ended": 80}}
    result = report(facts, measured=[{"item": host, "records": "\n".join(map(json.dumps, lines)), "ahead": ahead} for host, lines in clients.items()])
    return "".join(line[0] for line in result["lines"][1:3]), result["application_lines"], json.loads(json.dumps(result["cost"]))


@pytest.mark.parametrize(
    ("records", "marks", "lines"),
    [
        (client(), "✓✓", [f"{NONE}."]),
        (client(first={SHOP: READY, SHOP6: DOWN}), "✓✓", [f"{NONE}."]),
        (client((20, {OTHER: DOWN}), (25, {OTHER: READY})), "✓✓", [f"{NONE}."]),
        (client((20, {SHOP: READY}), first={SHOP: DOWN}), "✓✓", [f"{NONE}, apart from 1 that had none from the start: a/shop."]),
        (
            client((20, {SHOP: GONE})),
            "✓✓",
            ["Services that were deleted, or whose EndpointSlices were: a/shop.", "No other Service was without a ready endpoint."],
        ),
        (client((42, {SHOP: GONE}), (45, {SHOP: READY})), "✓✓", ["Service a/shop was down for 3.0 s from 00:00:42 UTC, outside the visits."]),
        (
            client((20, {SHOP: TERMINATING}), (23, {SHOP: DOWN}), (36, {SHOP: READY})),
            "!✓",
            ["Service a/shop was down for 13.0 s from 00:00:23 UTC, during the visit of w1 (16.0 s without a ready endpoint)."],
        ),
        (
            client((20, {SHOP: TERMINATING}), (22, {SHOP: READY})),
            "!✓",
            ["Service a/shop had only terminating endpoints for 2.0 s from 00:00:20 UTC, during the visit of w1."],
        ),
        (
            client((60, {SHOP: DOWN}), (61, {SHOP6: DOWN}), (62, {SHOP: READY}), first={SHOP: READY, SHOP6: READY}),
            "✓!",
            ["Service a/shop was down for 30.0 s from 00:01:00 UTC, during the visit of w3. It was still down at the end."],
        ),
        (
            client((70, {SHOP: TERMINATING})),
            "✓!",
            ["Service a/shop had only terminating endpoints for 20.0 s from 00:01:10 UTC, during the visit of w3. It still had no ready endpoint at the end."],
        ),
        (
            client((35, {SHOP: TERMINATING}), (55, {SHOP: DOWN}), (60, {SHOP: READY})),
            "!!",
            ["Service a/shop was down for 5.0 s from 00:00:55 UTC, during the visit of w3 (25.0 s without a ready endpoint)."],
        ),
        (
            client(end=60),
            "✓?",
            [
                "Services were not observed for 20.0 s from 00:01:00 UTC, during the visit of w3.",
                "In the time that was observed, no Service lost its last ready endpoint.",
            ],
        ),
        (
            client((15, {SHOP: DOWN}), end=20) + client(start=35),
            "!✓",
            [
                "Service a/shop was down for 20.0 s from 00:00:15 UTC, during the visit of w1. Not all of that time was observed.",
                "Services were not observed for 15.0 s from 00:00:20 UTC, during the visit of w1.",
            ],
        ),
    ],
)
def test_what_is_said_of_services(records, marks, lines):
    assert told(w1=records)[:2] == (marks, lines)
    assert told(ahead=300, w1=shifted(records, -300))[:2] == (marks, lines)


@pytest.mark.parametrize("behind", [-1.5, 1.5])
def test_a_client_with_another_clock_reboots_during_an_outage(behind):
    rebooted = shifted(client((15, {SHOP: DOWN}), end=20) + client(start=38, end=85), behind, beyond=0)
    cost = told(w1=rebooted, w3=client((15, {SHOP: DOWN}), (30, {SHOP: READY})))[2]
    assert [(one["seconds"], one["exact"], one["visit"]) for one in cost["services"]["outages"]] == [(15, True, ["w1"])]
    assert cost["services"]["complete"] and [row["interrupted"] for row in cost["visits"]] == [["a/shop"], []]


def test_the_list_is_short_on_a_large_cluster():
    ready = {f"a/s{number} IPv4": READY for number in range(3000)}
    _marks, lines, cost = told(w1=client((20, dict.fromkeys(ready, DOWN)), (22, {**ready, "a/s77 IPv4": DOWN}), (30, ready), first=ready))
    assert (len(lines), len(cost["services"]["outages"])) == (11, 3000)
    assert lines[0].startswith("Service a/s77 was down for 10.0 s") and lines[-1].startswith("And 2990 more, for up to 2.0 s: ")


def test_a_url_with_two_outages():
    fails = {12, *range(18, 28)}
    marks, lines, _cost = told(w1=client(end=20, fails=fails) + client(start=38, fails=fails), w3=client(fails=fails))
    figures = "162 requests, 14 failed (14 also when retried); slowest 0.10 s"
    assert (marks, lines[1:]) == ("!✓", [f"URL http://shop/, from w1 and w3: {figures}; longest outage 10.0 s from 00:00:18 UTC, during the visit of w1."])


def test_services_that_were_not_observed_have_no_tick():
    marks, _lines, cost = told(w1=[one for one in client() if one[0] not in "ia"])
    assert (marks, cost["total"]["mark"], cost["total"]["unmeasured"]) == ("??", "unknown", ["services"])


def test_a_url_that_fails_from_the_start_is_not_measured_until_it_answers():
    marks, lines, cost = told(w1=client(fails=range(90)), w3=client(fails=range(20)))
    assert (marks, [row["unmeasured"] for row in cost["visits"]]) == ("?✓", [["http://shop/"], []])
    assert lines[1:] == [
        "URL http://shop/ failed from the start on w1 (refused). No request from there succeeded.",
        "URL http://shop/ failed from the start on w3 (refused). Its requests count from the first that succeeded.",
        "URL http://shop/, from w3: 70 requests, none failed; slowest 0.10 s.",
        "URL http://shop/ was not measured for 10.0 s from 00:00:10 UTC, during the visit of w1.",
    ]


@pytest.mark.parametrize(("changes", "seconds"), [([], [15]), ([(30, False), (33, True)], [10]), ([(15, False), (33, True)], []), ([(38, False)], [15])])
def test_an_endpoint_on_a_machine_that_is_off_is_a_failure(changes, seconds):
    moves = [["ep", moment, moment, {"uid": [SHOP, ["node-1"] * ready, ["node-1"] * (not ready)]}, False] for moment, ready in changes]
    records = client()
    records[3:3] = [["ep", 0, 0, {"uid": [SHOP, ["node-1", "node-3"], []]}, True], *moves]
    facts = {"visit_began": 10, "visit_ended": 40, "__reboot_done": {"down": [20, 35]}, "planned": {"plan": {"visits": {"w1": {"name": "node-1"}}}}}
    result = report({"w1": facts}, measured=[{"item": host, "records": "\n".join(map(json.dumps, records))} for host in ("w2", "w3")])
    assert [one["seconds"] for one in result["cost"]["services"]["outages"]] == seconds
    assert result["lines"][1][0] == ("!" if seconds else "✓")
    assert result["application_lines"][0].startswith("Service a/shop kept an endpoint on node-1, which was off, for" if seconds else NONE)
