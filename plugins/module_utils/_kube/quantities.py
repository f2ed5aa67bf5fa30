# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Quantities of resources, such as 250m or 1.5Gi."""

from __future__ import annotations

from fractions import Fraction
from string import ascii_letters

_UNITS = {
    **{unit: Fraction(1000) ** power for power, unit in enumerate(("n", "u", "m", "", *"kMGTPE"), -3)},
    **{f"{unit}i": Fraction(1024) ** power for power, unit in enumerate("KMGTPE", 1)},
}


def quantity(text: str) -> Fraction:
    """Return the value of a quantity that the API server has written."""
    number = text.rstrip(ascii_letters)
    return Fraction(number) * _UNITS[text.removeprefix(number)]
