# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of many backups stand for their days."""

from __future__ import annotations

from typing import Callable, Iterable, TypeVar

T = TypeVar("T")


def one_a_day(oldest_first: Iterable[T], day: Callable[[T], object], days: int) -> list[T]:
    """Return the first of each day, the newest first, so that they reach back so many whole days.

    Only days with a backup count: neither a pause nor a wrong clock makes all of them too old.
    """
    firsts: dict[object, T] = {}
    for one in oldest_first:
        firsts.setdefault(day(one), one)
    return list(firsts.values())[::-1][: days + 1] if days else []
