# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `verify`: check a cluster, and change nothing."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import planned

VERIFY = Procedure(
    name="verify",
    playbook="quorum.kubeadm.verify",
    aspects=frozenset({"description", "one cluster", "unchanged", "diagnosing", "tolerations"}),
    needs_hosts=False,
    words=("verify_image",),
    planned=planned,
    tests_all_ports=True,
    questions=lambda _host, _words: {"pending_updates": True, "thorough": True, "stored_secrets": True},
)
