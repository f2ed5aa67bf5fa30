# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of irreversible steps."""

from __future__ import annotations

from builders.cluster_plan import cluster, living, with_vip


def with_endpoint(name, *addresses):
    resolved = {"addresses": list(addresses), "hosts_file": [], "stale_copies": []} if addresses else None
    return {
        "inputs": {"cluster_endpoint_type": "external", "cluster_endpoint_name": name, "cluster_endpoint_address": ""},
        "cluster": cluster(endpoint=f"{name}:6443"),
        "found": {host: {**found, "resolved": resolved} for host, found in with_vip("cp1", living()).items()},
    }
