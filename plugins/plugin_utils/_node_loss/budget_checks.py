# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a cluster can keep its budget for a lost node without taking healthy nodes for lost. Times are seconds."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Node
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import (
    CONTROLLER_FLAGS,
    DEFAULT_TIMEOUT,
    ELECTION,
    GRACE,
    LEASE,
    ping_timeouts,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_RECONFIGURE, abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.node_loss_inputs import LONGEST_BUDGET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.timings import Flags, seconds
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

INPUT = "cluster_node_loss_budget"
# Of the controller in k8s.io/component-helpers/apimachinery/lease.
JITTER, FIRST_BACKOFF, LONGEST_BACKOFF = 1.04, 0.2, 7
# Nothing here can read a load balancer's health check; this is two failures, ten seconds apart.
BALANCER = 20
# Kubernetes' own timings allow about this much for an API server that hangs or restarts.
API_SERVER_AWAY = 37
# Heartbeats a second in the largest cluster that Kubernetes supports: 5000 nodes, every ten seconds.
MOST_WRITES = 500
# From this minor version on, a controller manager reads a Lease again before it marks its node (NodeControllerLeaseCircuitBreaker).
REREADS_LEASES_SINCE = 37


def _retried(outage: float) -> float:
    """When a kubelet first tries again after the end of an outage."""
    waited, pause = 0.0, FIRST_BACKOFF
    while waited < outage:
        waited, pause = waited + pause, min(2 * pause, LONGEST_BACKOFF)
    return waited


def _etcd_election(situation: Situation) -> float:
    flags = timings.flags_in((situation.inputs.kubeadm_config.get("etcd") or {}).get("local"))
    heartbeat = flags.get("heartbeat-interval", "")
    return (2 * (situation.inputs.etcd_election_timeout or 1000) + (int(heartbeat) if heartbeat.isdecimal() else 100)) / 1000


def _rerouting(situation: Situation) -> tuple[float, str]:
    """For how long new connections can go to a dead API server, and why."""
    if situation.endpoint_type.balanced:
        return BALANCER, f"the load balancer takes an assumed {BALANCER} s to notice a dead API server"
    checks = situation.proxy_timings["check_interval"] + situation.proxy_timings["check_timeout"]
    longest = max(checks, 4 * situation.inputs.vrrp_advert_interval if situation.endpoint_type.floating else 0) / 1000
    return longest, f"the endpoint takes {longest:g} s to fail over (cluster_proxy_check_*, cluster_vrrp_advert_interval)"


def runs_applications(host: Host) -> bool:
    """Whether the inventory leaves a control plane without a taint that keeps pods away."""
    taints = host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("taints")
    effects = {*(taint.get("effect") for taint in taints or ()), *(taint.rpartition(":")[2] for taint in host.inputs.node_taints)}
    return host.also_worker or (taints is not None and effects.isdisjoint({"NoSchedule", "NoExecute"}))


def _delays(situation: Situation, budget: int, flags: Flags, lease: int) -> Iterator[tuple[float, str]]:
    """By how much a healthy node's heartbeat can be late, and when."""
    timeout = min(lease, DEFAULT_TIMEOUT)
    election = _etcd_election(situation)
    # A write that went to the dead leader is lost, and waits for its timeout.
    yield max(_retried(election), timeout), f"etcd takes {election:g} s to elect a leader (cluster_etcd_election_timeout)"
    if flags.get("leader-elect", "true").lower() in ("false", "f", "0"):
        yield API_SERVER_AWAY, "the API server restarts, which a controller manager without leader-elect outlives"
    else:
        outlived = seconds(flags, ELECTION[1], 10) + seconds(flags, ELECTION[2], 2)
        yield _retried(outlived), f"the API fails for {outlived:g} s, during which a controller manager stays leader ({ELECTION[1]} and one retry)"
    if len(situation.control_planes) > 1:
        noticed, (rerouted, why) = sum(ping_timeouts(budget)), _rerouting(situation)
        yield (noticed, "its API server hangs") if rerouted < noticed else (rerouted + timeout, why)
        if hosts := [host.host for host in situation.control_planes if runs_applications(host)]:
            yield API_SERVER_AWAY, f"its own API server restarts or hangs: a control plane's kubelet asks no other, and applications run on {listed(hosts)}"


def _obstacles(situation: Situation, budget: int) -> Iterator[str]:
    flags, minor = timings.wanted_flags(situation, budget)["controllerManager"], situation.kubernetes_minor
    grace, leases = timings.grace_of(flags, minor), [timings.lease_of(budget, host) for host in situation.nodes]
    if (detected := timings.detection(flags, minor)) > budget:
        yield f"with a {GRACE} of {grace:g} s, a lost node costs {detected:g} s"
    delay, when = max(_delays(situation, budget, flags, max(leases)))
    # What Kubernetes' own timings do not withstand either is no fault of the budget.
    if (silence := JITTER * max(leases) / 4 + min(delay, API_SERVER_AWAY)) > grace:
        yield f"a node would be NotReady after {grace:g} s, but a healthy one can be silent for {silence:.1f} s if {when}"
    elif grace <= LONGEST_BACKOFF:
        yield f"a node would be NotReady after {grace:g} s, but a kubelet waits up to {LONGEST_BACKOFF} s before it tries again"
    if grace < timings.DEFAULT_ELECTIONS_FROM and _etcd_election(situation) >= seconds(flags, ELECTION[1], 10):
        yield f"controller managers would exit in the {_etcd_election(situation):g} s that etcd takes to elect a leader (cluster_etcd_election_timeout)"
    count = max(len(leases), len(situation.request.cluster["nodes"]) if situation.request.cluster else 0)
    if (writes := round(sum(4 / lease for lease in leases) * count / len(leases))) > max(MOST_WRITES, count / 10 + 1):
        yield f"{count} nodes would write {writes} heartbeats a second to etcd, and the largest supported cluster writes {MOST_WRITES}"


def check_budget(situation: Situation) -> Iterator[Problem]:
    """A budget that the owner has not set is chosen so that it passes, or is the one that the cluster has."""
    if (budget := situation.inputs.node_loss_budget) and situation.request.is_set(INPUT):
        yield from budget_problems(situation, budget)


def budget_problems(situation: Situation, budget: int) -> Iterator[Problem]:
    yield from _check_patches(situation.inputs.kubeadm_patches)
    own = timings.wanted_flags(situation, None)["controllerManager"]
    if obstacles := list(_obstacles(situation, budget)):
        possible = next((other for other in range(1, LONGEST_BUDGET + 1) if not any(_obstacles(situation, other))), None)
        settings = [f"{name} from cluster_kubeadm_config" for name in own if name.startswith(("node-monitor-", *ELECTION)) or name == "leader-elect"]
        settings += [f"{LEASE} from cluster_kubelet_config" for host in situation.nodes if LEASE in host.inputs.kubelet_config]
        advice = f"write {possible}, the shortest that this cluster can keep" if possible else "write 0"
        yield Problem(INPUT, f"is {budget}: {'; '.join(obstacles)}", advice + (f", or remove {listed(settings)}" if settings else ""))
    elif situation.request.cluster and ("new settings" in situation.request.procedure.aspects or not situation.request.is_set(INPUT)):
        yield from _check_nodes(situation, budget, situation.request.cluster["nodes"])


def _check_patches(directory: str) -> Iterator[Problem]:
    """Only kubeadm knows what a patch makes of a timing."""
    given = kubeadm_patches.usable(directory)
    if names := [name for name in (*CONTROLLER_FLAGS, LEASE) for patch in given if name in patch["content"]]:
        wrong = f"sets {listed(names)}, where {INPUT} cannot count it"
        yield Problem("cluster_kubeadm_patches", wrong, "move it to cluster_kubeadm_config or cluster_kubelet_config")


def _check_nodes(situation: Situation, budget: int, nodes: list[Node]) -> Iterator[Problem]:
    """What the inventory does not show, before controller managers get a shorter grace period."""
    minor = situation.kubernetes_minor
    grace = timings.grace_of(timings.wanted_flags(situation, budget)["controllerManager"], minor)
    if all(timings.grace_of(flags, minor) <= grace for flags in timings.running_flags(situation).values()):
        return
    if strangers := sorted({node["name"] for node in nodes} - {host.name for host in situation.nodes}):
        wrong = f"needs quicker heartbeats of all nodes, and the inventory lacks {abridged(strangers, 10)}"
        yield Problem(INPUT, wrong, "add them to it, or remove them from the cluster")
    untainted = [node["name"] for node in nodes if node["control_plane"] and all(taint["effect"] == "PreferNoSchedule" for taint in node["taints"])]
    if untainted and len(situation.control_planes) > 1 and grace <= API_SERVER_AWAY:
        wrong = f"would take the applications of a control plane whose API server fails out of service, and no taint keeps them from {listed(untainted)}"
        yield Problem(INPUT, wrong, "restore the control plane taint and move them away, or add those hosts to the group workers and write a longer budget")


def warn_of_budget(situation: Situation) -> Iterator[str]:
    """What a reconfiguration leaves undone."""
    if excluded := [host for host in timings.step(situation).awaited if not situation.hosts[host].in_run]:
        yield f"The change of {INPUT} stays half done, because this run excludes {abridged(excluded, 10)}. Run again without --limit."


def warn_of_kept_budget(situation: Situation) -> Iterator[str]:
    """A new endpoint may fail over more slowly than the default budget that the cluster has allows."""
    budget = situation.inputs.node_loss_budget
    if budget and "new endpoint" in situation.request.procedure.aspects and any(_obstacles(situation, budget)):
        yield f"With the new endpoint, a budget of {budget} s for a lost node can mark healthy nodes as NotReady. After this run, {RUN_RECONFIGURE}."


def warn_of_stale_caches(situation: Situation) -> Iterator[str]:
    """When a grace period is set or shortened. It is no refusal, because a longer pause does the same with Kubernetes' defaults."""
    budget = situation.inputs.node_loss_budget if situation.request.is_set(INPUT) else None
    minor, procedure = situation.kubernetes_minor, situation.request.procedure
    if not budget or minor >= REREADS_LEASES_SINCE or not ("new settings" in procedure.aspects or (procedure.gives_steps and not situation.request.cluster)):
        return
    grace = timings.grace_of(timings.wanted_flags(situation, budget)["controllerManager"], minor)
    if any(timings.grace_of(flags, minor) > grace for flags in timings.running_flags(situation).values() or [{}]):
        yield (
            f"{INPUT}: if a control plane's machine is paused for more than {grace:g} s, its controller manager can briefly mark healthy nodes as NotReady "
            f"when it resumes. Kubernetes 1.{REREADS_LEASES_SINCE} prevents that. Until then, choose a budget above the longest pause, such as a VM snapshot."
        )


def with_graceful_kubelet(situation: Situation) -> list[Host]:
    """The nodes whose kubelet stops pods at a shutdown by itself."""
    own = [(host, host.inputs.kubelet_config) for host in situation.nodes]
    return [host for host, config in own if seconds(config, "shutdownGracePeriod", 0) or config.get("shutdownGracePeriodByPodPriority")]


def check_shutdown(situation: Situation) -> Iterator[Problem]:
    for host in with_graceful_kubelet(situation) if situation.inputs.orderly_shutdown else ():
        wrong = "has a shutdownGracePeriod beside cluster_orderly_shutdown, so the kubelet would stop pods before they have left their Services"
        yield Problem(f"cluster_kubelet_config of {host.host}", wrong, "remove one of the two")
