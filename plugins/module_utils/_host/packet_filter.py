# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that kube-proxy, the kubelet and pod networks leave in a host's packet filter, told from everybody else's."""

from __future__ import annotations

import re
from typing import Iterable, Iterator

# By how their chains begin: kube-proxy's and the kubelet's, the reference CNI plugins', Calico's, flannel's, Cilium's.
CHAINS = ("KUBE-", "CNI-", "cali-", "FLANNEL-", "CILIUM_")
# Calico also writes rules of its own into the chains of the system; their comments begin so.
COMMENT = "cali:"
# kube-proxy's table, Calico's, flannel's, and those of the CNI plugins portmap, bridge and ptp.
TABLES = ("kube-proxy", "calico", "flannel-ipv4", "flannel-ipv6", "cni_hostport", "cni_plugins_masquerade")
_RULE = re.compile(r"-A (\S+) (.*)")
_TARGET = re.compile(r"(?:^| )-[jg] (\S+)")
_COMMENT = re.compile(r"--comment \"?([^\s\"]+)")


def _is_ours(chain: str) -> bool:
    return chain.startswith(CHAINS)


def _table(lines: Iterable[str]) -> Iterator[str]:
    """Yield what takes away the chains of one table, and the rules of others that lead to them."""
    chains, rules = [], []
    for line in lines:
        if line.startswith(":") and _is_ours(line[1:].split()[0]):
            chains.append(line[1:].split()[0])
        found = _RULE.match(line)
        if found and not _is_ours(found.group(1)):
            target, comment = _TARGET.search(found.group(2)), _COMMENT.search(found.group(2))
            if (target and _is_ours(target.group(1))) or (comment and comment.group(1).startswith(COMMENT)):
                rules.append(line)
    # An emptied chain can go once nothing leads to it.
    yield from (f":{chain} - [0:0]" for chain in chains)
    yield from (f"-D{rule[2:]}" for rule in rules)
    yield from (f"-X {chain}" for chain in chains)


def removal(saved: str) -> str:
    """Return what ``iptables-restore --noflush`` takes to remove them, out of what ``iptables-save`` prints; nothing where there are none."""
    text = []
    for name, body in re.findall(r"^\*(\S+)\n(.*?)^COMMIT$", saved, re.MULTILINE | re.DOTALL):
        lines = list(_table(body.splitlines()))
        text += [f"*{name}", *lines, "COMMIT"] if lines else []
    return "".join(f"{line}\n" for line in text)


def tables(listed: str) -> list[str]:
    """Return the family and name of each table of theirs, out of what ``nft list tables`` prints."""
    found = re.findall(r"^table (\S+) (\S+)$", listed, re.MULTILINE)
    return [f"{family} {name}" for family, name in found if name in TABLES]
