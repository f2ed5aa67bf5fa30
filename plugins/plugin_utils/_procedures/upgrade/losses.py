# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of the nodes that an upgrade would lose."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ADDONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings, containerd_settings, kubeadm_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import corefile


def losses(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    # A trial and its rollback edit three lines of each manifest.
    if "trial" in seen.plan:
        return {}
    for host in seen.plan["todo"]:
        if host in seen.found:
            containerd_settings.check(host, seen.plan, seen.found[host], discards, findings)
    if not discards:
        kubeadm_settings.check_compared(seen, findings)
    report = addon_settings.report_in(seen.files)
    addon_settings.check(seen.plan, report, list(ADDONS), discards, findings)
    findings.obstacles += corefile.obstacles(seen, report)
    return kubeadm_settings.check_upgrade(seen, discards, findings)
