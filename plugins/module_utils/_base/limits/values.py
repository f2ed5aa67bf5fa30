# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of what a user gives, far above real use. docs/install/requirements.md states them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, NamedTuple


class Limits(NamedTuple):
    """An alias counts as what it stands for, each time that it is used."""

    size: int
    """Bytes of a file, or characters of all keys and texts."""
    values: int
    depth: int

    @property
    def too_large(self) -> str:
        return f"exceeds the limit of {self.size >> 20} MiB"

    def exceeded(self, size: int = 0, values: int = 0, depth: int = 0) -> str:
        """What to say of something that has that much; empty within the limits."""
        if depth > self.depth:
            return f"exceeds the limit of {self.depth} levels of nesting"
        if values > self.values:
            return f"exceeds the limit of {self.values:,} values"
        return self.too_large if size > self.size else ""


# Ansible runs out of stack at less than 200 levels, and playbooks wrap an input in further ones.
INPUT = Limits(size=16 << 20, values=100_000, depth=50)
FILE = Limits(size=128 << 20, values=1_000_000, depth=100)
# Python refuses to print a number of some thousand digits, and to divide one of some hundred.
DIGITS = 100
# Characters of a key, and of a name, path or URL that is an input or an item of one.
LINE = 8192
TOO_LONG = f"exceeds the limit of {LINE:,} characters in a name, path or URL"
# Characters of a message that quotes a value.
MESSAGE = 2000
SMALLER = "make it smaller: a YAML alias counts as all that it stands for"


def excess(value: Any, limits: Limits = INPUT) -> str:
    """Which limit a value exceeds, or nothing. It stops there, so its work is bounded whatever the aliases expand to."""
    size, values, largest = 0, 1, 10**DIGITS
    # Depth first: a value that contains itself reaches that limit at once.
    pending = [(value, 0)]
    while pending:
        item, depth = pending.pop()
        if isinstance(item, (str, bytes)):
            size += len(item)
        elif isinstance(item, int) and abs(item) >= largest:
            return f"exceeds the limit of {DIGITS} digits in a number"
        elif isinstance(item, (Mapping, list, tuple, set)):
            values, depth = values + len(item), depth + 1
            if values <= limits.values:
                if isinstance(item, Mapping) and any(isinstance(key, str) and len(key) > LINE for key in item):
                    return TOO_LONG
                pending += [(member, depth) for member in ([*item, *item.values()] if isinstance(item, Mapping) else item)]
        if wrong := limits.exceeded(size, values, depth):
            return wrong
    return ""


def clipped(message: str) -> str:
    """A message without its middle, if it is too long. A word is left out whole: a part of a login would no longer be recognised as one."""
    if len(message) <= MESSAGE:
        return message
    head, tail = message[: MESSAGE // 2], message[-MESSAGE // 2 :]
    return " ".join(filter(None, (re.sub(r"(?<!\S)\S+\Z", "", head).rstrip(), "…", re.sub(r"\A\S+", "", tail).lstrip())))
