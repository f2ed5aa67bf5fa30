# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether VRRP packets pass between hosts.

The packets have the router ID 0, so a running keepalived discards them.
A stateful firewall can treat a peer's packets as replies to its own host's, and then accepts them without a rule.
"""

from __future__ import annotations

import ipaddress

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp_probe import echo_in_background, open_socket, unanswered

# Seconds within which the peers have run their next task.
ECHO_SECONDS = 120
ADVICE = "allow it in both directions between the proxies, or each of them takes the virtual IP; cluster_endpoint_type: node_local needs no VRRP"


def main(module: AnsibleModule) -> None:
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


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["echo", "probe"], "required": True},
        "address": {"type": "str", "required": True},
        "peers": {"type": "dict", "required": True},
        "timeout": {"type": "float", "default": 3},
    },
    supports_check_mode=True,
)
