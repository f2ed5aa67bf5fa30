# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP proxy that apt and dnf go through, and what they ask directly."""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path
from typing import Any, Iterable, Iterator, NamedTuple, Sequence
from urllib.parse import unquote, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import read_sources
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_os_release
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import MANAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, look

APT = "etc/apt/apt.conf.d/99quorum-kubeadm-proxy"
DNF = "etc/dnf/dnf.conf"
DIRECT = "DIRECT"
BEGIN, END = "# quorum.kubeadm: HTTP proxy", "# quorum.kubeadm: end"
_OWN_LINES = re.compile(rf"^{re.escape(BEGIN)}\n.*?^{re.escape(END)}\n", re.MULTILINE | re.DOTALL)
# User and password in a URL, and a password as dnf has it.
HIDDEN = r"(?<=://)[^/@\s]+(?=@)|(?<=proxy_password=).+"


class Proxies(NamedTuple):
    """The URL of the proxy for URLs of either kind; empty without one."""

    http: str
    https: str

    @property
    def mode(self) -> int:
        """The mode of a file that has them in it."""
        return 0o600 if "@" in self.http + self.https else 0o644


def _network(text: str) -> Any:
    """Return an address or a network as a network, and None for a name."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def _is_below(host: str, domain: str) -> bool:
    """Tell whether a host has a name or is in its domain; with a dot before it, whether it is in the domain."""
    suffix = domain.lower().lstrip("*")
    return host == suffix or host.endswith(suffix if suffix.startswith(".") else f".{suffix}")


def is_excepted(host: str, exceptions: Iterable[str]) -> bool:
    """Tell whether a host is asked directly, by the rules of golang.org/x/net/http/httpproxy, which containerd follows.

    exceptions: names, which stand for what is below them too, domains that begin with a dot, addresses and networks.
    """
    own = _network(host)
    if own is None:
        return any(_is_below(host.lower(), one) for one in ["localhost", *exceptions] if _network(one) is None)
    networks = [network for network in map(_network, ["127.0.0.0/8", "::1", *exceptions]) if network is not None]
    return any(own.version == network.version and own.subnet_of(network) for network in networks)


def hosts_of(urls: Iterable[str]) -> Iterator[str]:
    """Yield the hosts of URLs, each once."""
    yield from dict.fromkeys(host for host in (urlsplit(url).hostname for url in urls) if host)


def apt_text(proxies: Proxies, direct: Sequence[str]) -> str:
    """Return the configuration of apt (apt-transport-http(1), apt-transport-https(1)); it knows hosts alone, no domains and networks."""
    lines = [f"// {MANAGED}"]
    for scheme, url in proxies._asdict().items():
        if url:
            lines += [f'Acquire::{scheme}::Proxy "{url}";', *(f'Acquire::{scheme}::Proxy::{host} "{DIRECT}";' for host in direct)]
    return "".join(f"{line}\n" for line in lines)


def proxy_of_apt(url: str, runner: Runner) -> str:
    """Return the proxy that apt would ask for a URL, DIRECT for none, and nothing where its configuration leaves that to the environment."""
    parts = urlsplit(url)
    dumped = runner(["apt-config", "dump", "--format", "%f %v%n", "Acquire::http::Proxy", "Acquire::https::Proxy"]).stdout
    said = dict(line.split(" ", 1) for line in dumped.splitlines() if " " in line)
    # What is not said for https counts as for http (apt-transport-https(1)).
    asked = [f"Acquire::{scheme}::Proxy{of}" for scheme in dict.fromkeys([parts.scheme, "http"]) for of in (f"::{parts.hostname}", "")]
    return next((said[name] for name in asked if said.get(name)), "")


def dnf_text(there: str, url: str) -> str:
    """Return the configuration of dnf with a proxy, or without the one that this collection has written (dnf.conf(5))."""
    text = _OWN_LINES.sub("", there)
    if not url:
        return text
    # dnf takes the last of several.
    text = re.sub(r"^proxy(_username|_password)?[ \t]*=.*\n?", "", text, flags=re.MULTILINE)
    parts = urlsplit(url)
    lines = [BEGIN, f"proxy={parts.scheme}://{parts.netloc.rpartition('@')[2]}"]
    lines += [f"proxy_{name}={unquote(value)}" for name, value in (("username", parts.username), ("password", parts.password)) if value]
    heading, main, rest = text.partition("[main]\n")
    own = "".join(f"{line}\n" for line in [*lines, END])
    return f"{heading}{main}{own}{rest}" if main else f"[main]\n{own}{text}"


def is_configured(root: Path = Path("/")) -> bool:
    """Tell whether this collection has told a package manager of a proxy."""
    return (root / APT).exists() or BEGIN in (look(str(root / DNF)).content or "")


def wanted(proxies: Proxies, exceptions: Sequence[str], repositories: Sequence[str], root: Path = Path("/")) -> TextFile | None:
    """Return the file of the package manager that the host has; None where nothing is to be in apt's.

    repositories: URLs that are to be added; of the others apt's own files tell.
    """
    if parse_os_release((root / "etc/os-release").read_text(encoding="utf-8"), "")["packages"] == "rpm":
        path = str(root / DNF)
        return TextFile(path, dnf_text(look(path).content or "", proxies.https), proxies.mode)
    if not any(proxies):
        return None
    hosts = hosts_of([*repositories, *(source.uri for source in read_sources(root))])
    return TextFile(str(root / APT), apt_text(proxies, sorted(host for host in hosts if is_excepted(host, exceptions))), proxies.mode)
