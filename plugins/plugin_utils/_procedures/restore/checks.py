# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a cluster from being restored from a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import DATABASE
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import OTHER_SNAPSHOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, shortened, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_hosts import endpoint_hosts, floating_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import rotations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.sources import restore_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation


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
        needs += [(sorted(hosts), f"point the endpoint at {primary}") for hosts in endpoint_hosts(situation)]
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
        hosts = [host for host, of_host in others.items() if of_host == ca_hash]
        yield Problem(
            listed(hosts),
            f"{verb(hosts, 'belongs', 'belong')} to another cluster ({shortened(ca_hash)}), not to the snapshot's ({shortened(snapshot['ca_hash'])})",
            f"{OTHER_SNAPSHOT}. If that cluster is no longer needed, run `kubeadm reset` on its hosts instead",
        )
    name = situation.inputs.name
    if restoration.restored and not others:
        (newest, why), *_others = restoration.restored.items()
        yield Problem(
            listed(restoration.restored),
            "an earlier run has already restored this snapshot there, and restoring it again would discard everything written since. "
            f"That run cannot be continued now, because no API server answers{f' ({why})' if why else ''}",
            "wait until an API server is ready, and run the same command again. If none becomes ready, keep the current data with "
            f"`{restore_command(of_situation(situation), f'{newest}:{database_of(situation, newest)}')}`, "
            "or add -e restore_again=yes to discard it and start from the snapshot",
        )
    elif restoration.serving and not others and situation.request.words.get("restore_over") != name:
        yield Problem(
            "-e restore_over",
            f"is needed, because an API server is ready on {listed(restoration.serving)}. A restore would discard everything written since the snapshot",
            f"to confirm that, run `ansible-playbook quorum.kubeadm.restore -e restore_over={name}` with the same options.\n"
            f"  To replace only a lost control plane, {situation.run_apply} instead",
        )
    excluded = [host.host for host in situation.control_planes if not host.in_run and host.host in (*restoration.replaced, snapshot["host"])]
    if excluded:
        yield Problem(
            listed(excluded),
            f"{verb(excluded, 'is', 'are')} excluded by --limit, but a restore needs every control plane that has the snapshot or the old cluster's data",
            f"add {verb(excluded, 'it', 'them')} to --limit; only a new, empty machine can be left out and joined later",
        )
    silent = [host.host for host in situation.control_planes if host.found is None]
    if 2 * len(silent) > len(situation.control_planes):
        yield Problem(
            listed(silent),
            "a majority of the control planes could not be inspected, and may keep running the old cluster beside the restored one",
            "make these hosts reachable and include them in the run, or delete them from the inventory if the machines are permanently lost",
        )
