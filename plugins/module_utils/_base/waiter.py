# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait with a deadline.

`wait_until` polls a condition. `attempts` is the same loop for a caller that keeps state between attempts, and `last_problem` for one that reports why:

    if problem := last_problem(why_not_ready, Deadline(timeout), PAUSE):
        raise Refused(f"not ready after {timeout:g} seconds: {problem}")

`retrying` repeats a call that raises, for a question that is asked soon after a restart.

A wait whose length depends on the size of the cluster tells a `Progress` what it sees, and so ends only when nothing has advanced for the whole time.

Tests pass their own clock to the Deadline, and their own `sleep`.
"""

from __future__ import annotations

import time
from typing import Any, Callable, Hashable, Iterator, Mapping, TypeVar

T = TypeVar("T")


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

    def anew(self, seconds: float | None = None) -> Deadline:
        """Return another deadline that begins now, by default of the same length."""
        return Deadline(self.seconds if seconds is None else seconds, self._clock)

    def extend(self, seconds: float) -> None:
        """Move the end by that many seconds."""
        self._end += seconds

    def renew(self) -> None:
        """Begin again."""
        self._end = self._clock() + self.seconds


class Progress:
    """Renews a deadline whenever a count is higher than it has ever been, so that something which comes and goes cannot prolong a wait."""

    def __init__(self, deadline: Deadline) -> None:
        self._deadline = deadline
        self._highest: dict[Hashable, int] = {}

    def note(self, counts: Mapping[Any, int]) -> None:
        """Take the counts of one observation."""
        higher = {key: count for key, count in counts.items() if key not in self._highest or count > self._highest[key]}
        if higher:
            self._highest.update(higher)
            self._deadline.renew()


def backoff(deadline: Deadline, pause: float) -> float:
    """Return a quarter of the pause for as long as ten whole ones would take, since most waits end early; after that, all of it."""
    return pause / 4 if deadline.seconds - deadline.left < 10 * pause else pause


def attempts(deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None, *, margin: float = 0.0, eager: bool = False) -> Iterator[int]:
    """Yield the number of each attempt: the first at once, even past the deadline, and each further one after a pause.

    The last attempt is the one that ends with at most `margin` seconds left. With the pause as the margin, no further attempt starts after the deadline.
    `eager` shortens the first pauses: see `backoff`.
    """
    number = 1
    yield number
    while deadline.left > margin:
        (sleep or time.sleep)(backoff(deadline, pause) if eager else pause)
        number += 1
        yield number


def wait_until(condition: Callable[[], object], deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None) -> bool:
    """Poll a condition until it is true or the deadline has passed; return whether it became true."""
    return any(condition() for _attempt in attempts(deadline, pause, sleep))


def last_problem(look: Callable[[], T], deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None, *, eager: bool = False) -> T:
    """Poll until `look` finds no problem or the deadline has passed; return its last answer."""
    for _attempt in attempts(deadline, pause, sleep, eager=eager):
        problem = look()
        if not problem:
            break
    return problem


def retrying(call: Callable[[], T], passes: Callable[[Exception], object], deadline: Deadline, pause: float, sleep: Callable[[float], None] | None = None) -> T:
    """Return the result of a call, and repeat it while it raises an error that may pass. After the deadline, that error is raised too."""
    turns = attempts(deadline, pause, sleep)
    next(turns)
    while True:
        try:
            return call()
        except Exception as error:  # pylint: disable=broad-exception-caught
            if not passes(error) or next(turns, None) is None:
                raise
