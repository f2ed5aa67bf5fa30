# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a plan that is about the endpoint: the load balancer's test, the proxies and the measuring clients."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import View
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import priorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.old_endpoint import kept_binds
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.balancer import runs_reporter
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Balancer, Endpoint, HostsEntry, Proxy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _endpoint(situation: Situation) -> Endpoint:
    kind, inputs = situation.endpoint_type, situation.inputs
    endpoint = Endpoint(port=situation.endpoint_port, host_port=situation.endpoint_host_port, balanced=kind.balanced, floating=kind.floating, mover=kind.mover)
    if inputs.balancer_has_reporters:
        endpoint["balancer"] = {"host": inputs.endpoint_address or situation.endpoint_host, "port": situation.endpoint_port, "wait": inputs.balancer_wait}
        if inputs.balancer_check == "auto":
            endpoint["balancer"]["observed"] = True
    return endpoint


def balancer_watch(host: Host, serving: Host, situation: Situation) -> dict[str, Any]:
    """How a control plane is seen to leave the load balancer. A worker sees more of that than another control plane, which is a backend itself."""
    ready = {node["name"] for node in situation.request.cluster["nodes"] if node["ready"]} if situation.request.cluster else set()
    watcher = next((other for other in situation.nodes if other.found and not other.control_plane and other.name in ready), serving)
    return {
        **_endpoint(situation)["balancer"],
        "addresses": [str(address) for address in situation.balancer_addresses],
        "address": str(host.address),
        "watcher": watcher.host,
        "watcher_address": str(watcher.address) if watcher.control_plane else "",
    }


def _balancer(situation: Situation) -> Balancer:
    course = situation.course
    # What an interrupted `init` left behind listens where the test would.
    restored = situation.request.restoration
    ready = not course.initialise or (all(host.state == "clean" for host in situation.control_planes) and not (restored and restored.replaced))
    # A killed restore has stopped the owner's static pods, which may be the load balancer.
    if restored and any(host.found["condition"]["leftovers"]["static_pods"] for host in situation.control_planes if host.found):
        ready = False
    # A run that has passed the test and ended before `init` has left health reporters on the listeners' port.
    if course.initialise and situation.inputs.balancer_has_reporters and any(map(runs_reporter, situation.control_planes)):
        ready = False
    # The API server of an interrupted join may answer or not. It would count as a stranger, and end the run that resets it.
    rejoining = any(course.steps[host.host] == "rejoin" for host in situation.control_planes)
    backends = [host for host in situation.control_planes if course.initialise or (host.found and host.found["api_ready"])]
    return Balancer(
        test=situation.inputs.balancer_test if situation.endpoint_type.balanced and ready and not rejoining else "skip",
        listen=course.initialise,
        needs_hairpin=situation.endpoint_type.needs_hairpin,
        subject=f"{'cluster_endpoint_address' if situation.inputs.endpoint_address else 'cluster_endpoint_name'} and cluster_endpoint_port",
        addresses=[str(address) for address in situation.balancer_addresses],
        backends=[HostsEntry(name=host.name, address=str(host.address)) for host in backends],
    )


def _proxies(situation: Situation) -> dict[str, Proxy]:
    carriers = {proxy.host: situation.carrier(proxy) for proxy in situation.proxies}
    # A proxy that this run does not reach is still a peer of the others.
    addresses = {proxy.host: str(carrier[1] if carrier else proxy.address) for proxy in situation.proxies for carrier in [carriers[proxy.host]]}
    ranked = zip(situation.proxies, priorities(len(situation.proxies)))
    proxies: dict[str, Proxy] = {}
    for position, (proxy, priority) in enumerate(ranked):
        carrier = carriers[proxy.host]
        proxies[proxy.host] = Proxy(
            address=addresses[proxy.host],
            listen_address=_listen_address(situation),
            further_binds=kept_binds(proxy, situation, _listen_address(situation)),
            interface=carrier[0] if carrier else "",
            peers=[address for host, address in addresses.items() if host != proxy.host] if situation.endpoint_type.floating else [],
            priority=priority,
            owns_first=position == 0,
            statistics_address=(proxy.inputs.statistics_address or str(proxy.address)) if situation.inputs.statistics_password else "",
            etcd_address=str(proxy.address) if situation.proxies_have_etcd else "",
            bundle_path=situation.bundle_path(situation.version_of(proxy), proxy),
        )
    return proxies


def _clients(situation: Situation) -> dict[str, str]:
    """The two hosts that measure what a procedure costs, with the address or name at which each asks the endpoint.

    Those of the run first; among them those on which least is done that an endpoint depends on, and as far apart in the inventory as can be, so that they
    are not worked on at the same time.
    """
    view = View(situation.inputs.endpoint_address, "", "", True, False)
    address = situation.endpoint_type.resolves_to(view) or situation.endpoint_host
    places = ((False, False), (False, True), (True, False), (True, True))
    kinds = [
        [
            host.host
            for host in situation.nodes
            if host.in_run is in_run and host.found and host.control_plane is control_plane and situation.is_proxy(host) is proxy
        ]
        for in_run in (True, False)
        for control_plane, proxy in places
        # Behind such a load balancer, a control plane's own name of the endpoint leads to itself.
        if not (control_plane and situation.endpoint_type.balanced and not situation.endpoint_type.needs_hairpin)
    ]
    ranked = [host for kind in kinds for host in ([kind[0], kind[-1], *kind[1:-1]] if len(kind) > 1 else kind)]
    together = {host.host for host in situation.nodes if host.in_run and not host.control_plane}
    if situation.request.procedure.drains and situation.inputs.workers_at_once != 1 and together.issuperset(ranked[:2]):
        # Two workers may reboot in one wave, and nobody would watch the Services then.
        ranked[1:] = sorted(ranked[1:], key=lambda host: host in together)
    return dict.fromkeys(ranked[:2], address)


def _listen_address(situation: Situation) -> str:
    """HAProxy's `*` means IPv4 alone; `::` takes both."""
    return "::" if 6 in situation.virtual_ips else situation.endpoint_type.proxy_address
