# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a diagnosis is made from."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.lost_keys import Group
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud import kubelets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import procedure_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation, run_apply


class Machine(NamedTuple):
    """A host as the plan has it."""

    host: str
    name: str
    """Of its Node and its etcd member."""
    address: str
    control_plane: bool = False
    node: bool = True
    etcd: bool = False
    """Whether it has a member of a stacked or a dedicated etcd. No host has one of an external etcd."""
    proxy: bool = False
    in_run: bool = True
    skipped_phases: Sequence[str] = ()
    address_source: str = ""
    provider_id: str = ""
    has_cloud_controller: bool = False


@dataclass(frozen=True)
class Facts:
    """The inventory, and what was read on the hosts and in the cluster. Mappings are by the names of the inventory."""

    hosts: Mapping[str, Machine]
    found: Mapping[str, Mapping[str, Any]]
    """What `node_info` returned. Workers outside --limit are neither here nor in `silent`."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """The hosts that did not answer, with the error of each."""
    cluster: Mapping[str, Any] | None = None
    """What `cluster_info` returned; None unless an API server answered."""
    blocked: Mapping[str, Sequence[Mapping[str, str]]] = field(default_factory=dict)
    """`blocked` of `closed_ports`, by the host that tried. Only `verify` and `repair` test ports."""
    inputs: Mapping[str, Any] = field(default_factory=dict)
    """As `plan.inputs`."""
    words: Mapping[str, Any] = field(default_factory=dict)
    """The procedure's -e variables."""
    now: datetime = field(default_factory=lambda: datetime.now(timezone.utc))
    judge: Callable[[str], procedure_run.Verdict] = lambda _run: "unknown"
    """Whether the run of a name is alive."""
    encrypted: Sequence[Group] = ()
    """The encrypted objects in etcd. Only `repair` counts them."""
    key_names: Collection[str] = ()
    """Those in cluster_encryption_keys."""

    def damage(self, subject: str) -> dict[str, Any]:
        """What the reader of a subject returned, for each host on which it returned anything."""
        read = {host: self.found[host].get("damage", {}).get(subject) for host in self.hosts if host in self.found}
        return {host: value for host, value in read.items() if value}

    def named(self, word: str) -> list[str]:
        """The hosts in a variable: a list, or a text with commas."""
        given = self.words.get(word) or []
        return [str(name) for name in given] if isinstance(given, (list, tuple)) else str(given).replace(",", " ").split()

    @property
    def serving(self) -> list[str]:
        """At most one control plane whose API server is ready, if possible one of the run."""
        return sorted((host for host, found in self.found.items() if found.get("api_ready")), key=lambda host: not self.hosts[host].in_run)[:1]

    @property
    def run_apply(self) -> str:
        """For the time after this repair, which may hold the Lease itself."""
        lease = (self.cluster or {}).get("lease")
        return run_apply(lease if lease and self.judge(lease["run"]) != "own" else None, self.found)

    @property
    def command(self) -> str:
        """The command that applies the remedies."""
        return f"ansible-playbook quorum.kubeadm.repair -e repair={self.inputs.get('name', 'CLUSTER_NAME')}"


def _machines(situation: Situation) -> dict[str, Machine]:
    members = {host.host for host in situation.etcd_members}
    return {
        name: Machine(
            host=name,
            name=host.name,
            address=str(host.address or ""),
            control_plane=host.control_plane,
            node=host.node,
            etcd=name in members,
            proxy=situation.is_proxy(host),
            in_run=host.in_run,
            skipped_phases=list(host.inputs.kubeadm_node_config.get("skipPhases", ())),
            address_source=host.address_source,
            provider_id=kubelets.provider_id(host.inputs),
            has_cloud_controller=kubelets.is_external(situation.inputs, host.inputs),
        )
        for name, host in situation.hosts.items()
    }


def of_situation(situation: Situation) -> Facts:
    """The facts while the plan is being made."""
    request, hosts = situation.request, _machines(situation)
    return Facts(
        hosts=hosts,
        found={host: found for host, found in request.found.items() if host in hosts},
        silent={host: said for host, said in request.silent.items() if host in hosts},
        cluster=request.cluster if request.cluster and request.cluster["reachable"] else None,
        inputs=without_secrets(situation.inputs),
        words=request.words,
        now=request.now,
        judge=lambda run: procedure_run.judge(run, request.own_run),
    )


def planned(situation: Situation) -> dict[str, Any]:
    """What a diagnosis after the plan needs of it."""
    return {"repair": {"hosts": [machine._asdict() for machine in _machines(situation).values()]}}
