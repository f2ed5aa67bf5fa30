# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a cluster goes on without one of its nodes, and whether that one serves again."""

from __future__ import annotations

import json
from datetime import datetime, timezone
from typing import Any, cast

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import NO_STATUS, EtcdError, Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import api_server_problems, etcd_verdict, majority, others_serve
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.node_serving import behind, node_problems, when_booted, when_started

from builders.machines import objects

NODES = objects("drain/nodes.json")


def member(number: int, **differs: Any) -> Member:
    address = f"https://198.18.64.1{number}"
    made: Any = {
        **NO_STATUS,
        "name": f"cp{number}",
        "id": str(number),
        "peer_urls": [f"{address}:2380"],
        "client_urls": [f"{address}:2379"],
        "learner": False,
        "healthy": True,
        "alarms": [],
        **differs,
    }
    return cast(Member, made)


@pytest.mark.parametrize(("voters", "needed"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)])
def test_etcd_needs_more_than_half(voters: int, needed: int) -> None:
    assert majority(voters) == needed


def test_three_do_without_one() -> None:
    assert etcd_verdict([member(1), member(2), member(3)], "cp2") == ([], "etcd has 2 healthy of 3 voters without cp2, and needs 2")
    # The one that is worked on may be ill: that may be why.
    assert etcd_verdict([member(1), member(2, healthy=False), member(3)], "cp2").problems == []


def test_a_worker_is_no_member() -> None:
    assert etcd_verdict([member(1), member(2), member(3)], "w1") == ([], "etcd has all of its 3 voters")


@pytest.mark.parametrize(
    ("others", "problems"),
    [
        ([member(3, healthy=False)], ["etcd's member cp3 is not healthy", "etcd has 1 healthy of 3 voters without cp2, and needs 2"]),
        ([member(3, learner=True)], ["etcd's member cp3 is still a learner"]),
        ([member(3, alarms=["NOSPACE"])], ["etcd's member cp3 has the alarm NOSPACE"]),
        ([member(3), member(4), member(5, healthy=False)], ["etcd's member cp5 is not healthy"]),
    ],
)
def test_what_stands_in_the_way(others: list[Member], problems: list[str]) -> None:
    assert etcd_verdict([member(1), member(2), *others], "cp2").problems == problems


def test_a_small_etcd_is_told_of_and_not_refused() -> None:
    said = "etcd has 1 healthy of 2 voters without cp2, and needs 2: the cluster does not answer while it is worked on"
    assert etcd_verdict([member(1), member(2)], "cp2") == ([], said)
    assert etcd_verdict([member(1)], "cp1").problems == []


def test_every_other_control_plane_has_to_serve() -> None:
    nodes = [parse_node(node) for node in NODES]
    assert [node["name"] for node in others_serve(nodes, "w3")] == ["cp1"] and others_serve(nodes, "cp1") == []
    assert api_server_problems({"cp1": None, "cp3": "no route to host"}) == ["the API server of cp3 is not ready: no route to host"]


def test_a_node_that_serves_again() -> None:
    node = NODES[0]
    told = next(one["lastHeartbeatTime"] for one in node["status"]["conditions"] if one["type"] == "Ready")
    # The API has whole seconds.
    began = datetime.fromisoformat(told.replace("Z", "+00:00")).timestamp() + 0.9
    boot = node["status"]["nodeInfo"]["bootID"]
    assert node_problems(node, "", began, boot) == node_problems(node, "1.37.2", began, boot) == []
    assert node_problems(node, "1.38.0", began, boot) == ["its kubelet reports 1.37.2, not 1.38.0"]
    assert node_problems(node, "", began + 1, boot) == ["the kubelet of cp1 has not reported since it was started"]
    # Whatever the clock says: a machine may boot with one that is behind.
    assert node_problems(node, "", 0, "another boot") == ["the kubelet of cp1 has not reported since it was started"]
    unready = json.loads(json.dumps(node))
    next(one for one in unready["status"]["conditions"] if one["type"] == "Ready")["status"] = "False"
    assert node_problems(unready, "", began, boot) == ["cp1 is not Ready"]


def test_a_clock_that_was_set_after_the_kubelet_has_reported() -> None:
    """A kubelet reports again after five minutes only, where nothing changes."""
    then = datetime(2026, 12, 19, 1, 56, 54, tzinfo=timezone.utc).timestamp()
    unit = {"MainPID": "812", "ExecMainStartTimestamp": "Sat 2026-12-19 01:56:54 UTC"}
    assert when_started(unit, then + 3600) == then and when_started(unit, then - 3600) == then - 3600


def test_the_boot_time_is_that_of_the_clock_that_was_behind():
    then = datetime(2026, 12, 28, 0, 9, 59, tzinfo=timezone.utc).timestamp()
    assert when_booted({"UserspaceTimestamp": "Mon 2026-12-28 00:09:59 UTC"}, then + 3600) == then and when_booted({}, then) == then


class Etcd:
    """An etcd whose members have applied so many entries; one without a number does not answer."""

    def __init__(self, *applied: int | None) -> None:
        self.members = [member(number) for number in range(1, len(applied) + 1)]
        self.applied = dict(zip((one["client_urls"][0] for one in self.members), applied))

    def ask(self, url: str, _body: Any) -> Any:
        applied = self.applied[url.removesuffix("/v3/maintenance/status")]
        if applied is None:
            raise EtcdError("no answer")
        # Numbers are texts in the gateway's JSON.
        return {"raftAppliedIndex": str(applied)}

    def behind(self, name: str, **differs: Any) -> list[str]:
        return behind(self.ask, self.members, name, lambda _ask, members: [cast(Member, {**one, **differs}) for one in members])


def test_a_member_that_has_caught_up() -> None:
    assert Etcd(5000, 4950, 5001).behind("cp2") == [] and Etcd(None, 4950, 5001).behind("cp2") == []
    assert Etcd(5000, 4000, 5001).behind("cp2") == ["etcd's member cp2 is 1001 entries behind"]
    assert Etcd(1, 1, 1).behind("cp9") == ["etcd has no member cp9"]
    assert Etcd(1, 1, 1).behind("cp2", healthy=False) == ["etcd's member cp2 is not healthy"]
    assert Etcd(1, 1, 1).behind("cp2", learner=True) == ["etcd's member cp2 is a learner"]


def test_a_member_that_is_known_to_be_down_counts_for_the_quorum_alone() -> None:
    three = [member(1), member(2), member(3, healthy=False)]
    assert etcd_verdict(three, "w1").problems == ["etcd's member cp3 is not healthy"]
    assert etcd_verdict(three, "w1", ["cp3"]).problems == []
    assert etcd_verdict(three, "cp2", ["cp3"]).problems == ["etcd has 1 healthy of 3 voters without cp2, and needs 2"]
    assert etcd_verdict([*three, member(4), member(5)], "cp2", ["cp3"]).problems == []
    assert [[node["name"] for node in others_serve(map(parse_node, NODES), "w3", absent)] for absent in ([], ["cp1"])] == [["cp1"], []]
