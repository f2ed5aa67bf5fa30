# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of procedure report."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.action import procedure_report

from builders.actions import run_action


def report(facts: dict[str, dict[str, Any]], **arguments: Any) -> dict[str, Any]:
    return run_action(procedure_report, {"visited": list(facts), **arguments}, {"hostvars": facts})
