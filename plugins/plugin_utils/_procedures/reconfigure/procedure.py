# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `reconfigure`: apply the inventory's settings to an existing cluster."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.change_checks import check_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import token_issuers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import reservations, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import (
    DISCARD_SETTINGS,
    DRAIN_WORDS,
    IGNORE_ADMISSION,
    STOP_WORDS,
    TAKEOVER,
    WALKS,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure import checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.checks import IGNORE_CHANGED_ANSWERS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.summary import summary

RECONFIGURE = Procedure(
    name="reconfigure",
    playbook="quorum.kubeadm.reconfigure",
    aspects=WALKS | {"building", "encrypting", "new settings", "requests"},
    walks=True,
    drains=True,
    needs_drain=lambda situation: bool(situation.request.drained),
    stops_proxy=False,
    words=(TAKEOVER, *DRAIN_WORDS, DISCARD_SETTINGS, IGNORE_ADMISSION, IGNORE_CHANGED_ANSWERS, *STOP_WORDS),
    switches=(IGNORE_CHANGED_ANSWERS,),
    writes=("/etc", "/var/lib"),
    checks_after=((check_version, checks.check_etcd_tag),),
    needs_stacked_etcd=checks.needs_stacked_etcd,
    needs_containerd=lambda _situation, visited: visited,
    losses=checks.losses,
    summary=summary,
    planned=lambda situation: {
        "reconfigure": {
            "further": token_issuers.needs_another_step(situation) or timings.needs_another_step(situation),
            "room": reservations.room_needed(situation),
        }
    },
)
