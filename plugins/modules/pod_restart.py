#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace pods with the care of a drain."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pod_restart
short_description: Replace pods at a pace that keeps their workloads serving
version_added: 0.19.0
author: Quorum contributors (@quorum)
description:
  - Evicts pods through the eviction API, and waits for their replacements. No node is cordoned, and no workload's definition is changed.
  - kube-proxy, the pod network and admission webhooks come first; then ten workloads at a time. A workload loses one ready pod at a time, or a Deployment's
    C(maxUnavailable), and never all of several. Unready pods leave at once.
  - Pods that must not be evicted are returned in RV(left). The module fails if a healthy workload does not recover.
  - Runs on a working control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
attributes:
  check_mode:
    description: Reports the pods that would be evicted if all replacements became ready.
options:
  pods:
    description: The pods, each with C(namespace), C(name) and C(uid), as M(quorum.kubeadm.authority_dependents) returns them. Those that are gone are ignored.
    type: list
    elements: dict
    required: true
  timeout:
    description: Seconds that a workload gets to recover from an eviction. A refused eviction is tried for a tenth of that.
    type: float
    default: 600
  job_timeout:
    description: Seconds from the start that pods of Jobs get to finish before they are evicted.
    type: float
    default: 60
  fall_back:
    description: Whether O(replace_first) applies only where it is safe, and yields to an ordinary eviction after half of O(timeout) at the latest.
    type: bool
    default: false
    version_added: 0.25.0
  replace_first:
    description: Whether a Deployment of one replica gets its replacement first, as in M(quorum.kubeadm.node_drain).
    type: bool
    default: false
  evict_unmanaged:
    description: Whether pods without a controller are evicted too. Nothing recreates them.
    type: bool
    default: false
  fail_jobs:
    description: Whether a pod is evicted after O(job_timeout) even if its Job then fails for good.
    type: bool
    default: false
    version_added: 0.25.0
  ignore_admission:
    description: Whether pods are evicted although dry runs show that they cannot be replaced. It does not apply to DaemonSets.
    type: bool
    default: false
  broken:
    description:
      - Whether the pods cannot work until they are restarted, as after the expiry of the cluster's CA.
      - Unready pods that a PodDisruptionBudget keeps are then deleted, and a workload that does not recover is no failure.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Restart the pods that may use the old CA
  quorum.kubeadm.pod_restart:
    pods: "{{ dependents.pods }}"
  become: true
"""

RETURN = r"""
restarted:
  description: The pods that were evicted; in check mode those that would be.
  returned: always
  type: list
  elements: str
  sample: [shop/db-0]
left:
  description: The pods that must not be evicted, each with C(pod), C(workload) and C(reason).
  returned: always
  type: list
  elements: dict
report:
  description: Lines for a terminal on what was restarted, interrupted and left.
  returned: always
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.restart import Restart, result_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.workload_restart import Outcome, Settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import Pod
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "pods": {"type": "list", "elements": "dict", "required": True},
            "timeout": {"type": "float", "default": 600},
            "job_timeout": {"type": "float", "default": 60},
            "replace_first": {"type": "bool", "default": False},
            "fall_back": {"type": "bool", "default": False},
            "fail_jobs": {"type": "bool", "default": False},
            "evict_unmanaged": {"type": "bool", "default": False},
            "ignore_admission": {"type": "bool", "default": False},
            "broken": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    given, outcome = module.params, Outcome()
    try:
        pods = [Pod(*(str(one.get(name) or "") for name in Pod._fields)) for one in given["pods"]]
        if not all(map(all, pods)):
            raise Refused("each entry of pods needs namespace, name and uid")
        if pods:
            settings, webhooks = Settings(*(given[name] for name in Settings._fields)), read_webhooks(local_kubectl(Deadline(RESTART)))
            restart = Restart(local_transport(), webhooks, settings, Deadline(given["timeout"]))
            outcome = restart.outcome
            restart.restart(pods, module.check_mode)
    except (Refused, KubectlError, NoControlPlane, OSError) as error:
        module.fail_json(msg=str(error), **result_of(outcome, module.check_mode))
    module.exit_json(**result_of(outcome, module.check_mode))


if __name__ == "__main__":
    main()
