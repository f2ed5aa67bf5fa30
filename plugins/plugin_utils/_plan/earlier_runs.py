# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What another run is doing to the cluster, or has left undone."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import as_option, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.suspension import resume_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import REMOVE, TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES


def options_of(request: Request, limit: str) -> str:
    """What the command that continues this run needs. It is stored in the Lease, so it has no value that may be secret, such as a command."""
    procedure, version = request.procedure, f"{PREFIX}kubernetes_version"
    shown = {word: value for word, value in request.words.items() if procedure.is_switch(word) or word in (*procedure.numbers, REMOVE)}
    shown[version] = request.variables[request.hosts[0]].get(version)
    names = sorted(name for name in request.said if name != TAKEOVER and (name in procedure.words or name.startswith(PREFIX)))
    return " ".join([*([f"--limit {shlex.quote(limit)}"] if limit else []), *(as_option(name, shown.get(name, "...")) for name in names)])


def warn_of_nodes_left(situation: Situation) -> Iterator[str]:
    """Nodes that an earlier run has left out of service, and that this one does not put back."""
    living, lease = situation.request.cluster, situation.lease
    for host in situation.suspended:
        if not (host.in_run and situation.request.procedure.walks):
            yield f"{host.host} is suspended. `{resume_command(host.host)}` returns it to service."
    if living is None or (lease and lease["run"] and situation.request.lease_verdict != "dead"):
        return  # they may be worked on
    put_back = [situation.hosts[host].name for host in situation.left_in_maintenance] if situation.request.procedure.walks else []
    gone = [*put_back, *(host.name for host in (*situation.leaving, *situation.suspended))]
    left = [node["name"] for node in living["nodes"] if MAINTENANCE in node["annotations"] and node["name"] not in gone]
    # Whoever works on one node after the other puts them back first; this one changes nothing else on a worker.
    procedure = PROCEDURES.get(lease["procedure"]) if lease else None
    playbook = procedure.playbook if procedure else "quorum.kubeadm.etcd_defragment"
    same = f" with the same -e {REMOVE}= as then" if procedure and REMOVE in procedure.words else ""
    if left:
        yield f"{listed(left)}: an earlier run has left it out of service. `ansible-playbook {playbook}`{same}, without --limit, puts it back."
