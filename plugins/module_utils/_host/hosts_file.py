# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names in /etc/hosts of which each has the lines it should have, and no others."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

_NAME = re.compile(r"[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?\Z")
# Names that every machine has for itself: RFC 6761, section 6.3, and what systems write beside it.
_LOOPBACK_NAME = re.compile(r"(.+\.)?localhost(\.localdomain)?|localhost[46](\.localdomain[46])?|ip6-(localhost|loopback)", re.IGNORECASE)
# By `manage_etc_hosts: true`, cloud-init makes the file anew at every boot, and says so in it.
_TEMPLATE = re.compile(r"^#.*\s(/etc/cloud/templates/hosts\.[\w-]+\.tmpl)\b", re.MULTILINE)

# What the kubelet writes before and after the copy that a pod on the host's network gets: pkg/kubelet/kubelet_pods.go of Kubernetes.
COPY_HEADER = "# Kubernetes-managed hosts file (host network).\n"
COPY_ALIASES = "\n# Entries added by HostAliases."


class HostsFileError(ValueError):
    """An entry that /etc/hosts cannot have; the message says which and why."""


class Entry(NamedTuple):
    """A name and an address it has."""

    name: str
    address: str


def is_loopback_name(name: str) -> bool:
    """Tell whether every machine has this name for itself, as `localhost`."""
    return _LOOPBACK_NAME.fullmatch(name) is not None


def template(text: str) -> str | None:
    """Return the path of the template that cloud-init makes the file from at every boot, None where it does not."""
    found = _TEMPLATE.search(text)
    return found.group(1) if found else None


def own_names(text: str, hostname: str) -> set[str]:
    """Return the names that a machine has for itself, in lower case: its host name, and those like it beside a loopback address.

    Debian writes `127.0.1.1 cp1.example.org cp1`; `hostname --fqdn` is the first name of that line.
    """
    own, label = {hostname.lower()}, hostname.lower().partition(".")[0]
    for line in text.splitlines():
        words = line.partition("#")[0].lower().split()
        if words and _is_loopback(words[0]) and _OURS not in line:
            own.update(word for word in words[1:] if word.partition(".")[0] == label)
    return own


def _is_loopback(address: str) -> bool:
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return False


def _canonical(address: str) -> str:
    """An IPv6 address has many spellings."""
    try:
        return str(ipaddress.ip_address(address))
    except ValueError:
        return address.lower()


def check(entries: Iterable[Entry]) -> None:
    """Refuse what would be no line of /etc/hosts, and names that every machine has for itself."""
    for entry in entries:
        if is_loopback_name(entry.name):
            raise HostsFileError(f"`{entry.name}` is a loopback name: write another one")
        if not _NAME.match(entry.name):
            raise HostsFileError(f"`{entry.name}` is not a host name: use letters, digits, dots and hyphens")
        try:
            ipaddress.ip_address(entry.address)
        except ValueError:
            raise HostsFileError(f"{entry.name}: `{entry.address}` is not an IP address") from None


def _without(line: str, names: set[str], right: set[tuple[str, str]]) -> str | None:
    """Return a line without these names, None when it has no others; a name whose address here is right keeps its place."""
    text, hash_sign, comment = line.partition("#")
    words = text.split()
    kept = [word for word in words[1:] if word.lower() not in names or (word.lower(), _canonical(words[0])) in right]
    if len(kept) == len(words[1:]):
        return line
    return f"{words[0]} {' '.join(kept)}{' ' if hash_sign else ''}{hash_sign}{comment}" if kept else None


def addresses(text: str, name: str) -> list[str]:
    """Return the addresses that a name has in the file, in its order and in their canonical form."""
    lines = (line.partition("#")[0].lower().split() for line in text.splitlines())
    return [_canonical(words[0]) for words in lines if name.lower() in words[1:]]


def is_only_address(address: str, found: Iterable[str]) -> bool:
    """Tell whether a name with the addresses ``found`` has this one and no other. As in `render`, other people's lines may repeat it."""
    return set(found) == {_canonical(address)}


def owned(text: str, owner: str) -> list[str]:
    """Return the lines of an owner."""
    return [line for line in text.splitlines() if line.rstrip().endswith(_mark(owner))]


_OURS = "# quorum.kubeadm "


def _mark(owner: str) -> str:
    return f"{_OURS}{owner}"


def renewed(copy: str, text: str, owner: str) -> str:
    """Return a pod's copy of the file, made anew from ``text`` where its lines of this owner are others; a copy of another kind as it is.

    The kubelet makes it when a container starts and never again (kubernetes#85501).
    """
    if not copy.startswith(COPY_HEADER) or owned(copy, owner) == owned(text, owner):
        return copy
    _body, aliases, lines = copy.partition(COPY_ALIASES)
    return f"{COPY_HEADER}{text}{aliases}{lines}"


def _is_of(line: str, owner: str) -> bool:
    return line.rstrip().endswith(_mark(owner))


def _joined(lines: list[str], text: str) -> str:
    """Return the lines as a file; the text itself, with whatever end it has, where they are its own."""
    return text if lines == text.splitlines() else "".join(f"{line}\n" for line in lines)


def with_lines(text: str, owner: str, wanted: Sequence[str]) -> str:
    """Return the file in which the owner's lines are these. They stay where the first of them was."""
    lines = text.splitlines()
    place = next((number for number, line in enumerate(lines) if _is_of(line, owner)), len(lines))
    return _joined([*lines[:place], *wanted, *(line for line in lines[place:] if not _is_of(line, owner))], text)


def render(text: str, owner: str, entries: Iterable[Entry], absent: Iterable[str] = (), own: Collection[str] = ()) -> str:
    """Return the file in which each name of ``entries`` has its addresses and no others, and one of ``absent`` has none.

    The owner's lines are known by a mark at their end. A name that has its address in somebody else's line needs none. Nor does one of ``own``, the names
    that the machine has for itself, beside a loopback address: the first name of that line is the machine's full name.
    """
    wanted = {(entry.name.lower(), _canonical(entry.address)): f"{entry.address} {entry.name} {_mark(owner)}" for entry in entries}
    gone = {name.lower() for name in absent}
    names = gone.union(name for name, _address in wanted)
    words = [line.partition("#")[0].lower().split() for line in text.splitlines() if not _is_of(line, owner)]
    theirs = {(name, _canonical(line[0])) for line in words for name in line[1:]}
    for_itself = {(name, address) for name, address in theirs if name in own and name not in gone and _is_loopback(address)}
    settled = {name for name, _address in for_itself}
    lines = [line if _is_of(line, owner) else _without(line, names, for_itself.union(wanted)) for line in text.splitlines()]
    missing = [line for (name, address), line in wanted.items() if name not in settled and (name, address) not in theirs]
    return with_lines(_joined([line for line in lines if line is not None], text), owner, missing)
