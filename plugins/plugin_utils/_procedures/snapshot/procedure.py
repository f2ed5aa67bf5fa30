# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `snapshot`: archive etcd and the cluster's keys on the controller."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.archive_place import why_no_backup
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot import checks

SNAPSHOT = Procedure(
    name="snapshot",
    playbook="quorum.kubeadm.snapshot",
    # A cluster of which something is broken needs one most.
    aspects=frozenset({"one cluster", "serving", "existing"}),
    needs_hosts=False,
    words=("snapshot_encrypt",),
    switches=("snapshot_encrypt",),
    checks=(check_words, checks.check_archiving),
    planned=lambda situation: {"encrypts_archive": checks.encrypts(situation), "records_archive": not why_no_backup(situation)},
    warnings=checks.warnings,
    needs_stacked_etcd=lambda _situation, _visited: "snapshot reads the member on a control plane",
)
