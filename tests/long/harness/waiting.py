# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting with a deadline."""

from __future__ import annotations

import time

from .commands import CommandFailed


def wait_for(what, probe, *, seconds, accept=bool, pause=1.0):
    """The first value of `probe` that is accepted. A probe that fails is repeated; at the deadline its last value or error is shown."""
    __tracebackhide__ = True
    deadline = time.monotonic() + seconds
    while True:
        try:
            last = probe()
        except CommandFailed as error:
            last = error
        else:
            if accept(last):
                return last
        if time.monotonic() >= deadline:
            raise AssertionError(f"waited {seconds} s for {what}; last seen: {last}")
        time.sleep(pause)
