# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `remove_node` prints before it begins, and at its end."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import HANDED_OVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.volume_checks import only_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import tolerated_failures
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import known_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.removal import in_order, rests

CLEAN_LATER = "To clean it later, put it into the inventory, and run this again"


def note(host: Host) -> str:
    """What sets a node that leaves apart."""
    if host.found is None:
        return "is dead"
    if host.etcd_only:
        return ""
    if not host.node:
        return "is only a proxy"
    return {"clean": "nothing of the cluster is on it any more", "half_joined": "is partly joined"}.get(host.state or "", "")


def notes(situation: Situation) -> dict[str, str]:
    of_copies = {host: f"is a copy of {name}, which is left alone" for host, name in situation.copies.items()}
    return {host.host: text for host in situation.leaving if (text := of_copies.get(host.host) or note(host))}


def summary(situation: Situation) -> list[str]:
    """What becomes of the machines' files and of etcd, as it is said before anything changes."""
    after = list(rests(known_members(situation), in_order(situation)))[-1:]
    tolerated = {rest.voters: tolerated_failures(rest.voters) for rest in after}
    living = _listed(host for host in in_order(situation) if host.found)
    moved = f"Plan: snapshots, the audit log, backups of files and logins move from {living} to {situation.course.primary}; logs of pods are deleted."
    return [moved] * bool(living) + [
        f"Plan: without {', '.join(rest.without)}, etcd has {rest.voters - len(rest.sick)} healthy of {rest.voters} voters, and tolerates "
        f"{tolerated[rest.voters] or 'no'} failure{'s' if tolerated[rest.voters] > 1 else ''}."
        for rest in after
    ]


def kept_software(situation: Situation) -> list[str]:
    """What stays of it on machines that are cleaned."""
    return [] if situation.said("remove_packages") else ["containerd with its images", "the programs of Kubernetes"]


def closing(situation: Situation) -> list[str]:
    """What is said at the end of a run that took nodes out of their cluster."""
    inputs, leaving = situation.inputs, in_order(situation)
    kept = ", ".join(kept_software(situation))
    if not leaving:
        # The run that was killed has said nothing, and nobody knows any more what the node was.
        names = ", ".join(situation.request.removed)
        rows = [
            (["delete from the load balancer"] if situation.endpoint_type.balanced else [], f"{names}, if it was a control plane"),
            (["keep switched off"], f"{names}, if it was dead. {CLEAN_LATER}"),
        ]
        return [f"Done: {names} had left the cluster {inputs.name} already.", *aligned(rows)]
    described = [host for host in leaving if host.host in situation.request.variables]
    them = "it" if len(described) == 1 else "them"
    dead = [host for host in leaving if host.found is None]
    cleaned = [host for host in leaving if host.found and (host.node or host.etcd_only)]
    backends = [f"{url_host(str(host.address))}:{ports.API_SERVER}" for host in leaving if host.control_plane and situation.endpoint_type.balanced]
    # Their next run closes them.
    open_to = [host.host for host in situation.hosts.values() if not host.in_run and inputs.firewall != "none"]
    members = [host for host in leaving if host.etcd_only]
    volumes = list(only_on(situation, leaving).values())
    staying = {host: found for host, found in situation.request.found.items() if host in situation.hosts}
    rotating = rotation.current(staying)
    said = [
        ("delete from the inventory", described, f"{_listed(described)}, or the next `ansible-playbook quorum.kubeadm.apply` lets {them} join again"),
        ("the rotation is open", rotating, f"{rotation.describe(rotating, staying)[1]}; no machine can join before that" if rotating else ""),
        ("update the API servers", members, "with `ansible-playbook quorum.kubeadm.reconfigure`, unless a new member gets the same address"),
        ("delete from the load balancer", backends, ", ".join(backends)),
        ("close the firewalls", open_to, f"of {', '.join(open_to)}, which this run excluded, by `ansible-playbook quorum.kubeadm.site`"),
        ("update proxies and firewalls", situation.with_old_endpoint, "by `ansible-playbook quorum.kubeadm.change_endpoint`, and then `site`"),
        (f"kept on {_listed(cleaned)}", cleaned and kept, kept),
        ("moved, if there were any", cleaned, f"snapshots, the audit log and backups, to /{HANDED_OVER} on {situation.course.primary}"),
        ("local volumes", volumes, f"{', '.join(volumes)}: the files stay on the machine, and the pods are Pending until you delete the claims"),
        ("keep switched off", dead, f"{_listed(dead)}, which was not cleaned. {CLEAN_LATER}"),
    ]
    return [f"Done: {_listed(leaving)} left the cluster {inputs.name}.", *aligned(([label], text) for label, concerned, text in said if concerned)]


def _listed(hosts: Iterable[Host]) -> str:
    return ", ".join(host.host for host in hosts)
