# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of cluster plan."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import Verdict
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

from builders.samples import clean_machine

OURS, OTHERS = (f"sha256:{digit * 64}" for digit in "ab")
ADDRESSES = {
    "cp1": "198.18.64.11",
    "cp2": "198.18.64.12",
    "cp3": "198.18.64.13",
    "cp4": "198.18.64.14",
    "w1": "198.18.64.21",
    "w2": "198.18.64.22",
    "w3": "198.18.64.23",
    "lb1": "198.18.64.31",
    "lb2": "198.18.64.32",
}
CONTROL_PLANES, WORKERS = ("cp1", "cp2", "cp3"), ("w1", "w2", "w3")
SIX = (*CONTROL_PLANES, *WORKERS)
INPUTS: dict[str, Any] = {
    "cluster_endpoint_name": "api.lab.test",
    "cluster_endpoint_address": "198.18.64.10",
    "cluster_statistics_password": "not-for-print",
    "cluster_kubernetes_version": "1.37.2",
    # Nothing is written there, but whoever runs the tests must be allowed to.
    "cluster_snapshot_directory": "/var/tmp/quorum-snapshots",
}

# For tests of other subjects: turns off the defaults for nodes, which test_defaults_node_loss.py is about.
PLAIN_NODES: dict[str, Any] = {
    "cluster_node_loss_budget": 0,
    **{
        f"cluster_{name}": False for name in ("dns_on_every_node", "pods_use_endpoint", "orderly_shutdown", "reserve_resources", "kubelet_serving_certificates")
    },
}
# The flags by which an API server leaves in order.
LEAVING = [{"name": "shutdown-delay-duration", "value": "5s"}, {"name": "shutdown-watch-termination-grace-period", "value": "10s"}]


def node(host: str, **differs: Any) -> dict[str, Any]:
    return clean_machine(host, ADDRESSES[host], **differs)


def control_plane(host: str, **differs: Any) -> dict[str, Any]:
    listening = [
        {"port": port, "address": "::", "process": process}
        for port, process in (
            (6443, "kube-apiserver"),
            (10250, "kubelet"),
            (2379, "etcd"),
            (2380, "etcd"),
            (10257, "kube-controller-manager"),
            (10259, "kube-scheduler"),
        )
    ]
    listening += [{"port": port, "address": "0.0.0.0", "process": "haproxy"} for port in (16443, 1080)]
    listening += [{"port": 16445, "address": "0.0.0.0", "process": "api-health"}]
    member = {"state": "control_plane", "ca_hash": OURS, "node_name": host, "api_ready": True, "listening": listening, "kubelet": {"version": "1.37.2"}}
    return node(host, **{**member, "own_proxies": ["haproxy.service"], **differs})


def worker(host: str, **differs: Any) -> dict[str, Any]:
    listening = [{"port": 10250, "address": "::", "process": "kubelet"}]
    member = {"state": "worker", "ca_hash": OURS, "node_name": host, "listening": listening, "kubelet": {"version": "1.37.2"}}
    return node(host, **{**member, **differs})


def living(*without: str) -> dict[str, Any]:
    """What all hosts are found to be in a cluster that is complete but for these."""
    there = {host: control_plane(host) for host in CONTROL_PLANES} | {host: worker(host) for host in WORKERS}
    return {host: node(host) if host in without else found for host, found in there.items()}


CLUSTER: dict[str, Any] = {
    "reachable": True,
    "reason": None,
    "endpoint": "api.lab.test:16443",
    "name": "kubernetes",
    "version": "1.37.2",
    "dns_domain": "cluster.local",
    "etcd_problem": None,
    "pod_subnets": ["10.244.0.0/16"],
    "service_subnets": ["10.96.0.0/12"],
    "documents": {
        "cluster": "caCertificateValidityPeriod: 87600h0m0s\nclusterName: kubernetes\n",
        "kubelet": "apiVersion: kubelet.config.k8s.io/v1beta1\ncgroupDriver: systemd\n",
        "kube_proxy": "mode: iptables\n",
    },
    "addons": {"calico-node": "quay.io/calico/node:v3.33.0"},
    "calico_pools": [{"name": "default-ipv4-ippool", "cidr": "10.244.0.0/16", "ipip": "Never", "vxlan": "Always"}],
    "nodes": [
        {
            "name": host,
            "addresses": [ADDRESSES[host]],
            "version": "1.37.2",
            "ready": True,
            "control_plane": host in CONTROL_PLANES,
            "annotations": {},
            "taints": [],
        }
        for host in SIX
    ],
    "etcd_members": [
        {
            "name": host,
            "peer_urls": [f"https://{ADDRESSES[host]}:2380"],
            "healthy": True,
            "learner": False,
            "leader": False,
            "db_size": 3624960,
            "db_in_use": 1634304,
        }
        for host in CONTROL_PLANES
    ],
    "lease": None,
    "strict_budgets": [],
    "bootstrap_tokens": [],
    "certificates_uploaded": False,
}


def images(version: str, etcd: str = "3.6.14-0") -> dict[str, str]:
    names = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
    return {"etcd": f"registry.k8s.io/etcd:{etcd}", **{name: f"registry.k8s.io/{name}:v{version}" for name in names}}


# What an upgrade asks of each node beside: nobody uses what goes away.
FACTS: dict[str, Any] = {"etcd_mb": 100, "deprecated_apis": [], "metrics_problem": None}
RUN = "controller/boot/4026531836/4711/812345"
LEASE = {"procedure": "reboot", "run": RUN, "since": "2026-11-28T16:53:28Z", "steps": [], "failed": ""}


def at(version: str, **others: str) -> dict[str, Any]:
    """A complete cluster of one version, but for hosts that have another one."""
    versions = {host: others.get(host, version) for host in SIX}
    found = {
        host: (control_plane if host in CONTROL_PLANES else worker)(
            host,
            kubelet={"version": has},
            images=images(has) if host in CONTROL_PLANES else {},
            upgrade=FACTS,
            containerd={"version": "2.3.7", "candidate": None},
        )
        for host, has in versions.items()
    }
    nodes = [{**node, "version": versions[node["name"]]} for node in CLUSTER["nodes"]]
    return copy.deepcopy({"found": found, "cluster": {**CLUSTER, "version": version, "nodes": nodes}})


def request(
    *,
    inputs: dict[str, Any] | None = None,
    hosts: dict[str, dict[str, Any]] | None = None,
    found: dict[str, Any] | None = None,
    control_planes: tuple[str, ...] = CONTROL_PLANES,
    workers: tuple[str, ...] = WORKERS,
    proxies: tuple[str, ...] = (),
    run: tuple[str, ...] | None = None,
    cluster: dict[str, Any] | None = None,
    procedure: str = "site",
    said: Sequence[str] = (),
    words: dict[str, Any] | None = None,
    lease_verdict: Verdict = "unknown",
    vault: bool = True,
) -> Request:
    """Three control planes and three workers, clean machines, but for what is given; a host found as None was not reached."""
    everyone = tuple(dict.fromkeys((*control_planes, *workers, *proxies)))
    variables = {host: {**INPUTS, **(inputs or {}), **(hosts or {}).get(host, {})} for host in everyone}
    there: dict[str, Any] = {host: node(host) for host in everyone if host in ADDRESSES} | (found or {})
    return Request(
        groups=Groups(control_planes, workers, proxies),
        run=frozenset(() if not PROCEDURES[procedure].needs_hosts else everyone if run is None else run),
        variables=copy.deepcopy(variables),
        found=copy.deepcopy({host: facts for host, facts in there.items() if facts is not None}),
        cluster=copy.deepcopy(cluster),  # type: ignore[arg-type]
        procedure=PROCEDURES[procedure],
        said=frozenset(said),
        words=words or {},
        lease_verdict=lease_verdict,
        vault=vault,
    )


def plan(**differs: Any) -> Plan:
    return make_plan(request(**differs))


def steps(made: Plan) -> dict[str, str]:
    return {host: planned["step"] for host, planned in made["nodes"].items()}


def upgrade(cluster: dict[str, Any], version: str = "1.37.2", **differs: Any) -> Plan:
    inputs = {"cluster_kubernetes_version": version, **differs.pop("inputs", {})}
    return plan(**cluster, procedure="upgrade", inputs=inputs, **differs)


def with_etcd(*tags: str, version: str = "1.36.5") -> dict[str, Any]:
    cluster = at(version)
    for host, tag in zip(CONTROL_PLANES, tags):
        cluster["found"][host]["images"] = images(version, etcd=tag)
    return cluster


KUBEADMS_ETCD = ("3.6.8-0",) * 3


def cluster(**differs: Any) -> dict[str, Any]:
    return {**copy.deepcopy(CLUSTER), **differs}


def walked(**differs: Any) -> Plan:
    return plan(**{"procedure": "reboot", "found": living(), "cluster": CLUSTER, **differs})


def with_vip(host: str, found: dict[str, Any]) -> dict[str, Any]:
    interfaces = copy.deepcopy(found[host]["interfaces"])
    interfaces[1]["addresses"].append({"address": "198.18.64.10", "prefix": 24})
    return {**found, host: {**found[host], "interfaces": interfaces}}


def marked(*hosts: str, ready: bool = True) -> list[dict[str, Any]]:
    marks = {"quorum.kubeadm/maintenance": RUN}
    return [{**node, "ready": ready or node["name"] not in hosts, "annotations": marks if node["name"] in hosts else {}} for node in CLUSTER["nodes"]]
