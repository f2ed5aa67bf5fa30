# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What sets one procedure apart: the properties and hooks by which shared code serves all of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

if TYPE_CHECKING:
    from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
    from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
    from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
    from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import Upgrade

Aspect = Literal[
    "description",
    "reached",
    "machines",
    "one cluster",
    "registered",
    "building",
    "serving",
    "existing",
    "unchanged",
    "alone",
    "walking",
    "encrypting",
    "volumes",
    "diagnosing",
    "new key",
    "new settings",
    "new endpoint",
    "new version",
    "joins first",
    "new certificates",
    "restoring",
    "requests",
    "tolerations",
]
"""What a check is about: whether the inventory describes a cluster that can be; whether every host of the run answers; whether machines can become nodes;
whether the hosts belong to one cluster; whether that has lost none of them; whether the inventory's cluster can be made of what is there; whether an API
server of a cluster that is there is ready; whether there is one; whether what can never change of it is as it was; whether no other procedure is at work;
whether its nodes can be worked on one after the other; whether its API servers can go on reading what they have encrypted; and which local volumes it loses.
With `diagnosing`, the checks pass over what damage explains, since the procedure reports its cause.
With `new settings`, members get the inventory's settings. Which ones differ is found after the plan, so every node of the run counts as visited.
With `new endpoint`, the inventory's endpoint may be another one than the cluster has. With `new certificates`, expired ones are its work, and so no obstacle.
With `new version`, so may its version. With `joins first`, a worker joins before any drain, so pods need not have another node yet.
With `requests` and `tolerations`, those of running pods are read, if the cluster has reservations or a budget for a lost node.
With `restoring`, no Helm release is applied: they are in the snapshot, and the inventory may be what has destroyed one."""
Check = Callable[["Situation"], Iterator[Problem]]

# The variable by which a playbook tells look.yml its procedure.
CHOSEN_BY = "procedure"


class ControllerFiles(NamedTuple):
    """How a hook reads files on the controller, as Ansible would."""

    locate: Callable[[str], str]
    """The absolute path of one that the user has written."""
    read: Callable[[str], str]
    """The text of a file; empty where it cannot be read."""
    decrypt: Callable[[bytes], bytes]
    scratch: str = ""
    """A private directory that is deleted when the run ends."""


@dataclass(frozen=True)
class Procedure:
    """What sets one procedure apart from the others."""

    name: str
    playbook: str
    """How the user starts it."""
    aspects: frozenset[Aspect]
    """What is checked, and refused, before it begins, and which shared behaviour it selects."""
    needs_hosts: bool = True
    """Whether it works on the hosts of the run; one that tells of hosts takes those that do not answer for what they are."""
    gives_steps: bool = False
    """Whether hosts initialise or join; then the plan is printed."""
    walks: bool = False
    """Whether it works on one node after the other, each inside the role node_maintenance, and nobody else does meanwhile."""
    drains: bool = False
    """Whether it moves the pods of a node away before it works on it."""
    words: tuple[str, ...] = ()
    """The variables, beside the inputs, that the user can say with `-e` (or in the inventory)."""

    switches: tuple[str, ...] = ()
    """Those of its own words that are switched on or off."""
    numbers: tuple[str, ...] = ()
    """Those that are whole numbers."""
    owns_prefix: bool = True
    """Whether an unknown variable that begins with its name is a misspelt word, and not the user's own."""

    # What it does to members of the cluster.
    writes: tuple[str, ...] = ()
    """The directories that must be writable on the nodes that it visits."""
    visits_proxies: bool = False
    """Whether it also visits the proxies that are no nodes."""
    stops_proxy: bool = True
    """Whether a visit may stop a node's HAProxy, so that the virtual IP has to leave it first."""
    stops_api_server: Callable[[Situation, Host], bool] = lambda _situation, _host: True
    """Whether the visit of a control plane may stop its API server, so that proxies have to turn away from it first."""
    tests_all_ports: bool = False
    """Whether the ports between all hosts are tried, and not only those of hosts that join."""

    # Nodes that a run goes on without.
    independent: bool = False
    """Whether control planes need not be alike afterwards, so that one of them may catch up later."""
    repeated_words: tuple[str, ...] = ()
    """The switches that say what is to be done on a node, which the run that catches it up needs too."""
    left_behind_notice: Callable[[Situation, str], str] = lambda _situation, notice: notice
    """What the user is told of them, given the usual text."""

    # What it refuses.
    checks: tuple[Check, ...] = ()
    """Its own checks, which follow the shared ones."""
    checks_after: tuple[tuple[Check, Check], ...] = ()
    """Pairs of a shared check and an own one that has its place right after it, whether or not the shared one is among its aspects."""
    obstacles: tuple[Check, ...] = ()
    """Own checks that rely on all others having passed."""
    refuses_clock: Callable[[Host, float], bool] = lambda _host, _ahead: False
    """Whether it cannot visit a node whose clock is so many seconds ahead."""
    needs_stacked_etcd: Callable[[Situation, Sequence[Host]], str] = lambda _situation, _visited: ""
    """Why the run would fail if the inventory says that etcd is stacked, and it is not; empty if it would not."""
    resets: Callable[[Situation], Sequence[Host]] = lambda situation: [situation.hosts[host] for host in situation.course.reset]
    """The hosts from which it deletes everything that kubeadm may have left."""
    needs_containerd: Callable[[Situation, Sequence[Host]], Sequence[Host]] = lambda _situation, _visited: ()
    """The nodes on which it installs or configures containerd, or gives kubeadm its socket."""
    losses: Callable[..., dict[str, str]] | None = None
    """Notes the settings of nodes that it would lose, and returns the documents to be written first; see _drift/preservation.py."""

    # Its part of the plan.
    questions: Callable[[str, Mapping[str, str]], Mapping[str, Any]] = lambda _host, _words: {}
    """Further arguments of the module node_info on a host, given its words."""
    prepare: Callable[[Request, ControllerFiles], Request] = lambda request, _files: request
    """The request that is planned, given the one that was gathered."""
    next_upgrade: Callable[[Situation], Upgrade | None] = lambda _situation: None
    """The version that it brings the cluster to next."""
    todo: Callable[[Situation], Sequence[str]] = lambda _situation: ()
    """The hosts on which it has something to do, as far as that is known from the look alone."""
    needs_drain: Callable[[Situation], bool] = lambda _situation: True
    """Whether this run of a procedure that drains has to."""
    planned: Callable[[Situation], Mapping[str, Any]] = lambda _situation: {}
    """Its own keys of the plan, which replace the empty values that other procedures have there."""

    # What it prints.
    notes: Callable[[Situation], Mapping[str, str]] = lambda _situation: {}
    """What sets a node apart in the list of visits, by host."""
    warnings: Callable[[Situation], Iterable[str]] = lambda _situation: ()
    summary: Callable[[Situation], Iterable[str]] = lambda _situation: ()
    """The lines before anything changes."""
    closing: Callable[[Situation], Iterable[str]] = lambda _situation: ()
    """The lines at the end, in place of the usual ones."""

    @property
    def builds(self) -> bool:
        """Whether hosts initialise or join, other than in a restore."""
        return self.gives_steps and "restoring" not in self.aspects

    @property
    def replaces_packages(self) -> bool:
        """Whether members get other versions of Kubernetes and containerd. That can wait, so disk pressure is refused, where urgent work is only warned."""
        return self.next_upgrade is not Procedure.next_upgrade

    def is_switch(self, word: str) -> bool:
        """Whether a word is switched on or off, as Ansible understands that."""
        return word in (TAKEOVER, DESPITE_BUDGETS, *DRAIN_WORDS, DISCARD_SETTINGS, IGNORE_ADMISSION, *self.switches)


# What is checked before nodes of a living cluster are worked on, and the word by which the user says that the run that holds the Lease is dead.
WALKS: frozenset[Aspect] = frozenset({"description", "reached", "one cluster", "registered", "serving", "existing", "unchanged", "alone", "walking"})
TAKEOVER = "procedure_takeover"
DESPITE_BUDGETS = "upgrade_despite_budgets"
EVICT_UNMANAGED, SKIP_DRAIN, FAIL_JOBS = "evict_unmanaged_pods", "skip_drain", "fail_jobs"
DRAIN_WORDS = (EVICT_UNMANAGED, SKIP_DRAIN, FAIL_JOBS, "ignore_missing_images")
STOP_WORDS = STOP_AFTER, STOP_BEFORE = "stop_after", "stop_before"
DISCARD_SETTINGS = "discard_settings"
IGNORE_ADMISSION = "ignore_admission"
# Names the nodes that leave the cluster.
REMOVE = "remove"
# Installs the updates of the operating system.
UPDATE_SYSTEM = "reboot_update"

YES, NO = (True, "yes", "true"), (False, "no", "false", "")
