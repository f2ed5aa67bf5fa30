# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect the lasting states of a cluster. Each function yields the problem for the playbooks that the table refuses, with the command that leads out."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.suspension import resume_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.status import TIMER
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import IDENTITY
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import ProcedureLease, holding_procedure, is_only_borrowed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import lost_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import trial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import dead_runs, holders
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import START, WAYS_OUT, trial_of

CLUSTER = "this cluster"
WAIT = "wait until it has ended"
# They have rows of their own.
RESTORE, REPAIR = "restore", "repair"
# The playbooks that can work on other nodes while one is suspended.
WITHOUT_SUSPENDED = "apply site etcd_defragment reboot reconfigure remove_node renew_certificates upgrade"


def _held(situation: Situation) -> ProcedureLease | None:
    """The Lease, if another run has it that may be alive. A run that this controller sees alive cannot be declared dead."""
    lease, verdict = situation.lease, situation.request.lease_verdict
    return lease if lease and (verdict == "alive" or (verdict == "unknown" and lease["run"] and not situation.said(TAKEOVER))) else None


def _running(lease: ProcedureLease) -> str:
    return f"{holding_procedure(lease)} is running, started at {lease['since']} by {lease['run']}"


def _is_timer(lease: ProcedureLease) -> bool:
    return lease["run"].startswith(f"{TIMER} on ")


def running(situation: Situation) -> Iterator[Problem]:
    lease = _held(situation)
    if lease and situation.request.lease_verdict == "alive":
        yield Problem(CLUSTER, _running(lease), WAIT)
    elif lease and not _is_timer(lease):
        wrong = f"{_running(lease)}, and this controller cannot tell whether that run is alive"
        yield Problem(CLUSTER, wrong, f"{WAIT}; if that run is dead, add -e {TAKEOVER}=yes")


def timers_turn(situation: Situation) -> Iterator[Problem]:
    lease = _held(situation)
    if lease and _is_timer(lease):
        yield Problem(CLUSTER, _running(lease), f"{WAIT}; if that host is lost, add -e {TAKEOVER}=yes")


def repairing(situation: Situation) -> Iterator[Problem]:
    """A repair has only its lock files while the cluster takes no writes."""
    facts, lease = of_situation(situation), _held(situation)
    locks = {read["lock"] for read in facts.damage("activity").values()}
    for run in holders(facts):
        if run in locks and run not in dead_runs(facts) and not (lease and lease["run"] == run):
            ways = f"run `{facts.command} -e {TAKEOVER}=yes`, which releases the lock, or add -e {TAKEOVER}=yes"
            unknown = f"; this controller cannot tell whether that run is alive. If it is dead, {ways}"
            yield Problem(CLUSTER, f"repair is running, started by {run}", WAIT if facts.judge(run) == "alive" else WAIT + unknown)


def left_by(situation: Situation) -> str:
    """The procedure that was killed or has failed, and has left its record in the Lease."""
    lease = situation.lease
    return lease["procedure"] if lease and not _held(situation) and not is_only_borrowed(lease) else ""


def _left(situation: Situation) -> Iterator[Problem]:
    lease, name = situation.lease, left_by(situation)
    if lease and not situation.said(TAKEOVER):
        ended = lease["failed"] or f"the run that {lease['run']} started at {lease['since']} was interrupted"
        # Earlier releases did not record the options.
        options = lease.get("options")
        again = "` again first, with the same options" if options is None else f"{' ' * bool(options)}{options}` again first"
        command = f"run `ansible-playbook {PROCEDURES[name].playbook}{again}" if name in PROCEDURES else "end it first"
        yield Problem(CLUSTER, f"{name} did not finish ({ended})", f"{command}, or add -e {TAKEOVER}=yes to leave it unfinished")


def interrupted(situation: Situation) -> Iterator[Problem]:
    if left_by(situation) not in ("", RESTORE, REPAIR):
        yield from _left(situation)


def interrupted_repair(situation: Situation) -> Iterator[Problem]:
    if left_by(situation) == REPAIR:
        yield from _left(situation)


def interrupted_restore(situation: Situation) -> Iterator[Problem]:
    """Until the restored API server serves, only marks on the control planes say so."""
    hosts, is_empty = situation.request.found, situation.course.initialise
    # The record outlasts a restore that `site` has completed, so it counts only while no control plane belongs to a cluster.
    marked = [host for host, found in hosts.items() if found.get("restoring") or (is_empty and found.get("unfinished_restore"))]
    again = f"run `ansible-playbook {PROCEDURES[RESTORE].playbook}` again"
    if marked and is_empty:
        # After a takeover, `site` would initialise a cluster without the data.
        yield Problem(
            listed(marked),
            "restore did not finish",
            f"{again} with the same options; if you want to discard the cluster's data instead, run `ansible-playbook quorum.kubeadm.reset`",
        )
    elif left_by(situation) == RESTORE:
        yield from _left(situation)
    elif marked and not any(found["api_ready"] for found in hosts.values()) and not situation.said(TAKEOVER):
        yield Problem(listed(marked), "restore did not finish", f"{again} first, with the same options, or add -e {TAKEOVER}=yes to leave it unfinished")


def interrupted_borrower(situation: Situation) -> Iterator[Problem]:
    lease = situation.lease
    if lease and is_only_borrowed(lease) and not _held(situation):
        yield Problem(CLUSTER, f"{lease['procedure']} did not finish", "run `ansible-playbook quorum.kubeadm.site`")


def mixed_versions(situation: Situation) -> Iterator[Problem]:
    if situation.upgrade_under_way:
        yield Problem(CLUSTER, f"the upgrade to {situation.configured_version} did not finish", "run `ansible-playbook quorum.kubeadm.upgrade`")


def on_trial(situation: Situation) -> Iterator[Problem]:
    if tried := trial_of(situation.request.found):
        yield Problem(CLUSTER, f"has Kubernetes {tried.new} on trial", WAYS_OUT)


def incomplete_trial(situation: Situation) -> Iterator[Problem]:
    tried = trial_of(situation.request.found)
    if trial.was_interrupted(situation) or (tried and tried.lacking):
        yield Problem(
            CLUSTER,
            "has a trial upgrade that did not reach every control plane",
            f"continue it with {START}, or add -e {trial.WORD}=no for an upgrade that cannot be rolled back",
        )


def open_rotation(situation: Situation) -> Iterator[Problem]:
    found = situation.request.found
    if record := rotation.current(found):
        stage, advice = rotation.describe(record, found)
        if lost := lost_members(situation):
            advice = f"run `{remove_command(lost)}` if the machine is gone or was replaced; then {advice}; then `site` joins the new machine"
        expired = {name for host in situation.with_kubelet for name in host.expired(situation.request.now)} - set(rotation.NAMES)
        yield Problem(CLUSTER, stage, f"{RUN_REPAIR}, which replaces expired certificates meanwhile" if expired else f"first {advice}")


def missed_rotation(situation: Situation) -> Iterator[Problem]:
    late = [host for host in rotation.missed(situation.request.found) if host in situation.hosts and situation.hosts[host].in_run]
    if late:
        yield Problem(listed(late), f"{verb(late, 'was', 'were')} down while the CA was replaced", f"run `{rotation.catch_up_command(late)}`")


def old_endpoint(situation: Situation) -> Iterator[Problem]:
    if hosts := situation.with_old_endpoint:
        write = "run `ansible-playbook quorum.kubeadm.change_endpoint` again first, until it has removed the old endpoint"
        yield Problem(CLUSTER, f"change_endpoint did not finish on {listed(hosts)}", write)


def half_rotated_key(situation: Situation) -> Iterator[Problem]:
    layouts = list(encryption.there(situation).values())
    keys = [[one for one in providers if one["kind"] != IDENTITY] for layout in layouts for providers in layout.values()]
    if any(layout != layouts[0] for layout in layouts) or any(len(some) > 1 for some in keys):
        yield Problem(CLUSTER, "has more than one encryption key in use", "run `ansible-playbook quorum.kubeadm.rotate_encryption_key`")


def suspended(situation: Situation) -> Iterator[Problem]:
    procedure, hosts = situation.request.procedure, situation.suspended
    excluded = [host.host for host in (*hosts, *spared(situation))]
    may_exclude = procedure.name in WITHOUT_SUSPENDED.split() and not any(host.control_plane or host.etcd_only for host in situation.leaving)
    without = f"; to continue without {listed(excluded)}, use {limit_without(situation, excluded)}" if may_exclude else ""
    for host in hosts:
        gone = f"if the machine is gone or was replaced, run `{remove_command([host.host])}`"
        yield Problem(host.host, "is suspended", f"first run `{resume_command(host.host)}`; {gone}{without}")


def spared(situation: Situation) -> list[Host]:
    """The hosts that must stay in service because a control plane is suspended, however many the cluster has."""
    if not any(host.control_plane for host in situation.suspended):
        return []
    return [host for host in (*situation.hosts.values(), *situation.leaving) if host.control_plane or host.etcd_only]
