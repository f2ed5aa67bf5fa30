# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe kubeadm's documents: what has an input of its own goes there, and of the rest, what neither kubeadm nor the collection would set anyway."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_keys import socket_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, remembered_marks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, PATCHES, flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import TOLERATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import drift, structure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import PATHS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_documents, kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api, evictions, reservations, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import INPUTS, Description, Facts, RefusedAdoption, mapping
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import FieldPath, leaves, nested
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of

# The inputs for the documents that API servers read, by the flag that names the file.
API_SERVER_INPUTS = {
    "audit-policy-file": "audit_policy",
    "authentication-config": "authentication_config",
    "authorization-config": "authorization_config",
    "admission-control-config-file": "admission_config",
}
# The fields of the ClusterConfiguration that other inputs describe, or that none can.
ELSEWHERE = ("kubernetesVersion", "clusterName", "controlPlaneEndpoint", "imageRepository", "networking")
EXTERNAL_ETCD = ("etcd", "external")
KUBELET_ELSEWHERE = (("cgroupDriver",), ("containerRuntimeEndpoint",))
# An entry of a list by its position, or with None a whole field.
Piece = tuple[FieldPath, int | None]


def _without(fields: Mapping[FieldPath, Any], piece: Piece) -> dict[FieldPath, Any]:
    path, position = piece
    rest = [] if position is None else [*fields[path][:position], *fields[path][position + 1 :]]
    return {other: rest if other == path else value for other, value in fields.items() if other != path or rest}


def set_accepted(name: str, document: Mapping[str, Any], description: Description, host: str | None = None) -> None:
    """Set an input to a document without the fields that the input refuses, and note each of those."""
    fields = leaves(document)
    while faults := read(INPUTS[name], nested(fields))[1]:
        pieces: list[Piece] = [(path, one) for path, value in fields.items() for one in (range(len(value)) if value and isinstance(value, list) else [None])]
        # From the end, since a fault names an entry by its position.
        smaller = (_without(fields, piece) for piece in reversed(pieces))
        fields = next((rest for rest in smaller if faults[0] not in read(INPUTS[name], nested(rest))[1]), {})
        description.note("unmanaged", f"cluster_{name}", f"the cluster {faults[0][0]}, so the inventory lacks it; {faults[0][1]}", *filter(None, [host]))
    description.set(host, **{name: nested(fields)})


def _own_fields(stored: Mapping[str, Any], *implied: Mapping[str, Any]) -> dict[FieldPath, Any]:
    """The fields of a document that are not empty, and that the `implied` documents do not have. Lists of named entries are compared by entry."""
    given = {path: value for document in implied for path, value in leaves(document).items()}
    fields = {}
    for path, value in leaves(stored).items():
        is_named = isinstance(value, list) and all(isinstance(item, dict) and "name" in item for item in value)
        rest = [item for item in value if _entry(item) not in map(_entry, given.get(path) or [])] if is_named else value
        if structure.by_name({"field": rest}) and value != given.get(path):
            fields[path] = rest
    return fields


def _entry(item: Mapping[str, Any]) -> dict[str, Any]:
    """kubeadm does not store a field that is false."""
    return {name: value for name, value in item.items() if value}


def describe_cluster(facts: Facts, description: Description) -> None:
    """The name, version and networks."""
    cluster = facts.cluster
    description.set(
        name=cluster["name"],
        pod_subnets=cluster["pod_subnets"],
        service_subnets=cluster["service_subnets"],
        dns_domain=cluster["dns_domain"],
        image_repository=facts.configuration.get("imageRepository"),
        cgroup_driver=mapping(cluster["documents"]["kubelet"]).get("cgroupDriver"),
    )
    # Also if it is the default, which a later release changes.
    description.shared["kubernetes_version"] = cluster["version"]
    networks = f"pods {' and '.join(cluster['pod_subnets']) or 'without a CIDR'}, Services {' and '.join(cluster['service_subnets'])}"
    description.note("described", "Kubernetes", f"{cluster['version']}; {networks}")
    if trial := trial_of(facts.found):
        description.note("described", "upgrade", f"{trial}; to finish it, first write {trial.new} into cluster_kubernetes_version")


def _encryption(host: str, facts: Facts, description: Description) -> None:
    """The inverse of encryption.files."""
    try:
        resources = json.loads(facts.text(host, encryption_at_rest.FILE))["resources"]
        layout = encryption_at_rest.layout({"resources": resources})
        writer = next(iter(layout.values()))[0]
    except (AttributeError, IndexError, KeyError, StopIteration, TypeError, ValueError):
        raise RefusedAdoption(Problem(host, f"{encryption_at_rest.FILE} is not the JSON that the collection writes", "restore it from a backup")) from None
    keys = [key for entry in resources for provider in entry["providers"] for settings in provider.values() for key in (settings or {}).get("keys", [])]
    sockets = [socket_of(one) for providers in layout.values() for one in providers if one["kind"] == encryption_at_rest.KMS]
    # Generated keys stay on the control planes, and a file without any key is the first step to one.
    if sockets or (keys and not writer["name"].startswith(encryption_at_rest.GENERATED)):
        description.set(
            encryption_keys=list({key["name"]: key for key in keys if not key["name"].startswith(encryption_at_rest.GENERATED)}.values()),
            encryption_provider=writer["kind"],
            encryption_kms_socket=next(iter(sockets), None),
            encryption_resources=list(layout),
        )
    description.note("described", "encryption at rest", f"{', '.join(layout)}, by {writer['kind']}")


def _api_server_files(host: str, facts: Facts, description: Description) -> None:
    """The documents that the collection has written for an API server, if that reads them."""
    manifest = facts.text(host, f"/{API_SERVER_MANIFEST}")
    for name, input_name in API_SERVER_INPUTS.items():
        if flag(manifest, name) == PATHS[name]:
            fields = {field: value for field, value in mapping(facts.text(host, PATHS[name])).items() if field not in ("apiVersion", "kind")}
            description.set(None, **{input_name: None if fields == api_server_files.AUDIT_POLICY else fields}, audit_log=input_name == "audit_policy" or None)
    if flag(manifest, encryption_at_rest.FILE_FLAG) == encryption_at_rest.FILE:
        _encryption(host, facts, description)


def _cluster_configuration(facts: Facts, description: Description) -> None:
    stored = leaves({name: value for name, value in facts.configuration.items() if name not in ELSEWHERE})
    flags = {one["name"]: one["value"] for one in stored.get(("apiServer", "extraArgs")) or []}
    of_etcd = {one["name"]: one["value"] for one in stored.get(("etcd", "local", "extraArgs")) or []}
    names = stored.pop(("apiServer", "certSANs"), None) or []
    # What the collection adds to kubeadm's defaults.
    ours = (
        {"shutdown-delay-duration", "shutdown-watch-termination-grace-period"} <= set(flags)
        and description.get("endpoint_name") in names
        and all(facts.found[host]["kubelet"].get("has_node_ip", True) for host in description.nodes if host in facts.found)
    )
    timeout = of_etcd.get("election-timeout", "")
    description.set(kubeadm_defaults=not ours, etcd_election_timeout=int(timeout) if timeout.isdigit() else None)
    implied = kubeadm_documents.cluster_configuration(description.situation(facts))
    description.set(extra_sans=[name for name in names if name not in implied["apiServer"].get("certSANs", [])])
    defaults = {**mapping(facts.defaults["cluster"]), "certificatesDir": "/etc/kubernetes/pki"}
    fields = _own_fields(nested(stored), defaults, implied)
    if (budget := description.get("node_loss_budget")) and ("apiServer", "extraArgs") in fields:
        # A budget has once set these for every pod. As the owner's flags they would stay.
        former = [{"name": name, "value": str(evictions.early(budget))} for name in TOLERATIONS]
        if own := [flag for flag in fields.pop(("apiServer", "extraArgs")) if flag not in former]:
            fields["apiServer", "extraArgs"] = own
    if facts.has_external_etcd:
        description.set(etcd_topology="external")
        # kubeadm's default.
        if fields.get((*EXTERNAL_ETCD, "httpEndpoints")) == fields.get((*EXTERNAL_ETCD, "endpoints")):
            fields.pop((*EXTERNAL_ETCD, "httpEndpoints"), None)
    set_accepted("kubeadm_config", nested(fields), description)


def _kubelet(facts: Facts, description: Description) -> None:
    implied = next(iter(kubeadm_documents.kubelet_configurations(description.situation(facts)).values()))
    fields = _own_fields(mapping(facts.cluster["documents"]["kubelet"]), mapping(facts.defaults["kubelet"]), implied)
    # kubeadm sets resolvConf on each node that has systemd-resolved.
    own = {path: value for path, value in fields.items() if path not in KUBELET_ELSEWHERE and (path, value) != (("resolvConf",), drift.SYSTEMD_RESOLVED)}
    set_accepted("kubelet_config", nested(own), description)


def _kube_proxy(facts: Facts, description: Description) -> None:
    if "kube-proxy" not in facts.cluster["addons"]:
        description.note("stays", "kube-proxy", "is not installed")
        return
    manifests = (document for document in yaml.load_all(facts.defaults["addons"], structure.LOADER) if document)
    default = next(one["data"]["config.conf"] for one in manifests if (one["kind"], one["metadata"]["name"]) == ("ConfigMap", "kube-proxy"))
    stored = mapping(facts.cluster["documents"]["kube_proxy"])
    implied = timings.quicker_sync(stored) if description.situation(facts).inputs.node_loss_budget else {}
    set_accepted("kube_proxy_config", nested(_own_fields(stored, mapping(default), implied)), description)


def _patches(host: str, facts: Facts, description: Description) -> None:
    """The patch that sets one kubelet apart follows from that host's fields, which are found as differences of its files."""
    patches = {name: text for name, text in facts.directory(host, f"/{PATCHES}").items() if not name.startswith(".")}
    patches.pop(kubeadm_patches.OF_THIS_NODE, None)
    description.patches |= {name: text for name, text in patches.items() if not name.endswith(reservations.SUFFIX)}


def _node_loss(facts: Facts, description: Description) -> None:
    """Each input is known by a file or an object of the collection's; the same flags without these are the owner's."""
    nodes = [facts.found[host] for host in description.nodes if host in facts.found]
    description.set(
        node_loss_budget=min(filter(None, (node["heartbeats"]["budget"] for node in nodes if "heartbeats" in node)), default=None),
        reserve_resources=any(name.endswith(reservations.SUFFIX) for host in description.nodes for name in facts.directory(host, f"/{PATCHES}")),
        orderly_shutdown=any(node.get("orderly_shutdown") for node in nodes),
    )
    description.set(None, **dns_and_api.adopted(facts.cluster))


def _marks(facts: Facts, description: Description) -> None:
    """The labels and taints that an inventory has set; those of others stay theirs."""
    nodes = {node["name"]: node for node in facts.cluster["nodes"]}
    for host in description.situation(facts).nodes:
        node = nodes.get(host.name)
        if node is None:
            continue
        marks, taints = remembered_marks(node["annotations"]), list(map(taint_text, node["taints"]))
        description.set(
            host.host,
            node_labels={name: node["labels"][name] for name in marks if name in node["labels"]},
            node_taints=[taint for mark in marks for taint in taints if taint_kind(taint) == mark],
        )
        if host.control_plane and f"{CONTROL_PLANE_LABEL}:NoSchedule" not in map(taint_kind, taints):
            description.groups["workers"].append(host.host)


def describe(facts: Facts, description: Description) -> None:
    """Describe what the cluster's ConfigMaps say. Takes the endpoint as described."""
    control_planes = [host for host in description.groups["control_planes"] if host in facts.files]
    _api_server_files(control_planes[0], facts, description)
    _patches(control_planes[0], facts, description)
    description.set(kubelet_serving_certificates=any(facts.found[host]["kubelet_serving"]["approver"] for host in control_planes))
    _node_loss(facts, description)
    _cluster_configuration(facts, description)
    _kubelet(facts, description)
    _kube_proxy(facts, description)
    _marks(facts, description)


def leave_defaults_open(facts: Facts, description: Description) -> None:
    """What the cluster merely lacks is no choice of its owner. Without these inputs, every playbook but `reconfigure` keeps it as it is."""
    for name in ("kubelet_serving_certificates", "reserve_resources", "orderly_shutdown", "dns_on_every_node", "pods_use_endpoint"):
        description.shared.pop(name, None)
    # The default cannot tell that an endpoint elsewhere has a route to pods.
    is_elsewhere = description.get("endpoint_type") == "external" or description.all_hosts != description.nodes
    if is_elsewhere and dns_and_api.adopted(facts.cluster)["pods_use_endpoint"]:
        description.shared["pods_use_endpoint"] = True
