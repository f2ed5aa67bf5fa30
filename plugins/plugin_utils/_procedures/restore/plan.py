# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request as a restore sees it, and its part of the plan."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster, is_only_borrowed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import PlannedRestore, Restoration, Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.kubelets import provider_id
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import ETCD_TOPOLOGIES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import NO_ETCD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES, ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import edited_containerd, endpoint, resuming, rotations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.download import Unavailable, local_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import (
    from_archive,
    from_etcd_host,
    from_host,
    lacking_keys,
    place,
    restored_from,
    revision_bump,
    taken_out,
)

NAME = "restore"
AGAIN = "restore_again"


def is_restored(cluster: Cluster | None) -> bool:
    """Whether the cluster that lives is one that `restore` has brought back, and only its further nodes are left to join."""
    return cluster is not None and cluster["lease"] is not None and cluster["lease"]["procedure"] == NAME and not is_only_borrowed(cluster["lease"])


def _begins_again(request: Request) -> bool:
    return request.words.get(AGAIN) in YES


def _is_unfinished(snapshot: Snapshot, hosts: Mapping[str, Node]) -> bool:
    """Whether a restore of this snapshot has stopped the old cluster, and not ended. A later revision alone may also come from a repair."""
    return any(resuming.is_of(record, snapshot) for record in resuming.records(hosts))


def _continued(request: Request, snapshot: Snapshot | None, problem: Problem | None) -> Request:
    """Look at a cluster that an earlier run has restored, unless this run names another snapshot."""
    if other := resuming.other_snapshot(request, snapshot, problem):
        return restoring(replace(request, words={**request.words, AGAIN: "yes"}), None, other)
    return endpoint.moved(rotations.as_restored(request, None), request.found)


def restoring(request: Request, snapshot: Snapshot | None, problem: Problem | None = None) -> Request:
    """Look at the hosts as they will be when the control planes have been taken out, and at the cluster that the snapshot was taken of.

    A cluster that a killed run has restored, and that serves, is not replaced again: it is looked at as it is.
    """
    as_found, request = request, rotations.as_restored(request, snapshot)
    control_planes = {host: request.found[host] for host in request.groups.control_planes if host in request.found}
    there = {host: node for host, node in control_planes.items() if node["state"] != "clean"}
    # Until the restored control plane holds the Lease nobody joins it, so a stacked etcd has a single member.
    alone = len(there if request.etcd_hosts else request.cluster["etcd_members"] if request.cluster else []) < 2
    there |= {host: node for host, node in request.found.items() if host in request.etcd_hosts and node.get("etcd", NO_ETCD)["dedicated"]}
    # A procedure that was at work when the snapshot was taken is not any more; one that works on the cluster now is not to be disturbed.
    lease = request.cluster["lease"] if request.cluster and request.lease_verdict == "alive" else None
    # By its own account it may still be initialising: under a name that the snapshot does not have, its Node has no label until kubeadm has set it.
    serves = [host for host, node in there.items() if node["restoring"] and node["api_ready"]]
    # Others write to it since its API server is ready, which is before the Lease can say so.
    if serves and request.cluster and request.cluster["reachable"] and alone and not _begins_again(request):
        serving: dict[str, Node] = {host: {**as_found.found[host], "state": "control_plane"} for host in serves}
        continued = replace(request, found={**as_found.found, **serving}, cluster={**request.cluster, "lease": lease})
        return _continued(continued, snapshot, problem)
    # What lives tells by its Lease whether its restore has come to its end.
    is_told = _begins_again(request) or bool(request.cluster and request.cluster["reachable"])
    # Only the user can say that a run on another controller is dead.
    lease = request.cluster["lease"] if request.cluster and request.lease_verdict == "unknown" else lease
    no_members: Any = {"external_etcd": {"members": [], "problem": None}} if request.etcd_hosts else {}
    replaced = replace(
        request,
        found={**request.found, **{host: cast(Node, taken_out(node)) for host, node in there.items()}},
        # etcd begins with a new member.
        cluster={**snapshot["cluster"], "lease": lease, "etcd_members": [], **no_members} if snapshot and snapshot["cluster"] else None,
        restoration=Restoration(
            snapshot=snapshot,
            problem=problem,
            replaced=there,
            serving=tuple(host for host, node in there.items() if node["api_ready"] and not node["restoring"]),
            restored=restored_from(snapshot, there) if snapshot and not is_told and _is_unfinished(snapshot, control_planes) else {},
            bump=revision_bump(snapshot, there, request.now) if snapshot else 0,
        ),
    )
    return endpoint.moved(replaced, as_found.found)


def _restore(situation: Situation) -> PlannedRestore | None:
    restored = situation.request.restoration
    if restored is None and situation.lease is None:
        return PlannedRestore(path="", host="", replaced=[], bump=0)
    if restored is None or restored.snapshot is None:
        return None
    return PlannedRestore(path=restored.snapshot["path"], host=restored.snapshot["host"], replaced=list(restored.replaced), bump=restored.bump)


def planned(situation: Situation) -> dict[str, Any]:
    request, course = situation.request, situation.course
    histories = rotations.related(request, request.restoration.snapshot if request.restoration else None, [course.ca_hash])
    staying = [host.host for host in situation.nodes if host.in_run and (host.state == "worker" or host.host == course.primary)]
    ids = {situation.hosts[host].name: own for host in staying if (own := provider_id(situation.hosts[host].inputs))}
    return {
        "restore": _restore(situation),
        "restore_staying": staying,
        "restore_known_cas": "".join(rotations.certificates(histories).values()),
        **({"restore_provider_ids": ids} if ids else {}),
    }


def questions(host: str, words: Mapping[str, str]) -> dict[str, Any]:
    """What the user wants a cluster to be restored from may be a file on this host."""
    holder, path = place(words.get("restore", ""))
    return {"snapshot": path if holder == host else None, "etcd_revision": True}


def prepare(request: Request, controller: ControllerFiles) -> Request:
    request = edited_containerd.left_alone(request)
    continues = is_restored(request.cluster) and not _begins_again(request)
    return (_continued if continues else restoring)(request, *_snapshot(request, controller))


def _snapshot(request: Request, controller: ControllerFiles) -> tuple[Snapshot | None, Problem | None]:
    """What the user wants to restore from, and what is wrong with it."""
    said = str(request.words.get("restore") or "")
    host, path = place(said)
    kind, example = ("an etcd host", request.etcd_hosts) if request.etcd_hosts else ("a control plane", request.groups.control_planes)
    write = f"give the path of an archive on the controller, or of a snapshot on {kind} in the form {next(iter(example), 'HOST')}:/path"
    if not said:
        return None, Problem("-e restore", "is not set", f"{write}; for an uploaded archive, give its URL, or use -e restore=newest")
    if not ETCD_TOPOLOGIES[read_inputs(request.variables).cluster.etcd_topology].ours:
        write = "give the snapshot to whoever operates that etcd; docs/operations/backup.md explains how to extract it from an archive"
        return None, Problem("cluster_etcd_topology", "is external, and this playbook cannot restore an external etcd", write)
    try:
        if host in request.etcd_hosts:
            control_planes = {name: request.found[name] for name in request.groups.control_planes if name in request.found and name in request.run}
            return from_etcd_host(host, request.found.get(host), control_planes), None
        if host and request.etcd_hosts:
            raise RefusedValue(f"{host} is not in the group etcd")
        if host:
            return from_host(host, request.found[host]["snapshot"] if host in request.groups.control_planes and host in request.found else None), None
        archive = local_archive(path, request, controller)
        write = "check -e restore_identity, or name an older archive" if archive.identity else write
        snapshot: Snapshot = {**from_archive(archive.path, controller.decrypt, archive.identity, controller.scratch), "url": archive.url}
    except Unavailable as error:
        return None, error.problem
    except RefusedValue as error:
        return None, Problem("-e restore", str(error), write)
    if any(values.get("cluster_encryption_keys") or values.get("cluster_encryption_kms_socket") for values in request.variables.values()):
        return snapshot, None  # check_encryption_keys looks for the keys, whatever file they were in
    files: list[Any] = next((values["cluster_files"] for values in request.variables.values() if isinstance(values.get("cluster_files"), list)), [])
    return snapshot, lacking_keys(snapshot, {file["path"]: _content(file, controller) for file in files if isinstance(file, dict) and "path" in file})


def _content(file: Mapping[str, Any], controller: ControllerFiles) -> str:
    """What one of cluster_files has in it; nothing where it cannot be read, which another check says."""
    try:
        return str(file["content"] if "content" in file else controller.read(os.path.expanduser(file["source"])))
    except (KeyError, TypeError):
        return ""
