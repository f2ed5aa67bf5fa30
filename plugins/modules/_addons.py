#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look after the add-ons and their images."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _addons
short_description: Internal. Look after the add-ons and their images
author: Quorum contributors (@quorum)
description: Runs on a host that has kubectl and the administrator's kubeconfig. A task names one step.
options:
  calico_info:
    description: Read which image of Calico a cluster runs.
    type: dict
    suboptions:
      kubeconfig: &kubeconfig
        description: Path of the administrator's kubeconfig on the host.
        type: path
        default: /etc/kubernetes/admin.conf
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 60
  dns_spread:
    description: Spread CoreDNS over two nodes.
    type: dict
    suboptions:
      new_nodes:
        description: Whether nodes have just joined. The module then waits up to a minute until one takes pods, and tries again despite the annotation.
        type: bool
        default: true
      timeout:
        description: Seconds to wait for the replacement.
        type: float
        default: 120
      kubeconfig: *kubeconfig
  metrics_token:
    description: Have the token of Prometheus issued again if another key signs tokens now.
    type: dict
  used_images_info:
    description: Read which images a cluster's workloads use.
    type: dict
  wait_for_addons:
    description: Wait until kube-proxy and CoreDNS run.
    type: dict
    suboptions:
      nodes:
        description: Names of the nodes whose pods count.
        type: list
        elements: str
        required: true
      pod_network:
        description: Whether the cluster has a pod network. Without one, CoreDNS counts only if it crashes.
        type: bool
        default: true
      new_nodes:
        description: Whether nodes have just joined. If so, waits up to a minute for pods that are not scheduled yet.
        type: bool
        default: false
      needs_dns:
        description: Whether it is an error that no pod of CoreDNS can be scheduled.
        type: bool
        default: false
      timeout:
        description: Seconds after which a pod that is not ready is an error.
        type: float
        default: 300
      kubeconfig: *kubeconfig
"""

EXAMPLES = r"""
# See playbooks/site_finish.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.steps import calico_info, dns_spread, wait_for_addons
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.steps import metrics_token
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.steps import used_images_info


def main() -> None:
    """Entry point."""
    run_step(
        AnsibleModule,
        calico_info=calico_info.STEP,
        dns_spread=dns_spread.STEP,
        metrics_token=metrics_token.STEP,
        used_images_info=used_images_info.STEP,
        wait_for_addons=wait_for_addons.STEP,
    )


if __name__ == "__main__":
    main()
