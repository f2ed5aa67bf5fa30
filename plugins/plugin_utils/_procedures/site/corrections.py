# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `site` corrects in an existing cluster, as opposed to what it does for hosts that join."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned

# Of a host's changes, so many are printed.
SHOWN = 4
# One of the many files that the lookup _host_program puts beside a program.
PROGRAM_MODULE = re.compile(r"(/\S+)/ansible_collections/\S+\.py$")
# What several changes of one program's files and units come to, by a pattern of those.
PURPOSES = {
    r"quorum-etcd-snapshots|etcd[-_]snapshots|libexec/quorum-kubeadm$": "schedule snapshots of etcd",
    r"snapshot-uploads": "schedule uploads of archives",
    r"quorum-renewal|/renewal\b": "schedule the renewal of certificates",
    r"quorum-shutdown|/shutdown\b": "set up the orderly shutdown",
    r"quorum-metrics|/metrics\b": "expose metrics",
    r"api-health": "set up the health reporter",
    r"forwarder": "forward ports",
}
# The work that host_differences does not predict, with the variables in which its tasks register their results.
ON_HOSTS = {
    "restore root's kubeconfig, or clean up after an interrupted kubeadm init": ("kubeadm_init_result",),
    "set up the approver of kubelet certificates": ("__kubelet_certificates_account", "__kubelet_certificates_written"),
    "remove the approver of kubelet certificates": ("__kubelet_certificates_stopped", "__kubelet_certificates_deleted", "__kubelet_certificates_removed"),
    "upload an archive": ("__site_upload",),
}
POD_NETWORK = ("calico_result", "__site_calico_pings", "__manifests_applied")
FETCHED, REVOKED, SPREAD = "__kubeadm_init_fetched", "__site_revoked", "__site_spread"
DNS_AND_API, EVICTIONS = "__visit_dns_and_api", "__site_evictions"


class Correction(TypedDict):
    """Changes that some hosts have in common; without hosts, changes of the cluster as a whole."""

    hosts: list[str]
    changes: list[str]


def of_hosts(differences: Mapping[str, Sequence[str]]) -> list[Correction]:
    """The hosts that differ, grouped by their differences."""
    alike: dict[tuple[str, ...], list[str]] = {}
    for host, changes in differences.items():
        alike.setdefault(tuple(changes), []).append(host)
    return [Correction(hosts=hosts, changes=list(changes)) for changes, hosts in alike.items() if changes]


def of_releases(releases: Sequence[Mapping[str, Any]]) -> list[Correction]:
    """`releases` is what helm_releases has returned."""
    return [Correction(hosts=[], changes=[f"{one['action']} the Helm release {one['namespace']}/{one['name']}"]) for one in releases if one["reason"]]


def completed(predicted: Sequence[Correction], plan: Mapping[str, Any], has_changed: Callable[[str, str], bool]) -> list[Correction]:
    """All corrections of a run. `has_changed` says, for a host and a variable, whether the result that is registered there has a change."""
    if plan["initialise"] or plan["restore"]:
        return []
    members = [host for host, node in plan["nodes"].items() if node["control_plane"] and host not in plan["joining"]]
    changes = {host: list(one["changes"]) for one in predicted for host in one["hosts"]}
    for host in members:
        changes.setdefault(host, []).extend(change for change, names in ON_HOSTS.items() if any(has_changed(host, name) for name in names))
        changes[host] += ["install etcd's CA"] if host in plan["etcd"]["needing_authority"] else []
    of_cluster = {
        "apply the pod network's manifests": any(has_changed(plan["primary"], name) for name in POD_NETWORK),
        "update the kubeconfig on the controller": has_changed(plan["primary"], FETCHED),
        # With --limit, that task may have run for workers alone.
        "revoke the join credentials of an earlier run": plan["revoke"] and not plan["joining"] and any(has_changed(host, REVOKED) for host in plan["nodes"]),
        "set how pods reach DNS and the API": has_changed(plan["primary"], DNS_AND_API),
        "set which pods are evicted early from a lost node": not plan["joining"] and any(has_changed(host, EVICTIONS) for host in plan["nodes"]),
        "spread CoreDNS over two nodes": not plan["joining"] and any(has_changed(host, SPREAD) for host in plan["nodes"]),
    }
    further = [Correction(hosts=[], changes=[change]) for change, is_made in of_cluster.items() if is_made]
    return [*of_hosts(changes), *(one for one in predicted if not one["hosts"]), *further]


def _by_purpose(changes: Sequence[str]) -> list[str]:
    """A single file or unit is named as it is."""
    purposes = [next((purpose for pattern, purpose in PURPOSES.items() if re.search(pattern, change)), "") for change in changes]
    pairs = zip(purposes, changes, strict=True)
    return list(dict.fromkeys(purpose if purpose and (purposes.count(purpose) > 1 or "Python modules" in change) else change for purpose, change in pairs))


def rows(corrections: Sequence[Correction]) -> list[str]:
    """Corrections as they are printed."""
    alike: dict[str, list[str]] = {}
    for one in corrections:
        changes = _by_purpose(list(dict.fromkeys(PROGRAM_MODULE.sub(r"Python modules in \1", change) for change in one["changes"])))
        more = [f"and {len(changes) - SHOWN} more"] if len(changes) > SHOWN else []
        alike.setdefault("; ".join([*changes[:SHOWN], *more]), []).extend(one["hosts"] or ["the cluster"])
    return aligned((hosts, text) for text, hosts in alike.items())
