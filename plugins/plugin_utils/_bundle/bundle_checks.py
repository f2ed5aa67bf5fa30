# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a bundle was made for these machines and this inventory."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import SUMS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import chart_bundle, release, without_kube_proxy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, of_each
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents, bundle_layout, cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_contents import MAKE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import installation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor


def with_list(situation: Situation) -> list[str]:
    """The directories of this run's nodes that were made from an inventory, and so must have everything."""
    hosts = {host.architecture: host for host in situation.nodes if host.in_run and host.found} if chart_bundle(situation) else {}
    return list(filter(bundle_contents.items, dict.fromkeys(situation.bundle_path(situation.version, host) for host in hosts.values())))


def manifests(situation: Situation) -> list[str]:
    """cluster_pod_network_manifests, with the bundle's copies in place of URLs."""
    return [bundle_contents.manifest(chart_bundle(situation), source) for source in situation.inputs.pod_network_manifests]


def registries(situation: Situation) -> list[str]:
    """Those to which the inventory gives the nodes a way."""
    inputs = situation.inputs
    return [bundle_contents.ANY_REGISTRY] if inputs.http_proxy or inputs.https_proxy else [mirror["registry"] for mirror in inputs.registry_mirrors]


def _for_architecture(architecture: str) -> str:
    if architecture not in bundle_layout.ARCHITECTURES:
        return "write cluster_install_source: packages"
    return f"add {architecture} to cluster_bundle_architectures, {MAKE}"


def absent_directory(situation: Situation, bundle: str, version: str, hosts: Sequence[Host]) -> Problem | None:
    """Of a bundle with a directory for each version and architecture."""
    path, architecture = situation.inputs.bundle_path, os.path.basename(bundle)
    absent = [name for name in (SUMS, bundle_layout.CONTENTS) if not os.path.isfile(os.path.join(bundle, name))]
    if bundle != bundle_layout.directory(path, version, architecture) or not absent:
        return None
    if os.path.isdir(bundle):
        return Problem("cluster_bundle_path", f"{bundle} is unfinished: it has no {absent[0]}", MAKE)
    there = bundle_layout.directories(path)
    others = [other for one, other in there if one == version]
    if not others:
        return Problem("cluster_bundle_path", f"{path} lacks Kubernetes {version} (it has {listed(dict(there))})", MAKE)
    wrong = f"has the architecture {architecture}, and {path} has Kubernetes {version} only for {listed(others)}"
    return of_each([host.host for host in hosts] or [situation.course.primary], wrong, _for_architecture(architecture))


def is_refused(situation: Situation) -> bool:
    """Whether check_bundle names the directory of charts and manifests as absent, so that there is no more to say of them."""
    bundle, primary = chart_bundle(situation), situation.hosts[situation.course.primary]
    is_checked = primary.in_run and not situation.left_to_upgrade(primary)
    return bool(bundle and is_checked and absent_directory(situation, bundle, situation.version, []))


def _programs(situation: Situation, host: Host) -> Iterator[str]:
    """One for each part of the bundle that a host takes."""
    keeps = installation.has_existing_programs(host, situation) and host.in_service and not situation.request.procedure.replaces_packages
    if situation.inputs.install_source == "bundle" and not keeps:
        yield "bin/kubelet"
    if situation.containerd_source == "bundle" and not situation.keeps_containerd(host):
        yield "bin/containerd"


def wrong_architectures(situation: Situation, bundle: str, hosts: Sequence[Host]) -> Iterator[Problem]:
    """By the programs themselves, which works without a list."""
    built = {program: cluster_bundle.architecture_of(os.path.join(bundle, program)) for program in ("bin/kubelet", "bin/containerd")}
    for host in hosts:
        other = next((one for one in _programs(situation, host) if built[one] not in ("", host.architecture)), "") if host.found else ""
        if other:
            wrong = f"has the architecture {host.architecture}, and {other} of {bundle} is for {built[other]}"
            yield Problem(host.host, wrong, _for_architecture(host.architecture))


def _kubeadm_images(situation: Situation, version: str) -> Iterator[tuple[str, str]]:
    """Repositories and tags. A tag that kubeadm chooses is empty."""
    inputs, repository = situation.inputs, situation.inputs.image_repository
    proxy = [] if without_kube_proxy(situation) else ["proxy"]
    yield from ((f"{repository}/kube-{name}", f"v{version}") for name in ("apiserver", "controller-manager", "scheduler", *proxy))
    yield f"{repository}/pause", MINORS[minor(version)].pause if minor(version) in MINORS else ""
    etcd, dns = (inputs.kubeadm_config.get("etcd") or {}).get("local") or {}, inputs.kubeadm_config.get("dns") or {}
    if situation.etcd_members:
        yield f"{etcd.get('imageRepository') or repository}/etcd", etcd.get("imageTag", "")
    if not dns.get("disabled"):
        place = dns.get("imageRepository") or repository
        yield f"{place}/coredns/coredns" if place == "registry.k8s.io" else f"{place}/coredns", dns.get("imageTag", "")


def lacking_images(situation: Situation, bundle: str, version: str) -> Iterator[Problem]:
    there = bundle_contents.images(bundle) if situation.inputs.install_source == "bundle" and bundle_contents.items(bundle) else []
    if not there:
        return
    # A name without a tag is looked up as :latest.
    any_tag = {f"{image.rpartition(':')[0]}:latest" for image in there}
    wanted = [(f"{name}:{tag}", set(there)) if tag else (name, any_tag) for name, tag in _kubeadm_images(situation, version)]
    # A recovery does not wait for the images of applications.
    known = {*there, *bundle_contents.omitted(bundle)}
    wanted += [] if situation.request.restoration else [(name, known) for name in situation.inputs.bundle_images]
    lacking = [name for name, among in wanted if bundle_layout.image_name(name) not in among]
    if lacking:
        yield Problem("cluster_bundle_path", f"{bundle} lacks the image{'s' if lacking[1:] else ''} {', '.join(lacking)}", MAKE)


def check_calico_version(situation: Situation) -> Iterator[Problem]:
    """The default gives way to what the bundle has."""
    inputs = situation.inputs
    is_given = any(values.get("cluster_calico_version") is not None for values in situation.request.variables.values())
    if inputs.pod_network == "calico" and is_given and not inputs.calico_manifest and "cluster_calico_version" not in situation.refused_inputs:
        if with_list(situation) and situation.calico_release not in ("", inputs.calico_version):
            yield Problem(
                "cluster_calico_version", f"is {inputs.calico_version}, but the bundle has Calico {situation.calico_release}", f"write that, or {MAKE}"
            )


def check_kept_pod_network(situation: Situation) -> Iterator[Problem]:
    """The release may have another version than the default with which the bundle was made."""
    living = situation.request.cluster
    bundles = with_list(situation) if situation.course.joining else []
    if not (living and bundles and (release(situation) or {}).get("keeps_version")):
        return
    image = living["addons"].get(POD_NETWORKS[situation.inputs.pod_network].daemon_set, "").partition("@")[0]
    for bundle in bundles if image else ():
        # This run may change the registry.
        if not any(one.endswith(f"/{image.rpartition('/')[2]}") for one in (*bundle_contents.images(bundle), *bundle_contents.omitted(bundle))):
            wrong = f"is not set, so the cluster keeps {image}, which {bundle} lacks for new nodes"
            yield Problem("cluster_pod_network_version", wrong, f"write the chart's version, {MAKE}")


def check_forced_pulls(situation: Situation) -> Iterator[Problem]:
    """Settings with which a node asks the registry also for an image that it has."""
    inputs = situation.inputs
    if not with_list(situation) or bundle_contents.can_pull(f"{inputs.image_repository}/pause", registries(situation)):
        return
    flags = (inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or []
    nodes = [host.inputs for host in situation.nodes if host.in_run]
    settings = {
        ("cluster_kubeadm_config", "the admission plugin AlwaysPullImages"): any(
            flag["name"] == "enable-admission-plugins" and "AlwaysPullImages" in str(flag.get("value")) for flag in flags
        ),
        ("cluster_kubeadm_node_config", "imagePullPolicy Always"): any(
            one.kubeadm_node_config.get("nodeRegistration", {}).get("imagePullPolicy") == "Always" for one in nodes
        ),
        ("cluster_kubelet_config", "imagePullCredentialsVerificationPolicy AlwaysVerify"): any(
            one.kubelet_config.get("imagePullCredentialsVerificationPolicy") == "AlwaysVerify" for one in nodes
        ),
    }
    write = "leave it out, or name the registry in cluster_registry_mirrors if the nodes reach it"
    yield from (Problem(name, f"has {what}, with which the bundle's images need a registry", write) for (name, what), is_set in settings.items() if is_set)
