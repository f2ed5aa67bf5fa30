# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_preservation
short_description: Fail if a procedure would discard settings on the nodes
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Finds the settings in containerd's configuration, the static pod manifests and the kubelet's files that a procedure would not write again.
  - Fails if there are any, and prints the inventory lines that keep them. If the procedure runs with C(discard_settings), they are discarded.
  - Does the same for edits of CoreDNS and kube-proxy that cannot be kept, and fails before an upgrade if kubeadm cannot migrate the Corefile.
  - Always fails if containerd's directories or snapshotter would change while containers are running.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.compared
  - quorum.kubeadm.internal
options:
  before:
    description:
      - What is about to run. V(site) writes containerd's configuration, and lets control planes join.
      - V(upgrade) writes containerd's configuration and kubeadm's files. For both, M(quorum.kubeadm.kubeadm_files) was given the cluster's own documents.
      - V(reconfigure) writes kubeadm's files by the plan's documents, and is refused only for settings that stored data or logins depend on.
    type: str
    choices: [site, upgrade, reconfigure]
    required: true
  primary_files:
    description: The result of M(quorum.kubeadm.kubeadm_files) on the plan's primary, if that host is not in the run.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Require that no setting is lost
  quorum.kubeadm.cluster_preservation:
    before: upgrade
    plan: "{{ planned.plan }}"
    cluster: "{{ living.cluster }}"
  run_once: true
  register: preserved
"""

RETURN = r"""
documents:
  description: >-
    Before an upgrade, the cluster's documents with the settings that nodes and inventory have and they lack, as M(quorum.kubeadm.kubeadm_config_maps)
    takes them. Only those that change.
  returned: success
  type: dict
"""
