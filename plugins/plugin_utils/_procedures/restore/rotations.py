# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore across a rotation: which hosts belong to the snapshot's cluster although their CAs differ, and what comes back."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import KeyHistory
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request


def related(request: Request, snapshot: Snapshot | None, hashes: Iterable[str | None], authority: str = "cluster") -> list[KeyHistory]:
    """The histories of the cluster that has or had one of these CAs. A retired CA that two have in common is no link: it may be a company's CA for etcd."""
    others = [one for node in request.found.values() for one in node.get("key_histories", [])]
    others = [one for one in (*others, *([snapshot["history"]] if snapshot and "history" in snapshot else [])) if authority in one["signing"]]
    found: list[KeyHistory] = []
    signing = set(hashes)
    known = set(signing)
    while linked := [one for one in others if one["signing"][authority] in known or not signing.isdisjoint(one["certificates"])]:
        found += linked
        others = [one for one in others if one not in linked]
        signing.update(one["signing"][authority] for one in linked)
        known.update(certificates(linked))
    return found


def certificates(histories: Iterable[KeyHistory]) -> dict[str, str]:
    return {pin: certificate for one in histories for pin, certificate in one["certificates"].items()}


def as_restored(request: Request, snapshot: Snapshot | None) -> Request:
    """Look at the cluster's hosts as they will be: with the restored CAs, and without a rotation. Without a snapshot, an earlier run has restored them."""
    serving = (node["ca_hash"] for node in request.found.values() if node["api_ready"])
    ca_hash, etcd_hash = (snapshot["ca_hash"], snapshot.get("etcd_ca_hash")) if snapshot else (next(serving, None), None)
    ours, of_etcd = certificates(related(request, snapshot, [ca_hash])), certificates(related(request, snapshot, [etcd_hash], "etcd"))

    def changed(node: Node) -> Any:
        seen: dict[str, Any] = {**node, "ca_hash": ca_hash if node["ca_hash"] in ours else node["ca_hash"]}
        if "etcd" in node and node["etcd"]["ca_hash"] in of_etcd:
            seen["etcd"] = {**node["etcd"], "ca_hash": etcd_hash}
        if "authorities" in seen:
            seen["authorities"] = {**seen["authorities"], "rotation": None, **({"chain": snapshot["chain"]} if snapshot and "chain" in snapshot else {})}
        return seen

    return replace(request, found={host: changed(node) for host, node in request.found.items()})


def expired(request: Request, snapshot: Snapshot) -> Iterator[Problem]:
    history = snapshot.get("history", KeyHistory(signing={}, certificates={}))
    ends = {name: validity(history["certificates"][pin]).not_after for name, pin in history["signing"].items() if pin in history["certificates"]}
    if over := [f"{AUTHORITIES[name].title} expired on {end:%Y-%m-%d}" for name, end in ends.items() if end <= request.now]:
        write = "name a newer archive, or restore only its data, with the keys of a control plane: see docs/operations/restore.md#after-a-rotation"
        yield Problem("-e restore", f"in this archive, {listed(over)}", write)


def warnings(request: Request, snapshot: Snapshot) -> Iterator[str]:
    if "history" not in snapshot:
        return
    ours = related(request, snapshot, [snapshot["ca_hash"]]) + related(request, snapshot, [snapshot.get("etcd_ca_hash")], "etcd")
    back = []
    for name, pin in snapshot["history"]["signing"].items():
        for node in request.found.values():
            own = [one for one in node.get("key_histories", []) if one in ours]
            latest = next((one["signing"][name] for one in own if name in one["signing"]), None)
            # A worker has only the cluster's CA, but may list the others as retired.
            if latest != pin and (latest or pin in certificates(own)):
                back.append(name)
                break
    if back:
        pods = " Pods with a service account token restart on all workers at once." if {"cluster", "service_account"} & set(back) else ""
        yield (
            f"Restoring this archive undoes the rotation of {listed(AUTHORITIES[name].title for name in back)}. The old credentials become valid again, "
            f"including any that have leaked, and the current ones stop working.{pods} "
            f"Afterwards, rotate again: `ansible-playbook quorum.kubeadm.rotate_ca -e rotate={','.join(back)}`."
        )
