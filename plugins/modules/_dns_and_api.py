#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set how pods reach DNS and the API."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _dns_and_api
short_description: Internal. Set how pods reach DNS and the API
author: Quorum contributors (@quorum)
description: Manages the DaemonSet C(coredns-node), C(trafficDistribution) of the Service C(kube-dns), and the endpoints of the Service C(kubernetes).
options:
  dns:
    description: Whether every node runs the pod of CoreDNS's Deployment. If it is omitted, DNS stays as it is.
    type: bool
  api:
    description:
      - What the Service C(kubernetes) points at. If it is omitted, the Service stays as it is.
      - With V(servers), the endpoint stays in the Service, with a warning, unless all API servers have listed themselves.
    type: str
    choices: [endpoint, servers]
  addresses:
    description: The IP addresses of the endpoint, or those of the API servers.
    type: list
    elements: str
  port:
    description: Their port.
    type: int
  ping_budgets:
    description:
      - For the DaemonSets C(kube-proxy) and C(calico-node), by name, the budget for a lost node whose HTTP/2 ping timeouts they get. 0 removes these.
      - A DaemonSet that does not exist is skipped, and a variable that someone else has set stays.
    type: dict
  wait_for_agents:
    description: Whether to wait until those DaemonSets are rolled out on the nodes that are Ready.
    type: bool
    default: false
  evictions:
    description: Which pods are evicted early from a lost node. If it is omitted, that stays as it is.
    type: dict
    suboptions:
      seconds:
        description: The toleration that an admission policy gives to pods that lose nothing by eviction. 0 removes the policy.
        type: int
        required: true
      label:
        description: Whether control planes without applications have the label C(node.kubernetes.io/exclude-disruption).
        type: bool
        required: true
      former:
        description: The seconds that the API servers have given to every pod, or 0. Running pods get Kubernetes' default instead.
        type: int
        default: 0
  check_policies:
    description: Whether to fail if a NetworkPolicy allows the Service's present addresses, but not the new ones.
    type: bool
    default: false
  exempt:
    description: Whether the writes are exempt from admission rules, whose webhooks may need DNS or the API.
    type: bool
    default: false
  wait:
    description: Whether to wait until C(coredns-node) is rolled out on the nodes that are Ready.
    type: bool
    default: true
  timeout:
    description: Seconds to wait for a request, and for the rollout to advance.
    type: float
    default: 300
"""

EXAMPLES = r"""
# See playbooks/site_finish.yml.
"""

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import api_service, evictions, node_agents, node_dns
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known


def converge(params: Mapping[str, Any], kubectl: Kubectl, check_mode: bool) -> dict[str, Any]:
    """The API first: CoreDNS is not ready without it."""
    live, changed = known.read(kubectl), False
    targets = [(address, params["port"]) for address in params["addresses"] or []]
    if params["api"] and params["check_policies"]:
        api_service.check_policies(kubectl, live, targets)
    if params["api"] == "endpoint":
        changed = api_service.point_at(kubectl, live, targets, check_mode)
    elif params["api"] == "servers":
        changed = api_service.release(kubectl, live, len(targets), check_mode)
    if params["ping_budgets"]:
        changed |= node_agents.set_pings(kubectl, live, params["ping_budgets"], params["wait_for_agents"], check_mode)
    if params["dns"] is not None:
        changed |= node_dns.install(kubectl, live, params["wait"], check_mode) if params["dns"] else node_dns.remove(kubectl, live, check_mode)
    after: dict[str, Any] = {"dns_and_api": known.state(known.read(kubectl) if changed and not check_mode else live)}
    refused: list[str] = []
    if params.get("evictions"):
        differed, refused = evictions.converge(kubectl, params["evictions"], check_mode)
        changed, after["evictions"] = changed or differed, evictions.read(kubectl)
    return {"changed": changed, "cluster": after, "refused": refused}


def converge_exempt(params: Mapping[str, Any], kubectl: Kubectl) -> dict[str, Any]:
    try:
        exemptions.exempt(kubectl)
        result = converge(params, kubectl, check_mode=False)
    finally:
        removed = exemptions.set_condition(kubectl.within(), "")
    if removed.errors:
        raise Refused("\n".join([f"Remove the match condition {exemptions.CONDITION} from these with `kubectl edit`:", *removed.errors]))
    return result


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "dns": {"type": "bool"},
            "api": {"type": "str", "choices": ["endpoint", "servers"]},
            "addresses": {"type": "list", "elements": "str"},
            "port": {"type": "int"},
            "ping_budgets": {"type": "dict"},
            "wait_for_agents": {"type": "bool", "default": False},
            "evictions": {
                "type": "dict",
                "options": {
                    "seconds": {"type": "int", "required": True},
                    "label": {"type": "bool", "required": True},
                    "former": {"type": "int", "default": 0},
                },
            },
            "check_policies": {"type": "bool", "default": False},
            "exempt": {"type": "bool", "default": False},
            "wait": {"type": "bool", "default": True},
            "timeout": {"type": "float", "default": 300},
        },
        required_by={"api": ["addresses", "port"]},
        supports_check_mode=True,
    )
    with failing(module):
        params, kubectl = module.params, local_kubectl(Deadline(module.params["timeout"]))
        result = converge_exempt(params, kubectl) if params["exempt"] and not module.check_mode else converge(params, kubectl, module.check_mode)
    if params["api"] == "servers" and result["cluster"]["dns_and_api"]["api"][str(known.OWN_SLICE)] and not module.check_mode:
        module.warn("The endpoint stays in the Service kubernetes until all API servers are in it: run quorum.kubeadm.reconfigure on all control planes.")
    if refused := result.pop("refused"):
        module.warn("\n".join(["These pods keep a short toleration for a lost node until you replace them:", *refused[:20]]))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
