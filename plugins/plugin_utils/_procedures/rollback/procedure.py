# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `rollback`: take back an upgrade on trial, or a patch release."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import (
    DISCARD_SETTINGS,
    DRAIN_WORDS,
    IGNORE_ADMISSION,
    STOP_WORDS,
    TAKEOVER,
    WALKS,
    ControllerFiles,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation, look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rollback import checks, patch, trial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import checks as upgrade_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import plan as upgrade_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.procedure import UPGRADE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.trial import was_interrupted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of


def _variant(situation: Situation) -> Procedure:
    if trial_of(situation.request.found):
        # The new version may be why nothing serves.
        return replace(ROLLBACK, aspects=ROLLBACK.aspects - {"serving", "registered"}) if trial.failing(situation) else ROLLBACK
    if (step := patch.next_step(situation)) and step["nodes"]:
        return OF_PATCH
    continues = was_interrupted(situation) or (situation.lease and situation.lease["procedure"] == ROLLBACK.name)
    return ROLLBACK if continues else replace(ROLLBACK, checks=(*ROLLBACK.checks, checks.check_last_upgrade))


def _prepare(request: Request, _files: ControllerFiles) -> Request:
    if not request.groups.control_planes:
        return request
    request = replace(request, procedure=_variant(look(request, read_inputs(request.variables))))
    living = request.cluster
    # A rollback is the other way to end an upgrade that has failed or was killed.
    if living and (lease := living["lease"]) and lease["procedure"] == UPGRADE.name and (request.lease_verdict == "dead" or not lease["run"]):
        return replace(request, cluster={**living, "lease": {**lease, "procedure": ROLLBACK.name}})
    return request


ROLLBACK: Procedure = Procedure(
    name="rollback",
    playbook="quorum.kubeadm.rollback",
    # No worker has a part in a trial, so none needs to be Ready. Each visit checks the other control planes.
    aspects=WALKS - {"walking"},
    walks=True,
    stops_proxy=False,
    # Only for another containerd, with a patch release.
    drains=True,
    needs_drain=lambda _situation: False,
    words=(TAKEOVER, *DRAIN_WORDS, DISCARD_SETTINGS, IGNORE_ADMISSION, *STOP_WORDS),
    owns_prefix=False,
    writes=("/etc",),
    left_behind_notice=lambda _situation, _notice: "",
    checks=(check_words, checks.check_minor, checks.check_control_planes_known),
    questions=UPGRADE.questions,
    prepare=_prepare,
    todo=trial.todo,
    planned=trial.planned,
    summary=trial.summary,
    closing=trial.closing,
)

OF_PATCH = replace(
    UPGRADE,
    name=ROLLBACK.name,
    playbook=ROLLBACK.playbook,
    words=ROLLBACK.words,
    checks=(checks.check_minor, upgrade_checks.check_upgrade_hosts, upgrade_checks.check_upgrade_health, upgrade_checks.check_upgrade_room),
    next_upgrade=patch.next_step,
    planned=lambda situation: {**upgrade_plan.planned(situation), "failing_trial": []},
    summary=patch.summary,
    warnings=ROLLBACK.warnings,
)
