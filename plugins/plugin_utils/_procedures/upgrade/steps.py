# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The versions that an upgrade passes, and what each node does for the next one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.etcd_step import raised
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import (
    NodeVersions,
    Upgrade,
    Visit,
    control_plane_version,
    differs,
    etcd_release,
    minor,
    older,
)

# By the target's minor: a minor of etcd, and the oldest release of it that may be there.
OLDEST_ETCD = {number: row.oldest_etcd for number, row in MINORS.items() if row.oldest_etcd}
KUBEADM_ETCD = {number: row.etcd for number, row in MINORS.items()}


def path_problems(there: str, wanted: str, listed: Sequence[str], found: Sequence[str] = (), otherwise: str = "") -> list[Problem]:
    """What is wrong with the way from the control plane's version to the one that is wanted, by way of those that are listed.

    found: the path that was computed, where none is listed. otherwise: advice that completes that one.
    """
    subject = "cluster_upgrade_path" if listed else "cluster_kubernetes_version"
    if older(wanted, there) and minor(wanted) == minor(there):
        write = f"write {there} or a later version, or run `ansible-playbook quorum.kubeadm.rollback`"
        return [Problem("cluster_kubernetes_version", f"is {wanted}, but the cluster has {there}, and an upgrade has no way back to an older version", write)]
    if older(wanted, there):
        return [
            Problem(
                "cluster_kubernetes_version",
                f"is {wanted}, but the cluster has {there}, and Kubernetes has no way back to an older version",
                f"write {there} or a later version",
            )
        ]
    if listed and listed[-1] != wanted:
        return [Problem(subject, f"ends in {listed[-1]}, and cluster_kubernetes_version is {wanted}", "write a list that ends in that version")]
    for before, after in zip(listed, listed[1:]):
        if not older(before, after):
            return [Problem(subject, f"{after} follows {before}", "write the versions from the oldest to the newest")]
    steps = path(there, wanted, listed or found)
    for before, after in zip([there, *steps], steps):
        if minor(after) > minor(before) + 1:
            return [
                Problem(
                    subject,
                    f"from {before} to {after} a minor version would be skipped, which neither API servers nor kubeadm allow",
                    f"write cluster_upgrade_path: [{', '.join(_complete(there, steps))}], each N the newest patch release{otherwise and f'; {otherwise}'}",
                )
            ]
    return []


def path(there: str, wanted: str, listed: Sequence[str]) -> list[str]:
    """The versions from the control plane's on, the one that is wanted last; the control plane's own is the first where nothing lower is listed."""
    return [version for version in (listed or [wanted]) if not older(version, there)]


def _complete(there: str, steps: Sequence[str]) -> list[str]:
    """The versions of a path, and a placeholder for each minor that it leaves out."""
    full: list[str] = []
    last = minor(there)
    for step in steps:
        full += [*(f"1.{number}.N" for number in range(last + 1, minor(step))), step]
        last = minor(step)
    return full


def next_upgrade(
    nodes: Sequence[NodeVersions],
    configured: str,
    wanted: str,
    listed: Sequence[str],
    etcd_tag: str | None = None,
    kubeadm: Mapping[str, str | None] | None = None,
) -> Upgrade:
    """What is to be done next: the first version of the path that not every node has.

    nodes: in the order in which they are visited. etcd_tag: the tag of etcd's image in the user's ClusterConfiguration. kubeadm: its version by host.
    """
    there = control_plane_version(nodes, configured)
    # The version that the control plane has comes first even where the list has it no longer: nodes that are behind it are brought on before anything else.
    versions = list(dict.fromkeys([there, *path(there, wanted, listed)]))
    version = next((one for one in versions if any(node.behind(one) for node in nodes)), versions[-1])
    behind = [node for node in nodes if node.behind(version)]
    # Until one control plane is done, `upgrade apply` may not have ended: it is repeated, and comes to nothing where it has.
    applied = any(node.control_plane and not node.behind(version) for node in nodes)
    first = next((node for node in behind if node.control_plane), None)
    begun = any((release((node.api_server() or "").partition("-")[0]) or ()) >= (release(version) or ()) for node in nodes)
    visits = {node.host: Visit(mode="apply" if node is first and not applied else "node", drain=_drained(node, version)) for node in behind}
    # A package upgrade may have put programs ahead. Before the last version, they may only be early.
    for node in nodes if version == wanted else ():
        if any(differs(program, version) for program in (node.kubelet, node.running, (kubeadm or {}).get(node.host))):
            visits.setdefault(node.host, Visit(mode="none", drain=_drained(node, version)))
    return Upgrade(
        there=there,
        version=version,
        further=versions[versions.index(version) + 1 :],
        own_etcd=not etcd_tag,
        snapshot=f"{'during' if begun else 'before'}-{version}",
        nodes={node.host: visits[node.host] for node in nodes if node.host in visits},
        etcd=None,
    )


def _drained(node: NodeVersions, version: str) -> bool:
    """A kubelet of another minor may start containers anew, and is supported on an empty node alone; one of another patch release leaves them."""
    kubelets = [kubelet for kubelet in (node.kubelet, node.running) if kubelet]
    return any(minor(kubelet) != minor(version) for kubelet in kubelets)


def etcd_problems(members: Mapping[str, str], versions: Sequence[str], automatic: bool = False) -> list[Problem]:
    """The members of etcd, by host with their versions, that stand in the way of one of these versions of Kubernetes, which follow each other.

    automatic: whether the upgrade raises those members itself that it can.
    """
    for version in versions:
        passing = raised(members, version) if automatic else []
        floors = OLDEST_ETCD.get(minor(version), {})
        needed: dict[tuple[int, ...], dict[str, str]] = {}
        for host, text in members.items():
            there = etcd_release(text)
            floor = floors.get(there[:2]) if there else None
            if there and floor and there < floor and host not in passing:
                needed.setdefault(floor, {})[host] = text.partition("-")[0]
        if needed:
            return [_too_old(hosts, version, ".".join(map(str, floor)), not automatic and bool(raised(hosts, version))) for floor, hosts in needed.items()]
        # What kubeadm brings on the way, where that is newer.
        brought = KUBEADM_ETCD.get(minor(version), "")
        members = {host: brought if (etcd_release(text) or ()) < (etcd_release(brought) or ()) else text for host, text in members.items()}
    return []


def _too_old(hosts: Mapping[str, str], version: str, floor: str, by_tag: bool) -> Problem:
    """by_tag: whether only a tag in the inventory may keep the upgrade from raising them."""
    instead = "delete etcd.local.imageTag from cluster_kubeadm_config, and the upgrade raises etcd itself; or " if by_tag else ""
    # Not every release of etcd is published as an image for kubeadm.
    published = (row.etcd_before for row in MINORS.values() if row.etcd_before.split(".")[:2] == floor.split(".")[:2])
    tag = next(published, f"{floor}-0")
    return Problem(
        ", ".join(hosts),
        f"etcd {', '.join(dict.fromkeys(hosts.values()))} is too old for Kubernetes {version}, whose etcd requires every member to be {floor} or later",
        f"{instead}raise etcd first: write cluster_kubeadm_config: {{etcd: {{local: {{imageTag: {tag}}}}}}}, or a later tag, keep the old "
        "cluster_kubernetes_version, run `ansible-playbook quorum.kubeadm.reconfigure`, and take the tag out again when you raise the version",
    )
