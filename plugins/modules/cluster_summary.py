#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_summary, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_summary
short_description: Print a summary at the end of a run
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Prints which hosts initialised or joined the cluster, where the kubeconfig is, and the command that verifies the cluster. If no host had to join, and in
    check mode, it prints one line. After a procedure that removes nodes, it prints what is left to do.
  - Also prints what the run has corrected, and where a running cluster differs from the inventory.
  - Use it at the end of a run in which all planned steps succeeded.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.compared
  - quorum.kubeadm.internal
options:
  corrections:
    description:
      - What M(quorum.kubeadm.cluster_scope) returned as C(corrections).
      - If this is set, the summary lists them, together with what the later plays of C(site) have corrected.
    type: list
    elements: dict
    version_added: 0.15.0
seealso:
  - module: quorum.kubeadm.cluster_reconfiguration
"""

EXAMPLES = r"""
- name: Say what was done
  quorum.kubeadm.cluster_summary:
    plan: "{{ planned.plan }}"
  run_once: true
"""

RETURN = r"""
summary:
  description: The lines that are printed.
  returned: always
  type: list
  elements: str
  sample: ["Done: the cluster kubernetes (Kubernetes 1.37.2) matches the inventory; no host had to join."]
corrections:
  description: What was corrected, or in check mode would be. C(hosts) is empty for changes of the cluster as a whole.
  returned: always
  type: list
  elements: dict
  sample: [{hosts: [cp3], changes: [start and enable keepalived.service]}]
  version_added: 0.15.0
"""
