# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the inputs from the hosts' variables, and say what is wrong with each."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import Field, fields
from itertools import islice
from typing import Any, Callable, NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT, LINE, SMALLER, TOO_LONG, clipped, excess
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls import logins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import CONVERSIONS, text_excess, to_choice, without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS, Fault, Kind, duration_advice, shown, texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs import security_profile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import INPUT_NAMES, SECRETS, ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX, Check

# Faults that are listed for one input.
_LISTED = 50


class Untemplated(NamedTuple):
    """Stands for a value whose template could not be resolved."""

    error: str


class Oversized(Untemplated):
    """Stands for a value beyond the limits; `error` says which one."""

    __slots__ = ()

    @property
    def fault(self) -> Fault:
        return self.error, "make it shorter" if self.error == TOO_LONG else SMALLER


def normalized(definition: Field[Any], value: Any) -> Any:
    """A value in the type and spelling of its input, where that is unambiguous; any other value as it is."""
    if isinstance(value, Untemplated):
        return value
    if wrong := excess(value) or text_excess(str(definition.type), value):
        return Oversized(wrong)
    if any(text.startswith("$ANSIBLE_VAULT;") for text in texts(value)):
        return value
    choices, spelling = definition.metadata["choices"], definition.metadata["spelling"]
    if definition.name in SECRETS:
        # Playbooks read these past the plan, so whatever takes one has to know its spelling too.
        return spelling(value) if spelling else value
    converted = to_choice(value, choices) if choices else CONVERSIONS[str(definition.type)](value)
    if wrong := excess(converted):
        return Oversized(wrong)
    if definition.type in ("str", "list[str]") and any(len(text) > LINE for text in texts(converted)):
        return Oversized(TOO_LONG)
    converted = spelling(converted) if spelling else converted
    # YAML reads 10:30 as 630. Where a number makes no valid text, the refusal has to say that it was read as a number.
    check, has_number = definition.metadata["check"], any(isinstance(item, int) for item in (value if isinstance(value, list) else [value]))
    if check and has_number and definition.type in ("str", "list[str]") and KINDS[str(definition.type)].accepts(converted) and list(check(converted)):
        return value
    return converted


def _read_yaml(text: str) -> Any:
    """What a text is in YAML; the text itself where it is none."""
    try:
        return text if yaml_excess(text, INPUT) else yaml.safe_load(text)
    except (yaml.YAMLError, ValueError):
        return text


def _written(value: Any) -> str:
    """A text or a list as YAML has it, in quotes where it would be something else without them."""
    if isinstance(value, list):
        return f"[{', '.join(map(_written, value))}]"
    return str(value) if _read_yaml(f"[{value}]") == [value] else json.dumps(value)


def _instead(definition: Field[Any], value: Any) -> str:
    """What to write for a value of another type: the same as a text or a list of strings where that is right, else an example."""
    check: Check = definition.metadata["check"] or (lambda _value: ())
    meant: Any = None
    if definition.type == "str":
        single = value[0] if isinstance(value, list) and len(value) == 1 else value
        meant = None if isinstance(single, (bool, list, dict)) else str(single)
    elif definition.type == "list[str]":
        items = re.split(r"[,\s]+", value.strip("[]")) if isinstance(value, str) else value if isinstance(value, list) else []
        meant = [str(item) for item in items if item and not isinstance(item, (bool, list, dict))]
    elif definition.type == "dict[str, str]" and isinstance(value, dict):
        texts = {key: json.dumps("" if item is None else str(item).lower()) for key, item in value.items() if not isinstance(item, str)}
        return f"{{{', '.join(f'{key}: {text}' for key, text in texts.items())}}}"
    if meant and not list(check(meant)):
        return _written(meant)
    default = definition.metadata["default"]
    return str(definition.metadata["example"] or (_written(default) if default and isinstance(default, (str, list)) else ""))


def _members(kind: Kind, value: Any) -> str:
    """Which members of a mapping or a list are of another type, where the whole is one."""
    wrong: list[str] = []
    if isinstance(value, dict) and kind.accepts({}):
        wrong = [f"{key}, which is {shown(item)}" for key, item in value.items() if not kind.accepts({key: item})]
    elif isinstance(value, list) and kind.accepts([]):
        wrong = [f"an entry that is {shown(item)}" for item in value if not kind.accepts([item])]
    return f"has {', and '.join(wrong)}" if wrong else ""


def _time_unit(definition: Field[Any]) -> str:
    """The unit of a number that is a duration, as its description states it; empty for any other input."""
    stated = re.search(r"\b(milli)?seconds\b", definition.metadata["meaning"].lower())
    return stated[0] if stated and definition.type in ("int", "int | None", "float") else ""


def _type_fault(definition: Field[Any], kind: Kind, value: Any) -> Fault:
    """Why a value could not be converted to the type of its input, and what to write."""
    secret = definition.name in SECRETS
    seen = f"is not a {kind.name}" if secret else _members(kind, value) or f"is {shown(value)}"
    example = definition.metadata["example"] if secret else _instead(definition, value)
    unit = _time_unit(definition)
    if unit:
        return seen, duration_advice(value, unit, whole=definition.type != "float") or f"{kind.wording} of {unit}{f', such as {example}' if example else ''}"
    if isinstance(value, str) and value.startswith(("/", "~")) and kind.name.startswith("mapping"):
        return seen, f"write what is in that file: \"{{{{ lookup('ansible.builtin.file', '{value}') | from_yaml }}}}\""
    items = list(value.values()) if isinstance(value, dict) and definition.type == "dict[str, str]" else value if isinstance(value, list) else [value]
    fraction = next((item for item in items if isinstance(item, float)), None)
    if fraction is not None and not secret and definition.type in ("str", "list[str]", "dict[str, str]"):
        seen += f", which is ambiguous: Ansible reads {fraction} and {fraction}0 as the same number"
        if definition.metadata["spelling"] is without_v:
            return seen, f"write major.minor.patch, such as {example}"
    what = "write a list" if kind.name == "list of mappings" else kind.wording.partition(", such as ")[0]
    wording = f"{what}, such as {example}" if example else kind.wording
    if secret and isinstance(value, str):
        wording += "; write it in a YAML file, or as JSON after -e"
    return seen, wording


def _separator_fault(value: list[str], check: Check) -> list[Fault]:
    """The fault of a refused list that is valid once its items are split at spaces and commas."""
    joined = next((item for item in value if re.search(r"[,\s]", item)), None)
    meant = [word for item in value for word in item.replace(",", " ").split()]
    if joined is None or len(meant) <= len(value) or list(check(meant)):
        return []
    return [(f"has {joined!r} as one item", f"write a YAML list, {_written(meant)}, or one text with commas: {','.join(meant)}")]


def _faults(definition: Field[Any], value: Any) -> Iterator[Fault]:
    kind = KINDS[str(definition.type)]
    choices: Sequence[str] = definition.metadata["choices"]
    check: Check | None = definition.metadata["check"]
    one_of = "write " + " or ".join([", ".join(choices[:-1]), choices[-1]] if len(choices) > 1 else choices)
    if any(text.startswith("$ANSIBLE_VAULT;") for text in texts(value)):
        yield "is encrypted, but Ansible reads it as plain text", "write `!vault |` before the encrypted lines, as `ansible-vault encrypt_string` prints it"
    elif not kind.accepts(value):
        yield (f"is {shown(value)}", one_of) if choices else _type_fault(definition, kind, value)
    elif value == definition.metadata["default"]:
        return
    elif choices and value not in choices:
        yield f"{value!r} is unknown", one_of
    elif check is not None:
        faults = list(check(value))
        yield from (faults and definition.type == "list[str]" and definition.name not in SECRETS and _separator_fault(value, check)) or faults


_UNENCODED = "has a login with a special character", "percent-encode the login, such as %2F for / and %40 for @; write an @ of the path as %40 too"


def _template_advice(error: str) -> str:
    """What helps where a template fails, by Ansible's words."""
    if "ccess the file" in error:
        return "put the file there, or correct its path"
    if "decrypt" in error:
        return "run with --ask-vault-pass or --vault-password-file"
    if "yntax error" in error:
        return "correct the template"
    if re.search("'ansible_(?!host'|port'|user')[a-z0-9_]+' is undefined|no attribute '(default_ipv|all_ipv|hostname|fqdn|nodename|eth|ens|enp|bond)", error):
        return "write the value itself, or leave it out: these playbooks gather no facts"
    return "define what it refers to"


def _read(definition: Field[Any], value: Any) -> tuple[Any, list[Fault]]:
    """The value of an input as it is used, or its default where the value is refused."""
    if value is None:
        return definition.metadata["default"], []
    value = normalized(definition, value)
    if isinstance(value, Oversized):
        return definition.metadata["default"], [value.fault]
    if isinstance(value, Untemplated):
        return definition.metadata["default"], [(clipped(f"cannot be resolved: {value.error.rstrip('.')}"), _template_advice(value.error))]
    faults = [(clipped(wrong), clipped(write)) for wrong, write in islice(_faults(definition, value), _LISTED + 1)]
    if faults:
        return definition.metadata["default"], [*faults[:_LISTED], *[("has further faults", "correct those above, and run again")] * (len(faults) > _LISTED)]
    convert: Callable[[Any], Any] | None = definition.metadata["convert"]
    return (convert(value) if convert else value), []


def holds_urls(definition: Field[Any]) -> bool:
    """Whether an input is in the plan, and can be a URL or a list of them."""
    return definition.name not in SECRETS and definition.type in ("str", "list[str]")


def read(definition: Field[Any], value: Any) -> tuple[Any, list[Fault]]:
    """The same without the login of a URL. A refusal describes the value with its logins masked, so no check has to take care of them."""
    used, faults = _read(definition, value)
    urls = [text for text in texts(used) if text.startswith(("http://", "https://"))] if holds_urls(definition) else []
    if not faults and not urls:
        return used, []
    if not faults and not any(map(logins.is_ambiguous, urls)):
        return (list(map(logins.without_login, used)) if isinstance(used, list) else logins.without_login(used)), []
    if not isinstance(normalized(definition, value), Untemplated) and (masked := logins.masked(value)) != value:
        faults = _read(definition, masked)[1] or [_UNENCODED]
    return definition.metadata["default"], faults


class Inputs(NamedTuple):
    """All inputs, and which of them were refused and stand at their default."""

    cluster: ClusterInputs
    hosts: dict[str, HostInputs]
    problems: list[Problem]
    refused: frozenset[str]


def without_secrets(inputs: ClusterInputs | HostInputs) -> dict[str, Any]:
    """All inputs by their names without `cluster_`, but for those that no plan may hold."""
    return {definition.name: getattr(inputs, definition.name) for definition in fields(inputs) if definition.name not in SECRETS}


# Names that people write for inputs, without `cluster_`, where another input looks more like them.
OTHER_WORDS = {
    "endpoint_address": (
        "vip vip_address vip_ip virtual_address virtual_ip floating_ip endpoint_ip endpoint_vip api_address api_ip api_vip lb_address lb_ip "
        "load_balancer_ip load_balancer_address loadbalancer_ip loadbalancer_address"
    ),
    "endpoint_name": "endpoint endpoint_host endpoint_hostname endpoint_fqdn endpoint_dns endpoint_domain api_endpoint api_name control_plane_endpoint",
    "endpoint_port": "port api_port apiserver_port api_server_port haproxy_port lb_port load_balancer_port",
    "forwarded_ports": "ingress_ports application_ports app_ports vip_ports port_forwards port_forwarding",
    "forwarded_addresses": "ingress_vip ingress_address ingress_ip forwarded_vip forwarded_ip",
    "kubernetes_version": "version k8s_version kube_version",
    "pod_subnets": "cidr pod_cidr pods_cidr pod_cidrs pod_network_cidr pod_network_subnet cluster_cidr",
    "service_subnets": "service_cidr services_cidr service_cidrs svc_cidr service_network service_ip_range",
    "pod_network": "cni cni_plugin network network_plugin",
    "pod_network_version": "cilium_version flannel_version",
    "pod_network_values": "cilium_values flannel_values cilium_config",
    "charts": "helm helm_charts helm_releases releases addons",
    "endpoint_second_address": "endpoint_address_v6 endpoint_address_ipv6 endpoint_ipv6_address endpoint_address6 vip6 vip_v6",
    "etcd_topology": "etcd etcd_type etcd_mode etcd_external external_etcd etcd_deployment_type",
    "dns_domain": "domain domain_name",
    "extra_sans": "sans cert_sans certificate_sans apiserver_sans apiserver_cert_sans",
    "http_proxy": "proxy proxy_url",
    "kubeadm_config": "apiserver_extra_args api_server_extra_args certificate_validity",
    "kubelet_config": "max_pods kubelet_extra_args kubelet_args",
    "snapshot_directory": "backup_dir backup_directory backup_path",
    "metrics_networks": "metrics monitoring monitoring_networks metrics_from metrics_sources prometheus",
    "snapshot_destination": "snapshot_bucket snapshot_url backup_bucket backup_destination",
    "renewal_schedule": "auto_renew_certificates auto_renew_certificates_systemd_calendar",
    "snapshot_schedule": "backup_schedule etcd_backup_schedule",
    "swap": "swap_off disable_swap swap_enabled",
    "node_address": "node_ip host_ip host_address ip address advertise_address",
    "image_repository": "registry image_registry",
    "kube_proxy_config": "proxy_mode kubeproxy_mode ipvs",
    "vrrp_router_id": "vrrp_id router_id virtual_router_id keepalived_router_id",
    "node_labels": "labels",
    "node_taints": "taints",
    "security_profile": "profile hardened hardening cis",
    "audit_log": "audit auditing audit_logging",
    "authentication_config": "oidc oidc_issuer oidc_issuer_url oidc_client_id authentication",
    "vrrp_interface": "interface vip_interface keepalived_interface",
    "statistics_password": "stats_password haproxy_password",
    "fetch_kubeconfig_to": "kubeconfig kubeconfig_path",
    "cloud_controller": "cloud_provider cloud_controller_manager",
    "registry_mirrors": "containerd_registry_mirrors registry_mirror registries mirrors private_registry insecure_registries",
}


def unknown_names(variables: Mapping[str, Mapping[str, Any]]) -> Iterator[tuple[Problem, str]]:
    """What is said of names that are no inputs, each with the input that was probably meant, or nothing."""
    for name in sorted({name for values in variables.values() for name in values if name.startswith(PREFIX)} - set(INPUT_NAMES)):
        # Without what all names begin with, which makes any two of them alike.
        rest = name.removeprefix(PREFIX).lower()
        synonyms = [meant for meant, others in OTHER_WORDS.items() if rest in others.split()]
        nearest = [PREFIX + meant for meant in synonyms or difflib.get_close_matches(rest, [one.removeprefix(PREFIX) for one in INPUT_NAMES], n=1, cutoff=0.75)]
        advice = f"did you mean {nearest[0]}?" if nearest else f"names that begin with {PREFIX} are reserved: see docs/reference/inputs.md, or rename it"
        yield Problem(name, "there is no such input", advice), "".join(nearest)


def read_inputs(variables: Mapping[str, Mapping[str, Any]]) -> Inputs:
    """The inputs out of the variables of every host of the cluster, by the host's name."""
    unknown = list(unknown_names(variables))
    problems = [problem for problem, _meant in unknown]
    # What was meant is not also reported as missing.
    refused = {meant for _problem, meant in unknown if meant}
    cluster: dict[str, Any] = {}
    for definition in fields(ClusterInputs):
        name = PREFIX + definition.name
        given = {host: normalized(definition, values[name]) for host, values in variables.items() if values.get(name) is not None}
        # A template that fails tells each host something else.
        failed = {host: value for host, value in given.items() if isinstance(value, Untemplated)}
        given = dict(list(failed.items())[:1]) or given
        hosts, values = list(given), list(given.values())
        other = next((index for index, value in enumerate(values) if value != values[0] or isinstance(value, bool) != isinstance(values[0], bool)), None)
        if other is not None:
            differ = f"differs between {hosts[0]} and {hosts[other]}"
            problems.append(Problem(name, differ, "it applies to the whole cluster: set it once, for all hosts"))
            refused.add(name)
        value, faults = read(definition, values[0] if values and other is None else None)
        problems.extend(Problem(name, *fault) for fault in faults)
        refused.update(name for _fault in faults)
        cluster[definition.name] = value
    per_host: dict[str, dict[str, Any]] = {host: {} for host in variables}
    for definition in fields(HostInputs):
        name = PREFIX + definition.name
        faulty: dict[Fault, list[str]] = {}
        for host, values_of_host in variables.items():
            per_host[host][definition.name], faults = read(definition, values_of_host.get(name))
            for fault in faults:
                faulty.setdefault(fault, []).append(host)
        for fault, hosts in faulty.items():
            problems.append(Problem(name if len(hosts) == len(variables) else f"{name} of {listed(hosts)}", *fault))
    profile = cluster["security_profile"]
    hosts_inputs = {host: HostInputs(**_with_profile(profile, values, [variables[host]])) for host, values in per_host.items()}
    return Inputs(ClusterInputs(**_with_profile(profile, cluster, variables.values())), hosts_inputs, problems, frozenset(refused))


def _with_profile(profile: str, inputs: Mapping[str, Any], variables: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Inputs as they were read, with what the security profile sets below what the user does."""
    given = {name for values in variables for name, value in values.items() if value is not None}
    preset = security_profile.PROFILES[profile]
    return {
        name: security_profile.over(preset[name], value if PREFIX + name in given else None, name) if name in preset else value
        for name, value in inputs.items()
    }
