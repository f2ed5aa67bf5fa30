# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with an endpoint as it is described, and with the hosts that are to serve it: one small check each."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import fields

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import EXPORTER, NODE_PORTS, REPORTER, Port
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import Timings, over_budget, priorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped, peer_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Listener
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.damage_checks import diagnosed_addresses

# What a test of the load balancer leaves listening when it is killed; the next one replaces it.
BALANCER_TEST = "quorum-listener"
WILDCARDS = ("0.0.0.0", "::")
PROXY = "haproxy"
# By which inputs a user sets the timings of the model, by the fields of Timings.
TIMING_INPUTS = {
    "advertisement": "cluster_vrrp_advert_interval",
    "check_interval": "cluster_proxy_check_interval",
    "check_timeout": "cluster_proxy_check_timeout",
    "dead_interval": "cluster_proxy_dead_interval",
    "dead_timeout": "cluster_proxy_dead_timeout",
    "dead_fall": "cluster_proxy_dead_fall",
    "connect_timeout": "cluster_proxy_connect_timeout",
}

DEFAULTS = {definition.name: definition.metadata["default"] for definition in fields(ClusterInputs)}


def check_endpoint(situation: Situation) -> Iterator[Problem]:
    inputs, refused = situation.inputs, situation.refused_inputs
    # Written under another name, which is said already.
    refused = refused | set(situation.unread.values())
    if not situation.endpoint_type.named:
        yield from _no_endpoint(situation)
    elif as_address(inputs.endpoint_name) is not None:
        yield from _address_as_name(situation)
    elif not inputs.endpoint_name and "cluster_endpoint_name" not in refused:
        instead = ", or the load balancer's address into cluster_endpoint_address" if situation.endpoint_type.address == "optional" else ""
        yield Problem("cluster_endpoint_name", "is not set", f"write the DNS name of the endpoint, such as api.example.org{instead}")
    # Without a type nobody knows what belongs to it.
    if "cluster_endpoint_type" in refused:
        return
    if "cluster_endpoint_address" not in refused:
        yield from _endpoint_address(situation)


def _no_endpoint(situation: Situation) -> Iterator[Problem]:
    inputs, others = situation.inputs, " or ".join(name for name, row in ENDPOINT_TYPES.items() if row.named)
    restoration, only = situation.request.restoration, situation.control_planes[0]
    archived = restoration.snapshot["cluster"] if restoration and restoration.snapshot else None
    before = [address for member in archived["etcd_members"] for address in peer_addresses(member)] if archived else []
    if situation.is_new:
        yield Problem("cluster_endpoint_type", "is none, but a new cluster needs an endpoint", f"write {others}")
    elif before and str(only.address) not in before:
        wrong = f"has the address {only.address}, but the nodes of a cluster without an endpoint know only {listed(before)}"
        yield Problem(only.host, wrong, "give the machine that address")
    elif len(situation.control_planes) > 1:
        yield Problem(
            "control_planes",
            f"has {len(situation.control_planes)} hosts, but kubeadm joins no control plane to a cluster without an endpoint (cluster_endpoint_type: none)",
            "describe an endpoint and run `ansible-playbook quorum.kubeadm.change_endpoint`; `site` then joins the others",
        )
    for name, is_given in (("cluster_endpoint_name", inputs.endpoint_name), ("cluster_endpoint_port", situation.endpoint_port != situation.endpoint_type.port)):
        if is_given:
            yield Problem(name, "has no meaning with cluster_endpoint_type none", "leave it out")


def _address_as_name(situation: Situation) -> Iterator[Problem]:
    """An address cannot mean another server on each node, as a name in /etc/hosts does."""
    inputs, name = situation.inputs, "cluster_endpoint_name"
    write = "write one in lower case, such as api.example.org (the address goes into cluster_endpoint_address)"
    if situation.is_new:
        yield Problem(name, f"{inputs.endpoint_name!r} is not a DNS name", write)
    elif not situation.endpoint_type.from_outside:
        yield Problem(name, f"is an address, which cannot lead to each node's own HAProxy ({inputs.endpoint_type})", "write a name, such as api.example.org")
    elif situation.endpoint_address not in (None, as_address(inputs.endpoint_name)):
        yield Problem(name, f"is {inputs.endpoint_name}, and cluster_endpoint_address is {inputs.endpoint_address}", "write the same address, or a DNS name")


def _endpoint_address(situation: Situation) -> Iterator[Problem]:
    inputs, address = situation.inputs, situation.endpoint_type.address
    if address == "unused" and inputs.endpoint_address:
        yield Problem("cluster_endpoint_address", f"has no meaning with cluster_endpoint_type {inputs.endpoint_type}", "leave it out")
    elif address == "required" and not inputs.endpoint_address:
        network = "proxies'" if situation.request.groups.proxies else "control planes'"
        write = f"write the endpoint's address into the inventory; for a virtual IP, an unused one in the {network} network"
        yield Problem("cluster_endpoint_address", "is not set", write)
    elif inputs.endpoint_name and not inputs.endpoint_address:
        silent = [host for host in situation.nodes if host.in_run and host.found and host.found["resolved"] and not host.found["resolved"]["addresses"]]
        # A control plane behind a load balancer has a line of its own; those without one need DNS.
        lost = [host.host for host in silent if address == "unused" or not host.control_plane or situation.course.initialise]
        if situation.endpoint_type.balanced and lost:
            write = "write the load balancer's DNS name" + (", or its address into cluster_endpoint_address" if address == "optional" else "")
            yield Problem("cluster_endpoint_name", f"{inputs.endpoint_name} resolves to no address on {listed(lost)}", write)


def check_balancer(situation: Situation) -> Iterator[Problem]:
    vip = situation.endpoint_address
    if not situation.endpoint_type.balanced or vip is None:
        return
    taken = [host.host for host in situation.hosts.values() if host.address == vip or any(vip == address for _name, address, _network in host.networks())]
    if taken:
        yield Problem("cluster_endpoint_address", f"{vip} is the address of {listed(taken)}", "write the address of the load balancer")


def check_proxies(situation: Situation) -> Iterator[Problem]:
    groups = situation.request.groups
    if groups.proxies and set(groups.proxies) - {proxy.host for proxy in situation.proxies}:
        yield Problem("proxies", f"has hosts, but cluster_endpoint_type {situation.inputs.endpoint_type} uses no proxies", "leave the group empty")
    joining = situation.joining_as(control_plane=True)
    left_out = [proxy for proxy, answers in situation.proxies_left_out.items() if answers]
    if joining and left_out and not situation.course.initialise:
        yield Problem(
            listed(joining),
            f"joins as a control plane, but this run excludes {listed(left_out)}, whose HAProxy must get the new API server",
            "add them to --limit, or run without it",
        )


def warn_of_clouds(situation: Situation) -> Iterator[str]:
    """Amazon's machines have ids that begin with ec2."""
    ids = [proxy.found["condition"]["product_uuid"] for proxy in situation.proxies if proxy.found]
    if situation.course.initialise and situation.endpoint_type.floating and ids and all(one.startswith("ec2") for one in ids):
        yield (
            "cluster_endpoint_address: the proxies run on AWS, whose networks do not support a VRRP virtual IP. "
            "Write cluster_endpoint_type: load_balancer or node_local."
        )


def warn_of_proxies(situation: Situation) -> Iterator[str]:
    """Who is down and excluded keeps nobody from joining or leaving."""
    down = [proxy for proxy, answers in situation.proxies_left_out.items() if not answers]
    if down and (situation.joining_as(control_plane=True) or any(host.control_plane for host in situation.leaving)):
        yield f"{listed(down)}: does not answer, so its HAProxy keeps the API servers that it has. Run `ansible-playbook quorum.kubeadm.site` when it is back."


def _virtual_ip_advice(situation: Situation) -> str:
    """Name a network in which the address can move; if there is none, the endpoint types that need none."""
    proxies = [proxy for proxy in situation.proxies if proxy.found]
    # Clouds give each machine a network of one address.
    own = [{network: address for _name, address, network in proxy.networks() if network.num_addresses > 1 and not address.is_loopback} for proxy in proxies]
    # A bridge such as docker0 has the same address on every host.
    shared = [network for network in own[0] if all(network in one for one in own) and len({one[network] for one in own}) == len(own)]
    if shared:
        return f"write an unused address of a network that all proxies share: {' or '.join(map(str, shared))}"
    group = " and the group proxies" if situation.request.groups.proxies else ""
    return (
        f"the proxies share no network for a virtual IP: write cluster_endpoint_type: node_local and remove cluster_endpoint_address{group}, "
        "or use a load balancer with cluster_endpoint_type: load_balancer"
    )


def check_virtual_ip(situation: Situation) -> Iterator[Problem]:
    vip, proxies = situation.endpoint_address, situation.proxies
    if not situation.endpoint_type.floating or vip is None:
        return
    subject = "cluster_endpoint_address"
    taken = [host.host for host in situation.hosts.values() if host.address == vip]
    if taken:
        # Several with one address have another problem.
        if len(taken) == 1:
            yield Problem(subject, f"{vip} is the address of {taken[0]}", "write an unused address of the same network")
        return
    strays = [host.host for host in situation.hosts.values() if host not in proxies and any(vip == address for _name, address, _network in host.networks())]
    if strays:
        yield Problem(subject, f"{vip} is on an interface of {listed(strays)}, which is not a proxy", "stop keepalived there, or write an unused address")
    # Of an address of pods or Services, check_networks says that.
    among = any(vip in network for _name, network in situation.subnets)
    outside = [proxy for proxy in proxies if proxy.found and not situation.carrier(proxy) and not among and not diagnosed_addresses(proxy, situation)]
    for interface, hosts in grouped((proxy for proxy in outside if proxy.inputs.vrrp_interface), lambda proxy: proxy.inputs.vrrp_interface).items():
        yield Problem(
            f"cluster_vrrp_interface of {listed(hosts)}", f"{interface} is in no network that contains {vip}", "write an interface that is, or delete it"
        )
    without = [proxy for proxy in outside if not proxy.inputs.vrrp_interface]
    if without:
        there = [network for proxy in without for _name, address, network in proxy.networks() if not address.is_loopback and not address.is_link_local]
        wrong = f"{vip} is outside every network of {listed(proxy.host for proxy in without)} ({listed(map(str, there))})"
        yield Problem(subject, wrong, _virtual_ip_advice(situation))
    for network in {carrier[2] for proxy in proxies for carrier in [situation.carrier(proxy)] if carrier}:
        if vip.version == 4 and network.prefixlen < 31 and vip in (network.network_address, network.broadcast_address):
            yield Problem(subject, f"{vip} is the first or last address of {network}, which no host can use", "write one between them")


def check_failover(situation: Situation) -> Iterator[Problem]:
    """Whether a fault could cost more than the budget, by the inputs (the defaults of all else are the roles' own)."""
    inputs = situation.inputs
    if situation.endpoint_type.mover != "keepalived":
        return
    timings = Timings(
        advertisement=inputs.vrrp_advert_interval,
        priorities=tuple(priorities(len(situation.proxies))),
        **situation.proxy_timings,
    )
    # Where it is not set, that of the checks determines it.
    setting = {**TIMING_INPUTS, **({"dead_interval": TIMING_INPUTS["check_interval"]} if inputs.proxy_dead_interval is None else {})}
    refusals = over_budget(timings, round(1000 * inputs.failover_budget))
    # What no input changes, no lower input brings into the budget.
    fixed = [refusal for refusal in refusals if setting.keys().isdisjoint(refusal.timings)]
    costs: list[str] = []
    lower: list[str] = []
    # Many faults cost more because of the same timing: the worst stands for them.
    for refusal in sorted(fixed or refusals, key=lambda one: -one.milliseconds):
        named = [setting[name] for name in refusal.timings if name in setting]
        if not costs or (named and set(lower).isdisjoint(named)):
            costs.append(f"{refusal.fault} can cost {refusal.milliseconds / 1000:g} s")
            lower += named
    # Who has set some of them knows the others less; the defaults keep the default budget.
    changed = [name for name in lower if getattr(inputs, name.removeprefix(PREFIX)) != DEFAULTS[name.removeprefix(PREFIX)]]
    if inputs.failover_budget >= DEFAULTS["failover_budget"]:
        lower = changed or lower
    if costs:
        yield Problem(
            "cluster_failover_budget",
            f"{listed(costs)}, and the budget is {inputs.failover_budget:g} s",
            f"lower {listed(lower)}, or raise the budget" if lower else "raise the budget",
        )


def check_endpoint_port(situation: Situation) -> Iterator[Problem]:
    port = situation.endpoint_port
    if port in NODE_PORTS and any(proxy.node for proxy in situation.proxies):
        yield Problem(
            "cluster_endpoint_port",
            f"{port} is in the range of NodePort Services, {NODE_PORTS[0]} to {NODE_PORTS[-1]}",
            f"write another one, such as {situation.endpoint_type.port}",
        )
    for proxy in situation.proxies:
        # The endpoint's own row is the first that has the number, whatever else has it.
        others = [other for other in situation.ports(proxy) if other.number == port][1:]
        if others:
            yield Problem(
                "cluster_endpoint_port",
                f"HAProxy cannot use {port} on {proxy.host}: it is the port of {others[0].process} ({others[0].purpose})",
                f"write another one, such as {situation.endpoint_type.port}",
            )
            return


def check_ports(situation: Situation) -> Iterator[Problem]:
    for host in situation.hosts.values():
        # Of another Kubernetes, machine_checks knows what to do.
        found = host.found["listening"] if host.found and host.in_run and not host.other_kubernetes else []
        # What replaces kube-proxy may answer at its ports.
        for port in (one for one in situation.ports(host) if one.process != "kube-proxy" or not situation.lacks_kube_proxy):
            stranger = next((listener for listener in found if _is_strange(listener, port, host)), None)
            if stranger:
                own = port.process == PROXY and port.number == situation.endpoint_port
                # Whoever writes 22 is not to stop the SSH server.
                write = "write another cluster_endpoint_port, or stop it there" if own else "stop it there"
                yield Problem(host.host, f"port {port.number}, which {port.process} needs, is taken by {stranger['process'] or 'the kernel'}", write)


def check_other_proxies(situation: Situation) -> Iterator[Problem]:
    for proxy in situation.proxies:
        found = proxy.found if proxy.in_run else None
        if found and f"{PROXY}.service" not in found["own_proxies"] and any(listener["process"] == PROXY for listener in found["listening"]):
            wrong = "runs a HAProxy that this collection has not configured, and the run would replace its configuration"
            write = "if it is not needed, run `systemctl disable --now haproxy` there"
            serves = "; if it serves the endpoint, write cluster_endpoint_type: external, or run `ansible-playbook quorum.kubeadm.change_endpoint`"
            yield Problem(proxy.host, wrong, write if situation.course.initialise else write + serves)


def check_statistics(situation: Situation) -> Iterator[Problem]:
    wrong = [
        proxy
        for proxy in situation.proxies
        for wanted in [as_address(proxy.inputs.statistics_address)]
        if situation.inputs.statistics_password
        and wanted is not None
        and proxy.found
        and not wanted.is_unspecified
        and all(wanted != address for _name, address, _network in proxy.networks())
    ]
    for wanted, hosts in grouped(wrong, lambda proxy: proxy.inputs.statistics_address).items():
        own = f"write one of its addresses, such as {situation.hosts[hosts[0]].address}" if len(hosts) == 1 else "write a local address for each host"
        yield Problem(f"cluster_statistics_address of {listed(hosts)}", f"{wanted} is on none of its interfaces", f"{own}, or leave it out")


def _is_strange(listener: Listener, port: Port, host: Host) -> bool:
    """Whether a listener keeps a host's port from the process that is to have it."""
    if listener["port"] != port.number or not (port.address in ("*", listener["address"]) or listener["address"] in WILDCARDS):
        return False
    if port.process == PROXY:
        # Ours may be there before the cluster is; of another one, check_other_proxies knows what to do.
        return listener["process"] != PROXY
    if port.process == REPORTER:
        # It too comes before the cluster, and takes the port over from a HAProxy that reports on etcd itself.
        return listener["process"] not in (REPORTER, PROXY, BALANCER_TEST)
    # The exporter gives a component's port up when that stops.
    if listener["process"] in (BALANCER_TEST, EXPORTER):
        return False
    # On a machine that has nothing of Kubernetes, nobody has business there; of another kubelet, machine_checks knows what to do.
    return listener["process"] != port.process or (host.state == "clean" and not host.in_service and port.process != "kubelet")
