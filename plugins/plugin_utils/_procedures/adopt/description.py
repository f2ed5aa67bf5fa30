# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps from facts to a checked description of a cluster."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import KUBESPRAY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority_checks import warn_of_siblings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings, drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import (
    discovery,
    documents,
    endpoint,
    forwarded_ports,
    hand_edits,
    machines,
    software,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts, RefusedAdoption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.procedure import VERIFY

# Returns the plan of a request, or the problems that refuse it.
Planner = Callable[[Request], tuple[Mapping[str, Any] | None, list[Problem]]]
# Inputs that stay with each host even if all have the same: a host that is added later is to get its own.
NOT_SHARED = ("container_runtime", "statistics_address", "vrrp_interface", "firewall_ports", "node_labels", "node_taints", "provider_id")


def _note_limits(facts: Facts, description: Description) -> None:
    if facts.has_external_etcd:
        description.note("stays", "etcd", "is external: its operator upgrades, defragments and restores it, and renews the API servers' client certificate")
    directory = description.get("kubeadm_config").get("certificatesDir")
    if directory:
        description.note("unmanaged", "restore", f"does not support a cluster whose certificatesDir is {directory}")
    for host in description.nodes:
        for warning in warn_of_siblings(authorities_of(facts.found.get(host))["trusted"]):
            description.note("stays", "CA", warning, host)
        if host in description.groups["control_planes"] and host in facts.without_ca_key:
            why = "is external (there is no ca.key), which is not supported yet: kubeadm cannot renew or issue certificates"
            description.note("unmanaged", "cluster CA", why, host)
        if not facts.has_kubeadms_kubelet(host):
            why = f"the kubelet reads {facts.found[host]['kubelet'].get('config')} and not kubeadm's file, so upgrade and reconfigure refuse to run"
            description.note("unmanaged", "Kubespray" if facts.text(host, KUBESPRAY) else "kubelet", why, host)
        for name in facts.directory(host, f"/{MANIFESTS}"):
            if not name.startswith(".") and name not in (f"{component}.yaml" for component in STATIC_PODS):
                description.note("stays", "static pod", os.path.splitext(name)[0] if name.endswith((".yaml", ".yml")) else name, host)


def draft(facts: Facts) -> Description:
    """Describe a cluster by its ConfigMaps, and by the files that the collection has written on its hosts."""
    description = discovery.nodes(facts)
    documents.describe_cluster(facts, description)
    endpoint.describe(facts, description)
    forwarded_ports.describe(facts, description)
    machines.describe_swap(facts, description)
    documents.describe(facts, description)
    software.describe(facts, description)
    machines.describe(facts, description)
    _note_limits(facts, description)
    discovery.note_hosts(facts, description)
    _share(facts, description)
    documents.leave_defaults_open(facts, description)
    return description


def _share(facts: Facts, description: Description) -> None:
    """Move what all nodes have alike from the hosts to the group."""
    nodes = [host for host in description.nodes if host in facts.found]
    for name, value in list(description.hosts.get(nodes[0], {}).items()):
        if name not in NOT_SHARED and all(description.get(name, host) == value for host in nodes):
            description.set(**{name: value})
            for host in nodes:
                description.set(host, **{name: value})


def refine(facts: Facts, description: Description, seen: drift.Seen) -> None:
    """Add what differs on the nodes from the plan of the draft."""
    read = {
        host: {**answer, "files": [file for file in answer["files"] if facts.has_kubeadms_kubelet(host) or file["path"].startswith(drift.MANIFESTS)]}
        for host, answer in seen.files.items()
    }
    hand_edits.describe(seen._replace(files=read), facts, description)
    for host, answer in seen.files.items():
        if answer["problem"]:
            description.note("unmanaged", "hand edits", f"are unknown, because kubeadm fails: {answer['problem']}", host)
    hand_edits.describe_addons(addon_settings.report_in(seen.files), description)
    # What an only node has may be true of it alone, such as its providerID.
    if len(seen.files) > 1:
        _share(facts, description)


def _planned(facts: Facts, description: Description, procedure: Procedure, planner: Planner) -> tuple[Mapping[str, Any] | None, list[Problem]]:
    """Run the input reader and a procedure's checks on a description."""
    with TemporaryDirectory() as directory:
        for name, text in description.patches.items():
            Path(directory, name).write_text(text, encoding="utf-8")
        return planner(description.request(facts, procedure, **({"kubeadm_patches": directory} if description.patches else {})))


def checked_plan(facts: Facts, description: Description, planner: Planner) -> Mapping[str, Any]:
    """The plan of `verify`. An inventory that even this procedure refuses is of no use."""
    plan, problems = _planned(facts, description, VERIFY, planner)
    if plan is None:
        raise RefusedAdoption(*(problem._replace(subject=f"the inventory for this cluster would be refused: {problem.subject}") for problem in problems))
    return plan


def refusals_of_site(facts: Facts, description: Description, planner: Planner) -> list[Problem]:
    """What the owner has to do before `site` takes the inventory."""
    return _planned(facts, description, SITE, planner)[1]
