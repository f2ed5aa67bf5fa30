# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A keepalived and HAProxy that someone else runs on the nodes, as the drill needs to know them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _hosts(situation: Situation) -> list[Host]:
    """The nodes on which HAProxy listens on the endpoint's port."""
    wanted = ("haproxy", situation.endpoint_port)
    return [host for host in situation.nodes if host.found and wanted in [(one["process"], one["port"]) for one in host.found["listening"]]]


def _virtual_ip(situation: Situation) -> Address | None:
    """The endpoint's address, if one of those nodes has it beside its own."""
    resolved = [host.found["resolved"] for host in situation.nodes if host.found]
    meant = {as_address(text) for text in (situation.endpoint_host, *(address for one in resolved if one for address in one["addresses"]))}
    return next((address for host in _hosts(situation) for _name, address, _network in host.networks() if address in meant and address != host.address), None)


def check_proxies(situation: Situation) -> Iterator[Problem]:
    if situation.proxies or _virtual_ip(situation) or "cluster_endpoint_type" in situation.refused_inputs:
        return
    where = f"no node has {situation.endpoint_host} as a virtual IP, with HAProxy on port {situation.endpoint_port}"
    yield Problem(
        "cluster_endpoint_type",
        f"is {situation.inputs.endpoint_type}, and {where if situation.endpoint_type.named else 'there is nothing to fail over to'}",
        "a drill measures keepalived and HAProxy on the cluster's own hosts, which `ansible-playbook quorum.kubeadm.change_endpoint` can set up",
    )


def planned(situation: Situation) -> dict[str, Any]:
    """Their address and hosts in the place of ours; of a proxy, the drill reads only these two keys."""
    vip = None if situation.proxies else _virtual_ip(situation)
    if vip is None:
        return {}
    interfaces = {host.host: [name for name, _address, network in host.networks() if vip in network] for host in _hosts(situation)}
    return {
        "inputs": without_secrets(situation.inputs) | {"endpoint_address": str(vip)},
        "proxies": {host.host: {"address": str(host.address), "interface": [*interfaces[host.host], host.interface][0]} for host in _hosts(situation)},
    }
