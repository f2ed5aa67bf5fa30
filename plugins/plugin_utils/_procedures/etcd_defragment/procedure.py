# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `etcd_defragment`: defragment the members of etcd one after the other."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import STOP_WORDS, TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.etcd_defragment import plan

ETCD_DEFRAGMENT = Procedure(
    name="etcd_defragment",
    playbook="quorum.kubeadm.etcd_defragment",
    aspects=WALKS,
    walks=True,
    stops_proxy=False,
    words=(TAKEOVER, "etcd_defragment_above", *STOP_WORDS),
    numbers=(plan.ABOVE,),
    left_behind_notice=plan.left_behind_notice,
    needs_stacked_etcd=lambda _situation, _visited: "etcd_defragment works on the members on control planes",
    checks=(plan.check_topology,),
    todo=plan.todo,
    notes=plan.notes,
)
