# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of ip families."""

from builders.cluster_plan import ADDRESSES, SIX, node

DUAL = {"cluster_pod_subnets": ["10.244.0.0/16", "fd00:10:244::/56"], "cluster_service_subnets": ["10.96.0.0/12", "fd00:10:96::/112"]}
IPV6_FIRST = {name: networks[::-1] for name, networks in DUAL.items()}


def ipv6(host):
    return f"fd00::{ADDRESSES[host].rpartition('.')[2]}"


def with_ipv6(found=None, **newer):
    """`newer` is an address that the kernel lists before a host's own."""
    found = found or {host: node(host) for host in SIX}
    for host, facts in found.items():
        facts["interfaces"][1]["addresses"] += [*([{"address": newer[host], "prefix": 128}] if host in newer else []), {"address": ipv6(host), "prefix": 64}]
        facts["routes"].append({"network": "::/0", "interface": "eth0", "gateway": "fd00::1"})
    return found


def node_ip(made, host):
    return made["nodes"][host]["init_configuration"]["nodeRegistration"]["kubeletExtraArgs"][0]["value"]
