# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Questions about a user's list that take one pass over it, and not one for each of its items."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from typing import TypeVar

Item = TypeVar("Item")
Key = TypeVar("Key")


def indexed(items: Iterable[Item], key: Callable[[Item], Key]) -> dict[Key, list[Item]]:
    found: dict[Key, list[Item]] = {}
    for item in items:
        found.setdefault(key(item), []).append(item)
    return found


def repeated(items: Iterable[Item]) -> list[Item]:
    """Those that occur more than once, each once. An item that was not checked yet may be a list or a mapping."""
    return [same[0] for same in indexed(items, lambda item: item if isinstance(item, Hashable) else (repr(item),)).values() if len(same) > 1]
