# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of `site` as it is printed."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding import plan as forwarding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import new_nodes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import evictions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.course import what_is_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _evictions(situation: Situation) -> list[tuple[list[str], str]]:
    is_due = evictions.completion(without_secrets(situation.inputs), situation.request.cluster or {})
    return [(["lost nodes"], "pods that lose nothing by it are evicted early, while a worker is left")] if is_due else []


def summary(situation: Situation, first: str = "initialises the cluster", heading: str = "", further: Iterable[tuple[list[str], str]] = ()) -> list[str]:
    """The plan as it is printed: one line for each thing that hosts do, and one alone where they do nothing.

    `restore` has its own words for what the first control plane does, its own heading, and further rows.
    """
    inputs, course = situation.inputs, situation.course
    cluster = f"the cluster {inputs.name} (Kubernetes {inputs.kubernetes_version})"
    members = [host.host for host in dedicated.joining(situation)]
    ports = [*forwarding.summary_rows(situation), *_evictions(situation)]
    if not course.initialise and not course.joining and not course.registering and not members:
        return [f"Plan: every host of this run belongs to {cluster} already; none has to join.", *aligned(ports)]
    restored = situation.request.restoration
    control_planes, workers = situation.joining_as(control_plane=True), situation.joining_as(control_plane=False)
    left = grouped((situation.hosts[host] for host in course.registering), lambda host: what_is_left(host, situation.request.cluster, restored is not None))
    replacing = [host.host for host in situation.replacing if host.host not in course.reset]
    proxies = [proxy.host for proxy in situation.proxies if proxy.in_run]
    rows = [
        (members, verb(members, "joins etcd", "join etcd, one after the other")),
        ([course.primary] if course.initialise else [], first),
        (course.reset, f"{verb(course.reset, 'has', 'have')} an unfinished kubeadm run, which is reset first"),
        (replacing, f"{verb(replacing, 'takes', 'take')} the place of {verb(replacing, 'a dead node, which is', 'dead nodes, which are')} removed first"),
        (control_planes, verb(control_planes, "joins as a control plane", "join as control planes, one after the other")),
        (workers, verb(workers, "joins as a worker", "join as workers")),
        *((hosts, text) for text, hosts in left.items()),
        (proxies, verb(proxies, "runs HAProxy", "run HAProxy")),
    ]
    address = f" ({inputs.endpoint_address})" if inputs.endpoint_address else ""
    endpoint = f"{situation.endpoint_host}{address}, port {situation.endpoint_port}: {situation.endpoint_type.meaning}"
    grows = "hosts join" if course.joining or members else "complete"
    usual = f"Plan: build {cluster}." if course.initialise else f"Plan: {grows} {cluster}, which {course.primary} serves."
    etcd = [] if situation.etcd.ours else [(["etcd"], f"{situation.etcd.meaning}, who also backs it up and upgrades it")]
    return [heading or usual, *aligned([*rows, *etcd, *further, *new_nodes.summary_rows(situation), (["endpoint"], endpoint), *ports])]
