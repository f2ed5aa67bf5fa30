# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `reboot`: reboot the nodes one after the other."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DRAIN_WORDS, IGNORE_ADMISSION, STOP_WORDS, TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot import plan

REBOOT = Procedure(
    name="reboot",
    playbook="quorum.kubeadm.reboot",
    aspects=WALKS,
    walks=True,
    drains=True,
    words=(TAKEOVER, *DRAIN_WORDS, "reboot_all", "reboot_update", "reboot_command", "reboot_boot_id_command", "reboot_timeout", IGNORE_ADMISSION, *STOP_WORDS),
    switches=("reboot_all", "reboot_update"),
    numbers=("reboot_timeout",),
    visits_proxies=True,
    independent=True,
    repeated_words=("reboot_all", "reboot_update"),
    obstacles=(plan.check_controller,),
    questions=lambda _host, _words: {"reboot_hint": True},
    todo=plan.todo,
    warnings=plan.warnings,
)
