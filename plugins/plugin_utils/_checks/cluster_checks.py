# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with a cluster as it is described and found: one small check each, all of them run."""

from __future__ import annotations

import ipaddress
import itertools
import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import fields
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state import Documents, scalar
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import IDENTITY
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import is_loopback_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.machine_condition import KERNEL_DEFAULTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_serving import REQUIRES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates import KUBELET_CLIENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks import (
    endpoint_checks,
    machine_checks,
    new_nodes,
    node_files,
    package_checks,
    procedure_checks,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures import encryption, encryption_checks, removal_checks, snapshot_checks, upgrade_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render import api_server_files, calico_manifest, kubeadm_patches, kubeconfig, node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas import api_server_fields, component_fields, feature_gates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources import cluster_bundle, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.calico_manifest import ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import (
    DEFINITIONS,
    PREFIX,
    ClusterInputs,
    HostInputs,
    Network,
    Problem,
    as_address,
    is_dns_name,
    normalized,
    release,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.cluster_model import Host, Situation, grouped, what_is_lost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_flags import OF_ETCD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.connections import UNKNOWN, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd_topology import is_wasteful
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.firewall_rules import check_firewall, warn_of_firewalls
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import MEANT, differs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.phrases import listed, shortened
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import (
    RECONFIGURE,
    RENEW_CERTIFICATES,
    RESTORE,
    SITE,
    UPGRADE,
    Aspect,
    refused_words,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.removal import dead_members, remove_command

# By the id of /etc/os-release; of EL the first number of the version counts.
DEBIAN_LIKE = {"debian": ("12", "13"), "ubuntu": ("22.04", "24.04", "26.04")}
EL, EL_MAJORS = ("rhel", "centos", "rocky", "almalinux", "ol"), ("9", "10")
SYSTEMS = "Debian 12 or 13, Ubuntu 22.04, 24.04 or 26.04, or EL 9 or 10"

# Upstream's packages and images, by what `uname -m` says.
ARCHITECTURES = ("x86_64", "aarch64", "ppc64le", "s390x")

# kubeadm's defaults for the part of the pod network that a node gets.
NODE_PREFIX = {4: 24, 6: 64}
# PodSubnetNodeMaskMaxDiff in cmd/kubeadm/app/constants/constants.go.
LARGEST_ROOM = 16
OLDEST_CONTAINERD = {36: (2, 0, 0), 37: (2, 0, 0)}


# Who takes part.


def check_groups(_situation: Situation) -> Iterator[Problem]:
    """Kept for importers: a host may be in any of the groups."""
    return iter(())


def _unreached(situation: Situation, hosts: list[str]) -> Iterator[Problem]:
    said = situation.request.silent
    silent = [situation.hosts[host] for host in hosts]
    for reason, alike in grouped(silent, lambda host: explain(said[host.host]) if host.host in said else None).items():
        why = f" ({reason.wrong})" if reason else ""
        yield Problem(listed(alike), f"could not be reached or read{why}", reason.write if reason else UNKNOWN)


def check_reached(situation: Situation) -> Iterator[Problem]:
    yield from _unreached(situation, [host.host for host in situation.hosts.values() if host.in_run and host.found is None])
    for host in situation.hosts.values():
        if host.in_run and host.found and host.found["busy"]:
            yield Problem(
                host.host,
                f"a kubeadm that an earlier run has started is still at work ({listed(host.found['busy'])})",
                "wait for it or end it, and run again",
            )


def check_variables(situation: Situation) -> Iterator[Problem]:
    for name, meant in situation.unread.items():
        if name in situation.request.said:
            yield Problem(f"-e {name}", "is no input, and has no effect here", f"write -e {meant}")
            continue
        known = name in MEANT
        yield Problem(name, "is no input, and has no effect here", f"write {meant}; if another tool needs {name}, set both" if known else f"write {meant}")


def check_systems(situation: Situation) -> Iterator[Problem]:
    for host in situation.hosts.values():
        if host.found:
            system = host.found["system"]
            major = system["version_id"].partition(".")[0]
            if system["version_id"] not in DEBIAN_LIKE.get(system["id"], ()) and not (system["id"] in EL and major in EL_MAJORS):
                runs = system["name"] or f"{system['id']} {system['version_id']}"
                yield Problem(host.host, f"runs {runs}, which is not supported", f"install {SYSTEMS}")
            elif system["architecture"] not in ARCHITECTURES:
                wrong = f"has a processor or a system of {system['architecture']}, for which there is no Kubernetes"
                yield Problem(host.host, wrong, f"take a machine of {' or '.join(ARCHITECTURES)}")


def check_names(situation: Situation) -> Iterator[Problem]:
    for host in situation.nodes:
        if len(host.name) > 63 or not is_dns_name(host.name):
            wrong = "cannot be the name of a node" if host.name == host.host else f"{host.name!r} cannot be the name of a node"
            yield Problem(host.host, wrong, "use at most 63 lower-case letters, digits, dashes and dots in the inventory")
        if host.name == situation.inputs.endpoint_name:
            yield Problem("cluster_endpoint_name", f"{host.name} is the name of a node", "write another name")
    for name, hosts in grouped(situation.nodes, lambda host: host.name).items():
        # Of a name that every machine has for itself, machine_checks says more.
        if len(hosts) > 1 and not is_loopback_name(name):
            write = "give each its own by `hostnamectl hostname`, or in the inventory, with the address in ansible_host"
            yield Problem(listed(hosts), f"have the same name {name}", write)


# Addresses and networks.


def _is_one_machine(situation: Situation, hosts: list[str]) -> bool:
    """Whether hosts that have one address are one machine by several names, and not several machines that were given one address."""
    there = [situation.hosts[host] for host in hosts]
    ways = {situation.request.variables.get(host, {}).get("ansible_host") for host in hosts}
    # Copies of one machine may have its id, and each an address of its hypervisor alone.
    known = {(host.found["condition"]["machine_id"], host.found["hostname"]) for host in there if host.found}
    return len(ways) == 1 and len(known) < 2 and not any(host.inputs.node_address for host in there)


def check_addresses(situation: Situation) -> Iterator[Problem]:
    proxies = situation.proxies
    addresses = grouped((host for host in situation.hosts.values() if host.address), lambda host: host.address)
    for address, hosts in addresses.items():
        if len(hosts) > 1 and _is_one_machine(situation, hosts):
            write = "write into ansible_host of each where it is, or take one of them out of the inventory"
            yield Problem(listed(hosts), f"are one machine, that of {address}", write)
        elif len(hosts) > 1:
            yield Problem(listed(hosts), f"have the same address {address}", "give each its own by cluster_node_address")
    for host in situation.hosts.values():
        own = [str(address) for _name, address, _network in host.networks() if not address.is_loopback]
        subject = f"cluster_node_address of {host.host}"
        if host.address is None:
            # Of a host that did not answer, the reason is said already.
            if (host.in_run or host.control_plane or host in proxies) and host.host not in situation.request.silent:
                yield Problem(subject, "is not set, and the host has no known address", "write the host's address in the cluster")
        elif host.found and len(addresses[host.address]) == 1 and (not host.interface or host.address.is_loopback):
            yield Problem(subject, f"{host.address} ({host.address_source}) is on none of its networks", f"write one of {listed(own)}")


def check_families(situation: Situation) -> Iterator[Problem]:
    families = {name: [network.version for other, network in situation.subnets if other == name] for name, _network in situation.subnets}
    pods, services = families.get("cluster_pod_subnets"), families.get("cluster_service_subnets")
    if not pods or not services:
        for name in ("cluster_pod_subnets", "cluster_service_subnets"):
            if name not in situation.refused_inputs and name not in families:
                yield Problem(name, "is empty", "write at least one network")
        return
    if pods != services:
        yield Problem(
            "cluster_service_subnets",
            f"has the families {listed(f'IPv{version}' for version in services)}, cluster_pod_subnets {listed(f'IPv{version}' for version in pods)}",
            "write networks of the same families, in the same order",
        )
        return
    # Of an address that is on none of a host's networks, that is said already.
    others = [host for host in situation.nodes if host.address and host.address.version != pods[0] and (host.interface or not host.found)]
    if others:
        has = f"has the address {others[0].address}" if len(others) == 1 else f"have addresses such as {others[0].address}"
        version = others[0].address.version if others[0].address else 0
        other = "change the order of the networks" if version in pods else f"write IPv{version} networks into cluster_pod_subnets and cluster_service_subnets"
        # An address that no host has cannot be written.
        has_one = all(any(address.version == pods[0] and not address.is_loopback for _name, address, _net in host.networks()) for host in others)
        write = f"set cluster_node_address to an IPv{pods[0]} address, or {other}" if has_one else other
        yield Problem(listed(host.host for host in others), f"{has}, but the first pod network is IPv{pods[0]}", write)
    for host in situation.nodes:
        if host in others:
            continue
        if host.found and host.interface and len(pods) > 1 and host.second_address(pods[1], situation.endpoint_address) is None:
            yield Problem(
                host.host,
                f"has no IPv{pods[1]} address on {host.interface}, which a dual-stack cluster needs",
                "give it one, or write one pod network and one Service network",
            )


def check_networks(situation: Situation) -> Iterator[Problem]:
    for (name, network), (other_name, other) in itertools.combinations(situation.subnets, 2):
        if network.overlaps(other):
            yield Problem(name, f"{network} overlaps {other} of {other_name}", "write networks that do not overlap")
    # What is known of a host that was not reached is its address alone.
    of_hosts = grouped((host for host in situation.hosts.values() if host.address), lambda host: host.network or ipaddress.ip_network(str(host.address)))
    # A node of the cluster has the pods' network on its interfaces; a machine that is none yet should have it on none.
    for host in situation.hosts.values():
        networks = {network for name, address, network in host.networks() if not address.is_loopback and not is_pod_interface(name)}
        for network in networks if host.state == "clean" and not situation.is_taken_back(host) else ():
            if host.host not in of_hosts.setdefault(network, []):
                of_hosts[network].append(host.host)
    for (name, network), (of_host, hosts) in itertools.product(situation.subnets, of_hosts.items()):
        if network.overlaps(of_host):
            yield Problem(name, f"{network} overlaps {of_host}, the network of {listed(hosts)}", "write a network that nothing else uses")
    vip = situation.endpoint_address
    for name, network in situation.subnets:
        # An address of the nodes' own network is not to blame for a network that covers it all.
        if vip is not None and vip in network and not any(vip in of_host and network.overlaps(of_host) for of_host in of_hosts):
            yield Problem("cluster_endpoint_address", f"{vip} is inside {network} of {name}", "write an address outside the pods' and Services' networks")


def _flags(component: Mapping[str, Any]) -> dict[str, str]:
    """The flags that the user gives a part of the control plane."""
    return {flag["name"]: flag["value"] for flag in component.get("extraArgs", [])}


def _part_of_node(situation: Situation, network: Network) -> tuple[str, int]:
    """The flag that sets which part of a pod network each node gets, if there is one, and the prefix length of that part."""
    flags = _flags(situation.inputs.kubeadm_config.get("controllerManager", {}))
    said = {name: int(value) for name, value in flags.items() if name.startswith("node-cidr-mask-size")}
    flag = next((name for name in ("node-cidr-mask-size", f"node-cidr-mask-size-ipv{network.version}") if name in said), "")
    return flag, said.get(flag, NODE_PREFIX[network.version])


def check_room(situation: Situation) -> Iterator[Problem]:
    for network in (network for name, network in situation.subnets if name == "cluster_pod_subnets"):
        flag, of_node = _part_of_node(situation, network)
        room = 2 ** max(0, of_node - network.prefixlen)
        if flag and not 0 <= of_node - network.prefixlen <= LARGEST_ROOM:
            wrong = f"has {flag} {of_node}, and the pod network is {network}"
            yield Problem("cluster_kubeadm_config", wrong, f"write a number from {network.prefixlen} to {network.prefixlen + LARGEST_ROOM}")
        elif flag and room < len(situation.nodes):
            wrong = f"has {flag} {of_node}, with which {network} has room for {room} nodes, and there are {len(situation.nodes)}"
            yield Problem("cluster_kubeadm_config", wrong, "write a larger number, or leave it out")
        elif room < len(situation.nodes):
            yield Problem("cluster_pod_subnets", f"{network} has room for {room} nodes, and there are {len(situation.nodes)}", "write a larger network")


# Versions and where they come from.


def check_containerd(situation: Situation) -> Iterator[Problem]:
    inputs, oldest = situation.inputs, OLDEST_CONTAINERD.get(situation.kubernetes_minor)
    distribution = situation.containerd_source == "distribution"
    package = "containerd" if distribution else "containerd.io"
    if situation.containerd_source == "bundle":
        bundle = situation.bundle_path(situation.version)
        version = cluster_bundle.containerd_version(bundle) if bundle else None
        if version and inputs.containerd_version not in ("", version):
            yield Problem(
                "cluster_containerd_version",
                f"is {inputs.containerd_version}, but {bundle} has containerd {version}",
                "leave it out, or make the bundle with that version",
            )
        elif version and oldest and (release(version) or ()) < oldest and not inputs.allow_old_containerd:
            yield Problem(
                "cluster_bundle_path",
                f"{bundle} has containerd {version}, and Kubernetes {situation.version} requires {oldest[0]}.{oldest[1]} or later",
                "make the bundle with a later one, or set cluster_allow_old_containerd to true",
            )
        return
    for host in situation.nodes:
        if host.in_run and host.found:
            # What is installed stays, unless an exact version is wanted.
            version = inputs.containerd_version or host.found["containerd"]["version"] or (host.found["containerd"]["candidate"] if distribution else None)
            newest = host.found["containerd"]["candidate"] if distribution else None
            if version is None and distribution:
                yield Problem(host.host, "its distribution has no containerd package", "set cluster_containerd_source to repository or bundle")
            elif newest and version != host.found["containerd"]["version"] and (release(version or "") or ()) > (release(newest) or ()):
                wrong = f"its distribution has containerd {newest}, and cluster_containerd_version is {version}"
                yield Problem(host.host, wrong, "leave that out, or set cluster_containerd_source to repository or bundle")
            elif version and oldest and (release(version) or ()) < oldest and not inputs.allow_old_containerd:
                yield Problem(
                    host.host,
                    f"containerd {version} does not support Kubernetes {situation.version}, which requires {oldest[0]}.{oldest[1]} or later",
                    "set cluster_containerd_version to a later one, cluster_containerd_source to repository or bundle, or cluster_allow_old_containerd to true",
                )
            there = host.found["containerd"]
            docker = there.get("docker")
            if docker and there["package"] != package and version != there["version"] and not situation.keeps_containerd(host):
                yield Problem(
                    host.host,
                    f"{package} {version} would take the place of the package {there['package']}, and {docker}, which needs that, would go with it",
                    f"leave out cluster_containerd_version, which keeps containerd {there['version']}, or remove {docker} if nobody needs it",
                )


def check_bundle(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    if not situation.uses_bundle or {"cluster_bundle_path", "cluster_kubernetes_version"} & situation.refused_inputs:
        return
    if not inputs.bundle_path:
        source = "cluster_install_source" if inputs.install_source == "bundle" else "cluster_containerd_source"
        yield Problem("cluster_bundle_path", f"is not set, and {source} is bundle", "write the bundle's directory on the controller")
        return
    hosts = [host for host in situation.nodes if host.in_run and not situation.left_to_upgrade(host)]
    for version in dict.fromkeys([situation.version_of(host) for host in hosts] or [situation.version]):
        # Nodes that have everything are given nothing, and what they are given is verified there again.
        new = [
            host for host in hosts if situation.version_of(host) == version and (situation.course.steps[host.host] != "none" or not _has_kubelet(host, version))
        ]
        bundle = situation.bundle_path(version)
        found = cluster_bundle.faults(
            bundle,
            version,
            kubernetes=inputs.install_source == "bundle",
            containerd=situation.containerd_source == "bundle",
            contents=bool(new),
        )
        for fault in found:
            if isinstance(fault, cluster_bundle.OtherVersion):
                yield Problem(
                    "cluster_kubernetes_version",
                    f"is {version}, but {bundle} holds Kubernetes {fault.there}",
                    f"write {fault.there}, or the path of a bundle of {version} into cluster_bundle_path",
                )
            else:
                yield Problem("cluster_bundle_path", f"{bundle}: {fault}", "make or copy it again, or write {version} in the path where there is one for each")


def check_repository(situation: Situation) -> Iterator[Problem]:
    """A URL that names a minor version leads to the packages of that version alone."""
    inputs = situation.inputs
    written = re.search(r"(?<![0-9.])v?1\.([2-9][0-9])(?![0-9.])", inputs.repository_url)
    if inputs.install_source == "packages" and written and int(written[1]) != situation.kubernetes_minor:
        yield Problem(
            "cluster_repository_url",
            f"{inputs.repository_url} is for Kubernetes 1.{written[1]}, and {situation.version} is wanted",
            f"write {inputs.repository_url[: written.start()]}v{{minor}}{inputs.repository_url[written.end() :]}",
        )


def _has_kubelet(host: Host, version: str) -> bool:
    return host.found is not None and host.found["kubelet"]["version"] == version


def _names_calico(situation: Situation) -> str:
    """The input that says which manifest of Calico is taken."""
    if not situation.calico_manifest:
        return "cluster_calico_version"
    return "cluster_calico_manifest" if situation.inputs.calico_manifest else "cluster_bundle_path"


def _check_flannel(situation: Situation, name: str, source: str, documents: Iterable[Mapping[str, Any]]) -> Iterator[Problem]:
    """flannel has no pods in another network than that of its ConfigMap."""
    data = [one["data"] for one in documents if isinstance(one.get("data"), dict)]
    configuration = next((str(one["net-conf.json"]) for one in data if "net-conf.json" in one), "")
    told = re.search(r'"Network"\s*:\s*"([^"]*)"', configuration)
    pods = next((network for one, network in situation.subnets if one == "cluster_pod_subnets" and network.version == 4), None)
    if told and pods and not _contains(told[1], pods):
        wrong = f"{source} is for the pod network {told[1]}, and cluster_pod_subnets is {pods}"
        yield Problem(name, wrong, f"write {pods} into net-conf.json of a copy, or {told[1]} into cluster_pod_subnets")


def check_pod_network(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    local: list[tuple[str, str]] = []
    settings = None
    if inputs.pod_network == "manifests":
        if not inputs.pod_network_manifests and "cluster_pod_network_manifests" not in situation.refused_inputs:
            yield Problem(
                "cluster_pod_network_manifests", "is empty, and cluster_pod_network is manifests", "write the manifests' paths on the controller, or their URLs"
            )
        local += [("cluster_pod_network_manifests", source) for source in inputs.pod_network_manifests]
    if inputs.pod_network == "calico":
        settings = calico_manifest.CalicoSettings(inputs.pod_subnets, inputs.calico_encapsulation, inputs.calico_backend, inputs.calico_image_registry)
        backends = ["auto", *ENCAPSULATIONS[inputs.calico_encapsulation].backends]
        if inputs.calico_backend not in backends:
            yield Problem("cluster_calico_backend", f"{inputs.calico_backend} cannot do {inputs.calico_encapsulation}", f"write {' or '.join(backends)}")
            settings = settings._replace(backend="auto")
        subject = _names_calico(situation)
        # Reading one takes a second, so those of bundles and of upstream are read for a new cluster alone.
        if inputs.calico_manifest or (situation.course.initialise and subject not in situation.refused_inputs):
            local.append((subject, situation.calico_manifest or calico_manifest.UPSTREAM.format(version=inputs.calico_version)))
    for name, source in local:
        if source.startswith("/") and not os.path.exists(source):
            yield Problem(name, f"there is no {source} on the controller", "write the path of an existing file")
        elif source and (not manifest_source.is_url(source) or (situation.request.online and situation.course.initialise)):
            try:
                documents = manifest_source.documents(source, timeout=10)
                if not documents:
                    yield Problem(name, f"{source} holds no object", "write the path or URL of a manifest")
                elif settings:
                    # As the role does when there is a cluster already.
                    calico_manifest.edit_calico(documents, settings)
                yield from _check_flannel(situation, name, source, documents)
            except manifest_source.Unreadable as error:
                # Without what it advises whoever reads manifests by itself.
                wrong = re.split("; a path or|: write", str(error))[0]
                into = " into cluster_calico_manifest" if name == "cluster_calico_version" else ""
                yield Problem(name, wrong, f"write the path or URL of a manifest that the controller can read{into}")
            except ManifestError as error:
                yield Problem(name, " ".join(str(error).split()), "correct it, or write another one")
            except calico_manifest.CalicoManifestError as error:
                wrong, _semicolon, write = str(error).partition("; ")
                yield Problem(name, f"{source}: {wrong}", write)


def check_kubeconfig(situation: Situation) -> Iterator[Problem]:
    path = situation.inputs.fetch_kubeconfig_to
    fault = kubeconfig.fault(Path(path)) if path else None
    if fault:
        yield Problem("cluster_fetch_kubeconfig_to", *fault)


def check_component_configs(situation: Situation) -> Iterator[Problem]:
    """What depends on other inputs in the documents of kubelets and kube-proxy."""
    inputs = situation.inputs
    for name, since in component_fields.SINCE.items():
        hosts = [host.host for host in situation.nodes if name in host.inputs.kubelet_config]
        if hosts and situation.kubernetes_minor < since:
            wrong = f"has {name}, which the kubelet has since Kubernetes 1.{since}, and {situation.version} is wanted"
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", wrong, "leave it out")
    for domain, hosts in grouped(situation.nodes, lambda host: host.inputs.kubelet_config.get("clusterDomain", inputs.dns_domain)).items():
        if domain != inputs.dns_domain:
            wrong = f"has clusterDomain {domain}, but the Services' domain is {inputs.dns_domain}"
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", wrong, "delete it, and write cluster_dns_domain")
    swapping = [host.host for host in situation.nodes if host.inputs.swap == "keep" and host.inputs.kubelet_config.get("failSwapOn")]
    if swapping:
        yield Problem(f"cluster_kubelet_config of {listed(swapping)}", "has failSwapOn true, and cluster_swap is keep", "leave failSwapOn out")
    told = str(inputs.kube_proxy_config.get("clusterCIDR") or "")
    for name, network in situation.subnets if told else ():
        if name == "cluster_pod_subnets" and not any(_contains(part, network) for part in told.split(",")):
            wrong = f"has clusterCIDR {told}, but the pod network is {network}"
            yield Problem("cluster_kube_proxy_config", wrong, "delete it, and write cluster_pod_subnets")


def check_feature_gates(situation: Situation) -> Iterator[Problem]:
    """No component starts with a gate that its version does not have."""
    inputs, minor = situation.inputs, situation.kubernetes_minor
    of_cluster = (
        ("cluster_kube_proxy_config", inputs.kube_proxy_config.get("featureGates", {})),
        ("cluster_kubeadm_config", feature_gates.of_control_planes(inputs.kubeadm_config)),
    )
    for subject, gates in of_cluster:
        yield from (Problem(subject, *fault) for fault in feature_gates.faults(gates, minor))
    of_kubelets: dict[Problem, list[str]] = {}
    for host in situation.nodes:
        registration = host.inputs.kubeadm_node_config.get("nodeRegistration", {})
        said = {
            "cluster_kubelet_config": host.inputs.kubelet_config.get("featureGates", {}),
            "cluster_kubeadm_node_config": feature_gates.of_flags(registration.get("kubeletExtraArgs")),
        }
        for subject, gates in said.items():
            for fault in feature_gates.faults(gates, minor):
                of_kubelets.setdefault(Problem(subject, *fault), []).append(host.host)
    for problem, hosts in of_kubelets.items():
        yield problem._replace(subject=f"{problem.subject} of {listed(hosts)}")
    unknown = sorted(set(inputs.kubeadm_config.get("featureGates", {})) - set(feature_gates.OF_KUBEADM))
    if unknown and minor >= feature_gates.NEWEST:
        wrong = f"has featureGates with {listed(unknown)}, which kubeadm {situation.version} does not have"
        yield Problem("cluster_kubeadm_config", wrong, "leave it out; those of components are flags, such as apiServer.extraArgs: [{name: feature-gates, ...}]")


# Where kubeadm's pods see files of their host, beside extraVolumes (getHostPathVolumesForTheControlPlane in cmd/kubeadm/app/phases/controlplane/volumes.go).
SEEN_BY_PODS = (
    "/etc/kubernetes/pki/ /etc/ssl/certs/ /etc/pki/ca-trust/ /etc/pki/tls/certs/ /etc/ca-certificates/ /usr/share/ca-certificates/ "
    "/usr/local/share/ca-certificates/ /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf /var/run/secrets/"
)


# Flags that no API server takes beside the file of an input (pkg/kubeapiserver/options of k8s.io/kubernetes), and the fields to write instead.
OF_FILES = {
    "authentication_config": ("(oidc-.*|anonymous-auth)", "jwt and anonymous"),
    "authorization_config": ("authorization-(mode|webhook-.*)", "authorizers"),
}


# DefaultElectionMs in server/embed/config.go of etcd, in milliseconds.
ETCD_ELECTION_TIMEOUT = 1000


def check_static_pods(situation: Situation) -> Iterator[Problem]:
    """What keeps a component of the control plane from starting, for which kubeadm waits four minutes."""
    subject, config = "cluster_kubeadm_config", situation.inputs.kubeadm_config
    own_fields = api_server_files.kubeadms_fields(situation.inputs)
    # They can give a pod volumes, and its probes another way.
    if situation.inputs.kubeadm_patches:
        return
    for name in node_files.COMPONENTS:
        component = config.get(name, {})
        ours = {volume["mountPath"]: volume["name"] for volume in own_fields.get("extraVolumes", [])} if name == "apiServer" else {}
        volumes = {volume.get("mountPath", "").rstrip("/"): volume.get("name") for volume in component.get("extraVolumes", [])}
        for path in [path for path in ours if volumes.get(path, ours[path]) != ours[path]]:
            wrong = f"has the volume {volumes[path]} in apiServer.extraVolumes at {path}, where the collection mounts its own"
            yield Problem(subject, wrong, "leave it out")
        mounts = [*SEEN_BY_PODS.split(), *(f"{path}/" for path in (*ours, *volumes))]
        for flag, path in node_files.read_by_flags(component):
            if not f"{path}/".startswith(tuple(mounts)):
                wrong = f"has the flag {flag} in {name}.extraArgs, and the pod does not see {path}"
                directory = os.path.dirname(path)
                yield Problem(subject, wrong, f"write {name}.extraVolumes: [{{name: files, hostPath: {directory}, mountPath: {directory}}}] beside it")
    flags = _flags(config.get("apiServer", {}))
    if flags.get("anonymous-auth", "").lower() == "false":
        wrong = "has anonymous-auth false, with which the kubelet's probes fail and restart the API server without end"
        yield Problem(subject, wrong, "write cluster_authentication_config in its place, with anonymous.conditions for /livez, /readyz and /healthz")
        return
    if flags.get("allow-privileged", "").lower() == "false":
        yield Problem(subject, "has allow-privileged false, with which neither kube-proxy nor a pod network runs", "leave it out")
    of_etcd = _flags(config.get("etcd", {}).get("local", {}))
    election = situation.inputs.etcd_election_timeout or ETCD_ELECTION_TIMEOUT
    if 5 * int(of_etcd.get("heartbeat-interval", "0")) > election:
        wrong = f"has heartbeat-interval {of_etcd['heartbeat-interval']}, of which etcd wants five in the {election} ms until an election"
        yield Problem(subject, wrong, "write a lower one, or raise cluster_etcd_election_timeout")
    for name in of_etcd:
        if name.startswith("experimental-") and situation.kubernetes_minor >= 37 and "imageTag" not in config["etcd"]["local"]:
            meant = name.removeprefix("experimental-")
            yield Problem(subject, f"has the flag {name}, with which etcd 3.7 does not start", f"write {meant}" if meant in OF_ETCD else "leave it out")
    pair = ("oidc-issuer-url", "oidc-client-id")
    lacking = [name for name in pair if name not in flags]
    if lacking and not situation.inputs.authentication_config and any(name.startswith("oidc-") for name in flags):
        yield Problem(subject, f"has flags of OpenID Connect, and not {listed(lacking)}, without which the API server does not start", "write both beside them")
    for name in node_files.COMPONENTS:
        given = [as_address(flag["value"]) for flag in config.get(name, {}).get("extraArgs", []) if flag["name"] == "bind-address"]
        for host in [host for host in situation.control_planes if host.address in given and len(situation.control_planes) > 1]:
            wrong = f"has bind-address {host.address} in {name}.extraArgs, which {host.host} alone has: on the others it does not start"
            yield Problem(subject, wrong, "leave it out")
    address = as_address(flags.get("bind-address", ""))
    if address is not None and address.is_loopback:
        yield Problem(subject, f"has bind-address {address}, where neither a proxy nor another control plane reaches the API server", "leave it out")
    for name, (pattern, instead) in OF_FILES.items():
        contrary = [flag for flag in flags if re.fullmatch(pattern, flag)] if getattr(situation.inputs, name) else []
        if contrary:
            wrong = f"has the flag{'s' if len(contrary) > 1 else ''} {listed(contrary)}, with which no API server starts beside {PREFIX}{name}"
            yield Problem(subject, wrong, f"write {instead} of {PREFIX}{name} in {'their' if len(contrary) > 1 else 'its'} place")


def check_leases(situation: Situation) -> Iterator[Problem]:
    """How the parts of the control plane learn who works, and which nodes are alive."""
    subject, config = "cluster_kubeadm_config", situation.inputs.kubeadm_config
    flags_of = {name: _flags(config.get(name, {})) for name in ("scheduler", "controllerManager")}
    for name, flags in flags_of.items():
        if flags.get("leader-elect", "true").lower() in ("false", "f", "0") and len(situation.control_planes) > 1:
            wrong = f"has leader-elect {flags['leader-elect']} in {name}.extraArgs, with which those of all control planes work at once"
            yield Problem(subject, wrong, "leave it out")
        # LeaderElectionConfiguration in config/v1alpha1/defaults.go of k8s.io/component-base.
        lease, renewal = flags.get("leader-elect-lease-duration", "15s"), flags.get("leader-elect-renew-deadline", "10s")
        if (duration(lease) or YEAR) <= (duration(renewal) or 0):
            wrong = f"has a leader-elect-lease-duration of {lease} in {name}.extraArgs, which is not longer than the leader-elect-renew-deadline of {renewal}"
            yield Problem(subject, wrong, "write both, the first one longer")
    # Of its lease's duration, a kubelet lets a quarter pass until it renews it (nodeLeaseRenewIntervalFraction in pkg/kubelet/kubelet.go).
    said = flags_of["controllerManager"].get("node-monitor-grace-period")
    grace = duration(said or "50s") or YEAR
    interval = max((host.inputs.kubelet_config.get("nodeLeaseDurationSeconds", 40) for host in situation.nodes), default=40) / 4
    if grace <= interval:
        wrong = f"nodes are NotReady after the {grace:g} s of node-monitor-grace-period, and healthy ones report every {interval:g} s"
        write = f"write {2 * interval:g}s or more there, or a shorter nodeLeaseDurationSeconds into cluster_kubelet_config"
        yield Problem(subject if said else "cluster_kubelet_config", wrong, write)


def check_validity(situation: Situation) -> Iterator[Problem]:
    """How long certificates are valid, of which kubeadm makes what it is told."""
    config, subject = situation.inputs.kubeadm_config, "cluster_kubeadm_config"
    own, of_ca = (duration(str(config.get(name, ""))) for name in ("certificateValidityPeriod", "caCertificateValidityPeriod"))
    if own is not None and own < DAY:
        wrong = f"has certificateValidityPeriod {config['certificateValidityPeriod']}, after which the cluster ends"
        yield Problem(subject, wrong, 'write a day or more, such as "8760h" for a year')
    elif (own or YEAR) > (of_ca or 10 * YEAR):
        wrong = f"has certificates that are valid for longer than their CA, for which it has {config['caCertificateValidityPeriod']}"
        yield Problem(subject, wrong, 'write a longer caCertificateValidityPeriod, such as "87600h" for ten years')


# Seconds. What kubeadm gives certificates, and ten times as much its CA (CertificateValidityPeriod in cmd/kubeadm/app/constants/constants.go).
DAY = 86400
YEAR = 365 * DAY


def check_kube_proxy(situation: Situation) -> Iterator[Problem]:
    """Calico asks the API server at the address of its Service, which only kube-proxy makes one; calico-bpf.yaml, which does without, is no manifest here."""
    inputs = situation.inputs
    phases = [phase for host in situation.control_planes for phase in host.inputs.kubeadm_node_config.get("skipPhases", [])]
    disabled = inputs.kubeadm_config.get("proxy", {}).get("disabled")
    if inputs.pod_network == "calico" and situation.course.initialise and (disabled or {"addon", "addon/all", "addon/kube-proxy"} & set(phases)):
        subject, what = ("cluster_kubeadm_config", "proxy.disabled") if disabled else ("cluster_kubeadm_node_config", "skipPhases without kube-proxy")
        write = "leave it out, or write cluster_pod_network: manifests, with a network that takes its place"
        yield Problem(subject, f"has {what}, and Calico does not start without kube-proxy", write)


def _contains(text: str, network: Network) -> bool:
    """Whether a text is a network that another one is a part of."""
    try:
        outer = ipaddress.ip_network(text)
    except ValueError:
        return False
    return outer.version == network.version and network.subnet_of(outer)  # type: ignore[arg-type]


def check_kernel_defaults(situation: Situation) -> Iterator[Problem]:
    """Systems have other defaults, with which such a kubelet ends at once."""
    hosts = [host for host in situation.nodes if situation.course.initialise and host.inputs.kubelet_config.get("protectKernelDefaults")]
    names = [name for name in KERNEL_DEFAULTS if any(name not in host.inputs.sysctls for host in hosts)]
    if names:
        yield Problem(
            f"cluster_kubelet_config of {listed(host.host for host in hosts)}",
            "has protectKernelDefaults, with which the kubelet only starts where the kernel has its values already",
            f"write cluster_sysctls: {{{', '.join(f'{name}: {KERNEL_DEFAULTS[name]}' for name in names)}}} beside it",
        )


def check_marks(situation: Situation) -> Iterator[Problem]:
    for host in situation.nodes:
        twice = node_marks.named_twice(host.inputs.kubeadm_node_config, host.inputs.node_labels, host.inputs.node_taints)
        if twice:
            where = "cluster_node_labels or cluster_node_taints"
            yield Problem(f"cluster_kubeadm_node_config of {host.host}", f"has {listed(twice)}, and so has {where}", "write it into one of them")


def check_kubelet_config(situation: Situation) -> Iterator[Problem]:
    for driver, hosts in grouped(situation.nodes, lambda host: host.inputs.kubelet_config.get("cgroupDriver", situation.inputs.cgroup_driver)).items():
        if driver != situation.inputs.cgroup_driver:
            yield Problem(
                f"cluster_kubelet_config of {listed(hosts)}",
                f"has cgroupDriver {driver}, but containerd gets {situation.inputs.cgroup_driver}",
                f"delete it, and write cluster_cgroup_driver: {driver}",
            )


def check_kubelet_certificates(situation: Situation) -> Iterator[Problem]:
    """What would keep kubelets from serving with certificates of the cluster, or have API servers refuse them too early."""
    if not situation.inputs.kubelet_serving_certificates:
        return
    beside = "beside cluster_kubelet_serving_certificates"
    for name in ("serverTLSBootstrap", "tlsCertFile", "tlsPrivateKeyFile"):
        hosts = [host.host for host in situation.nodes if host.inputs.kubelet_config.get(name) not in (None, "", True)]
        if hosts:
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", f"has {name} {beside}", "leave it out")
    flags = (situation.inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or []
    if any(flag["name"] == REQUIRES for flag in flags):
        yield Problem("cluster_kubeadm_config", f"has {REQUIRES} {beside}, which sets it when every kubelet has its certificate", "leave it out")


def check_kubeadm_patches(situation: Situation) -> Iterator[Problem]:
    if situation.inputs.kubeadm_patches:
        for fault in kubeadm_patches.faults(situation.inputs.kubeadm_patches):
            yield Problem("cluster_kubeadm_patches", *fault)


def check_files(situation: Situation) -> Iterator[Problem]:
    for source in [file["source"] for file in situation.inputs.files if "source" in file]:
        try:
            Path(os.path.expanduser(source)).read_text(encoding="utf-8")
        except (OSError, UnicodeDecodeError) as error:
            reason = getattr(error, "strerror", "it is no text in UTF-8")
            yield Problem("cluster_files", f"{source} cannot be read on the controller: {reason}", "write the path of a text file")


# What there is already.


def check_clusters(situation: Situation) -> Iterator[Problem]:
    course, restoration = situation.course, situation.request.restoration
    if restoration and restoration.snapshot is None:
        return  # which cluster is meant is not known then
    control_planes = [host for host in situation.control_planes if host.state == "control_plane"]
    clusters = grouped(control_planes, lambda host: host.ca_hash)
    if len(clusters) > 1:
        wrong = "; ".join(f"{listed(hosts)}: {shortened(ca_hash)}" for ca_hash, hosts in clusters.items())
        yield Problem(
            listed(host.host for host in control_planes),
            f"belong to different clusters ({wrong})",
            "keep the hosts of one cluster in the inventory, or run `kubeadm reset` on the others",
        )
    # With an unfinished `init` of the same cluster at hand, check_unfinished has more to say.
    known = {None, course.ca_hash, *(host.ca_hash for host in situation.nodes if host.state == "initialising")}
    for host in situation.nodes:
        foreign = host.state not in (None, "clean", "initialising") and host.ca_hash not in known
        if foreign and host not in control_planes:
            of = f"not to {shortened(course.ca_hash)}" if course.ca_hash else "and no control plane of it is in the inventory"
            left = "has begun to join" if host.state == "half_joined" else "belongs to"
            # The wrong archive is more likely than a foreign worker, and the workers may be all that is left of the cluster.
            first = "name a snapshot of that cluster in -e restore. Only if this snapshot is the right one: " if restoration else ""
            yield Problem(
                host.host,
                f"{left} another cluster ({shortened(host.ca_hash)}, {of})",
                f"{first}remove it from the inventory, or run `kubeadm reset` on it if that cluster does not need it",
            )
        elif host.state == "control_plane" and not host.control_plane:
            yield Problem(
                host.host,
                "is a control plane of the cluster, but a worker in the inventory",
                f"move it to the control planes, or take it out of the cluster first, by `{remove_command([host.host])}`",
            )
        elif host.state == "worker" and host.control_plane:
            yield Problem(
                host.host,
                "is a worker of the cluster, but a control plane in the inventory",
                f"move it to the workers, or take it out of the cluster first, by `{remove_command([host.host])}`",
            )
        elif host.state == "worker" and course.initialise and host.ca_hash is None:
            yield Problem(host.host, "is a worker of a cluster that has no control plane here", "run `kubeadm reset` on it")


def check_registered(situation: Situation) -> Iterator[Problem]:
    """Nodes that the cluster has lost: `site` lets them register again, for which a kubelet needs a certificate that is valid."""
    procedure = situation.request.procedure
    for host in situation.nodes:
        lost = what_is_lost(host, situation.request.cluster) if host.in_run and host not in situation.outside_etcd else ""
        expired = KUBELET_CLIENT in host.expired(situation.request.now)
        if lost and expired and procedure is not RENEW_CERTIFICATES:
            yield Problem(host.host, f"{lost}, and {KUBELET_CLIENT} has expired there", f"run `ansible-playbook {RENEW_CERTIFICATES.playbook}`")
        elif lost and not expired and not procedure.gives_steps:
            yield Problem(host.host, lost, f"run `ansible-playbook {SITE.playbook}`, which lets it register again")


def check_outside_etcd(situation: Situation) -> Iterator[Problem]:
    """Control planes that cannot register again: their API servers have an etcd that is not the cluster's."""
    hosts = [host.host for host in situation.outside_etcd]
    if hosts:
        yield Problem(
            listed(hosts),
            f"etcd on {situation.course.primary} knows no member there: the cluster was restored, or the member was removed, while the machine was away",
            f"if nobody needs the data that are left there, run `{remove_command(hosts)}`, and then `ansible-playbook {SITE.playbook}`, "
            "which lets it join anew",
        )


def check_first_init(situation: Situation) -> Iterator[Problem]:
    course = situation.course
    # What is restored has as many control planes as it had, and may begin without those that are not back yet.
    if not course.initialise or situation.request.restoration:
        return
    count = len(situation.etcd_members)
    if is_wasteful(count):
        yield Problem(situation.etcd.group, f"there are {count}, which tolerate no more failures than {count - 1}", f"begin with {count - 1} or {count + 1}")
    unknown = [host.host for host in situation.control_planes if host.found is None and not host.in_run]
    if unknown:
        yield Problem(course.primary, f"would initialise a cluster, but {listed(unknown)} may already belong to one", "run once without --limit")
    elif not situation.hosts[course.primary].in_run:
        yield Problem(course.primary, "must initialise the cluster, but this run excludes it", "run once without --limit")


def check_unfinished(situation: Situation) -> Iterator[Problem]:
    """An unfinished `init` is undone only if it is proven that no other node belongs to its cluster."""
    for host in situation.nodes:
        if host.state != "initialising" or host.ca_hash is None or host.ca_hash == situation.course.ca_hash:
            continue
        others = [other for other in situation.nodes if other is not host]
        members = [other.host for other in others if other.ca_hash == host.ca_hash]
        unknown = [other.host for other in others if other.found is None]
        if members:
            yield Problem(
                host.host,
                f"has an unfinished `kubeadm init`, but {listed(members)} belongs to its cluster ({shortened(host.ca_hash)})",
                "run `kubeadm reset` on all of them, or repair the cluster by hand",
            )
        elif unknown:
            yield Problem(
                host.host,
                f"has an unfinished `kubeadm init`, and {listed(unknown)} may belong to its cluster",
                "run without --limit, with all hosts running",
            )


def check_there(situation: Situation) -> Iterator[Problem]:
    silent = [host for host in situation.control_planes if host.found is None]
    if situation.course.initialise and not silent:
        yield Problem("control_planes", "none of them belongs to a cluster yet", f"build one with `ansible-playbook {SITE.playbook}`")
    elif situation.course.initialise:
        # Of the others, check_reached says that.
        told = "reached" in situation.request.procedure.aspects
        yield from _unreached(situation, [host.host for host in silent if not (told and host.in_run)])


def _lost_quorum(situation: Situation) -> str:
    """Which members of etcd are gone with their machines, where those that are left are no majority; nothing where they are."""
    members = [*situation.etcd_members, *(host for host in situation.leaving if host.control_plane)]
    # A new machine is one in a dead one's place, or one that has never joined: then the etcd of the others is well.
    etcd_fails = any("etcd" in (host.found["api_problem"] or "") for host in members if host.found)
    gone = [host.host for host in members if host.found is None or (host.state == "clean" and etcd_fails)]
    has_quorum = len(members) - len(gone) >= majority(len(members))
    return "" if has_quorum else f"{listed(gone)} {'is' if len(gone) == 1 else 'are'} gone, of {len(members)} members"


def check_serving(situation: Situation) -> Iterator[Problem]:
    silent = [host for host in situation.control_planes if host.state == "control_plane"]
    lost = _lost_quorum(situation) if silent and not situation.course.serving else ""
    if lost:
        yield Problem(
            "etcd",
            f"has lost its quorum ({lost}), and without it no member can be removed or added",
            "start one of these machines again; if their disks are lost, restore the cluster from a snapshot by `ansible-playbook quorum.kubeadm.restore`",
        )
    elif silent and not situation.course.serving:
        why = "; ".join(f"{host.host}: {host.found['api_problem']}" for host in silent if host.found and host.found["api_problem"])
        expired = [host for host in silent if host.expired(situation.request.now)]
        if expired:
            names = listed(name for host in expired for name in host.expired(situation.request.now))
            why = f"certificates have expired on {listed(host.host for host in expired)}: {names}"
        yield Problem(
            listed(host.host for host in silent),
            "belongs to a cluster, but no API server of it is ready" + (f" ({why})" if why else ""),
            "run `ansible-playbook quorum.kubeadm.renew_certificates`" if expired else "repair one: see `journalctl -u kubelet` and /var/log/pods there",
        )
    living = situation.request.cluster
    if living is not None and not living["reachable"]:
        said = f"its API server is ready, but does not describe the cluster: {living['reason']}"
        yield Problem(situation.course.primary, said, "run again, or see the API server's log there")


def check_version(situation: Situation) -> Iterator[Problem]:
    living, inputs = situation.request.cluster, situation.inputs
    if living is None or not living["reachable"] or "cluster_kubernetes_version" in situation.refused_inputs:
        return
    # While an upgrade is under way, those who join get what the others have.
    if inputs.kubernetes_version != living["version"] and not situation.upgrade_under_way:
        is_newer = (release(inputs.kubernetes_version) or ()) > (release(living["version"] or "") or ())
        yield Problem(
            "cluster_kubernetes_version",
            f"is {inputs.kubernetes_version}, but the cluster has {living['version'] or 'none'}",
            "write the cluster's value" + (f", or run `ansible-playbook {UPGRADE.playbook}`, which upgrades the cluster" if is_newer else ""),
        )


def _networks(texts: Iterable[str]) -> str:
    return ", ".join(str(ipaddress.ip_network(text)) for text in texts)


def check_changes(situation: Situation) -> Iterator[Problem]:
    """What can never change on an existing cluster; what another procedure applies is no problem, and drift tells of it."""
    living, inputs = situation.request.cluster, situation.inputs
    if living is None or not living["reachable"]:
        return
    given = {
        "cluster_name": (inputs.name, living["name"], "the name cannot be changed"),
        "cluster_endpoint_name": (
            f"{inputs.endpoint_name}:{situation.endpoint_port}",
            living["endpoint"],
            "the endpoint's name and port cannot be changed: every kubeconfig contains them",
        ),
        "cluster_dns_domain": (inputs.dns_domain, living["dns_domain"], "the domain of Services cannot be changed"),
        "cluster_pod_subnets": (_networks(inputs.pod_subnets), _networks(living["pod_subnets"]), "the pod network cannot be changed"),
        "cluster_service_subnets": (_networks(inputs.service_subnets), _networks(living["service_subnets"]), "the Service network cannot be changed"),
    }
    for name, (wanted, there, reason) in given.items():
        if wanted != there and name not in situation.refused_inputs:
            yield Problem(name, f"is {wanted}, but the cluster has {there or 'none'}", f"write the cluster's value; {reason}")
    yield from _changed_documents(situation, living["documents"])
    members = {member["name"]: member["addresses"] for member in living["nodes"]}
    for host in situation.nodes:
        known = [address for address in members.get(host.name, []) if as_address(address)]
        # Of an address that is on none of its networks, that is said already.
        if host.state in MEMBER_STATES and host.address and host.interface and known and str(host.address) not in known:
            yield Problem(
                f"cluster_node_address of {host.host}",
                f"{host.address} ({host.address_source}) is not the node's address in the cluster, {listed(known)}",
                "write the cluster's value; to change it, remove the node from the cluster and join it again",
            )


def check_calico(situation: Situation) -> Iterator[Problem]:
    """A living cluster's Calico is raised by two releases at a time."""
    living, inputs = situation.request.cluster, situation.inputs
    there = calico_manifest.node_release(living["addons"].get("calico-node", "")) if living else ""
    subject, wanted = _names_calico(situation), situation.calico_release
    if inputs.pod_network != "calico" or not there or not wanted or subject in situation.refused_inputs:
        return
    problem = calico_manifest.unreachable(there, wanted)
    if problem:
        yield Problem(subject, *problem)


def check_pools(situation: Situation) -> Iterator[Problem]:
    """Calico takes its encapsulation from the manifest when it makes its pools, and never again; its daemons then make routes for another one."""
    living, inputs = situation.request.cluster, situation.inputs
    wanted = ENCAPSULATIONS[inputs.calico_encapsulation]
    for pool in living["calico_pools"] if living and inputs.pod_network == "calico" else ():
        # IPv6 has no IP in IP.
        modes = {"vxlanMode": (pool["vxlan"], wanted.vxlan), **({} if ":" in pool["cidr"] else {"ipipMode": (pool["ipip"], wanted.ipip)})}
        if pool["cidr"] in inputs.pod_subnets and any(there != described for there, described in modes.values()):
            there = ", ".join(f"{name} {mode}" for name, (mode, _wanted) in modes.items())
            patch = json.dumps({"spec": {name: described for name, (_there, described) in modes.items()}})
            yield Problem(
                "cluster_calico_encapsulation",
                f"is {inputs.calico_encapsulation}, but Calico keeps its pool {pool['name']} as it was made ({there})",
                f"write the cluster's value, or change the pool by `kubectl patch ippools.crd.projectcalico.org {pool['name']} --type merge --patch '{patch}'` "
                "and run again at once: until that run has ended, pods on different nodes may not reach each other",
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
            f"run `ansible-playbook {RECONFIGURE.playbook}` first, which takes that out of the cluster's settings",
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
    name = "caCertificateValidityPeriod"
    wanted, there = inputs.kubeadm_config.get(name), scalar(documents["cluster"] or "", name)
    if wanted and there and duration(str(wanted)) != duration(there):
        yield Problem(
            "cluster_kubeadm_config",
            f"has {name} {wanted}, but the cluster's CA was made for {there}",
            "write the cluster's value, or leave it out; a CA that is there keeps its dates",
        )
    etcd = ((yaml.safe_load(documents["cluster"] or "") or {}).get("etcd") or {}).get("local") or {}
    described = (inputs.kubeadm_config.get("etcd") or {}).get("local") or {}
    for name in ("serverCertSANs", "peerCertSANs"):
        if documents["cluster"] and set(described.get(name) or []) != set(etcd.get(name) or []):
            yield Problem(
                "cluster_kubeadm_config",
                f"has etcd.local.{name} {listed(described.get(name) or []) or 'not'}, but the cluster has {listed(etcd.get(name) or []) or 'none'}",
                "write the cluster's value; these names are in certificates that kubeadm makes when a node joins, and keeps when it renews them",
            )


# In the order of a message that has several.
CHECKS: tuple[tuple[Aspect, Callable[[Situation], Iterator[Problem]]], ...] = (
    ("reached", check_reached),
    ("description", check_variables),
    ("machines", check_systems),
    ("machines", machine_checks.check_machines),
    ("machines", machine_checks.check_clocks),
    ("description", check_names),
    ("description", endpoint_checks.check_endpoint),
    ("building", endpoint_checks.check_statistics_password),
    ("removing", endpoint_checks.check_statistics_password),
    ("machines", machine_checks.check_own_names),
    ("description", check_addresses),
    ("machines", new_nodes.check_ambiguous_addresses),
    ("description", check_families),
    ("description", check_networks),
    ("machines", machine_checks.check_same_network),
    ("machines", machine_checks.check_routes),
    ("machines", machine_checks.check_way_to_services),
    ("description", check_room),
    ("description", endpoint_checks.check_balancer),
    ("description", endpoint_checks.check_proxies),
    ("description", endpoint_checks.check_virtual_ip),
    ("machines", machine_checks.check_unused_address),
    ("description", endpoint_checks.check_failover),
    ("description", endpoint_checks.check_endpoint_port),
    ("machines", endpoint_checks.check_ports),
    ("machines", endpoint_checks.check_other_proxies),
    ("machines", endpoint_checks.check_statistics),
    ("machines", machine_checks.check_sysctls),
    ("machines", machine_checks.check_kernel_modules),
    ("machines", check_containerd),
    ("machines", check_bundle),
    ("machines", check_repository),
    ("machines", package_checks.check_packages),
    ("building", check_pod_network),
    ("building", check_pools),
    ("building", check_firewall),
    ("building", check_kubeconfig),
    ("building", check_component_configs),
    ("building", check_feature_gates),
    ("building", check_static_pods),
    ("building", check_leases),
    ("building", check_validity),
    ("building", check_kube_proxy),
    ("building", check_marks),
    ("building", check_kubelet_config),
    ("building", check_kernel_defaults),
    ("building", check_kubelet_certificates),
    ("building", check_kubeadm_patches),
    ("building", check_files),
    ("building", machine_checks.check_named_files),
    ("one cluster", check_clusters),
    ("registered", check_registered),
    ("registered", check_outside_etcd),
    ("restoring", check_outside_etcd),
    ("building", check_first_init),
    ("building", check_unfinished),
    ("existing", check_there),
    ("serving", check_serving),
    ("building", removal_checks.check_members),
    ("building", check_version),
    ("building", upgrade_checks.check_etcd_tag),
    ("unchanged", check_changes),
    ("building", check_read_files),
    ("unchanged", check_calico),
    ("alone", procedure_checks.check_lease),
    ("walking", procedure_checks.check_words),
    ("archiving", procedure_checks.check_words),
    ("archiving", snapshot_checks.check_archiving),
    ("restoring", procedure_checks.check_words),
    ("restoring", snapshot_checks.check_restoration),
    ("walking", procedure_checks.check_nodes_serve),
    ("removing", removal_checks.check_removed_names),
    ("removing", removal_checks.check_removed_hosts),
    ("removing", removal_checks.check_last_control_plane),
    ("removing", removal_checks.check_quorum),
    ("removing", removal_checks.check_endpoint_without),
    ("resetting", procedure_checks.check_words),
    ("resetting", removal_checks.check_reset),
    ("upgrading", upgrade_checks.check_upgrade_path),
    ("upgrading", upgrade_checks.check_upgrade_hosts),
    ("upgrading", upgrade_checks.check_upgrade_health),
    ("upgrading", upgrade_checks.check_upgrade_budgets),
    ("upgrading", upgrade_checks.check_upgrade_etcd),
    ("upgrading", upgrade_checks.check_upgrade_settings),
    ("upgrading", upgrade_checks.check_upgrade_gates),
    ("upgrading", upgrade_checks.check_upgrade_apis),
    ("upgrading", upgrade_checks.check_upgrade_calico),
    ("upgrading", upgrade_checks.check_upgrade_room),
    ("certificates", procedure_checks.check_authorities),
    ("encrypting", encryption_checks.check_encryption_inputs),
    ("encrypting", encryption_checks.check_encryption_keys),
    ("encrypting", encryption_checks.check_own_file),
    ("rotating", procedure_checks.check_words),
    ("rotating", encryption_checks.check_rotation),
)


# What has no meaning where the endpoint's type was refused.
OF_ENDPOINT_TYPE = (
    endpoint_checks.check_statistics_password,
    endpoint_checks.check_balancer,
    endpoint_checks.check_proxies,
    endpoint_checks.check_virtual_ip,
    endpoint_checks.check_failover,
    endpoint_checks.check_endpoint_port,
    endpoint_checks.check_ports,
    endpoint_checks.check_statistics,
)


def problems_of(situation: Situation) -> list[Problem]:
    """Everything that must not be, as far as it concerns the procedure."""
    procedure = situation.request.procedure
    moot = OF_ENDPOINT_TYPE if "cluster_endpoint_type" in situation.refused_inputs else ()
    found = (problem for aspect, check in CHECKS if aspect in procedure.aspects and check not in moot for problem in check(situation))
    # New machines tend to have a fault in common; of a node that is in service each is a case of its own.
    everywhere = f" of {listed(host.host for host in situation.nodes)}"
    shorter = (problem._replace(subject=problem.subject.removesuffix(everywhere)) for problem in found)
    return [*refused_words(procedure, situation.request.said), *(together(shorter) if procedure.gives_steps else shorter)]


def together(problems: Iterable[Problem]) -> list[Problem]:
    """Each problem once, with all hosts that have it."""
    subjects: dict[tuple[str, str], list[str]] = {}
    for problem in problems:
        subjects.setdefault((problem.wrong, problem.write), []).append(problem.subject)
    return [Problem(listed(names), *text) for text, names in subjects.items()]


# Inputs that have an effect beside a value of another one alone.
OF_OTHERS: dict[str, tuple[Callable[[Situation], bool], str]] = {
    "cluster_endpoint_type: vip": (
        lambda situation: situation.endpoint_type.floating,
        "vrrp_router_id vrrp_advert_interval vrrp_interface failover_budget",
    ),
    "cluster_endpoint_type: vip or node_local": (
        lambda situation: bool(situation.proxies),
        "proxy_maxconn proxy_check_interval proxy_check_timeout proxy_dead_interval proxy_dead_timeout proxy_dead_fall proxy_connect_timeout "
        "proxy_check_certificate statistics_user statistics_certificate statistics_address",
    ),
    "cluster_firewall: nftables, firewalld or ufw": (lambda situation: situation.inputs.firewall != "none", "firewall_ports"),
    "cluster_http_proxy": (lambda situation: bool(situation.inputs.http_proxy or situation.inputs.https_proxy), "no_proxy"),
    "cluster_endpoint_type: load_balancer": (lambda situation: situation.endpoint_type.balanced, "balancer_wait"),
    "cluster_pod_network: manifests": (lambda situation: situation.inputs.pod_network == "manifests", "pod_network_manifests pod_network_workloads"),
    "cluster_pod_network: calico": (
        lambda situation: situation.inputs.pod_network == "calico",
        "calico_version calico_manifest calico_encapsulation calico_backend calico_image_registry",
    ),
    "cluster_encryption_keys": (
        lambda situation: encryption.is_described(situation.inputs) or situation.inputs.encryption_provider == IDENTITY,
        "encryption_resources encryption_provider",
    ),
    "cluster_audit_log: true": (lambda situation: situation.inputs.audit_log, "audit_policy"),
    "cluster_install_source: bundle": (lambda situation: situation.uses_bundle, "bundle_path"),
    "cluster_install_source: packages": (lambda situation: situation.inputs.install_source == "packages", "repository_url repository_key_url"),
    "cluster_firewall: nftables": (lambda situation: situation.inputs.firewall == "nftables", "firewall_default"),
    "cluster_containerd_source: repository": (
        lambda situation: situation.containerd_source == "repository",
        "containerd_repository_url containerd_repository_key_url",
    ),
}
DEFAULTS = {definition.name: definition.metadata["default"] for definition in fields(ClusterInputs)}
HOST_DEFAULTS = {definition.name: definition.metadata["default"] for definition in fields(HostInputs)}
# Kept for importers.
CHOICES = {name: definition.metadata["choices"] for name, definition in DEFINITIONS.items()}


def _is_set(situation: Situation, name: str) -> bool:
    """Whether an input has another value than its default, for the cluster or for a host."""
    if name in DEFAULTS:
        return bool(getattr(situation.inputs, name) != DEFAULTS[name])
    return any(getattr(host.inputs, name) != HOST_DEFAULTS[name] for host in situation.hosts.values())


def _room_for_pods(situation: Situation) -> Iterator[str]:
    """A new cluster on which no usual pod would run: kubeadm keeps them away from control planes."""
    wanted = {host.host: [taint.rpartition(":")[2] for taint in host.inputs.node_taints if not node_marks.is_passing(taint)] for host in situation.nodes}
    for host in situation.control_planes:
        own = host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("taints")
        wanted[host.host] += ["NoSchedule"] if own is None else [taint["effect"] for taint in own]
    if all({"NoSchedule", "NoExecute"} & set(effects) for effects in wanted.values()):
        workers = [host.host for host in situation.nodes if not host.control_plane]
        if workers:
            yield f"cluster_node_taints: every node has a taint, and pods that tolerate none run nowhere. Leave a node without, such as {workers[0]}."
        else:
            yield "workers: is empty, and control planes take no pods but those of Kubernetes. Add workers, or list the control planes in workers too."


def _partly_set(situation: Situation) -> Iterator[str]:
    """Inputs of the whole cluster that a part of the hosts has: what was meant for these alone counts for all."""
    parts: dict[tuple[str, ...], list[str]] = {}
    for definition in fields(ClusterInputs):
        name = PREFIX + definition.name
        having = tuple(host for host, values in situation.request.variables.items() if values.get(name) is not None)
        # Whoever keeps them with the control planes, or with the proxies, means the cluster.
        if having and not any({host.host for host in hosts} <= set(having) for hosts in (situation.control_planes, situation.proxies) if hosts):
            parts.setdefault(having, []).append(name)
    for having, names in parts.items():
        yield f"{listed(names)}: set for {listed(having)} alone, and counts for the whole cluster. Set it for all hosts, or leave it out."


def _overruled(situation: Situation) -> Iterator[str]:
    """Variables that stand for an input in their user's mind, beside that input; their values may be secrets."""
    for name, meant in situation.request.unread.items():
        # A word of a procedure has no definition.
        definition = DEFINITIONS.get(meant)
        pairs = [(values.get(name), values.get(meant)) for values in situation.request.variables.values()]
        read = [(normalized(definition, other), normalized(definition, value)) for other, value in pairs] if definition else pairs
        if any(differs(other, value, definition.metadata["choices"] if definition else ()) for other, value in read):
            yield f"{name}: says something else than {meant}, which alone counts here. Write into {meant} what is meant."


def _half_of_a_guide(situation: Situation) -> Iterator[str]:
    """What guides for hardening say, without the second half of it: a policy for the log, and somebody who signs the kubelets' certificates."""
    flags = _flags(situation.inputs.kubeadm_config.get("apiServer", {}))
    if "audit-log-path" in flags and "audit-policy-file" not in flags and not situation.inputs.audit_log:
        yield "cluster_kubeadm_config: has the flag audit-log-path without a policy, so that nothing is logged. Write cluster_audit_log: true in its place."
    # Whoever has the settings already has seen to the other half.
    serving = [host.found["kubelet_serving"] for host in situation.nodes if host.found]
    configs = [host.inputs.kubelet_config for host in situation.nodes]
    lost = "`kubectl logs` and `kubectl exec` fail. Write cluster_kubelet_serving_certificates: true in its place."
    if situation.inputs.kubelet_serving_certificates or any(one["requested"] or one["required"] for one in serving):
        return
    if any(config.get("serverTLSBootstrap") for config in configs):
        yield f"cluster_kubelet_config: has serverTLSBootstrap, and until somebody approves the certificates that kubelets request, {lost}"
    elif REQUIRES in flags and not all(config.get("tlsCertFile") for config in configs):
        yield f"cluster_kubeadm_config: has the flag {REQUIRES}, and kubelets sign their own certificates: {lost}"


def _node_port_warnings(situation: Situation) -> Iterator[str]:
    """A Service gets any free port of the range, also one on which a process of the node listens, which then hears nothing any more."""
    flags = situation.inputs.kubeadm_config.get("apiServer", {}).get("extraArgs", [])
    for first, _dash, last in (flag["value"].partition("-") for flag in flags if flag["name"] == "service-node-port-range"):
        taken = {port.number for host in situation.nodes for port in situation.ports(host)} & set(range(int(first), int(last) + 1))
        if taken:
            yield (
                f"cluster_kubeadm_config: service-node-port-range {first}-{last} contains {listed(map(str, sorted(taken)))}, ports of the nodes themselves, "
                "which a Service may take away from them. Write a range without them."
            )


def _input_warnings(situation: Situation) -> Iterator[str]:
    """Inputs that do nothing beside others, and those of a new cluster that can never be changed and may be a slip."""
    inputs = situation.inputs
    for needed, (has_effect, names) in OF_OTHERS.items():
        idle = [PREFIX + name for name in names.split() if _is_set(situation, name)] if not has_effect(situation) else []
        if idle:
            yield f"{listed(idle)} {'has' if len(idle) == 1 else 'have'} no effect. Write {needed}, or leave {'it' if len(idle) == 1 else 'them'} out."
    untested = calico_manifest.untested(situation.calico_release, situation.version) if inputs.pod_network == "calico" else ""
    if untested:
        yield f"{untested}."
    yield from _overruled(situation)
    yield from _half_of_a_guide(situation)
    secrets = [key["secret"] for key in inputs.encryption_keys]
    for key in (key for number, key in enumerate(inputs.encryption_keys) if key["secret"] in secrets[:number]):
        yield f"cluster_encryption_keys: {key['name']} has the secret of another key, and so protects nothing better. A new key needs one of its own."
    mode = inputs.kube_proxy_config.get("mode") or "iptables"
    for other in ("ipvs", "nftables"):
        if inputs.kube_proxy_config.get(other) and other != mode:
            yield f"cluster_kube_proxy_config: the fields of {other} have no effect, since the mode is {mode}. Leave them out, or write mode: {other}."
    if not situation.course.initialise:
        return
    yield from _partly_set(situation)
    yield from _room_for_pods(situation)
    if len(situation.proxies) == 1 and len(situation.control_planes) > 1:
        alone, others = situation.proxies[0].host, len(situation.control_planes)
        yield f"proxies: has {alone} alone, without which nobody reaches the {others} control planes. Add another host."
    if inputs.kube_proxy_config.get("mode") == "ipvs":
        # NewProxyServer in cmd/kube-proxy/app/server_linux.go.
        yield "cluster_kube_proxy_config: the mode ipvs is deprecated, and off by default from Kubernetes 1.40 on. Write mode: nftables."
    if inputs.failover_budget > 60:
        yield f"cluster_failover_budget: {inputs.failover_budget:g} are seconds. Is {inputs.failover_budget / 1000:g} meant?"
    for modules, hosts in grouped(situation.nodes, lambda host: tuple(host.inputs.kernel_modules)).items():
        defaults = HOST_DEFAULTS["kernel_modules"]
        if modules and set(defaults).isdisjoint(modules):
            yield (
                f"cluster_kernel_modules of {listed(hosts)}: {listed(modules)} take the place of {listed(defaults)}, which Kubernetes needs. "
                f"Write [{', '.join([*defaults, *modules])}]."
            )
    yield from _node_port_warnings(situation)
    services = [network for name, network in situation.subnets if name == "cluster_service_subnets"]
    for text in dict.fromkeys(text for host in situation.nodes for text in host.inputs.kubelet_config.get("clusterDNS", [])):
        address = ipaddress.ip_address(text)
        # A cache on each node has an address that is valid there alone.
        of_api = any(address == network[1] for network in services)
        if services and not address.is_link_local and (of_api or not any(address in network for network in services)):
            own, what = services[0][10], "the API servers' Service" if of_api else f"no Service ({listed(map(str, services))})"
            yield f"cluster_kubelet_config: pods will ask {text}, which is {what}, for all names. Is {own} meant?"
    most = max((host.inputs.kubelet_config.get("maxPods", 110) for host in situation.nodes), default=0)
    for network in (network for name, network in situation.subnets if name == "cluster_pod_subnets"):
        room = 2 ** (network.max_prefixlen - _part_of_node(situation, network)[1])
        # Calico gives nodes as many addresses as they need.
        if room < most and inputs.pod_network != "calico":
            yield (
                f"cluster_kubelet_config: maxPods is {most}, and most pod networks have {room} addresses of {network} for a node. Write a lower number, or a "
                "smaller node-cidr-mask-size into controllerManager.extraArgs of cluster_kubeadm_config."
            )
    for name, network in situation.subnets:
        if network.is_global:
            yield f"{name}: {network} is a part of the internet, which nodes and pods will not reach. Is a private network meant, such as 10.244.0.0/16?"
    if inputs.endpoint_name.endswith(f".{inputs.dns_domain}"):
        lost = f"pods will find nothing in {inputs.dns_domain} but Services, and so not {inputs.endpoint_name}"
        if inputs.dns_domain == "cluster.local":
            yield f"cluster_endpoint_name: {lost}. Write a name in another domain, such as api.example.org."
        else:
            yield f"cluster_dns_domain: {lost}. Use a domain that has no other names, such as cluster.local."


def _eviction_warnings(situation: Situation) -> Iterator[str]:
    """Taints that empty nodes which run pods."""
    living = situation.request.cluster
    there = {node["name"]: [taint_kind(taint_text(taint)) for taint in node["taints"]] for node in living["nodes"]} if living else {}
    evicting = [
        (taint, host.host)
        for host in situation.nodes
        for taint in host.inputs.node_taints
        if taint.endswith(":NoExecute") and host.name in there and taint_kind(taint) not in there[host.name] and not node_marks.is_passing(taint)
    ]
    for taint in dict.fromkeys(taint for taint, _host in evicting):
        yield (
            f"{listed(host for one, host in evicting if one == taint)}: the taint {taint} ends every pod there that does not tolerate it, at once and whatever "
            "its PodDisruptionBudget says."
        )


def warnings_of(situation: Situation) -> list[str]:
    """What is allowed and yet worth knowing, of a situation without problems."""
    warnings = list(_input_warnings(situation))
    count = len(situation.etcd_members)
    if is_wasteful(count):
        warnings.append(f"There are {count} hosts in {situation.etcd.group}, which tolerate no more failures than {count - 1}; an odd number is better.")
    if situation.inputs.allow_old_containerd and situation.kubernetes_minor in OLDEST_CONTAINERD:
        warnings.append("cluster_allow_old_containerd is set: upstream supports this Kubernetes with containerd 2.0 and later only.")
    if situation.request.procedure is RESTORE and situation.request.restoration is None:
        warnings.append(
            "An earlier run has restored this cluster, and this one goes on with its work, whatever -e restore names. To replace the cluster by another "
            f"snapshot, run again when this run has ended, with -e restore_over={situation.inputs.name}."
        )
    if situation.upgrade_under_way and situation.request.procedure is SITE:
        warnings.append(
            f"An upgrade to {situation.configured_version} is under way, and not every node has it: `ansible-playbook {UPGRADE.playbook}` ends it. "
            "Nodes that join until then get the version that the control plane has, the others are left as they are."
        )
    dead = dead_members(situation) if situation.request.procedure is SITE else []
    known = {name for host in situation.hosts.values() for name in (host.host, host.name)} | set(dead)
    living = situation.request.cluster
    left_out = [node["name"] for node in living["nodes"] if node["name"] not in known] if living and situation.request.procedure is SITE else []
    if left_out:
        warnings.append(
            f"{listed(left_out)}: in the cluster, and not in the inventory, which changes nothing there. Write it into the inventory, or take it out of the "
            f"cluster by `{remove_command(left_out)}`."
        )
    if dead:
        warnings.append(f"etcd counts on {listed(dead)}, which does not answer: if the machine is gone, run `{remove_command(dead)}`.")
    warnings += procedure_checks.warn_of_nodes_left(situation)
    warnings += new_nodes.warn_of_addresses(situation)
    warnings += endpoint_checks.warn_of_clouds(situation)
    warnings += endpoint_checks.warn_of_proxies(situation)
    warnings += _eviction_warnings(situation) if situation.request.procedure is RECONFIGURE else []
    warnings += warn_of_firewalls(situation) if situation.request.procedure.gives_steps else []
    warnings += machine_checks.warnings_of_machines(situation)
    for host in situation.control_planes:
        if host.state == "control_plane" and host.found and not host.found["api_ready"]:
            warnings.append(f"{host.host}: its API server is not ready ({host.found['api_problem'] or 'no reason given'}).")
    return warnings
