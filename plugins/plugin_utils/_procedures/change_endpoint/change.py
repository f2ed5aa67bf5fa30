# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left to do of a change of the endpoint, by what was observed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import SHUTDOWN_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import api_server_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import SHUTDOWN_DELAY, WATCH_TERMINATION, cluster_configuration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.daemons import Daemons
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.endpoints import Endpoints, use

KEEP_OLD = "keep_old_endpoint"
OUR_FLAGS = dict(zip(SHUTDOWN_FLAGS, (SHUTDOWN_DELAY, WATCH_TERMINATION)))


def _flags(api_server: Mapping[str, Any]) -> dict[str, str]:
    return {flag["name"]: str(flag["value"]) for flag in api_server.get("extraArgs") or [] if flag["name"] in SHUTDOWN_FLAGS}


def served_names(host: Host) -> list[str]:
    """The names in the certificate of a control plane's API server."""
    return [name.lower() for one in (host.found["certificates"] if host.found else []) if one["name"] == "apiserver" for name in one["names"]]


class Change:
    """Takes a situation in which every host has answered, and the inventory describes an endpoint."""

    def __init__(self, situation: Situation) -> None:
        self.situation = situation
        self.endpoints = Endpoints(situation)
        self.daemons = Daemons(self.endpoints)
        self.described = cluster_configuration(situation)

    def _wanted_names(self, host: Host) -> list[str]:
        return api_server_names({"name": host.name, "address": str(host.address)}, {**self.described, "controlPlaneEndpoint": str(self.endpoints.new)})

    def added_names(self, host: Host) -> list[str]:
        """What a control plane's certificate lacks."""
        return [name for name in self._wanted_names(host) if name not in served_names(host)]

    @cached_property
    def _old_names(self) -> set[str]:
        return {*(one.host for one in self.endpoints.old), *self.endpoints.addresses}

    def removed_names(self, host: Host) -> list[str]:
        """The old endpoint's names in a certificate that the inventory does not have. Other names that it lacks are the business of `reconfigure`."""
        return [name for name in served_names(host) if name in self._old_names and name not in self._wanted_names(host)]

    def _flag_changes(self, there: Mapping[str, str]) -> dict[str, str]:
        """Missing flags are added, and ours removed, by an empty value. A value that somebody has chosen stays."""
        wanted = _flags(self.described["apiServer"])
        added = {name: value for name, value in wanted.items() if name not in there}
        return added | {name: "" for name, value in there.items() if name not in wanted and value == OUR_FLAGS[name]}

    def flags(self, host: Host) -> dict[str, str]:
        """The flags for which a node's API server is restarted."""
        return self._flag_changes(use(host)["flags"]) if host.control_plane else {}

    @cached_property
    def stored(self) -> dict[str, Any]:
        """The ClusterConfiguration in kubeadm-config."""
        living = self.situation.request.cluster
        return yaml.safe_load((living["documents"]["cluster"] if living else None) or "{}") or {}

    def document(self, with_old_names: bool) -> str:
        """That document with the new endpoint; whatever else differs from the inventory stays."""
        server = self.stored.get("apiServer") or {}
        wanted = self.described["apiServer"].get("certSANs", [])
        names: Iterable[str] = dict.fromkeys([*(server.get("certSANs") or []), *wanted])
        changes = self._flag_changes(_flags(server))
        flags = [flag for flag in server.get("extraArgs") or [] if flag["name"] not in changes]
        fields = {
            "certSANs": [name for name in names if with_old_names or name in wanted or name not in self._old_names],
            "extraArgs": [*flags, *({"name": name, "value": value} for name, value in changes.items() if value)],
        }
        api_server = {name: value for name, value in {**server, **fields}.items() if value or name not in fields}
        return str(yaml.safe_dump({**self.stored, "controlPlaneEndpoint": self.described["controlPlaneEndpoint"], "apiServer": api_server}))

    @cached_property
    def has_moved(self) -> bool:
        """Whether the new endpoint is set up, and all files and ConfigMaps lead to it."""
        situation, endpoints = self.situation, self.endpoints
        names = {endpoints.new.host, situation.inputs.endpoint_address, situation.inputs.endpoint_second_address}
        return (
            situation.has_endpoint_already
            and endpoints.in_use == [endpoints.new]
            and all(map(endpoints.has_moved, situation.nodes))
            and all(names.isdisjoint(self.added_names(host)) for host in situation.control_planes)
            and not (self.daemons.displaced or self.daemons.lacking)
        )

    @property
    def is_complete(self) -> bool:
        """Whether nothing is left of an old endpoint either."""
        return self.has_moved and not (self.endpoints.records or self.daemons.retired)

    @property
    def blocking_pods(self) -> list[str]:
        """The pods that would lose the API with the old endpoint."""
        return [pod for server, pods in self.endpoints.pods.items() if not self.endpoints.is_api_server(server) for pod in pods]

    @property
    def keeps_old(self) -> bool:
        """Whether this run leaves out the last stage."""
        return self.situation.said(KEEP_OLD) or bool(self.blocking_pods)

    @property
    def visited(self) -> list[Host]:
        """After an interrupted run that is every node again: its files do not tell whether its processes have read them."""
        if self.is_complete:
            return []
        if not self.has_moved or self.situation.lease or any(map(self.flags, self.situation.nodes)):
            return self.situation.nodes
        return [] if self.keeps_old else [self.situation.hosts[self.situation.course.primary]]


def change_of(situation: Situation) -> Change | None:
    """The change; None if the cluster is to have no endpoint, which the checks allow only where it has none."""
    return Change(situation) if situation.endpoint_type.named else None
