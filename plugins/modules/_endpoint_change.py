#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a host to another control plane endpoint."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _endpoint_change
short_description: Internal. Move a host to another control plane endpoint
author: Quorum contributors (@quorum)
description: Changed files are copied to C(/var/lib/quorum.kubeadm/backups). A task names one step.
options:
  api_server_certificate:
    description: Change the names in an API server's certificate without a restart.
    type: dict
    suboptions:
      cluster_configuration:
        description: Fields of kubeadm's ClusterConfiguration (v1beta4). C(apiServer) is ignored.
        type: dict
        required: true
      init_configuration:
        description: Fields of kubeadm's InitConfiguration (v1beta4) for this node.
        type: dict
        required: true
      present:
        description: Names and addresses that the certificate must have.
        type: list
        elements: str
        default: []
      absent:
        description: Names and addresses to remove.
        type: list
        elements: str
        default: []
  api_server_flags:
    description: Set flags in an API server's manifest, and measure its restart.
    type: dict
    suboptions:
      flags:
        description: The value of each flag, by its name without dashes. An empty value removes the flag.
        type: dict
        required: true
  endpoint_kubeconfigs:
    description: Point a node's kubeconfigs at the control plane endpoint.
    type: dict
    suboptions:
      server:
        description: The URL of the endpoint.
        type: str
        required: true
      old_peers:
        description: Where the old endpoint listens, each as C(address:port). A kubelet that is still connected to one of them is restarted.
        type: list
        elements: str
        default: []
  old_endpoint:
    description: Track the old control plane endpoint on a host while it is replaced.
    type: dict
    suboptions:
      state:
        description:
          - V(recorded) writes C(record), and copies C(/etc/hosts) to C(/var/lib/quorum.kubeadm/backups).
          - V(unused) waits until neither the kubelet nor a pod on the host network is connected to one of C(peers), and fails if one stays.
          - V(disconnected) resets the connections that the host has accepted at C(peers), if C(ss) and the kernel can.
          - V(absent) takes the record's virtual addresses off the interfaces, and removes the record.
        type: str
        choices: [recorded, unused, disconnected, absent]
        required: true
      record:
        description: The keys C(since), C(servers), C(addresses) and C(virtual), as the plan has them.
        type: dict
        default: {}
      peers:
        description: Where the old endpoint listens, each as C(address:port).
        type: list
        elements: str
        default: []
      timeout:
        description: Seconds to wait with C(state=unused).
        type: float
        default: 30
  old_proxy:
    description: Stop a HAProxy or keepalived that serves the old control plane endpoint.
    type: dict
    suboptions:
      name:
        description: The daemon.
        type: str
        choices: [haproxy, keepalived, quorum-api-health, quorum-forwarder]
        required: true
      manifest:
        description: The manifest of its static pod; empty for the service.
        type: str
        default: ""
      keep_addresses:
        description: Virtual addresses of keepalived that stay on the interface if this host has them, until it reboots.
        type: list
        elements: str
        default: []
"""

EXAMPLES = r"""
# See playbooks/tasks/change_endpoint/retire.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.steps import (
    api_server_certificate,
    api_server_flags,
    endpoint_kubeconfigs,
    old_endpoint,
    old_proxy,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule


def main() -> None:
    """Entry point."""
    run_step(
        SilentModule,
        api_server_certificate=api_server_certificate.STEP,
        api_server_flags=api_server_flags.STEP,
        endpoint_kubeconfigs=endpoint_kubeconfigs.STEP,
        old_endpoint=old_endpoint.STEP,
        old_proxy=old_proxy.STEP,
    )


if __name__ == "__main__":
    main()
