# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has installed a node's programs and runtime, and what follows for a run."""

from __future__ import annotations

from typing import Literal

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import REGISTRATION
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES, MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Installer = Literal["collection", "packages", "owner"]

KUBELET_CONFIG = f"/{KUBELET_FILES['config.yaml']}"
# Where the role kubernetes keeps the programs that it replaces, in a directory for each version.
KEPT_PROGRAMS = "/var/lib/quorum.kubeadm-programs"


def program_paths(host: Host) -> list[str]:
    """The paths of the kubelet and kubeadm, as far as a host has them."""
    programs = host.found.get("programs", {}) if host.found else {}
    return [path for name in ("kubelet", "kubeadm") if (path := programs.get(name))]


def installer(host: Host) -> Installer:
    """Who has installed the kubelet. A host without one, or with what an interrupted run has left, is the collection's to install."""
    found = host.found
    if found is None or not found["kubelet"]["version"] or found["kubelet"].get("managed") or found["packages_interrupted"]:
        return "collection"
    if any(not path.startswith("/usr/bin/") for path in program_paths(host)):
        return "owner"
    return "packages" if found["kubelet"].get("packaged") else "owner" if found["kubelet"].get("unit") else "collection"


def has_existing_programs(host: Host, situation: Situation) -> bool:
    """Whether the role kubernetes uses the programs where they are, and installs neither packages nor a unit."""
    inputs = situation.inputs
    if installer(host) != "packages" or not inputs.kubeadm_defaults:
        return installer(host) == "owner"
    # Adding our repository and holding the packages belongs to a run that installs some.
    installs = situation.request.procedure.replaces_packages or host.state not in MEMBER_STATES
    return not (installs and inputs.install_source == "packages")


def cri_socket(host: Host) -> str:
    """The socket of the runtime that a node has or gets; empty where its own runtime was not found."""
    given: str = host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("criSocket", "")
    found = host.found.get("cri_socket") if host.found and (host.has_own_runtime or host.state in MEMBER_STATES) else None
    return given or found or ("" if host.has_own_runtime else REGISTRATION["criSocket"])


def has_usual_containerd(host: Host) -> bool:
    """Whether ctr reaches the node's runtime at the usual socket."""
    return cri_socket(host).replace("///var/run/", "///run/") == REGISTRATION["criSocket"]
