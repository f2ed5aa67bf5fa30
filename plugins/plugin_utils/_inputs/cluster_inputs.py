# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's inputs: every `cluster_*` variable with its default, its type and what each value must look like.

The fields of ClusterInputs and HostInputs are the one table of them; docs/reference/inputs.md is printed from it by

    PYTHONPATH=collections python -m ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs > docs/reference/inputs.md
"""

from __future__ import annotations

import difflib
import ipaddress
import json
import math
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import Field, dataclass, field, fields
from typing import Any, Callable, NamedTuple, Union

import yaml
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import FILE, IDENTITY, KEY_SIZES, KMS, decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs import security_profile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.calico_manifest import BACKENDS, ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.calico_manifest import TESTED as CALICO_RELEASES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_fields import (
    KUBE_PROXY_CONFIGURATION,
    KUBELET_CONFIGURATION,
    kube_proxy_faults,
    kubelet_faults,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.containerd_config import faults as containerd_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_conversion import CONVERSIONS, from_pairs, to_choice, without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_kinds import KINDS, PORT_TEXT, Fault, Kind, field_advice, shown, texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import (
    CLUSTER_CONFIGURATION,
    NODE_CONFIGURATION,
    PREFLIGHT_CHECKS,
    Elsewhere,
    Shape,
    of_document,
    slips,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import faults as field_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.node_marks import canonical_taints, label_faults, taint_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.phrases import listed

PREFIX = "cluster_"
KUBERNETES_MINORS = (35, 36, 37)
DEFAULT_KUBERNETES_VERSION = "1.37.2"

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


class Problem(NamedTuple):
    """One thing that is wrong: the variable or host, what is wrong with it, and what to write or do."""

    subject: str
    wrong: str
    write: str

    def __str__(self) -> str:
        return f"{self.subject}: {self.wrong}; {self.write}"


class Untemplated(NamedTuple):
    """Stands for a value whose template could not be resolved."""

    error: str


Check = Callable[[Any], Iterable[Fault]]

_LABEL = r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"
_DNS_NAME = re.compile(rf"{_LABEL}(\.{_LABEL})*")
# ASCII digits without leading zeros: `\d` takes the digits of every script.
_NUMBER = "(0|[1-9][0-9]*)"
_RELEASE = re.compile(rf"{_NUMBER}\.{_NUMBER}\.{_NUMBER}")


def as_address(text: str) -> Address | None:
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        return None


def is_dns_name(text: str) -> bool:
    """Whether the text is a DNS-1123 subdomain, which names of nodes and endpoints must be."""
    return len(text) <= 253 and _DNS_NAME.fullmatch(text) is not None


def is_numeric_name(text: str) -> bool:
    """Whether a text would be read as an address, right or wrong: the last label of a name is not a number (RFC 1123, section 2.1)."""
    return re.fullmatch("[0-9]+|0x[0-9a-f]*", text.rpartition(".")[2]) is not None


def release(text: str) -> tuple[int, ...] | None:
    """`1.37.2` as (1, 37, 2); None when it is not three numbers."""
    match = _RELEASE.fullmatch(text)
    return tuple(int(part) for part in match.groups()) if match else None


# What single values must look like.


def _address(value: str) -> Iterator[Fault]:
    if as_address(value) is None:
        yield f"{value!r} is not an IP address", "write one without prefix length, such as 192.0.2.10"


def _endpoint_address(value: str) -> Iterator[Fault]:
    """Many clouds name their load balancers, and change the addresses."""
    if as_address(value) is None and is_dns_name(value) and "." in value and not is_numeric_name(value):
        yield f"{value!r} is not an IP address", f"write one, such as 192.0.2.10; or leave it out, with cluster_endpoint_name: {value} for a load balancer"
    else:
        yield from _host_address(value)


def _host_address(value: str) -> Iterator[Fault]:
    """An address at which other hosts reach one."""
    yield from _address(value)
    address = as_address(value)
    if address is not None and (address.is_loopback or address.is_unspecified or address.is_multicast or address.is_link_local or address.is_reserved):
        yield f"{value} is no address at which other hosts reach one", "write one of the hosts' network, such as 192.0.2.10"


def _endpoint_name(value: str) -> Iterator[Fault]:
    if as_address(value) is not None or not is_dns_name(value) or is_numeric_name(value):
        yield f"{value!r} is not a DNS name", "write one in lower case, such as api.example.org (the address goes into cluster_endpoint_address)"
    elif re.match(r"kubernetes\.default(\.|$)", value):
        yield f"{value} is the API servers' own Service in every cluster", "write another name, such as api.example.org"


def _dns_domain(value: str) -> Iterator[Fault]:
    if not is_dns_name(value) or is_numeric_name(value):
        yield f"{value!r} is not a DNS name", "write one in lower case, such as cluster.local"
    elif value.startswith("svc."):
        yield f"{value} begins with svc, which stands before the domain in the name of every Service", f"write {value.removeprefix('svc.')}"


def _port(value: int) -> Iterator[Fault]:
    if not 1 <= value <= 65535:
        yield f"{value} is not a port", "write a number from 1 to 65535"


def _positive(value: int) -> Iterator[Fault]:
    if value < 1:
        yield f"{value} is too small", "write a number above 0"


def _connections(value: int) -> Iterator[Fault]:
    """Each takes two open files, of which a process can have 1048576 (fs.nr_open)."""
    yield from _positive(value)
    if value > 500000:
        yield f"{value} is more than a process can have", "write a number up to 500000"
    elif 0 < value < 100:
        yield f"{value} is too small: each node has several connections, and each client one", "write 100 or more"


def _budget(value: float) -> Iterator[Fault]:
    if not (math.isfinite(value) and value > 0):
        yield f"{value} is no duration", "write seconds, such as 1 or 0.8"


def _check_interval(value: int) -> Iterator[Fault]:
    """A TLS handshake has as long as that, too."""
    if value < 50:
        yield f"{value} is too small for a TLS handshake, which has the same limit", "write 50 or more"


def _answer_time(value: int) -> Iterator[Fault]:
    """Seconds are the usual slip."""
    if value < 20:
        yield f"{value} ms are too short for an answer", "write milliseconds, 20 or more"


def _advert(value: int) -> Iterator[Fault]:
    if value not in range(10, 40960, 10):
        yield f"{value} is not an interval of VRRP", "write milliseconds from 10 to 40950, in steps of ten"


def _election(value: int) -> Iterator[Fault]:
    """The limits of etcd: five heartbeats of 100 ms, and maxElectionMs (server/embed/config.go)."""
    if not 500 <= value <= 50000:
        yield f"{value} is not a timeout that etcd accepts", "write milliseconds from 500 to 50000"


def _certificate_and_key(value: str) -> Iterator[Fault]:
    """The message does not show the value, which is a secret."""
    if "-----BEGIN CERTIFICATE-----" not in value or not re.search("-----BEGIN [A-Z ]*PRIVATE KEY-----", value):
        example = "\"{{ lookup('ansible.builtin.file', inventory_dir ~ '/certificate.pem') }}\""
        yield "is not a certificate with its key", f"write both, PEM, one after the other, such as {example}"
    elif "ENCRYPTED" in value:
        yield "has a key with a password, which no daemon can ask for", "decrypt it with `openssl pkey`, and keep it in a vault"


def _router_id(value: int) -> Iterator[Fault]:
    if not 1 <= value <= 255:
        yield f"{value} is not a VRRP router id", "write a number from 1 to 255, or delete it"


def _kubernetes_version(value: str) -> Iterator[Fault]:
    known = ", ".join(f"1.{minor}" for minor in KUBERNETES_MINORS)
    parts = release(value)
    if parts is None:
        yield f"{value!r} is not an exact Kubernetes version", f"write major.minor.patch, such as {DEFAULT_KUBERNETES_VERSION}"
    elif parts[0] != 1 or parts[1] not in KUBERNETES_MINORS:
        yield f"Kubernetes {value} is not supported", f"write a version of {known}"


def _kubernetes_versions(value: list[str]) -> Iterator[Fault]:
    for version in value:
        yield from _kubernetes_version(version)


def _containerd_version(value: str) -> Iterator[Fault]:
    if release(value) is None:
        yield f"{value!r} is not an exact containerd version", "write major.minor.patch, such as 2.3.7"


def _calico_version(value: str) -> Iterator[Fault]:
    parts, oldest, newest = release(value), min(CALICO_RELEASES), max(CALICO_RELEASES)
    if parts is None:
        yield f"{value!r} is not an exact Calico release", "write major.minor.patch, such as 3.33.0"
    elif not oldest <= parts[:2] <= newest:
        yield f"Calico {value} is not supported", f"write a release from {oldest[0]}.{oldest[1]} to {newest[0]}.{newest[1]}"


def _network_around(text: str) -> Network | None:
    """The network that an address with a prefix length is in."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def _subnets(smallest: Mapping[int, int], largest: Mapping[int, int]) -> Check:
    """One network, or one of each family; `smallest` and `largest` are prefix lengths by IP version."""

    def check(value: list[str]) -> Iterator[Fault]:
        networks: list[Network] = []
        for text in value:
            around = _network_around(text)
            try:
                network = ipaddress.ip_network(text)
            except ValueError as error:
                if around:
                    wrong = f"{text!r} is not a network in CIDR notation: one of this size begins at {around[0]}"
                    yield wrong, f"write {around}, or a longer prefix"
                else:
                    yield f"{text!r} is not a network in CIDR notation ({error})", "write its first address and prefix length, such as 10.244.0.0/16"
                continue
            if "/" not in text:
                yield f"{text!r} has no prefix length", "write the network with it, such as 10.244.0.0/16"
                continue
            # Python also reads netmasks and leading zeros, which kubeadm does not.
            if text.partition("/")[2] != str(network.prefixlen):
                yield f"{text!r} is not a network in CIDR notation", f"write {network}"
            elif network.is_loopback or network.is_link_local or network.is_multicast or network.is_reserved or network.network_address.is_unspecified:
                yield f"{network} is reserved for another purpose", "write a private network, such as 10.244.0.0/16"
            else:
                networks.append(network)
        if len(networks) > 2 or (len(networks) == 2 and networks[0].version == networks[1].version):
            yield f"{', '.join(value)} is more than one network of a family", "write one network, or one IPv4 and one IPv6 network"
        for network in networks:
            if not largest[network.version] <= network.prefixlen <= smallest[network.version]:
                yield (
                    f"{network} has a size that Kubernetes does not accept",
                    f"write an IPv{network.version} prefix length from {largest[network.version]} to {smallest[network.version]}",
                )

    return check


def _names_or_addresses(value: list[str]) -> Iterator[Fault]:
    for text in value:
        if as_address(text) is None and (not is_dns_name(text.removeprefix("*.")) or is_numeric_name(text)):
            yield f"{text!r} is neither a DNS name nor an IP address", "write names in lower case and without a port, such as api.example.org"


def _url(value: str) -> Iterator[Fault]:
    if not re.fullmatch(r"https?://[^/\s]+\S*", value):
        yield f"{value!r} is not a URL", "begin it with https://, without spaces"
    elif not re.match(rf"https?://([^/@]*@)?([^/:@]+|\[[^/\]]+\])(:{PORT_TEXT})?([/?#]|$)", value):
        yield f"{value!r} has a port that is none", "write a number from 1 to 65535, or leave it out"


def _repository_url(value: str) -> Iterator[Fault]:
    yield from _url(value)
    if re.match(r"https?://(apt|yum)\.kubernetes\.io|https?://packages\.cloud\.google\.com", value):
        yield f"{value} has had no new packages since 2023", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or a mirror of it"
    if re.match("https?://pkgs[.]k8s[.]io", value) and not re.search(r"/v(1\.[0-9]+|{minor})(/|$)", value):
        yield f"{value} has no packages, which are in a directory for each minor version", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or leave it out"
    kind = re.search("/(deb|rpm)/?$", value)
    if kind:
        yield f"{value!r} ends with the kind of packages, which each node adds by itself", f"write {value[: kind.start()]}"
    for name in sorted({*re.findall("{[^}]*}?", value)} - {"{minor}"}):
        yield f"{value!r} has {name}, which stands for nothing", "write {minor}, which stands for the version's first two numbers"


def _distributions_url(value: str) -> Iterator[Fault]:
    yield from _url(value)
    system = re.search("/(debian|ubuntu|centos|rhel|fedora)/?$", value)
    if system:
        yield f"{value!r} ends with a distribution, which each node adds by itself", f"write {value[: system.start()]}"
    elif re.match("https?://download[.]docker[.]com", value) and not re.search("/linux/?$", value):
        yield f"{value} is not the directory that contains the distributions", "write https://download.docker.com/linux, or leave it out"


def _registry(value: str) -> Iterator[Fault]:
    """The beginning of an image's name, whose path has no capital letters (reference.go of github.com/distribution/reference)."""
    if not re.fullmatch(rf"[A-Za-z0-9][A-Za-z0-9.-]*(:{PORT_TEXT})?(/[a-z0-9._-]+)*", value):
        yield f"{value!r} is not a registry", "write host, port and path without https:// and without a / at its end, such as registry.example.org/k8s"


def _absolute(path: str) -> str:
    """What a path that is not absolute may be meant for."""
    if path.startswith(("$HOME/", "${HOME}/")):
        return f"~/{path.partition('/')[2]}"
    # Of what is somewhere else, a copy.
    rest = path.rstrip("/").rpartition("/")[2] if ":/" in path else path.removeprefix("./")
    return f'"{{{{ inventory_dir }}}}/{rest}"'


def _calico_registry(value: str) -> Iterator[Fault]:
    """Where the images are, without their `calico/` (UPSTREAM_IMAGE in calico_manifest.py)."""
    yield from _registry(value)
    if value in ("quay.io", "docker.io"):
        yield f"{value} has Calico's images below calico", f"write {value}/calico"


def _image_repository(value: str) -> Iterator[Fault]:
    yield from _registry(value)
    if re.match("k8s[.]gcr[.]io|gcr[.]io/google[_-]containers", value):
        yield f"{value} has had no new images since 2023", "write registry.k8s.io, or a mirror of it"
    elif value in ("docker.io", "quay.io", "ghcr.io"):
        yield f"{value} has nothing of Kubernetes but what somebody has copied there", f"write registry.k8s.io, or the path of a copy, such as {value}/example"


def _bundle_path(value: str) -> Iterator[Fault]:
    yield from _controller_path(value)
    for name in sorted({*re.findall("{[^}]*}?", value)} - {"{version}"}):
        yield f"{value!r} has {name}, which stands for nothing", "write {version}, which stands for the version of Kubernetes"


def _file_path(value: str) -> Iterator[Fault]:
    yield from _controller_path(value)
    if value.endswith("/"):
        yield f"{value!r} is a directory", f"write the name of a file, such as {value}config"


def _controller_path(value: str) -> Iterator[Fault]:
    if not value.startswith(("/", "~")):
        yield f"{value!r} is not an absolute path on the controller", f"write one, such as {_absolute(value)}"
    elif not os.path.expanduser(value).startswith("/"):
        yield f"{value!r} is in the home directory of a user whom the controller does not know", "write another path, such as ~/kubeconfig"


def _controller_paths_or_urls(value: list[str]) -> Iterator[Fault]:
    for text in value:
        yield from (_url if re.match("https?://", text) else _controller_path)(text)
        if re.match("https?://git(hub|lab)[^/]*/.*/blob/", text):
            yield f"{text} shows the file in a page", f"write {text.replace('/blob/', '/raw/', 1)}"


def _controller_path_or_url(value: str) -> Iterator[Fault]:
    yield from _controller_paths_or_urls([value])


def _one_line(value: str) -> Iterator[Fault]:
    """The message does not show the value, which may be a secret."""
    if any(not character.isprintable() for character in value):
        yield "has a line break or another control character in it", "write one line of printable characters"


def _word(value: str) -> Iterator[Fault]:
    if not re.fullmatch(r"[A-Za-z0-9._-]+", value):
        yield f"{value!r} is not a plain name", "write letters, digits, dots, dashes and underscores"


def _workers_at_once(value: int | str) -> Iterator[Fault]:
    if not re.fullmatch("[1-9][0-9]*|([1-9][0-9]?|100)%", str(value)):
        yield f"{value!r} is neither a number above 0 nor a percentage", "write one, such as 2 or 20%"


# Those that end with a port, a path or a name.
_CHECK_OF_SOMETHING = re.compile("(Port|Service|FileExisting|FileAvailable|FileContent|DirAvailable)-.", re.IGNORECASE)


def _preflight_errors(value: list[str]) -> Iterator[Fault]:
    joined = next((name for name in value if re.search(r"[,\s]", name)), None)
    if joined is not None:
        yield f"has {joined!r}, which is no name of a check", f"write [{', '.join(joined.replace(',', ' ').split())}]"
        return
    known = [name.lower() for name in PREFLIGHT_CHECKS]
    for name in value:
        if name.lower() not in known and not _CHECK_OF_SOMETHING.match(name):
            meant = next((one for _name, one in slips([name], PREFLIGHT_CHECKS)), None)
            meant = meant or next((one for one in PREFLIGHT_CHECKS if name and (one.lower() in name.lower() or name.lower() in one.lower())), None)
            yield f"has {name!r}, which kubeadm does not know", f"did you mean {meant}?" if meant else f"write one of {', '.join(PREFLIGHT_CHECKS)}"
    if len(value) > 1 and "all" in [name.lower() for name in value]:
        yield "has all and further checks, which kubeadm refuses", "write [all] alone"


def _calendar(value: str) -> Iterator[Fault]:
    """Whether it can be one of systemd's calendar expressions; systemd itself has the last word (systemd.time(7))."""
    if not _CALENDAR.fullmatch(value):
        yield f"{value!r} is no time that systemd knows", 'write daily, or such as "*-*-* 00/6:00:00" for every six hours; see `systemd-analyze calendar`'


def _some_of(number: str) -> str:
    """Numbers, ranges and steps of one part of a calendar expression."""
    one = rf"([*]|{number}([.][.]{number})?(/[0-9]+)?)"
    return f"{one}(,{one})*"


_YEAR, _MONTH, _DATE = _some_of("[0-9]+"), _some_of("(0?[1-9]|1[0-2])"), _some_of("(0?[1-9]|[12][0-9]|3[01])")
_DAY = "(mon|tue(s(?=day))?|wed(nes(?=day))?|thu(rs(?=day))?|fri|sat(ur(?=day))?|sun)(day)?"
# Weekdays, date, time and time zone, each of which may be missing; a line of cron has five parts, and no colon.
_CALENDAR = re.compile(
    "(minute|hour|dai|week|month|quarter|year|annual|(semi|bi)-?annual)ly|(?=.*[-~:]|mon|tue|wed|thu|fri|sat|sun)"
    rf"({_DAY}([.][.]{_DAY})?(,{_DAY}([.][.]{_DAY})?)*( |$))?(({_YEAR}-)?{_MONTH}[-~]{_DATE}( |$))?"
    rf"({_some_of('([01]?[0-9]|2[0-3])')}:{_some_of('[0-5]?[0-9]')}(:{_some_of('[0-5]?[0-9]([.][0-9]+)?')})?)?( ?(?!([a-z]+ly|[ap]m)$)[a-z_]+(/[a-z_+-]+)*)?",
    re.IGNORECASE,
)


@of_document(CLUSTER_CONFIGURATION)
def _kubeadm_config(value: Mapping[str, Any]) -> Iterator[Fault]:
    local = value.get("etcd", {}).get("local", {})
    given = {"apiServer.certSANs": value.get("apiServer", {}).get("certSANs"), **{f"etcd.local.{name}": local.get(name) for name in ETCD_SANS}}
    for where, names in given.items():
        yield from ((f"has {where} with {wrong.replace(' is ', ', which is ', 1)}", write) for wrong, write in _names_or_addresses(names or []))


def _fields_of(name: str, check: Check) -> Check:
    """What is wrong with fields of a document, those that belong to another one first."""

    def faults(value: dict[str, Any]) -> Iterator[Fault]:
        others = {field: home for home, shape in _DOCUMENTS.items() for field in value if field in shape and field not in _DOCUMENTS[name]}
        for field_name, home in others.items():
            expected = _DOCUMENTS[home][field_name]
            write = expected.write if isinstance(expected, Elsewhere) else f"write it into {PREFIX}{home}"
            yield f"has {field_name}, which is a field of another document", write
        yield from check({field_name: content for field_name, content in value.items() if field_name not in others})

    return faults


# By the input that has fields of it.
_DOCUMENTS: dict[str, Mapping[str, Shape]] = {
    "kubeadm_config": CLUSTER_CONFIGURATION,
    "kubeadm_node_config": NODE_CONFIGURATION,
    "kubelet_config": KUBELET_CONFIGURATION,
    "kube_proxy_config": KUBE_PROXY_CONFIGURATION,
}


# The names in etcd's certificates.
ETCD_SANS = ("serverCertSANs", "peerCertSANs")
# kubeadm makes pods of whatever lies in the first, and empties the second when it takes a node back.
KUBEADMS_OWN = ("/etc/kubernetes/manifests", "/etc/kubernetes/pki")
# What roles write on control planes.
MANAGED = (
    *("/etc/hosts", "/etc/kubernetes", "/etc/containerd/config.toml", "/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf"),
    *("/var/lib/kubelet/config.yaml", "/var/lib/kubelet/kubeadm-flags.env", *api_server_fields.PATHS.values(), FILE),
)


# By which names the host of docker.io is known that images do not have in theirs.
_DOCKER_HUB = ("index.docker.io", "registry-1.docker.io", "registry.hub.docker.com", "hub.docker.com")
_ENDPOINT_FIELDS = {"url", "override_path", "skip_verify", "ca", "client_certificate", "username", "password"}


def _mirrors(mirrors: list[dict[str, Any]]) -> Iterator[Fault]:
    """No message shows a login or a key."""
    for number, mirror in enumerate(mirrors, 1):
        registry = mirror.get("registry")
        if registry in _DOCKER_HUB:
            yield f"its entry {number} has the registry {registry}, which no image names", "write docker.io"
            continue
        # What has neither dot nor port is a part of a name on docker.io.
        if not isinstance(registry, str) or not re.fullmatch(rf"_default|localhost|(?=.*[.:])[A-Za-z0-9][A-Za-z0-9.-]*(:{PORT_TEXT})?", registry):
            every = ", or _default for all that have no entry"
            what = f"the registry {registry!r}, which is no name of one" if registry else "no registry"
            yield f"its entry {number} has {what}", f"write its name as in images, with a port if there is one, such as registry: docker.io{every}"
            continue
        endpoints = mirror.get("endpoints")
        if not isinstance(endpoints, list) or not endpoints or not all(isinstance(one, dict) for one in endpoints):
            what = "endpoints without url" if endpoints else "no endpoints"
            yield f"{registry} has {what}", "write a list, such as endpoints: [{url: https://mirror.example.org}]"
            continue
        unknown = sorted((set(mirror) - {"registry", "endpoints", "server"}).union(*(set(one) - _ENDPOINT_FIELDS for one in endpoints)))
        if unknown:
            known = "url, override_path, skip_verify, ca, client_certificate, username and password"
            yield f"{registry} has {', '.join(unknown)}", f"write registry, endpoints and server; and of an endpoint {known}"
        for url in [one.get("url", "") for one in endpoints] + ([mirror["server"]] if "server" in mirror else []):
            if re.match("[^/]*//[^/]*@", str(url)):
                yield f"{registry} has a URL with a login in it", "write username and password beside url"
            else:
                yield from _url(str(url))
        for endpoint in endpoints:
            yield from ((f"{registry} has {wrong}", write) for wrong, write in _endpoint(endpoint))
        # containerd could not read its file then, and would ask the registry itself without a word.
        if len({str(one.get("url")) for one in endpoints}) < len(endpoints):
            yield f"{registry} has a url more than once", "write each of them once"
    registries = [mirror.get("registry") for mirror in mirrors]
    for registry in dict.fromkeys(one for one in registries if registries.count(one) > 1):
        yield f"{registry} is listed more than once", "write all its endpoints in one entry"


def _endpoint(endpoint: dict[str, Any]) -> Iterator[Fault]:
    """What is wrong with an endpoint of a registry, but for the form of its URL."""
    path = re.sub("^[^/]*//[^/]*|/+$", "", str(endpoint.get("url", "")))
    # containerd adds the /v2 of the registries' API to what does not end with it, and nothing with override_path.
    if "/v2/" in path and "override_path" not in endpoint:
        yield "a url that goes on after the /v2 of the registry's API", "write override_path: true beside it"
    elif not path and endpoint.get("override_path") is True:
        yield "override_path beside a url without a path", "leave it out, or write the whole path into url, such as https://registry.example.org/v2/k8s"
    for name in ("override_path", "skip_verify"):
        if not isinstance(endpoint.get(name, False), bool):
            yield f"{name}, which is {shown(endpoint[name])}", field_advice("bool", endpoint[name])
    if "-----BEGIN CERTIFICATE-----" not in str(endpoint.get("ca", "-----BEGIN CERTIFICATE-----")):
        yield "ca, which is no certificate", "write it in PEM, such as ca: \"{{ lookup('ansible.builtin.file', inventory_dir ~ '/registry-ca.pem') }}\""
    if "client_certificate" in endpoint:
        yield from ((f"client_certificate, which {wrong}", write) for wrong, write in _certificate_and_key(str(endpoint["client_certificate"])))
    login = [endpoint[name] for name in ("username", "password") if name in endpoint]
    if len(login) == 1:
        yield f"{'username' if 'username' in endpoint else 'password'} alone", "write username and password"
    # Some passwords are JSON of several lines.
    elif not all(isinstance(word, str) and word and word == word.strip() for word in login) or ":" in "".join(login[:1]):
        write = "write username, without a colon, and password as texts, in quotes if they look like numbers, and without a line break at the end"
        yield "a login that is not one", write


def _http_proxy(value: str) -> Iterator[Fault]:
    """The message does not show the value, which may have a password in it.

    With other characters in a login, containerd would go without the proxy and not say so (validUserinfo in net/url of Go; a quote ends the text in its file).
    """
    login = "([A-Za-z0-9._:~!$&()*+,;=-]|%[0-9A-Fa-f]{2})+@"
    if not re.fullmatch(rf"https?://({login})?([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:{PORT_TEXT})?/?", value):
        yield "is not the URL of a proxy", "write such as http://proxy.example.org:3128, and special characters of a password as %40 for @"


def _no_proxy(value: list[str]) -> Iterator[Fault]:
    for text in value:
        # Python also reads netmasks, which containerd does not.
        is_network = _network_around(text) is not None and re.fullmatch("[^/]+(/[0-9]+)?", text)
        if not is_network and (not is_dns_name(re.sub(r"^\*?\.", "", text).lower()) or is_numeric_name(text.lower())):
            yield (
                f"{text!r} is no name, domain, address or network",
                "write one in each item of the list, without a port, such as registry.example.org, .example.org or 192.0.2.0/24",
            )


def _files(value: list[dict[str, Any]]) -> Iterator[Fault]:
    """No message shows a content, which may be a secret."""
    for number, file in enumerate(value, 1):
        path = file.get("path")
        if not isinstance(path, str) or not path.startswith("/") or os.path.normpath(path) != path:
            wrong = f"has the path {path!r}, which is no absolute path of a file" if path else "has no path"
            yield f"its file {number} {wrong}", "write an absolute one, such as path: /etc/kubernetes/audit/policy.yaml"
            continue
        if path.startswith(tuple(f"{directory}/" for directory in KUBEADMS_OWN)):
            yield f"{path} is in a directory that kubeadm manages", "use another directory, such as /etc/kubernetes/audit"
        elif path in MANAGED or re.fullmatch(r"/etc/kubernetes/[a-z-]+\.conf", path):
            yield f"{path} is written by kubeadm or by this collection", "use another path, such as /etc/kubernetes/audit/policy.yaml"
        unknown = sorted(set(file) - {"path", "content", "source", "mode", "secret"})
        if unknown:
            yield f"{path} has {', '.join(unknown)}", "write path, content or source, mode and secret"
        # Of a field by another name, that is said already.
        if ("content" in file) == ("source" in file) and not unknown:
            yield f"{path} has {'both content and source' if 'content' in file else 'neither content nor source'}", "write one of them"
        elif not isinstance(file.get("content", ""), str):
            yield f"the content of {path} is not a text", "write it as a block, after content: |"
        elif "source" in file:
            yield from _controller_path(str(file["source"]))
        if not isinstance(file.get("mode", "0600"), str) or not re.fullmatch("0?[0-7]{3}", file.get("mode", "0600")):
            yield f"{path} has the mode {file['mode']!r}", 'write three octal digits in quotes, such as "0600"'
        if not isinstance(file.get("secret", False), bool):
            yield f"{path} has the secret {file['secret']!r}", field_advice("bool", file["secret"])
    paths = [file.get("path") for file in value]
    for path in dict.fromkeys(path for path in paths if path and paths.count(path) > 1):
        yield f"{path} is listed more than once", "write it once"
    for path in paths:
        inner = next((other for other in paths if isinstance(path, str) and isinstance(other, str) and other.startswith(f"{path}/")), None)
        if inner:
            yield f"{path} is a file, and the directory of {inner}", "give one of them another path"


# The names that the plan has for hosts of the cluster (firewall_rules.py).
FIREWALL_PEERS = ("nodes", "pods", "control planes", "proxies")


def _firewall_ports(value: list[dict[str, Any]]) -> Iterator[Fault]:
    for number, opening in enumerate(value, 1):
        port = re.fullmatch("([0-9]+)(-([0-9]+))?/(tcp|udp)", str(opening.get("port")))
        first, last = (int(port[1]), int(port[3] or port[1])) if port else (0, 0)
        if not 1 <= first <= last <= 65535:
            yield f"its entry {number} has the port {opening.get('port')!r}", "write port and protocol, such as port: 8472/udp or port: 30000-32767/tcp"
        sources = opening.get("from", ["nodes"])
        if not isinstance(sources, list) or not sources:
            yield f"its entry {number} has from, which is {shown(sources)}", "write a list, such as from: [nodes, 192.0.2.0/24], or leave it out for everybody"
            continue
        for source in sources:
            if source not in FIREWALL_PEERS and not _is_network(source):
                around = _network_around(source) if isinstance(source, str) else None
                write = f"write {around}" if around else f"write an address, a network, or one of {', '.join(FIREWALL_PEERS)}"
                yield f"its entry {number} has {source!r} in from", write
            elif source.endswith("/0"):
                # ufw shows such a rule as one without sources.
                yield f"its entry {number} has {source} in from, which is everybody", "leave from out"
        unknown = sorted(set(opening) - {"port", "from"})
        if unknown:
            yield f"its entry {number} has {', '.join(unknown)}", "write port and from"


def _is_network(value: Any) -> bool:
    try:
        return isinstance(value, str) and bool(ipaddress.ip_network(value))
    except ValueError:
        return False


NEW_SECRET = "make one by `head -c 32 /dev/urandom | base64`"


def _encryption_keys(value: list[dict[str, str]]) -> Iterator[Fault]:
    """No message shows a secret."""
    for number, key in enumerate(value, 1):
        name, secret = key.get("name"), key.get("secret")
        if set(key) != {"name", "secret"} or not isinstance(name, str) or not re.fullmatch(r"[A-Za-z0-9._-]+", name):
            write = "write name (letters, digits, dots, dashes and underscores, in quotes if it looks like a number) and secret"
            yield f"its key {number} has no plain name, no secret, or something else", write
            continue
        content = decoded(secret) if isinstance(secret, str) else None
        if content is None:
            yield f"the secret of {name} is not base64", NEW_SECRET
        elif len(content) not in KEY_SIZES["aescbc"]:
            yield f"the secret of {name} has {len(content)} bytes instead of 32", NEW_SECRET
    names = [key.get("name") for key in value]
    for name in dict.fromkeys(name for name in names if name and names.count(name) > 1):
        yield f"{name} is listed more than once", "give each key a name of its own, which no earlier one has had"


# The resources of the core group that etcd holds.
_OF_CORE = (
    "configmaps endpoints events limitranges namespaces nodes persistentvolumeclaims persistentvolumes pods podtemplates replicationcontrollers "
    "resourcequotas secrets serviceaccounts services"
).split()


def _encrypted_resources(value: list[str]) -> Iterator[Fault]:
    """A part of what validateResourceNames refuses (validation_encryption.go), and patterns: all that is encrypted is written anew by its name."""
    if not value:
        yield "is empty", "write [secrets], or leave out cluster_encryption_keys"
    for name in value:
        if not re.fullmatch(rf"[a-z][a-z0-9]*(\.{_LABEL})*", name) or name.endswith((".events.k8s.io", ".extensions")):
            yield f"has {name!r}, which is no resource that can be encrypted", "write plural names, with their group: secrets, widgets.example.org"
        elif "." not in name and name not in _OF_CORE:
            # An API server starts with it, and encrypts nothing.
            meant = difflib.get_close_matches(name, _OF_CORE, n=1, cutoff=0.8)
            advice = f"did you mean {meant[0]}?" if meant else "write the plural, and its group after a dot, such as deployments.apps"
            yield f"has {name!r}, which is no resource without a group", advice
    for name in dict.fromkeys(name for name in value if value.count(name) > 1):
        yield f"has {name} more than once", "write it once"


def _socket_path(value: str) -> Iterator[Fault]:
    if not re.fullmatch(r"(/[A-Za-z0-9._-]+){2,}", value):
        yield f"{value!r} is no path of a socket in a directory of its own", "write an absolute one, such as /run/kms/kms.sock"


def _kernel_modules(value: list[str]) -> Iterator[Fault]:
    for name in value:
        if not re.fullmatch("[A-Za-z0-9_-]+", name):
            yield f"{name!r} is not the name of a kernel module", "write it without path, .ko and options, such as br_netfilter"


# Those that Kubernetes needs (roles/node/vars/main.yml), and that of a pod network of IPv6.
_NEEDED_SYSCTLS = (
    "net.ipv4.ip_forward net.ipv4.conf.all.forwarding net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables net.ipv6.conf.all.forwarding"
).split()


# What begins as a number has to go on as numbers; a few parameters are lists and ranges of them, or hexadecimal digits.
_NO_NUMBERS = re.compile(r"(?=[0-9])(?!([0-9]+(\s+-?[0-9]+)*|0[xX][0-9a-fA-F]+)$).*")
_NO_LIST = re.compile(r"(?=[0-9])(?![0-9a-fA-FxX:,\s-]+$).*")
_OF_LISTS = re.compile(".*(ports|cpu|mask|key|secret)")

# Those of memory, file systems and interfaces are numbers all.
_OF_NUMBERS = re.compile("(vm|fs)[./](?!binfmt_misc|numa_zonelist)|net[./]ipv[46][./](conf|neigh|route)[./]")


def _printed(setting: object) -> list[str]:
    """The parts of a value, between which `sysctl -a` prints tabs."""
    return re.split("[ \t]+", str(setting).strip()) if str(setting).strip() else []


def _is_no_value(name: str, text: str) -> bool:
    """Whether the kernel would not take a text for a parameter, by what parameters of such names are."""
    pattern = _NO_LIST if _OF_LISTS.match(name) else _NO_NUMBERS
    return pattern.fullmatch(text) is not None or (_OF_NUMBERS.match(name) is not None and not re.search("[0-9]", text))


def _sysctls(value: dict[str, Any]) -> Iterator[Fault]:
    for name, setting in value.items():
        if not isinstance(name, str) or not re.fullmatch(r"[a-z]+([./][A-Za-z0-9_*:@./-]+)+", name):
            yield f"has {name!r}, which is not the name of a kernel parameter", "write it as `sysctl -a` does, such as vm.max_map_count"
        elif isinstance(setting, bool) or not isinstance(setting, (str, int, float)) or not " ".join(_printed(setting)).isprintable() or not _printed(setting):
            yield f"has {name}, which is {shown(setting)}", "write the number or the text that the kernel is to get, such as 1"
        elif _is_no_value(name, str(setting).strip()):
            yield f"has {name} with {setting!r}, which is neither a number nor a text that the kernel takes", "write the number alone, without unit and comment"
        elif name.replace("/", ".") in _NEEDED_SYSCTLS and str(setting).strip() != "1":
            yield f"has {name} with {setting}, and Kubernetes needs 1", "leave it out"


def _workloads(value: list[dict[str, Any]]) -> Iterator[Fault]:
    for workload in value:
        if not {"kind", "name"} <= set(workload) <= {"kind", "namespace", "name"} or workload["kind"] not in ("DaemonSet", "Deployment"):
            yield f"{json.dumps(workload)} names no workload", "write kind (DaemonSet or Deployment), namespace and name"


# When inputs take effect that the next run of `site` does not apply to what is there.
ONCE = "when the cluster is created, and cannot be changed later"
RECONFIGURED = "when the cluster is created; on an existing one, by `reconfigure`"
RECONFIGURED_NODE = "when a node joins; on one that has joined, by `reconfigure`"
UPGRADED = "when the cluster is created; on an existing one, by `upgrade`"
ROTATED = "when the cluster is created; on an existing one, by `reconfigure` and then `rotate_encryption_key`"
JOINED = "when a node joins, and cannot be changed while it is in the cluster"
RUN = "whenever kubeadm runs"


def option(
    default: Any,
    meaning: str,
    *,
    choices: Sequence[str] = (),
    check: Check | None = None,
    required: bool = False,
    spelling: Callable[[Any], Any] | None = None,
    convert: Callable[[Any], Any] | None = None,
    effective: str = "",
    example: str = "",
) -> Any:
    """One input: what it is when not set, what it means, and what its values must look like.

    `spelling` accepts a further way to write a value, before it is checked.
    `convert` makes of a value what is used. `effective` says when an input takes effect, for those that the next run does not apply.
    `example` is a value for whoever writes one of another kind.
    """
    metadata = {
        "default": default,
        "meaning": meaning,
        "choices": choices,
        "check": check,
        "required": required,
        "spelling": spelling,
        "convert": convert,
        "effective": effective,
        "example": example,
    }
    # A dataclass's field all the same: only its metadata is written once.
    return field(default_factory=lambda: default, metadata=metadata)  # pylint: disable=invalid-field-call


def _expanded(value: Any) -> Any:
    """A path on the controller, or each path of a list, with `~` resolved; URLs have none at their beginning."""
    return [os.path.expanduser(text) for text in value] if isinstance(value, list) else os.path.expanduser(value)


# Kept for importers: every boolean input takes a text.
SWITCHES = ("measure",)

# No message shows their values, and no plan holds them. Playbooks pass them to roles as they are written, so they are never converted.
SECRETS = tuple(
    "statistics_password statistics_certificate proxy_check_certificate files registry_mirrors http_proxy https_proxy encryption_keys".split()
)


@dataclass(frozen=True)
class ClusterInputs:
    """The inputs that are one for the whole cluster; `cluster_` stands before every name."""

    endpoint_type: str = option(
        "vip",
        "What forwards connections of the endpoint to the API servers: " + "; ".join(f"`{name}`, {row.meaning}" for name, row in ENDPOINT_TYPES.items()) + ".",
        choices=tuple(ENDPOINT_TYPES),
    )
    endpoint_name: str = option(
        "",
        "DNS name of the endpoint, written to `/etc/hosts` of every node and into the certificates.",
        check=_endpoint_name,
        required=True,
        effective=ONCE,
        example="api.example.org",
    )
    endpoint_address: str = option(
        "",
        "Address of the endpoint. With `vip`, an unused address in the network of the proxies; with `load_balancer`, the load balancer's, "
        "or empty if `cluster_endpoint_name` is its DNS name; with the others, empty.",
        check=_endpoint_address,
        example="192.0.2.10",
    )
    endpoint_port: int | None = option(
        None,
        "Port of the endpoint. Not set: " + ", ".join(f"{row.port} for `{name}`" for name, row in ENDPOINT_TYPES.items()) + ".",
        check=_port,
        effective=ONCE,
    )
    balancer_test: str = option(
        "fail",
        "If the load balancer does not reach every control plane, before anything changes: `fail` stops the run, "
        "`warn` reports it and continues; `skip` omits the test.",
        choices=("fail", "warn", "skip"),
    )
    balancer_wait: int = option(180, "Seconds that the load balancer may take to mark a control plane healthy.", check=_positive)
    failover_budget: float = option(
        1.0,
        "Seconds that any single fault of a `vip` may cost. Timings that could exceed it by the model of `docs/design/failover-model.md` are refused.",
        check=_budget,
    )

    name: str = option("kubernetes", "Name of the cluster in kubeconfigs.", check=_word, effective=ONCE)
    kubernetes_version: str = option(
        DEFAULT_KUBERNETES_VERSION, "Exact version of Kubernetes.", check=_kubernetes_version, spelling=without_v, effective=UPGRADED
    )
    upgrade_path: list[str] = option(
        [],
        "The versions that an upgrade installs one after the other, `cluster_kubernetes_version` as the last one. Needed for more than one minor version, "
        "because none can be skipped.",
        check=_kubernetes_versions,
        spelling=without_v,
        example="[1.36.5, 1.37.2]",
    )
    pod_subnets: list[str] = option(
        ["10.244.0.0/16"],
        "Network of the pods; a second one of the other family makes the cluster dual-stack.",
        check=_subnets({4: 24, 6: 64}, {4: 8, 6: 48}),
        effective=ONCE,
    )
    service_subnets: list[str] = option(
        ["10.96.0.0/12"],
        "Network of the Services; for dual-stack a second one, as for the pods.",
        check=_subnets({4: 28, 6: 124}, {4: 12, 6: 108}),
        effective=ONCE,
    )
    dns_domain: str = option("cluster.local", "DNS domain of the Services.", check=_dns_domain, effective=ONCE)
    extra_sans: list[str] = option(
        [],
        "More names and addresses for the API servers' certificates.",
        check=_names_or_addresses,
        effective=RECONFIGURED,
        example="[k8s.example.org]",
    )

    install_source: str = option(
        "packages",
        "Where kubelet, kubeadm and kubectl come from: `packages`, upstream's repository or a mirror of it; `bundle`, a directory on the controller.",
        choices=("packages", "bundle"),
    )
    bundle_path: str = option(
        "",
        "Directory of the bundle on the controller. `{version}` in it stands for the version of Kubernetes, since an upgrade needs the bundle of another one.",
        check=_bundle_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/bundle"',
    )
    repository_url: str = option(
        "https://pkgs.k8s.io/core:/stable:/v{minor}",
        "Upstream's repository or a mirror of it, without the `deb` or `rpm` at its end; `{minor}` stands for the version's first two numbers.",
        check=_repository_url,
    )
    repository_key_url: str = option("", "The key of that repository. Not set: where upstream's layout has it.", check=_url)
    image_repository: str = option(
        "registry.k8s.io",
        "Registry, and path in it, of Kubernetes' own images. On an existing cluster, containerd's sandbox image follows at once.",
        check=_image_repository,
        effective=RECONFIGURED,
    )

    containerd_source: str = option(
        "",
        "Where containerd comes from: `bundle`, `repository` (Docker's `containerd.io`) or `distribution`. Not set: `bundle` with a bundle, else `repository`.",
        choices=("bundle", "repository", "distribution"),
    )
    containerd_version: str = option(
        "",
        "Exact version of containerd, to install and hold. Not set: the newest that the source has at the first installation.",
        check=_containerd_version,
        spelling=without_v,
        example="2.3.7",
    )
    containerd_repository_url: str = option(
        "https://download.docker.com/linux",
        "Docker's repository or a mirror of it, up to the directory that contains the distributions.",
        check=_distributions_url,
    )
    containerd_repository_key_url: str = option("", "The key of that repository. Not set: where Docker's layout has it.", check=_url)
    registry_mirrors: list[dict[str, Any]] = option(
        [],
        "Where containerd pulls the images of registries, a list of `registry`, `endpoints` (each with `url`, and where needed `ca` and `client_certificate`, "
        "PEM, `username` and `password`, `override_path`, `skip_verify`) and `server`: what to ask when no endpoint has an image. Takes effect at the next "
        "pull.",
        check=_mirrors,
        example="[{registry: docker.io, endpoints: [{url: https://mirror.example.org}]}]",
    )
    http_proxy: str = option(
        "",
        "HTTP proxy for package managers and for the images that containerd pulls, such as `http://proxy.example.org:3128`.",
        check=_http_proxy,
        example="http://proxy.example.org:3128",
    )
    https_proxy: str = option(
        "", "The same for URLs that begin with https. Not set: `cluster_http_proxy`.", check=_http_proxy, example="http://proxy.example.org:3128"
    )
    no_proxy: list[str] = option(
        [],
        "Names, domains (`.example.org`), addresses and networks that are reached without the proxy. The endpoint, the nodes' networks, pods, Services and "
        "localhost always are.",
        check=_no_proxy,
        example="[.example.org, 192.0.2.0/24]",
    )
    allow_old_containerd: bool = option(False, "Accept a containerd older than 2.0 for Kubernetes 1.36 and later, which upstream does not support.")
    restrict_oom_score_adj: bool = option(False, "Keep containerd from lowering OOM scores below its own; only for nodes that are containers.")
    cgroup_driver: str = option("systemd", "The cgroup driver of the kubelet and containerd.", choices=("systemd", "cgroupfs"), effective=ONCE)
    firewall: str = option(
        "none",
        "The firewall of the hosts, in which the cluster's ports are opened between the right hosts; `none` leaves that to you.",
        choices=("none", "firewalld", "ufw", "nftables"),
    )
    firewall_default: str = option(
        "accept",
        "With `nftables`, what happens to connections to other ports than the cluster's: `accept`, or `drop`, which leaves SSH, ICMP, DHCP and "
        "`cluster_firewall_ports` open.",
        choices=("accept", "drop"),
    )
    port_test: str = option(
        "fail",
        "If a TCP port that the cluster needs is closed, VRRP is dropped between proxies, or a host cannot reach its package repository, before anything is "
        "installed: `fail` stops the run, `warn` reports it and continues; `skip` omits the tests.",
        choices=("fail", "warn", "skip"),
    )

    pod_network: str = option(
        "calico",
        "The pod network: `calico`; `manifests`, those of `cluster_pod_network_manifests`; `none`: you install one, and nodes are NotReady until then.",
        choices=("calico", "manifests", "none"),
    )
    pod_network_manifests: list[str] = option(
        [], "Manifests of another pod network: paths on the controller or URLs.", check=_controller_paths_or_urls, convert=_expanded
    )
    pod_network_workloads: list[dict[str, str]] = option(
        [],
        "Workloads to wait for, a list of `kind`, `namespace` and `name`. Not set: every DaemonSet and Deployment in the manifests.",
        check=_workloads,
        example="[{kind: DaemonSet, namespace: kube-flannel, name: kube-flannel-ds}]",
    )
    pod_network_timeout: int = option(
        300,
        "Seconds that applying the pod network's manifests may take, and again as many until its workloads and the nodes are ready. In `reconfigure`, a "
        "kube-proxy with new settings has as many on each node.",
        check=_positive,
    )
    calico_version: str = option(
        "3.33.0", "Release of upstream's manifest, if `cluster_calico_manifest` is not set.", check=_calico_version, spelling=without_v
    )
    calico_manifest: str = option(
        "",
        "Calico's manifest, a path on the controller or a URL. Not set: the bundle's `manifests/calico.yaml`, else upstream's.",
        check=_controller_path_or_url,
        convert=_expanded,
    )
    calico_encapsulation: str = option("vxlan", "How Calico encapsulates packets between nodes.", choices=tuple(ENCAPSULATIONS))
    calico_backend: str = option("auto", "What creates the routes. `auto`: `vxlan` with the VXLAN encapsulations, `bird` with the others.", choices=BACKENDS)
    calico_image_registry: str = option("", "Registry of Calico's images. Not set: the manifest's own.", check=_calico_registry)

    statistics_user: str = option("admin", "User of HAProxy's statistics page.", check=_word)
    statistics_password: str = option("", "Password of HAProxy's statistics page, needed where HAProxy runs. A secret: keep it in a vault.", check=_one_line)
    statistics_certificate: str = option(
        "",
        "Certificate and key, PEM, by which HAProxy's statistics page is served over TLS. A secret: keep it in a vault. Not set: plain HTTP.",
        check=_certificate_and_key,
    )
    proxy_maxconn: int = option(20000, "Maximum number of connections of HAProxy.", check=_connections)
    proxy_check_interval: int | None = option(
        None,
        "Milliseconds between two checks of an API server by HAProxy. Not set: "
        + ", ".join(f"{row.check_interval} for `{name}`" for name, row in ENDPOINT_TYPES.items() if row.check_interval)
        + ". It asks the health reporter beside the server.",
        check=_check_interval,
    )
    proxy_check_timeout: int = option(
        120, "Milliseconds within which an API server must answer such a check; otherwise it gets no new connections until it does.", check=_answer_time
    )
    proxy_dead_interval: int | None = option(
        None,
        "Milliseconds between two checks whether an API server is usable. Not set: three times `cluster_proxy_check_interval`, at least 1000.",
        check=_check_interval,
    )
    proxy_dead_timeout: int = option(250, "Milliseconds within which it must answer such a check.", check=_answer_time)
    proxy_dead_fall: int = option(
        2, "Number of such checks in a row that it may miss. It is then examined, and loses its connections only if it has stopped.", check=_positive
    )
    proxy_connect_timeout: int = option(
        200, "Milliseconds within which an API server must accept a connection before HAProxy tries another one.", check=_answer_time
    )
    proxy_check_certificate: str = option(
        "",
        "Client certificate and key, PEM, for the checks of API servers that do not let anonymous users read `/readyz`. A secret: keep it in a vault.",
        check=_certificate_and_key,
    )
    vrrp_advert_interval: int = option(
        100, "Milliseconds between two advertisements of keepalived; a lost active router is replaced after slightly more than three.", check=_advert
    )
    vrrp_router_id: int | None = option(
        None,
        "VRRP router ID, 1 to 255, unique on the network segment. Not set: the endpoint's address as a number, modulo 255, plus 1, "
        "so addresses less than 255 apart never have the same ID.",
        check=_router_id,
    )

    etcd_election_timeout: int | None = option(
        None,
        "Milliseconds without a heartbeat from the leader after which an etcd member calls an election; writes wait for up to twice as long. Not set: "
        "etcd's own, 1000.",
        check=_election,
        effective=RECONFIGURED,
    )
    snapshot_directory: str = option(
        "",
        "Directory on the controller for the archives that `snapshot` writes and `restore` reads.",
        check=_controller_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/snapshots"',
    )
    snapshot_keep: int = option(7, "How many snapshots are kept: archives on the controller, and those of the schedule on each control plane.", check=_positive)
    snapshot_schedule: str = option(
        "",
        "When the control planes take snapshots of etcd by themselves, one after the other, as a calendar expression of systemd such as `hourly`. Not set: "
        "never. They stay on the control planes, mode 0600, and contain only etcd's data.",
        check=_calendar,
        example="daily",
    )
    security_profile: str = option(
        "none",
        "`hardened` sets inputs for a cluster that passes an audit; `docs/configuration/security.md` lists them. Your own settings override the profile.",
        choices=tuple(security_profile.PROFILES),
        effective=RECONFIGURED,
    )
    audit_log: bool = option(
        False, "Whether API servers log who did what, in `/var/log/kubernetes/audit`, at most 1.1 GB on each control plane.", effective=RECONFIGURED
    )
    audit_policy: dict[str, Any] = option(
        {},
        "Fields of the audit policy (`audit.k8s.io/v1`). Not set: a policy that logs the content of roles and role bindings only.",
        check=api_server_fields.audit_faults,
        effective=RECONFIGURED,
    )
    authentication_config: dict[str, Any] = option(
        {},
        "Fields of the AuthenticationConfiguration (`apiserver.config.k8s.io/v1`): `jwt`, the issuers of tokens that users log in with (OIDC), and "
        "`anonymous`.",
        check=api_server_fields.authentication_faults,
        effective=RECONFIGURED,
    )
    authorization_config: dict[str, Any] = option(
        {},
        "Fields of the AuthorizationConfiguration (`apiserver.config.k8s.io/v1`), for webhooks that decide beside Node and RBAC.",
        check=api_server_fields.authorization_faults,
        effective=RECONFIGURED,
    )
    admission_config: dict[str, Any] = option(
        {},
        "Fields of the AdmissionConfiguration (`apiserver.config.k8s.io/v1`): `plugins`, such as the defaults of Pod Security.",
        check=api_server_fields.admission_faults,
        effective=RECONFIGURED,
    )
    kubelet_serving_certificates: bool = option(
        False,
        "Whether the cluster's CA issues the certificates of the kubelets' port, and API servers refuse kubelets with others. Control planes approve the "
        "requests of kubelets by a service of their own.",
        effective=RECONFIGURED,
    )
    kubeadm_config: dict[str, Any] = option(
        {},
        "Fields of kubeadm's ClusterConfiguration (v1beta4), such as `apiServer.extraArgs`. Flags merge by name with those that the collection sets, "
        "other lists are joined. A field that another input determines is refused, with the name of that input.",
        check=_fields_of("kubeadm_config", _kubeadm_config),
        effective=RECONFIGURED,
    )
    kube_proxy_config: dict[str, Any] = option(
        {}, "Fields of the KubeProxyConfiguration.", check=_fields_of("kube_proxy_config", kube_proxy_faults), effective=RECONFIGURED
    )
    kubeadm_patches: str = option(
        "",
        "Directory on the controller with patches for kubeadm, named as kubeadm requires (`kube-apiserver+merge.yaml`). Every node gets them in "
        "`/etc/kubernetes/quorum.kubeadm/patches`, workers only those for the kubelet.",
        check=_controller_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/patches"',
        effective=RECONFIGURED_NODE,
    )
    files: list[dict[str, Any]] = option(
        [],
        "Files for every control plane, such as an audit policy: `path`, `content` or `source` (the path of a text file on the controller, which "
        '`ansible-vault` may have encrypted), `mode` (`"0600"` when not set), and `secret: true` to keep the content out of all output. They are written '
        "before a control plane joins; on one that has joined, by `reconfigure`, which restarts the components whose flags name them.",
        check=_files,
        example="[{path: /etc/kubernetes/audit/policy.yaml, source: /srv/policy.yaml}]",
    )
    encryption_keys: list[dict[str, str]] = option(
        [],
        "Keys by which the API servers encrypt objects in etcd, a list of `name` and `secret` (base64 of 32 random bytes). The first one encrypts, the others "
        "only decrypt. A secret: keep it in a vault. Not set: objects are not encrypted.",
        check=_encryption_keys,
        example='[{name: first, secret: "{{ vault_encryption_key }}"}]',
        effective=ROTATED,
    )
    encryption_provider: str = option(
        "secretbox",
        "How objects are encrypted. `aesgcm` needs a new key after 200000 writes at the latest. `kms`: by a KMS v2 plugin on each control plane. `identity`: "
        "not any more; the keys only decrypt.",
        choices=(*KEY_SIZES, KMS, IDENTITY),
        effective=ROTATED,
    )
    encryption_kms_socket: str = option(
        "", "Socket of the KMS plugin on the control planes. It must exist before an API server starts.", check=_socket_path, effective=ROTATED
    )
    encryption_resources: list[str] = option(["secrets"], "What is encrypted.", check=_encrypted_resources, effective=ROTATED)
    ignore_preflight_errors: list[str] = option(
        [], "Preflight checks of kubeadm whose errors become warnings.", check=_preflight_errors, effective=RUN, example="[NumCPU, Mem]"
    )
    drain_timeout: int = option(
        600,
        "Seconds that the drain of a node may take in a procedure that works on one node after the other, such as `upgrade`. If a PodDisruptionBudget still "
        "prevents it then, the procedure stops; a budget is never overridden.",
        check=_positive,
    )
    workers_at_once: int | str = option(
        1,
        "How many workers such a procedure works on at the same time: a number, or a percentage of all workers, such as `20%`; never more than Ansible's "
        "`forks`. Control planes: always one.",
        check=_workers_at_once,
    )
    measure: bool = option(True, "Whether such a procedure measures, from two of the nodes, what it costs the clients of the API.")
    fetch_kubeconfig_to: str = option(
        "", "File on the controller for a copy of the administrator's kubeconfig, mode 0600.", check=_file_path, convert=_expanded, example="~/.kube/lab"
    )


@dataclass(frozen=True)
class HostInputs:
    """The inputs that each host may have its own value of; `cluster_` stands before every name."""

    node_address: str = option(
        "",
        "Address of the host in the cluster. Not set: a member keeps its address, and that of a new node is "
        "[chosen](../configuration/inventory.md#the-address-of-a-node).",
        check=_host_address,
        effective=JOINED,
        example="192.0.2.11",
    )
    vrrp_interface: str = option("", "Interface of the virtual IP. Not set: the one whose network contains the address.")
    statistics_address: str = option("", "Address on which HAProxy's statistics page listens. Not set: the host's address in the cluster.", check=_address)
    swap: str = option("off", "`off` turns swap off for good; `keep` leaves it on and configures the kubelet to accept it.", choices=("off", "keep"))
    firewall_ports: list[dict[str, Any]] = option(
        [],
        "Further ports that `cluster_firewall` opens on the host, a list of `port`, such as `8472/udp` or `30000-32767/tcp`, and `from`, a list of addresses, "
        "networks, `nodes`, `pods`, `control planes` and `proxies`; without it, everybody.",
        check=_firewall_ports,
        example="[{port: 8472/udp, from: [nodes]}]",
    )
    kernel_modules: list[str] = option(
        ["overlay", "br_netfilter"], "Kernel modules to load; empty for containers and for kernels that have them built in.", check=_kernel_modules
    )
    sysctls: dict[str, Any] = option({}, "Additional kernel parameters.", check=_sysctls, spelling=from_pairs)
    containerd_config: dict[str, Any] = option(
        {},
        "Fields of containerd's `config.toml`, in its own words, such as `root`. Tables merge with the collection's, other values replace.",
        check=containerd_faults,
        example="{root: /srv/containerd}",
    )
    node_labels: dict[str, str] = option(
        {},
        "Labels of the node, also those that no kubelet may set, such as `node-role.kubernetes.io/worker`. Labels that others set stay.",
        check=label_faults,
        spelling=from_pairs,
        example='{rack: "5"}',
        effective=RECONFIGURED_NODE,
    )
    node_taints: list[str] = option(
        [],
        "Taints of the node, besides a control plane's own, as `kubectl taint` writes them: `example.org/gpu=a100:NoSchedule`. Taints that others set stay.",
        check=taint_faults,
        example="[example.org/gpu=a100:NoSchedule]",
        convert=canonical_taints,
        effective=RECONFIGURED_NODE,
    )
    kubelet_config: dict[str, Any] = option(
        {},
        "Fields of the KubeletConfiguration. Those that are equal on all nodes become the cluster's; the others become a patch for kubeadm on each node, "
        "which upgrades apply again.",
        check=_fields_of("kubelet_config", kubelet_faults),
        effective=RECONFIGURED_NODE,
    )
    kubeadm_node_config: dict[str, Any] = option(
        {},
        "Fields that kubeadm's InitConfiguration and JoinConfiguration (v1beta4) share: `nodeRegistration`, such as its `taints` and "
        "`kubeletExtraArgs`, `timeouts`, and `skipPhases`. They merge like those of `cluster_kubeadm_config`.",
        check=_fields_of("kubeadm_node_config", lambda value: field_faults(value, NODE_CONFIGURATION)),
        effective=RECONFIGURED_NODE,
    )


DEFINITIONS = {PREFIX + definition.name: definition for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
INPUT_NAMES = tuple(DEFINITIONS)


def normalized(definition: Field[Any], value: Any) -> Any:
    """A value in the type and spelling of its input, where that is unambiguous; any other value as it is."""
    if definition.name in SECRETS or any(text.startswith("$ANSIBLE_VAULT;") for text in texts(value)):
        return value
    choices, spelling = definition.metadata["choices"], definition.metadata["spelling"]
    converted = to_choice(value, choices) if choices else CONVERSIONS[str(definition.type)](value)
    converted = spelling(converted) if spelling else converted
    # YAML reads 10:30 as 630. Where a number makes no valid text, the refusal has to say that it was read as a number.
    check, has_number = definition.metadata["check"], any(isinstance(item, int) for item in (value if isinstance(value, list) else [value]))
    if check and has_number and definition.type in ("str", "list[str]") and KINDS[str(definition.type)].accepts(converted) and list(check(converted)):
        return value
    return converted


def _read_yaml(text: str) -> Any:
    """What a text is in YAML; the text itself where it is none."""
    try:
        return yaml.safe_load(text)
    except yaml.YAMLError:
        return text


def _written(value: Any) -> str:
    """A text or a list as YAML has it, in quotes where it would be something else without them."""
    if isinstance(value, list):
        return f"[{', '.join(map(_written, value))}]"
    return str(value) if _read_yaml(f"[{value}]") == [value] else json.dumps(value)


def _instead(definition: Field[Any], value: Any) -> str:
    """What to write for a value of another type: the same as a text or a list of texts where that is right, else an example."""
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


def _type_fault(definition: Field[Any], kind: Kind, value: Any) -> Fault:
    """Why a value could not be converted to the type of its input, and what to write."""
    secret = definition.name in SECRETS
    seen = f"is not a {kind.name}" if secret else _members(kind, value) or f"is {shown(value)}"
    example = definition.metadata["example"] if secret else _instead(definition, value)
    if isinstance(value, str) and value.startswith(("/", "~")) and kind.name.startswith("mapping"):
        return seen, f"write what is in that file: \"{{{{ lookup('ansible.builtin.file', '{value}') | from_yaml }}}}\""
    fraction = next((item for item in (value if isinstance(value, list) else [value]) if isinstance(item, float)), None)
    if fraction is not None and not secret and definition.type in ("str", "list[str]"):
        seen += f", which is ambiguous: Ansible reads {fraction} and {fraction}0 as the same number"
        if definition.metadata["spelling"] is without_v:
            return seen, f"write major.minor.patch, such as {example}"
    what = "write a list" if kind.name == "list of mappings" else kind.wording.partition(", such as ")[0]
    wording = f"{what}, such as {example}" if example else kind.wording
    if secret and isinstance(value, str):
        wording += "; write it in a YAML file, or as JSON after -e"
    return seen, wording


def _faults(definition: Field[Any], value: Any) -> Iterator[Fault]:
    kind = KINDS[str(definition.type)]
    choices: Sequence[str] = definition.metadata["choices"]
    check: Check | None = definition.metadata["check"]
    one_of = "write " + " or ".join([", ".join(choices[:-1]), choices[-1]] if len(choices) > 1 else choices)
    if any(text.startswith("$ANSIBLE_VAULT;") for text in texts(value)):
        yield "is encrypted, and Ansible takes it for a text", "write `!vault |` before the encrypted lines, as `ansible-vault encrypt_string` prints it"
    elif not kind.accepts(value):
        yield (f"is {shown(value)}", one_of) if choices else _type_fault(definition, kind, value)
    elif value == definition.metadata["default"]:
        return
    elif choices and value not in choices:
        yield f"{value!r} is unknown", one_of
    elif check is not None:
        yield from check(value)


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


def read(definition: Field[Any], value: Any) -> tuple[Any, list[Fault]]:
    """The value of an input as it is used, or its default where the value is refused."""
    if value is None:
        return definition.metadata["default"], []
    if isinstance(value, Untemplated):
        return definition.metadata["default"], [(f"cannot be resolved: {value.error.rstrip('.')}", _template_advice(value.error))]
    value = normalized(definition, value)
    faults = list(_faults(definition, value))
    if faults:
        return definition.metadata["default"], faults
    convert: Callable[[Any], Any] | None = definition.metadata["convert"]
    return (convert(value) if convert else value), []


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
    "kubernetes_version": "version k8s_version kube_version",
    "pod_subnets": "cidr pod_cidr pods_cidr pod_cidrs pod_network_cidr pod_network_subnet cluster_cidr",
    "service_subnets": "service_cidr services_cidr service_cidrs svc_cidr service_network service_ip_range",
    "pod_network": "cni cni_plugin network network_plugin",
    "dns_domain": "domain domain_name",
    "extra_sans": "sans cert_sans certificate_sans apiserver_sans apiserver_cert_sans",
    "http_proxy": "proxy proxy_url",
    "kubeadm_config": "apiserver_extra_args api_server_extra_args certificate_validity",
    "kubelet_config": "max_pods kubelet_extra_args kubelet_args",
    "snapshot_directory": "backup_dir backup_directory backup_path",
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


# The headings in docs/reference/inputs.md, by the first input below each.
SECTIONS = {
    "endpoint_type": "Endpoint",
    "name": "Name, version and networks",
    "install_source": "Packages, images and containerd",
    "firewall": "Firewalls and ports",
    "pod_network": "Pod network",
    "statistics_user": "HAProxy and keepalived",
    "etcd_election_timeout": "etcd and snapshots",
    "security_profile": "Security",
    "kubeadm_config": "Flags, fields and files of Kubernetes",
    "encryption_keys": "Encryption at rest",
    "ignore_preflight_errors": "Runs",
    "node_address": "Inputs of single hosts",
}


def _table(kind: type) -> Iterator[str]:
    for definition in fields(kind):
        if definition.name in SECTIONS:
            yield from ("", f"## {SECTIONS[definition.name]}", "", "| Variable | Type | Default | Meaning |", "|---|---|---|---|")
        default = definition.metadata["default"]
        # As it is written: without quotes, YAML reads `off` as a boolean.
        text = default if isinstance(default, str) and yaml.safe_load(default) == default else json.dumps(default)
        written = "**required**" if definition.metadata["required"] else "" if default in ("", None) else f"`{text}`"
        choices: Sequence[str] = definition.metadata["choices"]
        meaning = definition.metadata["meaning"] + (f" One of {', '.join(f'`{choice}`' for choice in choices)}." if choices else "")
        meaning += f" Takes effect {definition.metadata['effective']}." if definition.metadata["effective"] else ""
        yield f"| `{PREFIX}{definition.name}` | {KINDS[str(definition.type)].name} | {written} | {meaning} |"


def markdown() -> str:
    """The text of docs/reference/inputs.md."""
    return "\n".join(
        [
            "# Inputs",
            "",
            "Set them in the inventory, in `group_vars/all/`. Those of [single hosts](#inputs-of-single-hosts) may differ between hosts; the others must not.",
            "Any other name that begins with `cluster_` is refused.",
            "[How values are read](../configuration/inventory.md#how-values-are-read) lists the accepted spellings.",
            "[Change an input](../configuration/changes.md) says how a change reaches an existing cluster.",
            *_table(ClusterInputs),
            *_table(HostInputs),
            "",
        ]
    )


if __name__ == "__main__":
    print(markdown(), end="")
