# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy and keepalived on a host, whoever set them up, as services or as static pods: what they serve, and how they are stopped."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, checked
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import machine
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import FORWARDER_SETTINGS, PROXIES, SYSTEMD, to_be_stopped
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, image

HAPROXY, KEEPALIVED, REPORTER = "haproxy", "keepalived", "quorum-api-health"
WATCHER, FORWARDER, RULES = "quorum-proxy-state", "quorum-forwarder", "quorum-forwarder-rules"
# The unit that stops after a daemon. Its file is the first of the daemon's.
COMPANIONS = {HAPROXY: WATCHER, FORWARDER: RULES}
# The files that the collection writes for each daemon, as patterns. The last one marks the daemon as ours, so it is removed last.
OWN_FILES = {
    HAPROXY: (f"{SYSTEMD}/{WATCHER}.service", *PROXIES["haproxy.service"]),
    KEEPALIVED: PROXIES["keepalived.service"],
    REPORTER: (f"{SYSTEMD}/{REPORTER}.service",),
    FORWARDER: (f"{SYSTEMD}/{RULES}.service", *FORWARDER_SETTINGS, "usr/local/libexec/quorum-kubeadm/forwarder-*", f"{SYSTEMD}/{FORWARDER}.service"),
}
HEADER = "# Managed by Ansible, role quorum.kubeadm."
CONFIGURATIONS = {HAPROXY: "etc/haproxy/haproxy.cfg", KEEPALIVED: "etc/keepalived/keepalived.conf"}


class Daemon(TypedDict):
    """A daemon that runs, starts at boot, or was configured by the collection."""

    own: bool
    manifest: str
    """The path of its static pod manifest; empty for a service."""
    addresses: list[str]
    """keepalived: its virtual addresses."""
    ports: list[int]
    """HAProxy: the ports that it binds."""
    backends: list[str]
    """HAProxy: where it forwards to, as its configuration says it."""
    further: list[str]
    """keepalived: the keywords in its configuration by which it may do more than move these addresses."""
    replaced: bool
    """Whether it is a static pod that goes on with a mounted file which the collection has replaced since. Nothing else is known of it then."""


def virtual_addresses(configuration: str) -> list[str]:
    """Return the virtual addresses of all instances in a keepalived.conf."""
    plain = re.sub(r"[#!].*", "", configuration)
    found = []
    for block in re.findall(r"\bvirtual_ipaddress(?:_excluded)?\s*\{([^}]*)\}", plain):
        for words in filter(None, map(str.split, block.splitlines())):
            try:
                found.append(str(ipaddress.ip_interface(words[0]).ip))
            except ValueError:  # a variable, which stays as it is: it matches no address
                found.append(words[0])
    return list(dict.fromkeys(found))


def further_keywords(configuration: str) -> list[str]:
    """Return the keywords of a keepalived.conf that read other files or balance other services."""
    return sorted(set(re.findall(r"^\s*(include[a-z]?|virtual_server)\s", configuration, re.MULTILINE)))


def haproxy_places(configuration: str) -> tuple[list[int], list[str]]:
    """Return the ports that a haproxy.cfg binds, and the addresses of its servers."""
    lines = [line.partition("#")[0].split() for line in configuration.splitlines()]
    place = {"server": 2, "server-template": 3}
    servers = [words[place[words[0]]] for words in lines if words and len(words) > place.get(words[0], len(words))]
    ports = (one.rpartition(":")[2] for words in lines if words[:1] == ["bind"] for one in "".join(words[1:2]).split(","))
    return sorted({int(port) for port in ports if port.isdecimal()}), list(dict.fromkeys(servers))


def _static_pods(name: str, root: Path) -> Iterator[Path]:
    """The kubelet reads every file of the directory whose name does not begin with a dot."""
    for path in sorted((root / MANIFESTS).glob("[!.]*")):
        if name in (image(text_of(path)) or "").rpartition("/")[2]:
            yield path


def _mounted_configuration(name: str, manifest: str, root: Path) -> Path:
    default = Path(CONFIGURATIONS[name])
    mounted = [root / entry.value.lstrip("/") for entry in yaml_reader.scalars(manifest) if entry.path[-2:] == ("hostPath", "path")]
    files = [path / default.name if path.is_dir() else path for path in mounted]
    return next((path for path in files if path.suffix == default.suffix and path.is_file()), root / default)


def _daemon(name: str, configuration: str, own: bool = False, manifest: str = "") -> Daemon:
    replaced = bool(manifest) and configuration.startswith(HEADER)
    ports, backends = haproxy_places(configuration if name == HAPROXY and not replaced else "")
    of_keepalived = configuration if name == KEEPALIVED else ""
    addresses, further = virtual_addresses(of_keepalived), further_keywords(of_keepalived)
    return Daemon(own=own, manifest=manifest, addresses=addresses, ports=ports, backends=backends, further=further, replaced=replaced)


def read_daemons(name: str, runner: Runner, root: Path) -> list[Daemon]:
    """Return the static pods and the service of one of the daemons."""
    own = (root / OWN_FILES[name][-1]).exists()
    if name not in CONFIGURATIONS:
        return [_daemon(name, "", own)] if own else []
    configurations = {path: _mounted_configuration(name, text_of(path), root) for path in _static_pods(name, root)}
    pods = [_daemon(name, text_of(file), manifest=f"/{path.relative_to(root)}") for path, file in configurations.items()]
    # Enterprise Linux's HAProxy reads that directory too.
    configuration = "\n".join(map(text_of, [root / CONFIGURATIONS[name], *sorted(root.glob(f"etc/{name}/conf.d/*.cfg"))]))
    # A package enables its service also where nobody has configured it.
    is_there = own or (configuration and to_be_stopped(runner, [f"{name}.service"]))
    return [*pods, *([_daemon(name, configuration, own)] if is_there else [])]


def own_files(name: str, root: Path) -> list[Path]:
    """Return the files that the collection wrote for a daemon; none if it is someone else's."""
    patterns = OWN_FILES[name] if (root / OWN_FILES[name][-1]).exists() else ()
    return [path for pattern in patterns for path in sorted(root.glob(pattern))]


def stop_service(name: str, runner: Runner, root: Path) -> bool:
    """Stop and disable a service, and its companion after it; return whether one was in use."""
    companion = [COMPANIONS[name]] if name in COMPANIONS and (root / OWN_FILES[name][0]).exists() else []
    units = [f"{unit}.service" for unit in (name, *companion) if to_be_stopped(runner, [f"{unit}.service"])]
    for unit in units:
        checked(runner, "systemctl", "disable", "--now", unit)
    return bool(units)


def placed(address: str, runner: Runner) -> list[tuple[str, str]]:
    """Return the interfaces that have an address, each with the address and its prefix length."""
    interfaces = machine.parse_addresses(runner(["ip", "-json", "address"]).stdout)
    return [(one["name"], f"{address}/{found['prefix']}") for one in interfaces for found in one["addresses"] if found["address"] == address]


def release(address: str, runner: Runner) -> bool:
    """Take an address off all interfaces; return whether one had it."""
    places = placed(address, runner)
    for interface, with_prefix in places:
        checked(runner, "ip", "address", "del", with_prefix, "dev", interface)
    return bool(places)
