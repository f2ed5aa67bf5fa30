# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the pod network, DNS and Services."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NOT_CHECKED, Check, Evidence, _judge, _listed, _together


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


def _pods(evidence: Evidence) -> Iterator[Check]:
    names = ("A pod runs on every node", "Pods reach pods on other nodes", "Pod addresses are inside the pod network", "DNS and Services work in a pod")
    if evidence.pods is None:
        reason = "not checked in check mode" if evidence.cluster.get("reachable") else NOT_CHECKED
        yield from (Check(name, None, reason) for name in names)
        return
    pods, connections, dns = (evidence.pods[part] for part in ("pods", "connections", "dns"))
    missing = [evidence.pods["error"]] if evidence.pods.get("error") else []
    missing += _together((f"not on {pod['node']}", pod["error"]) for pod in pods if not pod["address"])
    yield _judge(names[0], missing, f"{len(pods)} pods")

    lost = _together((f"{entry['from_node']} to {entry['to_node']} ({entry['address']})", entry["error"]) for entry in connections if not entry["ok"])
    if not connections and len(evidence.plan["nodes"]) > 1:
        lost = ["nothing could be tested"]
    hints = ["see the pod network's pods on these nodes", *_wrong_checksums(evidence)] if connections and lost else []
    yield _judge(names[1], lost + hints, f"{len(connections)} connections")

    networks = [ipaddress.ip_network(subnet) for subnet in evidence.cluster["pod_subnets"]]
    addresses = {address: pod["node"] for pod in pods for address in pod["addresses"]}
    outside = [f"{address} on {node}" for address, node in addresses.items() if not any(ipaddress.ip_address(address) in network for network in networks)]
    subnets = _listed(evidence.cluster["pod_subnets"])
    strays = [f"{_listed(outside)} outside {subnets}: see /etc/cni/net.d on these nodes"] if outside else []
    yield _judge(names[2], strays, f"{len(addresses)} in {subnets}") if networks else Check(names[2], None, "not checked: the cluster has no podSubnet")

    unanswered = _together((f"on {entry['node']}", entry["error"]) for entry in dns if not entry["ok"]) if dns else ["nothing could be tested"]
    hint = ["see `kubectl --namespace kube-system get pods -l k8s-app=kube-dns` and kube-proxy on these nodes"] if dns and unanswered else []
    judged = _judge(names[3], unanswered + hint, f"the API server's Service is found by name and answers in {len(dns)} pods")
    serving = evidence.pods.get("dns_nodes", [])
    if judged.passed and len(serving) == 1 and len(evidence.planned(control_plane=True)) > 1:
        advice = "`kubectl --namespace kube-system rollout restart deployment coredns` spreads its replicas"
        judged = Check(names[3], True, f"but CoreDNS runs only on {serving[0]}, so DNS would stop with that node; {advice}", warning=True)
    # With dns.disabled, the cluster has a DNS of its owner's, or none.
    without_dns = dns and not any(entry["ok"] for entry in dns) and evidence.plan["inputs"].get("kubeadm_config", {}).get("dns", {}).get("disabled")
    yield Check(names[3], True, "no pod resolves a Service, and kubeadm installs no DNS (dns.disabled)", warning=True) if without_dns else judged


def _dual_stack(evidence: Evidence) -> Iterator[Check]:
    """The Service `kubernetes` has only the first family."""
    services = evidence.pods.get("services") if evidence.pods else None
    if not evidence.pods or not services:
        return
    single = [(f"on {pod['node']}", "a pod has only one address; see /etc/cni/net.d there") for pod in evidence.pods["pods"] if len(pod["addresses"]) == 1]
    unanswered = [(f"on {one['node']}", f"an {one['family']} Service does not answer: {one['error']}") for one in services if not one["ok"]]
    fine = f"an {services[0]['family']} Service is found by name and answers in {len(services)} pods"
    yield _judge("Pods and Services have both IP families", _together(single or unanswered), fine)
