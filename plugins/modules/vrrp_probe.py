#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether VRRP packets pass between hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: vrrp_probe
short_description: Test whether VRRP packets pass between hosts
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Sends packets of IP protocol 112 to other hosts, and waits for their echo. Run it with O(state=echo) on all of them first.
  - The packets have the router ID 0, so a running keepalived discards them.
  - A stateful firewall can treat a peer's packets as replies to its own host's, and then accepts them without a rule.
  - Requires C(become), for a raw socket.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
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
- name: Answer the probes of cp2
  quorum.kubeadm.vrrp_probe:
    state: echo
    address: 192.0.2.11
    peers: {cp2: 192.0.2.12}
"""

RETURN = r"""
blocked:
  description: The peers that did not answer, for M(quorum.kubeadm.network_report) - the C(host), the C(target) there, the C(reason) and the C(advice).
  returned: success
  type: list
  elements: dict
  sample: [{host: cp2, target: VRRP (IP protocol 112), reason: no answer, advice: allow it}]
"""

import ipaddress

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp_probe import echo_in_background, open_socket, unanswered

# Seconds within which the peers have run their next task.
ECHO_SECONDS = 120
ADVICE = "allow it in both directions between the proxies, or each of them takes the virtual IP; cluster_endpoint_type: node_local needs no VRRP"


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["echo", "probe"], "required": True},
            "address": {"type": "str", "required": True},
            "peers": {"type": "dict", "required": True},
            "timeout": {"type": "float", "default": 3},
        },
        supports_check_mode=True,
    )
    given, silent = module.params, {}
    try:
        hosts = {str(ipaddress.ip_address(address)): host for host, address in given["peers"].items()}
        with open_socket(given["address"]) as raw:
            if given["state"] == "echo":
                echo_in_background(raw, hosts, ECHO_SECONDS)
            else:
                silent = unanswered(raw, hosts, given["timeout"])
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"VRRP cannot be tested from {given['address']}: {error}")
    blocked = [{"host": hosts[address], "target": "VRRP (IP protocol 112)", "reason": reason, "advice": ADVICE} for address, reason in silent.items()]
    module.exit_json(changed=False, blocked=blocked)


if __name__ == "__main__":
    main()
