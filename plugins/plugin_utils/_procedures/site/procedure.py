# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `site`: build the cluster, or let further hosts join it."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.volume_checks import ABANDON_VOLUMES, check_abandoned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS, IGNORE_ADMISSION, TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import checks, losses, plan, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import trial

SITE = Procedure(
    name="site",
    playbook="quorum.kubeadm.site",
    aspects=frozenset(
        {"description", "reached", "machines", "one cluster", "registered", "building", "serving", "unchanged", "alone", "encrypting", "volumes"}
    ),
    gives_steps=True,
    words=(TAKEOVER, DISCARD_SETTINGS, ABANDON_VOLUMES, IGNORE_ADMISSION),
    switches=(ABANDON_VOLUMES,),
    owns_prefix=False,
    obstacles=(check_abandoned, trial.check_joining),
    needs_stacked_etcd=checks.needs_stacked_etcd,
    needs_containerd=lambda situation, _visited: [host for host in situation.nodes if host.in_run],
    losses=losses.losses,
    questions=lambda _host, _words: {"stored_secrets": True},
    planned=plan.planned,
    warnings=checks.warnings,
    summary=summary.summary,
)
