# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of provider IDs, and of members that a controller would never initialise. A Node gets its ID and its taint only when it registers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, TAINT, Cloud, findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.controller import warn_of_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.kubelets import INSTANCE_TYPE, is_external, provider_id, users_flag, users_provider_id
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _cloud(situation: Situation) -> Cloud | None:
    """Not in a restore, which gives the snapshot's Nodes the IDs of today's machines."""
    cluster: Mapping[str, Any] = {} if "restoring" in situation.request.procedure.aspects else situation.request.cluster or {}
    cloud: Cloud | None = cluster.get("cloud")
    return cloud


def _check_inputs(situation: Situation) -> Iterator[Problem]:
    for host in situation.nodes:
        own, other = host.inputs.provider_id, users_provider_id(host.inputs)
        if own and other and own != other:
            wrong = f"is {own}, but cluster_kubelet_config or cluster_kubeadm_node_config has {other}"
            yield Problem(f"cluster_provider_id of {host.host}", wrong, "keep one of them")
        if situation.inputs.cloud_controller and users_flag(host.inputs, EXTERNAL["name"]) not in (None, EXTERNAL["value"]):
            yield Problem(f"cluster_kubeadm_node_config of {host.host}", "has a cloud-provider that contradicts cluster_cloud_controller", "leave it out")
    for value, hosts in grouped(situation.nodes, lambda host: provider_id(host.inputs)).items():
        if len(hosts) > 1 and any(situation.hosts[host].inputs.provider_id for host in hosts):
            yield Problem(f"cluster_provider_id of {listed(hosts)}", f"is {value} for all of them", "give each host the ID of its own instance")


def _check_against_nodes(situation: Situation, ids: dict[str, str]) -> Iterator[Problem]:
    members, known = {host.host for host in situation.members}, {host.name for host in situation.nodes}
    strangers = {value: name for name, value in ids.items() if name not in known}
    for host in (host for host in situation.nodes if host.in_run and host.inputs.provider_id):
        subject, own, there = f"cluster_provider_id of {host.host}", host.inputs.provider_id, ids.get(host.name)
        if host.host in members and there and there != own:
            again = f"drain it, and run `kubectl delete node {host.name}` and `ansible-playbook quorum.kubeadm.site`, which registers it again"
            yield Problem(subject, f"is {own}, but its Node has {there}, which cannot change", f"write that; if the Node is wrong, {again}")
        elif own in strangers and there != own:
            write = f"correct it; if that was this machine's former name, run `{remove_command([strangers[own]])}` first"
            yield Problem(subject, f"is {own}, which the Node {strangers[own]} has", write)


def _passed_over(situation: Situation, cloud: Cloud) -> list[Host]:
    """The members that are left to the controller, and have neither its taint nor a sign of its work."""
    labels = {node["name"]: node.get("labels", {}) for node in situation.request.cluster["nodes"]} if situation.request.cluster else {}
    external = set(cloud["external"])
    return [
        host
        for host in situation.members
        if is_external(situation.inputs, host.inputs) and host.name in cloud["provider_ids"] and host.name not in cloud["uninitialised"]
        if INSTANCE_TYPE not in labels.get(host.name, {}) and not (cloud["provider_ids"][host.name] and host.name in external)
    ]


def _patch(host: Host) -> str:
    return f"""`kubectl patch node {host.name} -p '{{"spec":{{"providerID":"{provider_id(host.inputs)}"}}}}'`"""


def _never_initialised(host: Host, cloud: Cloud) -> Problem:
    patch = f"{_patch(host)} and " if provider_id(host.inputs) and not cloud["provider_ids"][host.name] else ""
    wrong = "has joined without a cloud controller manager, which would never initialise it"
    write = f"run {patch}`kubectl taint node {host.name} {TAINT}=true:NoSchedule`; it then takes no new pods until the controller runs"
    return Problem(host.host, wrong, write)


def check_nodes(situation: Situation) -> Iterator[Problem]:
    """The user's own flags and fields were accepted by earlier releases, and so are only warned of."""
    yield from _check_inputs(situation)
    if cloud := _cloud(situation):
        yield from _check_against_nodes(situation, cloud["provider_ids"])
        refused = _passed_over(situation, cloud) if situation.inputs.cloud_controller else []
        yield from (_never_initialised(host, cloud) for host in refused if not cloud["provider_ids"][host.name])


def warn_of_nodes(situation: Situation) -> Iterator[str]:
    if "building" not in situation.request.procedure.aspects:
        return
    yield from warn_of_controller(situation)
    members = {host.host for host in situation.members}
    new = [host for host in situation.nodes if host.inputs.provider_id and host.host not in members]
    if odd := [host.host for host in new if not re.fullmatch(r"[\w.-]+://.*[^/]", host.inputs.provider_id)]:
        yield f"cluster_provider_id of {listed(odd)} does not have the usual form, PROVIDER://INSTANCE. A Node's ID cannot be changed after it has joined."
    if (cloud := _cloud(situation)) is None:
        return
    passed_over = {host.host: host for host in _passed_over(situation, cloud)}
    yield from (f"{_never_initialised(host, cloud)}." for host in passed_over.values())
    for host in situation.members:
        if host.inputs.provider_id and cloud["provider_ids"].get(host.name) == "" and host.host not in passed_over:
            yield f"{host.host}: its Node has registered without cluster_provider_id; to set it, run {_patch(host)}."
    for one in findings(cloud, [host.name for host in situation.members if host.name in cloud["deleted"]]):
        yield f"{listed(one.names)}: {one.title}. It will do so again unless cluster_provider_id or the controller's settings have been corrected."
