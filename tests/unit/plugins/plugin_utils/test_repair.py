# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rounds of a repair, its lock, the causes that other runs leave, and what other procedures do about a cause."""

from __future__ import annotations

import os
from dataclasses import replace
from datetime import datetime, timezone
from unittest.mock import MagicMock

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import diagnosis_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import activity as reader
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.earlier_runs import options_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import rounds
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.causes import arranged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair import activity, diagnoses, dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

from builders.actions import run_action
from builders.cluster_plan import LEASE, plan, request
from builders.etcd_causes import CAPTURED, DEAD
from builders.repair import facts, world

NOW = datetime(2026, 1, 1, tzinfo=timezone.utc)
TORN = Cause("torn", ["cp3"], "it is torn", ["short"], "rebuild it", "a restart", explains=ETCD_LINES, refuses=True, step=Step("etcd.yml", ["cp3"]))


def problems(**arguments):
    try:
        plan(**{**world(), **arguments})
    except Refused as refused:
        return str(refused).splitlines()[1:]
    return []


@pytest.fixture(name="torn")
def torn_member(monkeypatch):
    monkeypatch.setattr(diagnoses, "DIAGNOSES", (activity.diagnose, lambda _facts: [TORN]))


@pytest.mark.usefixtures("torn")
@pytest.mark.parametrize(
    ("words", "check_mode", "then"), [({}, False, "fail"), ({"repair": "kubernetes"}, True, "fail"), ({"repair": "kubernetes"}, False, "apply")]
)
def test_only_a_confirmed_run_locks_and_applies(words, check_mode, then):
    made = world()
    variables = {
        "planned": {"plan": plan(**made, procedure="repair", words=words)},
        "living": made,
        "hostvars": {host: {"found": {"node": found}} for host, found in made["found"].items()},
        "ansible_play_hosts_all": ["cp3", "w1"],
    }
    result = run_action(diagnosis_action, {}, variables, check_mode)
    assert (result["next"], result["lock"]["hosts"]) == (then, {"cp3": ["cp1", "cp2", "cp3"]} if then == "apply" else {})


def test_the_preview():
    assert rounds.preview(facts(words={"repair_gone": ["cp1", "cp2"]}), [TORN]).lines == [
        "Cause: cp3: it is torn",
        "  Evidence: short",
        "  Remedy: rebuild it",
        "  Cost: a restart",
        "Nothing was changed. To apply the remedies, run `ansible-playbook quorum.kubeadm.repair -e repair=lab -e repair_gone=cp1,cp2`.",
    ]


def test_the_preview_keeps_the_limit():
    assert rounds.preview(facts(excluded="cp2"), [TORN]).lines[-1].endswith("-e repair=lab` with the same --limit.")


def test_a_node_that_was_to_leave_is_not_sent_to_site():
    known = facts(lease={**LEASE, "procedure": "remove_node"}, entered="w1")
    known.found["w1"]["state"] = "half_joined"
    assert [cause.title for cause in activity.diagnose(known)] == ["remove_node did not finish"]
    assert [cause.title for cause in activity.diagnose(replace(known, cluster=None))] == ["a join or a reset did not finish"]


def test_a_remedy_is_applied_once():
    history = rounds.History(0)
    assert [rounds.decide(facts(), [TORN], history, now).next for now in (0, 500, 520, 531)] == ["apply", "wait", "wait", "fail"]


def test_the_time_to_start_counts_from_the_last_remedy():
    history = rounds.History(0)
    rounds.decide(facts(), [TORN], history, 0)
    assert rounds.decide(facts(), [], history, 500) == ("verify", ["Repaired in 500 s: cp3: it is torn"], None, True)
    assert rounds.decide(facts(), [], history, 681) == ("verify", [], None, False)


def test_the_number_of_remedies_is_bounded():
    history, known = rounds.History(0), facts()
    assert [rounds.decide(known, [replace(TORN, kind=str(now))], history, now).next for now in range(29)] == ["apply"] * 28 + ["fail"]


@pytest.mark.parametrize(("started", "repeats"), [(20, True), (5000, False)])
def test_checks_are_repeated_only_after_a_start(started, repeats):
    assert rounds.decide(facts(w1={"started": started}), [], rounds.History(0), 0) == ("verify", ["Found nothing to repair."], None, repeats)


def test_a_symptom_without_a_cause_is_waited_for_and_shown():
    known, history = facts(), rounds.History(0)
    known.found["cp3"].update(api_ready=False, api_problem="timed out")
    assert not list(rounds.unexplained(known, [TORN]))
    causes = list(rounds.unexplained(known, []))
    assert causes[0].evidence == ["cp3: its API server is not ready (timed out)"]
    assert [rounds.decide(known, causes, history, now).next for now in (0, 179, 180)] == ["wait", "wait", "fail"]


@pytest.mark.parametrize(
    ("differs", "then"),
    [
        ({"lease": LEASE, "verdict": "alive", "words": {"procedure_takeover": True}}, "fail"),
        ({"lease": LEASE, "verdict": "unknown"}, "fail"),
        ({"lease": LEASE, "verdict": "unknown", "words": {"procedure_takeover": True}}, "apply"),
        ({"lease": LEASE, "entered": "cp3"}, "apply"),
        ({"lease": {**LEASE, "procedure": "remove_node"}, "entered": "cp3"}, "fail"),
        ({"cp1": {"lock": "other"}, "verdict": "alive"}, "fail"),
        ({"cp1": {"lock": "other", "runs": ["other"]}}, "wait"),
        ({"cp3": {"stopped": {"kubelet.service": "inactive"}}}, "fail"),
        ({"cp3": {"stopped": {"kubelet.service": "inactive"}, "lock": "killed"}}, "apply"),
        ({"cp3": {"stopped": {"quorum-forwarder.service": "failed"}}}, "apply"),
        ({"cp3": {"stopped": {"haproxy.service": "failed"}}}, "apply"),
        ({"cp3": {"stopped": {"kubelet.service": "inactive"}, "lock": "this run"}, "verdict": "own"}, "fail"),
        ({"cp3": {"stopped": {"kubelet.service": "masked"}, "lock": "killed"}}, "fail"),
        ({"cp3": {"stopped": {"containerd.service": "inactive"}, "lock": "killed"}}, "fail"),
        ({"lease": {**LEASE, "procedure": "remove_node", "steps": ["2026-11-28T16:53:28Z enters cp3"]}}, "fail"),
        ({"lease": {**LEASE, "procedure": "remove_node", "steps": ["2026-11-28T16:53:28Z enters w1"]}}, "apply"),
        ({"excluded": "cp3"}, "end"),
    ],
)
def test_what_holds_a_remedy_back(differs, then):
    known = facts(**differs)
    assert rounds.decide(known, [*activity.diagnose(known), TORN], rounds.History(0), 0).next == then


def test_a_killed_procedure_is_one_cause_with_its_command():
    words = {"reboot_all": True, "reboot_command": "ipmitool -P secret", "reboot_timeout": 9}
    options = options_of(request(procedure="reboot", words=words, said=["reboot_all", "reboot_command", "ansible_password"]), "all:!w2")
    first = procedure_lease.lease("run", "reboot", "", "", None, NOW, options)
    first["metadata"]["resourceVersion"] = "1"
    lease = parse_lease(procedure_lease.lease("run", "reboot", "enters cp2", "", first, NOW))
    (cause,) = activity.diagnose(facts(lease=lease, entered="cp2", cp1={"drained": ["cp2"]}, cp2={"stopped": {"keepalived.service": "inactive"}}))
    assert cause.remedy == "run `ansible-playbook quorum.kubeadm.reboot --limit 'all:!w2' -e reboot_all=yes -e reboot_command=...`, which continues it"
    (failed,) = activity.diagnose(facts(lease={**lease, "failed": "cp2: 401"}))
    assert "which continues it. First correct what made it fail" in failed.remedy
    assert cause.evidence[1:] == ["cp2 is cordoned and marked as in maintenance", "HAProxy on cp1 sends no connections to cp2"]


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        ("site", "run `ansible-playbook quorum.kubeadm.site`, which releases the Lease"),
        ("drill", "run `ansible-playbook quorum.kubeadm.site`, which releases the Lease"),
        ("reset", "run `ansible-playbook quorum.kubeadm.site` to keep the cluster, or repeat your reset command to finish the reset"),
    ],
)
def test_the_remedy_for_a_killed_borrower_says_what_site_does(name, remedy):
    (cause,) = activity.diagnose(facts(lease=parse_lease(procedure_lease.borrowed("run", name, None, NOW))))
    assert cause.remedy == remedy


def test_the_owners_cordon_is_no_cause():
    assert not list(activity.diagnose(facts()))


def test_a_unit_that_is_about_to_start_is_not_stopped():
    unit = "Id={}\nLoadState={}\nActiveState={}\nJob={}\nActiveEnterTimestampMonotonic=5000000\n"
    rows = [("a", "loaded", "inactive", "7"), ("b", "loaded", "activating", ""), ("c", "not-found", "inactive", ""), ("d", "masked", "inactive", "")]
    assert reader.parse_units("\n".join(unit.format(*row) for row in rows), 65) == {"stopped": {"d": "masked"}, "started": 0}


def test_the_lock_is_taken_only_from_a_dead_run(tmp_path):
    (tmp_path / "run").mkdir()
    lock.set_file(tmp_path, True, "the first", [])
    lock.set_file(tmp_path, False, "second", [])
    with pytest.raises(Refused, match="started by the first"):
        lock.set_file(tmp_path, True, "second", [])
    lock.set_file(tmp_path, True, "second", ["the first"])
    assert reader.read(tmp_path, False) == {"lock": "second"}
    lock.set_file(tmp_path, False, "second", [])
    assert not list((tmp_path / "run").iterdir())


@pytest.mark.parametrize(
    ("procedure", "hold", "writes"), [("", True, 1), ("repair", True, 1), ("repair", False, 1), ("upgrade", True, 0), ("upgrade", False, 0)]
)
def test_the_lease_of_another_procedure_stays_and_none_is_needed(procedure, hold, writes):
    kubectl, there = MagicMock(), procedure_lease.lease("killed", procedure, "", "", None, NOW)
    there["metadata"]["resourceVersion"] = "1"
    kubectl.objects.return_value = [there] if procedure else []
    assert (lock.set_lease(kubectl, hold, "own", ["killed"]), kubectl.call_count) == (True, writes)
    kubectl.side_effect = KubectlError("etcdserver: mvcc: database space exceeded")
    assert lock.set_lease(kubectl, hold, "own", ["killed"]) == (not writes)


@pytest.mark.usefixtures("torn")
@pytest.mark.parametrize(
    ("arguments", "refused"),
    [
        ({"procedure": "site"}, True),
        ({"procedure": "reboot"}, True),
        ({"procedure": "site", "run": ("w1",)}, False),
        ({"procedure": "reboot", "lease_verdict": "dead", **world(LEASE, "cp3")}, False),
        ({"procedure": "reboot", "lease_verdict": "dead", **world(LEASE, "cp2")}, True),
        ({"procedure": "remove_node", "words": {"remove": "w1"}}, False),
        ({"procedure": "reset", "words": {"reset": "kubernetes"}}, False),
        ({"procedure": "snapshot"}, False),
        ({"procedure": "verify"}, False),
    ],
)
def test_which_procedures_name_repair(arguments, refused):
    assert problems(**arguments) == ["- cp3: it is torn; run `ansible-playbook quorum.kubeadm.repair`"] * refused


def test_a_repair_from_another_controller_locks_others_out():
    locked = world(cp2={"lock": "elsewhere"})
    assert problems(**locked, procedure="reset", words={"reset": "kubernetes"})[0].endswith("add -e procedure_takeover=yes")
    assert problems(**locked, procedure="reboot")[0].endswith("add -e procedure_takeover=yes")
    assert problems(**locked, procedure="reboot", words={"procedure_takeover": True}) == []


def test_a_living_repair_locks_others_out_without_the_lease():
    assert "repair is running" in problems(**world(cp2={"lock": this_run(process=os.getpid()).name}))[0]
    assert problems(**world(cp2={"lock": this_run(process=os.getpid())._replace(started="earlier").name})) == []


@pytest.mark.parametrize(
    ("arguments", "subject"),
    [
        ({"words": {"repair": "yes"}}, "-e repair"),
        ({"words": {"repair_survivor": "w1"}}, "-e repair_survivor"),
        ({"words": {"repair_wait": "soon"}}, "-e repair_wait"),
        ({"inputs": {"cluster_name": "other"}}, "cluster_name"),
        ({**world(cp1={"cluster_names": ["other"]}), "cluster": None}, "cluster_name"),
    ],
)
def test_what_repair_refuses(arguments, subject):
    assert [line.partition(":")[0] for line in problems(procedure="repair", **arguments)] == [f"- {subject}"]


def test_hosts_that_are_slow_to_read_make_no_clock_wrong():
    made, known = world(), facts()
    for found in (made["found"], known.found):
        for host, node in found.items():
            node["clock_ahead"] = [-0.1, 1 if host == "w1" else 200]
    assert [warning for warning in plan(**made)["warnings"] if "clock" in warning] == []
    assert diagnoses.diagnose(known) == []


def test_repair_does_not_warn_of_symptoms():
    made = world()
    made["found"]["cp3"]["api_ready"] = False
    assert [bool(plan(**made, procedure=name)["warnings"]) for name in ("verify", "repair")] == [True, False]


def test_a_damaged_ca_is_not_another_cluster():
    made = world()
    made["found"]["cp1"]["ca_hash"] = "sha256:other"
    assert "belong to different clusters" in problems(procedure="repair", **made)[0]
    made["found"]["cp1"]["damage"] = {"files": {"unused": ["ca"]}}
    assert problems(procedure="repair", **made) == []


def test_verify_shows_each_check_once_below_its_first_cause():
    checks = [Check("Metrics are exposed", False, ""), Check("etcd has room", True, ""), Check("etcd has a voter", False, "")]
    parts = list(arranged([TORN, replace(TORN, rank=Rank.ADVICE, step=None)], checks, "repair"))
    assert parts[0].endswith("  Command: repair\n  Symptoms:") and parts[2].endswith("Cost: a restart")
    assert [parts[1], *parts[3:]] == [checks[2], "Other checks:", *checks[:2]]
    assert list(arranged([], checks, "")) == checks


def test_a_removal_is_advised_only_while_the_cluster_can_do_it():
    serving = replace(facts(), silent={"w1": "Connection timed out"})
    remedies = [cause.remedy for given in (serving, replace(serving, cluster=None)) for cause in activity.diagnose(given) if cause.kind == "silent"]
    assert ["remove=w1" in remedy for remedy in remedies] == [True, False]


@pytest.mark.parametrize(("first", "second"), [("cp2", "cp3"), ("cp1", "cp10"), ("cp", "cp-b"), ("cp", "cp.b")])
def test_verify_shows_a_check_below_the_cause_on_its_host(first, second):
    check = Check("etcd has a voter", False, f"{second} is not healthy")
    assert list(arranged([replace(TORN, hosts=[first]), replace(TORN, hosts=[second])], [check], ""))[2] == check


@pytest.mark.parametrize(
    ("capture", "changes", "kinds"),
    [
        ("lost", {}, ["etcd_quorum_lost"]),
        ("lost", {"cp3": DEAD}, ["etcd_no_survivor"]),
        ("healthy", {"cp3": CAPTURED["continued"]["cp3"]}, ["etcd_two_clusters"]),
        ("foreign", {}, ["etcd_member"]),
        ("torn", {}, ["api_service", "etcd_member"]),
    ],
)
def test_what_an_api_server_lacks_is_no_cause_while_its_etcd_may_not_be_the_cluster(capture, changes, kinds):
    """In the capture `lost`, cp1 has started a new cluster, in which its API server finds no objects."""
    etcd = {host: {**one, **changes.get(host, {})} for host, one in CAPTURED[capture].items()}
    found = {host: {"state": "control_plane", "api_ready": True, "damage": {"etcd": one}} for host, one in etcd.items()}
    hosts = {host: Machine(host, host, f"198.18.64.1{host[-1]}", control_plane=True, etcd=True) for host in etcd}
    api = {"dns_and_api": {"api": dict.fromkeys(map(str, (dns_and_api.known.OWN_SLICE, dns_and_api.known.SLICE)), ())}, "lease": None, "nodes": []}
    made = Facts(hosts, found, cluster=api, inputs=plan(inputs={"cluster_pods_use_endpoint": True})["inputs"])
    assert [cause.kind for cause in diagnoses.diagnose(made)] == kinds


def test_a_foreign_member_outside_the_limit_hides_nothing_and_a_hidden_cause_still_refuses(monkeypatch):
    deleted = replace(TORN, kind="deleted", refuses=True, handled_by=("restore",))
    foreign = replace(TORN, hosts=["cp1"], title=diagnoses.etcd.FOREIGN, refuses=False)
    monkeypatch.setattr(diagnoses, "DIAGNOSES", (lambda _facts: [foreign],))
    monkeypatch.setattr(diagnoses, "FROM_THE_API", (lambda _facts: [deleted],))
    assert diagnoses.diagnose(facts(excluded="cp1")) == [foreign, deleted]
    assert diagnoses.diagnose(facts()) == [replace(foreign, refuses=True, handled_by=("restore",))]
