# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan is made of: the inventory, and what was found on the hosts and in the cluster."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any, NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import FoundSnapshot, Record, RestorableKeys
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import ScheduledSnapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.status import Uploads
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import Authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import KubeletServing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import Certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.status import Renewal
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import Progress
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import KeyHistory
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import EncryptionAtRest
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.address_movers import Mover
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import EndpointUse, OldEndpoint
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.foreign_proxy import ForeignProxy
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import Forwarder
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import EtcdFacts
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import Interface, Route, System
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import Condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import Membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import Heartbeats
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import ExpiringKey
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import UpgradeFacts
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_trial import ComponentTrial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Restoration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import Run, Verdict, this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import REMOVE, Procedure


class Listener(TypedDict):
    """A TCP port that is listened on; nothing of the process is known where the kernel itself listens."""

    port: int
    address: str
    process: str | None


class Containerd(TypedDict):
    """containerd on a host: what is installed, and what the distribution has."""

    version: str | None
    package: str | None
    docker: NotRequired[str | None]
    candidate: str | None


class Kubelet(TypedDict):
    """The kubelet on a host."""

    version: str | None
    unit: NotRequired[str | None]
    managed: NotRequired[bool]
    packaged: NotRequired[bool]
    config: NotRequired[str | None]
    has_node_ip: NotRequired[bool]


class Kubeadm(TypedDict):
    """kubeadm on a host."""

    version: str | None


class Resolved(TypedDict):
    """What the endpoint's name means on a host."""

    addresses: list[str]
    hosts_file: list[str]
    managed: bool
    stale_copies: list[str]


class Node(Membership):
    """What module node_info tells of a host, as far as the plan needs it."""

    unfinished: bool
    system: System
    hostname: str
    kernel: str
    memory_mb: int
    memory_available_mb: NotRequired[int]
    interfaces: list[Interface]
    routes: list[Route]
    condition: Condition
    taken_by: str | None
    second_taken_by: NotRequired[str | None]
    addresses_taken_by: NotRequired[dict[str, str | None]]
    clock_ahead: tuple[float, float]
    """By how many seconds the host's clock is ahead of the controller's, at least and at most."""
    default_address: str | None
    default_interface: str | None
    node_ip: NotRequired[str | None]
    network_driver: str | None
    busy: list[str]
    listening: list[Listener]
    containerd: Containerd
    kubelet: Kubelet
    kubeadm: NotRequired[Kubeadm]
    programs: NotRequired[dict[str, str | None]]
    cri_socket: NotRequired[str | None]
    certificates_dir: NotRequired[str]
    authorities: NotRequired[Authorities]
    rotation: NotRequired[Progress]
    certificates: list[Certificate]
    given_certificates: NotRequired[list[Certificate]]
    kubelet_elsewhere: list[str]
    kubelet_serving: KubeletServing
    outdated_components: list[str]
    token_issuers: NotRequired[list[str]]
    heartbeats: NotRequired[Heartbeats]
    reserved: NotRequired[dict[str, dict[str, str]]]
    patches: NotRequired[list[str]]
    lacks_reconciler: NotRequired[bool]
    has_ca_key: NotRequired[bool]
    encryption: EncryptionAtRest
    images: dict[str, str]
    trial: NotRequired[dict[str, ComponentTrial]]
    own_proxies: list[str]
    foreign_proxy: NotRequired[ForeignProxy]
    reporter_asked: NotRequired[bool]
    proxy_authorities: NotRequired[str]
    forwarder: NotRequired[Forwarder]
    forwarder_rules: NotRequired[bool]
    api_ready: bool
    api_problem: str | None
    firewall: list[str]
    package_proxy: bool
    packages_interrupted: bool
    expiring_keys: NotRequired[list[ExpiringKey]]
    exempt_daemons: NotRequired[list[str]]
    outdated_daemons: NotRequired[dict[str, list[str]]]
    reboot_required: bool
    absent_sysctls: NotRequired[list[str]]
    absent_files: NotRequired[list[str]]
    resolved: Resolved | None
    snapshots: ScheduledSnapshots
    renewal: NotRequired[Renewal]
    uploads: NotRequired[Uploads]
    orderly_shutdown: NotRequired[bool]
    exposes_metrics: NotRequired[bool]
    snapshot: FoundSnapshot | None
    etcd: NotRequired[EtcdFacts]
    etcd_revision: int | None
    key_histories: NotRequired[list[KeyHistory]]
    restorable: NotRequired[RestorableKeys | None]
    etcd_database: NotRequired[str]
    unfinished_restore: NotRequired[Record | None]
    address_movers: NotRequired[list[Mover]]
    restoring: bool
    upgrade: UpgradeFacts | None
    has_old_endpoint: NotRequired[bool]
    old_endpoint: NotRequired[OldEndpoint]
    endpoint_use: NotRequired[EndpointUse]
    damage: NotRequired[dict[str, Any]]


class Postponed(Exception):
    """This needs a download, and has to wait until the checks that need none have passed."""


@dataclass(frozen=True)
class Request:
    """Everything a plan is made of."""

    groups: Groups
    run: frozenset[str]
    """The hosts that this run is for."""
    variables: Mapping[str, Mapping[str, Any]]
    """The variables of each host of the cluster; only `cluster_*`, `ansible_host`, `ansible_port`, `ip` and those in `unread` are read."""
    found: Mapping[str, Node]
    """What the hosts that could be reached were found to be."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """What was said of the others, by OpenSSH, sudo or Ansible, where they were asked."""
    unread: Mapping[str, str] = field(default_factory=dict)
    """Further variables that stand for an input in their user's mind, each with the input's name."""
    online: bool = False
    """Whether URLs may be asked for what they lead to."""
    cluster: Cluster | None = None
    """What a control plane told of the living cluster."""
    procedure: Procedure = field(kw_only=True)
    said: frozenset[str] = frozenset()
    """The names of the variables that were said with `-e`."""
    now: datetime = field(default_factory=lambda: datetime.now(timezone.utc))
    words: Mapping[str, Any] = field(default_factory=dict)
    """The procedure's own words that were said, with their values."""
    own_run: Run = field(default_factory=this_run)
    lease_verdict: Verdict = "unknown"
    """Whether the run that holds the Lease of the procedures lives, where one does."""
    vault: bool = False
    """Whether the run was given a vault password."""
    restoration: Restoration | None = None
    """With procedure `restore`, until the first control plane runs with the snapshot; `cluster` is then the one that the snapshot was taken of."""
    archive: str | Problem = ""
    """With procedure `undelete`, where the controller has the archive that the user has named, or why it has none."""
    etcd_hosts: Sequence[str] = ()
    """The group etcd, if the topology is `dedicated`."""
    all_groups: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """Every group of the inventory, for inputs that name some."""
    postpones_downloads: bool = False
    """Whether the run may still be refused without a download."""
    drained: frozenset[str] | None = None
    """The only hosts to drain, for a procedure that learns them after a first plan."""

    def before_download(self) -> None:
        """Call this before every download of a plan. Raises Postponed."""
        if self.postpones_downloads:
            raise Postponed

    def is_set(self, name: str) -> bool:
        """Whether the owner has set an input, such as `cluster_name`, for any host."""
        return any(values.get(name) is not None for values in self.variables.values())

    def keeps_pods(self, host: str) -> bool:
        """Whether a run that drains only some hosts spares this one."""
        return self.drained is not None and host not in self.drained

    @property
    def hosts(self) -> list[str]:
        """All hosts of the cluster, each once."""
        return list(dict.fromkeys([*self.groups.control_planes, *self.groups.workers, *self.groups.proxies, *self.etcd_hosts]))

    @property
    def removed(self) -> list[str]:
        """The nodes that are to leave the cluster, as the user says them: a list, or a text with commas."""
        said = self.words.get(REMOVE) if REMOVE in self.procedure.words else None
        names = said if isinstance(said, (list, tuple)) else re.split(r"[,\s]+", str(said or ""))
        return list(dict.fromkeys(str(name) for name in names if name))
