# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_reconfiguration
short_description: Determine the changes that a reconfiguration makes on each node
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Compares a running cluster and its nodes with the plan, prints the differences, and returns the steps for each node.
  - Fails if a node could not be compared, or if an upgrade is in progress.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.compared
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Determine what is to be done
  quorum.kubeadm.cluster_reconfiguration:
    plan: "{{ planned.plan }}"
    cluster: "{{ living.cluster }}"
  run_once: true
  register: changes
"""

RETURN = r"""
todo:
  description: The hosts on which there is something to do, in the plan's order.
  returned: success
  type: list
  elements: str
  sample: [cp1, cp2, cp3]
hosts:
  description: >-
    What is to be done on each host of the plan - the C(components) whose files are written, whether the API server's C(certificate) is reissued, and
    C(labels), C(taints) and C(absent_taints).
  returned: success
  type: dict
drained:
  description: The hosts that have to be drained, because their kubelet gets another CPU, memory or topology policy.
  returned: success
  type: list
  elements: str
  sample: [w1]
  version_added: 0.25.0
shared:
  description: What the cluster keeps for all nodes and has to be written, as M(quorum.kubeadm.kubeadm_upload) names it.
  returned: success
  type: list
  elements: str
  sample: [kubeadm-config]
"""
