# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A description as the files of an inventory, with its secrets set apart."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import URL_LOGIN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Template, dump, from_vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import INPUTS, Description, Facts, RefusedAdoption

HOSTS, VAULT = "hosts.yml", "group_vars/all/vault.yml"
# Ansible would read any other directory as a part of the inventory.
PATCHES = ".patches"
WORD = "-e adopt_to"
# The names of inputs, connection variables and fields whose values are secrets.
SECRET_NAME = re.compile(r".*(password|_pass|passphrase|_certificate|private_key)|secret|access_key_id|secret_access_key")
SECRET_FLAG = re.compile(r".*(password|token|secret)")
# What a reader would not guess from an input's name and value.
COMMENTS = {
    "endpoint_type": "How clients reach the API servers. `ansible-playbook quorum.kubeadm.change_endpoint` applies another endpoint.",
    "balancer_test": "The endpoint leads to one API server at a time, so it cannot be tested like a load balancer.",
    "kubernetes_version": "To upgrade, write a later version and run `ansible-playbook quorum.kubeadm.upgrade`.",
    "install_source": "The nodes were installed from a bundle. Before `site` or `upgrade`, write its directory into cluster_bundle_path.",
    "pod_network": "The pod network is not managed here, and stays as it is.",
    "kubeadm_defaults": "The cluster has kubeadm's defaults, without the flags and certificate names that the collection adds.",
    "kubeadm_config": "The fields of kubeadm's ClusterConfiguration that differ from its defaults.",
    "kubelet_config": "The fields of the KubeletConfiguration that differ from kubeadm's defaults.",
    "kube_proxy_config": "The fields of the KubeProxyConfiguration that differ from kubeadm's defaults.",
    "kubeadm_patches": "A hidden directory, because Ansible would read the files of any other as inventories.",
    "files": "The files that flags name. A control plane gets them before it joins.",
    "swap": "The kubelets accept swap, so it stays as it is.",
}


class Vault(dict[str, str]):
    """The secrets, by the names of their variables."""

    def hide(self, secret: str, path: tuple[str, ...]) -> Template:
        """Keep a secret, and return the reference to it."""
        for number in range(1, len(self) + 2):
            reference = from_vault(*path, *([str(number)] if number > 1 else []))
            if self.setdefault(reference.strip("{} "), secret) == secret:
                break
        return reference

    def without_secrets(self, value: Any, path: tuple[str, ...], is_secret: bool = False) -> Any:
        """A value with references in the place of its secrets."""
        if isinstance(value, Mapping):
            label = str(value.get("name") or os.path.basename(value.get("path") or "") or value.get("registry") or "")
            holders = {"content": value.get("secret") is True, "value": "extraEnvs" in path or bool(SECRET_FLAG.fullmatch(label))}
            own = (*path, label) if label else path
            return {name: self.without_secrets(item, (*own, str(name)), is_secret or holders.get(name, False)) for name, item in value.items()}
        if isinstance(value, list):
            return [self.without_secrets(item, path, is_secret) for item in value]
        is_secret = is_secret or bool(SECRET_NAME.fullmatch(path[-1])) or "staticPodURLHeader" in path
        # A password may look like a number.
        if value and not isinstance(value, bool) and (is_secret or URL_LOGIN.search(str(value))):
            return self.hide(str(value), tuple(name for name in path if name not in ("value", "content", "secret")))
        return value


def _inputs(inputs: Mapping[str, Any], vault: Vault) -> str:
    """In the order of the reference, each below its comment."""
    parts = []
    for name in filter(inputs.__contains__, INPUTS):
        comment = f"\n# {COMMENTS[name]}\n" if name in COMMENTS else ""
        parts.append(comment + dump({PREFIX + name: vault.without_secrets(inputs[name], (name,))}))
    return "".join(parts)


def _connections(facts: Facts, description: Description, vault: Vault) -> tuple[dict[str, Any], dict[str, dict[str, Any]]]:
    """The connection variables that all hosts share, and those of each."""
    each = {host: {name: vault.without_secrets(value, (name,)) for name, value in facts.connections[host].items()} for host in description.all_hosts}
    first = next(iter(each.values()))
    shared = {name: value for name, value in first.items() if name != "ansible_host" and all(own.get(name) == value for own in each.values())}
    return shared, {
        host: {name: value for name, value in own.items() if name not in shared and (name, value) != ("ansible_host", host)} for host, own in each.items()
    }


def _hosts(facts: Facts, description: Description, variables: dict[str, dict[str, Any]]) -> str:
    lines = ["# Written by quorum.kubeadm.adopt. To add a machine, list it here and run `ansible-playbook quorum.kubeadm.apply`."]
    if any("container_runtime" in inputs for inputs in description.hosts.values()):
        lines.append("# cluster_container_runtime: existing leaves a host's runtime alone. A new host without it gets containerd from the collection.")
    if not set(description.groups["control_planes"]).isdisjoint(description.groups["workers"]):
        lines.append("# A control plane that is also a worker has no taint, and runs ordinary pods.")
    for group, hosts in description.groups.items():
        # Also without hosts: Ansible warns of a play's pattern that names no group.
        lines += [f"{group}:", "  hosts:"]
        for host in hosts:
            lines += [] if host in facts.found else ["    # Did not answer, so its own settings are not described."]
            lines += [f"    {line}" for line in dump({host: variables.pop(host, {})}).splitlines()]
    return "".join(f"{line}\n" for line in lines)


def render(facts: Facts, description: Description) -> tuple[dict[str, str], Vault]:
    """The files by their paths in the inventory, the hosts last, and the secrets that they refer to."""
    vault = Vault()
    connection, of_hosts = _connections(facts, description, vault)
    shared = {**description.shared, **({"kubeadm_patches": Template(f"{{{{ inventory_dir }}}}/{PATCHES}")} if description.patches else {})}
    files = {
        "group_vars/all/cluster.yml": f"# The cluster as it ran when it was adopted. Inputs that are not here have their defaults.\n{_inputs(shared, vault)}",
        "group_vars/all/connection.yml": f"# How Ansible connects to the hosts.\n{dump(connection)}",
    }
    for host in description.all_hosts:
        inputs = dict(description.hosts.get(host, {}))
        of_hosts[host] |= {PREFIX + name: inputs.pop(name) for name, value in list(inputs.items()) if isinstance(value, str)}
        if inputs:
            files[f"host_vars/{host}.yml"] = f"# What sets this host apart. Each variable replaces the one in group_vars.\n{_inputs(inputs, vault)}"
    files = {path: f"---\n{text}" for path, text in {**files, HOSTS: _hosts(facts, description, of_hosts)}.items()}
    return {**{f"{PATCHES}/{name}": text for name, text in description.patches.items()}, **files}, vault


def destination(given: Any) -> Path:
    """The directory for the inventory, which is empty or does not exist."""
    if not isinstance(given, str) or not given.strip():
        raise RefusedAdoption(Problem(WORD, "is missing" if not given else "is not a path", "name a new directory, such as -e adopt_to=inventories/mine"))
    if "," in given:
        raise RefusedAdoption(Problem(WORD, "has a comma, and Ansible would take such a path after -i for a list of hosts", "write another name"))
    path = Path(os.path.abspath(os.path.expanduser(given.strip())))
    nearest = next(one for one in (path, *path.parents) if os.path.lexists(one))
    if not nearest.is_dir() or not os.access(nearest, os.R_OK | os.W_OK | os.X_OK):
        raise RefusedAdoption(Problem(WORD, f"{nearest} is not a directory that you can write to", "name a new directory elsewhere"))
    if nearest == path and any(path.iterdir()):
        raise RefusedAdoption(Problem(WORD, f"{path} is not empty, and adopt overwrites nothing", "name a new directory, or move this one away"))
    return path


def write(directory: Path, files: Mapping[str, str], vault: Vault, encrypt: Callable[[bytes], bytes]) -> None:
    """Create the files. Until the last one exists, the directory has no hosts and is no inventory."""
    contents = {**({VAULT: encrypt(f"---\n{dump(vault)}".encode())} if vault else {}), **{path: text.encode() for path, text in files.items()}}
    is_new = not directory.exists()
    try:
        for name, content in contents.items():
            path = directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600 if name == VAULT else 0o666), "wb") as file:
                file.write(content)
    except OSError as error:
        if is_new and not isinstance(error, FileExistsError):
            shutil.rmtree(directory, ignore_errors=True)
        raise RefusedAdoption(Problem(str(error.filename or directory), f"cannot be written: {error.strerror}", "name a new directory elsewhere")) from error
