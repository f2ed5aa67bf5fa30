#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inject and measure a fault on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_host
short_description: Internal. Inject and measure a fault on a host
author: Quorum contributors (@quorum)
description: The faults and clients run in systemd scopes named C(quorum-drill-*), and end by themselves. A task names one step.
options:
  drill_fault:
    description: Inject a temporary fault on a host.
    type: dict
    suboptions:
      state:
        description: Whether it is broken.
        type: str
        choices: [present, ended, absent]
        default: present
      interface:
        description: The interface that is cut off.
        type: str
        default: eth0
      break_command:
        description: A command that breaks it.
        type: list
        elements: str
        default: []
      mend_command:
        description: The command that reverts C(break_command).
        type: list
        elements: str
        default: []
      lead:
        description: Seconds until it breaks.
        type: float
        default: 1
      hold:
        description: Seconds until it is mended, at most 600.
        type: float
        default: 6
      quiet:
        description: Seconds for which it waits on after it is mended, so that what then happens is not disturbed by what comes next, at most 60.
        type: float
        default: 0
      returns_first:
        description: Whether to return before it breaks, since the connection to this host breaks with it.
        type: bool
        default: false
      early:
        description: With C(state=ended), whether a fault that was injected for longer is reverted once it has lasted C(hold) seconds.
        type: bool
        default: false
      directory:
        description: Where its records are kept, on a file system in memory.
        type: path
        default: /run/quorum-drill
      fault:
        description: What is broken; C(docs/operations/drill.md) describes each.
        type: str
        choices: [haproxy_killed, haproxy_hung, keepalived_killed, api_server_killed, api_server_hung, etcd_leader_killed, etcd_leader_frozen,
          active_router_powered_off, active_router_frozen, active_router_cut_off, cable_pulled, vrrp_blocked, active_router_rebooted, active_router_drained,
          haproxy_reloaded, keepalived_reloaded, api_server_restarted, etcd_without_quorum, active_router_busy, api_server_slow, api_servers_overloaded,
          etcd_disk_slow, control_plane_starved, leader_powered_off, worker_powered_off, worker_frozen, worker_cut_off, worker_shut_down]
  drill_load:
    description: Put load on the API servers during a drill.
    type: dict
    suboptions:
      api_servers:
        description: The addresses of the API servers, by host.
        type: dict
        default: {}
      lists:
        description: The number of clients that list through the endpoint, at most 50.
        type: int
        default: 2
      direct_lists:
        description: For each client that lists on an API server directly, the host of that server.
        type: list
        elements: str
        default: []
      seconds:
        description: When it ends by itself, at most 3600.
        type: float
        default: 600
      directory:
        description: Where its records are kept while it runs.
        type: path
        default: /run/quorum-drill
      state:
        description: Whether the client runs.
        type: str
        choices: [present, absent]
        default: present
      address:
        description: The endpoint's address, or a name that resolves to it.
        type: str
      port:
        description: The endpoint's port.
        type: int
      server_name:
        description: The endpoint's name, against which certificates are verified.
        type: str
      ca_certificate: &ca_certificate
        description: The cluster's CA certificate, in PEM format.
        type: str
      token:
        description: A token that may manage ConfigMaps in C(namespace), such as the one from C(drill_access).
        type: str
      namespace:
        description: The namespace for the client's ConfigMaps.
        type: str
        default: quorum-drill
      labels:
        description: Further labels for the client's ConfigMaps.
        type: dict
        default: {}
  drill_pod_probe:
    description: Measure the API, DNS and Services from a pod in the background.
    type: dict
    suboptions:
      state:
        description: Whether the client runs. V(settled) waits until everything serves without the lost machine, and does not fail if that takes too long.
        type: str
        choices: [present, settled, absent]
        default: present
      client:
        description: The C(client) that C(drill_pods) returned.
        type: dict
      ca_certificate: *ca_certificate
      token:
        description: The token of C(drill_access).
        type: str
      namespace:
        description: The namespace of that token.
        type: str
        default: quorum-drill
      object:
        description: The option of that name of the probe on this node.
        type: str
        default: probe
      seconds:
        description: When the client, or the wait, ends by itself.
        type: float
        default: 600
  drill_stalls:
    description: Record when keepalived cannot run during a drill.
    type: dict
    suboptions:
      state:
        description: Whether to start the measurement, or to end it and return its records.
        type: str
        choices: [present, absent]
        default: present
      seconds:
        description: The time after which it ends by itself.
        type: float
        default: 600
      directory:
        description: Where it keeps its records.
        type: path
        default: /run/quorum-drill
"""

EXAMPLES = r"""
# See roles/drill/tasks/round.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.steps import drill_fault, drill_load, drill_pod_probe, drill_stalls
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule


def main() -> None:
    """Entry point."""
    run_step(
        SilentModule,
        drill_fault=drill_fault.STEP,
        drill_load=drill_load.STEP,
        drill_pod_probe=drill_pod_probe.STEP,
        drill_stalls=drill_stalls.STEP,
    )


if __name__ == "__main__":
    main()
