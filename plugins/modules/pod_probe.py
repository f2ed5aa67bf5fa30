#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a cluster's pod network and DNS with pods of its own."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pod_probe
short_description: Test a cluster's pod network and DNS with temporary pods
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Creates a namespace C(quorum-verify-...) with one small pod on each node, assigned by node name regardless of taints. The pods connect to each other,
    resolve a Service through the cluster's DNS and connect to it. The namespace is then deleted.
  - Uses the namespace C(default) instead if the new one or its pods are not admitted, or if an unavailable APIService would block its deletion.
  - With up to six nodes, every pod tests every other pod. In a larger cluster, each tests the next five, and above 50 nodes fewer, down to one.
  - After 100 failures, the remaining connections are not tested until some of these succeed.
  - Failed connections are retried for O(settle) seconds. Problems are reported in the result and do not fail the task, even if no pod can be created.
  - Deletes the objects of interrupted tests when they are older than 15 minutes.
  - Runs on a control plane and uses the local API server, so the test does not depend on the endpoint.
  - Leaves nothing behind, so the result is never C(changed).
extends_documentation_fragment:
  - quorum.kubeadm.attributes
attributes:
  check_mode:
    support: none
    details: No pods are made, and the module is skipped.
  diff_mode:
    support: none
    details: Nothing is left that would differ.
  idempotent:
    support: full
    details: What is created is deleted again.
options:
  nodes:
    description: The nodes, by their names in the cluster. Empty means all.
    type: list
    elements: str
    default: []
  image:
    description: The image of the pods, Kubernetes' C(agnhost). The nodes have it or can pull it.
    type: str
    default: registry.k8s.io/e2e-test-images/agnhost:2.66.1
  namespace:
    description: An existing namespace for the pods. No other is tried, and only the probe's own objects are deleted.
    type: str
    default: ""
    version_added: 0.14.0
  labels:
    description: Further labels for every object that is created.
    type: dict
    default: {}
    version_added: 0.14.0
  dns_domain:
    description: The cluster's DNS domain.
    type: str
    default: cluster.local
  service_subnets:
    description: The cluster's Service networks. If there are two, a Service of the second one's IP family is tested too.
    type: list
    elements: str
    default: []
    version_added: 0.11.0
  start:
    description: Seconds without progress after which a pod that does not run is reported; pulling the image is part of it.
    type: float
    default: 60
  settle:
    description: Seconds during which connections that fail are tried again, since DNS and Services need a moment after a cluster was made.
    type: float
    default: 30
  wait:
    description: Whether to wait until the namespace is gone, which takes Kubernetes at least five seconds.
    type: bool
    default: true
    version_added: 0.25.0
  terminating:
    description: What an earlier call has returned as RV(terminating). The module then tests nothing, and only waits until that namespace is gone.
    type: str
    version_added: 0.25.0
"""

EXAMPLES = r"""
- name: Try the pod network of all nodes
  quorum.kubeadm.pod_probe:
  register: pod_probe

- name: Try it between two nodes
  quorum.kubeadm.pod_probe:
    nodes: [w1, w2]
    image: registry.example.org/e2e-test-images/agnhost:2.66.1
"""

RETURN = r"""
pods:
  description: The pod on each node.
  returned: success
  type: list
  elements: dict
  contains:
    node: &node
      description: The node.
      type: str
      sample: w1
    name:
      description: The pod.
      type: str
      sample: probe-3
    address:
      description: The pod's first address; empty when it does not run.
      type: str
      sample: 10.244.3.17
    addresses:
      description: Its addresses of all families.
      type: list
      elements: str
    error:
      description: Why it does not run; empty when it does.
      type: str
connections:
  description: The connections from pod to pod.
  returned: success
  type: list
  elements: dict
  contains:
    from_node:
      description: The node of the pod that connects.
      type: str
    to_node:
      description: The node of the pod that is connected to.
      type: str
    address:
      description: The address and port that is connected to.
      type: str
      sample: 10.244.3.17:8080
    ok: &ok
      description: Whether it worked.
      type: bool
    error:
      description: What went wrong. V(TIMEOUT) and V(REFUSED) are agnhost's words.
      type: str
dns:
  description: For each node, whether a pod finds the API server's Service by name and can connect to it.
  returned: success
  type: list
  elements: dict
  contains:
    node: *node
    ok: *ok
    error:
      description: What went wrong; it begins with V(DNS) when the name was not found.
      type: str
services:
  description: In a dual-stack cluster, the same as RV(dns) for a Service of the second IP family, with its C(family).
  returned: success
  type: list
  elements: dict
  version_added: 0.11.0
dns_nodes:
  description: The nodes that have a ready pod of CoreDNS.
  returned: success
  type: list
  elements: str
  version_added: 0.6.0
network_policies:
  description: If a connection has failed, the NetworkPolicies that restrict the pods, each with its C(name) and C(types).
  returned: success
  type: list
  elements: dict
  version_added: 0.14.0
not_admitted:
  description: Whether nothing was tested because no namespace has admitted the pods.
  returned: success
  type: bool
  version_added: 0.14.0
rejections:
  description: The reason for each namespace that has not admitted them.
  returned: success
  type: list
  elements: str
  version_added: 0.14.0
terminating:
  description: With O(wait=false), the namespace that is being deleted, if any.
  returned: success
  type: str
  version_added: 0.25.0
left_behind:
  description: What could not be deleted, and why. The other results are complete all the same.
  returned: success
  type: str
  version_added: 0.14.0
error:
  description: Why the pods could not be made, or not be removed; empty when all went well.
  returned: success
  type: str
namespace:
  description: The namespace of the pods.
  returned: success
  type: str
  sample: quorum-verify-4f1c9a
"""

import secrets
import signal
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import dns_spread
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.pod_probe import FALLBACK, PREFIX, Settings, no_results, remove, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import places


def stop(*_arguments: Any) -> None:
    """Let a signal end the module through its `finally`, so that the namespace goes."""
    raise SystemExit("stopped by a signal")


def why_left(namespace: str) -> str:
    """Wait until the namespace is gone, or return why it is not."""
    try:
        remove(local_kubectl(Deadline(RESTART)), namespace)
    except (NoControlPlane, Refused) as error:
        return str(error)
    return ""


def main() -> None:
    """Read the options, probe, report."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "default": []},
            "image": {"type": "str", "default": "registry.k8s.io/e2e-test-images/agnhost:2.66.1"},
            "namespace": {"type": "str", "default": ""},
            "labels": {"type": "dict", "default": {}},
            "dns_domain": {"type": "str", "default": "cluster.local"},
            "service_subnets": {"type": "list", "elements": "str", "default": []},
            "start": {"type": "float", "default": 60},
            "settle": {"type": "float", "default": 30},
            "wait": {"type": "bool", "default": True},
            "terminating": {"type": "str"},
        },
        supports_check_mode=False,
    )
    parameters = module.params
    if parameters["terminating"] is not None:
        if not parameters["terminating"].startswith(PREFIX):
            module.fail_json(msg=f"terminating must be a namespace of this module, whose name begins with {PREFIX}")
        module.exit_json(changed=False, left_behind=why_left(parameters["terminating"]))
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, stop)
    owner = f"{PREFIX}{secrets.token_hex(3)}"
    result: dict[str, Any] = {**no_results(), "dns_nodes": [], "namespace": parameters["namespace"] or owner}
    try:
        # The node's own API server: what comes through the endpoint is another check.
        kubectl = local_kubectl(Deadline(RESTART))
        nodes = parameters["nodes"] or [node["metadata"]["name"] for node in kubectl.objects("get", "nodes")]
        result["dns_nodes"] = dns_spread.nodes_of(dns_spread.pods(kubectl))
        families = ["IPv6" if ":" in subnet else "IPv4" for subnet in parameters["service_subnets"][1:]]
        settings = Settings(nodes, parameters["image"], parameters["dns_domain"], parameters["start"], parameters["settle"], families, parameters["wait"])
        result.update(run(kubectl, places(kubectl, owner, parameters["namespace"], FALLBACK, parameters["labels"]), settings))
    except (KubectlError, NoControlPlane) as error:
        result["error"] = str(error)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
