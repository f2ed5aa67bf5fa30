# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans of `rotate_ca`, and of other procedures during a rotation."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import turned_back
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import validity
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared

from builders.cluster_plan import CONTROL_PLANES, SIX, node, request
from builders.company import ROOT, Issued
from builders.rotate_ca import FINISH, NEW, RECORD, REVERT, authority, cluster


def plan(state, words=None, procedure="rotate_ca", run=SIX, inputs=None):
    found = {host: one if host in (*run, *CONTROL_PLANES) else None for host, one in state["found"].items()}
    return make_plan(prepared(request(procedure=procedure, words=words, run=run, inputs=inputs, found=found, cluster=state["cluster"]), None))


@pytest.mark.parametrize(
    ("state", "words", "step", "todo"),
    [
        (cluster(), {}, "nothing", ()),
        (cluster("ended"), FINISH, "nothing", ()),
        (cluster(), {"rotate": "all"}, "trust", SIX),
        (cluster(), {"rotate": "Front-Proxy-CA, etcd"}, "trust", CONTROL_PLANES),
        (cluster(cp2="trust"), {"rotate": ["cluster"]}, "trust", set(SIX) - {"cp2"}),
        (cluster("trust", cp3="issue"), {}, "issue", set(SIX) - {"cp3"}),
        (cluster("issue"), {"rotate": "cluster"}, "wait", ()),
        (cluster("issue"), FINISH, "distrust", SIX),
        (cluster("serve", cp1="distrust"), FINISH, "distrust", SIX[1:]),
        (cluster("ended", cp2="distrust"), FINISH, "distrust", ["w1"]),
        (cluster("issue"), REVERT, "issue", SIX),
        (cluster(cp2="trust"), REVERT, "issue", ["cp2"]),
        (cluster("issue", turned_back(RECORD)), REVERT, "wait", ()),
        (cluster(old=authority(-1)), {"rotate": "cluster", "restart_pods": True}, "revive", ()),
    ],
)
def test_the_next_step_follows_from_the_hosts(state, words, step, todo):
    made = plan(state, words)
    assert (made["rotate_ca"]["step"], set(made["todo"])) == (step, set(todo))


@pytest.mark.parametrize(
    ("state", "words", "run", "message"),
    [
        (cluster(), {"rotate": "ectd"}, SIX, "has the unknown name ectd; use -e rotate=all, or"),
        (cluster(), {"rotate": "all", **FINISH}, SIX, "there is none"),
        (cluster("issue"), {"rotate": "etcd"}, SIX, "is waiting for stage 3 of 3"),
        (cluster("issue", w2="trust"), FINISH, SIX, "is not possible yet"),
        (cluster("issue"), {**FINISH, **REVERT}, SIX, "contradicts"),
        (cluster("serve", cp1="distrust"), REVERT, SIX, "is no longer possible, because a host"),
        (cluster(), {"rotate": "all"}, SIX[:-1], "w3: is excluded by --limit"),
        (cluster("issue"), FINISH, SIX[3:], "cp1, cp2 and cp3: are excluded"),
        (cluster("ended", w2="none"), {"rotate": "all"}, SIX, "w2: has missed an earlier rotation"),
        (cluster("ended", w2="none"), {}, SIX, "add -e restart_pods=yes"),
        (cluster("serve", w3="none", down=["w3"]), FINISH, SIX, "rotate_finish=yes --limit 'all,!w3'"),
        (cluster("ended", w2="foreign"), {}, SIX, "w2: belongs to another cluster"),
        (cluster(old=authority(-1)), {"rotate": "etcd"}, SIX, "-e rotate=etcd,cluster"),
        (cluster(old=authority(-1)), {"rotate": "all"}, SIX, "add -e restart_pods=yes"),
    ],
)
def test_refusals(state, words, run, message):
    with pytest.raises(RefusedPlan, match=message):
        plan(state, words, run=run)


@pytest.mark.parametrize(("facts", "message"), [({"keyless": ["etcd"]}, "external CA"), ({"own_flags": {"etcd": ["--cert-file=/x"]}}, "would not update")])
def test_unusual_files_keep_only_their_authority_from_a_rotation(facts, message):
    state = cluster()
    state["found"]["cp2"]["rotation"].update(facts)
    assert plan(state, {"rotate": "cluster"})["todo"]
    with pytest.raises(RefusedPlan, match=f"cp2: .*{message}"):
        plan(state, {"rotate": "all"})


def test_a_controllers_wrong_clock_replaces_nothing_at_once():
    state = cluster(old=authority(-1))
    for found in state["found"].values():
        found["clock_ahead"] = (-200000.0, -200000.0)
    assert plan(state, {"rotate": "cluster"})["rotate_ca"]["step"] == "trust"


@pytest.mark.parametrize("left_at", ["none", "trust", "issue"])
def test_a_worker_that_was_off_comes_back_by_the_named_command(left_at):
    command = "ansible-playbook quorum.kubeadm.rotate_ca -e restart_pods=yes --limit w3"
    assert command in plan(cluster("issue", down=["w3"]), FINISH, run=SIX[:-1])["left_behind"]["notice"]
    back = cluster("ended", w3=left_at, down=["w3"])
    with pytest.raises(RefusedPlan, match=command):
        plan(back, procedure="site")
    assert plan(back, {"restart_pods": True}, run=("w3",))["rotate_ca"]["missed"] == {"w3": {**RECORD, "at_once": True}}


def lost(state, host, machine=None, removed=False):
    """`machine` is what answers in its place."""
    state["found"][host] = machine
    for part, field in (("nodes", "ready"), ("etcd_members", "healthy")):
        state["cluster"][part] = [{**one, field: one["name"] != host} for one in state["cluster"][part] if not (removed and one["name"] == host)]
    return state


def with_addresses(state, procedure, words, run=SIX):
    hosts = {host: {"ansible_host": node(host)["default_address"]} for host in SIX}
    return make_plan(prepared(request(procedure=procedure, words=words, run=run, hosts=hosts, **state), None))


@pytest.mark.parametrize("host", ["cp1", "cp3", "w1"])
@pytest.mark.parametrize("is_reinstalled", [False, True])
@pytest.mark.parametrize(
    ("stages", "words", "step"),
    [
        ({"stage": "none", "cp1": "trust", "cp2": "trust"}, {}, "trust"),
        ({"stage": "trust", "cp1": "issue"}, {}, "issue"),
        ({"stage": "issue"}, FINISH, "distrust"),
        ({"stage": "serve", "cp1": "distrust"}, FINISH, "distrust"),
    ],
)
def test_a_rotation_goes_on_after_a_lost_machine_was_removed(host, is_reinstalled, stages, words, step):
    machine, others = node(host) if is_reinstalled else None, tuple(one for one in SIX if one != host)
    with pytest.raises(RefusedPlan, match=f"remove_node -e remove={host}`") as refusal:
        with_addresses(lost(cluster(**stages), host, machine), "rotate_ca", words)
    assert "not in the inventory" not in str(refusal.value)
    closing = with_addresses(lost(cluster(**stages), host, machine), "remove_node", {"remove": host})["closing"]
    assert f"quorum.kubeadm.rotate_ca{' -e rotate_finish=yes' * bool(words)}`; no machine can join before that" in "".join(closing)
    if not is_reinstalled and host in CONTROL_PLANES:
        with pytest.raises(RefusedPlan, match=f"{host}: is not in the cluster; delete it from the inventory .* --limit 'all:!{host}'"):
            with_addresses(lost(cluster(**stages), host, removed=True), "rotate_ca", words)
    made = with_addresses(lost(cluster(**stages), host, machine, removed=True), "rotate_ca", words, SIX if is_reinstalled else others)
    assert made["rotate_ca"]["step"] == step and made["rotate_ca"]["source"] != host and host not in made["todo"]
    # Tasks choose from these the one that releases the Lease.
    assert host not in made["order"]["control_planes"]


def test_a_removed_control_plane_that_comes_back_does_not_reopen_the_rotation():
    state = cluster("ended", cp1="issue")
    state = lost(state, "cp1", {**state["found"]["cp1"], "api_ready": False}, removed=True)
    with pytest.raises(RefusedPlan, match="remove_node -e remove=cp1") as refusal:
        with_addresses(state, "site", {})
    assert "rotat" not in str(refusal.value)
    assert with_addresses(state, "remove_node", {"remove": "cp1"})["todo"] == ["cp1"]


def test_a_worker_that_returns_before_the_last_stage_makes_the_others():
    made = plan(cluster("issue", w3="none"), {"restart_pods": True}, run=("w3",))
    assert (made["rotate_ca"]["step"], made["todo"]) == ("trust", ["w3"])


@pytest.mark.parametrize("procedure", ["site", "upgrade", "reconfigure", "renew_certificates", "change_endpoint"])
def test_what_runs_kubeadm_waits_for_the_end(procedure):
    with pytest.raises(RefusedPlan, match="is waiting for stage 3 of 3; first finish it with"):
        plan(cluster("issue"), procedure=procedure)


@pytest.mark.parametrize("procedure", ["verify", "reboot", "snapshot", "repair", "etcd_defragment"])
def test_control_planes_in_different_stages_are_one_cluster(procedure):
    assert plan(cluster("trust", cp1="issue"), procedure=procedure)["primary"] == "cp1"


def test_a_worker_that_lacks_only_the_end_has_no_ca_to_drop():
    state = cluster("ended")
    state["found"]["w3"]["authorities"]["rotation"] = {**RECORD, "old": {}, "new": {}}
    assert plan(state, {"restart_pods": True})["rotate_ca"]["missed"]["w3"]["old"] == {"cluster": NEW}


@pytest.mark.parametrize(("state", "is_offered"), [(cluster("issue"), True), (cluster("serve", cp1="distrust"), False)])
def test_taking_back_is_offered_while_it_is_possible(state, is_offered):
    assert any("rotate_revert" in line for line in plan(state)["closing"]) is is_offered


@pytest.mark.parametrize(
    ("names", "commands"),
    [("all", ["rotate_ca"]), ("service_account", ["rotate_ca", "reboot"]), ("etcd,service_account", ["rotate_ca", "reboot"]), ("etcd,front_proxy", [])],
)
def test_a_worker_that_is_down_gets_advice_that_has_an_effect(names, commands):
    notice = plan(cluster(down=["w3"]), {"rotate": names}, run=SIX[:-1])["left_behind"]["notice"]
    assert re.findall(r"`ansible-playbook quorum.kubeadm.(\w+) [^`]*--limit w3`", notice) == commands


@pytest.mark.parametrize(("names", "options"), [("cluster", " -e restart_pods=yes"), ("service_account", " -e restart_pods=yes"), ("etcd", "")])
def test_the_command_for_the_last_stage_restarts_pods_that_need_it(names, options):
    closing = plan(cluster(), {"rotate": names})["closing"]
    assert f"To finish the rotation, run `ansible-playbook quorum.kubeadm.rotate_ca -e rotate_finish=yes{options}`." in closing


@pytest.mark.parametrize(("names", "networks", "is_told"), [("all", ["192.0.2.40"], True), ("cluster", ["192.0.2.40"], False), ("all", [], False)])
def test_a_new_service_account_key_asks_for_a_new_token_of_prometheus(names, networks, is_told):
    closing = plan(cluster(), {"rotate": names}, inputs={"cluster_metrics_networks": networks})["closing"]
    assert any("quorum.kubeadm.monitoring" in line for line in closing) is is_told


def test_the_plan_says_what_each_new_authority_is():
    state, own = cluster(), Issued("prod", ROOT, days=(-1, 1000))
    asked = request(procedure="rotate_ca", words={"rotate": "all"}, inputs={"cluster_certificate_authorities": {"cluster": own.entry}}, **state)
    assert make_plan(prepared(asked, None))["summary"][1:] == [
        f"  cluster: 'prod' from cluster_certificate_authorities, valid until {validity(own.certificate).not_after:%Y-%m-%d}",
        "  etcd: generated by kubeadm, and self-signed",
        "  front_proxy: generated by kubeadm, and self-signed",
        "  service_account: generated by kubeadm",
    ]
