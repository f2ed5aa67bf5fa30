# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise the control plane endpoint: none, somebody else's, or one of the collection's types with its settings."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterable, Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import haproxy_places, virtual_addresses
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import own_addresses
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import hosts_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import HAPROXY, HAPROXY_CERTIFICATES, HEALTH_REPORTER, HOSTS, KEEPALIVED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES, split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_checks import check_failover
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import router_id
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts, RefusedAdoption

# What the role haproxy adds to the timeout of its first check where a health reporter answers it, in milliseconds.
REPORTER_WAIT = 100
# In seconds. The inventory gets the first one that the timings keep.
BUDGETS = (1.0, 1.5, 2.0, 3.0, 5.0, 10.0, 30.0, 60.0, 600.0)
# Programs that serve an endpoint, by a part of the name of their image.
SERVERS = {"kube-vip": "kube-vip", "keepalived": "keepalived", "haproxy": "HAProxy", "nginx": "nginx"}


def _value(pattern: str, text: str) -> str | None:
    found = re.search(pattern, text, re.MULTILINE)
    return found[1] if found else None


def _number(pattern: str, text: str) -> int | None:
    found = _value(pattern, text)
    return None if found is None else int(found)


def _section(configuration: str, heading: str) -> str:
    return _value(rf"^{heading}\n((?:[ .].*\n)+)", configuration) or ""


def _addresses(host: str, facts: Facts) -> list[str]:
    """All that a host has; of one that did not answer, its node's."""
    if host in facts.found:
        return [one["address"] for interface in facts.found[host]["interfaces"] for one in interface["addresses"]]
    own = {host, facts.connections[host].get("ansible_host")}
    return [address for node in facts.cluster["nodes"] if not own.isdisjoint([node["name"], *node["addresses"]]) for address in node["addresses"]]


def _at(addresses: Iterable[str], hosts: Sequence[str], facts: Facts) -> dict[str, str | None]:
    """The host that has each address."""
    return {address: next((host for host in hosts if address in _addresses(host, facts)), None) for address in addresses}


def _keep_order(facts: Facts, description: Description) -> None:
    """The collection's files list the control planes in the inventory's order, so another order would rewrite them."""
    control_planes = description.groups["control_planes"]
    backends = re.findall(r"server \S+ (\S+):\d+", _section(facts.first_own_text(facts.files, HAPROXY), "backend api_servers"))
    # A control plane may have no line for itself.
    lines = max((hosts_file.owned(facts.text(host, HOSTS), "nodes") for host in description.nodes), key=len)
    written = [host for host in _at(backends or [line.split()[0] for line in lines], control_planes, facts).values() if host]
    description.groups["control_planes"] = list(dict.fromkeys([*written, *control_planes]))


def _proxies(routers: Sequence[str], facts: Facts) -> list[str]:
    """The hosts that run keepalived, by falling priority. Each lists its peers in that order."""
    configurations = {host: facts.own_text(host, KEEPALIVED) for host in routers}
    first = max(routers, key=lambda host: _number(r"^ +priority (\d+)", configurations[host]) or 0)
    peers = _at(re.findall(r"^ +(\S+) min_ttl", configurations[first], re.MULTILINE), list(facts.connections), facts)
    missing = [address for address, host in peers.items() if host is None]
    if missing:
        raise RefusedAdoption(
            Problem(
                listed(missing),
                f"{verb(missing, 'is a proxy', 'are proxies')} beside {first}, and not among the hosts of this run",
                "name every proxy after -i too",
            )
        )
    return [first, *filter(None, peers.values())]


def _keepalived(facts: Facts, description: Description, routers: Sequence[str]) -> None:
    proxies = _proxies(routers, facts)
    description.groups["proxies"] = [] if proxies == description.groups["control_planes"] else proxies
    text = facts.own_text(proxies[0], KEEPALIVED)
    address, identity = as_address(next(iter(virtual_addresses(text)), "")), _number(r"virtual_router_id (\d+)", text)
    interval = _value(r"advert_int ([0-9.]+)", text)
    description.set(
        endpoint_address=str(address) if address else None,
        endpoint_second_address=next((one for one in virtual_addresses(text)[1:] if one not in own_addresses(text)), None),
        vrrp_router_id=None if address and identity == router_id(int(address)) else identity,
        vrrp_advert_interval=round(1000 * float(interval)) if interval else None,
    )
    situation = description.situation(facts)
    for host in routers:
        interface, carrier = _value(r"^ +interface (\S+)", facts.own_text(host, KEEPALIVED)), situation.carrier(situation.hosts[host])
        description.set(host, vrrp_interface=None if carrier and carrier[0] == interface else interface)


def _haproxy(facts: Facts, description: Description, proxies: Sequence[str]) -> None:
    text = facts.own_text(proxies[0], HAPROXY)
    ready, usable = _section(text, "backend api_servers"), _section(text, "backend usable_api_servers")
    interval, dead_interval = (_number(r" inter (\d+)ms", tier) for tier in (ready, usable))
    timeout = _number(r"timeout check (\d+)ms", ready)
    # The role quotes both as a shell does.
    login = shlex.split(_value(r"^ +user (.+ insecure-password .+)$", text) or "")
    description.set(
        statistics_user=login[0] if login else None,
        statistics_password=login[-1] if login else None,
        proxy_maxconn=_number(r"^ +maxconn (\d+)", text),
        proxy_connect_timeout=_number(r"timeout connect (\d+)ms", text),
        proxy_check_interval=None if interval == ENDPOINT_TYPES[description.get("endpoint_type")].check_interval else interval,
        proxy_check_timeout=timeout - REPORTER_WAIT if timeout and "check port" in ready else timeout,
        proxy_dead_timeout=_number(r"timeout check (\d+)ms", usable),
        proxy_dead_fall=_number(r" fall (\d+)", usable),
    )
    description.set(**{name: facts.text(proxies[0], path) for name, path in HAPROXY_CERTIFICATES.items() if path in text})
    situation = description.situation(facts)
    description.set(proxy_dead_interval=None if dead_interval == situation.proxy_timings["dead_interval"] else dead_interval)
    for host in filter(situation.hosts.__contains__, proxies):
        address = _value(r"bind (\S+):\d+", _section(facts.own_text(host, HAPROXY), "frontend statistics"))
        description.set(host, statistics_address=None if address == str(situation.hosts[host].address) else address)
    description.set(failover_budget=next((one for one in BUDGETS if not any(check_failover(description.situation(facts, failover_budget=one)))), None))


def _own_line(host: str, facts: Facts) -> str | None:
    """The address that the collection has given the endpoint's name in /etc/hosts."""
    return next((line.split()[0] for line in hosts_file.owned(facts.text(host, HOSTS), "endpoint")), None)


def _balancer_address(name: str, facts: Facts, description: Description) -> str | None:
    """Workers have it in /etc/hosts. Without any, it follows the name in the certificates."""
    workers = [host for host in description.groups["workers"] if host in facts.files]
    if workers:
        return _own_line(workers[0], facts)
    names = (facts.configuration.get("apiServer") or {}).get("certSANs") or []
    return next((text for text in names[1:2] if names[0] == name and as_address(text)), None)


def _servers(host: str, name: str, port: int, facts: Facts) -> Iterator[str]:
    """What somebody else runs on a host to serve the endpoint."""
    pods = [text for file, text in facts.directory(host, f"/{MANIFESTS}").items() if os.path.splitext(file)[0] not in STATIC_PODS]
    images = [image for text in pods for image in re.findall(r"""image["']?: *(\S+)""", text)]
    static = [program for part, program in SERVERS.items() if any(part in image for image in images)]
    yield from (f"{program} (static pod)" for program in static)
    meant = {name, *hosts_file.addresses(facts.text(host, HOSTS), name)}
    listening = [one["process"] for one in facts.found[host]["listening"] if one["port"] == port]
    services = [program for process, program in SERVERS.items() if process in listening]
    virtual = virtual_addresses(facts.text(host, KEEPALIVED))
    # Where only DNS knows the address, a keepalived beside the proxy is taken to move it.
    moves = virtual and (services or not meant.isdisjoint(virtual))
    yield from (f"{program} (service)" for program in [*(["keepalived"] if moves else []), *services] if program not in static)


def _note_owner(name: str, port: int, facts: Facts, description: Description) -> None:
    servers = {host: listed(_servers(host, name, port, facts)) for host in description.nodes if host in facts.files}
    for host, text in servers.items():
        if text:
            description.note("stays", "endpoint", text, host)
    own = [node["name"] for node in facts.cluster["nodes"] if name in (node["name"], *node["addresses"])]
    balances = any(program in text for text in servers.values() for program in ("HAProxy", "nginx"))
    if own or (any(servers.values()) and not balances):
        description.set(balancer_test="skip")
    if own:
        description.note("stays", "endpoint", f"{name} is the control plane {own[0]} itself, so the endpoint fails with that machine")
    elif not any(servers.values()):
        description.note("stays", "endpoint", f"the load balancer or DNS record behind {name}")


def describe(facts: Facts, description: Description) -> None:
    """Describe the endpoint, and put the hosts into the order that its files have."""
    _keep_order(facts, description)
    stored = facts.cluster["endpoint"] or ""
    parts = split_endpoint(stored)
    if parts is None:
        description.set(endpoint_type="none")
        description.note("described", "endpoint", "none: every client connects to the only control plane")
        return
    name, port = parts
    routers, proxies = ([host for host in facts.files if facts.own_text(host, path)] for path in (KEEPALIVED, HAPROXY))
    proxies = [host for host in proxies if port in haproxy_places(_section(facts.own_text(host, HAPROXY), "frontend api"))[0]]
    control_planes = description.groups["control_planes"]
    # Only for a load balancer does a health reporter listen at all addresses.
    for_balancer = bool(re.search(r"/api-health (0\.0\.0\.0|::) ", facts.first_own_text(control_planes, HEALTH_REPORTER) or ""))
    if proxies:
        kind = "vip" if routers else "node_local"
    elif any(_own_line(host, facts) in _addresses(host, facts) for host in control_planes):
        kind = "load_balancer"
    elif not for_balancer and facts.first_own_text(control_planes, HEALTH_REPORTER) and not any(facts.text(host, HAPROXY) for host in facts.files):
        raise RefusedAdoption(Problem(stored, "is served by proxies on hosts of their own, which no node knows", "name every proxy after -i too"))
    else:
        kind = "external"
    description.set(endpoint_type=kind, endpoint_name=name, endpoint_port=None if port == ENDPOINT_TYPES[kind].port else port)
    description.note("described", "endpoint", f"{stored}, of type {kind}")
    if kind == "vip":
        _keepalived(facts, description, routers)
    if kind == "load_balancer":
        description.set(endpoint_address=_balancer_address(name, facts, description))
    if proxies:
        _haproxy(facts, description, proxies)
    else:
        _note_owner(name, port, facts, description)
