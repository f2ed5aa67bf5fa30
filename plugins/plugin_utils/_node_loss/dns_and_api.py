# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""cluster_dns_on_every_node, cluster_pods_use_endpoint and the pings of node agents: what is refused, what differs, and what each procedure does about it.

`inputs` are as in the plan, and `cluster` is what cluster_info has returned, or empty.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import pings
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.reconciler import RECONCILER
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import feature_gates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import evictions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.timings import flags_in
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Values = Mapping[str, Any]
DNS_INPUT, API_INPUT = "cluster_dns_on_every_node", "cluster_pods_use_endpoint"
GATE, GATE_ON_SINCE = "PreferSameTrafficDistribution", 34


def dns_state(cluster: Values) -> str:
    return str(cluster.get("dns_and_api", {}).get("dns", ""))


def _listed(cluster: Values) -> Mapping[str, str]:
    return dict(cluster.get("dns_and_api", {}).get("api", {}))


def own_target(cluster: Values) -> str:
    return _listed(cluster).get(str(known.OWN_SLICE), "")


def reconciler(configuration: Values) -> str | None:
    return flags_in(configuration.get("apiServer")).get(RECONCILER)


def lacks_reconciler(cluster: Values) -> bool:
    """Whether kubeadm-config tells API servers not to list themselves."""
    text = str(cluster.get("documents", {}).get("cluster") or "")
    return RECONCILER in text and reconciler(yaml.safe_load(text)) == "none"


def adopted(cluster: Values) -> dict[str, bool]:
    """The inputs that describe a cluster."""
    return {"dns_on_every_node": bool(dns_state(cluster)), "pods_use_endpoint": bool(own_target(cluster)) and lacks_reconciler(cluster)}


def _family(inputs: Values) -> int:
    return ipaddress.ip_network(inputs["service_subnets"][0]).version


def endpoint(inputs: Values) -> tuple[str, int] | None:
    """The address and port at which the pods of every node reach the endpoint, if there is one that the Service can list."""
    kind = ENDPOINT_TYPES[inputs["endpoint_type"]]
    names = ["endpoint_address", "endpoint_second_address"] if kind.floating else ["endpoint_name"] if kind.needs_hairpin else []
    for address in filter(None, (as_address(inputs[name]) for name in names)):
        if address.version == _family(inputs) and not (address.is_loopback or address.is_link_local):
            return str(address), inputs["endpoint_port"] or kind.port
    return None


def is_turned_off(situation: Situation, addon: str) -> bool:
    skipped = [phase for host in situation.control_planes for phase in host.inputs.kubeadm_node_config.get("skipPhases", ())]
    return bool((situation.inputs.kubeadm_config.get(catalogue.SECTIONS[addon]) or {}).get("disabled")) or catalogue.is_skipped(addon, skipped)


def lacks_proxy(situation: Situation) -> bool:
    return situation.lacks_kube_proxy or is_turned_off(situation, catalogue.PROXY)


def dns_problems(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    if is_turned_off(situation, catalogue.DNS):
        yield Problem(DNS_INPUT, "copies kubeadm's CoreDNS, which dns.disabled or skipPhases turns off", "remove one of the two settings")
    gates = (feature_gates.of_control_planes(inputs.kubeadm_config), inputs.kube_proxy_config.get("featureGates") or {})
    if situation.kubernetes_minor < GATE_ON_SINCE:
        yield Problem(DNS_INPUT, f"needs Kubernetes 1.{GATE_ON_SINCE}, in which a Service can prefer the same node", "upgrade first")
    elif any(one.get(GATE) is False for one in gates):
        yield Problem(DNS_INPUT, f"needs the feature gate {GATE}, which is turned off", "remove one of the two settings")


def _why_no_endpoint(inputs: Values) -> str:
    kind = ENDPOINT_TYPES[inputs["endpoint_type"]]
    if kind.floating or kind.needs_hairpin:
        return f"needs an endpoint with a fixed, routable IPv{_family(inputs)} address, because the Service can list nothing else"
    why = "pods on a control plane may not reach the load balancer" if kind.balanced else "it has no address that pods can reach"
    return f"does not work with the endpoint type {inputs['endpoint_type']}: {why}"


def check_dns_and_api(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    yield from dns_problems(situation) if inputs.dns_on_every_node and situation.request.is_set(DNS_INPUT) else ()
    # A refused input has its default, which says nothing about the owner's endpoint.
    if not inputs.pods_use_endpoint or any(name.startswith(("cluster_endpoint", "cluster_service_subnets")) for name in situation.refused_inputs):
        return
    values = without_secrets(inputs)
    if not endpoint(values):
        can_have_both = situation.endpoint_type.floating and len(inputs.service_subnets) > 1
        second = f"write an IPv{_family(values)} address into cluster_endpoint_second_address, or " if can_have_both else ""
        yield Problem(API_INPUT, _why_no_endpoint(values), f"{second}leave it out")
    elif (own := reconciler(inputs.kubeadm_config)) not in (None, "none"):
        yield Problem(API_INPUT, f"needs {RECONCILER} none, but cluster_kubeadm_config has {own}", "remove one of the two settings")


def warn_of_dns_and_api(situation: Situation) -> Iterator[str]:
    """Once, when an input is switched on."""
    inputs, cluster = situation.inputs, situation.request.cluster
    switches = "new settings" in situation.request.procedure.aspects
    if "new endpoint" in situation.request.procedure.aspects and not inputs.pods_use_endpoint and own_target(cluster or {}):
        yield "Pods will reach the API servers by a fixed list, which keeps one that fails, until you run `ansible-playbook quorum.kubeadm.reconfigure`."
    if not (switches or situation.request.procedure.gives_steps):
        return
    if inputs.dns_on_every_node and situation.request.is_set(DNS_INPUT) and lacks_proxy(situation) and not dns_state(cluster or {}):
        yield f"{DNS_INPUT}: queries stay on their node only if what replaces kube-proxy implements trafficDistribution: {known.SAME_NODE}."
    if inputs.pods_use_endpoint and inputs.pod_network == "cilium" and (switches or not cluster) and not own_target(cluster or {}):
        yield f"{API_INPUT}: Cilium's entity kube-apiserver will be the endpoint, so a policy that admits it to a webhook will not match the API servers."
    if inputs.pods_use_endpoint and switches and cluster and not own_target(cluster) and (target := endpoint(without_secrets(inputs))):
        yield (
            f"{API_INPUT}: pods will reach the API at {known.host_port(*target)}. Policies of the pod network's own kinds must allow that, and "
            "Prometheus will no longer find the API servers in the Service kubernetes."
        )


def api_differences(inputs: Values, cluster: Values) -> list[tuple[str, str, str]]:
    if not inputs.get("pods_use_endpoint"):
        return [(str(known.OWN_SLICE), own_target(cluster), "")] if own_target(cluster) else []
    wanted = known.host_port(*target) if (target := endpoint(inputs)) else ""
    return [(name, there, wanted) for name, there in _listed(cluster).items() if wanted and there != wanted]


def _pings(cluster: Values) -> Mapping[str, pings.Pings]:
    return dict(cluster.get("dns_and_api", {}).get("pings", {}))


def _ping_budgets(inputs: Values, cluster: Values) -> dict[str, int]:
    """By node agent: those that the collection installs, and those that have its timeouts already, as after an adoption."""
    budget, names = inputs.get("node_loss_budget") or 0, [name for name, there in _pings(cluster).items() if there["ours"]]
    if budget:
        names += [] if (inputs["kubeadm_config"].get("proxy") or {}).get("disabled") else [known.KUBE_PROXY.name]
        names += [known.CALICO_NODE.name] if inputs["pod_network"] == "calico" else []
    return dict.fromkeys(names, budget)


def _first_pings(plan: Values, cluster: Values, name: str) -> dict[str, Any]:
    """For an agent that is new, or that a killed first run has left without them. A snapshot brings its own."""
    budget, there = _ping_budgets(plan["inputs"], cluster).get(name), _pings(cluster)
    having = [agent for agent, one in there.items() if one["ours"]]
    is_due = name not in there or bool(having) or len(cluster["nodes"]) <= 1
    return {"ping_budgets": {name: budget}} if budget and plan["restore"] is None and name not in having and is_due else {}


def _ping_differences(inputs: Values, cluster: Values) -> Iterator[tuple[str, str, str]]:
    budgets = _ping_budgets(inputs, cluster)
    for name, there in _pings(cluster).items():
        if (wanted := pings.wanted(there, budgets.get(name, 0))) != there["ours"]:
            yield f"ping timeouts of {name}", pings.as_text(there["ours"]), pings.as_text(wanted)


def differences(inputs: Values, cluster: Values) -> list[tuple[str, str, str]]:
    """For drift: the subject, what is there, and what is wanted."""
    words = {known.CURRENT: "on", known.OUTDATED: "an earlier pod template", known.INCOMPLETE: "partly on", "": "off"}
    there, wanted = dns_state(cluster), known.CURRENT if inputs.get("dns_on_every_node") else ""
    new = "that of the Deployment coredns" if wanted and there == known.OUTDATED else words[wanted]
    of_dns = [("DNS on every node", words[there], new)] if "dns_and_api" in cluster and there != wanted else []
    return [*of_dns, *api_differences(inputs, cluster), *_ping_differences(inputs, cluster), *evictions.differences(inputs, cluster)]


def to_endpoint(inputs: Values) -> dict[str, Any]:
    target = endpoint(inputs) if inputs["pods_use_endpoint"] else None
    return {"api": "endpoint", "addresses": [target[0]], "port": target[1]} if target else {}


def _servers(plan: Values) -> dict[str, Any]:
    return {"addresses": [one["address"] for one in plan["backends"]], "port": API_SERVER}


def _leaves_old_nodes(plan: Values, cluster: Values, version: str) -> bool:
    """Whether a Ready node has another version after this run, and so may lack the image of the new CoreDNS."""
    old = {node["name"] for node in cluster["nodes"] if node["ready"] and node["version"] != version}
    return bool(old) and any(node["name"] in old and host not in plan["todo"] for host, node in plan["nodes"].items())


def work(plan: Values, cluster: Values, goal: str) -> dict[str, Any]:
    """The arguments of the module dns_and_api for a goal of the filter _dns_and_api_work; empty if it need not run."""
    inputs, dns = plan["inputs"], dns_state(cluster)
    api, rollout = to_endpoint(inputs), {"dns": True, "wait": inputs["pod_network"] != "none" or bool(dns)}
    if goal == "update_dns":
        if "trial" in plan:
            return {}
        # The new version may be the first that has admission policies.
        policy = evictions.completion(inputs, cluster, expected=bool(plan["todo"]) and cluster.get("evictions", {}).get("seconds", 0) is None)
        return {**policy, **(rollout if dns and not _leaves_old_nodes(plan, cluster, plan["upgrade"]["version"]) else {})}
    if goal == "finish":
        return evictions.completion(inputs, cluster, expected=bool(plan["initialise"] or plan["joining"] or plan["registering"]))
    if goal == "move_api":
        if api:
            return api if own_target(cluster) or lacks_reconciler(cluster) else {}
        # The old endpoint goes, and API servers list themselves only after `reconfigure`.
        return {"api": "endpoint", **_servers(plan)} if own_target(cluster) else {}
    if goal == "build_calico":
        return _first_pings(plan, cluster, known.CALICO_NODE.name)
    if goal == "switch":
        back = {"api": "servers", **_servers(plan)} if own_target(cluster) else {}
        agents = {"ping_budgets": budgets, "wait_for_agents": True} if (budgets := _ping_budgets(inputs, cluster)) else {}
        # A visit may change the taint of a control plane, which the label follows.
        policy = evictions.work(inputs, cluster, expected="evictions" in cluster)
        return {**(api or back), **agents, **policy, **(rollout if inputs["dns_on_every_node"] else {"dns": False} if dns else {})}
    # site and restore switch nothing on or off in an existing cluster. They wait for CoreDNS later, when there is a pod network.
    is_new = plan["initialise"] or plan["restore"] is not None
    # A first run that was killed before it got here has left one node. A snapshot brings its own DNS, and no obstacle may stop a restore.
    is_unfinished = dns == known.INCOMPLETE or (not dns and len(cluster.get("nodes", ())) <= 1)
    follows = inputs["dns_on_every_node"] and plan["restore"] is None and (is_new or is_unfinished)
    proxy = _first_pings(plan, cluster, known.KUBE_PROXY.name)
    return {**(api if api and (is_new or lacks_reconciler(cluster)) else {}), **proxy, **({"dns": True, "wait": False} if follows else {})}
