# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of programs, runtimes and directories that others have set up: what a run would have to change there, and cannot."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES, PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, of_each
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation import (
    KUBELET_CONFIG,
    cri_socket,
    has_existing_programs,
    has_usual_containerd,
    installer,
    program_paths,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.software_checks import OLDEST_CONTAINERD

Advice = tuple[str, str]

BY_HAND = "take etcd's snapshot and the keys out of the archive (docs/operations/backup.md), and restore them by hand"


def check_certificates_dir(situation: Situation) -> Iterator[Problem]:
    directory, inputs = situation.certificates_dir, situation.inputs
    if directory == f"/{PKI}":
        return
    if situation.request.restoration:
        yield Problem("cluster_kubeadm_config", "has certificatesDir, which restore does not support", BY_HAND)
        return
    if situation.course.initialise:
        yield Problem("cluster_kubeadm_config", "has certificatesDir, which is only for an existing cluster", f"leave it out, certificates are in /{PKI}")
        return
    # The services behind these inputs read the usual directory.
    services = [name for name in ("kubelet_serving_certificates",) if getattr(inputs, name)]
    unlinked = [host.host for host in situation.control_planes if host.found and (host.state == "clean" or host.found.get("certificates_dir") == directory)]
    for name in services if unlinked else ():
        yield Problem(f"cluster_{name}", f"needs the certificates in /{PKI} on {listed(unlinked)}", f"make that a link to {directory} there")


def warn_of_restore(situation: Situation) -> Iterator[str]:
    if situation.certificates_dir != f"/{PKI}":
        yield f"restore does not support the certificatesDir {situation.certificates_dir}. If you need this snapshot, {BY_HAND}."


def _programs(situation: Situation, host: Host) -> Iterator[Advice]:
    """A node that is to get programs, and has some that are not ours."""
    if host.found is None or not has_existing_programs(host, situation):
        return
    has, wanted = f"has {listed(program_paths(host))}", situation.version_of(host)
    if not situation.request.procedure.replaces_packages:
        versions = {host.found["kubelet"]["version"], host.found.get("kubeadm", {"version": None})["version"]}
        if versions != {wanted} or not host.found["kubelet"].get("unit"):
            yield f"{has}, which this collection has not installed", f"remove them and their unit, or install kubelet and kubeadm {wanted} with a unit"
    elif installer(host) == "packages":
        yield f"{has} from packages, which a bundle would overwrite", "write cluster_install_source: packages"
    elif situation.inputs.install_source == "packages":
        write = "write cluster_install_source: bundle, which replaces them where they are"
        yield f"{has} without packages, which would be installed beside them", write


def _runtime(situation: Situation, host: Host) -> Iterator[Advice]:
    """A node that is to get images, or a kubelet of another version, and has another runtime than ours."""
    inputs, found = situation.inputs, host.found
    if not host.has_own_runtime and host.state not in MEMBER_STATES and not has_usual_containerd(host):
        yield f"has the criSocket {cri_socket(host)}, and would get containerd", "leave it out, or write cluster_container_runtime: existing"
    if found is None or not host.has_own_runtime:
        return
    if not cri_socket(host):
        write = "start it, write nodeRegistration.criSocket into cluster_kubeadm_node_config, or write cluster_container_runtime: containerd"
        yield "has cluster_container_runtime: existing, and no running container runtime or more than one", write
        return
    if inputs.install_source == "bundle" and not has_usual_containerd(host):
        yield f"has its runtime at {cri_socket(host)}, and a bundle's images are loaded only into containerd", "write cluster_install_source: packages"
    if inputs.install_source == "packages" and situation.request.procedure.replaces_packages and "crictl" in found["condition"]["missing_programs"]:
        yield "has no crictl, with which its runtime pulls the new images", "install the package cri-tools there"
    version, oldest = found["containerd"]["version"], OLDEST_CONTAINERD.get(situation.kubernetes_minor)
    if version and oldest and has_usual_containerd(host) and (release(version) or oldest) < oldest and not inputs.allow_old_containerd:
        wrong = f"containerd {version} does not support Kubernetes {situation.version}, which requires {oldest[0]}.{oldest[1]} or later"
        yield wrong, "update it yourself, or set cluster_allow_old_containerd to true"


def _kubelet_files(host: Host) -> Iterator[Advice]:
    """Kubespray's unit, for one, has files of its own."""
    config = host.found["kubelet"].get("config") if host.found else None
    if config not in (None, KUBELET_CONFIG):
        yield f"its kubelet reads {config}, and kubeadm writes {KUBELET_CONFIG}", "use the tool that wrote that file, or give the kubelet kubeadm's unit"


def problems(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """Each problem once, with all hosts that have it."""
    procedure = situation.request.procedure
    new = [host for host in situation.with_kubelet if host.in_run and not host.in_service] if procedure.gives_steps else []
    found: dict[Advice, list[str]] = {}
    for host in visited if procedure.replaces_packages else new:
        for advice in (*_programs(situation, host), *_runtime(situation, host)):
            found.setdefault(advice, []).append(host.host)
    for host in visited if procedure.replaces_packages or "new settings" in procedure.aspects else ():
        for advice in _kubelet_files(host):
            found.setdefault(advice, []).append(host.host)
    yield from (of_each(hosts, *advice) for advice, hosts in found.items())
    owned = grouped(procedure.needs_containerd(situation, visited), lambda host: host.has_own_runtime).get(True)
    if owned and situation.said("remove_packages"):
        yield Problem("remove_packages", f"would remove the runtime of {listed(owned)} (cluster_container_runtime: existing)", "run without it")
