# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps nodes from leaving their cluster: one small check each."""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, shortened, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import lineage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_hosts import endpoint_hosts, floating_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.identity.copies import Records
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.identity.services import foreign_service
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import known_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, may_serve, name_in_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node import removal


def check_removed_names(situation: Situation) -> Iterator[Problem]:
    request, living = situation.request, situation.request.cluster
    known = {name for host in [*situation.hosts.values(), *situation.leaving] for name in (host.host, host.name)}
    known |= {node["name"] for node in living["nodes"]} if living else set()
    if not request.removed:
        yield Problem("-e remove", "does not say which node", "write its name, as in -e remove=w3, or several with commas between them")
    # What an earlier run has done to its end before it was killed, nobody knows any more.
    done = [step.rpartition(" ")[2] for step in situation.lease["steps"]] if situation.lease else []
    for name in request.removed:
        if name not in {*known, *done}:
            nearest = difflib.get_close_matches(name, known, n=3, cutoff=0.5)
            yield Problem(
                f"-e remove={name}", "neither the inventory nor the cluster has a node of this name", f"did you mean {listed(nearest or sorted(known))}?"
            )


def check_removed_hosts(situation: Situation) -> Iterator[Problem]:
    in_inventory = set(situation.request.variables)
    left_out = [host.host for host in situation.leaving if host.host in in_inventory and not host.in_run]
    if left_out:
        are, them = verb(left_out, "is", "are"), verb(left_out, "it", "them")
        yield Problem(listed(left_out), f"{are} to leave the cluster, but this run excludes {them}", f"add {them} to --limit, or run without")
    dead = [host.host for host in situation.leaving if host.found is None]
    if dead and not any(host.in_run and host.found for host in situation.nodes):
        yield Problem(
            listed(dead),
            f"{verb(dead, 'does', 'do')} not answer, and this run excludes all who could tell whether {verb(dead, 'it is', 'they are')} dead",
            "run without --limit",
        )


def _other_cluster(host: Host, situation: Situation) -> Iterator[Problem]:
    related = lineage(situation.course.ca_hash, situation.request.found.values())
    if situation.course.initialise:
        return
    if host.state not in (None, "clean") and host.ca_hash not in (None, *related):
        yield Problem(
            host.host,
            f"belongs to another cluster ({shortened(host.ca_hash)}, not {shortened(situation.course.ca_hash)})",
            "remove it by the inventory of that cluster",
        )
    elif what := foreign_service(host, situation.control_planes, related):
        write = f"correct ansible_host; if that cluster is gone, run `ansible-playbook quorum.kubeadm.reset --limit {host.host}`"
        yield Problem(host.host, f"has the {what} of another cluster", write)


def _other_machine(host: Host, situation: Situation, records: Records) -> Iterator[Problem]:
    """The steps work on a machine, a Node and an etcd member, which must all be the one that is named."""
    if host.found is None:
        return
    removed, where = situation.request.removed, listed(records.addresses(host.name))
    if host.host != host.name and host.host in removed and host.host in records:
        yield Problem(host.host, f"is the machine of {host.name}, and the cluster has another node named {host.host}", f"correct ansible_host of {host.host}")
    elif records.may_run_elsewhere(host.name, host.found):
        wrong = f"is at {host.address}, and {host.name} of the cluster runs at {where}"
        if not name_in_files(host.found) or records.runs_elsewhere(host.name, host.found):
            write = f"to remove {host.name}, write that address into ansible_host, or switch that machine off and wait a minute"
            yield Problem(host.host, f"{wrong} on another machine", f"{write}; to reset this one, give it another name in the inventory")
        elif host.name not in removed:
            write = f"if only its address has changed, run `{remove_command([host.name])}`; if it is a copy, add {host.name} to the inventory"
            yield Problem(host.host, wrong, write)


def check_identities(situation: Situation) -> Iterator[Problem]:
    records = Records(situation.request)
    for host in situation.leaving:
        yield from list(_other_cluster(host, situation)) or _other_machine(host, situation, records)


def check_last_control_plane(situation: Situation) -> Iterator[Problem]:
    """Also where the inventory has others that do not belong to the cluster yet."""
    leaving = [host.host for host in situation.leaving if host.control_plane]
    staying = [host for host in situation.control_planes if host.host not in leaving and may_serve(host)]
    if leaving and not staying and not situation.course.initialise:
        yield Problem(
            listed(leaving),
            f"{'is the last control plane' if len(leaving) == 1 else 'are the last control planes'}, and the cluster needs one",
            "add another one first, by `ansible-playbook quorum.kubeadm.site`; "
            "the whole cluster is taken off its machines by `ansible-playbook quorum.kubeadm.reset`",
        )


def check_last_etcd_host(situation: Situation) -> Iterator[Problem]:
    leaving = [host.host for host in situation.leaving if host.etcd_only]
    if leaving and not dedicated.running(situation):
        yield Problem(listed(leaving), "would leave etcd without a member", "first add another with `ansible-playbook quorum.kubeadm.site`")


def check_quorum(situation: Situation) -> Iterator[Problem]:
    for rest in removal.rests(known_members(situation), removal.in_order(situation)):
        if rest.voters and not rest.has_quorum:
            yield Problem(
                listed(rest.without),
                f"without {'it' if len(rest.without) == 1 else 'them'}, etcd would have {rest.voters - len(rest.sick)} healthy of {rest.voters} voters and lose"
                f" its quorum, since {listed(rest.sick)} {'does' if len(rest.sick) == 1 else 'do'} not answer",
                f"{RUN_REPAIR} for {listed(rest.sick)}, or take it out first: `{remove_command(rest.sick)}`",
            )
            return


def check_endpoint_without(situation: Situation) -> Iterator[Problem]:
    """Whether the others go on serving the endpoint, and all of them learn that somebody has left."""
    if situation.inventory.proxies and not situation.request.groups.proxies:
        yield Problem(listed(situation.inventory.proxies), "would leave the group proxies empty", "add another proxy first")
    left_out = [proxy for proxy, answers in situation.proxies_left_out.items() if answers]
    if left_out and removal.changes_endpoint(situation):
        has, them = verb(left_out, "has", "have"), verb(left_out, "it", "them")
        yield Problem(listed(left_out), f"{has} to be updated when a node leaves, but this run excludes {them}", f"add {them} to --limit, or run without")


def check_endpoint_host(situation: Situation) -> Iterator[Problem]:
    for hosts in endpoint_hosts(situation):
        if hosts <= {host.host for host in situation.leaving}:
            # change_endpoint needs the old endpoint, and every node.
            is_dead = not any(host.found for host in situation.leaving if host.host in hosts)
            first = "first start the machine again, or let that name or address lead to another control plane; then" if is_dead else "first"
            yield Problem(
                listed(sorted(hosts)),
                f"the endpoint {situation.endpoint_host_port} leads only there, so the other nodes and all clients would lose the API",
                f"{first} describe another endpoint, and run `ansible-playbook quorum.kubeadm.change_endpoint`",
            )


def check_floating_hosts(situation: Situation) -> Iterator[Problem]:
    hosts = floating_hosts(situation)
    if hosts and all(host in situation.leaving for host in hosts):
        programs = {one["manifest"] or "the service keepalived" for host in hosts if host.found for one in host.found.get("address_movers", [])}
        yield Problem(
            listed(host.host for host in hosts),
            f"no other host can serve the endpoint {situation.endpoint_host_port}, so the other nodes and all clients would lose the API",
            f"first set up {listed(sorted(programs))} on a control plane that stays, with its proxy if it has one",
        )


def needs_stacked_etcd(situation: Situation, _visited: Sequence[Host]) -> str:
    return "remove_node removes a control plane's etcd member" if any(host.control_plane for host in situation.leaving) else ""
