# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `change_endpoint` has to know of a host."""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path
from typing import Callable, TypedDict
from urllib.parse import SplitResult, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.clients import read_servers
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import (
    CONFIGURATIONS,
    HAPROXY,
    HEADER,
    KEEPALIVED,
    OWN_FILES,
    Daemon,
    read_daemons,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import References, read_references
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import hosts_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import ENDPOINT_RECORD
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, flag

# The flags with which an API server stops in a way that proxies can follow.
SHUTDOWN_FLAGS = ("shutdown-delay-duration", "shutdown-watch-termination-grace-period")
# The owner of the endpoint's line in /etc/hosts.
OWNER = "endpoint"
# Seconds for each request to the API server.
TIMEOUT = 120

Resolve = Callable[[str], "list[str]"]


class Record(TypedDict):
    """The endpoints that a change is between. Every host has it from the first stage to the last, since the stages overwrite all other traces of them."""

    since: str
    servers: list[str]
    """`host:port` of each."""
    addresses: list[str]
    """Where their names lead on this host."""
    virtual: list[str]
    """Virtual addresses that stay on their holder without keepalived."""


class EndpointUse(TypedDict):
    """How a host uses and serves an endpoint."""

    record: Record | None
    kubeconfigs: dict[str, str]
    addresses: list[str]
    """Where the servers of these kubeconfigs are."""
    own_entries: list[dict[str, str]]
    """The collection's lines for an endpoint in /etc/hosts."""
    resolved_by_others: list[str]
    """Where the inventory's name leads without these lines."""
    daemons: dict[str, list[Daemon]]
    flags: dict[str, str]
    """The API server's values of SHUTDOWN_FLAGS."""
    cannot_sign: str
    """Why kubeadm cannot make a new certificate for the API server; empty if it can."""
    references: References | None
    """Read by each API server that is ready."""


class OldEndpoint(TypedDict):
    """What other procedures have to keep on a host until `change_endpoint` has removed the old endpoint."""

    ports: list[int]
    """Those of both endpoints."""
    binds: list[str]
    """Where the collection's HAProxy serves the API."""
    keepalived: bool
    virtual: list[str]
    """As in the record."""


def _record(root: Path) -> Record | None:
    record: Record | None = step_records.load(root / ENDPOINT_RECORD, strict=True)
    return record


def recorded_servers(root: Path) -> list[SplitResult]:
    """Return the endpoints that an unfinished change is between."""
    record = _record(root)
    return [urlsplit(f"//{server}") for server in record["servers"]] if record else []


def read_old_endpoint(runner: Runner, root: Path) -> OldEndpoint:
    """Read a host that has the record of a change."""
    configuration = text_of(root / CONFIGURATIONS[HAPROXY])
    frontend = re.search(r"(?m)^frontend api\n((?: .*\n)*)", configuration) if configuration.startswith(HEADER) else None
    record = _record(root)
    return OldEndpoint(
        ports=sorted({server.port for server in recorded_servers(root) if server.port}),
        binds=re.findall(r"(?m)^ +bind (\S+)$", frontend[1]) if frontend else [],
        keepalived=bool(read_daemons(KEEPALIVED, runner, root)),
        virtual=record["virtual"] if record else [],
    )


def _addresses(host: str, hosts: str, resolve: Resolve) -> list[str]:
    try:
        return [str(ipaddress.ip_address(host))]
    except ValueError:
        return hosts_file.addresses(hosts, host) or resolve(host)


def _why_not_signed(manifest: str, root: Path) -> str:
    certificate = Path(flag(manifest, "tls-cert-file") or "/")
    if certificate.name != "apiserver.crt":
        return f"its API server serves {certificate}, which kubeadm did not make"
    key = certificate.with_name("ca.key")
    return "" if (root / key.relative_to("/")).exists() else f"it has no {key}"


def read_endpoint_use(name: str | None, serves: bool, runner: Runner, from_dns: Resolve, root: Path) -> EndpointUse:
    """Read the host. name: the inventory's name of the endpoint. serves: whether its API server is ready."""
    hosts, manifest, servers = text_of(root / "etc/hosts"), text_of(root / API_SERVER_MANIFEST), read_servers(root)
    entries = [{"address": words[0], "name": words[1]} for words in map(str.split, hosts_file.owned(hosts, OWNER))]
    used = {host: _addresses(host, hosts, from_dns) for host in {urlsplit(server).hostname or "" for server in servers.values()}}

    def past_hosts_file(host: str) -> list[str]:
        return list(dict.fromkeys(line.split()[0] for line in runner(["getent", "--service=dns", "ahosts", host]).stdout.splitlines() if line.strip()))

    if any(entry["name"] == name for entry in entries):
        by_others = _addresses(name or "", hosts_file.with_lines(hosts, OWNER, []), past_hosts_file)
    else:
        # DNS may answer each question with other addresses.
        by_others = used.get(name) or _addresses(name, hosts, from_dns) if name else []
    try:
        references = read_references(local_kubectl(Deadline(TIMEOUT), root)) if serves else None
    except (KubectlError, NoControlPlane) as error:
        raise Refused(f"the cluster's ConfigMaps and pods cannot be read: {error}") from None
    return EndpointUse(
        record=_record(root),
        kubeconfigs=servers,
        addresses=sorted({address for addresses in used.values() for address in addresses}),
        own_entries=entries,
        resolved_by_others=by_others,
        daemons={daemon: read_daemons(daemon, runner, root) for daemon in OWN_FILES},
        flags={one: value for one in SHUTDOWN_FLAGS if (value := flag(manifest, one))},
        cannot_sign=_why_not_signed(manifest, root) if manifest else "",
        references=references,
    )
