# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `resume_node`: return a suspended node to service."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.suspension import check_one_node, chosen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visit_plan import _visit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def planned(situation: Situation) -> dict[str, Any]:
    """The node is visited because of its maintenance mark. It is out already, so no gate may hold it back."""
    host = chosen(situation)
    return {"visits": {host.host: {**_visit(host, situation), "enters": False}}}


RESUME_NODE = Procedure(
    name="resume_node",
    playbook="quorum.kubeadm.resume_node",
    aspects=WALKS,
    walks=True,
    words=(TAKEOVER,),
    independent=True,
    left_behind_notice=lambda _situation, _notice: "",
    checks=(check_one_node,),
    planned=planned,
    closing=lambda situation: [f"Done: {chosen(situation).host} is in service."],
)
