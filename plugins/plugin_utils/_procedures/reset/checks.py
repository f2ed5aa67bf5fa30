# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a cluster from being reset."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command, shortened, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import identities, lineage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.volume_checks import only_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.identity.services import foreign_service
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _volumes(situation: Situation) -> list[str]:
    return [f"the local volumes of {where}: {volumes}" for where, volumes in only_on(situation, (host for host in situation.nodes if host.in_run)).items()]


def warnings(situation: Situation) -> list[str]:
    return [f"No claim will lead to {volumes}." for volumes in _volumes(situation)]


def check_reset(situation: Situation) -> Iterator[Problem]:
    """Whether the cluster is the one that is meant, and all of it."""
    name, said, living = situation.inputs.name, situation.request.words.get("reset"), situation.request.cluster
    if str(said or "") != name:
        everybody = listed(host.host for host in situation.hosts.values() if host.in_run)
        yield Problem(
            "-e reset",
            f"is {said!r}, and the cluster is {name!r}" if said else "does not say which cluster",
            ", and ".join([f"write -e reset={name} if all of it is to be taken off {everybody}, with everything that it keeps", *_volumes(situation)]),
        )
    if living and living["reachable"] and living["name"] not in (None, name):
        yield Problem("cluster_name", f"is {name}, but the cluster on these hosts is {living['name']}", "take the inventory of the cluster that you mean")
    # Also a proxy or an etcd host may turn out to be a node.
    clusters = grouped((host for host in situation.hosts.values() if host.ca_hash), lambda host: host.ca_hash)
    cluster_of = identities(situation.request.found.values())
    here = {cluster_of(host.ca_hash) for host in situation.hosts.values() if host.in_run}
    if len(here - {None}) > 1:
        wrong = "; ".join(f"{listed(hosts)}: {shortened(ca_hash)}" for ca_hash, hosts in clusters.items())
        yield Problem(
            listed(host for hosts in clusters.values() for host in hosts), f"belong to different clusters ({wrong})", "choose those of one by --limit"
        )
    members = [host for host in situation.control_planes if host.in_run and host.ca_hash]
    related = lineage(members[0].ca_hash, situation.request.found.values()) if members else set()
    for host in situation.hosts.values():
        if host.in_run and (what := foreign_service(host, members, related)):
            write = f"correct ansible_host, or exclude it with --limit 'all:!{host.host}'; if that cluster is gone too, reset it with --limit {host.host}"
            yield Problem(host.host, f"has the {what} of another cluster", write)
    staying = [host.host for host in situation.nodes if not host.in_run and cluster_of(host.ca_hash) in here - {None} and host.host not in situation.copies]
    # A control plane and its dedicated etcd have the same CA for etcd.
    of_etcd = {cluster_of(host.etcd["ca_hash"]) for host in situation.hosts.values() if host.in_run and situation.etcd.dedicated} - {None}
    staying += [host.host for host in situation.hosts.values() if not host.in_run and cluster_of(host.etcd["ca_hash"]) in of_etcd]
    if staying:
        yield Problem(
            listed(staying),
            f"{verb(staying, 'belongs', 'belong')} to the cluster, but this run excludes {verb(staying, 'it', 'them')}",
            f"run without --limit, or remove single nodes with `{remove_command(['NAME'])}`",
        )
