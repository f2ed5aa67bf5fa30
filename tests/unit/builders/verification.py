# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of verification."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import lines, verify

CONTROL_PLANES = ("cp1", "cp2", "cp3")
HOSTS = (*CONTROL_PLANES, "w1", "w2", "w3")
TAINT = {"key": "node-role.kubernetes.io/control-plane", "value": None, "effect": "NoSchedule"}
NOW = datetime(2026, 11, 28, 12, tzinfo=timezone.utc)


def certificate(name: str, days: float, life: float = 365) -> dict[str, Any]:
    """One that is valid for so many days more."""
    until = NOW + timedelta(days=days)
    since, until_text = (moment.strftime("%Y-%m-%dT%H:%M:%SZ") for moment in (until - timedelta(days=life), until))
    return {"name": name, "path": f"/{name}", "not_before": since, "not_after": until_text, "names": []}


class World(NamedTuple):
    """The evidence of a healthy cluster, to be broken."""

    plan: dict[str, Any]
    cluster: dict[str, Any]
    found: dict[str, dict[str, Any]]
    proxies: dict[str, dict[str, Any]]
    endpoint: dict[str, dict[str, Any]]
    pods: dict[str, Any]
    kubelets: dict[str, dict[str, Any]]
    now: datetime = NOW
    ports: dict[str, dict[str, Any]] = {}

    def node(self, name: str) -> dict[str, Any]:
        node: dict[str, Any] = next(entry for entry in self.cluster["nodes"] if entry["name"] == name)
        return node

    def verdict(self) -> list[Check]:
        return verify(Evidence(**self._asdict()))


def healthy() -> World:
    """Six nodes, as the modules returned them for a cluster of 1.37.2."""
    return World(
        plan={
            "primary": "cp1",
            "protections": [{"name": "backups", "is_on": True, "text": "hourly"}],
            "encryption": {"described": {}},
            "inputs": {"endpoint_name": "api.lab.test", "endpoint_address": "198.18.64.10", "snapshot_schedule": "", "kubelet_serving_certificates": False},
            "endpoint": {
                "port": 16443,
                "host_port": "api.lab.test:16443",
                "floating": True,
                "mover": "keepalived",
            },
            "nodes": {host: {"name": host, "control_plane": host in CONTROL_PLANES, "endpoint_address_joined": "198.18.64.10"} for host in HOSTS},
            "proxies": {host: {"priority": 200, "address": f"198.18.64.1{number}"} for number, host in enumerate(CONTROL_PLANES, start=1)},
            "backends": [{"name": host, "address": f"198.18.64.1{number}", "port": 6443} for number, host in enumerate(CONTROL_PLANES, start=1)],
        },
        cluster={
            "reachable": True,
            "reason": None,
            "version": "1.37.2",
            "pod_subnets": ["10.244.0.0/16"],
            "nodes": [
                {"name": host, "ready": True, "control_plane": host in CONTROL_PLANES, "taints": [TAINT] if host in CONTROL_PLANES else []} for host in HOSTS
            ],
            "etcd_members": [
                {
                    **{"name": host, "id": f"{number}a", "peer_urls": [], "learner": False, "healthy": True, "alarms": [], "leader": number == 0},
                    **{"version": "3.7.0", "db_size": 3624960, "db_in_use": 1634304, "quota": 2147483648},
                }
                for number, host in enumerate(CONTROL_PLANES)
            ],
            "etcd_problem": None,
            "bootstrap_tokens": [{"id": "abcdef", "description": "somebody's", "expires": None, "ours": False}],
        },
        found={
            host: {
                "state": "control_plane" if host in CONTROL_PLANES else "worker",
                "api_ready": host in CONTROL_PLANES,
                "api_problem": None,
                "resolved": {"addresses": ["198.18.64.10"], "hosts_file": ["198.18.64.10"], "stale_copies": []},
                "certificates": [
                    *([certificate("apiserver", 364.9), certificate("etcd-server", 364.9)] if host in CONTROL_PLANES else []),
                    certificate("kubelet-client", 300.2),
                    certificate("ca", 3649.9, 3650),
                ],
                "listening": [{"port": 10250, "address": "::", "process": "kubelet"}, {"port": 22, "address": "0.0.0.0", "process": None}],
            }
            for host in HOSTS
        },
        proxies={
            host: {
                "holds_vip": host == "cp1",
                "heard": {"address": "198.18.64.11", "priority": 254} if host != "cp1" else None,
                "worth": 1 if host == "cp1" else 0,
                "haproxy": {"active": True, "backends": [{"name": name, "up": True, "check_status": "L7OK"} for name in CONTROL_PLANES]},
                "keepalived": {"active": True},
            }
            for host in CONTROL_PLANES
        },
        endpoint={host: {"verified": True, "status": 200, "seconds": 0.02, "error": "", "body": "ok"} for host in HOSTS},
        pods={
            "pods": [
                {"node": host, "name": f"probe-{number}", "address": f"10.244.{number}.2", "addresses": [f"10.244.{number}.2"], "error": ""}
                for number, host in enumerate(HOSTS)
            ],
            "connections": [
                {"from_node": one, "to_node": other, "address": f"10.244.{HOSTS.index(other)}.2:8080", "ok": True, "error": ""}
                for one in HOSTS
                for other in HOSTS
                if one != other
            ],
            "dns": [{"node": host, "ok": True, "error": ""} for host in HOSTS],
            "error": "",
        },
        kubelets={},
    )


def marked(world, **more):
    """The lines without a tick."""
    return [line for line in lines(verify(Evidence(**world._asdict(), **more))) if not line.startswith("✓")]
