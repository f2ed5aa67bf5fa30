# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan as it is printed before anything changes."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.replaced_node import KEPT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines import new_nodes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import by_name, changes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.security_profile import PROFILES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.course import what_is_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures import removal, restoration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render import encryption


def _verb(hosts: Sequence[str], one: str, several: str) -> str:
    return one if len(hosts) == 1 else several


def _summary(situation: Situation) -> list[str]:
    """The plan as it is printed: one line for each thing that hosts do, and one alone where they do nothing."""
    inputs, course, following = situation.inputs, situation.course, situation.upgrade
    if following and following["nodes"]:
        further = f", and then to {', '.join(following['further'])}" if following["further"] else ""
        begun = "goes on with the upgrade of" if situation.upgrade_under_way else "upgrades"
        there = situation.configured_version
        way = f"to Kubernetes {following['version']}" if there == following["version"] else f"from Kubernetes {there} to {following['version']}"
        return [f"Plan: {begun} the cluster {inputs.name} {way}{further}."]
    if not situation.request.procedure.gives_steps:
        return encryption.summary(situation) or removal.summary(situation)
    cluster = f"the cluster {inputs.name} (Kubernetes {inputs.kubernetes_version})"
    if not course.initialise and not course.joining and not course.registering:
        return [f"Plan: every host of this run belongs to {cluster} already; none has to join."]
    restored = situation.request.restoration
    control_planes, workers = situation.joining_as(control_plane=True), situation.joining_as(control_plane=False)
    left = grouped((situation.hosts[host] for host in course.registering), lambda host: what_is_left(host, situation.request.cluster, restored is not None))
    replacing = [host.host for host in situation.replacing if host.host not in course.reset]
    proxies = [proxy.host for proxy in situation.proxies if proxy.in_run]
    rows = [
        ([course.primary] if course.initialise else [], "begins with the snapshot" if restored else "initialises the cluster"),
        (course.reset, f"{_verb(course.reset, 'has', 'have')} an unfinished kubeadm, which is cleaned first"),
        (replacing, f"{_verb(replacing, 'takes', 'take')} the place of {_verb(replacing, 'a node that is dead', 'nodes that are dead')}"),
        (control_planes, _verb(control_planes, "joins as a control plane", "join as control planes, one after the other")),
        (workers, _verb(workers, "joins as a worker", "join as workers")),
        *((hosts, text) for text, hosts in left.items()),
        (proxies, _verb(proxies, "runs HAProxy", "run HAProxy")),
    ]
    address = f" ({inputs.endpoint_address})" if inputs.endpoint_address else ""
    endpoint = f"{inputs.endpoint_name}{address}, port {situation.endpoint_port}: {situation.endpoint_type.meaning}"
    grows = "hosts join" if course.joining else "complete"
    heading = f"Plan: build {cluster}." if course.initialise else f"Plan: {grows} {cluster}, which {course.primary} serves."
    if restored and restored.snapshot:
        kept = list(restored.replaced)
        rows.append((kept, f"{_verb(kept, 'stops', 'stop')} first; what {_verb(kept, 'it has', 'they have')} is kept in {KEPT}"))
        rows.append((["lost"], restoration.lost(restored.snapshot, situation.request.now)))
        heading = f"Plan: restore {cluster} from {restored.snapshot['path']}."
    return [heading, *aligned([*rows, *new_nodes.summary_rows(situation), (["endpoint"], endpoint)])]


def _beside_profile(situation: Situation) -> list[str]:
    """What the inventory has otherwise than its security profile, where that counts."""
    profile = situation.inputs.security_profile
    other: dict[str, dict[str, None]] = {}
    for name, preset in PROFILES[profile].items() if "building" in situation.request.procedure.aspects else ():
        for value in [getattr(inputs, name) for inputs in (situation.inputs, *(host.inputs for host in situation.nodes)) if hasattr(inputs, name)]:
            # What the user has besides is nothing that the profile would have otherwise.
            other.setdefault(name, {}).update({change.path: None for change in changes(by_name(preset), by_name(value)) if change.there})
    own = [f"{PREFIX}{name}{f' ({listed(fields)})' if any(fields) else ''}" for name, fields in other.items() if fields]
    return [f"Plan: the inventory overrides the security profile {profile} in {listed(own)}."] if own else []
