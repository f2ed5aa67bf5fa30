# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a cluster is from its objects."""

from __future__ import annotations

from typing import Any, Iterable, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.external import ExternalEtcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens import CERTIFICATES_SECRET, BootstrapToken, bootstrap_tokens

CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane"
# How the annotations begin that this collection gives to nodes.
OURS = "quorum.kubeadm/"
# Of a node that a procedure has entered and not left: the run that did so.
MAINTENANCE = f"{OURS}maintenance"
# Of a node that stays in maintenance until its owner resumes it: the run that suspended it.
SUSPENDED = f"{OURS}suspended"
# Of a node with labels and taints of the inventory: which they are.
MARKS = f"{OURS}marks"
# Of a node whose hook after the return has yet to run.
HOOK_PENDING = f"{OURS}hook-pending"
# Of the Lease by which procedures keep out of each other's way.
LEASE = "quorum.kubeadm"
PROCEDURE, STEPS, FAILED = (f"{OURS}{name}" for name in ("procedure", "steps", "failed"))
OPTIONS = f"{OURS}options"
# The playbook that holds it without recording any progress, such as `site`. The other annotations may be those of an unfinished procedure.
BORROWER = f"{OURS}borrower"
# How those steps continue, after their time, which say that a host is done.
COMPLETED = "completed "


class Taint(TypedDict):
    """A taint of a node."""

    key: str
    value: str | None
    effect: str


class Node(TypedDict):
    """A node as the cluster knows it: `version` is the kubelet's, `runtime` the container runtime's name and version, `annotations` are ours alone.

    `machine` has the `machine_id` and the `product_uuid` that its kubelet reports. `reserves` is whether it keeps CPU from its pods; older archives lack it.
    """

    name: str
    ready: bool
    unschedulable: bool
    control_plane: bool
    version: str
    runtime: str
    machine: dict[str, str]
    addresses: list[str]
    pod_cidrs: list[str]
    labels: dict[str, str]
    annotations: dict[str, str]
    taints: list[Taint]
    reserves: bool


class Documents(TypedDict):
    """The documents that kubeadm keeps in ConfigMaps of kube-system, YAML as it stands there; None where there is none."""

    cluster: str | None
    kubelet: str | None
    kube_proxy: str | None


class Budget(TypedDict):
    """A PodDisruptionBudget that lets none of its pods go now: of so many pods so many are healthy, and so many have to be."""

    namespace: str
    name: str
    pods: int
    healthy: int
    required: int


class _OfNewerLeases(TypedDict, total=False):
    """The options of the command that started the run, and the playbook that has borrowed the Lease."""

    options: str
    borrower: str


class ProcedureLease(_OfNewerLeases):
    """The Lease of the procedures: `run` is empty when its run has ended without having finished, and `failed` then says why."""

    procedure: str
    run: str
    since: str
    steps: list[str]
    failed: str


class Pool(TypedDict):
    """A pool of Calico's, with the network it gives addresses of; `ipip` and `vxlan` are Always, CrossSubnet or Never."""

    name: str
    cidr: str
    ipip: str
    vxlan: str


class _OfSomeClusters(TypedDict, total=False):
    """What only a cluster with an external etcd has, and the time of the oldest object that was read."""

    external_etcd: ExternalEtcd
    created: str


class Cluster(_OfSomeClusters):
    """A living cluster."""

    reachable: bool
    reason: str | None
    endpoint: str | None
    name: str | None
    version: str | None
    dns_domain: str | None
    pod_subnets: list[str]
    service_subnets: list[str]
    documents: Documents
    addons: dict[str, str]
    calico_pools: list[Pool]
    nodes: list[Node]
    etcd_members: list[Member]
    etcd_problem: str | None
    lease: ProcedureLease | None
    strict_budgets: list[Budget]
    bootstrap_tokens: list[BootstrapToken]
    certificates_uploaded: bool


def parse_node(node: Mapping[str, Any]) -> Node:
    """Read a Node object."""
    status, spec, metadata = node.get("status", {}), node.get("spec", {}), node["metadata"]
    return Node(
        name=metadata["name"],
        ready=any(one["type"] == "Ready" and one["status"] == "True" for one in status.get("conditions", [])),
        unschedulable=bool(spec.get("unschedulable")),
        control_plane=CONTROL_PLANE_LABEL in metadata.get("labels", {}),
        version=status.get("nodeInfo", {}).get("kubeletVersion", "").lstrip("v"),
        runtime=status.get("nodeInfo", {}).get("containerRuntimeVersion", ""),
        machine={name: status.get("nodeInfo", {}).get(key, "").lower() for name, key in (("machine_id", "machineID"), ("product_uuid", "systemUUID"))},
        addresses=[one["address"] for one in status.get("addresses", []) if one["type"] == "InternalIP"],
        pod_cidrs=list(spec.get("podCIDRs", [])),
        labels=dict(metadata.get("labels", {})),
        annotations={name: value for name, value in metadata.get("annotations", {}).items() if name.startswith(OURS)},
        taints=[Taint(key=one["key"], value=one.get("value"), effect=one["effect"]) for one in spec.get("taints", [])],
        reserves=status.get("allocatable", {}).get("cpu") != status.get("capacity", {}).get("cpu"),
    )


def scalar(document: str, key: str) -> str | None:
    """Return the scalar of a key in one of kubeadm's documents; of several, the one nearest to the top level."""
    found = yaml_reader.search(document, lambda entry: entry.name == key)
    return min(found, key=lambda entry: len(entry.path)).value if found else None


def _list(text: str | None) -> list[str]:
    return [one.strip() for one in (text or "").split(",") if one.strip()]


# Workloads of kube-system whose images tell of a version: those that kubeadm brings, and those of pod networks, by their names and kinds.
ADDONS = {"kube-proxy": "DaemonSet", "coredns": "Deployment", **{row.daemon_set: "DaemonSet" for row in POD_NETWORKS.values()}}

# What parse_cluster reads of kube-system besides the bootstrap tokens, as kubectl names it.
NAMED = (
    *(f"configmap/{name}" for name in ("kubeadm-config", "kubelet-config", "kube-proxy")),
    *(f"{kind.lower()}/{name}" for name, kind in ADDONS.items()),
    f"lease/{LEASE}",
    f"secret/{CERTIFICATES_SECRET}",
)


def _addons(named: Mapping[tuple[str, str], Mapping[str, Any]]) -> dict[str, str]:
    """Return the image of the first container of each addon that is there."""
    found = {name: named.get((kind, name)) for name, kind in ADDONS.items()}
    return {name: one["spec"]["template"]["spec"]["containers"][0]["image"] for name, one in found.items() if one}


def parse_pools(objects: Iterable[Mapping[str, Any]]) -> list[Pool]:
    """Read Calico's IPPools, those aside that give no addresses any more."""
    return [
        Pool(
            name=pool["metadata"]["name"],
            cidr=pool["spec"]["cidr"],
            ipip=pool["spec"].get("ipipMode") or "Never",
            vxlan=pool["spec"].get("vxlanMode") or "Never",
        )
        for pool in objects
        if pool["kind"] == "IPPool" and not pool["spec"].get("disabled")
    ]


def parse_lease(lease: Mapping[str, Any] | None) -> ProcedureLease | None:
    """Read the Lease of the procedures; None where there is none."""
    if lease is None:
        return None
    annotations = lease["metadata"].get("annotations", {})
    parsed = ProcedureLease(
        procedure=annotations.get(PROCEDURE, ""),
        run=lease.get("spec", {}).get("holderIdentity") or "",
        since=lease.get("spec", {}).get("acquireTime") or "",
        steps=annotations.get(STEPS, "").splitlines(),
        failed=annotations.get(FAILED, ""),
    )
    if OPTIONS in annotations:
        parsed["options"] = annotations[OPTIONS]
    if BORROWER in annotations:
        parsed["borrower"] = annotations[BORROWER]
    return parsed


def holding_procedure(lease: Mapping[str, Any]) -> str:
    """The procedure of the run that holds a parsed Lease."""
    return str(lease.get("borrower") or lease["procedure"])


def is_only_borrowed(lease: Mapping[str, Any]) -> bool:
    """Whether a parsed Lease has no record of an unfinished procedure."""
    return bool(lease.get("borrower") == lease["procedure"])


def entered_hosts(lease: Mapping[str, Any] | None) -> set[str]:
    """The names of the hosts whose visit a parsed Lease records as begun."""
    return {step.partition(" enters ")[2] for step in lease["steps"]} if lease else set()


def strict_budgets(budgets: Iterable[Mapping[str, Any]]) -> list[Budget]:
    """Return the PodDisruptionBudgets, out of all, that have pods and let none of them go."""
    statuses = [(one["metadata"], one.get("status", {})) for one in budgets]
    return [
        Budget(
            namespace=metadata["namespace"],
            name=metadata["name"],
            pods=status["expectedPods"],
            healthy=status.get("currentHealthy", 0),
            required=status.get("desiredHealthy", 0),
        )
        for metadata, status in statuses
        if status.get("expectedPods", 0) > 0 and status.get("disruptionsAllowed", 0) < 1
    ]


def parse_cluster(nodes: Iterable[Mapping[str, Any]], objects: Iterable[Mapping[str, Any]]) -> Cluster:
    """Read the cluster from its Nodes and from kube-system's Secrets, ConfigMaps, DaemonSets, Deployments and Leases, leaving everything secret behind."""
    everything = list(objects)
    named = {(one["kind"], one["metadata"]["name"]): one for one in everything}

    def kept(config_map: str, key: str) -> str | None:
        text: str | None = named.get(("ConfigMap", config_map), {}).get("data", {}).get(key)
        return text

    documents = Documents(
        cluster=kept("kubeadm-config", "ClusterConfiguration"),
        kubelet=kept("kubelet-config", "kubelet"),
        kube_proxy=kept("kube-proxy", "config.conf"),
    )
    configuration = documents["cluster"] or ""
    version = scalar(configuration, "kubernetesVersion")
    cluster = Cluster(
        reachable=True,
        reason=None,
        endpoint=scalar(configuration, "controlPlaneEndpoint"),
        name=scalar(configuration, "clusterName"),
        version=version.lstrip("v") if version else None,
        dns_domain=scalar(configuration, "dnsDomain"),
        pod_subnets=_list(scalar(configuration, "podSubnet")),
        service_subnets=_list(scalar(configuration, "serviceSubnet")),
        documents=documents,
        addons=_addons(named),
        calico_pools=[],
        nodes=sorted((parse_node(node) for node in nodes), key=lambda node: node["name"]),
        etcd_members=[],
        etcd_problem=None,
        lease=parse_lease(named.get(("Lease", LEASE))),
        strict_budgets=[],
        bootstrap_tokens=bootstrap_tokens(one for one in everything if one["kind"] == "Secret"),
        certificates_uploaded=("Secret", CERTIFICATES_SECRET) in named,
    )
    if times := list(filter(None, (one["metadata"].get("creationTimestamp") for one in everything))):
        cluster["created"] = min(times)
    return cluster


def unreachable(reason: str) -> Cluster:
    """Return what is known of a cluster that does not answer: why."""
    cluster = parse_cluster([], [])
    cluster["reachable"], cluster["reason"] = False, reason
    return cluster


def remembered_marks(annotations: Mapping[str, str]) -> list[str]:
    """Return the labels and taints that an earlier inventory has given a node: labels by their names, taints as `key:effect`."""
    return [mark for mark in annotations.get(MARKS, "").split(",") if mark]
