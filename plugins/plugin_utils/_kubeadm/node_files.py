# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files on nodes that the user's settings name, and without which a component does not start or does not do its work."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import FILE_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs

# What kubeadm makes itself.
OF_KUBEADM = re.compile(r"/etc/kubernetes/(pki/.*|[a-z-]+\.conf)")
OF_KUBELET = ("resolvConf", "tlsCertFile", "tlsPrivateKeyFile")
COMPONENTS = ("apiServer", "controllerManager", "scheduler")


class NamedFile(NamedTuple):
    """A file, and where it is named."""

    path: str
    input_name: str
    place: str
    of_control_planes: bool


def read_by_flags(component: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """The flags of a component that name a file which has to be there, each with its path in the pod; what another flag names, the component writes."""
    for flag in component.get("extraArgs", []):
        if re.search("(^|-)(file|config|kubeconfig)$", flag["name"]) and flag["value"].startswith("/"):
            yield flag["name"], flag["value"]


def _on_the_host(path: str, component: Mapping[str, Any]) -> str:
    """Where the host has what a pod sees at a path; kubeadm's own volumes have the same path on both sides."""
    for volume in component.get("extraVolumes", []):
        mounted = volume.get("mountPath", "").rstrip("/")
        if f"{path}/".startswith(f"{mounted}/"):
            return str(volume.get("hostPath", "")).rstrip("/") + path[len(mounted) :]
    return path


def external_etcd_files(cluster: ClusterInputs) -> dict[str, str]:
    """The files of etcd.external, by field."""
    external = (cluster.kubeadm_config.get("etcd") or {}).get("external") or {}
    return {field: external[field] for field in FILE_FLAGS if external.get(field)}


def named_files(cluster: ClusterInputs, own: HostInputs) -> list[NamedFile]:
    """All of them, by the inputs of the cluster and of one host."""
    found = [NamedFile(own.kubelet_config[name], "cluster_kubelet_config", name, False) for name in OF_KUBELET if own.kubelet_config.get(name)]
    for name in COMPONENTS:
        component = cluster.kubeadm_config.get(name, {})
        found += [
            NamedFile(_on_the_host(path, component), "cluster_kubeadm_config", f"{flag} in {name}.extraArgs", True) for flag, path in read_by_flags(component)
        ]
    return [file for file in found if not OF_KUBEADM.fullmatch(file.path)]
