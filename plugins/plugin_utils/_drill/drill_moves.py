# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why the address left the active router in a round in which it had to stay, by the records of drill_stalls."""

from __future__ import annotations

import itertools
from collections.abc import Mapping
from typing import Any

# Seconds around a move in which a cause is looked for. A probe sees the move late if it was paused too.
NEAR = 1.0
STALLS = {
    "paused": "the machine was paused for {:.2f} s",
    "waited": "keepalived waited {:.2f} s for a processor",
    "blocked": "keepalived was stopped or blocked in the kernel for {:.2f} s",
}


def explanation(kept: Mapping[str, Any]) -> str:
    """Of a round's first move, since later ones start from a host that was not measured. Empty without a move or a measurement."""
    routers = ([one for one in records if one[0] == "h" and one[2]] for records in kept["records"].values())
    moves = [later[1] for seen in routers for earlier, later in itertools.pairwise(seen) if earlier[2] != later[2]]
    if not (moves and kept.get("stalls")):
        return ""
    moved, records = min(moves), kept["stalls"]
    found = [STALLS[one[0]].format(one[2]) for one in records if one[0] in STALLS and one[1] - one[2] <= moved <= one[1] + NEAR]
    if not found:
        covered = any(one[0] == "ended" and one[1] >= moved for one in records)
        found = ["no stall was measured" if covered else "the measurement of stalls ended early"]
    messages = dict.fromkeys(f'"{one[2]}"' for one in records if one[0] == "logged" and abs(one[1] - moved) <= NEAR)
    began = dict(kept["events"]).get("begin")
    when = "" if began is None else f" {abs(moved - began):.1f} s {'before' if moved < began else 'after'} the fault began"
    log = f"; its log has {', '.join(itertools.islice(messages, 3))}" if messages else ""
    return f"in round {kept['repeat']} the address left {kept['active_router']}{when} (there, {' and '.join(found)}{log})"
