# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of inputs that are a single value or a list of them."""

from __future__ import annotations

import ipaddress
import math
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import ARCHITECTURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import masked
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.calico_manifest import TESTED as CALICO_RELEASES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import PORT_TEXT, Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Network, as_address, as_network, is_dns_name, is_numeric_name, release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import PREFLIGHT_CHECKS, slips
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import ADVICE_FOR_NEW_CLUSTERS, MINORS, advice_for_unsupported

KUBERNETES_MINORS = tuple(MINORS)
DEFAULT_KUBERNETES_VERSION = "1.37.2"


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
        yield f"{value} is not an address that other hosts can reach", "write an address in the hosts' network, such as 192.0.2.10"


def _endpoint_name(value: str) -> Iterator[Fault]:
    if as_address(value) is not None or not is_dns_name(value) or is_numeric_name(value):
        yield f"{value!r} is not a DNS name", "write one in lower case, such as api.example.org (the address goes into cluster_endpoint_address)"
    elif re.match(r"kubernetes\.default(\.|$)", value):
        yield f"{value} is reserved for the API server's Service", "write another name, such as api.example.org"


def _dns_domain(value: str) -> Iterator[Fault]:
    if not is_dns_name(value) or is_numeric_name(value):
        yield f"{value!r} is not a DNS name", "write one in lower case, such as cluster.local"
    elif value.startswith("svc."):
        yield f"{value} begins with svc, which Kubernetes already adds to every Service name", f"write {value.removeprefix('svc.')}"


def _namespace(value: str) -> Iterator[Fault]:
    if "." in value or not is_dns_name(value):
        yield f"{value!r} is not the name of a namespace", "write at most 63 lower-case letters, digits and hyphens"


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
        yield f"{value} exceeds the limit of a process", "write a number up to 500000"
    elif 0 < value < 100:
        yield f"{value} is too small: each node has several connections, and each client one", "write 100 or more"


def _budget(value: float) -> Iterator[Fault]:
    if not (math.isfinite(value) and value > 0):
        yield f"{value} is not a valid duration", "write seconds, such as 1 or 0.8"


def _check_interval(value: int) -> Iterator[Fault]:
    """A TLS handshake has as long as that, too."""
    if value < 50:
        yield f"{value} is too small for a TLS handshake, which has the same limit", "write 50 or more"


def _answer_time(value: int) -> Iterator[Fault]:
    """Seconds are the usual slip."""
    if value < 20:
        yield f"{value} ms is too short for a response", "write milliseconds, 20 or more"


def _advert(value: int) -> Iterator[Fault]:
    if value not in range(10, 40960, 10):
        yield f"{value} is not a valid VRRP interval", "write milliseconds from 10 to 40950, in steps of ten"


def _election(value: int) -> Iterator[Fault]:
    """The limits of etcd: five heartbeats of 100 ms, and maxElectionMs (server/embed/config.go)."""
    if not 500 <= value <= 50000:
        yield f"{value} is not a timeout that etcd accepts", "write milliseconds from 500 to 50000"


def _certificate_and_key(value: str) -> Iterator[Fault]:
    """The message does not show the value, which is a secret."""
    if "-----BEGIN CERTIFICATE-----" not in value or not re.search("-----BEGIN [A-Z ]*PRIVATE KEY-----", value):
        example = "\"{{ lookup('ansible.builtin.file', inventory_dir ~ '/.files/certificate.pem') }}\""
        yield "is not a certificate with its key", f"write both, PEM, one after the other, such as {example}"
    elif "ENCRYPTED" in value:
        yield "has a password-protected key, which a daemon cannot load", "decrypt it with `openssl pkey`, and keep it in a vault"


def _router_id(value: int) -> Iterator[Fault]:
    if not 1 <= value <= 255:
        yield f"{value} is not a VRRP router id", "write a number from 1 to 255, or delete it"


def _kubernetes_version(value: str) -> Iterator[Fault]:
    parts = release(value)
    if parts is None:
        yield f"{value!r} is not an exact Kubernetes version", f"write major.minor.patch, such as {DEFAULT_KUBERNETES_VERSION}"
    elif parts[0] != 1 or parts[1] not in KUBERNETES_MINORS:
        existing = f"; for a cluster that has it, {advice_for_unsupported(parts[1])}" if parts[0] == 1 else ""
        yield f"Kubernetes {value} is not supported", ADVICE_FOR_NEW_CLUSTERS + existing


def _kubernetes_versions(value: list[str]) -> Iterator[Fault]:
    for version in value:
        yield from _kubernetes_version(version)


def _containerd_version(value: str) -> Iterator[Fault]:
    if release(value) is None:
        yield f"{value!r} is not an exact containerd version", "write major.minor.patch, such as 2.3.7"


def _calico_version(value: str) -> Iterator[Fault]:
    parts, oldest, newest = release(value), min(CALICO_RELEASES), max(CALICO_RELEASES)
    if parts is None:
        yield f"{value!r} is not an exact Calico release", "write major.minor.patch, such as 3.32.1"
    elif not oldest <= parts[:2] <= newest:
        yield f"Calico {value} is not supported", f"write a release from {oldest[0]}.{oldest[1]} to {newest[0]}.{newest[1]}"


def _subnets(smallest: Mapping[int, int], largest: Mapping[int, int]) -> Check:
    """One network, or one of each family; `smallest` and `largest` are prefix lengths by IP version."""

    def check(value: list[str]) -> Iterator[Fault]:
        networks: list[Network] = []
        for text in value:
            around = as_network(text, strict=False)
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
            yield f"{', '.join(value)} is more than one network of the same IP family", "write one network, or one IPv4 and one IPv6 network"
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
        yield f"{value!r} has an invalid port", "write a number from 1 to 65535, or leave it out"


def _repository_url(value: str) -> Iterator[Fault]:
    yield from _url(value)
    if re.match(r"https?://(apt|yum)\.kubernetes\.io|https?://packages\.cloud\.google\.com", value):
        yield f"{value} has had no new packages since 2023", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or a mirror of it"
    if re.match("https?://pkgs[.]k8s[.]io", value) and not re.search(r"/v(1\.[0-9]+|{minor})(/|$)", value):
        yield f"{value} has no packages, which are in a directory for each minor version", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or leave it out"
    kind = re.search("/(deb|rpm)/?$", value)
    if kind:
        yield f"{value!r} ends with the package format, which is added automatically", f"write {value[: kind.start()]}"
    for name in sorted({*re.findall("{[^}]*}?", value)} - {"{minor}"}):
        yield f"{value!r} has {name}, which is not a known placeholder", "write {minor}, which is replaced by the minor version"


def _distributions_url(value: str) -> Iterator[Fault]:
    yield from _url(value)
    system = re.search("/(debian|ubuntu|centos|rhel|fedora)/?$", value)
    if system:
        yield f"{value!r} ends with a distribution, which is added automatically", f"write {value[: system.start()]}"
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
    # Not in the inventory's directory, whose files Ansible parses or runs.
    return f"~/{rest}"


def _mtu(value: int) -> Iterator[Fault]:
    if not 576 <= value <= 65535:
        yield f"{value} is not an MTU", "write a number of bytes from 576 to 65535"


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
        yield f"{value} does not host the official Kubernetes images", f"write registry.k8s.io, or the path of a copy, such as {value}/example"


def _bundle_path(value: str) -> Iterator[Fault]:
    yield from _controller_path(value)
    for name in sorted({*re.findall("{[^}]*}?", value)} - {"{version}"}):
        yield f"{value!r} has {name}, which is not a known placeholder", "write {version}, which is replaced by the Kubernetes version"


def _architecture_names(value: object) -> object:
    """Also as `uname -m` prints them."""
    return [ARCHITECTURES.get(one.lower(), one.lower()) if isinstance(one, str) else one for one in value] if isinstance(value, list) else value


def _architectures(value: list[str]) -> Iterator[Fault]:
    if not value or set(value) - {"amd64", "arm64"}:
        yield f"is [{', '.join(value)}]", "write amd64, arm64 or both"


def _images(value: list[str]) -> Iterator[Fault]:
    for image in value:
        if not re.fullmatch(r"([\w.-]+(:\d+)?/)?[a-z0-9][a-z0-9._/-]*(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?", image):
            yield f"{re.sub('[^/]*@(?!sha)', '', masked(image))!r} is not the name of an image", "write it as in a pod, such as docker.io/library/nginx:1.29"


def _download_mirrors(value: dict[str, str]) -> Iterator[Fault]:
    """No message shows a mirror's URL, which may contain a login."""
    for site, url in value.items():
        if not re.fullmatch(r"(https?://)?(localhost|[\w-]+[.:][\w.:-]+)(/\S*)?", str(site)):
            yield f"has the key {str(site).rpartition('@')[2]!r}", "write the beginning of a URL or of an image's full name, such as dl.k8s.io"
        elif url != "none" and (any(_url(url)) or not re.fullmatch(r"https?://([^/@?#\[\]]*@)?[^@?#]+", url)):
            yield f"the mirror of {site} is not a URL", "write https://[USER:PASSWORD@]HOST[:PORT][/PATH], and percent-encode special characters of the login"


def _file_path(value: str) -> Iterator[Fault]:
    yield from _controller_path(value)
    if value.endswith("/"):
        yield f"{value!r} is a directory", f"write the name of a file, such as {value}config"


def _controller_path(value: str) -> Iterator[Fault]:
    if not value.startswith(("/", "~")):
        yield f"{value!r} is not an absolute path on the controller", f"write one, such as {_absolute(value)}"
    elif not os.path.expanduser(value).startswith("/"):
        yield f"{value!r} is in the home directory of a user that does not exist on the controller", "write another path, such as ~/kubeconfig"


def _controller_path_or_url(value: str) -> Iterator[Fault]:
    yield from (_url if re.match("https?://", value) else _controller_path)(value)
    if re.match("https?://git(hub|lab)[^/]*/.*/blob/", value):
        yield f"{value} is a web page, not the raw file", f"write {value.replace('/blob/', '/raw/', 1)}"


def _controller_paths_or_urls(value: list[str]) -> Iterator[Fault]:
    for text in value:
        # A path may have spaces.
        if re.search(r"\s(~?/|https?://)", text) and not os.path.exists(os.path.expanduser(text)):
            yield f"has {text!r}, which is more than one", "write each path or URL as an item of the list"
        else:
            yield from _controller_path_or_url(text)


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
        yield f"has {joined!r}, which is not the name of a check", f"write [{', '.join(joined.replace(',', ' ').split())}]"
        return
    known = [name.lower() for name in PREFLIGHT_CHECKS]
    for name in value:
        if name.lower() not in known and not _CHECK_OF_SOMETHING.match(name):
            meant = next((one for _name, one in slips([name], PREFLIGHT_CHECKS)), None)
            meant = meant or next((one for one in PREFLIGHT_CHECKS if name and (one.lower() in name.lower() or name.lower() in one.lower())), None)
            yield f"has {name!r}, which kubeadm does not know", f"did you mean {meant}?" if meant else f"write one of {', '.join(PREFLIGHT_CHECKS)}"
    if len(value) > 1 and "all" in [name.lower() for name in value]:
        yield "combines all with other checks, which kubeadm refuses", "write [all] alone"


def _or_off(value: Any) -> Any:
    """No schedule, as people write it. YAML reads off as false."""
    return "" if value is False or (isinstance(value, str) and value.lower() == "off") else value


def _calendar(value: str) -> Iterator[Fault]:
    """Whether it can be one of systemd's calendar expressions; systemd itself has the last word (systemd.time(7))."""
    if value and not _CALENDAR.fullmatch(value):
        yield (
            f"{value!r} is not a systemd calendar expression",
            'write daily, or an expression such as "*-*-* 00/6:00:00" for every six hours; see `systemd-analyze calendar`',
        )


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
