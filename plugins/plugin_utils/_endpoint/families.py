# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The IP families of a cluster, and its virtual IP in each."""

from __future__ import annotations

import ipaddress

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs


def families(inputs: ClusterInputs) -> list[int]:
    """4, 6 or both. The first is that of the nodes' addresses."""
    return [ipaddress.ip_network(subnet).version for subnet in inputs.pod_subnets or inputs.service_subnets] or [4]


def virtual_ips(inputs: ClusterInputs) -> dict[int, Address]:
    """By family. The first is the one that VRRP advertises."""
    given = (inputs.endpoint_address, inputs.endpoint_second_address) if ENDPOINT_TYPES[inputs.endpoint_type].floating else ()
    addresses: dict[int, Address] = {}
    for address in filter(None, map(as_address, given)):
        addresses.setdefault(address.version, address)
    return addresses
