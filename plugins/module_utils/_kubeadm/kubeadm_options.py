# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simple options of kubeadm_init and kubeadm_join. Each stands for one field of a kubeadm document."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

Flags = Sequence[Mapping[str, str]]

_STRING = {"type": "str"}
_DICT = {"type": "dict"}
_STRINGS = {"type": "list", "elements": "str"}
_FLAGS = {"type": "list", "elements": "dict", "options": {"name": {"type": "str", "required": True}, "value": {"type": "str", "required": True}}}


class Option(NamedTuple):
    """An entry of the argument spec, the dotted path of its field, and the conversion of its value."""

    spec: Mapping[str, Any]
    field: str
    convert: Callable[[Any], Any] = lambda value: value


def version_tag(version: str) -> str:
    """Return a version as kubeadm writes it: ``v1.37.2``."""
    return version if version.startswith("v") else f"v{version}"


def _node_options(document: str, endpoint: str) -> dict[str, Option]:
    registration = f"{document}.nodeRegistration"
    return {
        "advertise_address": Option(_STRING, f"{endpoint}.advertiseAddress"),
        "bind_port": Option({"type": "int"}, f"{endpoint}.bindPort"),
        "node_name": Option(_STRING, f"{registration}.name"),
        "node_addresses": Option(_STRINGS, f"{registration}.kubeletExtraArgs", lambda addresses: [{"name": "node-ip", "value": ",".join(addresses)}]),
        "kubelet_extra_args": Option(_FLAGS, f"{registration}.kubeletExtraArgs"),
        "ignore_preflight_errors": Option(_STRINGS, f"{registration}.ignorePreflightErrors"),
        "cri_socket": Option(_STRING, f"{registration}.criSocket"),
        "timeouts": Option(_DICT, f"{document}.timeouts"),
    }


JOIN = _node_options("configuration", "configuration.controlPlane.localAPIEndpoint")
INIT = {
    **_node_options("init_configuration", "init_configuration.localAPIEndpoint"),
    "kubernetes_version": Option(_STRING, "cluster_configuration.kubernetesVersion", version_tag),
    "endpoint": Option(_STRING, "cluster_configuration.controlPlaneEndpoint"),
    "cluster_name": Option(_STRING, "cluster_configuration.clusterName"),
    "dns_domain": Option(_STRING, "cluster_configuration.networking.dnsDomain"),
    "pod_subnets": Option(_STRINGS, "cluster_configuration.networking.podSubnet", ",".join),
    "service_subnets": Option(_STRINGS, "cluster_configuration.networking.serviceSubnet", ",".join),
    "cert_sans": Option(_STRINGS, "cluster_configuration.apiServer.certSANs"),
    "image_repository": Option(_STRING, "cluster_configuration.imageRepository"),
    "shutdown_delay": Option(_STRING, "cluster_configuration.apiServer.extraArgs", lambda delay: [{"name": "shutdown-delay-duration", "value": delay}]),
    "api_server_extra_args": Option(_FLAGS, "cluster_configuration.apiServer.extraArgs"),
    "controller_manager_extra_args": Option(_FLAGS, "cluster_configuration.controllerManager.extraArgs"),
    "scheduler_extra_args": Option(_FLAGS, "cluster_configuration.scheduler.extraArgs"),
    "etcd_extra_args": Option(_FLAGS, "cluster_configuration.etcd.local.extraArgs"),
    "kubelet_config": Option(_DICT, "kubelet_configuration"),
    "kube_proxy_config": Option(_DICT, "kube_proxy_configuration"),
}


def argument_spec(options: Mapping[str, Option]) -> dict[str, Any]:
    """Return the options as AnsibleModule takes them. None has a default there, which could contradict a document."""
    return {name: dict(option.spec) for name, option in options.items()}


def _conflict(option: str, field: str) -> Refused:
    # Without the values: a flag can contain a secret.
    return Refused(f"{option} and {field} are both set, to different values: remove one of them")


def _new_flags(given: Flags, flags: Flags, option: str, field: str) -> list[Mapping[str, str]]:
    """Return the flags that the document lacks. A flag may be repeated, so all values of a name are compared."""
    shared = sorted({flag["name"] for flag in flags} & {str(flag.get("name")) for flag in given})
    for name in shared:
        if [str(flag.get("value")) for flag in given if flag.get("name") == name] != [flag["value"] for flag in flags if flag["name"] == name]:
            raise _conflict(option, f"the flag {name} in {field}")
    return [flag for flag in flags if flag["name"] not in shared]


def _merged(given: Any, value: Any, option: str, field: str) -> Any:
    if given is None:
        return value
    if isinstance(given, Mapping) and isinstance(value, Mapping):
        return {**given, **{key: _merged(given.get(key), item, option, f"{field}.{key}") for key, item in value.items()}}
    if value != (version_tag(str(given)) if option == "kubernetes_version" else given):
        raise _conflict(option, field)
    return given


def _get(tree: Any, field: str) -> Any:
    for key in field.split("."):
        tree = tree.get(key) if isinstance(tree, Mapping) else None
    return tree


def _with(tree: Mapping[str, Any], field: str, value: Any) -> dict[str, Any]:
    key, _dot, rest = field.partition(".")
    return {**tree, key: _with(tree.get(key) or {}, rest, value) if rest else value}


def _translated(params: Mapping[str, Any], options: Mapping[str, Option]) -> dict[str, Any]:
    result = dict(params)
    for name, option in options.items():
        # An empty value leaves the field out, except that an empty socket lets kubeadm detect the container runtime.
        if not params.get(name) and (name, params.get(name)) != ("cri_socket", ""):
            continue
        given, value = _get(params, option.field), option.convert(params[name])
        if option.field.lower().endswith("extraargs"):
            value = [*(_get(result, option.field) or []), *_new_flags(given or [], value, name, option.field)]
        else:
            value = _merged(given, value, name, option.field)
        result = _with(result, option.field, value)
    return result


def init_params(params: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parameters of kubeadm_init with the simple options in its documents. Raise Refused when they contradict a document."""
    if not params["cluster_configuration"] and params.get("shutdown_delay") is None:
        params = {**params, "shutdown_delay": "5s"}
    result = _translated(params, INIT)
    # kubeadm refuses etcd.local without dataDir.
    data = "cluster_configuration.etcd.local.dataDir"
    return _with(result, data, "/var/lib/etcd") if params.get("etcd_extra_args") and not _get(result, data) else result


def join_params(params: Mapping[str, Any]) -> dict[str, Any]:
    """Do the same for kubeadm_join. A worker ignores the options of an API server."""
    return _translated(params, {name: option for name, option in JOIN.items() if params["control_plane"] or ".controlPlane." not in option.field})
