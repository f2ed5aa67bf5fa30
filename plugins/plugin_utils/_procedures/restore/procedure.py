# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `restore`: build the cluster from a snapshot."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption_checks import check_snapshot_keys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_nodes_serve, check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.membership_checks import check_outside_etcd, check_registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS, TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import checks, download, plan, summary

RESTORE = Procedure(
    name=plan.NAME,
    playbook="quorum.kubeadm.restore",
    aspects=frozenset({"description", "reached", "machines", "one cluster", "building", "unchanged", "alone", "encrypting", "restoring"}),
    gives_steps=True,
    words=("restore", "restore_over", plan.AGAIN, download.IDENTITY, TAKEOVER, DISCARD_SETTINGS),
    switches=(plan.AGAIN,),
    checks=(checks.check_first_serves_endpoint, check_snapshot_keys),
    checks_after=((check_registered, check_outside_etcd), (check_nodes_serve, check_words), (check_nodes_serve, checks.check_restoration)),
    questions=plan.questions,
    prepare=plan.prepare,
    planned=plan.planned,
    warnings=summary.warnings,
    summary=summary.summary,
)
