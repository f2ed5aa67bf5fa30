# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs that describe the control plane endpoint, HAProxy and keepalived."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import DEFAULT_NAME, ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding import forwarded_ports as port_items
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import MOVED, option
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import (
    _advert,
    _answer_time,
    _budget,
    _certificate_and_key,
    _check_interval,
    _connections,
    _endpoint_address,
    _endpoint_name,
    _host_address,
    _one_line,
    _port,
    _positive,
    _router_id,
    _word,
)


def _endpoint_host(value: str) -> Iterator[Fault]:
    """Whether an address will do depends on the cluster: see check_endpoint."""
    return _endpoint_name(value) if as_address(value) is None else _host_address(value)


def _forwarded_addresses(value: list[str]) -> Iterator[Fault]:
    for text in value:
        yield from _host_address(text)
        if "%" in text and as_address(text):
            yield f"{text} names an interface", f"write {text.partition('%')[0]}"
    versions = [address.version for address in map(as_address, value) if address]
    if len(versions) > len(set(versions)):
        yield f"{', '.join(value)} is more than one address of the same IP family", "write one address, or one IPv4 and one IPv6 address"


def _forwarded_connections(value: int) -> Iterator[Fault]:
    """The API's minimum does not apply."""
    return _positive(value) if value < 100 else _connections(value)


@dataclass(frozen=True)
class EndpointInputs:
    """Where clients reach the API servers."""

    endpoint_type: str = option(
        "vip",
        "How the control plane endpoint is provided: " + "; ".join(f"`{name}`, {row.meaning}" for name, row in ENDPOINT_TYPES.items()) + ".",
        choices=tuple(ENDPOINT_TYPES),
    )
    endpoint_name: str = option(
        "",
        "DNS name of the endpoint, written to `/etc/hosts` of every node and into the certificates. On an existing cluster it may be an IP address. "
        f"Not set: the name that the cluster has, and `{DEFAULT_NAME}` for a new one. A new cluster behind a load balancer needs this input or "
        "`cluster_endpoint_address`. Leave it out with `none`.",
        check=_endpoint_host,
        effective=MOVED,
        example="api.example.org",
    )
    endpoint_address: str = option(
        "",
        "IP address of the endpoint. For `vip`, an unused address in the proxies' network. For `load_balancer`, the load balancer's address, or empty if "
        "`cluster_endpoint_name` is its DNS name. Leave it empty for the other types.",
        check=_endpoint_address,
        example="192.0.2.10",
    )
    endpoint_second_address: str = option(
        "",
        "For `vip`, a second virtual IP of the other IP family. It moves together with `cluster_endpoint_address`, which the nodes keep using.",
        check=_endpoint_address,
        effective="by `site`; on an existing cluster, `reconfigure` then adds it to the certificates",
        example="2001:db8::10",
    )
    endpoint_port: int | None = option(
        None,
        "Port of the endpoint. Not set: " + ", ".join(f"{row.port} for `{name}`" for name, row in ENDPOINT_TYPES.items() if row.named) + ".",
        check=_port,
        effective=MOVED,
    )
    balancer_test: str = option(
        "fail",
        "What to do if the load balancer does not reach every control plane: `fail` stops the run before any change, `warn` continues with a warning, "
        "`skip` omits the test.",
        choices=("fail", "warn", "skip"),
    )
    balancer_check: str = option(
        "auto",
        "`auto`: each control plane runs a health reporter (HTTP, port 16445), and leaves the load balancer before maintenance if that is seen to ask it. "
        "`reporter`: it always does. `readyz`: no reporter runs. See `docs/install/load-balancer.md`.",
        choices=("auto", "readyz", "reporter"),
    )
    balancer_wait: int = option(180, "Seconds that the load balancer may take to follow a change of a control plane's health.", check=_positive)
    failover_budget: float = option(
        1.0,
        "Longest acceptable outage of a `vip` endpoint after a single fault, in seconds. Timings that could exceed it are refused; see "
        "`docs/design/vip.md#the-failover-model`.",
        check=_budget,
    )

    @property
    def balancer_has_reporters(self) -> bool:
        return ENDPOINT_TYPES[self.endpoint_type].balanced and self.balancer_check != "readyz"


@dataclass(frozen=True)
class ProxyInputs:
    """The settings of HAProxy and keepalived."""

    statistics_user: str = option("admin", "User name for HAProxy's statistics page.", check=_word)
    statistics_password: str = option(
        "", "Password for HAProxy's statistics page and metrics. Keep it in a vault. Not set: HAProxy serves neither.", check=_one_line
    )
    statistics_certificate: str = option(
        "", "TLS certificate and key (PEM) for HAProxy's statistics page. Keep it in a vault. Not set: plain HTTP.", check=_certificate_and_key
    )
    proxy_maxconn: int = option(20000, "Maximum number of concurrent connections to each HAProxy.", check=_connections)
    proxy_check_interval: int | None = option(
        None,
        "Milliseconds between HAProxy's readiness checks of an API server. Not set: "
        + ", ".join(f"{row.check_interval} for `{name}`" for name, row in ENDPOINT_TYPES.items() if row.check_interval)
        + ". HAProxy queries the health reporter on each control plane.",
        check=_check_interval,
    )
    proxy_check_timeout: int = option(
        120, "Timeout of that readiness check, in milliseconds. An API server that misses it gets no new connections until it passes again.", check=_answer_time
    )
    proxy_dead_interval: int | None = option(
        None,
        "Milliseconds between checks whether an API server is still usable. Not set: 1000, or three times `cluster_proxy_check_interval` if you set that "
        "and the result is larger.",
        check=_check_interval,
    )
    proxy_dead_timeout: int = option(250, "Timeout of that check, in milliseconds.", check=_answer_time)
    proxy_dead_fall: int = option(
        2,
        "Number of consecutive failures of that check after which the API server is probed. Its connections are closed only if it has stopped.",
        check=_positive,
    )
    proxy_connect_timeout: int = option(200, "Timeout for connecting to an API server, in milliseconds. HAProxy then tries another one.", check=_answer_time)
    proxy_check_certificate: str = option(
        "",
        "Client certificate and key (PEM) for health checks, if the API servers deny anonymous access to `/readyz`. Keep it in a vault.",
        check=_certificate_and_key,
    )
    vrrp_advert_interval: int = option(
        100, "Milliseconds between VRRP advertisements. A backup router takes over after slightly more than three intervals.", check=_advert
    )
    vrrp_router_id: int | None = option(
        None,
        "VRRP router ID, 1 to 255, unique on the network segment. Not set: the virtual IP as a number, modulo 255, plus 1, so addresses less than 255 apart "
        "get different IDs.",
        check=_router_id,
    )
    forwarded_ports: list[dict[str, Any]] = option(
        [],
        "TCP ports that the proxies of a `vip` endpoint forward to applications. Each has a `port`, and optionally `target_port`, `nodes`, `health_check` "
        "and `proxy_protocol`; see `docs/configuration/forwarded-ports.md`.",
        spelling=port_items.spelled,
        check=port_items.faults,
        convert=port_items.completed,
        example="[{port: 80, target_port: 30080}]",
    )
    forwarded_addresses: list[str] = option(
        [],
        "Unused addresses in the proxies' network for these ports, at most one of each IP family. Not set: the endpoint's virtual IPs.",
        check=_forwarded_addresses,
        convert=lambda value: [str(as_address(text)) for text in value],
        example="[192.0.2.20]",
    )
    forwarded_max_connections: int = option(10000, "Maximum number of concurrent connections to all forwarded ports together.", check=_forwarded_connections)
