# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the virtual IP to another proxy, as a visit and a shutdown do."""

from __future__ import annotations

import ipaddress
import os
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_addresses

# What systemd runs when HAProxy stops, of the role haproxy: it asks for the move, waits for it, and keeps the address meanwhile.
LEAVES = "/usr/local/libexec/quorum-kubeadm/proxy-leaves"
# What it runs before that on a host with forwarded ports: it holds their new connections back, and waits for the open ones.
FORWARDER_LEAVES = "/usr/local/libexec/quorum-kubeadm/forwarder-leaves"


def addresses(run: Runner) -> set[str]:
    """Return those of this host, but for the second one on the loopback by which it answers until the move is done."""
    interfaces = parse_addresses(run(["ip", "-json", "address", "show", "scope", "global"]).stdout)
    return {one["address"] for interface in interfaces for one in interface["addresses"]}


def reset_connections(address: str, run: Runner) -> None:
    """End the connections of an address that has just left. A watch, such as kube-proxy's, would otherwise get no events until its next keepalive."""
    own = f"[{address}]" if ":" in address else address
    # The kernel sends a reset only from an address that it has. Clients on this host come last, or they would connect to this host again.
    run(["ip", "address", "add", address, "dev", "lo", "scope", "host", "valid_lft", "2", "preferred_lft", "2"])
    run(["ss", "--kill", "--tcp", "--numeric", f"src {own} and not dst {own}"])
    run(["ip", "address", "flush", "dev", "lo", "to", address])
    run(["ss", "--kill", "--tcp", "--numeric", f"src {own}"])


def hand_over(address: str, state_file: str, before: set[str], run: Callable[..., Result]) -> None:
    """`before` are this host's addresses. Stop keepalived or HAProxy afterwards, or the address may come back."""
    if os.path.exists(FORWARDER_LEAVES):
        run([FORWARDER_LEAVES], extra_environment={"SERVICE_RESULT": "success"})
    run([LEAVES, state_file, address], extra_environment={"SERVICE_RESULT": "success"})
    # The virtual IP of the other family moves with it.
    moved = before - addresses(run)
    if str(ipaddress.ip_address(address)) not in moved:
        raise Refused(f"no other host takes {address}: see `journalctl -u keepalived` on the other proxies")
    for one in sorted(moved):
        reset_connections(one, run)
