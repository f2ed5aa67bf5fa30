# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the repositories of packages have what nodes are to get."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import feature_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import restored, written


class Wanted(NamedTuple):
    """A package that a node gets, and the inputs that say which and whence."""

    package: str
    version: str
    """Empty where any will do."""
    form: str
    url: str
    version_input: str
    url_input: str


def wanted_packages(situation: Situation, host: Host) -> Iterator[Wanted]:
    inputs, found = situation.inputs, host.found
    form = found["system"]["packages"] if found and host.in_run else ""
    if found is None or not form:
        return
    if inputs.install_source == "packages" and found["kubelet"]["version"] != situation.version:
        url = inputs.repository_url.replace("{minor}", f"1.{situation.kubernetes_minor}")
        yield Wanted("kubeadm", situation.version, form, f"{url}/{form}", "cluster_kubernetes_version", "cluster_repository_url")
    gets_containerd = not host.has_own_runtime and (not found["containerd"]["version"] or host.host in situation.containerd_todo)
    if situation.containerd_source == "repository" and gets_containerd:
        url = f"{inputs.containerd_repository_url}/{package_repository.place_of_docker(found['system'])}"
        yield Wanted("containerd.io", inputs.containerd_version, form, url, "cluster_containerd_version", "cluster_containerd_repository_url")


def check_packages(situation: Situation) -> Iterator[Problem]:
    """For new clusters and upgrades. What joins later gets what was there before, and may have it already."""
    if not situation.request.online or not (situation.course.initialise or situation.request.procedure.replaces_packages):
        return
    for wanted in dict.fromkeys(one for host in situation.with_kubelet for one in wanted_packages(situation, host)):
        if {wanted.version_input, wanted.url_input} & situation.refused_inputs:
            continue
        situation.request.before_download()
        url = restored(wanted.url, written(situation.request.variables, wanted.url_input))
        there = package_repository.versions(url, wanted.form, wanted.package)
        if there == []:
            yield Problem(wanted.url_input, f"there is no {wanted.package} at {wanted.url}", "write the URL of the upstream repository, or of a mirror")
        elif there and wanted.version not in ("", *there):
            yield Problem(wanted.version_input, f"is {wanted.version}, which {wanted.url} does not have", f"write {there[-1]}, the newest that it has")


def containerd_candidate(situation: Situation, host: Host) -> str | None:
    """The version of the distribution's containerd that a host can get. Only a first installation is from the bundle."""
    if not host.found:
        return None
    there, bundle = host.found["containerd"], situation.bundle_path(situation.version_of(host), host)
    return (None if there["version"] else bundle_packages.version_of(bundle, host.found["system"], "containerd")) or there["candidate"]


def warn_of_upload_packages(situation: Situation) -> Iterator[str]:
    """Not a refusal as for other packages, because a restore must not depend on them."""

    def lacking(host: Host) -> str:
        found, bundle = host.found, situation.bundle_path(situation.version_of(host), host)
        if not (found and host.in_run and "uploads" in found and bundle_packages.has_packages(bundle)):
            return ""
        needed = [name for name in feature_packages(situation.inputs) if name in ("age", "rclone") and name not in found["uploads"]["programs"]]
        return listed(name for name in needed if not bundle_packages.version_of(bundle, found["system"], name))

    for packages, hosts in grouped(situation.control_planes, lacking).items():
        if packages:
            yield f"{listed(hosts)}: the bundle lacks {packages}, which uploads need. Unless a repository provides that, run quorum.kubeadm.bundle again."
