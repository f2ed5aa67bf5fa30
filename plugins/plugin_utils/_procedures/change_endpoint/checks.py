# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps the endpoint of a cluster from being changed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import HAPROXY, KEEPALIVED
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import API
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint import endpoint_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.machine_checks import check_own_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.change import KEEP_OLD, Change, change_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.endpoints import use

UNUSED = "write an unused address of the same network"


def check_whole_cluster(situation: Situation) -> Iterator[Problem]:
    """A node that the run leaves out would lose the API with the old endpoint."""
    living = situation.request.cluster
    excluded = [host.host for host in situation.hosts.values() if not host.in_run]
    if excluded:
        yield Problem("--limit", f"excludes {listed(excluded)}, and every host has to follow the endpoint", "run without it")
    described = {host.name for host in situation.nodes}
    missing = [node["name"] for node in living["nodes"] if node["name"] not in described] if living else []
    if missing:
        yield Problem(
            listed(missing),
            f"{verb(missing, 'is', 'are')} in the cluster and not among the inventory's members, and would keep the old endpoint",
            f"write every node into the inventory; if its machine is gone or was replaced, run `{remove_command(missing)}`",
        )
    for host in situation.nodes:
        if host.found and host.state not in (*MEMBER_STATES, "clean"):
            yield Problem(host.host, "has an unfinished kubeadm run", "take it out of the inventory until the endpoint is changed")
        elif host.found and host.found["kubelet_elsewhere"]:
            write = "run the interrupted procedure again first, with the old endpoint in the inventory"
            yield Problem(host.host, f"an interrupted run has left its kubelet with {host.found['kubelet_elsewhere'][0]}", write)


def check_type(situation: Situation) -> Iterator[Problem]:
    living = situation.request.cluster
    if living and living["endpoint"] and not situation.endpoint_type.named:
        yield Problem("cluster_endpoint_type", f"is none, but the cluster has the endpoint {living['endpoint']}, which cannot be removed", "write another type")


def _control_planes(change: Change) -> Iterator[Problem]:
    if change.stored.get("apiVersion") != API:
        write = "run `kubeadm init phase upload-config kubeadm` with the output of `kubeadm config migrate`"
        yield Problem("kubeadm-config", f"has no ClusterConfiguration of {API}", write)
    for host in change.situation.control_planes:
        names, why = change.added_names(host), use(host)["cannot_sign"]
        if names and why:
            yield Problem(host.host, f"its certificate lacks {listed(names)}, and {why}", "have a certificate with these names issued, and install it first")
        if host.found and not host.found["api_ready"]:
            yield Problem(host.host, f"its API server is not ready ({host.found['api_problem']})", RUN_REPAIR)


def _targets(change: Change) -> Iterator[Problem]:
    lost = [host.host for host in change.situation.nodes if not change.endpoints.targets(host)]
    if lost:
        yield Problem("cluster_endpoint_name", f"DNS has no address for {change.endpoints.new.host} on {listed(lost)}", "create the DNS record first")


def _virtual_ip(change: Change) -> Iterator[Problem]:
    """The address must be free, or with a keepalived that this run can stop."""
    vip, hosts = change.daemons.vip, change.endpoints.hosts
    holders = [host for host in hosts if any(str(address) == vip for _name, address, _network in host.networks())]
    moved_by = [one.host for one in change.daemons.named(KEEPALIVED) if vip in one.daemon["addresses"]]
    unexplained = [host.host for host in holders if host not in moved_by and not change.endpoints.records]
    neighbour = next((host.found["taken_by"] for host in hosts if host.found and host.found["taken_by"]), None)
    if unexplained:
        wrong = f"{vip} is on an interface of {listed(unexplained)}, and no keepalived there has it; kube-vip and others cannot hand it over"
        yield Problem("cluster_endpoint_address", wrong, UNUSED)
    elif vip and neighbour and not holders:
        wrong = f"{vip} is in use by a machine that is not among the inventory's proxies or members, {neighbour}"
        yield Problem("cluster_endpoint_address", wrong, f"put the machines that share it into the group proxies, or {UNUSED}")


def _daemons(change: Change) -> Iterator[Problem]:
    """Daemons that cannot make way without a loss."""
    situation, daemons, known = change.situation, change.daemons, {*change.endpoints.addresses, *change.daemons.vips}
    elsewhere = "move that to another machine, or choose a cluster_endpoint_type or a group proxies that does not need this host"
    for one in daemons.named(HAPROXY):
        backends = daemons.other_backends(one)
        # A static pod with other ports and files is in nobody's way.
        if situation.is_proxy(one.host) and backends and (not one.daemon["manifest"] or not change.endpoints.ports.isdisjoint(one.daemon["ports"])):
            wrong = f"its {one} also forwards to {listed(backends)}, where this cluster has no API server, and the run would replace it"
            yield Problem(one.host.host, wrong, f"remove servers that are gone from its configuration; otherwise {elsewhere}")
    for one in daemons.displaced:
        others = [address for address in one.daemon["addresses"] if address not in known]
        if one.name == HAPROXY and not (daemons.vip in change.endpoints.addresses and len(situation.proxies) > 1):
            wrong = f"its {one} has port {change.endpoints.new.port}, and no other host could serve the old endpoint while it is replaced"
            yield Problem(one.host.host, wrong, "write another cluster_endpoint_port")
        elif one.name == KEEPALIVED and not one.daemon["own"] and others:
            yield Problem(one.host.host, f"its {one} also has {listed(others)}, which is not the endpoint's address, and the run would replace it", elsewhere)
        elif one.name == KEEPALIVED and (one.daemon["further"] or not one.daemon["addresses"]):
            has = listed(f"`{word}`" for word in one.daemon["further"]) or "no virtual_ipaddress"
            write = f"if it serves only the endpoint, write that instance alone into keepalived.conf; otherwise {elsewhere}"
            yield Problem(one.host.host, f"its {one} has {has} in keepalived.conf, so the run cannot tell what it would replace", write)


def _kept_name(change: Change) -> Iterator[Problem]:
    """The old endpoint cannot stay for its clients if its name leads elsewhere, and nothing has its port there."""
    situation, endpoints = change.situation, change.endpoints
    ports = {one.port for one in endpoints.old if one.host == endpoints.new.host}
    moves = any(not set(use(host)["addresses"]) <= set(endpoints.targets(host)) for host in situation.nodes)
    listening = [one for proxy in situation.proxies if proxy.found for one in proxy.found["listening"]]
    taken = any(one["port"] in ports and one["process"] not in (HAPROXY, "kube-apiserver") for one in listening)
    if change.keeps_old and ports and moves and (taken or not situation.proxies):
        users = listed(change.blocking_pods[:3]) or KEEP_OLD
        wrong = f"{endpoints.new.host} would lead to another address, where port {listed(map(str, sorted(ports)))} does not serve the API, but {users} needs it"
        yield Problem("cluster_endpoint_name", wrong, "write another name, so that both endpoints can serve")


def needs_stacked_etcd(situation: Situation, visited: Sequence[Host]) -> str:
    return "the proxies would check an etcd member on each control plane" if visited and situation.proxies else ""


def check_change(situation: Situation) -> Iterator[Problem]:
    """Relies on every host having answered."""
    change = change_of(situation)
    if change is None or change.is_complete:
        return
    for check in (_control_planes, _targets, _virtual_ip, _daemons, _kept_name):
        yield from check(change)
    # What `site` checks of a host that is to serve an endpoint.
    for shared in (check_own_names, endpoint_checks.check_ports, endpoint_checks.check_statistics):
        yield from shared(situation)
