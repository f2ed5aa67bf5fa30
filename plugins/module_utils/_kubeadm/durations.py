# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Durations in kubeadm's fields and in the components' flags."""

from __future__ import annotations

import re


def duration(text: str) -> float | None:
    """The seconds of a duration as Go writes it, `8760h0m0s`; None of anything else."""
    units = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "us": 1e-6, "µs": 1e-6, "ns": 1e-9}
    part = r"([0-9]*\.[0-9]+|[0-9]+)([mnuµ]s|[hms])"
    return sum(float(number) * units[unit] for number, unit in re.findall(part, text)) if re.fullmatch(f"(?:{part})+", text) else None
