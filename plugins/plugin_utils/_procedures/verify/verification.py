# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge a cluster: what was planned beside what was found, as one line for each thing that has to be true."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import _certificates, _kubelets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.charts import _charts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.edits import _edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.endpoint import _backends, _balancer, _endpoint, _name, _proxies, _vip
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.etcd import _etcd, _room, _snapshots
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import BELOW, Check, Evidence, _judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.extensions import _apis, _exemptions, _webhooks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.monitoring import _metrics, _uploads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.nodes import (
    _control_planes,
    _drift,
    _encryption,
    _hosts,
    _nodes,
    _ports,
    _tokens,
    _workers,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.pods import _dual_stack, _left_behind, _pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.software import _daemons, _repository_keys, _updates


def _errors(evidence: Evidence) -> Iterator[Check]:
    if evidence.errors:
        yield _judge("Everything could be inspected", [f"{subject}: {error}" for subject, error in evidence.errors.items()], "")


def verify(evidence: Evidence) -> list[Check]:
    """All checks that make sense for this cluster, in the order a person would look."""
    if evidence.found and all(found["state"] == "clean" for found in evidence.found.values()) and len(evidence.found) >= len(evidence.plan["nodes"]):
        return [Check("There is a cluster", False, "no host belongs to a cluster: run `ansible-playbook quorum.kubeadm.site`")]
    judges = (
        *(_hosts, _nodes, _workers, _control_planes, _etcd, _room, _snapshots, _uploads, _proxies, _vip, _backends, _ports, _balancer, _name, _endpoint),
        *(_errors, _apis, _webhooks, _exemptions, _pods, _dual_stack, _left_behind),
        *(_charts, _metrics, _tokens, _encryption, _drift, _edits, _daemons, _updates, _repository_keys, _kubelets, _certificates),
    )
    return [check for judge in judges for check in judge(evidence)]


def lines(checks: Iterable[Check]) -> list[str]:
    """The checks as they are printed."""
    marks = {True: "✓", False: "✗", None: "–"}
    return [
        f"{'!' if check.warning else marks[check.passed]} {check.name}:{'' if check.detail.startswith(BELOW) else ' '}{check.detail}" for check in checks
    ]
