# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is a node's on a host, and what is somebody else's."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import packet_filter
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_remains

FIXTURES = Path(__file__).parents[2] / "fixtures/remains"
PODS = node_remains.networks(["10.244.0.0/16", "fd00:10:244::/56"])
CALICO = """\
*filter
:FORWARD DROP [0:0]
:cali-FORWARD - [0:0]
:MINE - [0:0]
-A FORWARD -m comment --comment "cali:wUHhoiAYhphO9Mso" -j cali-FORWARD
-A FORWARD -m comment --comment "cali:S93hcgKJrXEqnTfs" -m mark --mark 0x10000/0x10000 -j ACCEPT
-A FORWARD -m comment --comment "about cali:" -j MINE
-A MINE -g cali-FORWARD
COMMIT
"""


def read(name: str) -> str:
    return (FIXTURES / name).read_text(encoding="utf-8")


def test_a_snapshot_that_nobody_goes_on_to_restore_goes_and_what_was_replaced_stays(tmp_path: Path) -> None:
    ours = tmp_path / "var/lib/quorum.kubeadm"
    for name in ("replaced", "restore", "restoring", "snapshots"):
        (ours / name).mkdir(parents=True)
    assert node_remains.files(tmp_path) == [ours / "restore", ours / "restoring"]


def test_the_rules_of_kubernetes_go_and_dockers_stay() -> None:
    saved = read("iptables-save")
    lines = packet_filter.removal(saved).splitlines()
    chains = set(re.findall(r"^:(KUBE-\S+)", saved, re.MULTILINE))
    assert len(chains) > 20 and {line[3:] for line in lines if line.startswith("-X")} == chains
    assert not any("DOCKER" in line for line in lines)
    # Every rule of the system's own chains that leads there is taken out, by exactly what it says.
    leading = re.findall(r"^-A ((?!KUBE-)\S+ .*-j KUBE-.*)$", saved, re.MULTILINE)
    assert len(leading) > 10 and [line[3:] for line in lines if line.startswith("-D")] == leading
    # A chain goes when it is empty, and nothing leads to it any more.
    for table in packet_filter.removal(saved).split("COMMIT\n")[:-1]:
        kinds = [line[0:2] for line in table.splitlines()[1:]]
        assert kinds == sorted(kinds, key=[":K", "-D", "-X"].index)


def test_calico_also_writes_into_chains_of_the_system() -> None:
    assert packet_filter.removal(CALICO) == (
        "*filter\n"
        ":cali-FORWARD - [0:0]\n"
        '-D FORWARD -m comment --comment "cali:wUHhoiAYhphO9Mso" -j cali-FORWARD\n'
        '-D FORWARD -m comment --comment "cali:S93hcgKJrXEqnTfs" -m mark --mark 0x10000/0x10000 -j ACCEPT\n'
        "-D MINE -g cali-FORWARD\n"
        "-X cali-FORWARD\n"
        "COMMIT\n"
    )


@pytest.mark.parametrize("saved", ["", "*nat\n:PREROUTING ACCEPT [0:0]\n:DOCKER - [0:0]\n-A PREROUTING -j DOCKER\nCOMMIT\n"])
def test_where_nothing_is_kubernetes_nothing_goes(saved: str) -> None:
    assert packet_filter.removal(saved) == ""


def test_tables_of_nftables() -> None:
    listed = "table ip nat\ntable ip kube-proxy\ntable ip6 kube-proxy\ntable inet firewalld\ntable inet cni_hostport\n"
    assert packet_filter.tables(listed) == ["ip kube-proxy", "ip6 kube-proxy", "inet cni_hostport"]


def test_interfaces_with_an_address_of_pods_go() -> None:
    # eth0 is no hardware either here, and has the virtual IP.
    assert node_remains.interfaces(read("ip_address.json"), PODS) == ["vethb45f3e5a", "veth11dfb6be"]
    assert node_remains.interfaces(read("ip_address.json"), []) == []


@pytest.mark.parametrize(
    ("name", "goes"),
    [
        *((name, True) for name in ("cni0", "flannel.1", "flannel-v6.1", "vxlan.calico", "cali0123456789a", "kube-ipvs0", "nodelocaldns")),
        *((name, True) for name in ("cilium_vxlan", "weave")),
        *((name, False) for name in ("eth0", "cni-podman0", "docker0", "caliente", "tunl0")),
    ],
)
def test_interfaces_that_are_known_by_their_names(name: str, goes: bool) -> None:
    assert (node_remains.interfaces(json.dumps([{"ifname": name, "addr_info": []}]), PODS) == [name]) is goes


def test_hardware_stays_whatever_its_address() -> None:
    assert node_remains.interfaces(json.dumps([{"ifname": "eth0", "addr_info": [{"local": "10.244.0.7"}]}]), PODS) == []


def test_routes_to_pods_go() -> None:
    shown = {"-4": read("ip_route.json"), "-6": json.dumps([{"dst": "fd00:10:244:1::/64"}, {"dst": "fe80::/64"}, {"dst": "default"}])}
    found = node_remains.routes(shown, PODS)
    assert [route.destination for route in found] == [*(f"10.244.{number}.0/24" for number in (0, 1, 2, 5, 7)), "fd00:10:244:1::/64"]
    assert [route.family for route in found] == ["-4"] * 5 + ["-6"]
