# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the pod network, DNS and Services."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.pod_probe import DENIED, NOT_TRIED
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import ADVICE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NOT_CHECKED, Check, Evidence, _judge, _listed, _rows, _together

POD_NETWORK = "the pod network"
NAMES = ("A pod runs on every node", "Pods reach pods on other nodes", "Pod addresses are inside the pod network", "DNS and Services work in a pod")
IMAGE_ADVICE = "To use a copy of the image in another registry, set verify_image"
ABOVE = "could not run, for the reason above"

Result = Mapping[str, Any]


def _wrong_checksums(evidence: Evidence) -> Iterator[str]:
    """The likely reason where pings pass between pods and connections do not: VMware's card miscounts the checksums of what VXLAN carries.

    Source: projectcalico/calico#4727 and #9433.
    """
    suspects = {host: found["default_interface"] for host, found in evidence.found.items() if found.get("network_driver") == "vmxnet3"}
    if suspects:
        interface = list(suspects.values())[0]
        yield (
            f"{_listed(suspects)}: the driver vmxnet3 may corrupt the checksums of VXLAN packets; "
            f"install ethtool, try `ethtool -K {interface} tx-udp_tnl-segmentation off tx-udp_tnl-csum-segmentation off` there, "
            "and if it helps, let it be run at each boot"
        )


def _start(probe: Result) -> Check:
    """Whatever has kept the probe from its work is on this line, and not on those of the network."""
    if probe.get("not_admitted"):
        return Check(NAMES[0], None, "could not run, because the pods are not admitted" + _rows(*probe["rejections"], ADVICE, IMAGE_ADVICE))
    pods = probe["pods"]
    problems = [probe["error"]] if probe.get("error") and probe["error"] != probe.get("left_behind") else []
    problems += _together((f"not on {pod['node']}", pod["error"]) for pod in pods if not pod["address"])
    problems += [IMAGE_ADVICE] if any("ImagePull" in pod["error"] for pod in pods) else []
    tried = [*probe["connections"], *probe["dns"], *probe.get("services", ())]
    unreached = {one.get("node") or one["from_node"]: one["error"] for one in tried if not _ran(one) and not one["error"].startswith(DENIED)}
    problems += _together((f"on {node}", f"`kubectl exec` fails: {error.removeprefix(NOT_TRIED)}") for node, error in unreached.items())
    where = f" in the namespace {probe['namespace']}" if probe.get("namespace") else ""
    return _judge(NAMES[0], problems, f"{len(pods)} pods{where}", unchecked="" if pods else "the cluster has no node")


def _ran(connection: Result) -> bool:
    return not connection["error"].startswith(NOT_TRIED)


def _connections(name: str, probe: Result, tried: Sequence[tuple[str, Result]], fine: str, hints: Sequence[str] = (), to_probe: bool = True) -> Check:
    """Judge connections, each with its description. `{}` in `fine` is their number; `to_probe`: whether they also end at a pod of the probe."""
    ran = [(which, one) for which, one in tried if _ran(one)]
    if not ran:
        denied = next((one["error"].removeprefix(NOT_TRIED) for _which, one in tried if one["error"].startswith(DENIED)), "")
        return Check(name, None, f"could not run{_rows(denied, ADVICE)}" if denied else ABOVE)
    failed = _together((which, one["error"]) for which, one in ran if not one["ok"])
    policies = [one["name"] for one in probe.get("network_policies", ()) if to_probe or "Egress" in one["types"]]
    # A policy treats all these pods alike.
    if policies and not any(one["ok"] for _which, one in ran):
        cause = f"could not run freely, because the NetworkPolicy {_listed(policies)} in the namespace {probe['namespace']} applies to the pods"
        return Check(name, None, cause + _rows(*failed, ADVICE))
    rest = f"; {len(tried) - len(ran)} more could not be tried" if len(tried) > len(ran) else ""
    return _judge(name, [*failed, *hints] if failed else [], fine.format(len(ran)) + rest)


def _pods(evidence: Evidence) -> Iterator[Check]:
    if evidence.pods is None:
        reason = "not checked in check mode" if evidence.cluster.get("reachable") else NOT_CHECKED
        yield from (Check(name, None, ABOVE if POD_NETWORK in evidence.errors else reason) for name in NAMES)
        return
    pods, connections, dns = (evidence.pods[part] for part in ("pods", "connections", "dns"))
    yield _start(evidence.pods)
    if not any(pod["address"] for pod in pods):
        yield from (Check(name, None, ABOVE) for name in NAMES[1:])
        return

    if len(pods) > 1:
        tried = [(f"{one['from_node']} to {one['to_node']} ({one['address']})", one) for one in connections]
        yield _connections(NAMES[1], evidence.pods, tried, "{} connections", ["see the pod network's pods on these nodes", *_wrong_checksums(evidence)])

    networks = [ipaddress.ip_network(subnet) for subnet in evidence.cluster["pod_subnets"]]
    addresses = {address: pod["node"] for pod in pods for address in pod["addresses"]}
    outside = [f"{address} on {node}" for address, node in addresses.items() if not any(ipaddress.ip_address(address) in network for network in networks)]
    subnets = _listed(evidence.cluster["pod_subnets"])
    strays = [f"{_listed(outside)} outside {subnets}: see /etc/cni/net.d on these nodes"] if outside else []
    yield _judge(NAMES[2], strays, f"{len(addresses)} in {subnets}") if networks else Check(NAMES[2], None, "not checked: the cluster has no podSubnet")

    hint = "see `kubectl --namespace kube-system get pods -l k8s-app=kube-dns` and kube-proxy on these nodes"
    fine = "the API server's Service is found by name and answers in {} pods"
    judged = _connections(NAMES[3], evidence.pods, [(f"on {one['node']}", one) for one in dns], fine, [hint], to_probe=False)
    serving = evidence.pods.get("dns_nodes", [])
    if judged.passed and len(serving) == 1 and len(evidence.planned(control_plane=True)) > 1:
        advice = "`kubectl --namespace kube-system rollout restart deployment coredns` spreads its replicas"
        judged = Check(NAMES[3], True, f"but CoreDNS runs only on {serving[0]}, so DNS would stop with that node; {advice}", warning=True)
    # With dns.disabled, the cluster has a DNS of its owner's, or none.
    unresolved = judged.passed is False and not any(entry["ok"] for entry in dns)
    without_dns = unresolved and evidence.plan["inputs"].get("kubeadm_config", {}).get("dns", {}).get("disabled")
    yield Check(NAMES[3], True, "no pod resolves a Service, and kubeadm installs no DNS (dns.disabled)", warning=True) if without_dns else judged


def _dual_stack(evidence: Evidence) -> Iterator[Check]:
    """The Service `kubernetes` has only the first family."""
    services = evidence.pods.get("services") if evidence.pods else None
    if not evidence.pods or not services:
        return
    single = [(f"on {pod['node']}", "a pod has only one address; see /etc/cni/net.d there") for pod in evidence.pods["pods"] if len(pod["addresses"]) == 1]
    name, service = "Pods and Services have both IP families", f"an {services[0]['family']} Service"
    tried = [(f"on {one['node']}", {**one, "error": f"{service} does not answer: {one['error']}"} if _ran(one) else one) for one in services]
    yield _judge(name, _together(single), "") if single else _connections(name, evidence.pods, tried, f"{service} is found by name and answers in {{}} pods")


def _left_behind(evidence: Evidence) -> Iterator[Check]:
    if evidence.pods and evidence.pods.get("left_behind"):
        yield Check("The objects of the pod test are deleted", False, evidence.pods["left_behind"])
