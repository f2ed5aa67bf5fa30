# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that leave a cluster, and a cluster that leaves its machines: who is meant, what is refused, and what those are told that stay."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, LEASE, OTHERS, OURS, SIX, cluster, control_plane, living, node, request, with_vip, worker
from builders.removal import dead, member, nodes, refused, removing

NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}

STRANGER = {"name": "cp9", "addresses": ["198.18.64.19"], "version": "1.37.2", "ready": False, "control_plane": True, "annotations": {}}
NOTHING = "this cluster"


def members(*healthy: str, dead: tuple[str, ...] = ()) -> list[dict[str, Any]]:
    return [member(name) for name in healthy] + [member(name, healthy=False) for name in dead]


# Who leaves, and what the others have then.


def test_the_plan_is_that_of_the_cluster_without_them() -> None:
    made = removing("cp1", found=with_vip("cp1", living()))
    assert made["primary"] == "cp2" and list(made["nodes"]) == list(made["proxies"]) + ["w1", "w2", "w3"] == ["cp2", "cp3", "w1", "w2", "w3"]
    assert [backend["name"] for backend in made["backends"]] == ["cp2", "cp3"] and made["proxies"]["cp2"]["peers"] == ["198.18.64.13"]
    assert made["todo"] == ["cp1"] and made["endpoint_changes"] and made["drains"]
    assert made["visits"]["cp1"] == {
        "name": "cp1",
        "control_plane": True,
        "serving": "cp2",
        "proxies": ["cp2", "cp3"],
        "address": "198.18.64.10",
        "later": [],
        "enters": True,
        "returns": False,
    }
    assert made["leaving"] == {"cp1": {"dead": False, "addresses": ["198.18.64.11"], "address": "198.18.64.11"}}
    assert made["summary"] == [
        "Plan: snapshots, the audit log, backups of files and logins move from cp1 to cp2; logs of pods are deleted.",
        "Plan: without cp1, etcd has 2 healthy of 2 voters, and tolerates no failure.",
    ]


def test_an_old_endpoint_that_still_serves_is_left_as_it_is():
    made = removing("cp3", found={host: {**found, "has_old_endpoint": True} for host, found in living().items()})
    assert made["todo"] == ["cp3"] and not made["endpoint_changes"]
    assert "  update proxies and firewalls  by `ansible-playbook quorum.kubeadm.change_endpoint`, and then `site`" in made["closing"]


@pytest.mark.parametrize(("kind", "old", "changes"), [("nftables", False, True), ("nftables", True, False), ("none", False, False)])
def test_firewalls_are_written_again_unless_that_would_close_an_old_endpoint(kind, old, changes):
    found = {host: {**one, "has_old_endpoint": old} for host, one in living().items()}
    assert removing("w2", inputs={"cluster_firewall": kind}, found=found)["firewall_changes"] is changes


def test_a_worker_changes_nothing_for_the_endpoint() -> None:
    made = removing("w2")
    assert made["todo"] == ["w2"] and not made["endpoint_changes"] and len(made["summary"]) == 1
    assert made["closing"] == [
        "Done: w2 left the cluster kubernetes.",
        "  delete from the inventory  w2, or the next `ansible-playbook quorum.kubeadm.apply` lets it join again",
        "  kept on w2                 containerd with its images, the programs of Kubernetes",
        "  moved, if there were any   snapshots, the audit log and backups, to /var/lib/quorum.kubeadm/removed-nodes on cp1",
    ]


@pytest.mark.parametrize("said", ["w2,w3", "w2, w3", ["w3", "w2"], "w2 w3,"])
def test_several_are_a_list_or_a_text_with_commas(said: Any) -> None:
    assert removing(said)["todo"] == ["w2", "w3"]


def test_a_host_is_known_by_the_name_that_the_cluster_has_for_it() -> None:
    by_address = {"198.18.64.23": worker("w3")}
    assert removing("w3", workers=("w1", "w2", "198.18.64.23"), found={**living(), **by_address})["todo"] == ["198.18.64.23"]
    # It does not say its name any more; the cluster does.
    silent = removing("198.18.64.23", workers=("w1", "w2", "198.18.64.23"), found={**living(), "198.18.64.23": None}, cluster=cluster(nodes=nodes("w3")))
    assert silent["visits"]["198.18.64.23"]["name"] == "w3" and silent["leaving"]["198.18.64.23"]["dead"]


def test_a_machine_that_does_not_answer_has_to_be_dead_and_goes_first() -> None:
    made = removing("cp1,cp3", **dead("cp3"))
    assert made["order"]["control_planes"][:2] == ["cp3", "cp1"]
    assert made["leaving"]["cp3"] == {"dead": True, "addresses": ["198.18.64.13"], "address": "198.18.64.13"}
    assert (made["visits"]["cp3"]["enters"], made["visits"]["cp1"]["enters"]) == (False, True)
    assert made["notes"]["cp3"] == "is dead" and "cp1" not in made["notes"]
    assert made["visits"]["cp1"]["serving"] == "cp2"


def test_a_node_that_only_the_cluster_knows() -> None:
    there = cluster(nodes=[*CLUSTER["nodes"], STRANGER], etcd_members=[*members(*CONTROL_PLANES), member("cp9", False, "198.18.64.19")])
    made = removing("cp9", cluster=there)
    assert made["todo"] == ["cp9"] and made["visits"]["cp9"]["control_plane"] and made["visits"]["cp9"]["name"] == "cp9"
    assert made["leaving"]["cp9"] == {"dead": True, "addresses": ["198.18.64.19"], "address": "198.18.64.19"}
    # There is nothing in the inventory to be deleted.
    assert made["closing"][1:] == ["  keep switched off  cp9, which was not cleaned. To clean it later, put it into the inventory, and run this again"]


def test_a_member_that_never_started_is_known_by_its_address() -> None:
    made = removing("198.18.64.19", cluster=cluster(etcd_members=[*members(*CONTROL_PLANES), member("", False, "198.18.64.19")]))
    assert made["visits"]["198.18.64.19"]["control_plane"] and made["leaving"]["198.18.64.19"]["address"] == "198.18.64.19"
    assert made["summary"] == ["Plan: without 198.18.64.19, etcd has 3 healthy of 3 voters, and tolerates 1 failure."]


def test_an_address_that_another_machine_has_by_now_is_not_the_dead_ones() -> None:
    there = cluster(nodes=[*CLUSTER["nodes"], {**STRANGER, "addresses": ["198.18.64.22"]}])
    assert removing("cp9", cluster=there)["leaving"]["cp9"] == {"dead": True, "addresses": [], "address": ""}


@pytest.mark.parametrize(("state", "note"), [("clean", "nothing of the cluster is on it any more"), ("half_joined", "is partly joined")])
def test_a_machine_that_is_out_of_service_already_is_not_drained(state: str, note: str) -> None:
    found = {**living(), "cp3": node("cp3", state=state, ca_hash=OURS if state != "clean" else None)}
    made = removing("cp3", found=found, cluster=cluster(nodes=nodes("cp3")))
    assert not made["visits"]["cp3"]["enters"] and made["notes"]["cp3"] == note


def test_nothing_is_asked_of_who_has_left_and_is_still_in_the_inventory() -> None:
    without = cluster(nodes=CLUSTER["nodes"][1:], etcd_members=members("cp2", "cp3"))
    for name in ("w2", "cp2"):
        made = removing(name, found={**living(), "cp1": node("cp1")}, cluster=without)
        assert not {"cp1"} & {*made["nodes"], *made["proxies"], *made["order"]["control_planes"], *made["clients"]}
        assert "cp1" not in [backend["name"] for backend in made["backends"]]


def test_a_control_plane_that_the_inventory_has_as_a_worker_leaves_as_what_it_is() -> None:
    made = removing("cp3", control_planes=("cp1", "cp2"), workers=("cp3", "w1"), found={**living(), "cp3": control_plane("cp3")})
    assert made["visits"]["cp3"]["control_plane"] and made["order"]["control_planes"][0] == "cp3"


def test_a_proxy_that_is_no_node_hands_its_address_over() -> None:
    made = removing("lb1", proxies=("lb1", "lb2"), found={**living(), "lb1": node("lb1"), "lb2": node("lb2")})
    assert made["endpoint_changes"] and list(made["proxies"]) == ["lb2"]
    assert (made["visits"]["lb1"]["address"], made["visits"]["lb1"]["enters"]) == ("198.18.64.10", False)
    # It never had anything of Kubernetes.
    assert made["notes"]["lb1"] == "is only a proxy" and not any("kept on" in line for line in made["closing"])


def test_what_an_earlier_run_has_left_out_of_service_is_put_back() -> None:
    marked = [{**one, "annotations": {"quorum.kubeadm/maintenance": "a run"} if one["name"] == "w1" else {}} for one in CLUSTER["nodes"]]
    made = removing("w2", cluster=cluster(nodes=marked))
    assert made["todo"] == ["w2", "w1"] and [made["visits"][host]["returns"] for host in made["todo"]] == [False, True]


@pytest.mark.parametrize("kind", ["load_balancer", "external"])
def test_a_balancer_that_is_not_ours_is_named_its_backend(kind: str) -> None:
    inputs = {"cluster_endpoint_type": kind, **({"cluster_endpoint_address": ""} if kind == "external" else {})}
    made = removing("cp3", inputs=inputs, cluster=cluster(endpoint="api.lab.test:6443"))
    assert "  delete from the load balancer  198.18.64.13:6443" in made["closing"]


def test_programs_that_go_too_are_not_said_to_stay() -> None:
    made = removing("w2", words={"remove": "w2", "remove_packages": "yes"})
    assert not any("kept on" in line for line in made["closing"])


@pytest.mark.parametrize(("host", "log"), [("cp3", "/srv/audit/api.log"), ("w2", None)])
def test_the_owners_audit_log_is_found_by_its_volume(host: str, log: str | None) -> None:
    volume = {"name": "audit", "hostPath": "/srv/audit", "mountPath": "/logs"}
    config = {"apiServer": {"extraArgs": [{"name": "audit-log-path", "value": "/logs/api.log"}], "extraVolumes": [volume]}}
    assert removing(host, inputs={"cluster_kubeadm_config": config})["leaving"][host].get("audit_log") == log


def test_another_machine_that_is_down_and_excluded_keeps_nobody_from_leaving() -> None:
    """Without --limit it is refused that it does not answer, and with it, that it has to take part."""
    without_w2 = {"inputs": NODE_LOCAL, "run": tuple(host for host in SIX if host != "w2")}
    (warning,) = [text for text in removing("cp3", **dead("cp3", "w2"), **without_w2)["warnings"] if text.startswith("w2: ")]
    assert warning.endswith("Run `ansible-playbook quorum.kubeadm.site` when it is back.")
    # Nobody has looked at it, and it is Ready.
    unseen = dead("cp3")
    unseen["found"]["w2"] = None
    assert refused("cp3", **unseen, **without_w2) == ["w2: has to be updated when a node leaves, but this run excludes it; add it to --limit, or run without"]


def test_a_machine_that_was_lost_in_an_upgrade_leaves_before_that_has_ended() -> None:
    """The upgrade cannot end before, and says so by this command."""
    lease = {**LEASE, "procedure": "upgrade", "run": "", "failed": "w3: does not answer"}
    there = dead("w3")
    there["cluster"]["lease"] = lease
    assert removing("w3", **there)["todo"] == ["w3"]
    assert refused("w2", cluster=cluster(lease=lease))[0].startswith("this cluster: upgrade did not finish (w3: does not answer)")


def test_firewalls_that_still_let_in_who_has_left_are_named() -> None:
    made = removing("w3", run=("w3",), inputs={"cluster_firewall": "nftables"})
    assert "  close the firewalls        of cp1, cp2, cp3, w1, w2, which this run excluded, by `ansible-playbook quorum.kubeadm.site`" in made["closing"]


# What is refused.

HINT = "if its machine is gone, run"
REFUSED: list[tuple[str, Any, dict[str, Any], str]] = [
    ("nobody", None, {}, "-e remove: does not say which node; write its name, as in -e remove=w3, or several with commas between them"),
    ("unknown", "w7", {}, "-e remove=w7: neither the inventory nor the cluster has a node of this name; did you mean w3, w2 and w1?"),
    (
        "the last control plane",
        "cp1",
        {"control_planes": ("cp1",), "found": living(), "cluster": cluster(etcd_members=members("cp1"))},
        (
            "cp1: is the last control plane, and the cluster needs one; add another one first, by `ansible-playbook quorum.kubeadm.site`; the"
            " whole cluster is taken off its machines by `ansible-playbook quorum.kubeadm.reset`"
        ),
    ),
    (
        "the last one that belongs to the cluster",
        "cp1",
        {"control_planes": ("cp1", "cp4"), "found": {**living(), "cp4": node("cp4")}, "cluster": cluster(etcd_members=members("cp1"))},
        "cp1: is the last control plane",
    ),
    (
        "quorum",
        "cp2",
        # It answers, and its etcd does not.
        {"cluster": cluster(etcd_members=members("cp1", "cp2", dead=("cp3",)))},
        (
            "cp2: without it, etcd would have 1 healthy of 2 voters and lose its quorum, since cp3 does not answer; "
            "run `ansible-playbook quorum.kubeadm.repair` for cp3, or take it out first: "
            "`ansible-playbook quorum.kubeadm.remove_node -e remove=cp3`"
        ),
    ),
    (
        "two at once",
        "cp2,cp3",
        {
            "control_planes": ("cp1", "cp2", "cp3", "cp4"),
            "found": {**living(), "cp4": control_plane("cp4")},
            "cluster": cluster(
                etcd_members=members(*CONTROL_PLANES, dead=("cp4",)),
                nodes=[*CLUSTER["nodes"], {**STRANGER, "name": "cp4", "ready": True, "addresses": ["198.18.64.14"]}],
            ),
        },
        "cp2 and cp3: without them, etcd would have 1 healthy of 2 voters and lose its quorum, since cp4 does not answer",
    ),
    ("a limit", "w2", {"run": (*CONTROL_PLANES, "w1", "w3")}, "w2: is to leave the cluster, but this run excludes it; add it to --limit, or run without"),
    (
        "a dead one whom nobody else tries to reach",
        "w3",
        {**dead("w3"), "run": ("w3",)},
        "w3: does not answer, and this run excludes all who could tell whether it is dead; run without --limit",
    ),
    ("a proxy beside the limit", "cp2", {"run": ("cp1", "cp2", "w1")}, "cp3: has to be updated when a node leaves, but this run excludes it"),
    (
        "the last proxy",
        "lb1",
        {"proxies": ("lb1",), "found": {**living(), "lb1": node("lb1")}},
        "lb1: would leave the group proxies empty; add another proxy first",
    ),
    (
        "another cluster",
        "w3",
        {"found": {**living(), "w3": worker("w3", ca_hash=OTHERS)}},
        "w3: belongs to another cluster (CA sha256:bbbbbbbbbbbbbbbb…, not CA sha256:aaaaaaaaaaaaaaaa…); remove it by the inventory of that cluster",
    ),
    (
        "another node that is not Ready",
        "w2",
        {"cluster": cluster(nodes=nodes("w3"))},
        "w3: is not Ready; run `ansible-playbook quorum.kubeadm.repair`; "
        "if the machine is gone, run `ansible-playbook quorum.kubeadm.remove_node -e remove=w2,w3`",
    ),
    ("neither yes nor no", "w2", {"words": {"remove": "w2", "remove_packages": "all"}}, "-e remove_packages: is 'all'; write yes or no"),
]


@pytest.mark.parametrize(("name", "differs", "problem"), [case[1:] for case in REFUSED], ids=[case[0] for case in REFUSED])
def test_who_may_not_leave(name: Any, differs: dict[str, Any], problem: str) -> None:
    assert [one[: len(problem)] for one in refused(name, **differs)] == [problem]


def test_two_control_planes_of_three_that_are_well_may_leave() -> None:
    assert removing("cp2,cp3")["summary"][1:] == ["Plan: without cp2, cp3, etcd has 1 healthy of 1 voters, and tolerates no failure."]


def test_a_dead_node_may_leave_whatever_else_is_not_ready() -> None:
    assert removing("w3", found={**living(), "w3": None}, cluster=cluster(nodes=nodes("w2", "w3")))["todo"] == ["w3"]


@pytest.mark.parametrize("said", ["w2", "rack-7"])
def test_a_machine_that_a_killed_run_has_cleaned_takes_its_node_along_whatever_its_name(said: str) -> None:
    known = [{**one, "name": "rack-7", "annotations": {MAINTENANCE: "remove_node"}} if one["name"] == "w2" else one for one in nodes("w2")]
    made = removing(said, found=living("w2"), cluster=cluster(nodes=known))
    assert made["todo"] == ["w2"] and made["visits"]["w2"]["name"] == "rack-7" and not made["leaving"]["w2"]["dead"]


def test_a_name_whose_removal_a_killed_run_has_begun_is_known() -> None:
    """All of it may have been done when the run was killed, but for the others, which still have to forget a control plane."""
    lease = {**LEASE, "procedure": "remove_node", "steps": ["2026-11-28T16:53:28Z enters cp9"]}
    made = removing("cp9", cluster=cluster(lease=lease), lease_verdict="dead")
    assert made["todo"] == [] and made["lease"]["left"]
    assert made["closing"] == [
        "Done: cp9 had left the cluster kubernetes already.",
        "  keep switched off  cp9, if it was dead. To clean it later, put it into the inventory, and run this again",
    ]
    assert made["endpoint_changes"] and removing("cp9,w2", cluster=cluster(lease=lease), lease_verdict="dead")["endpoint_changes"]


@pytest.mark.parametrize(("name", "procedure"), [("cp2,cp3", "remove_node"), (None, "site")])
def test_without_quorum_it_is_a_restore(name: str | None, procedure: str) -> None:
    silent = control_plane("cp1", api_ready=False, api_problem="https://198.18.64.11:6443/readyz does not answer: [Errno 111] Connection refused")
    problems = refused(name, procedure=procedure, found={**living(), "cp1": silent, "cp2": None, "cp3": None}, cluster=None)
    assert (
        problems[-1]
        == "etcd: has lost its quorum (2 of 3 members are gone: cp2 and cp3), and without it no member can be removed or added; start one of these machines"
        " again; "
        "if their disks are lost, run `ansible-playbook quorum.kubeadm.repair`, which can restart etcd from a remaining member, "
        "or restore the cluster with `ansible-playbook quorum.kubeadm.restore -e restore=ARCHIVE`, where ARCHIVE is the path of a backup"
    )


@pytest.mark.parametrize(("problem", "lost"), [("answers 500: etcd failed", True), ("does not answer: Connection refused", False)])
def test_new_machines_are_in_dead_ones_places_where_etcd_fails(problem: str, lost: bool) -> None:
    found = {**living("cp2", "cp3"), "cp1": control_plane("cp1", api_ready=False, api_problem=problem)}
    with pytest.raises(Refused) as refusal:
        make_plan(request(found=found))
    assert ("has lost its quorum" in str(refusal.value)) is lost


# A member of etcd that is dead, by whatever name, in the way of others.


@pytest.mark.parametrize("name", ["cp9", ""])
def test_a_dead_member_that_nobody_replaces_lets_no_control_plane_join(name: str) -> None:
    there = cluster(etcd_members=[*members("cp1", "cp2"), member(name, False, "198.18.64.19")])
    joins = {"control_planes": ("cp1", "cp2", "cp4"), "found": {**living(), "cp4": node("cp4")}, "cluster": there}
    (only,) = refused(None, procedure="site", **joins)
    known = name or "198.18.64.19"
    assert (
        only
        == f"etcd member {known}: does not answer, and until it does, etcd cannot add cp4; if its machine is gone, run "
        f"`ansible-playbook quorum.kubeadm.remove_node -e remove={known}`; otherwise run `ansible-playbook quorum.kubeadm.repair`"
    )
    # Others are not kept away; it is a warning for them.
    there["etcd_members"].append(member("cp3"))
    made = make_plan(request(found=living("w3"), cluster=there))
    assert made["joining"] == ["w3"] and any(f"-e remove={known}" in warning for warning in made["warnings"])


def test_a_dead_member_that_a_new_machine_replaces_is_in_nobodys_way() -> None:
    made = make_plan(request(found=living("cp3"), cluster=cluster(etcd_members=members("cp1", "cp2", dead=("cp3",)))))
    assert [one["name"] for one in made["stale_members"]] == ["cp3"] and made["joining"] == ["cp3"]


@pytest.mark.parametrize("forgotten", [True, False], ids=["without its Node", "with it"])
def test_a_control_plane_that_comes_back_to_an_etcd_without_its_member_does_not_register(forgotten: bool) -> None:
    """The cluster was restored without it, or it was removed as a dead one: its API server has the old data, or none."""
    returned: dict[str, Any] = {
        "found": {**living(), "cp3": control_plane("cp3", api_ready=False, api_problem="etcd failed")},
        "cluster": cluster(nodes=[one for one in CLUSTER["nodes"] if not (forgotten and one["name"] == "cp3")], etcd_members=members("cp1", "cp2")),
    }
    for procedure in ("site", "reboot", "restore"):
        assert refused(None, procedure=procedure, **returned) == [
            "cp3: etcd on cp1 has no member for this host: the cluster was restored, or the member was removed, while the machine was down; if the data "
            "there is not needed, run `ansible-playbook quorum.kubeadm.remove_node -e remove=cp3`, and then `ansible-playbook quorum.kubeadm.site`, which "
            "joins it again"
        ]
    assert removing("cp3", **returned)["todo"] == ["cp3"]
    # Others are not kept waiting for it; and of an etcd that did not answer, nobody knows the members.
    assert make_plan(request(run=("cp1", "cp2", "w1", "w2", "w3"), **returned))["registering"] == []
    returned["cluster"]["etcd_members"] = []
    assert make_plan(request(**returned))["registering"] == (["cp3"] if forgotten else [])


# A whole cluster.


def resetting(name: Any, **differs: Any) -> Plan:
    return make_plan(request(**{"procedure": "reset", "found": living(), "cluster": CLUSTER, "words": {"reset": name} if name else {}, **differs}))


def test_the_whole_cluster_goes_where_its_name_is_said() -> None:
    made = resetting("kubernetes", inputs={"cluster_fetch_kubeconfig_to": "/home/me/kubeconfig"})
    assert made["closing"] == [
        "Done: the cluster kubernetes is off cp1, cp2, cp3, w1, w2, w3.",
        "  kept             containerd with its images, the programs of Kubernetes, logs in /var/log/pods, snapshots of etcd",
        "  rebuild it with  ansible-playbook quorum.kubeadm.apply",
        "  no longer valid  /home/me/kubeconfig",
    ]


def test_a_machine_that_was_down_when_the_cluster_went_is_not_forgotten() -> None:
    """It comes back as a part of the old cluster, maybe with the endpoint's address. By then there may be a new one."""
    made = resetting("kubernetes", found={**living(), "cp3": None}, run=tuple(host for host in SIX if host != "cp3"))
    assert "  keep switched off  cp3, which this run excluded. To clean it later, run this again with --limit" in made["closing"]
    new = {host: {**found, "ca_hash": OTHERS if host != "cp3" else OURS} for host, found in living().items()}
    assert resetting("kubernetes", found=new, run=("cp3",))


@pytest.mark.parametrize(
    "found",
    [
        {host: control_plane(host, api_ready=False, api_problem="does not answer") for host in CONTROL_PLANES},
        {host: node(host) for host in SIX},
        {"cp1": node("cp1", state="initialising", ca_hash=OURS), "cp2": node("cp2", state="half_joined", ca_hash=OURS)},
        {**living(), "cp1": node("cp1")},
    ],
    ids=["no API server", "clean machines", "half built", "half reset"],
)
def test_it_also_goes_where_it_does_not_serve(found: dict[str, Any]) -> None:
    assert resetting("kubernetes", found={**living(), **found}, cluster=None)["closing"]


RESET_REFUSED: list[tuple[str, Any, dict[str, Any], str]] = [
    (
        "no name",
        None,
        {},
        (
            "-e reset: does not say which cluster; write -e reset=kubernetes if all of it is to be taken off cp1, cp2, cp3, w1, w2 and w3, with everything that"
            " it keeps"
        ),
    ),
    ("another name", "production", {}, "-e reset: is 'production', and the cluster is 'kubernetes'; write -e reset=kubernetes if"),
    (
        "another cluster",
        "kubernetes",
        {"cluster": cluster(name="production")},
        "cluster_name: is kubernetes, but the cluster on these hosts is production; take the inventory of the cluster that you mean",
    ),
    (
        "two clusters",
        "kubernetes",
        {"found": {**living(), "w3": worker("w3", ca_hash=OTHERS)}},
        (
            "cp1, cp2, cp3, w1, w2 and w3: belong to different clusters (cp1, cp2, cp3, w1 and w2: CA sha256:aaaaaaaaaaaaaaaa…; w3: CA"
            " sha256:bbbbbbbbbbbbbbbb…); choose those of one by --limit"
        ),
    ),
    ("a part of it", "kubernetes", {"run": ("w1", "w2")}, "cp1, cp2, cp3 and w3: belong to the cluster, but this run excludes them; run without --limit"),
    ("a silent host", "kubernetes", {"found": {**living(), "w3": None}}, "w3: could not be reached or read"),
    ("a living run", "kubernetes", {"cluster": cluster(lease=LEASE), "lease_verdict": "alive"}, "this cluster: reboot is running"),
]


@pytest.mark.parametrize(("name", "differs", "problem"), [case[1:] for case in RESET_REFUSED], ids=[case[0] for case in RESET_REFUSED])
def test_what_is_not_taken_off_its_machines(name: Any, differs: dict[str, Any], problem: str) -> None:
    with pytest.raises(Refused) as refusal:
        resetting(name, **differs)
    assert [str(one)[: len(problem)] for one in refusal.value.problems] == [problem]
