# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The path of an upgrade where the inventory has none: the newest patch release of each minor in between, as the bundles or the repository have them."""

from __future__ import annotations

import glob
import os
import re

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import SUMS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import with_logins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor


def _in_bundles(situation: Situation, number: int) -> set[str]:
    """The versions of a minor that the bundle has, or that take the place of {version} in the path of one."""
    before, placeholder, _after = situation.inputs.bundle_path.partition("{version}")
    named = glob.glob(f"{glob.escape(before)}1.{number}.*") if placeholder else []
    versions = {found[0] for path in named if (found := re.match(rf"1\.{number}\.[0-9]+", path.removeprefix(before)))}
    versions |= {version for version, _architecture in bundle_layout.directories(situation.inputs.bundle_path) if minor(version) == number}
    there = {version for version in versions if os.path.isdir(bundle_layout.version_directory(situation.inputs.bundle_path, version))}
    # An unfinished one is taken only to be refused by name.
    return {version for version in there if os.path.isfile(os.path.join(situation.bundle_path(version), SUMS))} or there


def _in_repository(situation: Situation, number: int) -> set[str]:
    """The versions of a minor that every kind of package manager among the nodes can install."""
    if not situation.request.online:
        return set()
    situation.request.before_download()
    url = with_logins(situation.inputs, situation.request.variables).repository_url.replace("{minor}", f"1.{number}")
    forms = {host.found["system"]["packages"] for host in situation.nodes if host.found} & set(package_repository.FORMS)
    listed = [set(package_repository.versions(f"{url}/{form}", form, "kubeadm") or ()) for form in forms]
    return {version for version in set.intersection(*listed) if minor(version) == number} if listed else set()


def path(situation: Situation, there: str) -> list[str]:
    """The versions after the control plane's, the wanted one last. After a minor of which none is known, the source is asked no further."""
    wanted = situation.inputs.kubernetes_version
    available = _in_bundles if situation.inputs.install_source == "bundle" else _in_repository
    between = []
    for number in range(minor(there) + 1, minor(wanted)):
        versions = available(situation, number)
        if not versions:
            break
        between.append(max(versions, key=lambda version: release(version) or ()))
    return [*between, wanted]


def advice(situation: Situation) -> str:
    """How a path with a gap becomes complete, other than by writing it."""
    if situation.inputs.install_source == "bundle":
        if bundle_layout.directories(situation.inputs.bundle_path):
            return "the bundle lacks a minor version in between, which `ansible-playbook quorum.kubeadm.bundle` fetches once it is in the path"
        return "with a bundle of each minor version, and {version} in cluster_bundle_path, the upgrade finds the path itself"
    return "the upgrade finds the path itself only if the controller can read cluster_repository_url for each minor version"
