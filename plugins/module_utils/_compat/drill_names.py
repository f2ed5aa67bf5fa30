# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's names of release 0.1.0. They are accepted in arguments and stored rounds, and returned beside the current ones."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

FAULT_ALIASES = {f"holder_{what}": f"active_router_{what}" for what in ("powered_off", "frozen", "cut_off", "rebooted", "drained", "busy")}
KEY_ALIASES = {"holder": "active_router", "advert": "advertisement", "deaf": "watch_stalled", "stalled": "writes_stalled"}


def current_fault(name: str) -> str:
    """Return the current name of a fault."""
    return FAULT_ALIASES.get(name, name)


def with_aliases(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return a scene, a round, figures or timings with the old keys added."""
    return {**values, **{old: values[new] for old, new in KEY_ALIASES.items() if new in values}}


def without_aliases(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the same with the current keys only. Where both are present, the current key counts."""
    return {KEY_ALIASES.get(key, key): value for key, value in values.items() if KEY_ALIASES.get(key) not in values}


def current_round(stored: Mapping[str, Any]) -> dict[str, Any]:
    """Return a round that any release has stored, with the current names only."""
    figures = {host: without_aliases(one) for host, one in stored["figures"].items()}
    return {**without_aliases(stored), "fault": current_fault(stored["fault"]), "figures": figures}
