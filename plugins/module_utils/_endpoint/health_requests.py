# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether anybody checks this host's health reporter."""

from __future__ import annotations

import time
from pathlib import Path

# Written by roles/health_reporter/files/api_health.py. The clock is the one that all processes share.
ASKED = "run/quorum-api-health.asked"


def is_reporter_asked(root: Path) -> bool:
    """Tell whether requests arrive at intervals, and the next one is not overdue."""
    try:
        return time.clock_gettime(time.CLOCK_MONOTONIC) < int((root / ASKED).read_bytes())
    except (OSError, ValueError):
        return False
