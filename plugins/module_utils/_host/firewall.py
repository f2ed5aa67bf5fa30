# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host lets in, in the words of nftables, firewalld and ufw.

With firewalld and ufw, whatever is not opened is closed, and packets of pods that a host forwards are dropped too, so both are told of the pods' networks.
An accept in one table of nftables opens nothing that another table drops: ours therefore closes the cluster's ports to everybody else, and on request all
other ports.
"""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path
from typing import Iterable, Iterator, Mapping, NamedTuple, Sequence, TypedDict, Union
from xml.sax.saxutils import escape

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import MANAGED

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]

EVERYBODY = "any"
# By their names in /etc/protocols, which not every system has.
NUMBERS = {"vrrp": 112, "ipencap": 4}

TABLE = "inet quorum_kubeadm"
RULES = "/etc/quorum-kubeadm.nft"
UNIT = "quorum-kubeadm-firewall.service"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
# firewalld takes names of 17 letters.
POLICIES = {name: f"/etc/firewalld/policies/{name}.xml" for name in ("quorum-kubeadm", "quorum-pods")}
# By this ufw's own list tells our rules from others.
COMMENT = "quorum.kubeadm"
UFW_RULES = ("/etc/ufw/user.rules", "/etc/ufw/user6.rules")

# `nft flush ruleset` deletes every table, and nftables.service runs it whenever it is started, reloaded or stopped. So the unit stays, and looks each second.
# `nft monitor` would have to parse all of kube-proxy's changes, and a table with the flag owner breaks a ruleset that was saved with it.
UNIT_TEXT = f"""# {MANAGED}
[Unit]
Description=Closes the ports of a Kubernetes cluster to strangers
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target shutdown.target
Conflicts=shutdown.target
After=nftables.service
ReloadPropagatedFrom=nftables.service

[Service]
ExecStartPre=/usr/sbin/nft -f {RULES}
ExecStart=/bin/sh -c 'while :; do loaded=$$(nft list table {TABLE} || echo none); \\
    while sleep 1 && [ "$$(nft list table {TABLE})" = "$$loaded" ]; do :; done; nft -f {RULES}; done'
Restart=always
ExecReload=/usr/sbin/nft -f {RULES}
# The table stays during a restart.
ExecStopPost=-/bin/sh -c 'systemctl list-jobs %n | grep -qw stop && nft delete table {TABLE}'

[Install]
WantedBy=sysinit.target
"""


class Opening(TypedDict):
    """One thing that a host lets in."""

    purpose: str
    protocol: str
    """`tcp`, `udp`, `vrrp` or `ipencap`, which is IP in IP."""
    port: str
    """A port, or a range such as `30000-32767`; empty for a protocol without ports."""
    sources: list[str]
    """Addresses, networks and names of peers; `any` for everybody."""


class Wanted(NamedTuple):
    """What a host is to let in."""

    openings: Sequence[Opening]
    peers: Mapping[str, Sequence[str]]
    """Addresses and networks by the names that openings have for them."""
    pods: Sequence[str] = ()
    """The networks whose packets the host forwards."""
    closes: bool = False
    """Whether nftables drops all that is not let in."""
    ssh_ports: Sequence[int] = (22,)
    """What nftables never closes."""


def sources(opening: Opening, peers: Mapping[str, Sequence[str]]) -> list[Network]:
    """Return the networks from which an opening is reached, IPv4 first, none of which overlaps another."""
    if EVERYBODY in opening["sources"]:
        return [ipaddress.ip_network("0.0.0.0/0"), ipaddress.ip_network("::/0")]
    networks = [ipaddress.ip_network(text) for source in opening["sources"] for text in peers.get(source, [source])]
    return [
        *ipaddress.collapse_addresses(network for network in networks if isinstance(network, ipaddress.IPv4Network)),
        *ipaddress.collapse_addresses(network for network in networks if isinstance(network, ipaddress.IPv6Network)),
    ]


def _text(network: Network) -> str:
    """A network as people write it: one of a single address without its prefix length."""
    return str(network.network_address if network.prefixlen == network.max_prefixlen else network)


def _match(opening: Opening) -> str:
    return f"{opening['protocol']} dport {opening['port']}" if opening["port"] else f"meta l4proto {NUMBERS[opening['protocol']]}"


def _accepts(opening: Opening, peers: Mapping[str, Sequence[str]]) -> Iterator[str]:
    yield f"# {opening['purpose']}"
    if EVERYBODY in opening["sources"]:
        yield f"{_match(opening)} accept"
        return
    found = sources(opening, peers)
    for family, version in (("ip", 4), ("ip6", 6)):
        among = ", ".join(_text(network) for network in found if network.version == version)
        if among:
            yield f"{family} saddr {{ {among} }} {_match(opening)} accept"


def nftables(wanted: Wanted) -> str:
    """Return the rules for `nft -f`, which replaces our table in one step and touches no other."""
    rules = ["ct state established,related accept", 'iifname "lo" accept']
    for opening in wanted.openings:
        rules += _accepts(opening, wanted.peers)
    # An opening for some hosts closes its port to all others, the controller perhaps among them.
    rules += ["# SSH", f"tcp dport {{ {', '.join(map(str, sorted({*wanted.ssh_ports})))} }} accept"]
    if wanted.closes:
        rules += ["# What the network itself needs: ICMP, IGMP, DHCP", "meta l4proto { 1, 2, 58 } accept", "udp dport { 68, 546 } accept"]
    else:
        rules.append("# Strangers")
        rules += dict.fromkeys(f"{_match(opening)} drop" for opening in wanted.openings if EVERYBODY not in opening["sources"])
    policy = "drop" if wanted.closes else "accept"
    lines = ["type filter hook input priority filter", f"policy {policy}", *rules]
    body = "".join(f"        {line}{'' if line.startswith('#') else ';'}\n" for line in lines)
    # The first line lets the second find a table.
    return f"# {MANAGED}\ntable {TABLE}\ndelete table {TABLE}\ntable {TABLE} {{\n    chain input {{\n{body}    }}\n}}\n"


def _policy(purpose: str, to: str, rules: Iterable[str]) -> str:
    """A policy of firewalld that is asked before the zones, and leaves to them what it does not accept (firewalld.policy(5))."""
    return "\n".join(
        [
            '<?xml version="1.0" encoding="utf-8"?>',
            f"<!-- {MANAGED} -->",
            '<policy priority="-100" target="CONTINUE">',
            f"  <short>{purpose}</short>",
            '  <ingress-zone name="ANY"/>',
            f'  <egress-zone name="{to}"/>',
            *(f"  {rule}" for rule in rules),
            "</policy>\n",
        ]
    )


def _rich_rules(opening: Opening, peers: Mapping[str, Sequence[str]]) -> Iterator[str]:
    port, protocol = opening["port"], opening["protocol"]
    what = f'<port port="{port}" protocol="{protocol}"/>' if port else f'<protocol value="{NUMBERS[protocol]}"/>'
    yield f"<!-- {escape(opening['purpose']).replace('--', '- -')} -->"
    for network in sources(opening, peers):
        yield f'<rule family="ipv{network.version}"><source address="{_text(network)}"/>{what}<accept/></rule>'


def firewalld(wanted: Wanted) -> dict[str, str]:
    """Return the files of firewalld's policies by their paths."""
    into = [rule for opening in wanted.openings for rule in _rich_rules(opening, wanted.peers)]
    through = [
        f'<rule family="ipv{ipaddress.ip_network(network).version}"><{way} address="{network}"/><accept/></rule>'
        for network in wanted.pods
        for way in ("source", "destination")
    ]
    texts = (_policy("Kubernetes", "HOST", into), _policy("Pods", "ANY", through))
    return dict(zip(POLICIES.values(), texts))


def rules_of(policy: str) -> list[str]:
    """Return the rules in the file of a policy, as firewall-cmd prints them (firewalld.richlanguage(5))."""
    rules = [" ".join(re.findall(r"<([a-z][^<>]*?)/?>", rule)) for rule in re.findall("<rule .*</rule>", policy)]
    return list(dict.fromkeys(rules))


def ufw(wanted: Wanted) -> list[str]:
    """Return ufw's rules as `ufw show added` prints them, without the command's name and the comment."""
    rules = []
    for opening in wanted.openings:
        port, protocol = opening["port"].replace("-", ":"), opening["protocol"]
        if EVERYBODY in opening["sources"] and port:
            rules.append(f"allow {port}/{protocol}")
        else:
            to = f" to any port {port}" if port else ""
            rules += [f"allow from {_text(network)}{to} proto {protocol}" for network in sources(opening, wanted.peers)]
    rules += [f"route allow {way} {network}" for network in wanted.pods for way in ("from", "to")]
    return list(dict.fromkeys(rules))


def ufw_has(shown: str) -> dict[str, str]:
    """Return the rules that `ufw show added` prints, each with its comment."""
    rules = {}
    for line in shown.splitlines():
        if line.startswith("ufw "):
            rule, _word, comment = line[len("ufw ") :].partition(" comment ")
            rules[rule] = comment.strip("'")
    return rules


def left(root: Path) -> list[str]:
    """Return the firewalls in which there is something of ours."""
    has = {
        "firewalld": any((root / path[1:]).exists() for path in POLICIES.values()),
        "nftables": (root / UNIT_FILE[1:]).exists(),
        "ufw": any(f"comment={COMMENT.encode().hex()}" in text_if_readable(root / path[1:]) for path in UFW_RULES),
    }
    return [kind for kind, is_there in has.items() if is_there]
