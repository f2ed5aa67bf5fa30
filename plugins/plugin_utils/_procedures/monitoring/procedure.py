# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `monitoring`: write the scrape configuration, the alert rules and the dashboard on the controller."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.monitoring import files

OUTPUT, RELEASE = "monitoring_output", "monitoring_release"


def _directory(situation: Situation) -> Path:
    """One for each cluster, so that no prometheus.yml of the user's is replaced."""
    return Path(os.path.abspath(os.path.expanduser(str(situation.request.words.get(OUTPUT) or "monitoring")))) / situation.inputs.name


def _release(situation: Situation) -> str:
    return str(situation.request.words.get(RELEASE) or "")


def check_monitoring(situation: Situation) -> Iterator[Problem]:
    if not situation.inputs.metrics_networks and "cluster_metrics_networks" not in situation.refused_inputs:
        write = f"write the address of Prometheus, or [pods, nodes] if it runs in the cluster, and {situation.run_apply}"
        yield Problem("cluster_metrics_networks", "is not set, so there is nothing to scrape", write)
    if wrong := kubeconfig.unwritable(_directory(situation)):
        yield Problem(f"-e {OUTPUT}", wrong, "write another directory on the controller")
    if not re.fullmatch("([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?", _release(situation)):
        yield Problem(f"-e {RELEASE}", "is not the name of a Helm release", "write the name under which kube-prometheus-stack is installed")
    if unknown := [name for name, host in situation.hosts.items() if not host.address]:
        yield Problem(
            listed(unknown),
            verb(unknown, "does not answer, so its address is unknown", "do not answer, so their addresses are unknown"),
            verb(unknown, "set its cluster_node_address, or run again when it answers", "set their cluster_node_address, or run again when they answer"),
        )


def warnings(situation: Situation) -> Iterator[str]:
    if missing := [name for name, host in situation.hosts.items() if host.found and not host.found.get("exposes_metrics")]:
        yield f"{listed(missing)}: no metrics are exposed yet; {situation.run_apply}."


def planned(situation: Situation) -> dict[str, Any]:
    directory, release = _directory(situation), _release(situation)
    written = files.for_operator(situation, release) if release else files.for_prometheus(situation)
    return {"monitoring": {"directory": str(directory), "files": written, "token": "" if release else files.TOKEN}}


def closing(situation: Situation) -> list[str]:
    directory = _directory(situation)
    if _release(situation):
        lines = ["Apply the manifests in the namespace of kube-prometheus-stack:", f"  kubectl apply --namespace NAMESPACE -f {directory / files.MANIFESTS}"]
        if situation.inputs.pods_use_endpoint:
            value = f"kubeApiServer.serviceMonitor.selector.matchLabels.provider={files.PROVIDER}"
            lines += [f"To scrape each API server, set the chart's value {value}, and run:", f"  kubectl apply -f {directory / files.API_SERVERS}"]
        return lines
    return [f"Files for Prometheus and Grafana, in {directory}:", *aligned(([name], purpose) for name, purpose in files.PURPOSES.items())]


MONITORING = Procedure(
    name="monitoring",
    playbook="quorum.kubeadm.monitoring",
    aspects=frozenset({"description", "one cluster", "serving", "existing"}),
    needs_hosts=False,
    words=(OUTPUT, RELEASE),
    owns_prefix=False,
    checks=(check_monitoring,),
    warnings=warnings,
    planned=planned,
    closing=closing,
)
