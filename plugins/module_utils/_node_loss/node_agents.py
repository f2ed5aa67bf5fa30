# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give kube-proxy and calico-node the kubelet's ping timeouts, or take them away."""

from __future__ import annotations

import json
from collections.abc import Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import pings
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.api_service import dry_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.node_dns import wait_for_rollout


def set_pings(kubectl: Kubectl, live: known.Objects, budgets: Mapping[str, int], waits: bool, check_mode: bool) -> bool:
    """Return whether anything changed. addon_edits puts these fields back after kubeadm, and applying Calico's manifest leaves them alone."""
    changed = False
    for which in (one for one in known.agents(live) if one.name in budgets):
        if edits := pings.edits(live[which], int(budgets[which.name])):
            changed, patch = True, json.dumps(fields.strategic_patch(edits))
            kubectl.within()("patch", *which.arguments, "--type=strategic", f"--field-manager={known.MANAGER}", "--patch", patch, *dry_run(check_mode))
        # Also without edits, which a run that was killed may have made.
        if waits and not check_mode and live[which]["spec"].get("updateStrategy", {}).get("type") != "OnDelete":
            wait_for_rollout(kubectl.within(), which)
    return changed
