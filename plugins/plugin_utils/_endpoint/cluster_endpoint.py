# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of endpoint a cluster can have: one row each, and the only place that knows them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Callable, Literal, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address

Need = Literal["required", "optional", "unused"]
Mover = Literal["keepalived", ""]
# The top-level domain is reserved for private use, so public DNS never has this name.
DEFAULT_NAME = "api.kubeadm.internal"


class Groups(NamedTuple):
    """The hosts of the inventory, by what they are to be."""

    control_planes: Sequence[str]
    workers: Sequence[str]
    proxies: Sequence[str]


class View(NamedTuple):
    """What one host has to choose from when it resolves the endpoint's name."""

    endpoint: str
    """The address the user gave the endpoint; empty: DNS knows it."""
    own: str
    primary: str
    serves: bool
    """Whether the host has an API server of this cluster, or makes the first one."""
    control_plane: bool


@dataclass(frozen=True, kw_only=True)
class EndpointType:
    """What sets one kind of endpoint apart from the others: each names what is not as usual."""

    meaning: str
    port: int
    """Where the endpoint listens when `cluster_endpoint_port` is not set."""
    address: Need
    """Whether the user says the address the endpoint has."""
    floating: bool = False
    """Whether that address is ours and floats: one of the proxies has it at a time."""
    mover: Mover = ""
    """Who moves it between them; empty: nobody, it does not float."""
    balanced: bool = False
    """Whether a load balancer that is not ours stands before the API servers, to be tested before it is needed."""
    needs_hairpin: bool = False
    """Whether a control plane, too, comes to itself through that load balancer."""
    check_interval: int = 0
    """Milliseconds between two checks of an API server by each of our HAProxies, of which there may be one on every node; 0: there is none."""
    proxy_address: str = ""
    """The address on which our HAProxy takes connections; `*`: all of the host's."""
    from_outside: bool = True
    """Whether the endpoint means the same beyond the nodes; else a kubeconfig that leaves them names an API server."""
    named: bool = True
    """Whether the cluster has a controlPlaneEndpoint; else clients know the address of its one API server, and no other can join."""
    proxies: Callable[[Groups], Sequence[str]] = lambda groups: ()
    """The hosts on which our HAProxy serves the endpoint; none: somebody else serves it."""
    resolves_to: Callable[[View], str]
    """The address of the endpoint's name on one host; empty: we do not touch the name."""


def split_endpoint(endpoint: str | None) -> tuple[str, int] | None:
    """The host and port of a controlPlaneEndpoint, in which kubeadm takes the API servers' port for a missing one; None for no endpoint."""
    if not endpoint:
        return None
    host, _colon, port = endpoint.rpartition(":")
    if as_address(endpoint) is not None or not port.isdigit():
        host, port = endpoint, str(ports.API_SERVER)
    host = host.strip("[]")
    return str(as_address(host) or host.lower()), int(port)


def _nodes(groups: Groups) -> Sequence[str]:
    return [*groups.control_planes, *groups.workers]


def _behind_the_balancer(view: View) -> str:
    """A load balancer may be unable to bring a backend's packets back to it, so no control plane depends on it.

    One that is still to join goes to the first, since it has no API server of its own (kubeadm#2271).
    """
    if not view.control_plane:
        return view.endpoint
    return view.own if view.serves else view.primary


ENDPOINT_TYPES: dict[str, EndpointType] = {
    "vip": EndpointType(
        meaning="a virtual IP moved by keepalived, with HAProxy behind it",
        port=ports.ENDPOINT,
        address="required",
        floating=True,
        mover="keepalived",
        check_interval=100,
        proxy_address="*",
        proxies=lambda groups: groups.proxies or groups.control_planes,
        resolves_to=lambda view: view.endpoint,
    ),
    "load_balancer": EndpointType(
        meaning="a cloud provider's load balancer",
        port=ports.API_SERVER,
        address="optional",
        balanced=True,
        resolves_to=_behind_the_balancer,
    ),
    "node_local": EndpointType(
        meaning="HAProxy on every node, for that node only",
        port=ports.ENDPOINT,
        address="unused",
        check_interval=1000,
        proxy_address="127.0.0.1",
        from_outside=False,
        proxies=_nodes,
        resolves_to=lambda view: "127.0.0.1",
    ),
    "external": EndpointType(
        meaning="a name and a load balancer that someone else operates",
        port=ports.API_SERVER,
        address="unused",
        balanced=True,
        needs_hairpin=True,
        resolves_to=lambda view: "",
    ),
    "none": EndpointType(
        meaning="no endpoint, for an existing cluster with one control plane",
        port=ports.API_SERVER,
        address="unused",
        named=False,
        resolves_to=lambda view: "",
    ),
}
