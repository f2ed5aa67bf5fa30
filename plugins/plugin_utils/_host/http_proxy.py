# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What nodes ask without the HTTP proxy that they have for images and packages."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import hosts_of, is_excepted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class HttpProxy(TypedDict):
    """What follows from the inputs for an HTTP proxy, whose URLs may be secrets and are not in the plan."""

    given: bool
    exceptions: list[str]
    repositories: list[str]
    """The URLs of the package repositories that the roles add, and of their keys."""
    direct: list[str]
    """Those of them that are asked without the proxy."""


def _networks(hosts: list[Host]) -> Iterator[str]:
    """Yield the networks of hosts, so that a node that joins is nothing new to the others; the address where the network is not known."""
    networks = list(dict.fromkeys(host.network for host in hosts if host.network is not None))
    yield from map(str, networks)
    yield from (str(host.address) for host in hosts if host.address and not any(host.address in network for network in networks))


def exceptions(situation: Situation) -> list[str]:
    """Return what is asked directly, in the form of NO_PROXY.

    containerd runs the plugins of the pod network, which inherit its proxy and have to reach the API server at the address of its Service.
    """
    inputs = situation.inputs
    return list(
        dict.fromkeys(
            [
                *("localhost", "127.0.0.0/8", "::1"),
                *(one for one in (inputs.endpoint_name, inputs.endpoint_address) if one),
                *_networks([*situation.nodes, *situation.proxies]),
                *inputs.pod_subnets,
                *inputs.service_subnets,
                *(".svc", f".{inputs.dns_domain}"),
                *inputs.no_proxy,
            ]
        )
    )


def planned(situation: Situation) -> HttpProxy:
    """Return what the nodes are told besides the proxy itself."""
    inputs = situation.inputs
    given, excepted = bool(inputs.http_proxy or inputs.https_proxy), exceptions(situation)
    keys = [url for url in (inputs.repository_key_url, inputs.containerd_repository_key_url) if url]
    repositories = [inputs.repository_url, inputs.containerd_repository_url, *keys]
    return HttpProxy(
        given=given,
        exceptions=excepted,
        repositories=repositories,
        direct=[url for url in repositories if given and all(is_excepted(host, excepted) for host in hosts_of([url]))],
    )
