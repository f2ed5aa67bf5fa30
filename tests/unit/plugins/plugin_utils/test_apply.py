# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which procedures `apply` runs, in which order, and what it refuses before the first change."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import by_input
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Difference
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.wording import SERVED_NAME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, situation_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply import outline, route
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.plan_action import as_stage
from builders.cluster_plan import ADDRESSES, CONTROL_PLANES, LEASE, WORKERS, at, node, request

OLD, NEW = "1.36.5", "1.37.2"
PLAIN = {"cluster_encryption_provider": "identity"}
ROLLING = ["upgrade", "reconfigure", "plan_site", "site"]


def existing(version=NEW, new=(), free=1000, lease=None, **others):
    """A cluster without the hosts that are `new`. Each worker's pods request 600 of each resource."""
    there = at(version, **others)
    there["found"].update({host: node(host) for host in new})
    cluster = there["cluster"]
    cluster["nodes"] = [{**one, "unschedulable": False} for one in cluster["nodes"] if one["name"] not in new]
    cluster["etcd_members"] = [one for one in cluster["etcd_members"] if one["name"] not in new]
    load = {"free": {"cpu": free, "memory": free}, "movable": {"cpu": 600, "memory": 600}, "static": {}, "newest": []}
    cluster["pod_demands"] = {"tolerations": [], "nodes": {one["name"]: load for one in cluster["nodes"]}}
    cluster["lease"] = lease and {**LEASE, "procedure": lease}
    return there


def first(there, inputs=None, check_mode=False, **differs):
    inputs = {**PLAIN, "cluster_reserve_resources": False, **(inputs or {})}
    return route.first_plan(request(procedure="apply", inputs=inputs, lease_verdict="dead", **there, **differs), check_mode)


def work(there, inputs=None, corrections=(), settings=None, **upgrade):
    state = first(there, inputs)["apply"]
    if "check_upgrade" in state["checks"]:
        checked = route.upgrade_check(request(procedure="upgrade", inputs=inputs, **there))
        state["upgrade"] = checked["apply"]["upgrade"] | upgrade
    return outline.outline(state, corrections, settings or outline.Settings()).work


def test_a_cluster_that_is_not_there_is_built_by_site_alone():
    made = first({})
    assert made["initialise"]
    assert outline.outline(made["apply"], [], outline.Settings()) == (
        ["site"],
        make_plan(request(inputs=PLAIN | {"cluster_reserve_resources": False}))["summary"],
    )


@pytest.mark.parametrize("new", [(), ("w3",)])
def test_site_alone_confirms_a_cluster_or_joins_a_worker(new):
    assert first(existing(new=new))["apply"]["checks"] == ["compare", "outline"]
    assert work(existing(new=new)) == ["site"]


def test_hosts_are_compared_with_the_clusters_version_before_an_upgrade():
    made = first(existing(OLD))
    assert (made["inputs"]["kubernetes_version"], made["apply"]["new_version"]) == (OLD, NEW)
    assert made["apply"]["checks"] == ["check_upgrade", "look_again", "compare", "outline"]
    assert work(existing(OLD)) == ROLLING


@pytest.mark.parametrize(
    ("there", "differs", "joins_first"),
    [
        (existing(OLD, new=("w3",)), {}, False),
        (existing(OLD, new=("w3",), free=500), {}, True),
        (existing(OLD, new=("w3",), free=500), {"drains": False}, False),
        (existing(OLD, new=("w2", "w3")), {}, True),
        (existing(OLD, new=("w3",)), {"needs_site": True}, True),
        (existing(OLD, new=("w3",)), {"corrections": ["w1  configure containerd"]}, True),
        (existing(OLD, new=("cp2", "cp3")), {}, True),
    ],
)
def test_a_worker_joins_last_unless_the_drains_need_it(there, differs, joins_first):
    assert work(there, **differs) == ["first_site"] * joins_first + ROLLING


def test_a_flag_that_only_the_new_version_has_is_no_refusal():
    gate = {"cluster_kubeadm_config": {"controllerManager": {"extraArgs": [{"name": "concurrent-disruption-syncs", "value": "1"}]}}}
    with pytest.raises(RefusedPlan):
        first(existing(OLD), {**gate, "cluster_kubernetes_version": OLD})
    assert "compare" not in first(existing(OLD), gate)["apply"]["checks"]
    assert work(existing(OLD), gate) == ROLLING


def test_the_plan_says_that_a_worker_which_joins_first_is_visited_too():
    lines = outline.outline(first(existing(OLD, new=("w3",)))["apply"], ["w1  configure containerd"], outline.Settings()).lines
    assert sum("w3" in line for line in lines[next(number for number, line in enumerate(lines) if "Upgrade to" in line) :]) == 1


def test_settings_that_differ_need_reconfigure():
    assert work(existing(), settings=outline.Settings(rows=["cluster_extra_sans  add a"], visited=["cp1"])) == ROLLING[1:]


def test_a_check_names_the_hosts_that_would_change():
    made = first(existing(new=["w3"]))
    assert outline.affected(made["apply"], made, ["w1"], outline.Settings(visited=["cp2"])) == ["cp2", "w1", "w3"]
    for made in (first(existing(OLD)), first(existing(lease="reconfigure"))):
        assert outline.affected(made["apply"], made, [], outline.Settings()) == [*CONTROL_PLANES, *WORKERS]


def test_the_endpoint_changes_first_and_a_check_ends_with_its_plan():
    moved = {"cluster_endpoint_name": "new.lab.test"}
    state = first(existing(OLD), moved)["apply"]
    assert (state["checks"], state["held_version"]) == (["change_endpoint", "check_upgrade", "look_again", "outline"], OLD)
    checked = first(existing(OLD), moved, check_mode=True)["apply"]
    assert checked["checks"] == ["change_endpoint", "outline"]
    assert [line.split()[1] for line in outline.outline(checked, [], outline.Settings()).lines if line[0].isdigit()] == ["Change", "Upgrade", "Compare"]


@pytest.mark.parametrize(
    ("there", "due"),
    [
        (existing(OLD, lease="upgrade"), ROLLING),
        (existing(NEW, lease="upgrade", w2=OLD), ROLLING),
        (existing(lease="reconfigure"), ROLLING[1:]),
        (existing(lease="rotate_encryption_key"), ["rotate_encryption_key", "plan_site", "site"]),
    ],
)
def test_an_interrupted_procedure_continues_before_site_touches_a_host(there, due):
    assert first(there)["apply"]["checks"] == ["outline"]
    assert work(there) == due


def test_a_node_that_a_rotation_has_left_is_returned_by_the_rotation():
    there = existing(lease="rotate_encryption_key")
    there["cluster"]["nodes"][1]["annotations"] = {MAINTENANCE: "run"}
    assert work(there) == ["rotate_encryption_key", "plan_site", "site"]


def test_an_upgrade_after_an_interrupted_reconfiguration_is_refused_with_the_version_to_write():
    with pytest.raises(RefusedPlan, match=f"write the cluster's version, {OLD}"):
        first(existing(OLD, lease="reconfigure"))


def test_encryption_is_not_promised_while_reconfigure_cannot_begin():
    there = existing()
    there["cluster"]["nodes"][-1]["ready"] = False
    assert "w3" in outline.obstacles(first(there, {"cluster_encryption_provider": None})["apply"], outline.Settings())[0]
    assert outline.obstacles(first(there)["apply"], outline.Settings()) == []


def test_a_calico_that_the_upgrade_needs_comes_first():
    there = existing(OLD)
    there["cluster"]["addons"]["calico-node"] = "quay.io/calico/node:v3.30.0"
    assert work(there) == ["first_site", *ROLLING]


@pytest.mark.parametrize(
    ("inputs", "advice"),
    [
        ({"cluster_calico_version": "3.31.7"}, "in the inventory, and run `ansible-playbook quorum.kubeadm.apply`, which installs it before the upgrade"),
        ({"cluster_calico_manifest": "https://example.org/calico.yaml"}, "quorum.kubeadm.apply` with the old cluster_kubernetes_version"),
    ],
)
def test_a_calico_that_the_inventory_keeps_too_old_is_refused_with_advice_that_works(inputs, advice):
    there = existing(OLD)
    there["cluster"]["addons"]["calico-node"] = "quay.io/calico/node:v3.31.7"
    with pytest.raises(RefusedPlan, match=f"raise it to 3.32 first, .*{advice}"):
        work(there, inputs)


def with_calico(version, calico):
    there = existing(version)
    there["cluster"]["addons"]["calico-node"] = f"quay.io/calico/node:v{calico}"
    return there


@pytest.mark.parametrize(("version", "path"), [(OLD, [NEW, "1.38.0"]), (NEW, None)])
def test_an_unset_calico_follows_an_upgrade_that_needs_it(version, path):
    there, inputs = with_calico(version, "3.32.1"), {"cluster_kubernetes_version": "1.38.0", "cluster_upgrade_path": path}
    made = first(there, inputs)
    assert (made["calico_version"], made["calico_installed"], work(there, inputs)) == ("3.33.0", False, ["first_site", *ROLLING])
    checked = route.upgrade_check(request(procedure="upgrade", inputs=inputs, **there))
    assert "Calico is first raised to 3.33.0, which cannot be undone." in checked["apply"]["upgrade"]["lines"]
    assert not any("will stop" in warning for warning in checked["warnings"])


@pytest.mark.parametrize(
    ("version", "calico", "inputs"),
    [
        (NEW, "3.32.1", {"cluster_kubernetes_version": NEW}),
        (NEW, "3.32.1", {"cluster_calico_version": "3.32.1"}),
        (NEW, "3.32.1", {"cluster_calico_image_registry": "r.example.org/calico"}),
        (NEW, "3.32.1", {"cluster_calico_manifest": "https://example.org/calico.yaml"}),
        ("1.35.4", "3.30.7", {}),
        ("1.34.3", "3.32.1", {}),
    ],
)
def test_calico_does_not_follow_against_the_inventory_or_upstreams_rules(version, calico, inputs):
    assert first(with_calico(version, calico), {"cluster_kubernetes_version": "1.38.0", **inputs})["calico_version"] == "3.32.1"


@pytest.mark.parametrize(("words", "advice"), [({}, "apply`, which installs Calico 3.33.0 first"), ({"upgrade_trial": "yes"}, "with the old cluster_kub")])
def test_upgrade_alone_says_how_calico_is_raised(words, advice):
    asked = request(procedure="upgrade", inputs={"cluster_kubernetes_version": "1.38.0"}, words=words, **with_calico(NEW, "3.32.1"))
    with pytest.raises(RefusedPlan, match=advice):
        make_plan(asked)


@pytest.mark.parametrize(("last", "is_refused"), [(f"before-trial-{NEW}", True), ("before-trial-1.37.1", False), (f"before-{NEW}", False)])
def test_only_upgrade_installs_a_version_whose_trial_was_rolled_back(last, is_refused):
    there = existing(OLD)
    there["found"]["cp2"]["upgrade"]["snapshots"] = [f"/before-trial-{NEW}-20260601T170000Z.db", f"/{last}-20261128T170000Z.db"]
    alone = request(procedure="upgrade", **there)
    make_plan(alone)
    with pytest.raises(RefusedPlan, match=f"write {OLD} to stay, or run .*quorum.kubeadm.upgrade") if is_refused else nullcontext():
        route.upgrade_check(as_stage(alone, ""))


@pytest.mark.parametrize(("created", "is_refused"), [("2026-06-01T16:59:59Z", True), ("2026-06-01T17:00:01Z", False)])
def test_a_trial_of_the_cluster_before_a_reset_does_not_count(created, is_refused):
    there = existing(OLD)
    there["cluster"] = {**there["cluster"], "created": created}
    there["found"]["cp2"]["upgrade"]["snapshots"] = [f"/before-trial-{NEW}-20260601T170000Z.db"]
    with pytest.raises(RefusedPlan, match="was taken back") if is_refused else nullcontext():
        route.upgrade_check(as_stage(request(procedure="upgrade", **there), ""))


def test_a_version_on_the_way_whose_trial_was_rolled_back_is_refused_too():
    there, inputs = existing(OLD), {"cluster_kubernetes_version": "1.38.0", "cluster_upgrade_path": [NEW, "1.38.0"]}
    there["found"]["cp2"]["upgrade"]["snapshots"] = [f"/before-trial-{NEW}-20260601T170000Z.db"]
    with pytest.raises(RefusedPlan, match=f"the trial of {NEW} was taken back"):
        route.upgrade_check(as_stage(request(procedure="upgrade", inputs=inputs, **there), ""))


@pytest.mark.parametrize("words", [{}, {"skip_rehearsal": "yes"}])
def test_the_rehearsal_can_be_skipped(words):
    first(existing(OLD), words=words, said=frozenset(words))
    upgrade = as_stage(request(procedure="upgrade", words=words, said=frozenset(words), **existing(OLD)), "")
    assert ("rehearses" in make_plan(upgrade)) == (not words)


@pytest.mark.parametrize(("lease", "on_trial", "advised"), [(None, False, "apply"), ("reboot", False, "site"), (None, True, "site")])
def test_messages_advise_apply_only_where_it_may_begin(lease, on_trial, advised):
    there = existing(lease=lease)
    if on_trial:
        there["found"]["cp1"]["trial"] = {"kube-apiserver": {"old": OLD, "new": NEW}}
    assert situation_of(request(**there))[0].run_apply == f"run `ansible-playbook quorum.kubeadm.{advised}`"


def test_another_interrupted_procedure_is_refused_with_its_command():
    with pytest.raises(RefusedPlan, match="quorum.kubeadm.reboot"):
        first(existing(lease="reboot"))


def test_an_older_version_is_refused_with_the_command_that_rolls_back():
    with pytest.raises(RefusedPlan, match="quorum.kubeadm.rollback"):
        work(existing(), {"cluster_kubernetes_version": "1.37.1"})


def test_a_generated_key_is_made_once():
    def encrypts(**encryption):
        there = existing()
        for host in CONTROL_PLANES:
            there["found"][host]["encryption"].update(encryption)
        return "rotate_encryption_key" in first(there, {"cluster_encryption_provider": None})["apply"]["needed"]

    plain, key = {"kind": "identity", "name": "", "mark": ""}, {"kind": "secretbox", "name": "generated-1", "mark": "m"}
    file = make_plan(request())["encryption"]["file"]
    assert encrypts()
    assert encrypts(flag=file, layout={"secrets": [plain]})
    assert encrypts(flag=file, layout={"secrets": [key, plain]}, has_plain_secret=True)
    assert not encrypts(flag=file, layout={"secrets": [key, plain]}, has_plain_secret=False)
    assert not encrypts(flag="/etc/own.yaml")


def test_a_stage_takes_the_variables_of_other_stages_and_the_runs_own_lease():
    there = existing()
    there["cluster"]["lease"] = {**LEASE, "procedure": "apply", "borrower": "apply"}
    asked = request(procedure="rotate_encryption_key", said=["skip_drain"], words={"encryption_rewrite": True}, lease_verdict="own", **there)
    with pytest.raises(RefusedPlan, match="skip_drain"):
        make_plan(asked)
    made = make_plan(as_stage(asked, ""))
    assert (made["words"], made["lease"]["left"], made["lease"]["waits_for"]) == ({}, False, [])
    assert as_stage(replace(asked, lease_verdict="alive"), "").cluster["lease"]


def test_the_budget_is_named_for_its_field_of_kube_proxy():
    difference = Difference("kube-proxy iptables.minSyncPeriod", "", "", "100ms", "reconfigure")
    assert by_input.input_of(difference, {"security_profile": "hardened"}) == "cluster_node_loss_budget"


def test_the_plan_has_one_line_for_each_input():
    ciphers = [(f"{name} --tls-cipher-suites", host) for name in ("kube-apiserver", "kube-scheduler") for host in CONTROL_PLANES]
    subjects = [*ciphers, *(("kubelet tlsCipherSuites", host) for host in WORKERS), ("kube-apiserver --audit-log-path", "cp1")]
    differences = [Difference(subject, host, "", "TLS_X", "reconfigure") for subject, host in subjects]
    differences += [Difference(SERVED_NAME, "cp1", "", ADDRESSES["lb1"], "reconfigure"), Difference("kubelet maxPods", "w1", "110", "50", "reconfigure")]
    inputs = {"security_profile": "hardened"}
    rows = by_input.rows(differences, inputs, in_full=False)
    assert [row.split()[0] for row in rows] == ["cluster_security_profile", "cluster_extra_sans", "cluster_kubelet_config"]
    assert ("TLS_X" in rows[0], ADDRESSES["lb1"] in rows[1], "from 110 to 50" in rows[2]) == (False, True, True)
    assert sum("TLS_X" in row for row in by_input.rows(differences, inputs, in_full=True)) == 4
