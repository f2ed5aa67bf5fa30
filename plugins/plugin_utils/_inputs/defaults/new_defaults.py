# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which runs switch on the defaults that need restarts. All others keep what the cluster has."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def switches_defaults_on(situation: Situation) -> bool:
    """A run with --limit would leave them half applied."""
    return situation.is_new or ("new settings" in situation.request.procedure.aspects and all(host.in_run for host in situation.nodes))
