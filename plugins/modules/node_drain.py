#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the pods of a node away before it is worked on, and let pods back afterwards."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_drain
short_description: Cordon and drain a node, or uncordon it
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Marks a node as under maintenance, cordons it, and evicts its pods through the eviction API, which honours PodDisruptionBudgets. DaemonSet pods, static
    pods, and pods that return despite the cordon stay.
  - A workload without a budget loses one ready pod at a time, or a Deployment's C(maxUnavailable), and never all of several. Unready pods leave at once.
    Pods that no other node can run leave together.
  - If no pod can leave for O(timeout) seconds, the module fails and names the pods and what keeps them. It fails within seconds if a replacement is
    unschedulable and the workload would lose its last ready pod. If a pod has no controller, it fails before any change, unless O(evict_unmanaged) is set.
  - It keeps a pod whose eviction would fail its Job for good, unless O(fail_jobs) is set, and the last ready pods of a workload that should have more, unless
    O(interrupted) names it. Other workloads that go down, such as single replicas, are printed before the first change.
  - It waits up to two minutes for the CSI volumes of the evicted pods to be detached, and warns of those that are not.
  - It also fails before any change if a dry run finds a pod that cannot be evicted or replaced. The last ready pod of a webhook
    that has to admit its own pods stays until another one is ready.
  - Before that, up to three of the nodes to which each running pod may go pull its images, with its pull secrets. If one cannot, the module fails, unless
    O(ignore_missing_images) is set.
  - An annotation records that this collection cordoned the node, so that the next run can uncordon it after an interrupted one. A cordon without the
    annotation is an administrator's, and is kept.
  - Afterwards it waits until the evicted workloads have as many ready pods as before, on any node, and until the node's DaemonSet pods that were
    ready before are ready again. It waits up to a minute for the DaemonSet pods before it uncordons the node, so that new pods find a working pod network.
  - On a node that is not Ready, it does not wait for terminating pods, because the kubelet cannot confirm that they have stopped.
  - Runs on a working control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.node
  - quorum.kubeadm.cluster.wait
attributes:
  check_mode:
    description: Reports the pods that would be evicted.
options:
  state:
    description:
      - V(entered) only marks the node as under maintenance. V(drained) cordons it as well, and evicts its pods.
      - V(left) reverts this collection's changes, waits until the evicted workloads run again, and then removes the mark.
      - V(moved) only waits until the evicted workloads run on other nodes. Use it before this one leaves the cluster. An unschedulable pod is only a
        warning if its workload has a ready pod on a node that stays, or if it can run on none of those.
      - V(suspended) cordons the node and marks it so that V(left) fails. V(resumed) removes only that mark.
    type: str
    choices: [entered, drained, left, moved, suspended, resumed]
    required: true
  run:
    description: An identifier of the run, stored in the mark. A drain that an earlier run left running stops when the identifier changes.
    type: str
    default: by hand
  evict_unmanaged:
    description: Whether pods without a controller are evicted too. Nothing recreates them.
    type: bool
    default: false
  ignore_admission:
    description: Whether pods are evicted although dry runs show that they cannot be replaced. Their workloads are not waited for afterwards.
    type: bool
    default: false
    version_added: 0.14.0
  wave:
    description:
      - The names of the nodes that are drained at the same time with the same O(run). Their drains wait up to 20 seconds for each other's cordon, and share
        what each workload tolerates.
      - With O(state=moved), all nodes that leave the cluster.
    type: list
    elements: str
    default: []
    version_added: 0.16.0
  job_timeout:
    description: Seconds from the cordon that running pods of Jobs get to finish before they are evicted.
    type: float
    default: 60
    version_added: 0.16.0
  fail_jobs:
    description: Whether a pod is evicted after O(job_timeout) even if its Job then fails for good.
    type: bool
    default: false
    version_added: 0.25.0
  ignore_missing_images:
    description: Whether pods are evicted without first pulling their images on other nodes.
    type: bool
    default: false
    version_added: 0.25.0
  announce:
    description: Whether the module only returns RV(unannounced) if there are any. Its action sets this, prints them, and runs it again.
    type: bool
    default: false
    version_added: 0.25.0
  fall_back:
    description: Whether O(replace_first) applies only where it is safe, and yields to an ordinary eviction after half of O(timeout) at the latest.
    type: bool
    default: false
    version_added: 0.25.0
  replace_first:
    description:
      - Whether a Deployment of one replica gets its replacement before its pod is evicted, if its strategy and volumes allow that.
      - The pod loses its label C(pod-template-hash) meanwhile. A failure and O(state=left) put the label back.
    type: bool
    default: false
    version_added: 0.16.0
  interrupted:
    description: Workloads, such as V(Deployment default/shop), whose outage is known. Their last ready pod is evicted even if no other becomes ready.
    type: list
    elements: str
    default: []
    version_added: 0.16.0
  leave_balancers:
    description:
      - With O(state=drained), whether the node then gets the label C(node.kubernetes.io/exclude-from-external-load-balancers), until O(state=left).
      - If there is a Service of type LoadBalancer, the module waits 15 seconds. If such a Service has no other node, it only warns.
    type: bool
    default: false
    version_added: 0.21.0
  keep_mark:
    description: With O(state=left), whether the node stays marked as under maintenance, because another step has to follow.
    type: bool
    default: false
    version_added: 0.21.0
  booted:
    description:
      - With O(state=left), when the node booted, in seconds since the epoch by its own clock.
      - A pod whose containers were started earlier is not ready, whatever its status says.
    type: float
    default: 0
    version_added: 0.9.0
  timeout:
    default: 600
"""

EXAMPLES = r"""
- name: Move its pods away
  quorum.kubeadm.node_drain:
    node: w1
    state: drained
  become: true
  delegate_to: cp1

- name: Let pods back, and wait until those that were evicted run
  quorum.kubeadm.node_drain:
    node: w1
    state: left
  become: true
  delegate_to: cp1
"""

RETURN = r"""
evicted:
  description: The pods that were evicted; in check mode those that would be.
  returned: success
  type: list
  elements: str
  sample: [default/web-6d4b75cb6d-hx2lp]
unannounced:
  description: The workloads beyond O(interrupted) that go down, because they have one replica or no other node.
  returned: when there are any
  type: list
  elements: str
  version_added: 0.25.0
cordoned_by_others:
  description: Whether the node was cordoned by something other than this collection.
  returned: success
  type: bool
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.drain_guard import DrainGuard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.balancers import exclude
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.images import Images
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.paced_drain import PacedDrain, Settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.reader import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["entered", "drained", "left", "moved", "suspended", "resumed"], "required": True},
            "run": {"type": "str", "default": "by hand"},
            "evict_unmanaged": {"type": "bool", "default": False},
            "ignore_admission": {"type": "bool", "default": False},
            "wave": {"type": "list", "elements": "str", "default": []},
            "job_timeout": {"type": "float", "default": 60},
            "fail_jobs": {"type": "bool", "default": False},
            "ignore_missing_images": {"type": "bool", "default": False},
            "announce": {"type": "bool", "default": False},
            "replace_first": {"type": "bool", "default": False},
            "fall_back": {"type": "bool", "default": False},
            "interrupted": {"type": "list", "elements": "str", "default": []},
            "leave_balancers": {"type": "bool", "default": False},
            "keep_mark": {"type": "bool", "default": False},
            "booted": {"type": "float", "default": 0},
            "timeout": {"type": "float", "default": 600},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module):
        kubectl, transport = local_kubectl(Deadline(given["timeout"])), local_transport()
        guard = DrainGuard(given["node"], kubectl, Api(transport), given["ignore_admission"], wave=given["wave"])
        drain = PacedDrain(given["node"], given["run"], kubectl, transport, Settings(*(given[name] for name in Settings._fields)), guard=guard)
        if given["state"] == "drained" and given["announce"] and (late := drain.unannounced()):
            module.exit_json(changed=False, unannounced=late, interrupted=[*given["interrupted"], *late])
        if given["state"] == "drained" and not (given["ignore_missing_images"] or module.check_mode):
            images = Images(given["node"], given["wave"], transport, Reader(Api(transport)))
            images.pull(Deadline(given["timeout"]))
            kubectl.deadline.renew()
            drain.warnings.update({warning: warning for warning in images.warnings})
        if given["state"] == "left":
            result = drain.leave(module.check_mode, given["booted"], given["keep_mark"])
        elif given["state"] == "moved":
            result = drain.moved(module.check_mode)
        elif given["state"] in ("suspended", "resumed"):
            result = drain.set_suspended(given["state"] == "suspended", module.check_mode)
        else:
            result = drain.enter(given["state"] == "drained", module.check_mode, given["evict_unmanaged"])
        # Not before the drain: until then the node may have the only pod that a load balancer can reach.
        if given["state"] == "drained" and given["leave_balancers"] and not module.check_mode and (stays := exclude(drain.look(), given["wave"], kubectl)):
            module.warn(stays)
    for warning in drain.warnings.values():
        module.warn(warning)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
