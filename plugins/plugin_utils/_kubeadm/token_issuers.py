# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How API servers come to a new issuer of service account tokens, while every token stays valid.

An API server signs as its first --service-account-issuer, and accepts all. So all of them have to accept a new one before any signs as it.
"""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ISSUER_FLAG
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def in_this_step(api_server: dict[str, Any], situation: Situation) -> dict[str, Any]:
    """The `apiServer` of a ClusterConfiguration, with a new issuer in the last place while some API server does not accept it."""
    running = [accepted for host in situation.control_planes if host.found and (accepted := host.found.get("token_issuers"))]
    flags = api_server.get("extraArgs") or []
    issuers = [flag for flag in flags if flag.get("name") == ISSUER_FLAG]
    new = [flag for flag in issuers if any(flag.get("value") not in one for one in running)]
    if "new settings" not in situation.request.procedure.aspects or len(running) < 2 or new == issuers or issuers[0] not in new:
        return api_server
    return {**api_server, "extraArgs": [*(flag for flag in flags if flag not in new), *new]}


def needs_another_step(situation: Situation) -> bool:
    """Whether this run's first step leaves the order of the issuers other than the inventory's."""
    described = situation.inputs.kubeadm_config.get("apiServer") or {}
    return in_this_step(described, situation) != described
