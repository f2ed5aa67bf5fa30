# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `change_endpoint`: move an existing cluster to the endpoint that the inventory describes."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS, IGNORE_ADMISSION, TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint import checks, plan, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.change import KEEP_OLD

CHANGE_ENDPOINT = Procedure(
    name="change_endpoint",
    playbook="quorum.kubeadm.change_endpoint",
    aspects=WALKS | {"building", "new endpoint"},
    walks=True,
    words=(TAKEOVER, KEEP_OLD, DISCARD_SETTINGS, IGNORE_ADMISSION),
    switches=(KEEP_OLD,),
    writes=("/etc", "/var/lib"),
    stops_proxy=False,
    stops_api_server=plan.stops_api_server,
    checks=(checks.check_whole_cluster, checks.check_type),
    obstacles=(checks.check_change,),
    needs_stacked_etcd=checks.needs_stacked_etcd,
    questions=lambda _host, _words: {"endpoint_use": True},
    todo=plan.todo,
    planned=plan.planned,
    notes=summary.notes,
    warnings=summary.warnings,
    summary=summary.summary,
    closing=summary.closing,
)
