# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that three firewalls are given.

Each text below was loaded by its firewall: nftables 1.0.6, firewalld 1.3.3, whose `firewall-offline-cmd --check-config` accepts it, and ufw 0.36.2, whose
`ufw show added` prints the rules as they are here.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall import Opening, Wanted
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import MANAGED


def opening(purpose: str, port: str, sources: list[str], protocol: str = "tcp") -> Opening:
    return Opening(purpose=purpose, protocol=protocol, port=port, sources=sources)


WANTED = Wanted(
    openings=[
        opening("the endpoint", "16443", ["any"]),
        opening("statistics", "1080", []),
        opening("etcd", "2379-2380", ["members"]),
        opening("VRRP", "", ["192.0.2.12"], "vrrp"),
        # A network and an address in it.
        opening("mine & yours", "8000", ["192.0.2.0/24", "members"], "udp"),
    ],
    peers={"members": ["192.0.2.12", "2001:db8::12"]},
    pods=["10.244.0.0/16"],
)
HEAD = f"# {MANAGED}\ntable inet quorum_kubeadm\ndelete table inet quorum_kubeadm\ntable inet quorum_kubeadm {{\n"
LET_IN = """        ct state established,related accept;
        iifname "lo" accept;
        # the endpoint
        tcp dport 16443 accept;
        # statistics
        # etcd
        ip saddr { 192.0.2.12 } tcp dport 2379-2380 accept;
        ip6 saddr { 2001:db8::12 } tcp dport 2379-2380 accept;
        # VRRP
        ip saddr { 192.0.2.12 } meta l4proto 112 accept;
        # mine & yours
        ip saddr { 192.0.2.0/24 } udp dport 8000 accept;
        ip6 saddr { 2001:db8::12 } udp dport 8000 accept;
"""


def chain(policy: str, end: str, ssh_ports: str = "22") -> str:
    ssh = f"        # SSH\n        tcp dport {{ {ssh_ports} }} accept;\n"
    return f"    chain input {{\n        type filter hook input priority filter;\n        policy {policy};\n{LET_IN}{ssh}{end}    }}\n}}\n"


def test_nftables_closes_the_ports_to_strangers() -> None:
    end = "".join(f"        {match} drop;\n" for match in ("tcp dport 1080", "tcp dport 2379-2380", "meta l4proto 112", "udp dport 8000"))
    assert firewall.nftables(WANTED) == HEAD + chain("accept", f"        # Strangers\n{end}")


def test_nftables_closes_everything_but_ssh() -> None:
    end = """        # What the network itself needs: ICMP, IGMP, DHCP
        meta l4proto { 1, 2, 58 } accept;
        udp dport { 68, 546 } accept;
"""
    assert firewall.nftables(WANTED._replace(closes=True, ssh_ports=[2222, 22])) == HEAD + chain("drop", end, "22, 2222")


def test_firewalld() -> None:
    into, through = firewall.firewalld(WANTED).values()
    accepted = '<port port="2379-2380" protocol="tcp"/><accept/></rule>'
    assert '<ingress-zone name="ANY"/>\n  <egress-zone name="HOST"/>\n  <!-- the endpoint -->\n' in into
    assert '  <rule family="ipv4"><source address="0.0.0.0/0"/><port port="16443" protocol="tcp"/><accept/></rule>\n' in into
    assert f'  <rule family="ipv4"><source address="192.0.2.12"/>{accepted}\n  <rule family="ipv6"><source address="2001:db8::12"/>{accepted}\n' in into
    assert '<source address="192.0.2.12"/><protocol value="112"/><accept/>' in into and "<!-- mine &amp; yours -->" in into
    assert '<egress-zone name="ANY"/>\n  <rule family="ipv4"><source address="10.244.0.0/16"/><accept/></rule>\n' in through
    assert '  <rule family="ipv4"><destination address="10.244.0.0/16"/><accept/></rule>\n</policy>\n' in through


def test_firewalld_in_the_words_of_its_command() -> None:
    """As str(Rich_Rule) of firewalld 1.3.3 has them."""
    into, through = map(firewall.rules_of, firewall.firewalld(WANTED).values())
    assert into[0] == 'rule family="ipv4" source address="0.0.0.0/0" port port="16443" protocol="tcp" accept'
    assert 'rule family="ipv4" source address="192.0.2.12" protocol value="112" accept' in into
    assert through == [f'rule family="ipv4" {way} address="10.244.0.0/16" accept' for way in ("source", "destination")]


UFW = [
    "allow 16443/tcp",
    "allow from 192.0.2.12 to any port 2379:2380 proto tcp",
    "allow from 2001:db8::12 to any port 2379:2380 proto tcp",
    "allow from 192.0.2.12 proto vrrp",
    "allow from 192.0.2.0/24 to any port 8000 proto udp",
    "allow from 2001:db8::12 to any port 8000 proto udp",
    "route allow from 10.244.0.0/16",
    "route allow to 10.244.0.0/16",
]


def test_ufw() -> None:
    assert firewall.ufw(WANTED) == UFW
    shown = "Added user rules (see 'ufw status' for running firewall):\nufw allow 22/tcp\nufw route allow to 10.244.0.0/16 comment 'quorum.kubeadm'\n"
    assert firewall.ufw_has(shown) == {"allow 22/tcp": "", "route allow to 10.244.0.0/16": "quorum.kubeadm"}


@pytest.mark.parametrize(
    ("path", "text", "kinds"),
    [
        (firewall.UNIT_FILE, "", ["nftables"]),
        (firewall.POLICIES["quorum-pods"], "", ["firewalld"]),
        (firewall.UFW_RULES[1], "### tuple ### allow tcp 22 ::/0 any ::/0 in\n", []),
        (firewall.UFW_RULES[1], "### tuple ### allow tcp 16443 ::/0 any ::/0 in comment=71756f72756d2e6b75626561646d\n", ["ufw"]),
    ],
)
def test_where_an_earlier_run_has_left_rules(tmp_path: Path, path: str, text: str, kinds: list[str]) -> None:
    (tmp_path / path[1:]).parent.mkdir(parents=True)
    (tmp_path / path[1:]).write_text(text)
    assert firewall.left(tmp_path) == kinds
