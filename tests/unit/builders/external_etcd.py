# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of external etcd."""

from __future__ import annotations

import copy
from dataclasses import replace

import yaml
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import CONTROL_PLANES, FACTS, SIX, at, request
from builders.samples import clean_machine, condition

ETCD = {"etcd1": "198.18.64.51", "etcd2": "198.18.64.52", "etcd3": "198.18.64.53", "etcd4": "198.18.64.54"}
THREE = ("etcd1", "etcd2", "etcd3")
CA = "sha256:" + "e" * 64
THEIRS = {"endpoints": ["https://192.0.2.31:2379"], **{field: f"/etc/etcd-client/{field}" for field in ("caFile", "certFile", "keyFile")}}
EXTERNAL = {"cluster_etcd_topology": "external", "cluster_kubeadm_config": {"etcd": {"external": THEIRS}}}


def url(host):
    return f"https://{ETCD[host]}:2379"


def facts(**differs):
    return {"ca_hash": CA, "has_ca_key": True, "dedicated": False, "name": None, "address": None, **differs}


def machine(host, **differs):
    return clean_machine(host, ETCD[host], **differs)


def with_data(host):
    return condition(host, leftovers={"cni": [], "static_pods": ["etcd.yaml"], "etcd": ["member"]})


def etcd_host(host, version="1.37.2", tag="3.7.0-0", **differs):
    running = {
        "etcd": facts(dedicated=True, name=host, address=ETCD[host]),
        "kubelet": {"version": version},
        "images": {"etcd": f"registry.k8s.io/etcd:{tag}"},
        "listening": [{"port": port, "address": ETCD[host], "process": name} for port, name in ((2379, "etcd"), (2380, "etcd"), (10248, "kubelet"))],
        "condition": with_data(host),
        "containerd": {"version": "2.3.7", "candidate": None},
        "upgrade": FACTS,
    }
    return machine(host, **{**running, **differs})


def member(host, **differs):
    state = {"healthy": True, "learner": False, "leader": host == "etcd1", "db_size": 2**30, "db_in_use": 2**20}
    return {"name": host, "id": host, "peer_urls": [f"https://{ETCD[host]}:2380"], **state, **differs}


def cluster_with(external, version="1.37.2", members=()):
    there = at(version)
    for host in CONTROL_PLANES:
        found = there["found"][host]
        found["etcd"], found["listening"] = facts(), [one for one in found["listening"] if one["process"] != "etcd"]
        del found["images"]["etcd"]
    there["cluster"]["documents"]["cluster"] += yaml.safe_dump({"etcd": {"external": external}})
    there["cluster"] |= {"etcd_members": [], "external_etcd": {"members": list(members), "problem": None}}
    return there


def dedicated(version="1.37.2", tag="3.7.0-0", sick=(), **found):
    there = cluster_with({"endpoints": list(map(url, THREE))}, version, [member(host, healthy=host not in sick) for host in THREE])
    there["found"] |= {host: etcd_host(host, version, tag) for host in THREE} | found
    return there


def asking(etcd=THREE, found=None, inputs=None, run=None, **options):
    found = {host: machine(host) for host in etcd if host in ETCD} | (found or {})
    made = request(found=found, inputs={"cluster_etcd_topology": "dedicated", **(inputs or {})}, **options)
    variables = {**{host: copy.deepcopy(made.variables["cp1"]) for host in etcd}, **made.variables}
    return replace(made, etcd_hosts=etcd, variables=variables, run=frozenset(run or (*SIX, *etcd)) if made.run else made.run)


def plan(**options):
    return make_plan(asking(**options))
