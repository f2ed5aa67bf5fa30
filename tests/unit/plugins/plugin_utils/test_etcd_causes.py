# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The diagnosis of etcd, from what the reader has returned beside real members."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.diagnosis import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

from builders.etcd_causes import ALONE, CAPTURED, DEAD, SILENT

CONSENT = {"repair_survivor": "cp3", "repair_gone": "cp1, cp2"}


def causes(capture, words=None, dedicated=False, ours=True, inputs=None, **changes):
    """A change is a mapping of other evidence, the error of a silent host, or None for a host without a manifest."""
    hosts = {name: Machine(name, name, f"198.18.64.1{name[-1]}", control_plane=not dedicated, etcd=ours) for name in CAPTURED[capture]}
    silent = {name: change for name, change in changes.items() if isinstance(change, str)}
    read = {name: None if changes.get(name, {}) is None else {**CAPTURED[capture][name], **changes.get(name, {})} for name in hosts if name not in silent}
    if dedicated:
        hosts["api"], read["api"] = Machine("api", "api", "198.18.64.9", control_plane=True), None
    found = {name: {"state": "control_plane", "api_ready": True, "damage": {"etcd": one}} for name, one in read.items()}
    return sorted(diagnose(Facts(hosts, found, silent, inputs=inputs or {}, words=words or {})), key=lambda cause: cause.rank)


def outcome(found):
    return [f"{one.step.arguments['options']['remedy']} {one.step.hosts[0]}" if one.step else one.kind for one in found]


@pytest.mark.parametrize(
    ("capture", "changes", "expected"),
    [
        ("healthy", {}, []),
        ("healthy", {"cp3": SILENT}, []),
        ("healthy", {"cp3": {**ALONE, "answers": False}}, []),
        ("healthy", dict.fromkeys(("cp1", "cp2", "cp3"), ALONE), []),
        ("healthy", {"cp2": {"unfinished": "rebuild"}}, ["rebuild cp2"]),
        ("healthy", {"cp1": {"torn": "deleted while open"}, "cp2": SILENT}, ["etcd_member"]),
        ("healthy", {"cp1": {**ALONE, "cluster": "other"}}, ["rebuild cp1"]),
        ("healthy", {"cp3": CAPTURED["continued"]["cp3"]}, ["etcd_two_clusters"]),
        ("torn", {}, ["rebuild cp3"]),
        ("torn", {"ours": False}, []),
        ("torn", {"cp3": {"unmounted": "/var/lib/etcd"}}, ["etcd_unmounted"]),
        ("log", {}, ["rebuild cp3"]),
        ("removed", {}, ["rebuild cp2"]),
        ("foreign", {}, ["rebuild cp1"]),
        ("full", {"cp3": DEAD}, ["make_room cp1", "rebuild cp3"]),
        # The alarm names cp3.
        ("corrupt", {}, ["rebuild cp1"]),
        ("corrupt", {"cp2": {"checksum": "1"}}, ["etcd_corrupt"]),
        ("corrupt", {"cp2": SILENT}, ["etcd_corrupt"]),
        ("corrupt", {"cp1": {"checksum": CAPTURED["corrupt"]["cp2"]["checksum"]}}, ["disarm cp1"]),
        # cp1 has started anew with the old IDs, and is the only one with a quorum.
        ("lost", {}, ["etcd_quorum_lost"]),
        ("lost", {"cp3": DEAD}, ["etcd_no_survivor"]),
        ("lost", {"cp3": SILENT}, ["etcd_no_survivor"]),
        ("lost", {"cp1": {"empty": True}, "cp2": SILENT, "cp3": SILENT}, ["etcd_empty"]),
        ("lost", {"cp3": {"unfinished": "continue"}}, ["etcd_quorum_lost"]),
        ("lost", {"cp3": {**DEAD, "unfinished": "continue"}}, ["continue cp3"]),
        ("continued", {"cp3": {"unfinished": "continue"}}, ["continue cp3"]),
        ("continued", {}, ["rebuild cp1", "rebuild cp2"]),
    ],
)
def test_the_cause_and_its_remedy(capture, changes, expected):
    assert outcome(causes(capture, **changes)) == expected


@pytest.mark.parametrize(
    ("words", "changes", "expected"),
    [
        (CONSENT, {}, "continue cp3"),
        ({"repair_survivor": "cp3"}, {}, "etcd_no_quorum"),
        ({**CONSENT, "repair_gone": ["cp1"]}, {}, "etcd_no_quorum"),
        ({**CONSENT, "repair_survivor": "cp1"}, {}, "etcd_quorum_lost"),
        (CONSENT, {"cp1": "ssh: connect to host: Connection refused"}, "etcd_no_quorum"),
        (CONSENT, {"cp3": {**ALONE, "answering": ["https://198.18.64.11:2380"]}}, "etcd_no_quorum"),
        (CONSENT, {"cp1": ALONE}, "etcd_no_quorum"),
        (CONSENT, {"cp1": None}, "etcd_no_quorum"),
        (CONSENT, {"cp1": {**DEAD, "torn": None, "logged": "found data inconsistency with peers"}}, "etcd_no_quorum"),
        ({"repair_survivor": "cp3"}, {"cp1": DEAD, "cp2": {"absent": True}}, "continue cp3"),
    ],
)
def test_a_survivor_continues_only_if_every_other_member_is_accounted_for(words, changes, expected):
    assert outcome(causes("healthy", words, **{"cp1": SILENT, "cp2": SILENT, "cp3": ALONE, **changes})) == [expected]


def test_of_two_survivors_the_newer_one_is_named_with_what_is_lost():
    more = [{"id": name, "name": name, "peer_url": f"https://{name}:2380", "learner": False} for name in ("cp4", "cp5")]
    five = {**ALONE, "members": CAPTURED["healthy"]["cp1"]["members"] + more}
    (found,) = causes("healthy", {**CONSENT, "repair_gone": "cp4,cp5"}, cp1=DEAD, cp2={**five, "revision": 9000}, cp3=five)
    assert found.step is None and "(with cp2, not cp3), run" in found.remedy and found.remedy.endswith("-e repair_survivor=cp2 -e repair_gone=cp4,cp5`")
    assert found.cost.startswith("cp2 has data up to revision 9000")


def test_the_api_servers_of_a_dedicated_etcd_restart_only_after_wrong_data():
    assert causes("torn", dedicated=True)[0].step.hosts == ["cp3"]
    step = causes("corrupt", dedicated=True)[0].step
    assert (step.hosts, step.arguments["then"]) == (["cp1", "api"], "restart")


def test_what_holds_back_a_damaged_member_holds_back_the_survivor():
    assert causes("lost", CONSENT)[0].step.hosts == ["cp3", "cp2"]


FIRST, *LATER = CAPTURED["healthy"]["cp1"]["members"]
FORCED = {"members": [FIRST], "removed": [one["id"] for one in LATER]}
RESTORED = {"members": [FIRST], "empty": False, "revision": 100}


@pytest.mark.parametrize(
    "changes",
    [
        {"cp3": {**CAPTURED["continued"]["cp3"], **ALONE}},
        {"cp1": {**FORCED, "revision": 100}, "cp2": ALONE, "cp3": DEAD},
        {"cp1": {**FORCED, "revision": 9000}, "cp2": ALONE, "cp3": ALONE},
        {"cp1": {**FORCED, "revision": 9000}, "cp2": ALONE, "cp3": SILENT},
        {"cp1": {**RESTORED, "cluster": "other", "revision": 10**9}, "cp2": ALONE, "cp3": ALONE},
        {"cp1": RESTORED, "cp2": ALONE, "cp3": DEAD},
    ],
)
def test_intact_data_that_is_newer_or_may_be_a_majority_is_never_replaced(changes):
    assert outcome(causes("healthy", **changes)) == ["etcd_two_clusters"]


def test_each_host_with_intact_data_has_its_own_restore_command():
    (found,) = causes("healthy", cp1=RESTORED, cp2=ALONE, cp3=DEAD)
    offered = [host for host in ("cp1", "cp2", "cp3") if f"If it is {host}, run `ansible-playbook quorum.kubeadm.restore -e restore={host}:/" in found.remedy]
    assert offered == ["cp1", "cp2"]


def test_a_member_that_was_restored_by_hand_is_the_cluster():
    assert outcome(causes("healthy", cp1=RESTORED, cp2=DEAD, cp3=DEAD)) == ["rebuild cp2", "rebuild cp3"]


def test_the_fullest_member_is_named_by_its_share_of_the_quota():
    (found,) = causes("full", cp1={"size": 45 << 20, "quota": 44 << 20, "largest": ""}, cp2={"size": 48 << 20})
    assert found.evidence == ["etcd has raised the alarm NOSPACE; the database on cp1 has 45 of 44 MiB"]


@pytest.mark.parametrize(
    ("capture", "changes", "expected"),
    [
        # cp3 is down in this capture.
        ("full", {}, ["raise_quota cp1", "raise_quota cp2", "make_room cp1"]),
        ("full", {"cp1": {"quota": 2**33}}, ["raise_quota cp2", "make_room cp1"]),
        ("full", {"cp1": {"quota": 2**33}, "cp2": {"quota": 2**34}}, ["make_room cp1"]),
        ("healthy", {}, []),
    ],
)
def test_a_full_etcd_gets_the_quota_of_the_inventory_first(capture, changes, expected):
    inputs = {"kubeadm_config": {"etcd": {"local": {"extraArgs": [{"name": "quota-backend-bytes", "value": str(2**33)}]}}}}
    found = causes(capture, inputs=inputs, **changes)
    assert outcome(found) == expected
    assert all(one.step.arguments["options"]["quota"] == 2**33 for one in found[:-1])
