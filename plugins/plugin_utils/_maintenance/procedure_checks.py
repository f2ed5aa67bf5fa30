# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a procedure from beginning that works on one node after the other: one small check each."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import duration_advice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import NO, YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _only_forgets(situation: Situation) -> bool:
    """Whether all who leave are machines that are gone: to forget them takes nothing away from anybody, and no other procedure comes to its end before."""
    replaced = [host for host in situation.leaving if (host.node or host.etcd_only) and host.state == "clean" and not host.in_service]
    return bool(situation.leaving) and not any(host.found for host in situation.leaving if host not in replaced)


def check_words(situation: Situation) -> Iterator[Problem]:
    procedure = situation.request.procedure
    for name, value in situation.request.words.items():
        if procedure.is_switch(name) and value not in YES and value not in NO:
            yield Problem(f"-e {name}", f"is {value!r}", "write yes or no")
        if name in procedure.numbers and not re.fullmatch(r"\d+", str(value)):
            in_seconds = duration_advice(value, "seconds") or "write a whole number of seconds"
            yield Problem(f"-e {name}", f"is {value!r}", in_seconds if name.endswith("_timeout") else "write a whole number")
        elif name.endswith("_timeout") and not int(value):
            yield Problem(f"-e {name}", "must be greater than 0", "write seconds, or leave it out")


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
        # No node may miss a change of the endpoint.
        may_skip = workers and "new endpoint" not in situation.request.procedure.aspects
        without = f"; to continue without {listed(workers)}, use {limit_without(situation, workers)}" if may_skip else ""
        yield Problem(
            listed(others),
            "is not Ready" if len(others) == 1 else "are not Ready",
            f"{RUN_REPAIR}; if the machine is gone, run `{remove_command([*leaving, *others])}`{without}",
        )
    for name, certificates in expired.items() if "new certificates" not in situation.request.procedure.aspects else ():
        yield Problem(
            name,
            f"is not Ready, since {listed(certificates)} {verb(certificates, 'has', 'have')} expired",
            "run `ansible-playbook quorum.kubeadm.renew_certificates`",
        )
