# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses that a host had in the cluster, and has no longer."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import ADVERTISED


def _read(found: Mapping[str, Any] | None) -> Mapping[str, Any]:
    return (found or {}).get("damage", {}).get("address") or {}


def in_files(found: Mapping[str, Any] | None) -> list[str]:
    """The host's addresses according to its files, the main one first."""
    flags = dict(_read(found).get("flags", {}))
    # By itself, an advertised address on no interface is no evidence: it may be a virtual IP, or the host may be behind NAT.
    if found:
        flags[ADVERTISED] = [address for address in flags.get(ADVERTISED, ()) if address in on_interfaces(found)]
    return list(dict.fromkeys(address for addresses in flags.values() for address in addresses))


def on_interfaces(found: Mapping[str, Any]) -> set[str]:
    return {one["address"] for interface in found.get("interfaces", ()) for one in interface["addresses"]}


def gone(found: Mapping[str, Any] | None) -> list[str]:
    """The addresses in its files that are on none of its interfaces."""
    own = on_interfaces(found) if found and _read(found) else set()
    return [address for address in in_files(found) if address not in own] if own else []


def moved_from(found: Mapping[str, Any] | None) -> list[str]:
    """Those that an unfinished move has taken out of its files."""
    return list(_read(found).get("former", ()))


def former(found: Mapping[str, Any] | None) -> list[str]:
    """Those that are gone, and those that it is moving from."""
    return list(dict.fromkeys([*gone(found), *moved_from(found)]))
