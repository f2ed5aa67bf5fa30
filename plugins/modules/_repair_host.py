#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _repair_host
short_description: Internal. Repair a host
author: Quorum contributors (@quorum)
description: Does what the playbook C(quorum.kubeadm.repair) has decided from the evidence of all hosts. A task names one step.
options:
  etcd_repair:
    description: Apply a remedy to the local etcd member.
    type: dict
    suboptions:
      remedy:
        description:
          - V(rebuild) replaces the member by a learner, and promotes that.
          - V(continue) makes a new cluster of the member's data.
          - V(make_room) compacts, defragments all members, and clears the alarm NOSPACE.
          - V(raise_quota) restarts the member with C(quota).
          - V(disarm) clears the alarm CORRUPT.
          - V(resume) starts an API server that waits in the kubelet's back-off. V(restart) also ends one that runs, to empty its caches.
        type: str
        choices: [rebuild, continue, make_room, raise_quota, disarm, resume, restart]
        required: true
      peers:
        description: For V(rebuild), the client URLs of the other members that have a quorum.
        type: list
        elements: str
        default: []
      damaged:
        description: For V(rebuild), the IDs of the members to remove.
        type: list
        elements: str
        default: []
      disarm:
        description: For V(rebuild), whether to clear the alarm CORRUPT once they are removed.
        type: bool
        default: false
      cluster:
        description: For V(continue), the ID of the cluster that has lost its quorum. Without it, only an interrupted call is finished.
        type: str
        default: ""
      gone:
        description: For V(continue), the peer URLs at whose addresses nothing may answer.
        type: list
        elements: str
        default: []
      quota:
        description: For V(raise_quota), the bytes that the database may take.
        type: int
        default: 0
      timeout:
        description: Seconds that etcd may take to copy or defragment its database.
        type: float
        default: 600
  kubelet_checkpoint:
    description: Restart a kubelet without a checkpoint that it refuses.
    type: dict
  node_address:
    description: Move a node or an etcd host to the address that it has now.
    type: dict
    suboptions:
      stage:
        description: What to do.
        type: str
        choices:
          files: Change the host's files and certificates, restart what reads them, and update its etcd member if that is possible yet.
          member: Update the host's etcd member, and wait until it is healthy.
          cluster: On a control plane, change the stored ClusterConfiguration, and wait for C(nodes).
          network: Restart the containers of kube-proxy and the pod network.
          finish: Wait for the static pods and the kubelet's serving certificate, and delete the record of the move.
        required: true
      moves:
        description: The new address for each former one.
        type: dict
        required: true
      etcd_endpoints:
        description: The client URLs of all etcd members, if this host has one. Without them, etcd's files are left alone.
        type: list
        elements: str
        default: []
      nodes:
        description: The former addresses of each Node.
        type: dict
        default: {}
      cluster_configuration:
        description: The fields of kubeadm's ClusterConfiguration, for the certificates.
        type: dict
        default: {}
      init_configuration:
        description: The fields of kubeadm's InitConfiguration, with the new address.
        type: dict
        default: {}
  repair_files:
    description: Replace a member's damaged manifests, certificates, keys and kubeconfigs.
    type: dict
    suboptions:
      state:
        description:
          - V(offered) reads on a peer what a damaged host needs. The result is secret, so the task needs C(no_log).
          - V(written) replaces the damaged files, and starts the components that are down.
          - V(restarted) restarts the components that still run with the old files, if the cluster can spare them. Run it on one host at a time.
        type: str
        choices: [offered, written, restarted]
        required: true
      work:
        description: What the diagnosis wants of this host.
        type: dict
        required: true
      offers:
        description: C(offer) of each peer.
        type: list
        elements: str
        default: []
      documents:
        description: The API server's files according to the inventory, as a JSON list of paths and contents in base64.
        type: str
      cluster_configuration:
        description: Fields of kubeadm's ClusterConfiguration (v1beta4).
        type: dict
        default: {}
      init_configuration:
        description: Fields of kubeadm's InitConfiguration (v1beta4) for this node, C(nodeRegistration) and C(localAPIEndpoint). C(skipPhases) does not count.
        type: dict
        default: {}
      kubelet_configuration:
        description: Fields of the KubeletConfiguration that all nodes of the cluster share.
        type: dict
        default: {}
      kube_proxy_configuration:
        description: Fields of the KubeProxyConfiguration.
        type: dict
        default: {}
      patches:
        description: The patches of this node, whether they are there yet or not.
        type: list
        elements: dict
        default: []
        suboptions:
          path:
            description: The path of the file; its name says what it patches.
            type: str
            required: true
          content:
            description: What is in it.
            type: str
            required: true
      control_plane:
        description: Whether the node is a control plane.
        type: bool
        default: false
      etcd_only:
        description: Whether the host is a dedicated etcd host, which has the kubelet's files and etcd's manifest.
        type: bool
        default: false
  repair_lock:
    description: Lock out other runs during a repair, with or without an API server.
    type: dict
    suboptions:
      state:
        description: Whether to take or to release the lock.
        type: str
        choices: [held, free]
        default: held
      run:
        description: The name of the run.
        type: str
        required: true
      dead:
        description: The runs whose locks are taken over.
        type: list
        elements: str
        default: []
      lease:
        description: Whether to try the same with the Lease of C(_procedure_lease), through this host's API server.
        type: bool
        default: false
"""

EXAMPLES = r"""
# See playbooks/tasks/repair/address_cluster.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.steps import etcd_repair, kubelet_checkpoint, node_address, repair_files, repair_lock


def main() -> None:
    """Entry point."""
    run_step(
        SilentModule,
        etcd_repair=etcd_repair.STEP,
        kubelet_checkpoint=kubelet_checkpoint.STEP,
        node_address=node_address.STEP,
        repair_files=repair_files.STEP,
        repair_lock=repair_lock.STEP,
    )


if __name__ == "__main__":
    main()
