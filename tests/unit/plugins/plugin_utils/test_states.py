# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of states is complete, the plan decides by it, and the printed commands lead out of every state.

What is refused and printed comes from the real plan and the real diagnosis. Only the effect of a run whose plan passes is modelled, in `after`.
"""

from __future__ import annotations

import copy
import re
import shlex
from dataclasses import replace
from functools import cache
from typing import NamedTuple

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.table import ROLLING, STATES, check_states
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import plan as restore_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation
from ansible_collections.quorum.kubeadm.tests import reference_pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE as ENCRYPTION_FILE

from builders import change_endpoint as endpoints, encryption, rollback as versions, rotate_ca as rotations
from builders.cluster_plan import CONTROL_PLANES, LEASE, node, request
from builders.restoration import SNAPSHOT

HOSTS = (*CONTROL_PLANES, "w1", "w2")
TIMER = "quorum-renewal.timer on cp2"
RECORD = {"unfinished_restore": {"revision": 1, "first_revision": 2, "uid": None, "sha256": "aa", "named": "archive"}}
# What a playbook cannot start without.
NEEDED = {
    "remove_node": "-e remove=w2",
    "reset": "-e reset=kubernetes",
    "restore": "-e restore=archive -e restore_over=kubernetes",
    "repair": "-e repair=kubernetes",
    "drill": "-e drill_confirm=yes",
    "suspend_node": "--limit w2",
    "resume_node": "--limit w2",
    "undelete": "-e undelete=shop",
    "user_kubeconfig": "-e user_kubeconfig_name=alice",
}


class World(NamedTuple):
    """A cluster; by default a healthy one."""

    lease: str = ""
    """The procedure that it names."""
    holder: str = "dead"
    """Or alive, failed, timer, or elsewhere: dead on another controller."""
    locked: bool = False
    rotation: str = "none"
    trial: tuple[str, ...] = ()
    mixed: bool = False
    old_endpoint: bool = False
    two_keys: bool = False
    suspended: str = ""
    lost: str = ""
    machine: str = "dead"
    """Or blank: a new one has its name and address."""
    is_member: bool = True
    api: str = "up"
    """Or down, or stopped: a restore has emptied the control planes."""


# By the titles of the table.
WORLDS = {
    "Another run is alive": [World("reboot", "alive"), World("reboot", "elsewhere"), World("site", "alive"), World("site", "elsewhere")],
    "A timer's turn": [World("renew_certificates", "timer")],
    "A repair is running": [World(locked=True), World(locked=True, api="down")],
    "A rolling procedure was interrupted": [
        *(World(name) for name in (*ROLLING.split(), "remove_node")),
        World("reboot", "failed"),
        World("upgrade", mixed=True),
        World("upgrade", trial=("cp1",)),
        World("rollback", trial=("cp1",)),
        World("rotate_ca", rotation="trust"),
        World("reboot", rotation="issue"),
        World("change_endpoint", old_endpoint=True),
        World("rotate_encryption_key", two_keys=True),
        # Another state refuses the procedure that was interrupted.
        World("renew_certificates", "failed", rotation="issue"),
        World("reconfigure", old_endpoint=True),
        World("upgrade", rotation="issue"),
        World("reboot", rotation="missed"),
    ],
    "A repair was interrupted": [World("repair"), World("repair", rotation="issue")],
    "A restore was interrupted": [World("restore"), World(api="stopped")],
    "`site`, `drill` or `reset` was interrupted": [World("site"), World("drill"), World("reset")],
    "An upgrade is half done": [World(mixed=True), World(mixed=True, rotation="issue")],
    "An upgrade is on trial": [World(trial=CONTROL_PLANES), World(trial=CONTROL_PLANES, rotation="issue"), World(trial=CONTROL_PLANES, old_endpoint=True)],
    "A trial is incomplete": [World(trial=("cp1",))],
    "A rotation of CAs is open": [World(rotation=stage) for stage in ("trust", "issue", "serve")] + [World(rotation="issue", api="down")],
    "A worker has missed a rotation": [World(rotation="missed")],
    "An old endpoint is kept": [World(old_endpoint=True), World(old_endpoint=True, rotation="issue"), World(old_endpoint=True, mixed=True)],
    "An encryption key is half rotated": [World(two_keys=True)],
    "A node is suspended": [World(suspended="w2"), World(suspended="cp3")],
}


def lease_of(world):
    run = {"failed": "", "timer": TIMER}.get(world.holder, LEASE["run"])
    lease = {**LEASE, "procedure": world.lease, "run": run, "failed": "" if run else "cp1: it does not boot"}
    if world.lease in ("site", "drill", "reset"):
        return {**lease, "borrower": world.lease}
    return {**lease, "options": "-e upgrade_trial=yes" if world.lease == "upgrade" and world.trial else NEEDED.get(world.lease, "")} if world.lease else None


@cache
def facts_of(world):
    """What the hosts and the cluster tell, and the inputs."""
    state = versions.cluster(versions.OLD, world.trial) if world.trial else versions.cluster(versions.NEW, **({"w2": versions.OLD} if world.mixed else {}))
    authorities = rotations.cluster("ended", w2="none") if world.rotation == "missed" else rotations.cluster(world.rotation)
    endpoint = endpoints.moved_from_guide() if world.old_endpoint else endpoints.ours()
    found, cluster = {host: state["found"][host] for host in HOSTS}, state["cluster"]
    keys = encryption.secrets("new", *["old"] * world.two_keys, "identity")
    for host, one in found.items():
        one.update({name: authorities["found"][host][name] for name in ("authorities", "ca_hash", "rotation")})
        alike = endpoint.found[host if host in CONTROL_PLANES else "w1"]
        one.update({name: copy.deepcopy(alike[name]) for name in ("endpoint_use", "certificates", "has_old_endpoint") if name in alike})
        if host in CONTROL_PLANES:
            one.update(encryption={"flag": ENCRYPTION_FILE, "layout": keys}, damage={"activity": {"lock": "elsewhere" * world.locked}})
            one.update(RECORD if world.lease == "restore" else {})
    cluster.update(lease=lease_of(world), documents=endpoint.cluster["documents"], nodes=[one for one in cluster["nodes"] if one["name"] in HOSTS])
    marks = dict.fromkeys(("quorum.kubeadm/maintenance", "quorum.kubeadm/suspended"), "run")
    cluster["nodes"] = [{**one, "annotations": marks} if one["name"] == world.suspended else one for one in cluster["nodes"]]
    for kind, health in (("nodes", "ready"), ("etcd_members", "healthy")):
        cluster[kind] = [{**one, health: one["name"] != world.lost} for one in cluster[kind] if world.is_member or one["name"] != world.lost]
    for host in CONTROL_PLANES if world.api != "up" else ():
        found[host] = {**found[host], "api_ready": False} if world.api == "down" else node(host, **RECORD, upgrade=found[host]["upgrade"])
    if world.lost:
        found[world.lost] = node(world.lost, upgrade=found[world.lost]["upgrade"]) if world.machine == "blank" else None
    inputs = {"cluster_kubernetes_version": versions.NEW, "cluster_metrics_networks": ["nodes"], **encryption.keys(encryption.NEW, encryption.OLD)}
    return {"found": found, "cluster": cluster if world.api == "up" else None, "inputs": inputs}


def request_of(world, command):
    name, *options = shlex.split(command)
    pairs = list(zip(options[::2], options[1::2]))
    words = {word: {"yes": True, "no": False}.get(value, value) for flag, text in pairs if flag == "-e" for word, _equals, value in [text.partition("=")]}
    limit = [host for flag, text in pairs if flag == "--limit" for host in re.split("[,:]", text)] or ["all"]
    run = tuple(host for host in HOSTS if (host in limit or "all" in limit) and f"!{host}" not in limit)
    verdict = {"alive": "alive", "dead": "dead"}.get(world.holder, "unknown") if world.lease else "unknown"
    asked = request(**facts_of(world), procedure=name, workers=HOSTS[3:], run=run, words=words, said=words, lease_verdict=verdict)
    silent = {world.lost: "ssh: connect to host 198.18.64.13 port 22: No route to host"} if world.lost and world.machine == "dead" else {}
    asked = replace(asked, silent=silent, found={host: one for host, one in asked.found.items() if host in (*run, *CONTROL_PLANES) or not asked.run})
    if name == "restore" and not restore_plan.is_restored(asked.cluster):
        alive = facts_of(world._replace(api="up"))
        return restore_plan.restoring(asked, {**SNAPSHOT, "ca_hash": alive["found"]["cp1"]["ca_hash"], "cluster": {**alive["cluster"], "lease": None}})
    return prepared(asked, ControllerFiles(str, str, bytes))


@cache
def situation_of(world, command):
    asked = request_of(world, command)
    return look(asked, read_inputs(asked.variables))


@cache
def outcome(world, command):
    """Whether the plan passes, and what is printed."""
    try:
        plan = make_plan(request_of(world, command))
    except RefusedPlan as refused:
        return False, str(refused)
    if command.startswith("repair"):
        facts = replace(of_situation(situation_of(world, command)), judge=lambda _run: {"alive": "alive", "dead": "dead"}.get(world.holder, "unknown"))
        facts = replace(facts, judge=lambda _run: "unknown") if world.locked else facts
        return True, "\n".join(cause.remedy for cause in diagnose(facts))
    return True, "\n".join([*plan["warnings"], *plan["closing"]])


def printed(world, command):
    """The commands that a run advises. Giving up an unfinished procedure, or the cluster's data, is no way out."""
    text = re.sub(r"or add -e \S+ to leave it unfinished|if you want to discard the cluster's data.*", "", outcome(world, command)[1])
    for advice in re.findall(r"ansible-playbook quorum\.kubeadm\.([^`\n]+)`?( again[^;\n]*same options)?", text):
        yield f"{advice[0]} {NEEDED.get(advice[0], '') * bool(advice[1])}".strip()
    for option in re.findall(r"(?:add|use) (-e \w+=\w+|--limit '[^']+')", text):
        yield command if option in command else f"{command} {option}"
    if command.startswith(("reset", "restore")) and "exclude it with --limit" in text and "--limit" not in command:
        yield f"{command} --limit 'all:!{world.lost}'"


def after(world, command):
    """The cluster after a run whose plan has passed."""
    name, is_taken_over = command.split()[0], "procedure_takeover" in command
    if name == "restore" and world.api == "stopped":
        return world._replace(api="up")
    if name in ("reset", "restore") and name != world.lease or "alone" not in PROCEDURES[name].aspects and name != "repair":
        return world
    if name == "repair":
        is_free = is_taken_over or not (world.locked or world.lease and world.holder in ("alive", "elsewhere", "timer"))
        if world.api == "down" and is_free:
            return world._replace(locked=False, api="up")  # by the remedy for its cause, which other tests cover
        can_work = "-e repair=" in command and is_free
        return world._replace(locked=False, lease=world.lease * (world.lease != "repair")) if can_work else world
    if name in ("site", "drill") and world.lease not in ("", "site", "drill", "reset"):
        world = world._replace(holder="failed")
    else:
        world = world._replace(lease="", holder="dead")
    if name in ("apply", "site", "restore") and world.lost and world.machine == "blank":
        return world._replace(lost="", machine="dead", is_member=True)
    if name == "remove_node" and world.lost and f"remove={world.lost}" in command:
        # Its owner installs a new machine.
        return world._replace(machine="blank", is_member=False)
    if name == "resume_node" and command.split()[2] == world.suspended:
        return world._replace(suspended="")
    if name == "rotate_ca" and world.rotation != "none":
        ends = "rotate_finish" in command or world.rotation == "missed"
        return world._replace(rotation="none" if ends else {"trust": "issue"}.get(world.rotation, world.rotation))
    if name == "upgrade" and "upgrade_trial=yes" in command:
        return world._replace(trial=CONTROL_PLANES) if world.trial else world
    ended = {"upgrade": {"trial": (), "mixed": False}, "rollback": {"trial": ()}, "change_endpoint": {"old_endpoint": False}}
    return world._replace(**{**ended, "rotate_encryption_key": {"two_keys": False}}.get(name, {}))


def ways(world, *commands):
    """The clusters that one gets by following what these commands print, and the commands that were tried."""
    tried, reached = list(commands), set()
    for command in tried:
        passes, text = outcome(world, command)
        reached |= {after(world, command)} if passes else set()
        reached |= {world._replace(lease="", holder="dead")} if world.holder == "alive" and "wait until it has ended" in text else set()
        tried += [one for one in dict.fromkeys(printed(world, command)) if one not in tried]
    return reached - {world}, tried


def can_start(world, command):
    """For a restore, the inventory of a trial first needs the version of its snapshot."""
    passes, text = outcome(world, command)
    return passes or ["write the snapshot's version" in line for line in text.splitlines()[1:]] == [True]


def story(world, tried):
    return "\n".join([repr(world), *(f"$ {command}\n{outcome(world, command)[1]}" for command in tried)])


def started(name):
    return f"{name} {NEEDED.get(name, '')}".strip()


@pytest.mark.parametrize("state", STATES, ids=lambda state: state.title)
def test_every_playbook_has_one_cell(state):
    assert sorted(name for group in state.groups for name in group.split()) == sorted({*PROCEDURES, *reference_pages.playbooks()})
    assert all(cell.reason.startswith("if ") is (cell.only_if is not None) for cell in state.groups.values())


@pytest.mark.parametrize("state", STATES, ids=lambda state: state.title)
def test_the_plan_decides_by_the_cell(state):
    world = WORLDS[state.title][0]
    assert not list(state.find(situation_of(World(), "verify")))
    for name in set(PROCEDURES) - {"bundle"}:
        situation, (passes, text) = situation_of(world, started(name)), outcome(world, started(name))
        if state.cells[name].refuses(situation):
            (problem,) = state.find(situation)
            assert not passes and str(problem) in text, name
        else:
            # The inventory of a trial has another version than its snapshot, and a worker catches up only with restart_pods.
            assert passes or "the snapshot has" in text or "add -e restart_pods" in text, text
    assert [one for one in WORLDS[state.title] if not list(state.find(situation_of(one, "site")))] == []


@pytest.mark.parametrize("name", ["site", "reset", "restore", "drill", "remove_node", *ROLLING.split()])
def test_a_run_on_another_controller_keeps_out_all_that_change_something(name):
    for holder in ("reboot", "site"):
        passes, text = outcome(World(holder, "elsewhere"), started(name))
        assert not passes and f"{holder} is running" in text and "add -e procedure_takeover=yes" in text
        assert outcome(World(holder, "elsewhere"), f"{started(name)} -e procedure_takeover=yes")[0]


@pytest.mark.parametrize("words", [{}, {"procedure_takeover": True}])
@pytest.mark.parametrize("mark", [{"restoring": True}, {"restoring": True, "state": "initialising", "api_ready": True}, RECORD])
def test_site_builds_no_new_cluster_where_a_restore_has_stopped_the_old_one(mark, words):
    with pytest.raises(RefusedPlan) as refused:
        make_plan(request(found={"cp1": node("cp1", **mark)}, words=words, said=words))
    advice = "run `ansible-playbook quorum.kubeadm.restore` again with the same options; if you want to discard the cluster's data instead"
    assert f"cp1: restore did not finish; {advice}" in str(refused.value)


@pytest.mark.parametrize("name", ["site", "renew_certificates", "rotate_ca", "rollback"])
def test_the_record_of_a_restore_that_site_has_completed_does_not_lead_back_to_the_snapshot(name):
    found = {host: {**one, **RECORD, "api_ready": False} for host, one in facts_of(World())["found"].items()}
    asked = replace(request_of(World(), name), found=found, cluster=None)
    assert not list(check_states(look(asked, read_inputs(asked.variables))))


def test_a_killed_restore_that_has_only_borrowed_the_lease_begins_again():
    assert not restore_plan.is_restored({"lease": {**LEASE, "procedure": "restore", "borrower": "restore"}})


@pytest.mark.slow
@pytest.mark.parametrize(("lost", "machine"), [("", "dead"), ("cp2", "dead"), ("cp2", "blank"), ("w1", "dead"), ("w1", "blank")])
@pytest.mark.parametrize("state", STATES, ids=lambda state: state.title)
def test_the_printed_commands_lead_to_a_healthy_cluster(state, lost, machine):
    """Whichever playbook is refused, and whichever advice is followed: there is always a next step, and no cluster comes twice."""

    def follow(world, path):
        assert world not in path, path
        if world == World() or world in seen:
            return
        onwards = set()
        for name in ("site", "remove_node", *ROLLING.split()):
            if not outcome(world, started(name))[0]:
                reached, tried = ways(world, started(name))
                assert reached, story(world, tried)
                onwards |= reached
        # These end no state, so it is enough that the advice lets them start. To save time, only in the first cluster of a walk.
        for name in () if path or lost == "w1" else ("drill", "reset", "restore"):
            if not can_start(world, started(name)):
                reached, tried = ways(world, started(name))
                assert reached or any(can_start(world, one) for one in tried if one.split()[0] == name), story(world, tried)
                onwards |= reached
        # A state that refuses nothing ends by the command of the table.
        lasting = [command for row in STATES for problem in row.find(situation_of(world, "site")) for command in commands_in(problem.write)]
        reached, tried = ways(world, "site", *lasting) if not onwards else (onwards, [])
        assert reached, story(world, tried)
        for one in reached:
            follow(one, [*path, world])
        seen.add(world)

    def commands_in(text):
        return re.findall(r"`ansible-playbook quorum\.kubeadm\.([^`]+)`", text)

    seen = set()
    for world in WORLDS[state.title]:
        follow(world._replace(lost=lost, machine=machine), [])


def test_the_takeover_is_the_advice_where_another_state_refuses_the_interrupted_procedure():
    advice = "upgrade cannot continue while a rotation of CAs is open: add -e procedure_takeover=yes, and repeat upgrade afterwards"
    assert advice in outcome(World("upgrade", rotation="issue"), "rotate_ca")[1]
    assert "quorum.kubeadm.reboot` again first" in outcome(World("reboot", rotation="issue"), "rotate_ca")[1]


@pytest.mark.parametrize("machine", ["dead", "blank"])
def test_a_control_plane_that_is_lost_during_a_rotation_is_replaced(machine):
    world = World(rotation="issue", lost="cp2", machine=machine)
    assert "quorum.kubeadm.remove_node -e remove=cp2" in outcome(world, "site")[1]
    for command in ("remove_node -e remove=cp2", "rotate_ca -e rotate_finish=yes", "site"):
        assert outcome(world, command)[0], outcome(world, command)[1]
        world = after(world, command)
    assert world == World()
