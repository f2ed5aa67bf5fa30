# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of `status`."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from builders.cluster_plan import CONTROL_PLANES, PLAIN_NODES, at, with_vip

INPUTS = {**PLAIN_NODES, "cluster_encryption_provider": "identity"}
OFF = "ssh: connect to host 198.18.64.13 port 22: Connection timed out"


def ago(**span: float) -> str:
    return f"{datetime.now(UTC) - timedelta(**span):%Y-%m-%dT%H:%M:%SZ}"


def healthy() -> dict[str, Any]:
    """`found` and `cluster` of six nodes with backups."""
    world = at("1.37.2")
    world["found"] = with_vip("cp1", world["found"])
    for host, found in world["found"].items():
        found["certificates"] = [{"name": "kubelet-client", "path": "/kubelet.pem", "not_before": ago(days=65), "not_after": ago(days=-300), "names": []}]
        found["renewal"] = {"installed": True, "problem": "", "configuration": {}}
        if host in CONTROL_PLANES:
            found["snapshots"] = {"scheduled": True, "failed": False, "last": ago(minutes=20), "due": ago(minutes=-40), "archived": ago(hours=3)}
            found["etcd"]["defragmentation"] = {"bootstrap-defrag-threshold-megabytes": "100"}
    for node in world["cluster"]["nodes"]:
        taints = [{"key": "node-role.kubernetes.io/control-plane", "value": None, "effect": "NoSchedule"}] * node["control_plane"]
        node.update(unschedulable=False, labels={}, taints=taints)
    for member in world["cluster"]["etcd_members"]:
        member.update(id=member["name"], alarms=[], quota=2**31, leader=member["name"] == "cp2")
    return world


def power_off(world: dict[str, Any], *hosts: str) -> dict[str, Any]:
    world["found"] |= dict.fromkeys(hosts)
    for node in world["cluster"]["nodes"]:
        node["ready"] &= node["name"] not in hosts
    for member in world["cluster"]["etcd_members"]:
        member.update({"healthy": False, "db_size": None, "leader": False} if member["name"] in hosts else {})
    return world
