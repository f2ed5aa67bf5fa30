# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts are the cluster's nodes, which nodes are still to be reached, and whether the cluster can be understood at all."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Node
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import UNKNOWN, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address, release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import NEWEST, OLDEST
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import OTHER_KUBERNETES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts, RefusedAdoption

NAME_ONE = "name a control plane of a kubeadm cluster after -i"


def _why_silent(host: str, facts: Facts) -> Problem:
    """Without the advice to use --limit, which `adopt` does not take."""
    reason = explain(facts.silent.get(host, ""))
    return Problem(host, reason.wrong, "repair the connection" if reason.write == UNKNOWN else reason.write.partition(", or exclude")[0])


def _why_not_serving(host: str, facts: Facts) -> Problem:
    found = facts.found.get(host)
    if found is None:
        return _why_silent(host, facts)
    if found["state"] == "control_plane":
        expired = "expired" in (found["api_problem"] or "")
        write = "run `kubeadm certs renew all` there and restart the static pods" if expired else "repair it, or name another control plane after -i"
        return Problem(host, f"its API server is not ready ({found['api_problem']})", write)
    other = next((OTHER_KUBERNETES[one["process"]][0] for one in found["listening"] if one["process"] in OTHER_KUBERNETES), None)
    states = {"worker": "is a worker", "clean": f"runs {other}, which kubeadm has not built" if other else "is not a node of a kubeadm cluster"}
    return Problem(host, states.get(found["state"], "has an unfinished `kubeadm init` or `kubeadm join`"), NAME_ONE)


def _problems(facts: Facts) -> Iterator[Problem]:
    cluster = facts.cluster
    authorities = {found["ca_hash"]: host for host, found in facts.found.items() if found["state"] == "control_plane"}
    if len(authorities) > 1:
        yield Problem(listed(authorities.values()), "are control planes of different clusters", "name the hosts of one cluster after -i")
    elif not any(found["api_ready"] for found in facts.found.values()):
        yield from (_why_not_serving(host, facts) for host in facts.connections)
    elif not cluster["reachable"]:
        yield Problem("the cluster", f"cannot be read: {cluster['reason']}", "make `kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes` work")
    elif not facts.configuration or not cluster["documents"]["kubelet"]:
        name, phase = ("kubelet-config", "kubelet") if facts.configuration else ("kubeadm-config", "kubeadm")
        write = f"restore it with `kubeadm init phase upload-config {phase} --config FILE`"
        yield Problem("the cluster", f"has no readable ConfigMap {name} in kube-system", write)
    else:
        minor = (release((cluster["version"] or "").partition("-")[0].partition("+")[0]) or (0, 0))[1]
        if not OLDEST <= minor <= NEWEST:
            write = f"upgrade it to 1.{OLDEST} with kubeadm first" if minor < OLDEST else "use a later release of this collection"
            yield Problem(f"Kubernetes {cluster['version']}", f"cannot be managed yet: this release supports 1.{OLDEST} to 1.{NEWEST}", write)


def check(facts: Facts) -> None:
    """Refuse unless one cluster of a supported version has answered."""
    problems = list(_problems(facts))
    if problems:
        raise RefusedAdoption(*problems)


def _address(host: str, facts: Facts) -> str:
    """Where Ansible connects to."""
    return str(facts.connections[host].get("ansible_host") or host)


def _is_node(host: str, node: Node, facts: Facts) -> bool:
    """A host that has answered says who it is; of another one, only the names can be compared."""
    found = facts.found.get(host)
    if found is None:
        names = {host, _address(host, facts)}
        return not {*names, *(name.partition(".")[0] for name in names if not as_address(name))}.isdisjoint([node["name"], *node["addresses"]])
    authority = next((one["ca_hash"] for one in facts.found.values() if one["state"] == "control_plane"), None)
    if found["state"] not in MEMBER_STATES or found["ca_hash"] != authority:
        return False
    if found["node_name"]:
        return found["node_name"] == node["name"]
    return any(one["address"] in node["addresses"] for interface in found["interfaces"] for one in interface["addresses"])


def host_of(node: Node, facts: Facts) -> str | None:
    """The host of this run that is a node. Of several, one that has answered, and then the one with the node's name."""
    hosts = [host for host in facts.connections if _is_node(host, node, facts)]
    return min(hosts, key=lambda host: (host not in facts.found, host != node["name"]), default=None)


def each_machine_once(facts: Facts) -> Facts:
    """A node that was named by its address is in the run a second time, under the name that the inventory gets."""
    again = {host for node in facts.cluster["nodes"] for host in facts.found if _is_node(host, node, facts) and host != host_of(node, facts)}

    def once(table: Mapping[str, Any]) -> dict[str, Any]:
        return {host: row for host, row in table.items() if host not in again}

    return replace(facts, connections=once(facts.connections), found=once(facts.found), files=once(facts.files))


def further_hosts(facts: Facts, listed_only: Collection[str]) -> list[dict[str, str]]:
    """The hosts to add to the run: each with its name, its address, and the host whose connection variables it gets.

    listed_only: the hosts of a list after -i. Such a host that is only an address is added again, under its node's name.
    """
    first = next(host for host, found in facts.found.items() if found["api_ready"])
    # SSH knows host keys and options by name, so the others are addressed as the first one is.
    by_name = _address(first, facts) == facts.found[first]["node_name"]
    hosts = []
    for node in facts.cluster["nodes"]:
        host, is_free = host_of(node, facts), node["name"] not in (*facts.connections, "localhost")
        # The API server validates a node's name, but not what its kubelet reports as addresses.
        address = node["name"] if by_name else next(filter(as_address, node["addresses"]), node["name"])
        if host is None and (is_free or address not in facts.connections):
            hosts.append({"name": node["name"] if is_free else address, "address": address, "like": first})
        elif host and host in listed_only and as_address(host) and is_free:
            hosts.append({"name": node["name"], "address": _address(host, facts), "like": host})
    return hosts


def plain_configuration(facts: Facts) -> dict[str, Any]:
    """The fields of the ClusterConfiguration on which kubeadm's defaults depend."""
    return {name: value for name, value in facts.configuration.items() if name in ("networking", "certificatesDir", "controlPlaneEndpoint")}


def nodes(facts: Facts) -> Description:
    """A description that has every node of the cluster in its group, in the order of the hosts of this run."""
    hosts = {node["name"]: host_of(node, facts) for node in facts.cluster["nodes"]}
    strangers = [name for name, host in hosts.items() if host is None]
    if strangers:
        write = "name its machine after -i too; if that is gone, run `kubectl delete node {}`"
        raise RefusedAdoption(*(Problem(name, "the machine at this node's address is not that node", write.format(name)) for name in strangers))
    known = {host: node for host in facts.connections for node in facts.cluster["nodes"] if hosts[node["name"]] == host}
    members = [member["name"] for member in facts.cluster["etcd_members"]]
    description = Description({"control_planes": [], "workers": [], "proxies": []})
    for host, node in known.items():
        found = facts.found.get(host)
        control_plane = found["state"] == "control_plane" if found else node["control_plane"] or node["name"] in members
        description.groups["control_planes" if control_plane else "workers"].append(host)
    return description


def note_hosts(facts: Facts, description: Description) -> None:
    """Name the hosts that did not answer, and those that are left out."""
    for host in facts.connections:
        if host not in facts.found:
            why = _why_silent(host, facts)
            fate = "in the inventory without its own settings" if host in description.all_hosts else "left out"
            description.note("unmanaged", "no answer", f"{fate} ({why.wrong}); {why.write}, and adopt again", host)
        elif host not in description.all_hosts:
            description.note("stays", "other hosts", "not part of this cluster, and left out", host)
