# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of which cluster the hosts belong to, and of whether it serves."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import KUBELET_CLIENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import OTHER_SNAPSHOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, shortened, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import lineage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import current, expiry_advice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import is_wasteful
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_checks import _unreached
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import dead_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.course import what_is_lost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.damage_checks import has_damaged_ca


def check_clusters(situation: Situation) -> Iterator[Problem]:
    course, restoration = situation.course, situation.request.restoration
    if restoration and restoration.snapshot is None:
        return  # which cluster is meant is not known then
    control_planes = [host for host in situation.control_planes if host.state == "control_plane"]
    clusters = grouped((host for host in control_planes if not has_damaged_ca(host)), lambda host: host.ca_hash)
    related = lineage(course.ca_hash, situation.request.found.values())
    if len(clusters) > 1 and not (current(situation.request.found) and related.issuperset(clusters)):
        wrong = "; ".join(f"{listed(hosts)}: {shortened(ca_hash)}" for ca_hash, hosts in clusters.items())
        yield Problem(
            listed(host.host for host in control_planes),
            f"belong to different clusters ({wrong})",
            "keep the hosts of one cluster in the inventory, or run `kubeadm reset` on the others",
        )
    # With an unfinished `init` of the same cluster at hand, check_unfinished has more to say.
    known = {None, *related, *(host.ca_hash for host in situation.nodes if host.state == "initialising")}
    if has_damaged_ca(situation.hosts[course.primary]) and not restoration:
        known |= set(clusters) or {host.ca_hash for host in situation.nodes}
    for host in situation.nodes:
        foreign = host.state not in (None, "clean", "initialising") and host.ca_hash not in known and not has_damaged_ca(host)
        if foreign and host not in control_planes:
            of = f"not to {shortened(course.ca_hash)}" if course.ca_hash else "and no control plane of it is in the inventory"
            left = "has begun to join" if host.state == "half_joined" else "belongs to"
            # The wrong archive is more likely than a foreign worker, and the workers may be all that is left of the cluster.
            first = f"{OTHER_SNAPSHOT}. Only if this snapshot is the right one: " if restoration else ""
            yield Problem(
                host.host,
                f"{left} another cluster ({shortened(host.ca_hash)}, {of})",
                f"{first}remove it from the inventory, or run `kubeadm reset` on it if that cluster does not need it",
            )
        elif host.state == "control_plane" and not host.control_plane:
            yield Problem(
                host.host,
                "is a control plane of the cluster, but a worker in the inventory",
                f"move it to the control planes, or remove it from the cluster first, with `{remove_command([host.host])}`",
            )
        elif host.state == "worker" and host.control_plane and not (host.ca_hash is None and has_damaged_ca(host)):
            yield Problem(
                host.host,
                "is a worker of the cluster, but a control plane in the inventory",
                f"move it to the workers, or remove it from the cluster first, with `{remove_command([host.host])}`",
            )
        elif host.state == "worker" and course.initialise and host.ca_hash is None:
            yield Problem(host.host, "is a worker of a cluster that has no control plane here", "run `kubeadm reset` on it")


def check_registered(situation: Situation) -> Iterator[Problem]:
    """Nodes that the cluster has lost: `site` lets them register again, for which a kubelet needs a certificate that is valid."""
    procedure = situation.request.procedure
    for host in situation.nodes:
        lost = what_is_lost(host, situation.request.cluster) if host.in_run and host not in situation.outside_etcd else ""
        expired = KUBELET_CLIENT in host.expired(situation.request.now)
        if lost and expired and "new certificates" not in procedure.aspects:
            yield Problem(host.host, f"{lost}, and {KUBELET_CLIENT} has expired there", "run `ansible-playbook quorum.kubeadm.renew_certificates`")
        elif lost and not expired and not procedure.gives_steps:
            yield Problem(host.host, lost, "run `ansible-playbook quorum.kubeadm.site`, which lets it register again")


def check_outside_etcd(situation: Situation) -> Iterator[Problem]:
    """Control planes that cannot register again: their API servers have an etcd that is not the cluster's."""
    hosts = [host.host for host in situation.outside_etcd]
    if hosts:
        yield Problem(
            listed(hosts),
            f"etcd on {situation.course.primary} has no member for {verb(hosts, 'this host', 'these hosts')}: the cluster was restored, "
            "or the member was removed, while the machine was down",
            f"if the data there is not needed, run `{remove_command(hosts)}`, and then `ansible-playbook quorum.kubeadm.site`, "
            f"which joins {verb(hosts, 'it', 'them')} again",
        )


def check_first_init(situation: Situation) -> Iterator[Problem]:
    course = situation.course
    # What is restored has as many control planes as it had, and may begin without those that are not back yet.
    if not course.initialise or situation.request.restoration:
        return
    count = len(situation.etcd_members)
    if is_wasteful(count):
        yield Problem(situation.etcd.group, f"there are {count}, which tolerate no more failures than {count - 1}", f"begin with {count - 1} or {count + 1}")
    unknown = [host.host for host in situation.control_planes if host.found is None and not host.in_run]
    if unknown:
        yield Problem(course.primary, f"would initialise a cluster, but {listed(unknown)} may already belong to one", "run once without --limit")
    elif not situation.hosts[course.primary].in_run:
        yield Problem(course.primary, "must initialise the cluster, but this run excludes it", "run once without --limit")


def check_unfinished(situation: Situation) -> Iterator[Problem]:
    """An unfinished `init` is undone only if it is proven that no other node belongs to its cluster."""
    for host in situation.nodes:
        if host.state != "initialising" or host.ca_hash is None or host.ca_hash == situation.course.ca_hash:
            continue
        others = [other for other in situation.nodes if other is not host]
        members = [other.host for other in others if other.ca_hash == host.ca_hash]
        unknown = [other.host for other in others if other.found is None]
        if members:
            yield Problem(
                host.host,
                f"has an unfinished `kubeadm init`, but {listed(members)} {verb(members, 'belongs', 'belong')} to its cluster ({shortened(host.ca_hash)})",
                "run `kubeadm reset` on all of them, or repair the cluster by hand",
            )
        elif unknown:
            yield Problem(
                host.host,
                f"has an unfinished `kubeadm init`, and {listed(unknown)} may belong to its cluster",
                "run without --limit, with all hosts running",
            )


def check_there(situation: Situation) -> Iterator[Problem]:
    silent = [host for host in situation.control_planes if host.found is None]
    if situation.course.initialise and not silent:
        yield Problem("control_planes", "none of them belongs to a cluster yet", "build one with `ansible-playbook quorum.kubeadm.apply`")
    elif situation.course.initialise:
        # Of the others, check_reached says that.
        told = "reached" in situation.request.procedure.aspects
        yield from _unreached(situation, [host.host for host in silent if not (told and host.in_run)])


def _lost_quorum(situation: Situation) -> str:
    """Which members of etcd are gone with their machines, where those that are left are no majority; nothing where they are."""
    stacked = situation.etcd.beside_api_servers
    members = [*situation.etcd_members, *(host for host in situation.leaving if host.etcd_only or (stacked and host.control_plane))]
    # A new machine is one in a dead one's place, or one that has never joined: then the etcd of the others is well.
    etcd_fails = any("etcd" in (host.found["api_problem"] or "") for host in (*members, *situation.control_planes) if host.found)
    # An API server whose etcd is gone may only say that it has timed out, or not start.
    gone = [host.host for host in members if host.found is None or (host.state == "clean" and not host.in_service and (etcd_fails or host.etcd_only))]
    has_quorum = not members or len(members) - len(gone) >= majority(len(members))
    return "" if has_quorum else f"{len(gone)} of {len(members)} members {verb(gone, 'is', 'are')} gone: {listed(gone)}"


def check_serving(situation: Situation) -> Iterator[Problem]:
    silent = [host for host in situation.control_planes if host.state == "control_plane"]
    lost = _lost_quorum(situation) if silent and not situation.course.serving else ""
    if lost:
        yield Problem(
            "etcd",
            f"has lost its quorum ({lost}), and without it no member can be removed or added",
            f"start one of these machines again; if their disks are lost, {RUN_REPAIR}, which can restart etcd from a remaining member, "
            "or restore the cluster with `ansible-playbook quorum.kubeadm.restore -e restore=ARCHIVE`, where ARCHIVE is the path of a backup",
        )
    elif silent and not situation.course.serving:
        why = "; ".join(f"{host.host}: {host.found['api_problem']}" for host in silent if host.found and host.found["api_problem"])
        expired = [host for host in silent if host.expired(situation.request.now)]
        if expired:
            names = listed(name for host in expired for name in host.expired(situation.request.now))
            why = f"certificates have expired on {listed(host.host for host in expired)}: {names}"
        yield Problem(
            listed(host.host for host in silent),
            "no API server of the cluster is ready" + (f" ({why})" if why else ""),
            expiry_advice(name for host in expired for name in host.expired(situation.request.now)) if expired else RUN_REPAIR,
        )
    living = situation.request.cluster
    if living is not None and not living["reachable"]:
        said = f"its API server is ready, but the cluster's state could not be read: {living['reason']}"
        yield Problem(situation.course.primary, said, f"run again, or {RUN_REPAIR}")


def check_members(situation: Situation) -> Iterator[Problem]:
    """etcd takes in no further member while one is dead, and kubeadm would find out after minutes."""
    for name in dead_members(situation) if situation.joining_as(control_plane=True) and situation.etcd.beside_api_servers else ():
        yield Problem(
            f"etcd member {name}",
            f"does not answer, and until it does, etcd cannot add {listed(situation.joining_as(control_plane=True))}",
            f"if its machine is gone, run `{remove_command([name])}`; otherwise {RUN_REPAIR}",
        )
