# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cloud controller manager is installed, and in time."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import CONTROLLER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.kubelets import is_external
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

INPUT, ELSEWHERE = "cluster_cloud_controller", "external"
OTHERWISE = f"if you install it in another way, write {INPUT}: {ELSEWHERE}"


def _releases(situation: Situation, early: bool) -> list[str]:
    items = [item for item in map(normalized, situation.inputs.charts) if item.get("state") != "absent"]
    return [item["name"] for item in items if item.get("before_pod_network", False) == early]


def _may_mention_cloud(source: str) -> bool:
    try:
        return b"cloud" in read_file(source)
    except OSError:  # a URL or a directory
        return True


def _may_come_early(situation: Situation) -> bool:
    """Whether anything that precedes CoreDNS may be the controller. Its manifest has the word cloud, at least in its name or its flag."""
    inputs = situation.inputs
    manifests = inputs.pod_network_manifests if inputs.pod_network == "manifests" else []
    static_pods = [name for host in situation.control_planes if host.found for name in host.found["condition"]["leftovers"]["static_pods"]]
    static_pods += [file["path"] for file in inputs.files if MANIFESTS in file["path"]]
    in_manifest = any(_may_mention_cloud(source) for source in manifests)
    return bool(_releases(situation, early=True) or static_pods or in_manifest)


def _check_release(situation: Situation, name: str) -> Iterator[Problem]:
    early, late = _releases(situation, early=True), _releases(situation, early=False)
    if name in late and name not in early:
        wrong = "is the cloud controller manager, and would start too late: the pod network and CoreDNS wait for it"
        yield Problem(f"{name} in cluster_charts", wrong, "add before_pod_network: true")
    elif name not in early:
        write = f"write the name of the controller's release ({listed([*early, *late])})" if early or late else "add the controller's chart there"
        yield Problem(INPUT, f"is {name}, but cluster_charts installs no such release", f"{write}; {OTHERWISE}; without a controller, leave it out")


def _check_own_flag(situation: Situation) -> Iterator[Problem]:
    """Without the input, only a new cluster is refused whose every node would wait in vain."""
    inputs, late = situation.inputs, _releases(situation, early=False)
    if inputs.pod_network == "none" or not all(is_external(inputs, host.inputs) for host in situation.nodes) or _may_come_early(situation):
        return
    subject, wrong = "cluster_kubeadm_node_config", "has cloud-provider: external, so nodes take no pods until a cloud controller manager has initialised them"
    if not late:
        write = f"add its chart to cluster_charts with before_pod_network: true, and write the release's name into {INPUT}; {OTHERWISE}"
        yield Problem(subject, f"{wrong}, but the inventory installs none", write)
    elif inputs.pod_network == "calico":
        write = f"add before_pod_network: true to the controller's release; {OTHERWISE}"
        yield Problem(subject, f"{wrong}, but {listed(late)} would be installed only after Calico, which waits for that", write)


def check_controller(situation: Situation) -> Iterator[Problem]:
    name = situation.inputs.cloud_controller
    refused = {INPUT, "cluster_charts", "cluster_files", "cluster_pod_network", "cluster_pod_network_manifests"} & situation.refused_inputs
    if refused or "restoring" in situation.request.procedure.aspects:
        return
    if name and name != ELSEWHERE:
        yield from _check_release(situation, name)
    elif not name and situation.is_new:
        yield from _check_own_flag(situation)


def warn_of_controller(situation: Situation) -> Iterator[str]:
    inputs = situation.inputs
    if situation.is_new and not any(is_external(inputs, host.inputs) for host in situation.nodes):
        for name in filter(CONTROLLER.search, [*_releases(situation, early=True), *_releases(situation, early=False)]):
            yield f"{name} in cluster_charts seems to be a cloud controller manager. It initialises no node unless you write {INPUT}: {name}."


def planned(situation: Situation) -> dict[str, Any]:
    """Whether `site` waits for the controller, and `after` which step that must work: it may need the pod network, or be among the last charts."""
    inputs, cluster = situation.inputs, situation.request.cluster
    has_network = bool(cluster and any(node["ready"] for node in cluster["nodes"]))
    if (inputs.pod_network == "none" and not has_network) or not any(is_external(inputs, host.inputs) for host in situation.nodes):
        return {}
    early = _releases(situation, early=True)
    may_be_late = not inputs.cloud_controller and not any(map(CONTROLLER.search, early)) and _releases(situation, early=False)
    after = "early_charts" if has_network and inputs.cloud_controller in early else "late_charts" if may_be_late else "pod_network"
    return {"cloud_controller": {"after": after}}
