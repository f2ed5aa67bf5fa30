# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of the nodes that `site` would lose."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import containerd_settings, kubeadm_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings


def losses(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    for host, found in seen.found.items():
        containerd_settings.check(host, seen.plan, found, discards, findings)
    if not discards:
        kubeadm_settings.check_compared(seen, findings)
        kubeadm_settings.check_joining(seen, findings)
    return {}
