# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has an address: what is asked, and what a Linux 6.18 answered."""

from __future__ import annotations

import ipaddress
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import neighbour

MAC = bytes.fromhex("7a8b20264e81")
ARP_REPLY = "7a8b20264e812e281b72d858080600010800060400022e281b72d858c612c8027a8b20264e8100000000"
ADVERTISEMENT = (
    "3333000000012e281b72d85886dd6000000000203afffd000005000000000000000000000002ff020000000000000000000000000001"
    "88003a9d20000000fd00000500000000000000000000000202012e281b72d858"
)


@pytest.mark.parametrize(("frame", "address", "other"), [(ARP_REPLY, "198.18.200.2", "198.18.200.1"), (ADVERTISEMENT, "fd00:5::2", "fd00:5::1")])
def test_an_answer_is_known(frame: str, address: str, other: str) -> None:
    data = bytes.fromhex(frame)
    assert neighbour.answers(data, ipaddress.ip_address(address)) and not neighbour.answers(data, ipaddress.ip_address(other))


def test_a_question_is_no_answer() -> None:
    ipv4, ipv6 = ipaddress.IPv4Address("198.18.200.2"), ipaddress.IPv6Address("fd00:5::2")
    assert not neighbour.answers(neighbour.arp_probe(MAC, ipv4), ipv4) and not neighbour.answers(neighbour.solicitation(MAC, ipv6), ipv6)


def test_nobody_learns_an_address_from_the_question() -> None:
    """RFC 5227 and RFC 4862: the sender has none. Both frames were answered as above."""
    probe = neighbour.arp_probe(MAC, ipaddress.IPv4Address("198.18.200.2"))
    assert probe.hex() == "ffffffffffff7a8b20264e8108060001080006040001" + "7a8b20264e81" + "00000000" + "000000000000" + "c612c802"
    question = neighbour.solicitation(MAC, ipaddress.IPv6Address("fd00:5::2"))
    assert question[:6].hex() == "3333ff000002" and question[22:38] == bytes(16) and question[38:54].hex() == "ff0200000000000000000001ff000002"
    # The sum over pseudo-header and message, checksum included, is nothing (RFC 1071).
    assert neighbour._checksum(question[22:54] + (24).to_bytes(4, "big") + (58).to_bytes(4, "big") + question[54:]) == 0


def test_an_interface_that_is_not_there_tells_nothing(tmp_path: Path) -> None:
    assert neighbour.who_has(ipaddress.ip_address("192.0.2.1"), "eth9", 0.01, tmp_path) is None
