# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether anything serves each admission webhook."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl


def _without_endpoints(kubectl: Kubectl, service: str) -> str:
    if not service:
        return "external"
    namespace, _slash, name = service.partition("/")
    found = kubectl.within().objects("get", "services", f"--namespace={namespace}", f"--field-selector=metadata.name={name}")
    if not found:
        return "no_service"
    return "external" if found[0]["spec"].get("type") == "ExternalName" else "no_endpoint"


def read_states(kubectl: Kubectl) -> list[dict[str, Any]]:
    """Each webhook with its state, except those without rules, which are never called. A URL is left out, since its path may be a secret."""
    webhooks = [one for one in read_webhooks(kubectl) if one["rules"]]
    states = {service: _without_endpoints(kubectl, service) for service in sorted({one["service"] for one in webhooks if not one["endpoints"]})}
    shown = ("kind", "configuration", "name", "fails_closed", "service")
    return [{**{key: value for key, value in one.items() if key in shown}, "state": states.get(one["service"], "ready")} for one in webhooks]
