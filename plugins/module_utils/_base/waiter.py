# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait with a deadline.

`wait_until` polls a condition. `attempts` is the same loop for a caller that keeps state between attempts, or reports the last problem:

    for _attempt in attempts(Deadline(timeout), PAUSE):
        problem = why_not_ready()
        if problem is None:
            return
    raise Refused(f"not ready after {timeout:g} seconds: {problem}")

Tests pass their own clock to the Deadline, and their own `sleep`.
"""

from __future__ import annotations

import time
from typing import Callable, Iterator


class Deadline:
    """One bound for everything a module does."""

    def __init__(self, seconds: float, clock: Callable[[], float] | None = None) -> None:
        self.seconds = seconds
        self._clock = clock or time.monotonic
        self._end = self._clock() + seconds

    @property
    def left(self) -> float:
        """Seconds left, never less than nothing."""
        return max(0.0, self._end - self._clock())


def attempts(deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None, *, margin: float = 0.0) -> Iterator[int]:
    """Yield the number of each attempt: the first at once, even past the deadline, and each further one after a pause.

    The last attempt is the one that ends with at most `margin` seconds left. With the pause as the margin, no further attempt starts after the deadline.
    """
    number = 1
    yield number
    while deadline.left > margin:
        (sleep or time.sleep)(pause)
        number += 1
        yield number


def wait_until(condition: Callable[[], object], deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None) -> bool:
    """Poll a condition until it is true or the deadline has passed; return whether it became true."""
    return any(condition() for _attempt in attempts(deadline, pause, sleep))
