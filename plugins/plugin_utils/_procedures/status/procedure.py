# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `status`: tell on one screen how a cluster is, and change nothing."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.change_checks import check_changes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.membership_checks import check_clusters
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair import facts


def _prepare(request: Request, _files: ControllerFiles) -> Request:
    """The checks of the description refuse a host whose address only the host itself knows."""
    return replace(request, procedure=replace(STATUS, aspects=STATUS.aspects - {"description"})) if request.silent else request


def _planned(situation: Situation) -> dict[str, Any]:
    """What other procedures refuse is a part of the report. The plan's warnings would repeat it, and fill the screen."""
    # Without `diagnosing`, which passes over another virtual IP.
    strict = situation.seen_by(replace(STATUS, aspects=frozenset()))
    problems = [*check_clusters(situation), *check_changes(strict)]
    refusals = [one for one in problems if not one.subject.startswith("cluster_endpoint_")]
    status = {"new_endpoint": refusals != problems, "refusals": [one._asdict() for one in refusals]}
    return {**facts.planned(situation), "status": status, "warnings": []}


STATUS = Procedure(
    name="status",
    playbook="quorum.kubeadm.status",
    aspects=frozenset({"description", "diagnosing"}),
    needs_hosts=False,
    prepare=_prepare,
    planned=_planned,
    questions=lambda _host, _words: {"glance": True, "reboot_hint": True, "stored_secrets": True},
)
