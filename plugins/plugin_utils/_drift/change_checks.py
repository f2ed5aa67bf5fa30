# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of what the inventory would change on an existing cluster."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Documents, scalar
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address, release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import (
    ADVICE_FOR_NEW_CLUSTERS,
    MINORS,
    OLDEST_FOR_NEW_CLUSTERS,
    advice_for_unsupported,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_new_version(situation: Situation) -> Iterator[Problem]:
    if situation.course.initialise and situation.request.restoration is None and situation.kubernetes_minor < OLDEST_FOR_NEW_CLUSTERS:
        yield Problem("cluster_kubernetes_version", f"Kubernetes {situation.version} is not supported for a new cluster", ADVICE_FOR_NEW_CLUSTERS)


def check_version(situation: Situation) -> Iterator[Problem]:
    living, inputs = situation.request.cluster, situation.inputs
    if living is None or not living["reachable"] or "cluster_kubernetes_version" in situation.refused_inputs:
        return
    if "new version" in situation.request.procedure.aspects:
        return
    # Without kubeadm-config, check_changes has the advice that helps.
    if not (living["documents"]["cluster"] or living["name"] or living["version"] or situation.request.restoration):
        return
    # While an upgrade is under way, those who join get what the others have.
    if inputs.kubernetes_version != living["version"] and not situation.upgrade_under_way:
        is_newer = (release(inputs.kubernetes_version) or ()) > (release(living["version"] or "") or ())
        write = "write the cluster's value" + (", or run `ansible-playbook quorum.kubeadm.upgrade`, which upgrades the cluster" if is_newer else "")
        there = release(living["version"] or "")
        wrong = f"is {inputs.kubernetes_version}, but the cluster has {living['version'] or 'none'}"
        if there and there[1] not in MINORS:
            wrong, write = f"{wrong}, which is not supported", advice_for_unsupported(there[1])
        elif situation.request.restoration and situation.request.restoration.snapshot:
            wrong, write = f"is {inputs.kubernetes_version}, but the snapshot has {living['version'] or 'none'}", "write the snapshot's version"
        yield Problem("cluster_kubernetes_version", wrong, write)


def _networks(texts: Iterable[str]) -> str:
    return ", ".join(str(ipaddress.ip_network(text)) for text in texts)


def _changed_endpoint(situation: Situation, endpoint: str | None) -> Iterator[Problem]:
    refused = {"cluster_endpoint_name", "cluster_endpoint_type"} & situation.refused_inputs
    if situation.has_endpoint_already or "new endpoint" in situation.request.procedure.aspects or refused:
        return
    there, change = split_endpoint(endpoint), "run `ansible-playbook quorum.kubeadm.change_endpoint`"
    if there is None:
        write = f"write none, and leave out the other cluster_endpoint_ inputs; or {change}, which gives the cluster this endpoint"
        yield Problem("cluster_endpoint_type", f"is {situation.inputs.endpoint_type}, but the cluster has no controlPlaneEndpoint", write)
        return
    if any(there[0] in former(host.found) and situation.endpoint_host == str(host.address) for host in situation.control_planes):
        return  # The endpoint is the address of a control plane, and moves with it.
    write = f"cluster_endpoint_name: {there[0]} and cluster_endpoint_port: {there[1]}"
    if not situation.endpoint_type.named:
        yield Problem("cluster_endpoint_type", f"is none, but the cluster has the endpoint {endpoint}", f"write external if someone else serves it, {write}")
    else:
        wrong = f"is {situation.endpoint_host_port}, but the cluster has {endpoint}"
        yield Problem("cluster_endpoint_name", wrong, f"write the cluster's value, {write}; or {change}: every kubeconfig contains them")


def _further_addresses(host: Host) -> list[Address]:
    """Those that are in the network of another of its addresses."""
    own = [(address, network) for _name, address, network in host.networks() if not address.is_loopback]
    return [one for one, _network in own if one != host.address and any(one in network for other, network in own if other != one)]


def _dropped_address(situation: Situation) -> Iterator[Problem]:
    """Kubelets, pods and clients are connected to the virtual IP. One that nobody has, or that is in no network of its holder, serves none of them."""
    aspects, wanted = situation.request.procedure.aspects, situation.endpoint_address if situation.endpoint_type.floating else None
    if not aspects.isdisjoint({"diagnosing", "new endpoint"}) or situation.with_old_endpoint or not (situation.proxies and situation.course.serving):
        return
    if not situation.has_endpoint_already or {"cluster_endpoint_address", "cluster_endpoint_type"} & situation.refused_inputs:
        return
    hosts = [(host, host.found) for host in (*situation.hosts.values(), *situation.leaving) if host.found]
    used = {as_address(one) for host, found in hosts if host.state in MEMBER_STATES and found["resolved"] for one in found["resolved"]["hosts_file"]}
    held = [one for host, found in hosts if "keepalived.service" in found["own_proxies"] for one in _further_addresses(host)]
    for old in dict.fromkeys(one for one in held if one in used and one != wanted):
        subject, given = ("cluster_endpoint_address", wanted) if wanted else ("cluster_endpoint_type", situation.inputs.endpoint_type)
        write = f"write {old if wanted else 'vip'}; or run `ansible-playbook quorum.kubeadm.change_endpoint`, which keeps {old} until no node uses it"
        yield Problem(subject, f"is {given}, but the nodes use the virtual IP {old}", write)


def check_endpoint_stays(situation: Situation) -> Iterator[Problem]:
    """What only `change_endpoint` applies."""
    living = situation.request.cluster
    if living and not ("diagnosing" in situation.request.procedure.aspects and situation.with_old_endpoint):
        yield from _changed_endpoint(situation, living["endpoint"])
    yield from _dropped_address(situation)


def check_changes(situation: Situation) -> Iterator[Problem]:
    """What can never change on an existing cluster; what another procedure applies is no problem, and drift tells of it."""
    living, inputs = situation.request.cluster, situation.inputs
    if living is None or not living["reachable"]:
        return
    diagnosing = "diagnosing" in situation.request.procedure.aspects
    if not (living["documents"]["cluster"] or living["name"] or living["version"]):
        yield from () if diagnosing else [Problem("this cluster", "the ConfigMap kubeadm-config is missing or damaged", RUN_REPAIR)]
        return
    given = {
        "cluster_name": (inputs.name, living["name"], "the name cannot be changed"),
        "cluster_dns_domain": (inputs.dns_domain, living["dns_domain"], "the domain of Services cannot be changed"),
        "cluster_pod_subnets": (_networks(inputs.pod_subnets), _networks(living["pod_subnets"]), "the pod network cannot be changed"),
        "cluster_service_subnets": (_networks(inputs.service_subnets), _networks(living["service_subnets"]), "the Service network cannot be changed"),
    }
    yield from check_endpoint_stays(situation)
    for name, (wanted, there, reason) in given.items():
        if wanted != there and name not in situation.refused_inputs:
            write = "write the cluster's value" if there else f"write {name}: []"
            yield Problem(name, f"is {wanted or 'empty'}, but the cluster has {there or 'none'}", f"{write}; {reason}")
    yield from _changed_documents(situation, living["documents"])
    members = {member["name"]: member["addresses"] for member in living["nodes"]}
    for host in situation.nodes:
        known = [address for address in members.get(host.name, []) if as_address(address) and not former(host.found)]
        advertised = host.found.get("node_ip") if host.found and host.lacks_node_ip else None
        # Of an address that is on none of its networks, that is said already.
        if host.state in MEMBER_STATES and host.address and host.interface and known and str(host.address) not in [*known, advertised]:
            yield Problem(
                f"cluster_node_address of {host.host}",
                f"{host.address} ({host.address_source}) is not the node's address in the cluster, {listed(known)}",
                "write the cluster's value; to change it, remove the node from the cluster and join it again",
            )


def check_read_files(situation: Situation) -> Iterator[Problem]:
    """What API servers of the cluster read, and a new one has to find at its start."""
    living, joining = situation.request.cluster, situation.joining_as(control_plane=True)
    flags = (living["documents"]["cluster"] or "") if living and joining else ""
    there = [file["path"] for file in api_server_files.files(situation.inputs)]
    missing = [path for path in api_server_fields.PATHS.values() if path in flags and path not in there]
    if missing:
        yield Problem(
            listed(joining),
            f"would not start as a control plane: the cluster's API servers read {listed(missing)}, which the inventory does not describe any more",
            "run `ansible-playbook quorum.kubeadm.reconfigure` first, which removes it from the cluster's configuration",
        )


def _changed_documents(situation: Situation, documents: Documents) -> Iterator[Problem]:
    """What can never change of kubeadm's documents."""
    inputs = situation.inputs
    driver = scalar(documents["kubelet"] or "", "cgroupDriver")
    if driver and driver != inputs.cgroup_driver and "cluster_cgroup_driver" not in situation.refused_inputs:
        yield Problem(
            "cluster_cgroup_driver",
            f"is {inputs.cgroup_driver}, but the cluster has {driver}",
            "write the cluster's value: a node cannot change its driver while pods run on it",
        )
    directory = (scalar(documents["cluster"] or "", "certificatesDir") or situation.certificates_dir).rstrip("/")
    if directory != situation.certificates_dir and "cluster_kubeadm_config" not in situation.refused_inputs:
        wrong = f"has the certificates in {situation.certificates_dir}, but the cluster has them in {directory}"
        yield Problem("cluster_kubeadm_config", wrong, f"write certificatesDir: {directory} into it; certificates are not moved")
    name = "caCertificateValidityPeriod"
    wanted, there = inputs.kubeadm_config.get(name), scalar(documents["cluster"] or "", name)
    if wanted and there and duration(str(wanted)) != duration(there):
        yield Problem(
            "cluster_kubeadm_config",
            f"has {name} {wanted}, but the cluster's CA was made for {there}",
            "write the cluster's value, or leave it out; the validity of an existing CA cannot be changed",
        )
    etcd = ((yaml.safe_load(documents["cluster"] or "") or {}).get("etcd") or {}).get("local") or {}
    described = (inputs.kubeadm_config.get("etcd") or {}).get("local") or {}
    for name in ("serverCertSANs", "peerCertSANs"):
        if documents["cluster"] and situation.etcd.beside_api_servers and set(described.get(name) or []) != set(etcd.get(name) or []):
            yield Problem(
                "cluster_kubeadm_config",
                f"has etcd.local.{name} {listed(described.get(name) or []) or 'not'}, but the cluster has {listed(etcd.get(name) or []) or 'none'}",
                "write the cluster's value; these names are in certificates that kubeadm creates when a node joins, and keeps when it renews them",
            )
