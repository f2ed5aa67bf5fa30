#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_verdict, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_verdict
short_description: Report the results of a cluster's verification
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Takes the plan and the results from the hosts, the cluster and the test pods, and prints one line for each check. A failed check says what is wrong and
    where to look. The task fails if any check failed.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.compared
  - quorum.kubeadm.internal
attributes:
  check_mode:
    details: What was not gathered in check mode is shown as not checked.
options:
  pods:
    description: The result of M(quorum.kubeadm.pod_probe). Without C(pods) in it, the probe was not run.
    type: dict
    default: {}
  charts:
    description: What M(quorum.kubeadm.helm_releases) returned for the stage V(inspect).
    type: dict
    default: {}
    version_added: 0.11.0
  extensions:
    description: What M(quorum.kubeadm.api_extension_info) returned.
    type: dict
    default: {}
    version_added: 0.14.0
  manifest:
    description: What M(quorum.kubeadm.manifest_edits_info) returned.
    type: dict
    default: {}
    version_added: 0.14.0
  balancer:
    description: What M(quorum.kubeadm.balancer_verdict) returned, if the endpoint is a load balancer.
    type: dict
    default: {}
  proxy_variable:
    description: The variable in which each proxy has the registered result of M(quorum.kubeadm.proxy_info).
    type: str
    default: proxy
  endpoint_variable:
    description: The variable in which hosts have the registered result of M(quorum.kubeadm.tls_probe) of the endpoint.
    type: str
    default: endpoint
  ports_variable:
    description: The variable in which hosts have the registered result of M(quorum.kubeadm.closed_ports).
    type: str
    default: ports
  kubelet_variable:
    description: The variable in which hosts have the registered result of M(quorum.kubeadm.tls_probe) of their kubelet's port.
    type: str
    default: kubelet
    version_added: 0.2.0
  encryption_variable:
    description: The variable in which control planes have the registered result of M(quorum.kubeadm.encryption_in_force).
    type: str
    default: encryption
  provisional:
    description: Whether the checks will be repeated if one fails. Only the names of the failed ones are printed then.
    type: bool
    default: false
    version_added: 0.17.0
seealso:
  - module: quorum.kubeadm.cluster_info
  - module: quorum.kubeadm.pod_probe
"""

EXAMPLES = r"""
- name: Judge the cluster
  quorum.kubeadm.cluster_verdict:
    plan: "{{ plan.plan }}"
    cluster: "{{ cluster.cluster }}"
    pods: "{{ pods }}"
  run_once: true
"""

RETURN = r"""
causes:
  description: What was found broken, each with its C(kind), C(hosts), C(title), C(evidence), C(remedy) and C(cost). A cause alone does not fail the task.
  returned: always
  type: list
  elements: dict
  version_added: 0.17.0
provisional:
  description: Whether a check has failed with O(provisional=true).
  returned: always
  type: bool
  version_added: 0.17.0
checks:
  description: Every check, also when one failed.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: What has to be true.
      type: str
      sample: etcd has a voter on every control plane
    passed:
      description: Whether it is; None when it could not be checked.
      type: bool
    warning:
      description: Whether it is true, but not for long.
      type: bool
    detail:
      description: What was seen, or what is wrong and where to look.
      type: str
      sample: 3 voters, no learner, all healthy
"""
