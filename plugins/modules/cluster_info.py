#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what a cluster is, asked of one of its control planes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Gather facts about a cluster from one of its control planes
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Queries the local API server and etcd for the nodes, etcd's members and learners, the bootstrap tokens, and the settings with which the cluster was
    created.
  - Returns no secret. Of a bootstrap token it returns only the ID.
  - Requires C(become), to read the administrator's kubeconfig and etcd's keys.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.timeout
options:
  must_answer:
    description: Whether a cluster that does not answer is an error. When it is not, C(reachable) is false and C(reason) says why.
    type: bool
    default: true
  drain_facts:
    description: Whether to read the pods of all namespaces as well, and return what would stop the drain of a node.
    type: bool
    default: false
    version_added: 0.2.0
  local_volumes:
    description: Whether to return the PersistentVolumes whose data are on the disks of nodes.
    type: bool
    default: false
    version_added: 0.14.0
  feature_use:
    description: Whether to return the objects that use a feature which a minor version of Kubernetes removes.
    type: bool
    default: false
    version_added: 0.17.0
  pod_demands:
    description: Whether to read the pods of all namespaces, and return a summary of their requests and tolerations.
    type: bool
    default: false
    version_added: 0.21.0
  cloud:
    description: Whether to return the Nodes' provider IDs, and what a cloud controller manager has done with them.
    type: bool
    default: false
    version_added: 0.22.0
  port_claims:
    description: Return the pods and Services that have some TCP ports on some nodes.
    type: dict
    version_added: 0.21.0
    suboptions:
      ports:
        description: The ports.
        type: list
        elements: int
        required: true
      nodes:
        description: The names of the nodes.
        type: list
        elements: str
        required: true
  drained_nodes:
    description: The only nodes that RV(cluster.drain_facts) has to cover; all by default. If they are a small part of the cluster, only their pods are read.
    type: list
    elements: str
    default: []
    version_added: 0.14.0
  obstacles_only:
    description: Whether RV(cluster.drain_facts) leaves out the pods that their budget lets go. Otherwise it grows with the number of pods.
    type: bool
    default: false
    version_added: 0.14.0
  etcd_timeout:
    description: Seconds for each request to a member of etcd. A member that is powered off takes twice as long.
    type: float
    default: 3
    version_added: 0.25.0
  timeout:
    description: Seconds for each request. Lists are read in pages, so the size of the cluster does not matter.
    default: 15
"""

EXAMPLES = r"""
- name: Read what the cluster is
  quorum.kubeadm.cluster_info:
  delegate_to: cp1
  run_once: true
  register: cluster_info

- name: Require three voting members of etcd
  ansible.builtin.assert:
    that: cluster_info.cluster.etcd_members | rejectattr('learner') | length == 3
"""

RETURN = r"""
cluster:
  description: What the cluster is.
  returned: success
  type: dict
  contains:
    reachable:
      description: Whether the API server answered. Everything else is empty when it did not.
      type: bool
    reason:
      description: Why it did not, or None.
      type: str
    endpoint:
      description: The endpoint, host and port.
      type: str
      sample: api.example.com:16443
    name:
      description: The name of the cluster.
      type: str
      sample: kubernetes
    version:
      description: The version of Kubernetes that kubeadm keeps for the cluster.
      type: str
      sample: 1.37.2
    dns_domain:
      description: The domain of Services.
      type: str
      sample: cluster.local
    pod_subnets:
      description: The networks of pods.
      type: list
      elements: str
    service_subnets:
      description: The networks of Services.
      type: list
      elements: str
    created:
      description: When the oldest of kubeadm's objects in kube-system was created, in UTC.
      returned: if the cluster answers
      type: str
    documents:
      description:
        - The documents that kubeadm keeps in ConfigMaps of kube-system, YAML as it stands there - C(cluster), the ClusterConfiguration, C(kubelet), the
          KubeletConfiguration that all nodes have in common, and C(kube_proxy), the KubeProxyConfiguration. None where there is none.
      type: dict
    damaged_documents:
      description: What is wrong with those documents that kubeadm could not use. They are None in RV(cluster.documents).
      returned: if there is one
      type: dict
      version_added: 0.25.0
    addons:
      description: The images of C(kube-proxy), C(coredns) and C(calico-node), where they are there.
      type: dict
      sample: {kube-proxy: "registry.k8s.io/kube-proxy:v1.37.2", coredns: "registry.k8s.io/coredns/coredns:v1.14.6"}
    calico_pools:
      description: >-
        Calico's pools of addresses, with the network and how packets between nodes are encapsulated, C(ipip) and C(vxlan), V(Always), V(CrossSubnet) or
        V(Never). None where Calico is not there.
      type: list
      elements: dict
      sample: [{name: default-ipv4-ippool, cidr: 10.244.0.0/16, ipip: Never, vxlan: Always}]
    nodes:
      description:
        - The nodes in order of their names. C(version) is the kubelet's, C(runtime) the container runtime's with its name, C(addresses) are the
          internal ones. Of the annotations those are returned that begin with C(quorum.kubeadm/). C(machine) has the kubelet's IDs.
      type: list
      elements: dict
      sample:
        - name: cp1
          ready: true
          unschedulable: false
          control_plane: true
          version: 1.37.2
          runtime: containerd://2.3.7
          addresses: [192.0.2.11]
          pod_cidrs: [10.244.0.0/24]
          labels: {kubernetes.io/hostname: cp1, node-role.kubernetes.io/control-plane: ""}
          annotations: {}
          taints: [{key: node-role.kubernetes.io/control-plane, value: null, effect: NoSchedule}]
    etcd_members:
      description: >-
        The members of etcd. One that was added but has not started yet has no name. C(db_size) is what the database takes on the disk, C(db_in_use) what
        of that holds data, C(quota) the size from which on it takes no more writes, all in bytes, C(alarms) are V(NOSPACE) and V(CORRUPT).
      type: list
      elements: dict
      sample:
        - name: cp1
          id: 8e9e05c52164694d
          peer_urls: ["https://192.0.2.11:2380"]
          client_urls: ["https://192.0.2.11:2379"]
          learner: false
          healthy: true
          version: 3.7.0
          db_size: 3624960
          db_in_use: 1634304
          quota: 2147483648
          leader: true
          alarms: []
    external_etcd:
      description: The C(members) of an external etcd, as in RV(cluster.etcd_members), and the C(problem) if they are not known. Only for such a cluster.
      type: dict
      version_added: 0.6.0
    etcd_problem:
      description: Why etcd could not be asked, or None.
      type: str
    lease:
      description:
        - The Lease of the procedures, None when none is running - its C(procedure), the C(run) that holds it, C(since) when, and the C(steps) that it has
          begun. Where a run ended before its procedure was done, C(run) is empty, and C(failed) says why.
        - C(options) are those of the run's command, if it has recorded them.
      type: dict
      sample:
        procedure: reboot
        run: controller.example.org/6b1e0c4e-2f6d-4a53-9d0e-4f3c5a1f7a52/4026531836/4711/812345
        since: "2026-11-28T16:40:02.000000Z"
        steps: [2026-11-28T16:40:31Z enters cp2]
        failed: ""
    strict_budgets:
      description:
        - The PodDisruptionBudgets that let none of their pods go now - C(namespace), C(name), how many C(pods) there are, how many of them are
          C(healthy), and how many are C(required) to be.
      type: list
      elements: dict
      sample: [{namespace: shop, name: web, pods: 2, healthy: 2, required: 2}]
    drain_facts:
      description:
        - C(unmanaged) has the pods without a controller, by node.
        - C(protected) has an entry for each C(budget) and C(node) with pods of it - how many of them are C(ready), how many the budget can C(spare), and
          the C(destinations), up to 20 nodes that accept their replacements, or the C(reason) why there is none. The pods are C(pinned) if their selector,
          affinity or volumes allow no other node. The budget is C(operated) if it has a controller, and C(released) if an operator lifts it at the cordon or
          moves the pods when their eviction is requested. They are C(skewed) if topology spread constraints keep too many replacements Pending.
      returned: with O(drain_facts)
      type: dict
      sample: {unmanaged: {w1: [shop/debug]}, protected: [{budget: shop/web, node: w1, ready: 2, spare: 1, destinations: [w2], pinned: false, operated: false}]}
    bootstrap_tokens:
      description: The bootstrap tokens. C(ours) are those of M(quorum.kubeadm.join_credentials) and M(quorum.kubeadm.kubeadm_init).
      type: list
      elements: dict
      sample: [{id: abcdef, description: "quorum.kubeadm: join, revoked afterwards", expires: "2026-11-23T16:00:00Z", ours: true}]
    local_volumes:
      description: The claimed or retained PersistentVolumes whose data are on the disks of C(nodes).
      returned: with O(local_volumes)
      type: list
      elements: dict
      version_added: 0.14.0
      sample: [{name: ledger, claim: default/data-ledger-0, released: false, path: /var/lib/ledger, nodes: [w3]}]
    feature_use:
      description: The C(users) of each feature, or the C(problem) that kept them from being read.
      returned: with O(feature_use)
      type: dict
      version_added: 0.17.0
      sample: {users: {git_repo: [Deployment default/site]}, problem: ""}
    evictions:
      description: The C(seconds) of the policy that evicts pods early from a lost node, and the nodes that are C(labelled) or C(without_applications).
      type: dict
      returned: when the cluster answers
    pod_demands:
      description:
        - C(tolerations) says how many C(pods) stay on an unreachable node for how many C(seconds), with the first C(names).
        - C(nodes) has what is C(free) on each node, and the requests of its C(static) and its C(newest) pods, in thousandths of CPUs and bytes.
      returned: with O(pod_demands)
      type: dict
      version_added: 0.21.0
    port_claims:
      description: Each has a C(kind) (V(hostPort), V(nodePort) or V(external)), the C(name) of the pod or Service, C(port), C(node) and C(address).
      returned: with O(port_claims)
      type: list
      elements: dict
      version_added: 0.21.0
    cloud:
      description:
        - C(provider_ids) has the ID of each Node. C(external) lists the Nodes whose kubelets have C(--cloud-provider=external) and C(--node-ip).
        - C(uninitialised) has a C(cause) and its C(evidence) for each Node with the controller's taint, and C(deleted) the time of each recent deletion.
      returned: with O(cloud), or if a Node has that taint
      type: dict
      version_added: 0.22.0
    dns_and_api:
      description:
        - C(dns) is the state of DNS on every node, empty without it. C(api) has what each object of the Service C(kubernetes) lists.
        - C(pings) has the ping timeouts of kube-proxy and calico-node.
        - With O(pod_demands), C(dns_obstacles) says why a cluster without DNS on every node should not get it by default.
      type: dict
      version_added: 0.21.0
    certificates_uploaded:
      description: Whether the control planes' certificates are stored in the cluster.
      type: bool
"""

from concurrent.futures import ThreadPoolExecutor
from typing import Any, Iterator, Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud import cloud_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain import operators
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import DrainFacts, may_switch_over, read_drain_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.local_volumes import read_local_volumes
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.topology_spread import strict_constraints
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding import port_claims
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_reading
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import denial
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import BUDGETS, all_nodes, cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import unreachable
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api, evictions, node_dns
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import pod_demands
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import feature_use

# Seconds for a page of pods, at least.
PODS_TIMEOUT = 120
# Each page costs the start of a kubectl.
PODS_PAGE = 1500
# Up to this share of the nodes, the pods of each are listed separately.
FEW = 0.1


def _pods_of(kubectl: Kubectl, nodes: Sequence[str]) -> Iterator[KubernetesObject]:
    """The pods of some nodes, and all others that their topology spread constraints may count."""
    namespaces = set()
    for name in dict.fromkeys(nodes):
        for pod in kubectl.pages("/api/v1/pods", f"spec.nodeName={name},{ACTIVE}", PODS_PAGE):
            namespaces.update([pod["metadata"]["namespace"]] if strict_constraints(pod) else [])
            yield pod
    for namespace in sorted(namespaces):
        yield from (pod for pod in kubectl.pages(f"/api/v1/namespaces/{namespace}/pods", ACTIVE, PODS_PAGE) if pod["spec"].get("nodeName") not in nodes)


def drain_facts(kubectl: Kubectl, obstacles_only: bool = False, drained: Sequence[str] = ()) -> DrainFacts:
    """Read what would stop the drain of a node."""
    nodes, budgets = all_nodes(kubectl), list(kubectl.pages(BUDGETS))
    # A switchover depends on the pods of other nodes.
    by_node = 0 < len(drained) <= len(nodes) * FEW and not may_switch_over(budgets)
    pods = _pods_of(kubectl, drained) if by_node else kubectl.pages("/api/v1/pods", ACTIVE, PODS_PAGE)
    owners = [owner for one in budgets if not one.get("status", {}).get("disruptionsAllowed") for owner in one["metadata"].get("ownerReferences", [])]
    return read_drain_facts(
        nodes,
        pods,
        budgets,
        obstacles_only,
        kubectl.pages("/api/v1/persistentvolumes") if budgets else (),
        webhooks=operators.eviction_webhooks(kubectl.pages(operators.WEBHOOKS) if owners else ()),
        machines=kubectl.pages(operators.MACHINES) if any(operators.is_machine(one["kind"], one["apiVersion"]) for one in owners) else (),
    )


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "must_answer": {"type": "bool", "default": True},
            "drain_facts": {"type": "bool", "default": False},
            "local_volumes": {"type": "bool", "default": False},
            "feature_use": {"type": "bool", "default": False},
            "pod_demands": {"type": "bool", "default": False},
            "cloud": {"type": "bool", "default": False},
            "port_claims": {
                "type": "dict",
                "options": {"ports": {"type": "list", "elements": "int", "required": True}, "nodes": {"type": "list", "elements": "str", "required": True}},
            },
            "drained_nodes": {"type": "list", "elements": "str", "default": []},
            "obstacles_only": {"type": "bool", "default": False},
            "etcd_timeout": {"type": "float", "default": 3},
            "timeout": {"type": "float", "default": 15},
        },
        supports_check_mode=True,
    )
    answer: dict[str, Any] = {"changed": False}
    try:
        # kubectl would take it for the answer of a starting API server, and try again for minutes.
        if denied := denial(cluster_reading.ROOT):
            raise KubectlError(denied)
        kubectl = local_kubectl(Deadline(module.params["timeout"]))
        with ThreadPoolExecutor() as side_by_side:
            of_pods = side_by_side.submit(dns_and_api.read, kubectl)
            policy = side_by_side.submit(evictions.read_policy, kubectl)
            answer["cluster"] = {**cluster(kubectl, etcd_timeout=module.params["etcd_timeout"]), "dns_and_api": dns_and_api.state(of_pods.result())}
            answer["cluster"]["evictions"] = evictions.state(policy.result(), answer["cluster"]["nodes"])
        if module.params["cloud"] or any(cloud_nodes.is_tainted(node["taints"]) for node in answer["cluster"]["nodes"]):
            answer["cluster"]["cloud"] = cloud_nodes.read(kubectl.within())
        if module.params["drain_facts"]:
            patient = local_kubectl(Deadline(max(PODS_TIMEOUT, module.params["timeout"])))
            answer["cluster"]["drain_facts"] = drain_facts(patient, module.params["obstacles_only"], module.params["drained_nodes"])
        if module.params["feature_use"]:
            answer["cluster"]["feature_use"] = feature_use.read(local_kubectl(Deadline(PODS_TIMEOUT)))
        if module.params["pod_demands"]:
            patient = local_kubectl(Deadline(PODS_TIMEOUT))
            answer["cluster"]["pod_demands"] = pod_demands(all_nodes(patient), patient.pages("/api/v1/pods", ACTIVE, PODS_PAGE))
            if not answer["cluster"]["dns_and_api"]["dns"]:
                loads = answer["cluster"]["pod_demands"]["nodes"]
                answer["cluster"]["dns_and_api"]["dns_obstacles"] = node_dns.against_default(patient, of_pods.result(), loads)
        if module.params["port_claims"]:
            answer["cluster"]["port_claims"] = port_claims.read(local_kubectl(Deadline(PODS_TIMEOUT)), **module.params["port_claims"])
        if module.params["local_volumes"]:
            answer["cluster"]["local_volumes"] = read_local_volumes(local_kubectl(Deadline(module.params["timeout"])), answer["cluster"]["nodes"])
    except (KubectlError, NoControlPlane, OSError) as error:
        if module.params["must_answer"]:
            module.fail_json(msg=f"the cluster cannot be read: {error}")
        answer["cluster"] = unreachable(str(error))
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
