# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a machine is from what Linux tells: addresses, listeners, its system, its versions."""

from __future__ import annotations

import ipaddress
import itertools
import json
import re
import socket
from pathlib import Path
from typing import Collection, Iterable, Literal, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner


class InterfaceAddress(TypedDict):
    """An address of an interface."""

    address: str
    prefix: int


class Interface(TypedDict):
    """A network interface; the largest packet is 0 where it is not known."""

    name: str
    mtu: int
    addresses: list[InterfaceAddress]


class Route(TypedDict):
    """A way out of a machine; an empty gateway is the segment itself."""

    network: str
    interface: str
    gateway: str


class Socket(TypedDict):
    """A listening TCP socket as the kernel lists it."""

    port: int
    address: str
    inode: str


class System(TypedDict):
    """The operating system."""

    id: str
    version_id: str
    codename: str
    name: str
    packages: Literal["deb", "rpm", ""]
    architecture: str


def parse_os_release(text: str, architecture: str) -> System:
    """Read /etc/os-release."""
    values = {}
    for line in text.splitlines():
        name, assigned, value = line.partition("=")
        if assigned and not line.startswith("#"):
            values[name.strip()] = value.strip().strip("\"'")
    return System(
        id=values.get("ID", "linux"),
        version_id=values.get("VERSION_ID", ""),
        codename=values.get("VERSION_CODENAME", ""),
        name=values.get("PRETTY_NAME", values.get("NAME", "")),
        packages=_packages({values.get("ID", ""), *values.get("ID_LIKE", "").split()}),
        architecture=architecture,
    )


def _packages(kin: set[str]) -> Literal["deb", "rpm", ""]:
    """Return how a system's programs are packed, by its own id and those that it calls alike (os-release(5), ID_LIKE)."""
    if "debian" in kin:
        return "deb"
    return "rpm" if kin & {"rhel", "fedora"} else ""


def parse_addresses(text: str) -> list[Interface]:
    """Read `ip -json address`; left out are addresses of the link alone, and temporary ones, which another takes the place of every day (RFC 8981)."""
    return [
        Interface(
            name=interface["ifname"],
            mtu=interface.get("mtu", 0),
            addresses=[
                InterfaceAddress(address=address["local"], prefix=address["prefixlen"])
                for address in interface.get("addr_info", [])
                if address.get("scope") != "link" and "local" in address and not address.get("temporary")
            ],
        )
        for interface in json.loads(text or "[]")
        if "ifname" in interface
    ]


def interface_of(interfaces: Iterable[Interface], address: str | None) -> str | None:
    """Return the name of the interface that holds an address."""
    for interface in interfaces:
        if any(own["address"] == address for own in interface["addresses"]):
            return interface["name"]
    return None


def stable_address(interfaces: Iterable[Interface], address: str | None) -> str | None:
    """Return the lasting address beside a temporary one, on the same interface and in the same network; any other address is its own."""
    if address is None or interface_of(interfaces, address):
        return address
    for interface in interfaces:
        for own in interface["addresses"]:
            if ipaddress.ip_address(address) in ipaddress.ip_network(f"{own['address']}/{own['prefix']}", strict=False):
                return own["address"]
    return address


# linux/route.h and linux/ipv6_route.h
_UP, _REJECT, _LOCAL = 0x1, 0x200, 0x80000000


def parse_routes(ipv4: str, ipv6: str) -> list[Route]:
    """Read /proc/net/route and /proc/net/ipv6_route: the main table without what is the machine's own, multicast, or refused."""
    routes = []
    for line in ipv4.splitlines()[1:]:
        name, destination, gateway, flags, *others = line.split()
        # In the byte order of the machine, as in parse_listeners.
        network, via, mask = (ipaddress.IPv4Address(bytes.fromhex(word)[::-1]) for word in (destination, gateway, others[3]))
        if int(flags, 16) & _UP and not int(flags, 16) & _REJECT:
            routes.append(Route(network=str(ipaddress.ip_network(f"{network}/{mask}")), interface=name, gateway=str(via) if int(via) else ""))
    for line in ipv6.splitlines():
        destination, prefix, _source, _source_prefix, gateway, *_counts, flags, name = line.split()
        to, hop = (ipaddress.IPv6Address(bytes.fromhex(word)) for word in (destination, gateway))
        if int(flags, 16) & _UP and not int(flags, 16) & (_REJECT | _LOCAL) and not (to.is_multicast or to.is_link_local):
            routes.append(Route(network=f"{to}/{int(prefix, 16)}", interface=name, gateway=str(hop) if int(hop) else ""))
    return routes


def outward_address(targets: Iterable[tuple[socket.AddressFamily, str]] = ((socket.AF_INET, "192.0.2.1"), (socket.AF_INET6, "2001:db8::1"))) -> str | None:
    """Return the address from which the default route is used. Connecting a datagram socket sends nothing."""
    for family, target in targets:
        try:
            with socket.socket(family, socket.SOCK_DGRAM) as probe:
                probe.connect((target, 9))
                return str(probe.getsockname()[0])
        except OSError:
            continue
    return None


def parse_listeners(text: str) -> list[Socket]:
    """Read /proc/net/tcp or tcp6: the sockets that listen."""
    return _sockets(text, "0A", 1)


def listening_on(ports: Collection[int], root: Path) -> list[Socket]:
    """Return the sockets that listen on these ports, at any address."""
    found = []
    for table in (root / "proc/net").glob("tcp*"):
        with table.open(encoding="ascii") as lines:
            # Listening sockets come first, and a busy node has very many others.
            found += parse_listeners("".join(itertools.takewhile(lambda line: line.split()[3] in ("st", "0A"), lines)))
    return [one for one in found if one["port"] in ports]


def parse_peers(text: str) -> list[Socket]:
    """Read the same: the established connections, each with the address and port of its other end."""
    return _sockets(text, "01", 2)


def _sockets(text: str, state: str, column: int) -> list[Socket]:
    sockets = []
    for line in text.splitlines()[1:]:
        fields = line.split()
        if len(fields) < 10 or fields[3] != state:
            continue
        address, port = fields[column].rsplit(":", 1)
        # The kernel prints each 32 bit word in the byte order of the machine, which is little-endian wherever Kubernetes runs but s390x.
        words = [bytes.fromhex(address[start : start + 8])[::-1] for start in range(0, len(address), 8)]
        listens_on = ipaddress.ip_address(b"".join(words))
        mapped = listens_on.ipv4_mapped if isinstance(listens_on, ipaddress.IPv6Address) else None
        sockets.append(Socket(port=int(port, 16), address=str(mapped or listens_on), inode=fields[9]))
    return sockets


def parse_version(text: str) -> str | None:
    """Return the version in the words of `containerd --version`, `kubelet --version`, `kubeadm version`, without v and suffixes."""
    found = re.search(r"(?<![\w.])v?(\d+\.\d+\.\d+)", text)
    return found.group(1) if found else None


def parse_candidate(text: str) -> str | None:
    """Return upstream's part of the candidate version in the words of `apt-cache policy`."""
    found = re.search(r"^\s*Candidate:\s*(?:\d+:)?(\d+\.\d+\.\d+)", text, re.MULTILINE)
    return found.group(1) if found else None


def parse_memory_mb(meminfo: str, field: str = "MemTotal") -> int:
    """Return a field of /proc/meminfo in MiB."""
    found = re.search(rf"^{field}:\s+(\d+) kB", meminfo, re.MULTILINE)
    return int(found.group(1)) // 1024 if found else 0


def has_swap(swaps: str) -> bool:
    """Tell from /proc/swaps whether the machine swaps."""
    return len(swaps.strip().splitlines()) > 1


def installed_version(runner: Runner, command: list[str]) -> str | None:
    """Return the version of an installed program, or None when it is not there."""
    result = runner(command)
    return parse_version(result.stdout) if result.rc == 0 else None
