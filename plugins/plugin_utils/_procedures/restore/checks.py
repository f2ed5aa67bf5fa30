# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a cluster from being restored from a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node import DATABASE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, shortened
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.network.endpoint_hosts import endpoint_hosts, floating_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import rotations


def database_of(situation: Situation, host: str) -> str:
    """The path of the database that a host's etcd member uses."""
    return situation.request.found[host].get("etcd_database", f"/{DATABASE}")


def check_first_serves_endpoint(situation: Situation) -> Iterator[Problem]:
    """The first control plane is alone for a while, and kubeadm and the joins need the endpoint."""
    restoration, primary = situation.request.restoration, situation.course.primary
    if restoration is None or restoration.snapshot is None:
        return
    floating = floating_hosts(situation)
    # A service, and a pod on a worker, keep running.
    stops = all(host.control_plane and host.found and all(one["manifest"] for one in host.found["address_movers"]) for host in floating)
    needs = [([host.host for host in floating], f"copy the static pods that serve it to {primary}")] if floating and stops else []
    if situation.endpoint_port == API_SERVER:
        needs += [(sorted(hosts), f"let the endpoint lead to {primary}") for hosts in endpoint_hosts(situation)]
    for hosts, write in needs:
        if primary not in hosts and set(hosts) <= {host.host for host in situation.control_planes}:
            other = f"name a snapshot on {hosts[0]}" if restoration.snapshot["host"] else f"list {hosts[0]} first in the group control_planes"
            wrong = f"is restored first, but only {listed(hosts)} can serve the endpoint {situation.endpoint_host_port}, so no node could join"
            yield Problem(primary, wrong, f"{other}, or {write}")


def check_restoration(situation: Situation) -> Iterator[Problem]:
    """Before anything stops: whether there is a snapshot, of this cluster, and nothing lives that it would replace against somebody's will."""
    restoration = situation.request.restoration
    if restoration is None:
        return
    snapshot = restoration.snapshot
    if restoration.problem:
        yield restoration.problem
    if snapshot is None:
        return
    yield from rotations.expired(situation.request, snapshot)
    others = {host: node["ca_hash"] for host, node in restoration.replaced.items() if node["ca_hash"] not in (None, snapshot["ca_hash"])}
    for ca_hash in dict.fromkeys(others.values()):
        yield Problem(
            listed(host for host, of_host in others.items() if of_host == ca_hash),
            f"belongs to another cluster ({shortened(ca_hash)}) than the snapshot ({shortened(snapshot['ca_hash'])})",
            "take a snapshot of this one, or run `kubeadm reset` on its hosts if nobody needs it",
        )
    name = situation.inputs.name
    if restoration.restored and not others:
        (newest, why), *_others = restoration.restored.items()
        yield Problem(
            listed(restoration.restored),
            f"has what an earlier run has restored from this snapshot, and what was written since, but no API server tells of it{f' ({why})' if why else ''}",
            f"run again when one is ready; if none can be, restore what is there, by -e restore={newest}:{database_of(situation, newest)}; "
            "to discard it and begin with the snapshot again, add -e restore_again=yes",
        )
    elif restoration.serving and not others and situation.request.words.get("restore_over") != name:
        yield Problem(
            "this cluster",
            f"is running: the API server on {listed(restoration.serving)} is ready, and the snapshot would replace it",
            f"add -e restore_over={name} if you want that; to replace a lost control plane, run `ansible-playbook quorum.kubeadm.site`",
        )
    excluded = [host.host for host in situation.control_planes if not host.in_run and host.host in (*restoration.replaced, snapshot["host"])]
    if excluded:
        yield Problem(
            listed(excluded),
            "has the snapshot, or would go on as the old cluster, and this run excludes it",
            "add it to --limit; only a control plane that has nothing of the cluster can join later",
        )
    silent = [host.host for host in situation.control_planes if host.found is None]
    if 2 * len(silent) > len(situation.control_planes):
        yield Problem(
            listed(silent),
            "cannot be seen, and may go on as the old cluster, of which they are a majority",
            "bring them into this run, or delete them from the inventory when their machines are gone for good",
        )
