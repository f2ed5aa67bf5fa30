# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lasting objects that `kubeadm init` creates, by its phases. kubeadm prints its add-ons on request, but not its other roles and bindings."""

from __future__ import annotations

from typing import Any

SYSTEM, PUBLIC, RBAC = "kube-system", "kube-public", "rbac.authorization.k8s.io"
PROXY, DNS = "addon/kube-proxy", "addon/coredns"
WORKLOADS = {PROXY: f"DaemonSet {SYSTEM}/kube-proxy", DNS: f"Deployment {SYSTEM}/coredns"}
KUBEADM_CONFIG, KUBELET_CONFIG, PROXY_CONFIG, COREFILE = (f"ConfigMap {SYSTEM}/{one}" for one in ("kubeadm-config", "kubelet-config", "kube-proxy", "coredns"))
PROXY_ACCOUNT, DNS_ACCOUNT = f"ServiceAccount {SYSTEM}/kube-proxy", f"ServiceAccount {SYSTEM}/coredns"
CLUSTER_INFO, DNS_SERVICE = f"ConfigMap {PUBLIC}/cluster-info", f"Service {SYSTEM}/kube-dns"
ADMINISTRATORS, KUBELET_CLIENT = "ClusterRoleBinding kubeadm:cluster-admins", "ClusterRoleBinding kubeadm:apiserver-kubelet-client"
# Deleting these turns off anonymous discovery, and the automatic approval of new nodes.
HARDENING = (f"RoleBinding {PUBLIC}/kubeadm:bootstrap-signer-clusterinfo", "ClusterRoleBinding kubeadm:node-autoapprove-bootstrap")

_TOKENS, _NODES = ("Group", "system:bootstrappers:kubeadm:default-node-token"), ("Group", "system:nodes")
_REQUESTS = "system:certificates.k8s.io:certificatesigningrequests"


def split(name: str) -> tuple[str, str, str]:
    """The kind, namespace and name in `Kind namespace/name`."""
    kind, _space, rest = name.partition(" ")
    namespace, _slash, own = rest.rpartition("/")
    return kind, namespace, own


def collection(name: str) -> str:
    """The path at which an object is created."""
    kind, namespace, _own = split(name)
    api = f"apis/{RBAC}" if "Role" in kind else "apis/apps" if name in WORKLOADS.values() else "api"
    return f"/{api}/v1{'/namespaces/' if namespace else ''}{namespace}/{kind.lower()}s"


def path(name: str) -> str:
    return f"{collection(name)}/{split(name)[2]}"


def _binding(kind: str, role: str, *subjects: tuple[str, str]) -> dict[str, Any]:
    return {"roleRef": {"apiGroup": RBAC, "kind": kind, "name": role}, "subjects": [{"apiGroup": RBAC, "kind": of, "name": name} for of, name in subjects]}


def _readers(config_map: str, role: str, *subjects: tuple[str, str]) -> dict[str, dict[str, Any]]:
    _kind, namespace, name = split(config_map)
    rule = {"apiGroups": [""], "resources": ["configmaps"], "resourceNames": [name], "verbs": ["get"]}
    return {f"Role {namespace}/{role}": {"rules": [rule]}, f"RoleBinding {namespace}/{role}": _binding("Role", role, *subjects)}


_KUBEADM = _readers(KUBEADM_CONFIG, "kubeadm:nodes-kubeadm-config", _TOKENS, _NODES)
_KUBELET = _readers(KUBELET_CONFIG, "kubeadm:kubelet-config", _NODES, _TOKENS)
_BOOTSTRAP = {
    **_readers(CLUSTER_INFO, "kubeadm:bootstrap-signer-clusterinfo", ("User", "system:anonymous")),
    "ClusterRole kubeadm:get-nodes": {"rules": [{"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}]},
    "ClusterRoleBinding kubeadm:get-nodes": _binding("ClusterRole", "kubeadm:get-nodes", _TOKENS),
    "ClusterRoleBinding kubeadm:kubelet-bootstrap": _binding("ClusterRole", "system:node-bootstrapper", _TOKENS),
    "ClusterRoleBinding kubeadm:node-autoapprove-bootstrap": _binding("ClusterRole", f"{_REQUESTS}:nodeclient", _TOKENS),
    "ClusterRoleBinding kubeadm:node-autoapprove-certificate-rotation": _binding("ClusterRole", f"{_REQUESTS}:selfnodeclient", _NODES),
    KUBELET_CLIENT: _binding("ClusterRole", "system:kubelet-api-admin", ("User", "kube-apiserver-kubelet-client")),
}
# tests/long/test_repair_objects.py compares these with kubeadm's.
RULES = {ADMINISTRATORS: _binding("ClusterRole", "cluster-admin", ("Group", "kubeadm:cluster-admins")), **_KUBEADM, **_KUBELET, **_BOOTSTRAP}
# In the order of creation: no pod starts without its ServiceAccount, so that comes after all that the pod needs.
PHASES = {
    "upload-config/kubeadm": (KUBEADM_CONFIG, *_KUBEADM),
    "upload-config/kubelet": (KUBELET_CONFIG, *_KUBELET),
    "bootstrap-token": (CLUSTER_INFO, *_BOOTSTRAP),
    PROXY: (
        PROXY_CONFIG,
        "ClusterRoleBinding kubeadm:node-proxier",
        f"Role {SYSTEM}/kube-proxy",
        f"RoleBinding {SYSTEM}/kube-proxy",
        PROXY_ACCOUNT,
        WORKLOADS[PROXY],
    ),
    DNS: (COREFILE, "ClusterRole system:coredns", "ClusterRoleBinding system:coredns", DNS_SERVICE, DNS_ACCOUNT, WORKLOADS[DNS]),
}
OBJECTS = tuple(name for names in PHASES.values() for name in names)
# Their absence would stop or mislead other procedures.
ESSENTIAL = (KUBEADM_CONFIG, KUBELET_CONFIG, *(name for name in (*PHASES[PROXY], *PHASES[DNS]) if not name.startswith("Role")))
# Their absence stops only a join.
FOR_JOINS = (CLUSTER_INFO, *_KUBEADM, *_KUBELET, *(name for name in _BOOTSTRAP if name != KUBELET_CLIENT and not name.endswith("rotation")))
# The parts of the ClusterConfiguration that can disable a phase.
SECTIONS = {PROXY: "proxy", DNS: "dns"}


def is_skipped(phase: str, skip_phases: list[str]) -> bool:
    parent = phase.partition("/")[0]
    return any(one in (phase, parent, f"{parent}/all") for one in skip_phases)
