# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `rotate_ca`: replace the CAs and the key of service accounts."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import FINISH, IGNORE_DEPENDENTS, RESTART_PODS, REVERT, ROTATE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import (
    EVICT_UNMANAGED,
    FAIL_JOBS,
    IGNORE_ADMISSION,
    TAKEOVER,
    WALKS,
    ControllerFiles,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.checks import signs_too_early
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_ca import checks, plan, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_ca.step import CATCH_UP, REVIVE, next_step


def _prepare(request: Request, _files: ControllerFiles) -> Request:
    if not request.groups.control_planes:
        return request
    kind = next_step(look(request, read_inputs(request.variables))).kind
    if kind in (REVIVE, CATCH_UP):
        # Their hosts are out of service already.
        aspects = WALKS - {"walking", "registered", *(["serving"] if kind == REVIVE else [])}
        return replace(request, procedure=replace(ROTATE_CA, aspects=aspects, walks=False))
    return request


ROTATE_CA: Procedure = Procedure(
    name="rotate_ca",
    playbook="quorum.kubeadm.rotate_ca",
    aspects=WALKS,
    walks=True,
    words=(TAKEOVER, ROTATE, FINISH, REVERT, RESTART_PODS, IGNORE_DEPENDENTS, EVICT_UNMANAGED, FAIL_JOBS, IGNORE_ADMISSION),
    switches=(FINISH, REVERT, RESTART_PODS, IGNORE_DEPENDENTS),
    writes=("/etc", "/var/lib"),
    stops_proxy=False,
    left_behind_notice=summary.left_behind_notice,
    checks=(
        check_words,
        checks.check_request,
        checks.check_expiry,
        checks.check_hosts,
        checks.check_files,
        checks.check_new,
        checks.check_names,
        checks.check_old_proxies,
        checks.check_proxy_certificate,
    ),
    refuses_clock=signs_too_early,
    prepare=_prepare,
    todo=plan.todo,
    planned=plan.planned,
    warnings=summary.warnings,
    summary=summary.summary,
    closing=summary.closing,
)
