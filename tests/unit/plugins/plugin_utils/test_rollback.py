# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans of an upgrade on trial, of other procedures during it, and of a rollback."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.earlier_runs import options_of

from builders.cluster_plan import CONTROL_PLANES, LEASE, SIX, node, request
from builders.restoration import SNAPSHOT as ARCHIVE, refused, restored
from builders.rollback import EARLIER, NEW, OLD, SNAPSHOT, cluster

TRIAL = {"upgrade_trial": True}


def plan(procedure, version, state, **more):
    return make_plan(prepared(request(procedure=procedure, inputs={"cluster_kubernetes_version": version}, **state, **more), None))


@pytest.mark.parametrize(("tried", "todo", "snapshot"), [((), CONTROL_PLANES, "before-trial-1.37.2"), (["cp2"], ["cp1", "cp3"], ""), (CONTROL_PLANES, [], "")])
def test_a_trial_visits_the_control_planes_that_lack_it(tried, todo, snapshot):
    made = plan("upgrade", NEW, cluster(tried=tried), words=TRIAL)
    assert (made["todo"], made["drains"], made["trial"]["version"]) == (list(todo), False, NEW)
    assert [made["upgrade"][key] for key in ("nodes", "etcd", "further", "snapshot")] == [{}, None, [], snapshot]


def test_the_finish_is_a_whole_upgrade_whose_last_control_plane_brings_the_addons():
    made = plan("upgrade", NEW, cluster(tried=CONTROL_PLANES))
    assert made["upgrade"] == plan("upgrade", NEW, cluster())["upgrade"]
    assert "trial" not in made
    assert [made["nodes"][host]["upgrade_configuration"].get("skipPhases") for host in made["order"]["control_planes"]] == [["addon"], ["addon"], None]


@pytest.mark.parametrize("version", [OLD, NEW])
def test_nodes_join_with_the_old_version(version):
    state = cluster(tried=CONTROL_PLANES)
    state["found"].update(cp3=node("cp3"), w3=node("w3"))
    for key in ("nodes", "etcd_members"):
        state["cluster"][key] = [one for one in state["cluster"][key] if one["name"] not in ("cp3", "w3")]
    made = plan("site", version, state)
    assert (made["joining"], {one["version"] for one in made["nodes"].values()}) == (["cp3", "w3"], {OLD})
    assert (made["trial"]["state"], made["trial"]["version"]) == ("present", NEW)


@pytest.mark.parametrize("procedure", ["verify", "reconfigure", "reboot", "renew_certificates", "etcd_defragment"])
def test_other_procedures_see_the_old_version(procedure):
    assert plan(procedure, NEW, cluster(tried=CONTROL_PLANES))["kubeadm"]["cluster_configuration"]["kubernetesVersion"] == f"v{OLD}"


@pytest.mark.parametrize("version", [OLD, NEW])
@pytest.mark.parametrize("tried", [[], ["cp2"], list(CONTROL_PLANES)])
def test_a_rollback_visits_what_is_on_trial(version, tried):
    made = plan("rollback", version, cluster(tried=tried))
    assert (made["todo"], made["drains"], made["failing_trial"]) == (tried, False, [])
    assert (made["trial"]["state"], made["trial"]["version"]) == ("absent", OLD)


def test_a_rollback_follows_a_dead_upgrade_but_no_living_one():
    state = cluster(tried=["cp2"])
    state["cluster"]["lease"] = {**LEASE, "procedure": "upgrade"}
    assert plan("rollback", NEW, state, lease_verdict="dead")["todo"] == ["cp2"]
    for verdict in ("alive", "unknown"):
        with pytest.raises(RefusedPlan, match="upgrade is running"):
            plan("rollback", NEW, state, lease_verdict=verdict)


def test_a_rollback_needs_no_api_server_but_every_control_plane():
    state = {**cluster(tried=CONTROL_PLANES), "cluster": None}
    for host in CONTROL_PLANES:
        state["found"][host]["api_ready"] = state["found"][host]["trial"]["kube-apiserver"]["healthy"] = False
    assert plan("rollback", NEW, state)["failing_trial"] == list(CONTROL_PLANES)
    state["found"]["cp3"] = None
    with pytest.raises(RefusedPlan, match="cp3: is a control plane whose version cannot be read"):
        plan("rollback", NEW, state, run=("cp1", "cp2"))


@pytest.mark.parametrize(
    ("state", "todo", "applies"),
    [
        (cluster(), SIX, 1),
        # An upgrade that stopped after its first node, and a rollback that did.
        (cluster(OLD, **{host: EARLIER for host in SIX if host != "cp2"}), ["cp2"], 1),
        (cluster(EARLIER, cp3=OLD, w1=OLD), ["cp3", "w1"], 0),
        (cluster(EARLIER, previous={EARLIER: OLD}), [], 0),
    ],
)
def test_a_patch_release_is_taken_back_where_it_is(state, todo, applies):
    made = plan("rollback", EARLIER, state)
    assert (made["todo"], made["drains"], made["upgrade"]["version"]) == (list(todo), False, EARLIER)
    assert [visit["mode"] for visit in made["upgrade"]["nodes"].values()].count("apply") == applies


@pytest.mark.parametrize(
    ("procedure", "version", "state", "words", "why"),
    [
        ("upgrade", "1.36.6", cluster(), TRIAL, "is for a minor version"),
        ("upgrade", NEW, cluster(w1=EARLIER), TRIAL, "the upgrade to 1.36.5 has not reached w1"),
        ("upgrade", NEW, cluster(), {"upgrade_trial": "perhaps"}, "write yes or no"),
        ("upgrade", "1.36.6", cluster(tried=["cp2"]), {}, "but 1.37.2 is on trial"),
        ("upgrade", OLD, cluster(), TRIAL, "write the release of the next minor version"),
        ("upgrade", NEW, cluster(tried=["cp2"]), {}, "has a trial upgrade that did not reach every control plane"),
        ("rollback", NEW, cluster(tried=["cp1", "cp2"], cp3=f"{NEW}@sha256:0"), {}, "cp3: the image tag in kube-apiserver.yaml is not a Kubernetes version"),
        ("upgrade", EARLIER, cluster(), {}, "quorum.kubeadm.rollback"),
        ("rollback", OLD, cluster(previous={OLD: EARLIER}), {}, "the previous version was 1.36.4"),
        ("rollback", NEW, cluster(NEW, previous={NEW: OLD}), {}, f"to 1.36.5, and run .* restore=cp2:{SNAPSHOT}"),
        ("rollback", OLD, cluster(NEW, previous={NEW: OLD}), {}, f"restore=cp2:{SNAPSHOT}"),
        ("rollback", OLD, cluster("1.37.3", previous={NEW: OLD, "1.37.3": NEW}), {}, f"restore=cp2:{SNAPSHOT}"),
        ("rollback", NEW, cluster(tried=["cp1", "cp3"], cp2=NEW), {}, "only while it is on trial.*to finish the upgrade"),
    ],
)
def test_refusals(procedure, version, state, words, why):
    with pytest.raises(RefusedPlan, match=why) as refused:
        plan(procedure, version, state, words=words)
    assert len(refused.value.problems) == 1


@pytest.mark.parametrize("name", ["_raw_params", "trial_upgrade", "UPGRADE_TRIAL", "upgarde_trail", "upgrade_trail"])
def test_a_slip_in_the_switch_starts_no_upgrade(name):
    with pytest.raises(RefusedPlan, match="upgrade_trial"):
        plan("upgrade", NEW, cluster(), said=[name])


def test_a_trial_that_was_killed_before_its_first_node_is_not_finished_by_accident():
    state = cluster(previous={OLD: "1.35.8"})
    options = options_of(request(procedure="upgrade", words=TRIAL, said=TRIAL), "")
    state["cluster"]["lease"] = {**LEASE, "procedure": "upgrade", "options": options}
    with pytest.raises(RefusedPlan, match="has a trial upgrade that did not reach every control plane"):
        plan("upgrade", NEW, state, lease_verdict="dead")
    assert plan("upgrade", NEW, state, lease_verdict="dead", words={"upgrade_trial": False})["todo"] == list(SIX)
    assert plan("rollback", OLD, state, lease_verdict="dead")["lease"]["left"]


@pytest.mark.parametrize(
    ("procedure", "version", "state", "words"),
    [
        ("upgrade", NEW, cluster(), {}),
        ("upgrade", NEW, cluster(), TRIAL),
        ("rollback", OLD, cluster(tried=CONTROL_PLANES), {}),
        ("rollback", EARLIER, cluster(previous={OLD: EARLIER}), {}),
    ],
)
def test_the_virtual_ip_stays_during_a_change_of_version(procedure, version, state, words):
    visit = plan(procedure, version, state, words=words)["visits"]["cp1"]
    assert (visit["address"], visit["proxies"]) == ("", list(CONTROL_PLANES))


def test_a_second_rollback_does_not_speak_of_the_upgrade_before_the_trial():
    state = cluster(previous={OLD: "1.35.8"})
    state["found"]["cp2"]["upgrade"]["snapshots"] = ["/before-1.36.5-20260601T170000Z.db", "/before-trial-1.37.2-20261128T170000Z.db"]
    assert plan("rollback", OLD, state)["todo"] == []


def test_a_snapshot_of_the_cluster_before_a_reset_is_not_offered():
    state = cluster(NEW, previous={NEW: OLD})
    state["cluster"] = {**state["cluster"], "created": "2026-12-01T08:00:00Z"}
    with pytest.raises(RefusedPlan, match="restore=ARCHIVE"):
        plan("rollback", OLD, state)


def test_a_restore_says_that_it_ends_the_trial_and_does_not_advise_its_finish():
    state = cluster(tried=CONTROL_PLANES)
    given = {"snapshot": {**ARCHIVE, "cluster": state["cluster"]}, "cluster": state["cluster"], "words": {"restore_over": "kubernetes"}}
    (problem,) = refused(state["found"], inputs={"cluster_kubernetes_version": NEW}, **given)
    assert problem.endswith("is 1.37.2, but the snapshot has 1.36.5; write the snapshot's version")
    assert "The restore ends the trial of Kubernetes 1.37.2." in restored(state["found"], inputs={"cluster_kubernetes_version": OLD}, **given)["warnings"]
