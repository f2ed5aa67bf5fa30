# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `reset`: take the cluster off its machines."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset import checks, summary

RESET = Procedure(
    name="reset",
    playbook="quorum.kubeadm.reset",
    # It helps where a cluster was built by half, and where no API server serves.
    aspects=frozenset({"description", "reached", "alone", "volumes"}),
    words=("reset", "remove_packages", TAKEOVER),
    switches=("remove_packages",),
    checks=(check_words, checks.check_reset),
    needs_containerd=lambda situation, _visited: [host for host in situation.nodes if host.in_run],
    resets=lambda situation: [host for host in situation.hosts.values() if host.in_run],
    warnings=checks.warnings,
    closing=summary.closing,
)
