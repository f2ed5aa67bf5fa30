# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe where Kubernetes and the container runtime come from, and the pod network."""

from __future__ import annotations

import base64
import os
import re
import tomllib
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import logged_in, login_of, with_login, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import HEADER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import (
    APT_LOGINS,
    CONTAINERD_UNIT,
    HTTP_PROXY,
    KUBELET_UNIT,
    MODULES,
    POD_NETWORKS,
    REPOSITORIES,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import registries
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import parse_logins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.containerd_settings import OF_THE_ROLE, SANDBOX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import http_proxy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import CALICO_MODULES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import containerd_config
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation import installer, program_paths

CALICO_REGISTRIES = ("quay.io/calico", "docker.io/calico", "calico")
# As the role containerd writes it, for APT and for DNF.
CONTAINERD_REPOSITORY = r"(https?://\S+)/(?:(?:debian|ubuntu)\nSuites: \w+\nComponents: stable$|centos/\d+/\$basearch/stable)"


def _repository(pattern: str, facts: Facts, description: Description) -> str | None:
    """The part of a package repository's URL that a pattern captures, outside comments, with the login that the host has for it."""
    texts = [text for host in description.nodes for directory in REPOSITORIES for text in facts.directory(host, directory).values()]
    logins = [url for host in description.nodes for text in facts.directory(host, APT_LOGINS).values() for url in parse_logins(text)]
    for text in texts:
        if found := re.search(rf"(?m)^[^#\n]*?{pattern}", text):
            section = next((part for part in re.split(r"(?m)^(?=\[)", text) if found[1] in part), "")
            of_dnf = dict(re.findall(r"(?m)^(username|password) *= *(.+)$", section))
            url = logged_in(found[1], **of_dnf) if "username" in of_dnf and not login_of(found[1]) else found[1]
            return with_login(url, [one for one in logins if without_login(one).startswith(f"{url}/")])
    return None


def _kubernetes(facts: Facts, description: Description) -> None:
    if facts.first_own_text(description.nodes, KUBELET_UNIT):
        description.set(install_source="bundle")
        return
    minor = description.get("kubernetes_version").rpartition(".")[0]
    version = rf"(?<![\d.]){re.escape(minor)}(?![\d.])"
    url = _repository(rf"(https?://\S+{version}\S*?)/(?:deb|rpm)/?(?:\s|$)", facts, description)
    # Not in the login.
    description.set(repository_url=re.sub(f"{version}(?![^/]*@)", "{minor}", url) if url else None)


def _containerd_fields(host: str, facts: Facts, description: Description) -> None:
    """What the collection's config.toml has besides the role's own fields."""
    containerd: Mapping[str, Any] = facts.found[host]["containerd"]
    usual = 2 if description.get("containerd_source") == "distribution" or (containerd["version"] or "").startswith("1.") else 3
    of_role = {**OF_THE_ROLE, ("version",): usual}
    kept = {}
    for path, value in containerd_config.parsed(containerd["configuration"]["text"]).items():
        is_sandbox = path in SANDBOX and str(value).startswith(f"{description.get('image_repository')}/pause:")
        if path[-1] == "restrict_oom_score_adj":
            description.set(restrict_oom_score_adj=value)
        elif of_role.get(path) != value and not is_sandbox and path[2:] != (*containerd_config.RUNC, "options", "SystemdCgroup"):
            fault = next(containerd_config.field_faults(path, value), None)
            if fault:
                description.note("unmanaged", "containerd", f"config.toml {fault[0]}; {fault[1]}", host)
            else:
                kept[path] = value
    description.set(host, containerd_config=containerd_config.nested(kept))


def _mirror_endpoint(url: str, table: Mapping[str, Any], files: Mapping[str, str]) -> dict[str, Any]:
    endpoint = {"url": url, **{name: True for name in ("override_path", "skip_verify") if table.get(name)}}
    endpoint |= {name: files[table[field]] for name, field in (("ca", "ca"), ("client_certificate", "client")) if table.get(field) in files}
    login = table.get("header", {}).get("Authorization")
    if login:
        endpoint["username"], _colon, endpoint["password"] = base64.b64decode(login.removeprefix("Basic ")).decode().partition(":")
    return endpoint


def _mirrors(host: str, facts: Facts, description: Description) -> Iterator[dict[str, Any]]:
    """The inverse of registries.files_of."""
    for path in facts.files[host]:
        directory, name = os.path.split(path)
        if name == registries.HOSTS and facts.own_text(host, path):
            try:
                hosts = tomllib.loads(facts.text(host, path))
                endpoints = [_mirror_endpoint(url, table, facts.directory(host, directory)) for url, table in hosts["host"].items()]
            except (AttributeError, KeyError, TypeError, ValueError):
                description.note("unmanaged", "containerd", f"{path} was edited and cannot be read back; write it into cluster_registry_mirrors", host)
            else:
                yield {"registry": os.path.basename(directory), "endpoints": endpoints, **({"server": hosts["server"]} if "server" in hosts else {})}


def _http_proxy(host: str, facts: Facts, description: Description) -> None:
    variables = dict(re.findall(r'(?m)^(\w+)="(.*)"$', facts.own_text(host, HTTP_PROXY)))
    http, https, always = variables.get("HTTP_PROXY"), variables.get("HTTPS_PROXY"), http_proxy.exceptions(description.situation(facts))
    exceptions = [name for name in variables.get("NO_PROXY", "").split(",") if name and name not in always]
    description.set(http_proxy=http, https_proxy=None if https == http else https, no_proxy=exceptions)


def _containerd_source(host: str, facts: Facts, description: Description) -> None:
    url = _repository(CONTAINERD_REPOSITORY, facts, description)
    source = "distribution" if facts.found[host]["containerd"]["package"] == "containerd" else "repository"
    source = "bundle" if facts.own_text(host, CONTAINERD_UNIT) else source
    usual = "bundle" if description.get("install_source") == "bundle" else "repository"
    description.set(containerd_source=None if source == usual else source, containerd_repository_url=url if source == "repository" else None)
    # The cluster runs with it, whatever upstream supports.
    description.set(allow_old_containerd=(facts.found[host]["containerd"]["version"] or "").startswith("1."))


def _runtime(facts: Facts, description: Description) -> None:
    configurations: dict[str, Any] = {host: facts.found[host]["containerd"] for host in description.nodes if host in facts.files}
    ours = [host for host, containerd in configurations.items() if (containerd["configuration"]["text"] or "").startswith(HEADER)]
    if ours:
        _containerd_source(ours[0], facts, description)
        _http_proxy(ours[0], facts, description)
        description.set(registry_mirrors=list(_mirrors(ours[0], facts, description)))
    runtimes = {node["name"]: node["runtime"].replace("://", " ") for node in facts.cluster["nodes"]}
    situation = description.situation(facts)
    for host in description.nodes:
        if host in ours:
            _containerd_fields(host, facts, description)
        # A node that did not answer is left alone too, unless the collection has set up all others.
        elif host in configurations or len(ours) < len(configurations):
            description.set(host, container_runtime="existing")
            description.note("stays", "container runtime", runtimes.get(situation.hosts[host].name) or "unknown", host)


def _calico(facts: Facts, description: Description) -> bool:
    """Describe Calico if the collection has prepared the nodes for it, which its list of kernel modules shows."""
    image, pools = facts.cluster["addons"].get("calico-node", ""), facts.cluster["calico_pools"]
    modes = [(pool["ipip"], pool["vxlan"]) for pool in pools[:1]]
    encapsulation = next((name for name, row in calico_manifest.ENCAPSULATIONS.items() if [row[:2]] == modes), None)
    modules = facts.first_own_text(description.nodes, MODULES).split()
    if not (encapsulation and calico_manifest.node_release(image) and set(CALICO_MODULES) <= set(modules)):
        return False
    registry = image.rpartition("/node:")[0]
    description.set(
        calico_version=calico_manifest.node_release(image),
        calico_encapsulation=encapsulation,
        calico_image_registry=None if registry in CALICO_REGISTRIES else registry,
    )
    description.note("described", "pod network", f"Calico {calico_manifest.node_release(image)}, with encapsulation {encapsulation}")
    return True


def _pod_network(facts: Facts, description: Description) -> None:
    if _calico(facts, description):
        return
    description.set(pod_network="none")
    # The runtime takes the first configuration by name.
    files = sorted((name, text) for host in description.nodes for name, text in facts.directory(host, POD_NETWORKS).items() if ".conf" in name)
    name = re.sub(r"^\d+-|\.conf.*", "", files[0][0]) if files else "none is installed"
    description.note("stays", "pod network", name)


def describe(facts: Facts, description: Description) -> None:
    """Describe the software of the nodes, or note that it stays with its owner."""
    _kubernetes(facts, description)
    _runtime(facts, description)
    _pod_network(facts, description)
    for node in description.situation(facts).nodes:
        if installer(node) == "owner":
            directory = os.path.dirname(next(iter(program_paths(node)), ""))
            description.note("stays", "programs", f"in {directory}, without packages; upgrade can replace them from a bundle", node.host)
