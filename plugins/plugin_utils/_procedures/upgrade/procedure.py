# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `upgrade`: bring the cluster to another version of Kubernetes."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.version import warn_of_upgrade
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubelet_checks import check_removed_flags
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import (
    DESPITE_BUDGETS,
    DISCARD_SETTINGS,
    DRAIN_WORDS,
    IGNORE_ADMISSION,
    STOP_WORDS,
    TAKEOVER,
    WALKS,
    YES,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import checks, later_versions, losses, plan, removed_features, trial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.machine import APART

UPGRADE: Procedure = Procedure(
    name="upgrade",
    playbook="quorum.kubeadm.upgrade",
    aspects=WALKS | {"machines", "requests"},
    walks=True,
    stops_proxy=False,
    drains=True,
    words=(TAKEOVER, DESPITE_BUDGETS, *DRAIN_WORDS, DISCARD_SETTINGS, IGNORE_ADMISSION, *STOP_WORDS, trial.WORD, plan.SKIP_REHEARSAL),
    switches=(trial.WORD, plan.SKIP_REHEARSAL),
    writes=("/etc", "/usr/bin", "/var/lib"),
    left_behind_notice=plan.left_behind_notice,
    checks=(
        checks.check_upgrade_path,
        trial.check_kept,
        trial.check_rolled_back,
        trial.check_finish_is_meant,
        checks.check_upgrade_hosts,
        checks.check_upgrade_health,
        checks.check_upgrade_budgets,
        checks.check_upgrade_etcd,
        checks.check_upgrade_settings,
        checks.check_upgrade_gates,
        check_removed_flags,
        checks.check_upgrade_kubelet_flags,
        checks.check_upgrade_kube_proxy,
        checks.check_upgrade_cgroups,
        later_versions.check,
        checks.check_upgrade_apis,
        removed_features.check,
        checks.check_upgrade_calico,
        checks.check_upgrade_room,
    ),
    obstacles=(checks.check_skew,),
    refuses_clock=lambda _host, ahead: abs(ahead) > APART,
    needs_stacked_etcd=lambda _situation, visited: "upgrade takes a snapshot of etcd on a control plane" if any(host.control_plane for host in visited) else "",
    needs_containerd=lambda _situation, visited: visited,
    losses=losses.losses,
    questions=lambda _host, _words: {"upgrade": True},
    prepare=lambda request, _files: replace(request, procedure=ON_TRIAL) if request.words.get(trial.WORD) in YES else request,
    next_upgrade=plan.next_step,
    todo=plan.todo,
    needs_drain=plan.needs_drain,
    planned=lambda situation: {**plan.planned(situation), **plan.rehearsal(situation, plan.todo(situation))},
    notes=plan.notes,
    summary=lambda situation: [*plan.summary(situation), *trial.finish_summary(situation)],
    warnings=lambda situation: [
        *warn_of_upgrade(situation),
        *later_versions.warnings(situation),
        *removed_features.warnings(situation),
        *plan.warn_of_balancer(situation),
    ],
)

# With the checks of the upgrade that will finish it, but for those of the drain.
ON_TRIAL: Procedure = replace(
    UPGRADE,
    drains=False,
    checks=(trial.check_start, *(check for check in UPGRADE.checks if check is not checks.check_upgrade_budgets)),
    left_behind_notice=lambda _situation, _notice: "",
    todo=trial.todo,
    planned=lambda situation: {**trial.planned(situation), **plan.rehearsal(situation, trial.todo(situation))},
    notes=lambda _situation: {},
    summary=trial.summary,
    warnings=lambda situation: [*removed_features.warnings(situation), *trial.warn_of_bundle(situation)],
    closing=trial.closing,
)
