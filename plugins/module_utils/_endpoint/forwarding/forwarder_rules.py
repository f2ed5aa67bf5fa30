# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packet rules of the forwarded ports. Their unit may be stopped, or of an earlier release, so the kernel is asked."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner


def has_rules(run: Runner) -> bool:
    """Whether the table of the role port_forwarder's forwarder.nft is loaded."""
    return run(["nft", "list", "table", "inet", "quorum_forwarded"]).rc == 0
