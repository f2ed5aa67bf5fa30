# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person reads at the end of a run: what was done, where the kubeconfig is, and how to go on."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, aligned, verb

PLAYBOOK = "quorum.kubeadm.verify"
SHOWN = 8


def protection_lines(plan: Mapping[str, Any], in_full: bool) -> list[str]:
    """What protects the cluster, if `in_full`, and what does not yet."""
    rows = {is_on: aligned(([one["name"]], one["text"]) for one in plan["protections"] if one["is_on"] is is_on) for is_on in (True, False)}
    heading = "One thing is left to do:" if len(rows[False]) == 1 else "These protections are off:"
    return [*(["It is protected by:", *rows[True]] if in_full and rows[True] else []), *([heading, *rows[False]] if rows[False] else [])]


def summary(
    plan: Mapping[str, Any], check_mode: bool, verify: str, is_as_described: bool = True, corrected: Sequence[str] = (), joined: Sequence[str] = ()
) -> list[str]:
    """The lines for a run that has come to its end, so that what was planned is done; one alone where no host had anything to do.

    plan: what `_plan:make` returned. verify: the command that verifies the cluster. is_as_described: whether no other procedure has anything to apply.
    corrected: the rows that say what the run has corrected. joined: the hosts that an earlier step of `apply` has joined.
    """
    inputs = plan["inputs"]
    cluster = f"cluster {inputs['name']} (Kubernetes {inputs['kubernetes_version']})"
    corrections = [f"{'Would correct' if check_mode else 'Corrected'}:", *corrected] if corrected else []
    if check_mode:
        return ["Checked: nothing was changed. The same command without --check does what the plan says, and makes the changes shown above.", *corrections]
    if plan["closing"]:
        return list(plan["closing"])
    members = [member["host"] for member in plan.get("etcd", {}).get("joining", [])]
    if not plan["initialise"] and not plan["joining"] and not plan["registering"] and not members:
        matches = f"{'now ' if corrected else ''}matches the inventory"
        who = f"{abridged(joined, SHOWN)} {verb(joined, 'has', 'have')} joined" if joined else "no host had to join"
        grown = f", and {who} it" if joined else ""
        return [f"Done: the {cluster} {matches}{grown}." if is_as_described else f"Done: {who} the {cluster}.", *corrections]
    control_planes, workers = plan["joining_control_planes"], plan["joining_workers"]
    serving = [host for host, node in plan["nodes"].items() if node["control_plane"]]
    rows = [
        (members, "joined etcd"),
        ([plan["primary"]] if plan["initialise"] else [], "restored the snapshot" if plan["restore"] else "initialised the cluster"),
        (control_planes, "joined as a control plane" if len(control_planes) == 1 else "joined as control planes"),
        (workers, "joined as a worker" if len(workers) == 1 else "joined as workers"),
        (plan["registering"], "connected to the restored cluster" if plan["restore"] else "registered again"),
    ]
    # A control plane that others have built need not have root's copy.
    new = [*([plan["primary"]] if plan["initialise"] else []), *control_planes]
    place = f"/root/.kube/config on {', '.join(new)}" if new else f"/etc/kubernetes/admin.conf on {', '.join(serving)}"
    fetched = inputs["fetch_kubeconfig_to"]
    if os.path.isabs(fetched) and "/../" in fetched:
        fetched = os.path.realpath(fetched)
    kubeconfig = fetched or f"{place}; set cluster_fetch_kubeconfig_to for a copy here"
    done = "is built" if plan["initialise"] else "has grown" if plan["joining"] else "is complete again"
    # A restore is done only after its last check.
    heading = f"The {cluster} runs again" if plan["restore"] else f"Done: the {cluster} {done}"
    waiting = "; its nodes are NotReady until you bring up a pod network" if plan["initialise"] else "; new nodes are Ready once your pod network runs there"
    ready = waiting if inputs["pod_network"] == "none" else ", and every node of this run is Ready"
    return [
        f"{heading}{ready}.",
        *aligned([*rows, (["kubeconfig"], kubeconfig), (["to verify it"], verify)]),
        *corrections,
    ]
