# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of Helm releases that need no Helm, and of the pod networks that have a name."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import chart_source, pod_network_chart
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import is_remote, normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# What container runtimes and their packages put into /etc/cni/net.d.
OF_RUNTIMES = re.compile("podman|crio|containerd|nerdctl|loopback")
STAYS = "its pods would lose their connections, and keep addresses that the new network gives out again"


def _problem(subject: str, error: RefusedValue) -> Problem:
    wrong, _semicolon, write = str(error).rpartition("; ")
    return Problem(subject, wrong, write)


def check_charts(situation: Situation) -> Iterator[Problem]:
    if "restoring" in situation.request.procedure.aspects:
        return
    bundle, network = pod_network_chart.chart_bundle(situation), pod_network_chart.release(situation)
    items = [(f"{item['name']} in cluster_charts", item) for item in situation.inputs.charts]
    for subject, item in items if network else ():
        if item["name"] == situation.inputs.pod_network:
            yield Problem(subject, "is the release of cluster_pod_network", "delete it, and write its values into cluster_pod_network_values")
    for key in ("podCidr", "podCidrv6"):
        if network and key in network["values"] and situation.inputs.pod_network_values.get(key, network["values"][key]) != network["values"][key]:
            yield Problem("cluster_pod_network_values", f"has a {key} that differs from cluster_pod_subnets", "leave it out")
    items += [("the chart of cluster_pod_network", network)] if network else []
    if bundle_checks.is_refused(situation):
        return
    # Those of other architectures have the chart's images only if they were made with it.
    directories = dict.fromkeys([bundle, *bundle_checks.with_list(situation)]) if items else {}
    for subject, item in items:
        try:
            for directory in directories if is_remote(normalized(item)) else [bundle]:
                chart_source.wanted(item, directory)
        except RefusedValue as error:
            yield _problem(subject, error)
    if items and bundle:
        try:
            chart_source.helm_checksum(bundle)
        except RefusedValue as error:
            yield _problem("cluster_bundle_path", error)


def configurations(situation: Situation) -> set[str]:
    """The files of pod networks in /etc/cni/net.d of the members."""
    return {file for host in situation.members if host.found for file in host.found["condition"]["leftovers"]["cni"] if not OF_RUNTIMES.search(file)}


def check_same_pod_network(situation: Situation) -> Iterator[Problem]:
    living, name = situation.request.cluster, situation.inputs.pod_network
    row = POD_NETWORKS.get(name)
    if row is None or not living or not living["reachable"] or row.daemon_set in living["addons"] or "cluster_pod_network" in situation.refused_inputs:
        return
    files = configurations(situation)
    running = next((other for other, one in POD_NETWORKS.items() if one.daemon_set in living["addons"]), None)
    if running:
        wrong = f"is {name}, but the cluster runs {POD_NETWORKS[running].title}, which cannot be replaced: {STAYS}"
        yield Problem("cluster_pod_network", wrong, f"write {running}, or none to manage the pod network yourself")
    elif files and row.configuration not in files:
        wrong = f"is {name}, but the nodes have another pod network ({listed(sorted(files))} in /etc/cni/net.d), which cannot be replaced: {STAYS}"
        yield Problem("cluster_pod_network", wrong, "write manifests or none; if that network is gone, delete its files")


def check_pod_network_hosts(situation: Situation) -> Iterator[Problem]:
    inputs = situation.inputs
    row = POD_NETWORKS.get(inputs.pod_network)
    own = inputs.pod_network_values.get("flannel")
    chooses = inputs.pod_network == "flannel" and not (isinstance(own, dict) and "args" in own)
    interfaces = pod_network_chart.flannel_interfaces(situation)
    for host in situation.nodes:
        if row is None or host.found is None or not host.in_run:
            continue
        if any(row.kernel) and tuple(map(int, re.findall(r"\d+", host.found["kernel"])[:2])) < row.kernel:
            yield Problem(host.host, f"has Linux {host.found['kernel']}, and {row.title} needs {row.kernel[0]}.{row.kernel[1]}", "install a later kernel")
        there = {one["name"] for one in host.found["interfaces"]}
        taken = next((name for name in interfaces if name in there), None) if interfaces else pod_network_chart.flannel_default(situation, host)
        if chooses and host.interface and taken != host.interface:
            write = "write flannel.args into cluster_pod_network_values: --ip-masq, --kube-subnet-mgr, and --iface=ADDRESS for each node"
            yield Problem(host.host, f"has its address on {host.interface}, and Flannel would use {taken or 'no interface'}", write)
