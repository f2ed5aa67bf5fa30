# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is planned where a cluster is restored, and what is refused before anything stops."""

from __future__ import annotations

import copy
import json
import random
from datetime import timedelta
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.edited_containerd import left_alone
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.plan import is_restored, restoring
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import from_host, lacking_keys, place, revision_bump

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, LEASE, OTHERS, OURS, WORKERS, at, control_plane, living, node, request, steps
from builders.restoration import DEAD, NOW, RECORD, SNAPSHOT, WORKING, refused, restored

# Ten million revisions for each second of 2026 until NOW.
CLOCK = 286_621_800_000_000


def test_new_machines_in_the_place_of_all_control_planes() -> None:
    plan = restored({**DEAD, **WORKING})
    assert steps(plan) == {"cp1": "init", "cp2": "join", "cp3": "join", "w1": "register", "w2": "register", "w3": "register"}
    assert "  w1, w2, w3     pods keep running; a node that joined after the snapshot registers again" in plan["summary"]
    assert plan["restore"] == {"path": SNAPSHOT["path"], "host": "", "replaced": [], "bump": CLOCK - 48213}
    assert plan["ca_certificate"] == "the CA"
    assert plan["summary"][0] == "Plan: restore the cluster kubernetes (Kubernetes 1.37.2) from /srv/kubernetes-20261128T170000Z.tar."
    assert "  cp1            restores the snapshot" in plan["summary"]
    assert "  lost           everything written since 2026-11-28 17:00 UTC, 43 minutes ago" in plan["summary"]


def test_control_planes_that_have_lost_their_majority_join_anew() -> None:
    alone = control_plane("cp2", api_ready=False, api_problem="etcd failed")
    plan = restored({**DEAD, **WORKING, "cp2": alone})
    assert steps(plan)["cp1"] == "init" and steps(plan)["cp2"] == "join" and plan["reset"] == []
    assert plan["restore"] == {"path": SNAPSHOT["path"], "host": "", "replaced": ["cp2"], "bump": CLOCK - 48213}
    assert any("stops first; its current data is kept in /var/lib/quorum.kubeadm/replaced" in line for line in plan["summary"])


def test_a_snapshot_of_a_cluster_with_a_dead_member_is_as_good() -> None:
    snapshot = copy.deepcopy(SNAPSHOT)
    assert snapshot["cluster"]
    for member in snapshot["cluster"]["etcd_members"][:2]:
        member["healthy"] = False
    plan = restored({**DEAD, **WORKING}, snapshot)
    assert plan["joining_control_planes"] == ["cp2", "cp3"] and plan["stale_members"] == []


def test_other_addresses_are_no_obstacle_to_control_planes() -> None:
    moved = {host: node(host, default_address=f"198.18.64.4{number}", interfaces=[
        {"name": "eth0", "addresses": [{"address": f"198.18.64.4{number}", "prefix": 24}]}]) for number, host in enumerate(CONTROL_PLANES)}
    plan = restored({**moved, **WORKING})
    assert [plan["nodes"][host]["address"] for host in CONTROL_PLANES] == ["198.18.64.40", "198.18.64.41", "198.18.64.42"]
    # The first control plane has deleted them already, which are Ready in the snapshot.
    assert plan["stale_nodes"] == [] and plan["stale_members"] == []


def test_a_cluster_that_lives_is_replaced_only_by_its_name() -> None:
    problem = (
        "- -e restore_over: is needed, because an API server is ready on cp1, cp2 and cp3. A restore would discard everything written since the snapshot; "
        "to confirm that, run `ansible-playbook quorum.kubeadm.restore -e restore_over=kubernetes` with the same options.\n"
        "  To replace only a lost control plane, run `ansible-playbook quorum.kubeadm.apply` instead"
    )
    assert refused(living(), cluster=CLUSTER) == problem.splitlines()
    assert refused(living(), cluster=CLUSTER, words={"restore_over": "yes"}) == problem.splitlines()
    plan = restored(living(), cluster=CLUSTER, words={"restore_over": "kubernetes"})
    assert plan["restore"] and plan["restore"]["replaced"] == list(CONTROL_PLANES)


def test_what_a_control_plane_has_of_the_cluster_is_not_in_its_own_way() -> None:
    there = living()
    for number, host in enumerate(CONTROL_PLANES):
        there[host]["condition"]["leftovers"] = {"cni": ["05-other.conflist"], "static_pods": ["kube-apiserver.yaml"], "etcd": ["member"]}
        there[host]["interfaces"].append({"name": "veth1a2b3c4d", "addresses": [{"address": f"10.244.{number}.1", "prefix": 32}]})
        there[host]["interfaces"].append({"name": "cali1a2b3c4d5e6", "addresses": []})
        there[host]["routes"].append({"network": f"10.244.{number + 1}.0/24", "interface": "eth0", "gateway": "198.18.64.12"})
    assert restored(there, cluster=CLUSTER, words={"restore_over": "kubernetes"})["restore"]


def test_nothing_is_replaced_while_a_procedure_works_on_it() -> None:
    asked: dict[str, Any] = {"cluster": {**CLUSTER, "lease": LEASE}, "words": {"restore_over": "kubernetes"}}
    assert restored(living(), lease_verdict="dead", **asked)["lease"]["takes_over"] == ""
    assert "reboot is running" in refused(living(), lease_verdict="alive", **asked)[0]


def test_what_a_killed_run_has_begun_to_restore_is_begun_again() -> None:
    begun = control_plane("cp1", restoring=True)
    assert steps(restored({**DEAD, **WORKING, "cp1": begun}))["cp1"] == "init"


def test_what_a_killed_run_has_restored_is_gone_on_with() -> None:
    lease = {"procedure": "restore", "run": "controller/1/2/3/4", "since": "", "steps": [], "failed": ""}
    cluster: Any = {**CLUSTER, "lease": lease}
    free: Any = CLUSTER
    assert is_restored(cluster) and not is_restored(free) and not is_restored(None)
    found = {**living("cp2", "cp3")}
    plan = make_plan(request(found=found, cluster=cluster, procedure="restore", lease_verdict="dead"))
    assert plan["restore"] is None and plan["joining"] == ["cp2", "cp3"] and plan["lease"]["takes_over"] == "controller/1/2/3/4"
    assert any("finishes that restore" in warning for warning in plan["warnings"])
    with pytest.raises(Refused, match="restore is running"):
        make_plan(request(found=found, cluster=cluster, procedure="restore", lease_verdict="alive"))


def test_what_serves_under_a_new_name_is_kept_although_kubeadm_has_not_labelled_it() -> None:
    found = {**living("cp2", "cp3"), "cp1": control_plane("cp1", state="initialising", restoring=True)}
    nodes = [{**one, "control_plane": False} if one["name"] == "cp1" else one for one in CLUSTER["nodes"]]
    plan = restored(found, cluster={**CLUSTER, "nodes": nodes, "etcd_members": CLUSTER["etcd_members"][:1]})
    assert plan["restore"] == {"path": "", "host": "", "replaced": [], "bump": 0}
    assert [steps(plan)[host] for host in ("cp1", "cp2", "cp3")] == ["register", "join", "join"]


def test_what_serves_is_not_restored_again_although_no_lease_says_that_it_was() -> None:
    """The run was killed between both, and somebody may have written since. The Lease is one that the snapshot has."""
    found = {**living("cp2", "cp3"), "cp1": control_plane("cp1", restoring=True)}
    asked: dict[str, Any] = {"lease_verdict": "dead", "words": {"restore_over": "kubernetes"}}
    alone = {**CLUSTER, "lease": LEASE, "etcd_members": CLUSTER["etcd_members"][:1]}
    plan = restored(found, cluster=alone, **asked)
    assert plan["restore"] == {"path": "", "host": "", "replaced": [], "bump": 0}
    assert (plan["primary"], plan["initialise"], plan["joining"]) == ("cp1", False, ["cp2", "cp3"])
    # Others have joined, so a restore came to its end here long ago.
    again = restored({**living(), "cp1": control_plane("cp1", restoring=True)}, cluster=CLUSTER, **asked)
    assert again["restore"] and again["restore"]["path"] == SNAPSHOT["path"]


@pytest.mark.parametrize(
    ("revision", "differs", "again"),
    [
        (1_000_048_213 + 900, {}, False),
        # It had died by itself, and was never restored from this snapshot.
        (48_213 + 900, {}, True),
        (None, {}, True),
        # Killed before there was a control plane.
        (1_000_048_213, {"state": "initialising", "restoring": True}, True),
    ],
)
def test_what_was_written_since_a_restore_is_not_replaced_while_nobody_serves(revision: int | None, differs: dict[str, Any], again: bool) -> None:
    """Its run was killed late, and so the user's command is the same, with the word that was meant for the cluster before it."""
    begun = control_plane("cp1", api_ready=False, api_problem="etcd failed", etcd_revision=revision, unfinished_restore=RECORD, **differs)
    asked: dict[str, Any] = {"words": {"restore_over": "kubernetes"}}
    if again:
        assert steps(restored({**DEAD, **WORKING, "cp1": begun}, **asked))["cp1"] == "init"
        return
    for cluster in (None, {**CLUSTER, "reachable": False}):
        (problem,) = refused({**DEAD, **WORKING, "cp1": begun}, **asked, cluster=cluster)
        assert problem == (
            "- cp1: an earlier run has already restored this snapshot there, and restoring it again would discard everything written since. "
            "That run cannot be continued now, because no API server answers (etcd failed); "
            "wait until an API server is ready, and run the same command again. If none becomes ready, keep the current data with "
            "`ansible-playbook quorum.kubeadm.restore -e restore=cp1:/var/lib/etcd/member/snap/db`, "
            "or add -e restore_again=yes to discard it and start from the snapshot"
        )
    # A cluster that tells of itself was restored to the end, once.
    assert restored({**DEAD, **WORKING, "cp1": begun}, **asked, cluster=CLUSTER)["restore"]


@pytest.mark.parametrize(("seen", "bump"), [(7, CLOCK - 48213), (2_000_048_213, CLOCK - 48213), (2 * CLOCK + 48213, 2 * CLOCK + 10_000_000)])
def test_a_restore_begins_after_the_revisions_that_control_planes_have(seen: int, bump: int) -> None:
    plan = restored({**living(), "cp3": control_plane("cp3", etcd_revision=seen)}, cluster=CLUSTER, words={"restore_over": "kubernetes"})
    assert plan["restore"] and plan["restore"]["bump"] == bump


def test_a_second_restore_on_new_disks_begins_after_what_was_written_since_the_first() -> None:
    assert revision_bump(SNAPSHOT, {}, NOW + timedelta(hours=1)) > revision_bump(SNAPSHOT, {}, NOW) + 3600 * 5000


def test_a_clock_that_is_behind_takes_nothing_from_the_bump() -> None:
    assert revision_bump(SNAPSHOT, {}, NOW - timedelta(days=900)) == 1_000_000_000


def test_each_restore_on_new_disks_begins_after_the_last_whichever_snapshot_it_takes() -> None:
    """Old and young ones, from before and after the earlier restores, and the database of a member."""
    chance, now, seen = random.Random(1), NOW, 0
    snapshots = [SNAPSHOT, Snapshot(**{**SNAPSHOT, "taken": "2026-10-01T00:00:00+00:00", "revision": 900})]
    for _restore in range(200):
        snapshot = chance.choice([*snapshots[:2], snapshots[-1]])
        first = (snapshot["revision"] or snapshot["reached"]) + revision_bump(snapshot, {}, now)
        assert seen < first < 2**53
        seconds = chance.choice([120, 3600, 86400])
        now, seen = now + timedelta(seconds=seconds), first + 10_000 * seconds
        snapshots.append(Snapshot(**{**SNAPSHOT, "taken": now.isoformat(), "revision": chance.choice([seen, None]), "reached": seen}))


def test_a_snapshot_of_another_cluster_is_refused() -> None:
    other = Snapshot(**{**SNAPSHOT, "ca_hash": OTHERS})
    problems = refused({**DEAD, **WORKING}, other)
    assert len(problems) == 1 and "w1, w2 and w3: each belongs to another cluster (CA sha256:aaaa" in problems[0]
    assert "); name a snapshot of that cluster in -e restore" in problems[0]
    rotated = "from before a rotation of its CAs, copy the archive's ca.crt to /etc/kubernetes/pki/retired-cas.crt there"
    assert rotated in problems[0]
    problems = refused({**living(), **{host: node(host) for host in WORKERS}}, other, cluster=CLUSTER)
    assert problems[0].startswith("- cp1, cp2 and cp3: belong to another cluster (CA sha256:aaaa") and rotated in problems[0]


def test_what_is_no_snapshot_is_refused() -> None:
    damaged = Problem("-e restore", "/srv/x.tar is damaged", "write another one")
    assert refused({**DEAD, **WORKING}, None, damaged) == ["- -e restore: /srv/x.tar is damaged; write another one"]


def test_secrets_that_are_encrypted_need_their_keys() -> None:
    def encryption(*names: str) -> str:
        keys = [{"name": name, "secret": f"{name}=="} for name in names]
        return json.dumps({"resources": [{"resources": ["secrets"], "providers": [{"aescbc": {"keys": keys}}, {"identity": {}}]}]})

    path = "/etc/kubernetes/encryption.yaml"
    snapshot = Snapshot(**{**SNAPSHOT, "encryption": {path: encryption("old")}})
    assert lacking_keys(SNAPSHOT, {}) is None
    assert lacking_keys(snapshot, {path: encryption("new", "old")}) is None
    unlisted, dropped = lacking_keys(snapshot, {}), lacking_keys(snapshot, {path: encryption("new")})
    assert unlisted and unlisted.wrong == f"lacks {path}, which is needed to decrypt the snapshot's Secrets"
    assert dropped and "lacks the key old" in dropped.wrong and "old==" not in str(dropped) and f"ansible-vault view files{path}" in dropped.write


def test_a_majority_that_nobody_has_seen_may_still_serve() -> None:
    found = {**DEAD, **WORKING, "cp2": None, "cp3": None}
    run = ("cp1", *WORKERS)
    assert "- cp2 and cp3: a majority of the control planes could not be inspected" in refused(found, run=run)[0]
    assert steps(restored({**DEAD, **WORKING, "cp3": None}, run=("cp1", "cp2", *WORKERS)))["cp2"] == "join"


def test_a_limit_leaves_out_no_control_plane_that_has_something() -> None:
    run = ("cp1", *WORKERS)
    assert steps(restored({**DEAD, **WORKING}, run=run))["cp1"] == "init"
    assert "- cp2 and cp3: are excluded by --limit, but a restore" in refused(living(), cluster=CLUSTER, words={"restore_over": "kubernetes"}, run=run)[0]
    assert "- cp2: is excluded by --limit, but a restore" in refused({**DEAD, **WORKING}, Snapshot(**{**SNAPSHOT, "host": "cp2"}), run=run)[0]


def test_the_snapshots_version_is_the_one_to_restore() -> None:
    assert refused({**DEAD, **WORKING}, inputs={"cluster_kubernetes_version": "1.36.3"})[0].startswith(
        "- cluster_kubernetes_version: is 1.36.3, but the snapshot has 1.37.2"
    )


@pytest.mark.parametrize("archived", [True, False])
def test_a_cluster_goes_back_to_the_version_before_an_upgrade(archived: bool) -> None:
    """All nodes have to: no kubelet may be newer than its API server. One that is older waits for `upgrade`."""
    there: Any = {"path": "/x.db", "problem": None, "taken": "2026-11-28T17:00:00Z", "revision": None, "ca_hash": OURS, "ca_certificate": "the CA"}
    older: Any = {**CLUSTER, "version": "1.36.5"}
    snapshot = Snapshot(**{**SNAPSHOT, "cluster": older}) if archived else from_host("cp1", there)
    found = at("1.37.2", w2="1.36.5", w3="1.35.8")["found"]
    asked: dict[str, Any] = {"cluster": CLUSTER, "words": {"restore_over": "kubernetes"}}
    nodes = restored(found, snapshot, inputs={"cluster_kubernetes_version": "1.36.5"}, **asked)["nodes"]
    assert {host: node["version"] for host, node in nodes.items()} == {**dict.fromkeys(nodes, "1.36.5"), "w3": "1.35.8"}
    assert [host for host, node in nodes.items() if node["left_to_upgrade"]] == ["w3"]
    if archived:
        assert refused(found, snapshot, **asked)[0].startswith("- cluster_kubernetes_version: is 1.37.2, but the snapshot has 1.36.5")


@pytest.mark.parametrize("word", ["no", False])
def test_an_archive_is_encrypted_unless_somebody_says_no(tmp_path: Path, word: object) -> None:
    asked: dict[str, Any] = {"found": living(), "cluster": CLUSTER, "procedure": "snapshot", "inputs": {"cluster_snapshot_directory": str(tmp_path / "new")}}
    assert make_plan(request(**asked))["inputs"]["snapshot_directory"] == str(tmp_path / "new")
    assert make_plan(request(**asked, vault=False, words={"snapshot_encrypt": word}))
    with pytest.raises(Refused, match="this run: has no vault password"):
        make_plan(request(**asked, vault=False))
    for directory, wrong in (("", "is empty"), ("/proc/snapshots", "/proc/snapshots cannot be written"), (__file__, f"{__file__} is not a directory")):
        with pytest.raises(Refused, match=f"cluster_snapshot_directory: {wrong}"):
            make_plan(request(**{**asked, "inputs": {"cluster_snapshot_directory": directory}}))


@pytest.mark.parametrize("when", ["hourly", "daily", "*-*-* 00/6:00:00", "Mon..Fri 03:15", "*:0/15"])
def test_a_schedule_is_in_systemds_words(when: str) -> None:
    assert make_plan(request(inputs={"cluster_snapshot_schedule": when}))["inputs"]["snapshot_schedule"] == when


@pytest.mark.parametrize("when", ["every hour", "0 3 * * *;reboot", "often"])
def test_what_is_no_schedule_is_refused(when: str) -> None:
    with pytest.raises(Refused, match="cluster_snapshot_schedule: .* is not a systemd calendar expression"):
        make_plan(request(inputs={"cluster_snapshot_schedule": when}))


@pytest.mark.parametrize(
    ("said", "found"),
    [
        ("cp2:/var/lib/etcd/member/snap/db", ("cp2", "/var/lib/etcd/member/snap/db")),
        ("/srv/a.tar", ("", "/srv/a.tar")),
        ("snapshots/a:b.tar", ("", "snapshots/a:b.tar")),
        ("a:b.tar", ("", "a:b.tar")),
    ],
)
def test_where_the_snapshot_is(said: str, found: tuple[str, str]) -> None:
    assert place(said) == found


def test_the_control_plane_that_has_the_data_begins() -> None:
    path = "/var/lib/etcd/member/snap/db"
    there: Any = {"path": path, "problem": None, "taken": "2026-11-28T17:00:00Z", "revision": None, "ca_hash": OURS, "ca_certificate": "the CA"}
    plan = restored({**DEAD, **WORKING, "cp2": control_plane("cp2", api_ready=False)}, from_host("cp2", there))
    assert plan["primary"] == "cp2" and steps(plan)["cp1"] == "join"
    assert plan["restore"] == {"path": path, "host": "cp2", "replaced": ["cp2"], "bump": CLOCK}
    there["problem"] = "it is cut off"
    with pytest.raises(RefusedValue, match="cp2: it is cut off"):
        from_host("cp2", there)
    with pytest.raises(RefusedValue, match="cp9 is not a control plane of this run"):
        from_host("cp9", None)


@pytest.mark.parametrize(
    ("host", "unedited", "discards", "is_left"),
    [
        ("w1", False, "no", True),
        ("w1", None, "no", True),
        ("w1", True, "no", False),
        ("w1", False, "yes", False),
        # A control plane that a killed run has stopped, and a new machine with the file of a package.
        ("cp2", False, "no", True),
        ("cp2", None, "no", False),
    ],
)
def test_an_edited_containerd_is_left_alone(host: str, unedited: bool | None, discards: str, is_left: bool) -> None:
    found = copy.deepcopy({**DEAD, **WORKING})
    found[host]["cri_socket"] = "unix:///run/containerd/containerd.sock"
    found[host]["containerd"]["configuration"] = {"text": '[debug]\nlevel = "warn"\n', "unedited": unedited}
    asked = replace(request(found=found, procedure="restore", words={"discard_settings": discards}), now=NOW)
    plan = make_plan(restoring(left_alone(asked), SNAPSHOT))
    assert [name for name, planned in plan["nodes"].items() if planned["existing_runtime"]] == [host] * is_left
    assert (f"containerd is left as it is on {host}," in "".join(plan["warnings"])) is is_left
