# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What actions take that compare a living cluster with the plan."""

from __future__ import annotations


class ModuleDocFragment:
    """The options of `plugin_utils/_ansible/drift_action.py`."""

    DOCUMENTATION = r"""
notes:
  - Works on the controller alone, without a connection to any host, and never changes anything.
seealso:
  - module: quorum.kubeadm.cluster_plan
  - module: quorum.kubeadm.kubeadm_files
options:
  plan:
    description: The C(plan) that M(quorum.kubeadm.cluster_plan) returned; by default the one that is registered as C(planned).
    type: dict
  cluster:
    description: The C(cluster) that M(quorum.kubeadm.cluster_info) returned, when a control plane could be asked.
    type: dict
    default: {}
  found_variable:
    description: The variable in which each host has the registered result of M(quorum.kubeadm.node_info).
    type: str
    default: found
  files_variable:
    description: The variable in which each node has the registered result of M(quorum.kubeadm.kubeadm_files).
    type: str
    default: kubeadm_files
  written_variable:
    description: The variable in which each node has the registered result, in check mode, of the role P(quorum.kubeadm.control_plane_files#role).
    type: str
    default: control_plane_files_written
"""
