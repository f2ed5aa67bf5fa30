# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's actions on the controller: the scene, what is kept of a round, and the report, by rounds recorded in the lab."""

from __future__ import annotations

import html.parser
import json
import re
import shutil
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import record_action, report_action, scene_action

from builders.actions import run_action

ROUNDS = Path(__file__).parents[2] / "fixtures" / "drill" / "rounds"


def run(plugin: ModuleType, **arguments: Any) -> dict[str, Any]:
    return run_action(plugin, arguments)


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    shutil.copytree(ROUNDS, tmp_path / "rounds")
    return tmp_path


def test_a_scene_that_may_not_begin_fails() -> None:
    look = {"holds_vip": True, "worth": 0, "haproxy": {"active": True, "backends": []}, "keepalived": {"active": True}}
    nodes = {"cp1": {"name": "cp1", "control_plane": True}, "w1": {"name": "w1", "control_plane": False}}
    looked = [{"item": "cp1", "proxy": look}, {"item": "cp2", "msg": "unreachable"}]
    result = run(scene_action, fault="haproxy_killed", looked=looked, nodes=nodes, proxies=["cp1"])
    assert result["failed"]
    assert result["msg"] == "cp1 sees 0 of 1 API servers"
    assert (result["scene"]["target"], result["scene"]["probes"]) == ("cp1", ["w1"])


def test_a_round_is_kept_whole(directory: Path) -> None:
    kept = json.loads((ROUNDS / "active_router_frozen-01.json").read_text())
    text = "\n".join(json.dumps(record) for record in kept["records"]["w1"])
    result = run(
        record_action,
        path=str(directory / "rounds" / "active_router_frozen-02.json"),
        fault="active_router_frozen",
        repeat=2,
        scene={"active_router": "cp1", "target": "cp1"},
        events=kept["events"],
        measured=[{"item": "w1", "records": text}, {"item": "w2", "msg": "unreachable"}],
    )
    again = json.loads((directory / "rounds" / "active_router_frozen-02.json").read_text())
    assert result["changed"]
    assert again["records"] == kept["records"]
    assert again["figures"] == result["figures"]
    assert result["figures"]["w1"]["outage"] == pytest.approx(0.699, abs=0.001)


def test_the_report_fails_with_what_did_not_hold(directory: Path) -> None:
    configured = [{"item": "cp1", "timings": {"priority": 200, "announce_again": 1000}}, {"item": "cp2", "timings": {"priority": 150, "announce_again": 1000}}]
    result = run(report_action, directory=str(directory), configured=configured, cluster="api.lab.test:16443")
    assert result["failed"]
    assert result["msg"] == "VRRP alone blocked: an outage of 2.09 s is more than 1 s"
    assert [(row["fault"], row["held"], row["computed"]) for row in result["faults"]] == [("active_router_frozen", True, 0.392), ("vrrp_blocked", False, None)]
    assert json.loads((directory / "drill.json").read_text())["faults"] == result["faults"]


def test_a_wider_budget_holds(directory: Path) -> None:
    result = run(report_action, directory=str(directory), budget=3.0, timings={"announce_again": 0})
    assert (result["failed"], result["msg"]) == (False, "every fault held its budget")
    assert [row["computed"] for row in result["faults"]] == [0.397, 0.05]


def test_a_starved_client_speaks_against_the_figures_everywhere(directory: Path) -> None:
    path = directory / "rounds" / "active_router_frozen-01.json"
    kept = json.loads(path.read_text())
    kept["figures"]["w1"]["late"] = 0.46
    path.write_text(json.dumps(kept))
    run(report_action, directory=str(directory))
    doubt = json.loads((directory / "drill.json").read_text())["doubt"]
    assert doubt.startswith("In 1 of 2 rounds")
    assert doubt in (directory / "drill.html").read_text()


# From the lab, where keepalived on cp2 was stopped for 0.42 s.
MOVED = [["h", 19.804, "cp2"], ["h", 22.621, "cp1"], ["h", 22.743, "cp2"]]
ENDED = ["ended", 42.185]


def report_of_slow_disk(directory: Path, routers: list[Any], stalls: list[Any]) -> dict[str, Any]:
    (directory / "rounds").mkdir()
    run(
        record_action,
        path=str(directory / "rounds" / "etcd_disk_slow-01.json"),
        fault="etcd_disk_slow",
        scene={"active_router": "cp2", "target": "cp1"},
        events=[["begin", 26.6]],
        measured=[
            {
                "item": "w1",
                "records": "\n".join(map(json.dumps, [["r", 26, 26.1, None], ["w", 26, 26.1, None, 1], ["v", 26.1, 1], *routers, ["k", [1]], ["z", 42]])),
            }
        ],
        load=[ENDED],
        stalls=stalls,
    )
    return run(report_action, directory=str(directory))


@pytest.mark.parametrize(
    ("stalls", "cause"),
    [
        ([["blocked", 19.802, 0.401], ["blocked", 22.745, 0.398], ENDED], "keepalived was stopped or blocked in the kernel for 0.40 s"),
        ([["paused", 22.6, 0.5], ENDED], "the machine was paused for 0.50 s"),
        ([["waited", 25.3, 3.0], ENDED], "keepalived waited 3.00 s for a processor"),
        ([["paused", 23.3, 0.5], ["logged", 4.575, "HAProxy serves"], ENDED], "no stall was measured"),
        ([["logged", 22.6, "HAProxy is dead"], ENDED], 'no stall was measured; its log has "HAProxy is dead"'),
        ([["begun", 0.164]], "the measurement of stalls ended early"),
        ([["ended", 20.0]], "the measurement of stalls ended early"),
    ],
)
def test_a_move_is_explained_and_still_fails(tmp_path: Path, stalls: list[Any], cause: str) -> None:
    result = report_of_slow_disk(tmp_path, MOVED, stalls)
    assert result["failed"]
    assert result["msg"].endswith(f": the address moved 2 times, in round 1 the address left cp2 4.0 s before the fault began (there, {cause})")
    assert html.escape(cause) in (tmp_path / "drill.html").read_text()


@pytest.mark.parametrize(("routers", "stalls", "problems"), [(MOVED, [], ["the address moved 2 times"]), (MOVED[:1], [["paused", 19.8, 0.2], ENDED], [])])
def test_an_explanation_needs_a_move_and_a_measurement(tmp_path: Path, routers: list[Any], stalls: list[Any], problems: list[str]) -> None:
    assert report_of_slow_disk(tmp_path, routers, stalls)["faults"][0]["problems"] == problems


def test_nothing_measured_is_a_failure(tmp_path: Path) -> None:
    result = run(report_action, directory=str(tmp_path))
    assert (result["failed"], result["msg"]) == (True, "no round was measured")


class Page(html.parser.HTMLParser):
    """Counts what a page consists of, and what it would fetch."""

    def __init__(self) -> None:
        super().__init__()
        self.found: dict[str, int] = {}
        self.fetched: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.found[tag] = self.found.get(tag, 0) + 1
        self.fetched += [str(value) for name, value in attrs if name in ("src", "href") and not str(value).startswith("#")]


def test_the_page_needs_nothing_else_and_shows_every_fault(directory: Path) -> None:
    run(report_action, directory=str(directory), cluster="<api>")
    text = (directory / "drill.html").read_text()
    page = Page()
    page.feed(text)
    assert page.fetched == []
    assert "http" not in re.sub(r"<!doctype html>", "", text)
    # A picture and a bar for each of two faults.
    assert (page.found["figure"], page.found["svg"], page.found["section"]) == (2, 4, 2)
    assert "1 of 2 faults held their budget" in text
    assert "&lt;api&gt;" in text
    # The address moved twelve times; the shaded outage says how long it was.
    assert text.count(">cp2</text>") + text.count(">cp1</text>") >= 8
    assert "2.09 s</text>" in text
    assert "NaN" not in text
