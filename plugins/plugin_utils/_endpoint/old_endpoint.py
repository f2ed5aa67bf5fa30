# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What procedures keep of an endpoint that `change_endpoint` has not removed yet."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import OldEndpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def kept_on(host: Host, situation: Situation) -> OldEndpoint | None:
    """None for `change_endpoint`, which decides that for each of its stages."""
    return host.found.get("old_endpoint") if host.found and "new endpoint" not in situation.request.procedure.aspects else None


def kept_binds(host: Host, situation: Situation, own: str) -> list[str]:
    """Where a proxy goes on listening, besides the inventory's port at the address `own`."""
    old, port = kept_on(host, situation), situation.endpoint_port
    return [bind for bind in old["binds"] if bind != f"{own}:{port}" and not (own == "*" and bind.endswith(f":{port}"))] if old else []
