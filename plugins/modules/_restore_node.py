#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a node fit a restored cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _restore_node
short_description: Internal. Make a node fit a restored cluster
author: Quorum contributors (@quorum)
description: Runs before and after the snapshot is restored. A task names one step.
options:
  replaced_control_plane:
    description: Reset a control plane before a restore, and keep its data.
    type: dict
    suboptions:
      cri_socket:
        description: The socket of the container runtime.
        type: str
        default: 'unix:///run/containerd/containerd.sock'
      etcd_directories:
        description: The C(data) and C(wal) directories of the new etcd member, as C(_kubeadm_restore) returns them. Data in them are moved too.
        type: dict
      pod_subnets:
        description: The pod CIDRs. Routes to them, and virtual interfaces with an address in them, are deleted.
        type: list
        elements: str
        default: []
  restored_trust:
    description: Make nodes and pods work with the CAs and keys of a restored cluster.
    type: dict
    suboptions:
      step:
        description:
          - V(read), on the restored control plane, returns C(trust) when pods get its CA.
          - V(issue), there too, returns C(client).
          - V(follow) gives a node the CA, restarts the pods that hold another CA or token, and ends a rotation. It changes nothing if it lacks C(client).
          - V(distrust), on the restored control plane, removes retired CAs from the ConfigMap C(extension-apiserver-authentication).
          - V(record) gives a control plane the list of retired CAs, and updates copies of its former C(admin.conf).
        type: str
        choices: [read, issue, follow, distrust, record]
        required: true
      known:
        description: The certificates of all CAs that the cluster has had, PEM, for V(read).
        type: str
        default: ""
      trust:
        description: What V(read) has returned.
        type: dict
      name:
        description: The name of the Node, for V(issue).
        type: str
      cluster_configuration:
        description: Fields of kubeadm's ClusterConfiguration, for V(issue).
        type: dict
        default: {}
      client:
        description: What V(issue) has returned, for a node that needs it.
        type: str
"""

EXAMPLES = r"""
# See playbooks/tasks/restore/trust.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.steps import replaced_control_plane, restored_trust
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule


def main() -> None:
    """Entry point."""
    run_step(SilentModule, replaced_control_plane=replaced_control_plane.STEP, restored_trust=restored_trust.STEP)


if __name__ == "__main__":
    main()
