# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the forwarder of a proxy is configured to do, and what its process reports."""

from __future__ import annotations

import csv
import re
from pathlib import Path
from typing import Any, Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import haproxy_socket

CONFIGURATION = "etc/haproxy/forwarder.cfg"
UNIT_FILE = "etc/systemd/system/quorum-forwarder.service"
SOCKET = "run/quorum-forwarder/admin.sock"
KEEPALIVED = "etc/keepalived/keepalived.conf"


class Forwarder(TypedDict):
    """All but `running` is read from files."""

    addresses: list[str]
    own_addresses: list[str]
    max_connections: Optional[int]
    ports: list[dict[str, Any]]
    """As in the plan, but `backends` has addresses by name. Without any, `target_port` is None."""
    running: Optional[dict[str, dict[str, str]]]
    """The status of each server, by port and name; None if the process does not answer."""


def _number(pattern: str, text: str) -> int | None:
    found = re.search(pattern, text)
    return int(found[1]) if found else None


def _port(number: str, section: str) -> dict[str, Any]:
    servers = re.findall(r"(?m)^ +server (\S+) \[?([0-9a-f.:]+)\]?:(\d+)(?!\S)", section)
    target = int(servers[0][2]) if servers else None
    path = re.search(r"(?:httpchk GET|uri) '?(/[^\s']*)", section)
    return {
        "port": int(number),
        "target_port": target,
        "health_check": {"path": path[1], "port": _number(r" port (\d+)(?!\S)", section) or target} if path else None,
        "proxy_protocol": " send-proxy" in section,
        "backends": {name: address for name, address, _target in servers},
    }


def _running(statistics: str) -> dict[str, dict[str, str]]:
    ports: dict[str, dict[str, str]] = {}
    for row in csv.DictReader(statistics.removeprefix("# ").splitlines(), restval=""):
        if row["pxname"].startswith("port_"):
            servers = ports.setdefault(row["pxname"].removeprefix("port_"), {})
            if row["svname"] not in ("FRONTEND", "BACKEND"):
                servers[row["svname"]] = row["status"].partition(" ")[0]
    return ports


def own_addresses(keepalived: str) -> list[str]:
    """Return the addresses in the role's keepalived.conf that are not the endpoint's."""
    return re.findall(r"(?m)^ +(\S+) dev \S+ no_track$", keepalived)


def parse(configuration: str, statistics: str, keepalived: str = "") -> Forwarder:
    """Read the file that the role port_forwarder writes, and the output of `show stat`."""
    text = re.sub(r"#.*", "", configuration)
    sections = re.findall(r"(?m)^listen port_(\d+)\n((?:(?: .*)?\n)+)", text)
    return Forwarder(
        addresses=list(dict.fromkeys(address for _name, section in sections for address in re.findall(r"bind \[?([0-9a-f.:]+)\]?:\d+(?!\S)", section))),
        own_addresses=own_addresses(keepalived),
        max_connections=_number(r"maxconn (\d+)", text),
        ports=[_port(*section) for section in sections],
        running=_running(statistics) if statistics.startswith("# pxname") else None,
    )


def read_forwarder(root: Path) -> Forwarder | None:
    """Return None on a host that has nothing of it."""
    if not any((root / path).exists() for path in (CONFIGURATION, UNIT_FILE)):
        return None
    try:
        statistics = haproxy_socket.ask("show stat", str(root / SOCKET))
    except OSError:
        statistics = ""
    return parse(text_if_readable(root / CONFIGURATION), statistics, text_if_readable(root / KEEPALIVED))
