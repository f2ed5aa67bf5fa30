# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of change endpoint."""

from __future__ import annotations

import copy

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, LEAVING, control_plane, node, plan, worker

VIP, OTHER_VIP, NAME = "198.18.64.10", "198.18.64.9", "api.lab.test"
FLAGS = {flag["name"]: flag["value"] for flag in LEAVING}
USUAL_NAMES = ["kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local", "10.96.0.1"]


def daemon(own=False, manifest="", addresses=(), ports=(), backends=()):
    return {"own": own, "manifest": manifest, "addresses": list(addresses), "ports": list(ports), "backends": list(backends), "further": [], "replaced": False}


class Living:
    """A cluster whose files and ConfigMaps all name one server, at one address."""

    def __init__(self, server, address, control_planes=CONTROL_PLANES, endpoint=True, names=(), flags=FLAGS):
        members, url = (*control_planes, "w1"), f"https://{server}"
        self.found = {host: node(host) for host in CONTROL_PLANES}
        for host in members:
            is_control_plane = host in control_planes
            found = self.found[host] = copy.deepcopy(control_plane(host) if is_control_plane else worker(host))
            found["listening"] = [one for one in found["listening"] if one["process"] not in ("haproxy", "api-health")]
            served = {"name": "apiserver", "path": "", "not_before": None, "not_after": "2099-01-01T00:00:00Z"}
            found["certificates"] = [{**served, "names": [host, ADDRESSES[host], *USUAL_NAMES, *names]}] if is_control_plane else []
            found["endpoint_use"] = {
                "record": None,
                "kubeconfigs": {"admin.conf" if is_control_plane else "kubelet.conf": url},
                "addresses": [address],
                "own_entries": [],
                "resolved_by_others": [],
                "daemons": {"haproxy": [], "keepalived": [], "quorum-api-health": []},
                "flags": dict(flags) if is_control_plane else {},
                "cannot_sign": "",
                "references": {"config_maps": {"kube-proxy": url, "cluster-info": url}, "pods": {}, "daemon_sets": ["podnet"]} if is_control_plane else None,
            }
        server_fields = {"certSANs": list(names), "extraArgs": [{"name": name, "value": value} for name, value in {"v": "2", **flags}.items()]}
        document = {"apiVersion": "kubeadm.k8s.io/v1beta4", "apiServer": server_fields, **({"controlPlaneEndpoint": server} if endpoint else {})}
        self.cluster = {
            **copy.deepcopy(CLUSTER),
            "endpoint": server if endpoint else None,
            "documents": {**CLUSTER["documents"], "cluster": yaml.safe_dump(document)},
            "nodes": [one for one in CLUSTER["nodes"] if one["name"] in members],
            "etcd_members": [one for one in CLUSTER["etcd_members"] if one["name"] in members],
        }
        self.members = members

    def use(self, host):
        return self.found[host]["endpoint_use"]

    def proxies(self, port, hosts=CONTROL_PLANES, own=False, static=False, vip=VIP, listens="0.0.0.0"):
        """HAProxy on these hosts, and keepalived with the address on the last one."""
        for host in hosts:
            manifest = "/etc/kubernetes/manifests/{}.yaml" if static else ""
            daemons = self.use(host)["daemons"]
            daemons["haproxy"] = [daemon(own, manifest.format("haproxy"), ports=[port], backends=["198.18.64.11:6443", "cp2.example.org:6443"])]
            daemons["keepalived"] = [daemon(own, manifest.format("keepalived"), addresses=[vip])] if vip else []
            daemons["quorum-api-health"] = [daemon(own=True)] if own and host in CONTROL_PLANES else []
            self.found[host]["listening"].append({"port": port, "address": listens, "process": "haproxy"})
        if vip:
            self.found[hosts[-1]]["interfaces"][1]["addresses"].append({"address": vip, "prefix": 32})
        return self

    def named(self, address):
        for host in self.members:
            self.use(host)["own_entries"] = [{"name": NAME, "address": address}]
        return self

    def plan(self, inputs=None, procedure="change_endpoint", **options):
        return plan(found=self.found, cluster=self.cluster, workers=("w1",), procedure=procedure, inputs=inputs, **options)

    def refusal(self, inputs=None, **options):
        with pytest.raises(Refused) as refused:
            self.plan(inputs, **options)
        return str(refused.value)


def single():
    return Living("198.18.64.11:6443", "198.18.64.11", control_planes=("cp1",), endpoint=False, flags={})


def ours():
    return Living(f"{NAME}:16443", VIP, names=[NAME, VIP]).proxies(16443, own=True).named(VIP)


def moved_from_guide():
    """All has moved, and the last stage is left."""
    living = ours()
    for host in living.members:
        living.use(host)["record"] = {"since": "2026-01-01T00:00:00Z", "servers": ["old.lab.test:8443", f"{NAME}:16443"], "addresses": [VIP], "virtual": []}
        living.found[host]["has_old_endpoint"] = True
    living.found["cp1"]["certificates"][0]["names"].append("old.lab.test")
    living.found["cp1"]["listening"].append({"port": 8443, "address": "0.0.0.0", "process": "haproxy"})
    living.use("cp1")["daemons"]["haproxy"][0]["ports"].append(8443)
    return living
