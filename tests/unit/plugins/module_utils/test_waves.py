# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waves on generated clusters. The survey, the choice and the pacing are the product's; the scheduler, the budgets and the verdict are this file's."""

from __future__ import annotations

import copy
import random
from dataclasses import dataclass, field

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.pacing import Candidate, Standing, may_leave
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import read_survey
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.waves import next_wave
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import wave_groups

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"


@dataclass
class App:
    nodes: list[str]
    """Of each ready pod."""
    kind: str = "free"
    """Or `pinned` to its node, `zonal` for its zone, `alone` on its node, or `heavy`: only such a pod requests a CPU."""
    tolerance: int = 1
    budget: int | None = None


@dataclass
class Cluster:
    apps: list[App]
    zones: dict[str, str] = field(default_factory=lambda: dict.fromkeys("abcdef", ""))
    cpus: int = 100

    def pod(self, name, app, number, node):
        apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": HOST, "labelSelector": {"matchLabels": {"a": name}}}]}}
        needs = {
            "pinned": {"nodeSelector": {HOST: node}},
            "zonal": {"nodeSelector": {ZONE: self.zones[node]}},
            "alone": {"affinity": apart},
            "heavy": {"containers": [{"resources": {"requests": {"cpu": "1"}}}]},
        }
        owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": name, "controller": True}
        return {
            "metadata": {"namespace": "n", "name": f"{name}-{number}", "labels": {"a": name}, "ownerReferences": [owner]},
            "spec": {"nodeName": node, **needs.get(app.kind, {})},
            "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]},
        }

    def survey(self):
        found = {kind: [] for kind in ("pods", "replicasets", "deployments", "poddisruptionbudgets")}
        status = {"allocatable": {"cpu": str(self.cpus), "pods": "110"}}
        found["nodes"] = [{"metadata": {"name": node, "labels": {HOST: node, ZONE: zone}}, "status": status} for node, zone in self.zones.items()]
        for index, app in enumerate(self.apps):
            metadata = {"namespace": "n", "name": (name := f"app{index}")}
            found["pods"] += [self.pod(name, app, number, node) for number, node in enumerate(app.nodes)]
            found["replicasets"].append({"metadata": {**metadata, "ownerReferences": [{"kind": "Deployment", "name": name, "controller": True}]}})
            strategy = {"rollingUpdate": {"maxUnavailable": app.tolerance}}
            found["deployments"].append({"metadata": metadata, "spec": {"replicas": len(app.nodes), "strategy": strategy}})
            if app.budget is not None:
                selector = {"selector": {"matchLabels": {"a": name}}}
                found["poddisruptionbudgets"].append({"metadata": metadata, "spec": selector, "status": {"disruptionsAllowed": app.budget}})
        return read_survey(lambda path, *_selector, **_options: found.get(path.rpartition("/")[2], []))

    def selected(self, app, origin, wave):
        return [node for node, zone in self.zones.items() if node not in wave and app.kind != "pinned" and (app.kind != "zonal" or zone == self.zones[origin])]

    def accepts(self, app, node):
        if app.kind == "heavy":
            return sum(other.nodes.count(node) for other in self.apps if other.kind == "heavy") < self.cpus
        return app.kind != "alone" or node not in app.nodes

    def drain(self, app, wave, chance):
        """Evict while the pacing and the budget allow. Return the most pods that were down, those that stay down, and those that could not be evicted."""
        waiting = [Candidate(node, str(at), not self.selected(app, node, wave), app.budget is not None) for at, node in enumerate(app.nodes) if node in wave]
        size, starting, pending, worst = len(app.nodes), 0, [], 0
        while True:
            down = starting + len(pending)
            worst = max(worst, down)
            allowed = may_leave([Standing(waiting, size - down, size - sum(pod.bound for pod in pending), app.tolerance)])
            if allowed and (app.budget is None or down < app.budget):
                # The worst order for a budget: pods that do not come back go first.
                waiting.remove(pod := max(allowed, key=lambda one: one.bound))
                if places := [node for node in self.selected(app, pod.node, wave) if self.accepts(app, node)]:
                    app.nodes[int(pod.name)] = chance.choice(places)
                    starting += 1
                else:
                    pending.append(pod)
            elif starting:
                starting -= 1
            else:
                return worst, len(pending), len(waiting)


def generated(chance):
    zones = "xyz"[: chance.randint(1, 3)]
    cluster = Cluster([], {f"w{number}": chance.choice(zones) for number in range(chance.randint(2, 14))}, chance.randint(1, 3))
    for _number in range(chance.randint(1, 7)):
        app = App([], chance.choice(["free", "pinned", "zonal", "alone", "heavy", "heavy"]), budget=chance.choice([None, None, None, 0, 1, 2]))
        cluster.apps.append(app)
        for node in chance.choices(list(cluster.zones), k=chance.randint(1, 8)):
            app.nodes += [node] * cluster.accepts(app, node)
        app.tolerance = max(1, min(chance.randint(1, 3), len(app.nodes) - 1))
    return cluster


def assert_tolerated(cluster, wave, drain, chance):
    """Each application is within its tolerance, or has pods on one node of the wave and fares as if that went alone."""
    before = copy.deepcopy(cluster)
    for app, earlier in zip(cluster.apps, before.apps, strict=True):
        hit = [node for node in app.nodes if node in wave]
        worst, pending, kept = cluster.drain(app, wave, chance) if drain else (len(hit), len(hit), 0)
        if len(wave) > 1 and hit and (kept or worst > (min(app.tolerance, len(app.nodes) - 1) if app.budget is None else app.budget)):
            assert len(set(hit)) == 1, (wave, earlier)
            alone, same = copy.deepcopy((before, earlier))
            assert not drain or alone.drain(same, hit[:1], chance) == (worst, pending, kept), (wave, earlier)


@pytest.mark.parametrize("drain", [True, False])
def test_no_wave_exceeds_what_a_workload_tolerates_and_every_node_is_visited(drain):
    sizes = []
    for seed in range(150):
        print("seed", seed)
        chance = random.Random(seed)
        cluster, limit, visited = generated(chance), chance.randint(2, 6), []
        for waiting in wave_groups(list(cluster.zones), limit, cluster.zones):
            while left := [node for node in waiting if node not in visited]:
                wave = next_wave(cluster.survey(), left, limit, drain=drain)
                assert 0 < len(wave) <= limit
                assert len({cluster.zones[node] for node in wave}) == 1
                assert_tolerated(cluster, wave, drain, chance)
                visited += wave
                sizes.append(len(wave))
        assert sorted(visited) == sorted(cluster.zones)
    assert sum(size > 1 for size in sizes) > len(sizes) / 4, "waves of one node would pass all the above"


def apps(nodes, *settings, **named):
    return [App(list(own), *settings, **named) for own in nodes.split()]


CASES = {
    "replicas are kept apart if possible": (Cluster(apps("ab bc cd de ef fa")), {}, "ace"),
    "pods that can move do not limit it": (Cluster(apps("ab bc ca", budget=1)), {"waiting": "abc"}, "abc"),
    "without a drain they do": (Cluster(apps("ab bc ca")), {"waiting": "abc", "drain": False}, "a"),
    "the emptiest nodes go while none is done": (Cluster(apps("a b c")), {}, "def"),
    "later groups are not done": (Cluster(apps("a")), {"waiting": "abcd", "later": "ef"}, "bcd"),
    "then the order counts": (Cluster(apps("a")), {"waiting": "abcd"}, "abc"),
    "one of several rivals goes in each wave": (Cluster(apps("def", "pinned")), {}, "abd"),
    "or as many as their budget allows": (Cluster(apps("def", "pinned", budget=2)), {}, "ade"),
    "unrelated single pods go together": (Cluster(apps("a b c", "pinned")), {}, "abc"),
    "not if each has a budget of nothing": (Cluster(apps("a b c", budget=0)), {"waiting": "abc"}, "a"),
    "evicted pods need room": (Cluster(apps("aa bb cc dd ee ff", "heavy"), cpus=3), {}, "ab"),
    "a node is left for them": (Cluster(apps("abcdef")), {"limit": 6}, "abcde"),
    "one zone": (Cluster([], dict(zip("abcd", "xyxy", strict=True))), {"waiting": "bacd"}, "bd"),
    "nodes out of service come first": (Cluster([], dict(zip("abcdef", "xyxyxy", strict=True))), {"out": "de"}, "de"),
    "nodes that are gone": (Cluster(apps("ab")), {"waiting": "yz"}, "yz"),
}


@pytest.mark.parametrize("case", CASES)
def test_the_choice(case):
    cluster, options, wave = CASES[case]
    assert next_wave(cluster.survey(), **{"waiting": "abcdef", "limit": 3, **options}) == list(wave)


def test_a_primary_and_a_replica_under_separate_budgets_do_not_go_together():
    survey = Cluster([App(["a"], "pinned", budget=0), App(["b", "c"], "pinned", budget=1)]).survey()
    primary, replicas = survey["workloads"]
    survey["workloads"] = [{**primary, "ready": 3, "groups": primary["groups"] + replicas["groups"]}]
    assert len(next_wave(survey, "abc", 3)) == 1


def test_workloads_under_one_object_of_an_operator_take_turns():
    survey = Cluster(apps("a b c", "pinned")).survey()
    survey["workloads"] = [{**workload, "top": "CephCluster n/ceph"} for workload in survey["workloads"]]
    assert next_wave(survey, "abc", 3) == ["a"]


def test_groups_stay_small_and_share_the_neighbours():
    workers = [f"w{number}" for number in range(100)]
    groups = wave_groups(workers, 5, {})
    assert [len(group) for group in groups] == [40, 40, 20]
    assert sorted(host for group in groups for host in group) == sorted(workers)
    assert not any(set(workers[:3]) <= set(group) for group in groups)
