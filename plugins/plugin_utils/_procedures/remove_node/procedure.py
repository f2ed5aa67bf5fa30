# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `remove_node`: take nodes out of the cluster."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.volume_checks import ABANDON_VOLUMES, check_abandoned, warn_of_abandoned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import (
    DRAIN_WORDS,
    IGNORE_ADMISSION,
    REMOVE,
    STOP_WORDS,
    TAKEOVER,
    WALKS,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node import checks, removal, summary

REMOVE_NODE = Procedure(
    name="remove_node",
    playbook="quorum.kubeadm.remove_node",
    aspects=WALKS | {"volumes"},
    walks=True,
    drains=True,
    words=(TAKEOVER, *DRAIN_WORDS, REMOVE, "remove_packages", ABANDON_VOLUMES, IGNORE_ADMISSION, *STOP_WORDS),
    switches=("remove_packages", ABANDON_VOLUMES),
    # What the others learn when a node is removed (host names, backends, firewall rules) is what `site` writes.
    left_behind_notice=lambda situation, notice: notice.replace(situation.request.procedure.playbook, "quorum.kubeadm.site"),
    checks=(
        checks.check_removed_names,
        checks.check_removed_hosts,
        checks.check_identities,
        checks.check_last_control_plane,
        checks.check_last_etcd_host,
        checks.check_quorum,
        checks.check_endpoint_without,
    ),
    obstacles=(checks.check_endpoint_host, checks.check_floating_hosts, check_abandoned),
    needs_stacked_etcd=checks.needs_stacked_etcd,
    needs_containerd=lambda situation, _visited: situation.leaving,
    resets=lambda situation: situation.leaving,
    todo=lambda situation: [host.host for host in situation.leaving],
    planned=removal.part_of_plan,
    notes=summary.notes,
    warnings=warn_of_abandoned,
    summary=summary.summary,
    closing=summary.closing,
)
