# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe what the collection has set on the machines themselves: kernel, swap, firewall and scheduled snapshots."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import (
    METRICS_NETWORKS,
    MODULES,
    RENEWAL_SETTINGS,
    SNAPSHOT_SERVICE,
    SNAPSHOT_TIMER,
    SYSCTLS,
    UPLOAD_SETTINGS,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.firewall_rules import plan_firewall
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import network_modules
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import INPUTS, Description, Facts, mapping

# What the role node sets by itself: on every node, and with br_netfilter.
FORWARDING, BRIDGED = ("net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding"), ("net.bridge.bridge-nf-call-iptables", "net.bridge.bridge-nf-call-ip6tables")
EVERYWHERE = ("0.0.0.0/0", "::/0")
# A port with its protocol, and the addresses for which it is open.
Rule = tuple[str, list[str]]


def _lines(text: str) -> list[str]:
    return [line for line in text.splitlines() if line.strip() and not line.startswith("#")]


def _own_modules(loaded: Sequence[str], of_network: Sequence[str]) -> list[str]:
    """The value of cluster_kernel_modules that gives a list; the role appends those of the network."""
    candidates = [INPUTS["kernel_modules"].metadata["default"], *(list(loaded[:count]) for count in range(1, len(loaded) + 1))]
    return next((own for own in candidates if list(dict.fromkeys([*own, *of_network])) == list(loaded)), list(loaded))


def _kernel(host: str, of_network: Sequence[str], facts: Facts, description: Description) -> None:
    sysctls = facts.own_text(host, SYSCTLS)
    if not sysctls:
        return
    modules = _own_modules(_lines(facts.own_text(host, MODULES)), of_network)
    implied = (*FORWARDING, *(BRIDGED if "br_netfilter" in modules else ()))
    settings = {name.strip(): value.strip() for line in _lines(sysctls) for name, _equals, value in [line.partition("=")] if name.strip() not in implied}
    description.set(host, kernel_modules=modules, sysctls=settings)


def _nftables(text: str) -> Iterator[Rule]:
    for section in re.findall(r"# cluster_firewall_ports\n((?:[^#\n]*accept;\n)+)", text):
        rules = re.findall(r"(?:saddr \{ (.*?) \} )?(tcp|udp) dport (\S+) accept", section)
        yield f"{rules[0][2]}/{rules[0][1]}", [source for rule in rules for source in rule[0].split(", ") if source]


def _firewalld(text: str) -> Iterator[Rule]:
    for section in re.findall(r"<!-- cluster_firewall_ports -->\n((?: *<rule .*\n)+)", text):
        rules = re.findall(r'address="(.*?)"/><port port="(.*?)" protocol="(.*?)"', section)
        yield f"{rules[0][1]}/{rules[0][2]}", [rule[0] for rule in rules]


def _ufw(text: str, planned: Sequence[str]) -> Iterator[Rule]:
    """Its rules do not say what they are for, so these are the ones that the cluster does not need."""
    sources: dict[str, list[str]] = {}
    for protocol, port, source in re.findall(rf"### tuple ### allow (tcp|udp) ([\d:]+) \S+ any (\S+) in comment={firewall.COMMENT.encode().hex()}", text):
        sources.setdefault(f"{port.replace(':', '-')}/{protocol}", []).append(source)
    yield from (rule for rule in sources.items() if rule[0] not in planned)


def _firewall_ports(host: str, needed: Sequence[firewall.Opening], facts: Facts) -> list[dict[str, Any]]:
    rules = [
        *_nftables(facts.text(host, firewall.RULES)),
        *_firewalld("".join(facts.text(host, path) for path in firewall.POLICIES.values())),
        *_ufw("".join(facts.text(host, path) for path in firewall.UFW_RULES), [f"{one['port']}/{one['protocol']}" for one in needed]),
    ]
    return [{"port": port, **({"from": sources} if sources and sources[0] not in EVERYWHERE else {})} for port, sources in rules]


def _firewall(facts: Facts, description: Description) -> None:
    hosts = [host for host in description.all_hosts if host in facts.files]
    ours = [host for host in hosts if facts.found[host]["firewall"]]
    if ours:
        closes = "policy drop" in facts.text(ours[0], firewall.RULES)
        description.set(firewall=facts.found[ours[0]]["firewall"][0], firewall_default="drop" if closes else "accept")
    needed = plan_firewall(description.situation(facts), {})["openings"]
    for host in hosts:
        if host in ours:
            description.set(host, firewall_ports=_firewall_ports(host, needed.get(host, []), facts))
        elif facts.found[host]["condition"]["firewall"]:
            description.note("stays", "firewall", facts.found[host]["condition"]["firewall"], host)


def _snapshots(facts: Facts, description: Description) -> None:
    control_planes = description.groups["control_planes"]
    schedule = re.search(r"(?m)^OnCalendar=(.+)$", facts.first_own_text(control_planes, SNAPSHOT_TIMER))
    keep = re.search(r"etcd_snapshots\.py \S+ (\d+)", facts.first_own_text(control_planes, SNAPSHOT_SERVICE))
    if schedule and keep:
        description.set(snapshot_schedule=schedule[1], snapshot_keep=int(keep[1]) or None)


def _uploads(facts: Facts, description: Description) -> None:
    text = next(filter(None, (facts.text(host, UPLOAD_SETTINGS) for host in description.groups["control_planes"])), "")
    if text:
        uploads = json.loads(text)
        description.set(
            snapshot_destination=uploads["destination"],
            snapshot_destination_keep=None if uploads.get("days") else uploads["keep"],
            snapshot_recipients=uploads["recipients"],
            snapshot_s3={key: value for key, value in uploads["s3"].items() if value},
        )


def _renewal(facts: Facts, description: Description) -> None:
    if text := next(filter(None, (facts.text(host, RENEWAL_SETTINGS) for host in description.nodes)), ""):
        description.set(renewal_schedule=json.loads(text)["schedule"])


def _metrics(facts: Facts, description: Description) -> None:
    """Hosts have the addresses that words such as `nodes` stand for. Only the word would include a node that joins later."""
    networks = _lines(facts.first_own_text(description.nodes, METRICS_NETWORKS))
    for word, addresses in plan_firewall(description.situation(facts), {})["peers"].items() if networks else ():
        if addresses and set(addresses) <= set(networks):
            networks = [*(network for network in networks if network not in addresses), word]
    description.set(metrics_networks=networks)


def describe_swap(facts: Facts, description: Description) -> None:
    """Swap stays as it is wherever the kubelets accept it."""
    found: dict[str, Any] = {host: facts.found[host] for host in description.nodes if host in facts.found}
    if mapping(facts.cluster["documents"]["kubelet"]).get("failSwapOn") is False or any(node["swap"] for node in found.values()):
        description.set(swap="keep")


def describe(facts: Facts, description: Description) -> None:
    """Takes the endpoint, the pod network and kube-proxy as described."""
    of_network = network_modules(description.situation(facts).inputs)
    for host in description.nodes:
        _kernel(host, of_network, facts, description)
    _metrics(facts, description)
    _firewall(facts, description)
    _snapshots(facts, description)
    _renewal(facts, description)
    _uploads(facts, description)
