# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the rounds of a drill that release 0.1.0 has stored under other names."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

RENAMED_FAULTS = {f"holder_{what}": f"active_router_{what}" for what in ("powered_off", "frozen", "cut_off", "rebooted", "drained", "busy")}
RENAMED_KEYS = {"holder": "active_router", "deaf": "watch_stalled", "stalled": "writes_stalled"}


def _renamed(values: Mapping[str, Any]) -> dict[str, Any]:
    """Where a file has both keys, the current one counts."""
    return {RENAMED_KEYS.get(key, key): value for key, value in values.items() if RENAMED_KEYS.get(key) not in values}


def current_round(stored: Mapping[str, Any]) -> dict[str, Any]:
    """Return a round that any release has stored, with the current names only."""
    figures = {host: _renamed(one) for host, one in stored["figures"].items()}
    return {**_renamed(stored), "fault": RENAMED_FAULTS.get(stored["fault"], stored["fault"]), "figures": figures}
