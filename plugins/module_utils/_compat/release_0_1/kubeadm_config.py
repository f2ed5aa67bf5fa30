# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.kubeadm_config, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import,function-redefined

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.kubeadm_options import init_params, join_params, version_tag
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as current
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import *
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import Document

Arguments = Sequence[Mapping[str, str]]


class Registration(NamedTuple):
    """The options of a node."""

    name: str | None = None
    addresses: Sequence[str] = ()
    cri_socket: str | None = None
    kubelet_extra_args: Arguments = ()
    ignore_preflight_errors: Sequence[str] = ()


class Cluster(NamedTuple):
    """The options of the cluster."""

    kubernetes_version: str
    endpoint: str
    name: str | None = None
    dns_domain: str | None = None
    pod_subnets: Sequence[str] = ()
    service_subnets: Sequence[str] = ()
    cert_sans: Sequence[str] = ()
    image_repository: str | None = None
    api_server_extra_args: Arguments = ()
    controller_manager_extra_args: Arguments = ()
    scheduler_extra_args: Arguments = ()
    etcd_extra_args: Arguments = ()
    shutdown_delay: str | None = None


def without_empty(document: Mapping[str, Any]) -> Document:
    """Drop what is not set; false and 0 are settings."""
    kept = {key: without_empty(value) if isinstance(value, Mapping) else list(value) if isinstance(value, tuple) else value for key, value in document.items()}
    return {key: value for key, value in kept.items() if value not in (None, "", [], {})}


def _options(registration: Registration, **more: Any) -> dict[str, Any]:
    node = {"node_name": registration.name, "node_addresses": registration.addresses, "cri_socket": registration.cri_socket or ""}
    return {**registration._asdict(), **node, **more}


def _init_configuration(
    registration: Registration,
    advertise_address: str | None,
    bind_port: int | None,
    certificate_key: str | None = None,
    token_ttl: str = "1h0m0s",
    timeouts: Mapping[str, str] | None = None,
) -> Document:
    params = init_params(_options(registration, advertise_address=advertise_address, bind_port=bind_port, timeouts=timeouts, cluster_configuration={}))
    return without_empty(current.init_configuration(params["init_configuration"], certificate_key, token_ttl))


def _cluster_configuration(cluster: Cluster) -> Document:
    params = init_params({**cluster._asdict(), "cluster_name": cluster.name, "shutdown_delay": cluster.shutdown_delay or "", "cluster_configuration": {}})
    return without_empty(current.cluster_configuration(params["cluster_configuration"]))


def _join_configuration(
    registration: Registration,
    endpoint: str,
    token: str,
    ca_cert_hashes: Sequence[str],
    control_plane: bool = False,
    certificate_key: str | None = None,
    advertise_address: str | None = None,
    bind_port: int | None = None,
    timeouts: Mapping[str, str] | None = None,
) -> Document:
    params = join_params(_options(registration, advertise_address=advertise_address, bind_port=bind_port, timeouts=timeouts, control_plane=control_plane))
    credentials: Any = {"endpoint": endpoint, "token": token, "ca_cert_hashes": ca_cert_hashes, "certificate_key": certificate_key}
    # An empty controlPlane still makes a control plane.
    return {**({"controlPlane": {}} if control_plane else {}), **without_empty(current.join_configuration(params["configuration"], credentials, control_plane))}


def _either(old: Callable[..., Document], new: Callable[..., Document]) -> Callable[..., Document]:
    """Release 0.1.0 passed a Registration or a Cluster to the functions to which later releases pass a document's fields."""

    def either(*arguments: Any, **keywords: Any) -> Document:
        is_old = any(isinstance(value, (Registration, Cluster)) for value in (*arguments, *keywords.values()))
        return (old if is_old else new)(*arguments, **keywords)

    return either


init_configuration = _either(_init_configuration, current.init_configuration)
cluster_configuration = _either(_cluster_configuration, current.cluster_configuration)
join_configuration = _either(_join_configuration, current.join_configuration)


def kubelet_configuration(*fields: Mapping[str, Any], **named: Mapping[str, Any]) -> Document:  # type: ignore[no-redef]
    """Take the argument by either of its names."""
    return current.kubelet_configuration(*fields, *named.values())


def kube_proxy_configuration(*fields: Mapping[str, Any], **named: Mapping[str, Any]) -> Document:  # type: ignore[no-redef]
    """Take the argument by either of its names."""
    return current.kube_proxy_configuration(*fields, *named.values())


def reset_configuration(cri_socket: str | None, certificates_dir: str | None, skip_phases: Sequence[str] = ()) -> Document:  # type: ignore[no-redef]
    """Build the ResetConfiguration."""
    return without_empty(current.reset_configuration(cri_socket or "", certificates_dir or "", skip_phases))
