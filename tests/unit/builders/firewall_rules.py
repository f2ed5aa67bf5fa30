# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of firewall rules."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan


def let_in(made: Plan, host: str) -> dict[str, list[str]]:
    """What a host lets in, and from whom."""
    return {f"{one['port']}/{one['protocol']}": one["sources"] for one in made["firewall"]["openings"][host]}
