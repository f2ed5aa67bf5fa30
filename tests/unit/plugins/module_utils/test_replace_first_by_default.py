# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unless the owner insists, a replacement that cannot come first costs no more than a bounded wait."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import REVISION, released

from builders.paced_drain import World, owned_by
from builders.pod_restart import Cluster

DEFAULT: dict[str, Any] = {"replace_first": True, "fall_back": True}
Change = Callable[[Any], object]


def listing(resource: str, **spec: Any) -> Change:
    return lambda world: world.lists.update({resource: [{"spec": spec}]})


def while_the_old_pod_runs(status: dict[str, Any]) -> Change:
    def change(world: Any) -> None:
        advance = world.advance

        def blocked(pod: dict[str, Any]) -> None:
            advance(pod)
            if any(map(released, world.of("a"))):
                pod["status"], pod["since"] = status, world.now

        world.advance = blocked

    return change


def without_a_second_pod(world: Any) -> None:
    """A quota that another pod has used up since the dry run."""
    sleep = world.sleep

    def limited(seconds: float) -> None:
        sleep(seconds)
        if any(map(released, world.of("a"))):
            world.pods = list(filter(released, world.pods))

    world.sleep = limited


def refusing(refused: Callable[[Any, str, str], bool]) -> Change:
    def change(world: Any) -> None:
        send = world.send
        world.send = lambda method, url, *rest: Answer(403, "denied") if refused(world, method, url) else send(method, url, *rest)

    return change


UNPLACED = {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]}
AT_ONCE: dict[str, Change] = {
    "paused": lambda world: world.apps["a"]["spec"].update(paused=True),
    "operator": lambda world: world.apps["a"]["metadata"].update(ownerReferences=owned_by("Cluster", "top")),
    "quota": lambda world: setattr(world, "denial", "exceeded quota: all, requested: pods=1, used: pods=1, limited: pods=1"),
    "service": listing("services", selector={REVISION: "a"}),
    "policy": listing("networkpolicies", ingress=[{"from": [{"podSelector": {"matchLabels": {REVISION: "a"}}}]}]),
    "adoption": listing("replicasets", selector={"matchLabels": {"app": "a"}}),
    "unreadable": refusing(lambda _world, _method, url: "networkpolicies" in url),
    "patch": refusing(lambda _world, method, url: method == "PATCH" and "dryRun" not in url),
}
LATER: dict[str, tuple[Change, float]] = {
    "unschedulable": (while_the_old_pod_runs(UNPLACED), 12),
    "crashing": (while_the_old_pod_runs({"containerStatuses": [{"restartCount": 2}]}), 0),
    "not created": (without_a_second_pod, 30),
    "never ready": (while_the_old_pod_runs({"phase": "Running"}), 100),
}
CASES = {**{name: (change, 0) for name, change in AT_ONCE.items()}, **LATER}


def test_a_single_replica_stays_up() -> None:
    world = World().app("a", "w1")
    world.lists = {
        "services": [{"spec": {"selector": {"app": "a"}}}, {"spec": {}}],
        "replicasets": [{"spec": {"selector": {"matchLabels": {"app": "a", REVISION: "a"}}}}],
        "networkpolicies": [{"spec": {"podSelector": {}}}],
    }
    assert world.module(**DEFAULT).unannounced() == []
    assert (world.drain(**DEFAULT).evicted, world.least, list(world.warnings)) == ({"a": [17]}, {"a": 1}, [])


@pytest.mark.parametrize("case", CASES)
def test_a_drain_falls_back_and_names_the_workload(case: str) -> None:
    world, (change, seconds) = World().app("a", "w1"), CASES[case]
    change(world)
    announced = world.module(**DEFAULT).unannounced()
    world.drain(timeout=200, **DEFAULT)
    assert "Deployment shop/a" in str([*announced, *world.warnings])
    assert world.leave().evicted["a"] == [pytest.approx(seconds, abs=1)]
    assert len(world.pods) == 1 and not released(world.pods[0])


@pytest.mark.parametrize("killed", [False, True])
def test_without_room_the_pod_returns_with_its_node(killed: bool) -> None:
    world = World().app("a", "w1")
    world.full = ("w2", "w3")
    (world.killed(**DEFAULT) if killed else world).drain(**DEFAULT).leave()
    assert [pod["spec"]["nodeName"] for pod in world.pods] == ["w1"] and world.evicted["a"] == [pytest.approx(12, abs=1)]


def test_a_pod_that_may_not_be_evicted_without_its_owner_gets_it_back() -> None:
    world = World().app("a", "w1")
    refusing(lambda world, _method, url: url.endswith("/eviction") and any(map(released, world.pods)))(world)
    assert world.drain(timeout=200, **DEFAULT).evicted["a"] == [pytest.approx(100, abs=2)]


@pytest.mark.parametrize("case", ["paused", "service", "patch", *LATER])
def test_a_restart_of_pods_falls_back_too(case: str) -> None:
    world, (change, seconds) = Cluster().app("a", "w1"), CASES[case]
    change(world)
    result = world.restart(**DEFAULT)
    assert (result["restarted"], result["left"], world.evicted["a"]) == (["shop/a-10"], [], [pytest.approx(seconds, abs=4)])
