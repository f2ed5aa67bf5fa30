# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a procedure from beginning that works on one node after the other: one small check each."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates import AUTHORITIES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import (
    ETCD_DEFRAGMENT,
    NO,
    NUMBER_WORDS,
    PROCEDURES,
    REMOVE_NODE,
    RENEW_CERTIFICATES,
    SWITCHED_WORDS,
    TAKEOVER,
    YES,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.removal import remove_command


def _only_forgets(situation: Situation) -> bool:
    """Whether all who leave are machines that are gone: to forget them takes nothing away from anybody, and no other procedure comes to its end before."""
    return bool(situation.leaving) and not any(host.found for host in situation.leaving)


def check_lease(situation: Situation) -> Iterator[Problem]:
    """Whether another procedure is at work, or was cut short: the latter matters to those alone that leave nodes half done themselves."""
    lease, procedure = situation.lease, situation.request.procedure
    if lease is None:
        return
    what, by = f"{lease['procedure']} is at work", f"begun at {lease['since']} by {lease['run']}"
    dead = f"if that run is dead, add -e {TAKEOVER}=yes"
    if situation.request.lease_verdict == "alive":
        yield Problem("this cluster", f"{what}, {by}", "wait until it has ended")
    elif situation.said(TAKEOVER) or TAKEOVER not in procedure.words:
        return
    elif situation.request.lease_verdict == "unknown" and lease["run"]:
        yield Problem("this cluster", f"{what}, {by}, and from here it cannot be seen whether that run lives", f"wait until it has ended; {dead}")
    elif lease["procedure"] != procedure.name and not _only_forgets(situation):
        ended = lease["failed"] or f"its run, {by}, is dead"
        known = PROCEDURES.get(lease["procedure"])
        command = f"run `ansible-playbook {known.playbook}` to its end first, with the same options as then" if known else "end it first"
        yield Problem("this cluster", f"{lease['procedure']} did not come to its end ({ended})", f"{command}, or add -e {TAKEOVER}=yes to leave it as it is")


def warn_of_nodes_left(situation: Situation) -> Iterator[str]:
    """Nodes that an earlier run has left out of service, and that this one does not put back."""
    living, lease = situation.request.cluster, situation.lease
    if living is None or (lease and lease["run"] and situation.request.lease_verdict != "dead"):
        return  # they may be worked on
    put_back = [situation.hosts[host].name for host in situation.left_in_maintenance] if situation.request.procedure.walks else []
    gone = [*put_back, *(host.name for host in situation.leaving)]
    left = [node["name"] for node in living["nodes"] if MAINTENANCE in node["annotations"] and node["name"] not in gone]
    # Whoever works on one node after the other puts them back first; this one changes nothing else on a worker.
    procedure = PROCEDURES.get(lease["procedure"], ETCD_DEFRAGMENT) if lease else ETCD_DEFRAGMENT
    same = " with the same -e remove= as then" if procedure is REMOVE_NODE else ""
    if left:
        yield f"{listed(left)}: an earlier run has left it out of service. `ansible-playbook {procedure.playbook}`{same}, without --limit, puts it back."


def check_words(situation: Situation) -> Iterator[Problem]:
    for name, value in situation.request.words.items():
        if name in SWITCHED_WORDS and value not in YES and value not in NO:
            yield Problem(f"-e {name}", f"is {value!r}", "write yes or no")
        if name in NUMBER_WORDS and not re.fullmatch(r"\d+", str(value)):
            yield Problem(f"-e {name}", f"is {value!r}", "write a whole number")
        elif name.endswith("_timeout") and not int(value):
            yield Problem(f"-e {name}", "is 0, and nothing is done within no time", "write seconds, or leave it out")


def check_nodes_serve(situation: Situation) -> Iterator[Problem]:
    """Nodes that are not Ready, unless this run puts them back into service or excludes them; left_behind.py judges whether it can do without those."""
    living, now = situation.request.cluster, situation.request.now
    leaving = [host.name for host in situation.leaving]
    # Who does not answer is not put back.
    put_back = [host.name for host in map(situation.hosts.__getitem__, situation.left_in_maintenance) if host.found]
    if _only_forgets(situation):
        return
    in_run = {host.name: host for host in situation.nodes if host.in_run}
    described = {host.name for host in situation.nodes}
    silent = [
        node["name"]
        for node in (living["nodes"] if living else [])
        if not node["ready"] and node["name"] not in (*put_back, *leaving)
        # A worker that the inventory lacks is in no run, and --limit cannot exclude it.
        if node["name"] in in_run or (node["control_plane"] and node["name"] not in described)
    ]
    expired = {host.name: host.expired(now) for host in situation.nodes if host.name in silent and host.expired(now)}
    others = [name for name in silent if name not in expired]
    workers = [in_run[name].host for name in others if name in in_run and not in_run[name].control_plane]
    if others:
        without = f"; to go on without {listed(workers)}, use {limit_without(situation, workers)}" if workers else ""
        yield Problem(
            listed(others),
            "is not Ready" if len(others) == 1 else "are not Ready",
            f"see `journalctl -u kubelet` there; if the machine is gone, run `{remove_command([*leaving, *others])}`{without}",
        )
    for name, certificates in expired.items() if situation.request.procedure is not RENEW_CERTIFICATES else ():
        yield Problem(name, f"is not Ready, since {listed(certificates)} has expired", f"run `ansible-playbook {RENEW_CERTIFICATES.playbook}`")


def check_authorities(situation: Situation) -> Iterator[Problem]:
    """CAs that have expired: whatever they sign is worth nothing."""
    for host in situation.control_planes:
        expired = [name for name in host.expired(situation.request.now) if name in AUTHORITIES] if host.state == "control_plane" else []
        if expired:
            yield Problem(host.host, f"{listed(expired)} has expired", "no procedure makes a CA anew yet: build a new cluster")
