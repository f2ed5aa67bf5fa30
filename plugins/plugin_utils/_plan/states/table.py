# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which playbook may run in which lasting state of a cluster. The plan decides by this table, and docs/reference/states.md is generated from it."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import _only_forgets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states import findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.cells import State, allowed, continues, refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.trial import is_finish_meant

# The playbooks that take the Lease and record their progress in it, but for remove_node and those of SUSPENDING.
ROLLING = "change_endpoint etcd_defragment reboot reconfigure renew_certificates rollback rotate_ca rotate_encryption_key upgrade"
# Those of them that `apply` runs.
APPLIED = ("change_endpoint", "upgrade", "reconfigure", "rotate_encryption_key")
SUSPENDING = "resume_node suspend_node"
READING = {"adopt bundle monitoring snapshot status support_archive undelete user_kubeconfig verify": allowed("changes no node and no setting of the cluster")}
REPLACING = {"reset restore": allowed("replaces the whole cluster")}
REPAIRING = {"repair": allowed("recovery must be possible in every state")}
ONE_AT_A_TIME = {
    f"apply site {ROLLING} {SUSPENDING} remove_node drill guide reset restore": refused("two runs could stop two control planes at once"),
    "repair": allowed("reports the other run, and applies no remedy"),
    **READING,
}


def _is_own(situation: Situation) -> bool:
    """`rollback` has claimed the record of an upgrade by then."""
    return findings.left_by(situation) == situation.request.procedure.name


def _runs_no_kubeadm(situation: Situation) -> bool:
    return not situation.request.procedure.replaces_packages


def _serves(situation: Situation) -> bool:
    return situation.course.serving


def _suspends_no_second(situation: Situation) -> bool:
    return not any(host.in_run and host not in situation.suspended for host in findings.spared(situation))


def _spares_suspended(situation: Situation) -> bool:
    """A removal takes out only the hosts that leave, whatever else is in its run."""
    if any(host.in_run for host in situation.suspended):
        return False
    if situation.leaving:
        return _only_forgets(situation) or not any(host in situation.leaving for host in findings.spared(situation))
    return not any(host.in_run for host in findings.spared(situation))


def _interrupted(situation: Situation) -> Iterator[Problem]:
    """To repeat a procedure is no way out while another state refuses it."""
    name = findings.left_by(situation)
    for problem in findings.interrupted(situation):
        others = (state for state in STATES if state.find is not _interrupted and name in state.cells)
        refusing = (state.title for state in others if state.cells[name].verdict == "refused" and any(state.find(situation)))
        if title := next(refusing, ""):
            why = f"{name} cannot continue while {title[0].lower()}{title[1:]}"
            yield problem._replace(write=f"{why}: add -e {TAKEOVER}=yes, and repeat {name} afterwards")
        else:
            yield problem


STATES = (
    State(
        "Another run is alive",
        "A playbook holds the Lease. On another controller, a run that was killed looks the same.",
        "Wait. If the run is dead, add `-e procedure_takeover=yes`.",
        findings.running,
        ONE_AT_A_TIME,
    ),
    State(
        "A timer's turn",
        "The [renewal timer](../operations/certificates.md#automatic-renewal) of a control plane holds the Lease.",
        "Wait. If its host is lost, add `-e procedure_takeover=yes`.",
        findings.timers_turn,
        ONE_AT_A_TIME,
    ),
    State(
        "A repair is running",
        "`repair` holds its lock files, which need no API server.",
        "Wait. If the run is dead, repeat it with `-e procedure_takeover=yes`.",
        findings.repairing,
        ONE_AT_A_TIME,
    ),
    State(
        "A rolling procedure was interrupted",
        "It was killed or has failed, and the Lease has its record.",
        "Repeat the command that `verify` prints. If another state refuses it, or to leave it unfinished, add `-e procedure_takeover=yes` to the next run.",
        _interrupted,
        {
            ROLLING: continues("if this is the interrupted playbook. `rollback` may also take back an interrupted `upgrade`", _is_own),
            "remove_node": continues(
                "if this is the interrupted playbook, or if it removes only lost machines", lambda seen: _is_own(seen) or _only_forgets(seen)
            ),
            "apply": continues("if it is one of the playbooks that `apply` runs", lambda seen: findings.left_by(seen) in APPLIED),
            SUSPENDING: continues("if either of the two is the interrupted playbook", lambda seen: findings.left_by(seen) in SUSPENDING.split()),
            "site": allowed("takes no node out of service, and keeps the record"),
            "drill guide": refused("a node may be out of service"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "A repair was interrupted",
        "`repair` was killed, and the Lease still has its name.",
        "Repeat `repair`, or add `-e procedure_takeover=yes` to another playbook.",
        findings.interrupted_repair,
        {
            "repair": continues("finds the causes that are left"),
            "site": allowed("joins the machines that a repair may wait for"),
            "remove_node": allowed("if it removes only lost machines", _only_forgets),
            f"apply {ROLLING} {SUSPENDING} drill guide": refused("a remedy may be half applied"),
            **REPLACING,
            **READING,
        },
    ),
    State(
        "A restore was interrupted",
        "Control planes may be missing, and admission rules may have exemptions.",
        "Repeat `restore` with the same options, or run `reset` to give up the data. Once the first control plane is restored, you can instead add "
        "`-e procedure_takeover=yes` to another playbook.",
        findings.interrupted_restore,
        {
            "restore": continues("keeps the restored data once an API server has served it"),
            "site": allowed("if the restored API server is ready", _serves),
            "remove_node": allowed("if it removes only lost machines", _only_forgets),
            f"apply {ROLLING} {SUSPENDING} drill guide": refused("the cluster is incomplete"),
            "reset": allowed("replaces the whole cluster"),
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "`site`, `drill` or `reset` was interrupted",
        "Its dead run still holds the Lease, which keeps the renewal timers waiting.",
        "Run `site`, which releases the Lease. After `reset`, repeat `reset`, or run `site` to keep the cluster.",
        findings.interrupted_borrower,
        {
            "apply site drill reset": allowed("starts from what it finds, and releases the Lease"),
            f"{ROLLING} {SUSPENDING} remove_node guide restore": allowed("the Lease has no record to lose"),
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "An upgrade is half done",
        "The nodes have different versions.",
        "Run `upgrade`.",
        findings.mixed_versions,
        {
            "apply upgrade": continues("visits the nodes that are left"),
            "rollback": continues("takes a patch release back, and explains why it cannot undo a minor version"),
            "site reconfigure": allowed("leaves each member's version as it is"),
            "change_endpoint drill guide etcd_defragment reboot remove_node renew_certificates rotate_ca rotate_encryption_key": allowed("changes no version"),
            SUSPENDING: allowed("changes no version"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "An upgrade is on trial",
        "The control planes [emulate the old version](../operations/upgrade.md#try-a-minor-version).",
        "Run `upgrade` or `rollback`.",
        findings.on_trial,
        {
            "apply": refused("only you decide whether the trial becomes final"),
            "upgrade rollback": continues("finishes the trial, or takes it back"),
            "site reconfigure": allowed("works with the old version, and keeps the control planes on trial"),
            "change_endpoint drill guide etcd_defragment reboot remove_node renew_certificates rotate_ca rotate_encryption_key": allowed("changes no version"),
            SUSPENDING: allowed("changes no version"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "A trial is incomplete",
        "Not every control plane is on trial.",
        "Run `upgrade -e upgrade_trial=yes`, or `rollback`.",
        findings.incomplete_trial,
        {
            "upgrade": continues("if `-e upgrade_trial` says whether to extend or to finish the trial", is_finish_meant),
            "rollback": continues("takes the trial back"),
            "apply": refused("only you decide whether the trial becomes final"),
            "site reconfigure": allowed("works with the old version"),
            "change_endpoint drill guide etcd_defragment reboot remove_node renew_certificates rotate_ca rotate_encryption_key": allowed("changes no version"),
            SUSPENDING: allowed("changes no version"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "A rotation of CAs is open",
        "The hosts [trust the old and the new CAs](../operations/rotate-ca.md).",
        "Run `rotate_ca`, and then `rotate_ca -e rotate_finish=yes`. If a control plane is lost, first run `remove_node -e remove=HOST`, then finish the "
        "rotation, and then run `site` to join its replacement.",
        findings.open_rotation,
        {
            "rotate_ca": continues("makes the next stage"),
            "apply site change_endpoint reconfigure renew_certificates upgrade": refused("kubeadm would write kubeconfigs with only one of the CAs"),
            "rollback": allowed("if it takes back a trial, which needs no kubeadm", _runs_no_kubeadm),
            "remove_node": allowed("the rotation cannot finish while a lost control plane is a member"),
            f"drill guide etcd_defragment reboot rotate_encryption_key {SUSPENDING}": allowed("issues no certificate"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "A worker has missed a rotation",
        "A worker of this run was down when a rotation ended.",
        "Run `rotate_ca -e restart_pods=yes --limit WORKER`.",
        findings.missed_rotation,
        {
            "rotate_ca": continues("gives the worker the new CA"),
            f"apply site change_endpoint drill guide etcd_defragment reboot reconfigure renew_certificates rotate_encryption_key upgrade {SUSPENDING}": refused(
                "its kubelet cannot connect"
            ),
            "rollback": allowed("if it takes back a trial, in which workers have no part", _runs_no_kubeadm),
            "remove_node": allowed("needs no kubelet"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "An old endpoint is kept",
        "`change_endpoint` has not removed the old endpoint yet.",
        "Run `change_endpoint` without `keep_old_endpoint`.",
        findings.old_endpoint,
        {
            "change_endpoint": continues("removes the old endpoint"),
            "apply": continues("if the change was interrupted", lambda seen: findings.left_by(seen) == "change_endpoint"),
            "site reconfigure": refused("it would remove the old port or names while clients use them"),
            f"drill guide etcd_defragment reboot remove_node renew_certificates rollback rotate_ca rotate_encryption_key upgrade {SUSPENDING}": allowed(
                "keeps the old port and names"
            ),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "An encryption key is half rotated",
        "The API servers read with more than one key.",
        "Run `rotate_encryption_key`.",
        findings.half_rotated_key,
        {
            "rotate_encryption_key": continues("rewrites the objects, and removes the old key"),
            "apply site reconfigure": allowed("gives a new control plane all keys in use"),
            "change_endpoint drill guide etcd_defragment reboot remove_node renew_certificates rollback rotate_ca upgrade": allowed("changes no key"),
            SUSPENDING: allowed("changes no key"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
    State(
        "A node is suspended",
        "`suspend_node` has [taken it out of service](../operations/nodes.md#take-one-node-out-for-a-hardware-repair).",
        "Run `resume_node --limit HOST`. If the machine is gone or was replaced, run `remove_node -e remove=HOST`.",
        findings.suspended,
        {
            "resume_node": continues("returns the node to service"),
            "suspend_node": allowed("if it takes out no second control plane", _suspends_no_second),
            findings.WITHOUT_SUSPENDED: allowed(
                "if `--limit` excludes the node, and with a control plane all control planes and etcd hosts. `remove_node` may also remove the node itself, "
                "or lost machines",
                _spares_suspended,
            ),
            "change_endpoint drill guide rollback rotate_ca rotate_encryption_key": refused("it works on the whole cluster"),
            **REPLACING,
            **REPAIRING,
            **READING,
        },
    ),
)


def check_states(situation: Situation) -> Iterator[Problem]:
    """The problems of all states in which the table refuses this run. A procedure without cells is treated like `reconfigure` or `verify`."""
    procedure = situation.request.procedure
    closest = "reconfigure" if "alone" in procedure.aspects else "verify"
    for state in STATES:
        if state.cells.get(procedure.name, state.cells[closest]).refuses(situation):
            yield from state.find(situation)
