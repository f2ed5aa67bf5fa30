# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the pod network."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.calico_manifest import ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import without_kube_proxy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_checks import STAYS, configurations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_network, contains
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_checks, bundle_contents, bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import restored, written

IPV6_MTU = 1280
# The bytes that an encapsulation adds to a packet, over IPv4.
HEADERS = {"vxlan": 50, "ipip": 20}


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
    if told and pods and not contains(as_network(told[1]), pods):
        wrong = f"{source} is for the pod network {told[1]}, and cluster_pod_subnets is {pods}"
        yield Problem(name, wrong, f"write {pods} into net-conf.json of a copy, or {told[1]} into cluster_pod_subnets")


def _check_replacement(situation: Situation, name: str, source: str, documents: Iterable[Mapping[str, Any]]) -> Iterator[Problem]:
    if situation.request.cluster is None or situation.inputs.pod_network != "manifests":
        return
    # A DaemonSet may be in another namespace than kube-system.
    there = {*situation.request.cluster["addons"], *configurations(situation)}
    brought = {one["metadata"].get("name") for one in documents if one["kind"] == "DaemonSet"}
    running, new = ([row.title for row in POD_NETWORKS.values() if {row.daemon_set, row.configuration} & names] for names in (there, brought))
    if running and new and new[0] not in running:
        yield Problem(name, f"{source} has {new[0]}, but the cluster runs {running[0]}, which cannot be replaced: {STAYS}", "write the cluster's pod network")


def check_pod_network(situation: Situation) -> Iterator[Problem]:
    if bundle_checks.is_refused(situation):
        return
    inputs = situation.inputs
    local: list[tuple[str, str]] = []
    settings = None
    bundles = bundle_checks.with_list(situation)
    online = situation.request.online and situation.course.initialise
    if inputs.pod_network == "manifests":
        if not inputs.pod_network_manifests and "cluster_pod_network_manifests" not in situation.refused_inputs:
            yield Problem(
                "cluster_pod_network_manifests", "is empty, and cluster_pod_network is manifests", "write the manifests' paths on the controller, or their URLs"
            )
        local += [("cluster_pod_network_manifests", source) for source in bundle_checks.manifests(situation)]
    if inputs.pod_network == "calico":
        settings = calico_manifest.CalicoSettings(inputs.pod_subnets, inputs.calico_encapsulation, inputs.calico_backend, inputs.calico_image_registry)
        backends = ["auto", *ENCAPSULATIONS[inputs.calico_encapsulation].backends]
        if inputs.calico_backend not in backends:
            yield Problem("cluster_calico_backend", f"{inputs.calico_backend} cannot do {inputs.calico_encapsulation}", f"write {' or '.join(backends)}")
            settings = settings._replace(backend="auto")
        subject = _names_calico(situation)
        # Reading one takes a second, so those of bundles and of upstream are read only for a new cluster, or to find its images in a bundle.
        if inputs.calico_manifest or ((situation.course.initialise or bundles) and subject not in situation.refused_inputs):
            local.append((subject, situation.calico_manifest or calico_manifest.UPSTREAM.format(version=situation.calico_version or inputs.calico_version)))
    absent = [source for _name, source in local if source.startswith("/") and not os.path.exists(source)]
    for name, source in sorted(local, key=lambda one: manifest_source.is_url(one[1])):
        if source in absent:
            yield Problem(name, f"there is no {source} on the controller", "write the path of an existing file")
        elif bundles and source.startswith(("http://", "https://")):
            bundle = situation.bundle_path(situation.version)
            others = ", ".join(item.path for item in bundle_contents.items(bundle) if item.path.startswith("manifests/"))
            write = f"write the path of a manifest on the controller{f' (that directory has {others})' if others else ''}, or {bundle_contents.MAKE}"
            yield Problem(name, f"{bundle} lacks the manifest {bundle_layout.manifest_name(source)}", write)
        elif source and (not manifest_source.is_url(source) or online):
            if manifest_source.is_url(source):
                situation.request.before_download()
            try:
                documents = manifest_source.documents(restored(source, written(situation.request.variables, name)), timeout=10)
                if not documents:
                    yield Problem(name, f"{source} contains no object", "write the path or URL of a manifest")
                elif settings:
                    # As the role does when there is a cluster already.
                    documents = calico_manifest.edit_calico(documents, settings)
                for bundle in bundles:
                    faults = bundle_contents.image_faults(bundle, documents, bundle_checks.registries(situation))
                    yield from (Problem(name, f"{source} {wrong}", write) for wrong, write in faults)
                yield from _check_flannel(situation, name, source, documents)
                yield from _check_replacement(situation, name, source, documents)
            except manifest_source.Unreadable as error:
                # Without what it advises whoever reads manifests by itself.
                wrong = re.split("; a path or|: write", str(error))[0]
                into = " into cluster_calico_manifest" if name == "cluster_calico_version" else ""
                yield Problem(name, wrong, f"write the path or URL of a manifest that the controller can read{into}")
            except ManifestError as error:
                yield Problem(name, " ".join(str(error).split()), "correct it, or write another one")
            except RefusedValue as error:
                wrong, _semicolon, write = str(error).partition("; ")
                yield Problem(name, f"{source}: {wrong}", write)


def check_kube_proxy(situation: Situation) -> Iterator[Problem]:
    """Calico and Flannel ask the API server at the address of its Service, which needs kube-proxy."""
    row = POD_NETWORKS.get(situation.inputs.pod_network)
    disabled = situation.inputs.kubeadm_config.get("proxy", {}).get("disabled")
    if row and not row.replaces_kube_proxy and situation.course.initialise and without_kube_proxy(situation):
        subject, what = ("cluster_kubeadm_config", "proxy.disabled") if disabled else ("cluster_kubeadm_node_config", "skipPhases without kube-proxy")
        write = "leave it out, or write cluster_pod_network: cilium, which replaces it"
        yield Problem(subject, f"has {what}, and {row.title} does not start without kube-proxy", write)


def check_calico(situation: Situation) -> Iterator[Problem]:
    """A living cluster's Calico is raised by two releases at a time."""
    inputs, there = situation.inputs, situation.calico_there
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
                f"is {inputs.calico_encapsulation}, but Calico does not change its existing pool {pool['name']} ({there})",
                f"write the cluster's value, or change the pool by `kubectl patch ippools.crd.projectcalico.org {pool['name']} --type merge --patch '{patch}'` "
                "and run again at once: until that run has ended, pods on different nodes may not reach each other",
            )


def check_mtu(situation: Situation) -> Iterator[Problem]:
    """With too large an MTU, everything starts and only large packets are lost. The modes for crossing subnets may need no tunnel."""
    inputs, name = situation.inputs, "cluster_calico_mtu"
    if inputs.pod_network != "calico" or not (mtu := inputs.calico_mtu):
        return
    if mtu < IPV6_MTU and any(":" in subnet for subnet in inputs.pod_subnets):
        yield Problem(name, f"is {mtu}, but IPv6 needs {IPV6_MTU}", f"write {IPV6_MTU} or more")
    header = HEADERS.get(inputs.calico_encapsulation, 0)
    sizes = [(one.get("mtu"), host.host) for host in situation.nodes if host.found for one in host.found["interfaces"] if one["name"] == host.interface]
    size, host = min((pair for pair in sizes if pair[0]), default=(0, ""))
    if size and mtu + header > size:
        wrong = f"is {mtu}, but the interface of {host} carries {size} bytes" + (f", of which the tunnel needs {header}" if header else "")
        yield Problem(name, wrong, f"write {size - header} or less")
