# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which CAs are of one cluster, since one has replaced the other."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from functools import cache
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, Authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import with_issuers
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_certificate, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, SERVE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node


def authorities_of(found: Node | None) -> Authorities:
    """What a host has of them; nothing if it did not answer."""
    return (found.get("authorities") if found else None) or Authorities(trusted={}, chain=None, retired="", rotation=None)


def signer(found: Any, name: str) -> list[str]:
    """The CA with which a host signs serving certificates, followed by its known issuers; nothing if the host has none."""
    own = authorities_of(found)
    rotation, text = own["rotation"], own["trusted"].get(name, "")
    if rotation and name == CLUSTER and name in rotation["new"] and not rotation["at_once"]:
        has_switched = found.get("rotation", {}).get("reached") in (SERVE, DISTRUST)
        text = rotation["new" if rotation["reverted"] or has_switched else "old"][name]
    return with_issuers(text, (own["chain"] or "") if name == CLUSTER else "")


@cache
def _pins(pem: str) -> frozenset[str]:
    """Cached, because most hosts have the same text."""
    return frozenset(public_key_pin(block) for block in public_blocks(pem) if is_certificate(block))


def pins(pem: str) -> set[str]:
    """The hashes of all CAs in a text."""
    return set(_pins(pem))


def rotating(found: Node) -> set[str]:
    """The hashes of the old and the new CAs of a host's rotation."""
    rotation = authorities_of(found)["rotation"]
    return pins("".join([*rotation["old"].values(), *rotation["new"].values()])) if rotation else set()


def lineage(ca_hash: str | None, hosts: Iterable[Node]) -> set[str]:
    """The hashes of all CAs that the cluster with this one has or had, as far as the hosts know of a replacement."""
    known = {ca_hash} if ca_hash else set()
    related = []
    for found in hosts:
        if others := pins(authorities_of(found)["retired"]) | rotating(found):
            related.append((found["ca_hash"], others | pins("".join(authorities_of(found)["trusted"].values()))))
    # Not by any CA in common: two clusters may have the same one for etcd.
    while more := set().union(*(group for own, group in related if ca_hash in group or own in known)) - known:
        known |= more
    return known


def identities(hosts: Collection[Node]) -> Callable[[str | None], str | None]:
    """A function that gives the same hash for all CAs of a cluster."""
    return cache(lambda ca_hash: min(lineage(ca_hash, hosts), default=None))
