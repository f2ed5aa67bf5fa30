# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What holds for every cluster: quorum, the order of visits, and the rotation of encryption keys. Each run tests the same examples."""

from __future__ import annotations

import itertools

from hypothesis import given, seed
from hypothesis import strategies as st

from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import etcd_verdict
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import visits, walking_order

from builders.cluster_plan import CONTROL_PLANES
from builders.encryption import NEW, NEWEST, OLD, PLAIN, Cluster, by, keys, secrets, steps_of

SEED = 20261226
# Mostly healthy: otherwise nearly every example is refused for the first reason.
STATES = st.sampled_from(["voter"] * 6 + ["down", "learner"])


@seed(SEED)
@given(st.lists(STATES, min_size=3, max_size=7), st.data())
def test_the_gate_opens_only_if_a_majority_of_voters_stays(states, data):
    members = [
        {"name": f"cp{number}", "id": str(number), "healthy": state != "down", "learner": state == "learner", "alarms": []}
        for number, state in enumerate(states)
    ]
    visited = data.draw(st.sampled_from([member["name"] for member in members if not member["learner"]] or ["w1"]))
    others = [member for member in members if member["name"] != visited]
    # The run is told of every member that is down, so that nothing but the quorum can refuse it.
    absent = [member["name"] for member in others if not member["healthy"]]
    voters = len(states) - states.count("learner")
    staying = sum(member["healthy"] and not member["learner"] for member in others)
    assert bool(etcd_verdict(members, visited, absent).problems) == ("learner" in states or 2 * staying <= voters)


@st.composite
def clusters(draw):
    control_planes = [f"cp{number}" for number in range(draw(st.integers(1, 7)))]
    workers = [f"w{number}" for number in range(draw(st.integers(0, 12)))]
    leader, router = (draw(st.none() | st.sampled_from(control_planes)) for _role in range(2))
    return draw(st.permutations(control_planes)), draw(st.permutations(workers)), leader, router


@seed(SEED)
@given(clusters())
def test_the_leader_and_the_active_router_are_visited_last(cluster):
    control_planes, workers, leader, router = cluster
    last = list(dict.fromkeys(host for host in (leader, router) if host))
    assert walking_order(*cluster) == {"control_planes": [host for host in control_planes if host not in last] + last, "workers": workers}


@seed(SEED)
@given(clusters(), st.data(), st.integers(1, 100))
def test_each_node_is_visited_once_and_first_where_a_run_stopped(cluster, data, percent):
    control_planes, workers, _leader, _router = cluster
    todo, stopped_at = (data.draw(st.sets(st.sampled_from(control_planes + workers))) for _subset in range(2))
    made = visits(walking_order(*cluster, stopped_at), todo, f"{percent}%")
    for group, hosts in (("control_planes", control_planes), ("workers", workers)):
        assert sorted(made[group]) == sorted(todo.intersection(hosts))
        assert set(made[group][: len(stopped_at.intersection(made[group]))]) <= stopped_at
    assert made["at_once"] == 1 or 1 < made["at_once"] <= len(workers) * percent / 100


CHANGES = st.tuples(
    st.permutations([OLD, NEW, NEWEST]),
    st.sampled_from(["secretbox", "aesgcm", "identity"]),
    st.sampled_from([["secrets"], ["configmaps"], ["secrets", "configmaps"]]),
)


@seed(SEED)
@given(st.sampled_from([PLAIN, secrets("old", "identity")]), st.lists(st.tuples(CHANGES, st.integers(0, 9)), max_size=4), CHANGES)
def test_every_object_stays_readable_whichever_rotations_were_killed(before, killed, last):
    """`Cluster` fails as soon as an API server cannot read what another has written."""
    cluster = Cluster(dict.fromkeys(CONTROL_PLANES, before))
    for (order, provider, resources), steps in [*killed, (last, None)]:
        list(itertools.islice(steps_of(cluster, keys(*order, provider=provider, resources=resources)), steps))
    providers = by("identity") if provider == "identity" else by(f"{provider} {order[0]['name']}", "identity")
    assert cluster.layouts == dict.fromkeys(CONTROL_PLANES, dict.fromkeys(resources, providers))
