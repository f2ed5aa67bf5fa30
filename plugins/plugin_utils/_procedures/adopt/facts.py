# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `adopt` has read of a cluster, and the description that it makes of it."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, fields
from functools import cached_property
from typing import Any, Literal

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import File
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.structure import parse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation, look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.procedure import VERIFY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation import KUBELET_CONFIG

INPUTS = {definition.name: definition for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
Verdict = Literal["described", "stays", "unmanaged"]


class RefusedAdoption(RefusedValue):
    """No inventory is written; `problems` are all the reasons."""

    def __init__(self, *problems: Problem) -> None:
        self.problems = problems
        super().__init__("\n".join(["The cluster was not adopted; nothing was written, and no host was changed.", *(f"- {one}" for one in problems)]))


def mapping(text: str | None) -> dict[str, Any]:
    """A YAML document's fields; none if it is something else."""
    document = parse(text)
    return document if isinstance(document, dict) else {}


@dataclass(frozen=True)
class Facts:
    """All that was read. Hosts have the names of this run."""

    cluster: Cluster
    connections: Mapping[str, Mapping[str, Any]]
    """The connection variables of every host, in the inventory's order."""
    found: Mapping[str, Node]
    """What node_info returned, of the hosts that answered."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """Why the others did not."""
    files: Mapping[str, Mapping[str, File]] = field(default_factory=dict)
    """What adoption_info returned."""
    without_ca_key: frozenset[str] = frozenset()
    defaults: Mapping[str, str] = field(default_factory=dict)
    """The documents that kubeadm makes when it is told nothing, as kubeadm_files returns them."""

    @cached_property
    def configuration(self) -> dict[str, Any]:
        """The ClusterConfiguration in kubeadm-config."""
        return mapping(self.cluster["documents"]["cluster"])

    @property
    def has_external_etcd(self) -> bool:
        return bool((self.configuration.get("etcd") or {}).get("external"))

    def has_kubeadms_kubelet(self, host: str) -> bool:
        """Whether a host's kubelet reads the files that kubeadm writes, as far as is known."""
        return host not in self.found or self.found[host]["kubelet"].get("config") in (None, KUBELET_CONFIG)

    def text(self, host: str, path: str) -> str:
        """A file's text; empty if the host has none."""
        file = self.files.get(host, {}).get(path)
        return (file["content"] or "") if file else ""

    def own_text(self, host: str, path: str) -> str:
        """The text of a file that the collection has written, by its first line; empty for anybody else's."""
        text = self.text(host, path)
        first = text.partition("\n")[0]
        return text if "Managed by" in first and "quorum.kubeadm" in first else ""

    def first_own_text(self, hosts: Iterable[str], path: str) -> str:
        """Such a text of the first host that has it."""
        return next(filter(None, (self.own_text(host, path) for host in hosts)), "")

    def directory(self, host: str, path: str) -> dict[str, str]:
        """The texts in a directory, by file name."""
        return {os.path.basename(file): self.text(host, file) for file in self.files.get(host, {}) if os.path.dirname(file) == path}


@dataclass
class Description:
    """An inventory, with its secrets in place. Inputs are named without `cluster_`."""

    groups: dict[str, list[str]]
    shared: dict[str, Any] = field(default_factory=dict)
    hosts: dict[str, dict[str, Any]] = field(default_factory=dict)
    patches: dict[str, str] = field(default_factory=dict)
    """kubeadm's patches, by file name."""
    notes: list[dict[str, Any]] = field(default_factory=list)
    """The rows of the closing table."""

    @property
    def nodes(self) -> list[str]:
        return list(dict.fromkeys([*self.groups["control_planes"], *self.groups["workers"]]))

    @property
    def all_hosts(self) -> list[str]:
        return list(dict.fromkeys([*self.nodes, *self.groups["proxies"]]))

    def set(self, host: str | None = None, **inputs: Any) -> None:
        """Set inputs of a host, or of all. None is passed over, and a value that would apply anyway is not written."""
        table = self.hosts.setdefault(host, {}) if host else self.shared
        for name, value in inputs.items():
            default = INPUTS[name].metadata["default"]
            if value == (self.shared.get(name, default) if host else default):
                table.pop(name, None)
            elif value is not None:
                table[name] = value

    def get(self, name: str, host: str | None = None) -> Any:
        """The value of an input for a host, or for all."""
        return {**self.shared, **self.hosts.get(host or "", {})}.get(name, INPUTS[name].metadata["default"])

    def note(self, verdict: Verdict, subject: str, text: str, *hosts: str) -> None:
        """Add a row to the table; the same row of several hosts is one."""
        row = {"verdict": verdict, "subject": subject, "text": text}
        same = next((note for note in self.notes if row.items() <= note.items()), None)
        if same is None:
            self.notes.append({**row, "hosts": list(hosts)})
        else:
            same["hosts"] += [host for host in hosts if host not in same["hosts"]]

    def request(self, facts: Facts, procedure: Procedure, **further: Any) -> Request:
        """What a playbook would plan from, with this inventory and further inputs."""
        hosts = self.all_hosts
        inputs = {host: {PREFIX + name: value for name, value in {**self.shared, **self.hosts.get(host, {}), **further}.items()} for host in hosts}
        addresses = {host: {name: value for name, value in facts.connections[host].items() if name in ("ansible_host", "ansible_port")} for host in hosts}
        return Request(
            groups=Groups(**self.groups),
            run=frozenset(hosts if procedure.needs_hosts else ()),
            variables={host: {**addresses[host], **inputs[host]} for host in hosts},
            found={host: facts.found[host] for host in hosts if host in facts.found},
            silent={host: facts.silent[host] for host in hosts if host in facts.silent},
            cluster=facts.cluster,
            procedure=procedure,
        )

    def situation(self, facts: Facts, **further: Any) -> Situation:
        """What follows from the inventory so far, unchecked."""
        request = self.request(facts, VERIFY, **further)
        return look(request, read_inputs(request.variables))
