# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the versions of containerd and Kubernetes, and of where they come from."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_checks, bundle_contents, cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.package_checks import containerd_candidate

OLDEST_CONTAINERD = {minor: row.oldest_containerd for minor, row in MINORS.items() if row.oldest_containerd}


def _is_too_old(situation: Situation, version: str | None) -> bool:
    oldest = OLDEST_CONTAINERD.get(situation.kubernetes_minor)
    return bool(version and oldest and (release(version) or ()) < oldest and not situation.inputs.allow_old_containerd)


def _ways_out(situation: Situation, host: Host, newest: str | None) -> str:
    """How a host gets a containerd that will do, and how it keeps what it has. Each way is complete, so that it ends in no other refusal."""
    inputs, there = situation.inputs, host.found["containerd"] if host.found else None
    installed, wanted = there["version"] if there else None, inputs.containerd_version
    oldest = ".".join(map(str, OLDEST_CONTAINERD.get(situation.kubernetes_minor, ())))
    needs_version = _is_too_old(situation, wanted or installed)
    is_offered = newest and not _is_too_old(situation, newest) and (needs_version or (release(wanted) or ()) <= (release(newest) or ()))
    from_distribution = situation.containerd_source == "distribution" and is_offered
    docker = there["docker"] if there and there.get("docker") and there["package"] != ("containerd" if from_distribution else "containerd.io") else None
    to_replace = [
        *([f"remove {docker}"] if docker and not situation.keeps_containerd(host) else []),
        *(["set cluster_containerd_source to repository"] if situation.containerd_source == "distribution" and not is_offered else []),
        *([f"set cluster_containerd_version to {newest if from_distribution else f'{oldest} or later'}"] if needs_version else []),
    ]
    if situation.containerd_source == "distribution" and not (installed or newest):
        return " and ".join(to_replace)
    to_keep = [
        *(["leave out cluster_containerd_version"] if wanted else []),
        *(["set cluster_allow_old_containerd to true"] if _is_too_old(situation, installed or newest) else []),
    ]
    return f"{' and '.join(to_replace)}; or {' and '.join(to_keep)}{f', which keeps containerd {installed}' if installed else ''}"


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
    for host in situation.with_kubelet:
        if host.in_run and host.found and not host.has_own_runtime:
            newest = containerd_candidate(situation, host) if distribution else None
            # What is installed stays, unless an exact version is wanted.
            version = inputs.containerd_version or host.found["containerd"]["version"] or newest
            there = host.found["containerd"]
            if version is None and distribution:
                yield Problem(host.host, "its distribution has no containerd package", "set cluster_containerd_source to repository or bundle")
            elif newest and version != host.found["containerd"]["version"] and (release(version or "") or ()) > (release(newest) or ()):
                wrong = f"its distribution has containerd {newest}, and cluster_containerd_version is {version}"
                yield Problem(host.host, wrong, _ways_out(situation, host, newest))
            elif version and oldest and (release(version) or ()) < oldest and not inputs.allow_old_containerd:
                yield Problem(
                    host.host,
                    f"containerd {version} does not support Kubernetes {situation.version}, which requires {oldest[0]}.{oldest[1]} or later",
                    _ways_out(situation, host, newest),
                )
            elif (docker := there.get("docker")) and there["package"] != package and version != there["version"] and not situation.keeps_containerd(host):
                yield Problem(
                    host.host,
                    f"{package} {version} would replace the package {there['package']}, and remove {docker}, which depends on it",
                    _ways_out(situation, host, newest),
                )


def check_bundle(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    if not situation.uses_bundle or {"cluster_bundle_path", "cluster_kubernetes_version"} & situation.refused_inputs:
        return
    if not inputs.bundle_path:
        source = "cluster_install_source" if inputs.install_source == "bundle" else "cluster_containerd_source"
        yield Problem("cluster_bundle_path", f"is not set, and {source} is bundle", "write the bundle's directory on the controller")
        return
    takers: dict[tuple[str, str], list[Host]] = {}
    for host in situation.with_kubelet:
        if host.in_run and not situation.left_to_upgrade(host):
            version = situation.version_of(host)
            takers.setdefault((version, situation.bundle_path(version, host)), []).append(host)
    for (version, bundle), hosts in (takers or {(situation.version, situation.bundle_path(situation.version)): []}).items():
        if absent := bundle_checks.absent_directory(situation, bundle, version, hosts):
            yield absent
            continue
        yield from bundle_checks.wrong_architectures(situation, bundle, hosts)
        # Nodes that have everything are given nothing, and what they are given is verified there again.
        new = [host for host in hosts if situation.course.steps.get(host.host, "none") != "none" or not _has_kubelet(host, version)]
        found = cluster_bundle.faults(
            bundle,
            version,
            kubernetes=inputs.install_source == "bundle",
            containerd=situation.containerd_source == "bundle" and not all(host.has_own_runtime for host in situation.with_kubelet),
            contents=bool(new),
        )
        if not any(isinstance(fault, cluster_bundle.OtherVersion) for fault in found):
            yield from bundle_checks.lacking_images(situation, bundle, version)
        for fault in found:
            if isinstance(fault, cluster_bundle.OtherVersion):
                yield Problem(
                    "cluster_kubernetes_version",
                    f"is {version}, but {bundle} holds Kubernetes {fault.there}",
                    f"write {fault.there}, or the path of a bundle of {version} into cluster_bundle_path",
                )
            elif bundle_contents.items(bundle):
                yield Problem("cluster_bundle_path", f"{bundle}: {fault}", bundle_contents.MAKE)
            else:
                yield Problem("cluster_bundle_path", f"{bundle}: {fault}", "make or copy it again, or write {version} in the path where there is one for each")


def check_repository(situation: Situation) -> Iterator[Problem]:
    """A URL that names a minor version leads to the packages of that version alone."""
    inputs = situation.inputs
    written = re.search(r"(?<![0-9.])v?1\.([2-9][0-9])(?![0-9.])", inputs.repository_url)
    if inputs.install_source == "packages" and written and int(written[1]) != situation.kubernetes_minor:
        yield Problem(
            "cluster_repository_url",
            f"{inputs.repository_url} is for Kubernetes 1.{written[1]}, but the version is {situation.version}",
            f"write {inputs.repository_url[: written.start()]}v{{minor}}{inputs.repository_url[written.end() :]}",
        )


def _has_kubelet(host: Host, version: str) -> bool:
    return host.found is not None and host.found["kubelet"]["version"] == version
