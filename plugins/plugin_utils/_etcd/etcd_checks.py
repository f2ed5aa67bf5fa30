# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of an etcd that does not run on the control planes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import rotating
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import cluster_configuration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.node_files import external_etcd_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import dead_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, is_place_of, members_of, peer_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.damage_checks import has_damaged_ca

TOPOLOGY = "cluster_etcd_topology"
PAGE = "docs/configuration/external-etcd.md"
RESTORE = "`ansible-playbook quorum.kubeadm.restore -e restore=ARCHIVE`"


def _check_inputs(situation: Situation) -> Iterator[Problem]:
    inputs, topology = situation.inputs, situation.etcd
    external = (inputs.kubeadm_config.get("etcd") or {}).get("external")
    if external and topology.ours:
        yield Problem(TOPOLOGY, f"is {inputs.etcd_topology}, and cluster_kubeadm_config has etcd.external", "write external, or leave that field out")
    elif not external and not topology.ours and "cluster_kubeadm_config" not in situation.refused_inputs:
        yield Problem(TOPOLOGY, "is external, and cluster_kubeadm_config has no etcd.external", f"write its endpoints and certificate files there: see {PAGE}")
    for name in ("snapshot_schedule", "snapshot_destination", "etcd_election_timeout") if not topology.ours else ():
        if getattr(inputs, name):
            yield Problem(f"cluster_{name}", "is set, and someone else operates etcd", "leave it out")


def _check_groups(situation: Situation) -> Iterator[Problem]:
    request = situation.request
    both = [host for host in request.etcd_hosts if any(host in group for group in request.groups)]
    leaves_last = any(host.etcd_only for host in situation.leaving)
    if situation.etcd.dedicated and not request.etcd_hosts and not leaves_last:
        yield Problem(TOPOLOGY, "is dedicated, and the group etcd has no host that can be used", "put an odd number of hosts into it, usually three")
    if both:
        write = f"use other machines, or write {TOPOLOGY}: stacked to run etcd on the control planes"
        yield Problem(listed(both), f"{verb(both, 'is', 'are')} in the group etcd and in another group of the cluster", write)
    unaware = [host.host for host in dedicated.hosts(situation) if host.found is None and request.variables[host.host].get(TOPOLOGY) is None]
    if unaware:
        yield Problem(TOPOLOGY, f"is not set for {listed(unaware)}", "set it for all hosts, in group_vars/all")
    if request.run and not any(host.in_run for host in (*situation.hosts.values(), *situation.leaving)) and request.run.isdisjoint(request.variables):
        yield Problem("--limit", f"selects only {listed(sorted(request.run))}, and {TOPOLOGY} is not dedicated", "write hosts of the cluster, or leave it out")


def check_topology(situation: Situation) -> Iterator[Problem]:
    if TOPOLOGY not in situation.refused_inputs:
        yield from _check_inputs(situation)
        yield from _check_groups(situation)


def check_hosts(situation: Situation) -> Iterator[Problem]:
    """A machine is a node or a dedicated etcd host, and belongs to one etcd."""
    for host in situation.with_kubelet:
        if host.node and host.etcd["dedicated"]:
            yield Problem(host.host, "is set up for a dedicated etcd member", f"move it to the group etcd, or first run `{remove_command([host.host])}`")
        elif host.etcd_only and host.state not in (None, "clean"):
            yield Problem(host.host, "is in the group etcd, and has the files of a Kubernetes node", f"first run `{remove_command([host.host])}`")
    restoration = situation.request.restoration
    keyless = [host.host for host in situation.control_planes if situation.etcd.dedicated and host.in_service and not host.etcd["has_ca_key"]]
    # A dead member has to be removed before `site` can run.
    if keyless and "existing" in situation.request.procedure.aspects and dedicated.stored_external(situation) and not situation.leaving:
        yield Problem(listed(keyless), f"{verb(keyless, 'lacks', 'lack')} the key of etcd's CA", "run `ansible-playbook quorum.kubeadm.site`, which copies it")
    if restoration:
        own = {restoration.snapshot.get("etcd_ca_hash")} if restoration.snapshot else set()
    else:
        own = {host.etcd["ca_hash"] for host in situation.control_planes if host.found and not has_damaged_ca(host, "etcd/ca")}
        own.update(*(rotating(host.found) for host in situation.control_planes if own and host.found))
    others = [host.host for host in dedicated.hosts(situation) if own and host.etcd["ca_hash"] not in (None, *own) and not has_damaged_ca(host, "etcd/ca")]
    if others:
        lost = f"if all control planes of that cluster are lost, run {RESTORE}; " if situation.course.initialise and not restoration else ""
        write = f"{lost}if nobody needs its data, run `ansible-playbook quorum.kubeadm.reset --limit {','.join(others)}`"
        yield Problem(
            listed(others), f"{verb(others, 'has', 'have')} the etcd of another cluster than the {'snapshot' if restoration else 'control planes'}", write
        )


def check_members(situation: Situation) -> Iterator[Problem]:
    """What keeps hosts from joining a dedicated etcd."""
    living, hosts = situation.request.cluster, dedicated.hosts(situation)
    members, joining = members_of(situation.request), [host.host for host in dedicated.joining(situation)]
    excluded = [host.host for host in hosts if not host.in_run]
    if situation.course.initialise and excluded:
        yield Problem(
            listed(excluded),
            f"must start etcd before the first control plane, but this run excludes {verb(excluded, 'it', 'them')}",
            "run once without --limit",
        )
    for host in dedicated.joining(situation) if not situation.request.restoration else ():
        if host.etcd["dedicated"] and not host.in_service and not host.etcd_is_empty:
            write = f"put /{ETCD_MANIFEST} back, or {RUN_REPAIR}; if its data is not needed, run `{remove_command([host.host])}` first"
            yield Problem(host.host, "has the data of an etcd member, and no manifest", write)
    if situation.course.initialise or not hosts or living is None or not dedicated.stored_external(situation):
        return
    if all(host.found for host in hosts) and not dedicated.running(situation):
        yield Problem(TOPOLOGY, "is dedicated, and no host of the group etcd has a member of this collection", "write external if someone else has built etcd")
    problem = living["external_etcd"]["problem"] if "external_etcd" in living else None
    if problem and joining:
        yield Problem("etcd", f"does not list its members: {problem}", "run again, or see /var/log/pods on its hosts")
    outside = [host.host for host in dedicated.running(situation) if members and host.in_run and not any(is_place_of(member, host) for member in members)]
    if outside:
        write = (
            f"if the data there is not needed, run `{remove_command(outside)}`, and then `ansible-playbook quorum.kubeadm.site`, "
            f"which adds {verb(outside, 'it', 'them')} again"
        )
        yield Problem(listed(outside), f"{verb(outside, 'has a member', 'have members')} that etcd no longer lists", write)
    for name in dead_members(situation) if joining else ():
        write = f"if its machine is gone, run `{remove_command([name])}`; otherwise {RUN_REPAIR}"
        yield Problem(f"etcd member {name}", f"does not answer, and until it does, etcd cannot add {listed(joining)}", write)


def check_unchanged(situation: Situation) -> Iterator[Problem]:
    """An API server that is given another etcd is ready, and has lost everything."""
    living, stored = situation.request.cluster, dedicated.stored_external(situation)
    if living is None or not living["reachable"] or not living["version"] or situation.etcd.beside_api_servers:
        return
    if stored is None:
        yield Problem(TOPOLOGY, f"is {situation.inputs.etcd_topology}, but the cluster's etcd is stacked", "write stacked; the topology cannot be changed")
        return
    wanted = cluster_configuration(situation)["etcd"]["external"].get("endpoints")
    has_moved = any(former(host.found) for host in dedicated.hosts(situation))
    if wanted and set(wanted).isdisjoint(stored["endpoints"]) and not (situation.request.restoration or has_moved):
        write = "keep one of the cluster's members until `ansible-playbook quorum.kubeadm.reconfigure` has added the others"
        yield Problem("etcd", f"would be {listed(wanted)}, but the cluster uses {listed(stored['endpoints'])}", write)


def check_client_files(situation: Situation) -> Iterator[Problem]:
    """The first control plane needs them; kubeadm copies them to those that join."""
    primary = situation.hosts[situation.course.primary]
    written = {file["path"] for file in situation.inputs.files}
    absent = set(primary.found.get("absent_files", ())) - written if primary.found else set()
    for field, path in external_etcd_files(situation.inputs).items() if situation.is_new else ():
        if path.startswith(f"/{PKI}/"):
            write = "write a path outside it, such as below /etc/kubernetes/etcd-client, and provide the file with cluster_files"
            yield Problem("cluster_kubeadm_config", f"has etcd.external.{field} in /{PKI}, which must be empty on a new control plane", write)
        elif path in absent and "cluster_files" not in situation.refused_inputs:
            yield Problem("cluster_kubeadm_config", f"has etcd.external.{field}, and there is no {path} on {primary.host}", "write it into cluster_files")


def check_foreign_data(situation: Situation, reset: Sequence[Host]) -> Iterator[Problem]:
    """Kubespray, for one, runs its etcd on the control planes, with the data where a reset would delete them."""
    is_external = not situation.etcd.ours or (not situation.etcd.dedicated and dedicated.stored_external(situation))
    hosts = [host.host for host in reset if is_external and host.node and not host.etcd_is_empty]
    if hosts:
        wrong = f"{verb(hosts, 'has', 'have')} data of the external etcd in /{ETCD_DATA}, which this run would delete"
        yield Problem(listed(hosts), wrong, "have its operator remove that member first, and empty the directory")


def check_quorum(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """A dedicated member may stop only while all others are healthy."""
    stopping = [host for host in visited if host.etcd_only and host not in situation.leaving]
    down = [member for member in members_of(situation.request) if not member["healthy"] or member["learner"]]
    if stopping and down and situation.course.serving and not (len(down) == 1 and any(is_place_of(down[0], host) for host in stopping)):
        names = [member["name"] or peer_addresses(member)[0] for member in down]
        write = (
            f"{RUN_REPAIR}; if {verb(names, 'its machine is', 'their machines are')} gone, run `{remove_command(names)}`; "
            "or exclude the etcd hosts with --limit 'all:!etcd'"
        )
        yield Problem(
            f"etcd {verb(names, 'member', 'members')} {listed(names)}",
            f"{verb(names, 'is not a healthy voter', 'are not healthy voters')}, so no other member may stop",
            write,
        )


def warnings(situation: Situation) -> Iterator[str]:
    """API servers that do not know the members as they are."""
    stored, hosts = dedicated.stored_external(situation), dedicated.hosts(situation)
    unknown = [host.host for host in hosts if stored and not situation.request.restoration and dedicated.client_url(host) not in stored["endpoints"]]
    if unknown and situation.request.procedure.gives_steps:
        yield f"The API servers do not use {listed(unknown)} until you run `ansible-playbook quorum.kubeadm.reconfigure`."
