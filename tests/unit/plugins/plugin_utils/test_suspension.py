# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A suspended node stays out until resume_node, and never shares that with a second control plane."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import diagnose
from builders import repair
from builders.cluster_plan import CLUSTER, LEASE, RUN, WORKERS, cluster, living, marked, walked
from builders.paced_drain import World


def suspended(*hosts, ready=True, **differs):
    nodes = marked(*hosts, ready=ready)
    return cluster(nodes=[{**one, "annotations": {MAINTENANCE: RUN, SUSPENDED: RUN}} if one["name"] in hosts else one for one in nodes], **differs)


def refusal(**differs):
    with pytest.raises(RefusedPlan) as refused:
        walked(**differs)
    return str(refused.value)


def test_the_visit_is_that_of_a_reboot_without_the_return():
    plan = walked(procedure="suspend_node", run=("cp2",))
    assert plan["visits"]["cp2"] == {**walked(run=("cp2",))["visits"]["cp2"], "returns": False}
    assert plan["todo"] == ["cp2"] and plan["drains"]
    assert "may be powered off" in plan["closing"][-1] and "resume_node --limit cp2" in plan["closing"][-1]


@pytest.mark.parametrize(
    ("procedure", "state", "todo"),
    [
        ("suspend_node", suspended("cp2"), []),
        ("suspend_node", cluster(nodes=marked("cp2"), lease={**LEASE, "procedure": "suspend_node"}), ["cp2"]),
        ("resume_node", CLUSTER, []),
        ("resume_node", suspended("cp2", ready=False), ["cp2"]),
        ("resume_node", cluster(nodes=marked("cp2"), lease={**LEASE, "procedure": "suspend_node"}), ["cp2"]),
        ("resume_node", cluster(nodes=marked("cp2"), lease={**LEASE, "procedure": "resume_node"}), ["cp2"]),
    ],
)
def test_a_repeated_run_does_what_is_left(procedure, state, todo):
    plan = walked(procedure=procedure, run=("cp2",), cluster=state, lease_verdict="dead")
    assert (plan["todo"], plan["warnings"]) == (todo, [])


def test_a_control_plane_returns_while_another_is_down():
    state = suspended("cp2")
    state["nodes"][2] = {**state["nodes"][2], "ready": False}
    state["etcd_members"][2]["healthy"] = False
    visit = walked(procedure="resume_node", run=("cp2",), cluster=state, found={**living(), "cp3": None})["visits"]["cp2"]
    assert (visit["enters"], visit["returns"], visit["proxies"]) == (False, True, ["cp1", "cp2"])


@pytest.mark.parametrize("procedure", ["suspend_node", "resume_node"])
def test_one_node_must_be_named(procedure):
    assert "works on one node, and this run has 6 hosts" in refusal(procedure=procedure)


@pytest.mark.parametrize(("control_planes", "why"), [(("cp1",), "is the only control plane"), (("cp1", "cp2"), "etcd has no quorum")])
def test_a_node_that_the_api_needs_is_refused(control_planes, why):
    kept = {kind: [one for one in CLUSTER[kind] if one["name"] in (*control_planes, *WORKERS)] for kind in ("nodes", "etcd_members")}
    found = {host: one for host, one in living().items() if host in (*control_planes, *WORKERS)}
    assert why in refusal(procedure="suspend_node", run=("cp1",), control_planes=control_planes, cluster=cluster(**kept), found=found)


@pytest.mark.parametrize("procedure", ["site", "reboot", "etcd_defragment", "renew_certificates", "change_endpoint"])
def test_other_playbooks_refuse_with_the_command(procedure):
    assert "w1: is suspended; first run `ansible-playbook quorum.kubeadm.resume_node --limit w1`" in refusal(procedure=procedure, cluster=suspended("w1"))


@pytest.mark.parametrize(
    "run", [{"procedure": "suspend_node", "run": ("cp3",)}, {"run": ("cp3",)}, {"procedure": "remove_node", "run": ("cp3",), "words": {"remove": "cp3"}}]
)
def test_no_second_control_plane_is_taken_out_though_the_first_still_runs(run):
    assert "cp2: is suspended" in refusal(cluster=suspended("cp2"), **run)


def test_nor_after_a_suspension_that_was_killed():
    state = cluster(nodes=marked("cp2"), lease={**LEASE, "procedure": "suspend_node"})
    assert "cp2: was left out of service" in refusal(procedure="suspend_node", run=("cp3",), cluster=state, lease_verdict="dead")


def test_workers_are_visited_without_it():
    assert "use --limit 'all:!cp1:!cp2:!cp3'" in refusal(cluster=suspended("cp1"))
    plan = walked(cluster=suspended("cp1"), run=WORKERS, words={"reboot_all": True})
    assert (plan["todo"], plan["left_behind"]["nodes"]) == (list(WORKERS), ["cp1"])
    assert plan["visits"]["w1"]["serving"] != "cp1"
    assert "left it out of service" not in str(plan["warnings"])


def test_it_can_be_removed():
    assert walked(procedure="remove_node", cluster=suspended("w1"), words={"remove": "w1"}, said=["remove"])["todo"] == ["w1"]


@pytest.mark.parametrize("silent", [{}, {"cp2": "No route to host"}])
def test_verify_and_repair_tell_it_from_an_interrupted_run(silent):
    facts = repair.facts(entered="cp2", cp1={"drained": ["cp2"]}, cp2={"stopped": {"keepalived.service": "inactive"}})
    facts.cluster["nodes"][1]["annotations"][SUSPENDED] = RUN
    (cause,) = diagnose(replace(facts, silent=silent))
    assert (cause.kind, cause.step) == ("suspended", None) and "resume_node --limit cp2" in cause.remedy


def test_the_node_is_uncordoned_only_after_it_is_resumed():
    world = World()
    assert world.module().set_suspended(True, check_mode=True)["changed"]
    assert [world.module().set_suspended(True, check_mode=False)["changed"] for _run in range(2)] == [True, False]
    with pytest.raises(Refused, match="w1 is suspended"):
        world.leave()
    assert world.module().look()["spec"]["unschedulable"]
    world.module().set_suspended(False, check_mode=False)
    world.leave()
    assert not world.module().look()["spec"].get("unschedulable")
