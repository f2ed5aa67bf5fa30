#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test what a host reaches."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _network_probe
short_description: Internal. Test what a host reaches
author: Quorum contributors (@quorum)
description: Changes nothing. A task names one step.
options:
  balancer_probe:
    description: Test which backends answer through a load balancer.
    type: dict
    suboptions:
      name:
        description: The load balancer's name.
        type: str
        required: true
      addresses:
        description: >-
          Its addresses. Empty asks the resolver for those of C(name). A backend where that name leads to a backend, as it does in the C(/etc/hosts) of a
          control plane, does not try, and leaves it to others.
        type: list
        elements: str
        default: []
      port:
        description: Its port.
        type: int
        default: 6443
      backends:
        description: Those that must answer.
        type: list
        elements: dict
        required: true
        suboptions:
          name:
            description: The name with which it answers, or the node's name.
            type: str
            required: true
          address:
            description: Its IP address, which an API server's certificate is for.
            type: str
            required: true
      host:
        description: Which of C(backends) this host is, by name. Empty for none.
        type: str
        default: ""
      ca_certificate:
        description: The CA of an existing cluster, PEM.
        type: str
        default: ""
      wait:
        description: Seconds to go on while a backend does not answer.
        type: float
        default: 180
      timeout:
        description: Seconds after which a connection is lost.
        type: float
        default: 2
  dead_machine:
    description: Verify that a machine is down.
    type: dict
    suboptions:
      name:
        description: The name of the machine, for the message.
        type: str
        required: true
      addresses:
        description: Its addresses. Without any, nothing is probed.
        type: list
        elements: str
        required: true
      ports:
        description: The ports to try. Those of SSH, the kubelet, the API server and etcd, when not given.
        type: list
        elements: int
      timeout:
        description: Seconds to wait for an answer.
        type: float
        default: 3
      advice:
        description: What the message tells the user to do if the machine answers. By default, how to remove it.
        type: str
  vrrp_probe:
    description: Test whether VRRP packets pass between hosts.
    type: dict
    suboptions:
      state:
        description:
          - V(echo) starts a process that answers the peers. It ends when all of them have had an answer, or after two minutes.
          - V(probe) sends to the peers, and returns those that do not answer.
        type: str
        choices: [echo, probe]
        required: true
      address:
        description: The address of this host that keepalived sends from.
        type: str
        required: true
      peers:
        description: The addresses of the other hosts, by their names.
        type: dict
        required: true
      timeout:
        description: Seconds to wait for the answers.
        type: float
        default: 3
"""

EXAMPLES = r"""
# See playbooks/tasks/nodes/network_test.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.steps import balancer_probe, vrrp_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.steps import dead_machine


def main() -> None:
    """Entry point."""
    run_step(
        AnsibleModule,
        balancer_probe=balancer_probe.STEP,
        dead_machine=dead_machine.STEP,
        vrrp_probe=vrrp_probe.STEP,
    )


if __name__ == "__main__":
    main()
