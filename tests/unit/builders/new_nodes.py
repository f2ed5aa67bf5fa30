# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of new nodes."""

from __future__ import annotations

from typing import Any

from builders.cluster_plan import ADDRESSES

PUBLIC, LAN, OTHER = "203.0.113", "198.18.64", "192.168.9"


def ip(network: str, host: str) -> str:
    return f"{network}.{ADDRESSES[host].rpartition('.')[2]}"


def connected(host: str, *networks: str, prefix: int = 24) -> dict[str, Any]:
    """The facts of a machine in some networks; the first has the default route."""
    interfaces = [{"name": f"eth{number}", "addresses": [{"address": ip(network, host), "prefix": prefix}]} for number, network in enumerate(networks)]
    return {"interfaces": interfaces, "default_address": ip(networks[0], host)}
