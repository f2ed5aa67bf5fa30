# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated tables of each minor, in releases/. A file is read when something in it is first needed, and most plans need few."""

from __future__ import annotations

import functools
import json
from collections import UserDict, UserList
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any, TypedDict, TypeVar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS

DIRECTORY = Path(__file__).with_name("releases")

Key = TypeVar("Key")
Value = TypeVar("Value")


class Tables(TypedDict):
    """What lab/schemas writes for a release."""

    version: str
    gates: dict[str, bool | None]
    """The value that each feature gate is locked to, or None."""
    kubeadm_gates: list[str]
    fields: dict[str, dict[str, Any]]
    """By kind of document. A struct is a mapping, a list of structs is a list of one mapping, and any other type is its name in Go."""
    # These come from the release's programs, and are empty if the file was written from its sources only.
    images: list[str]
    flags: dict[str, dict[str, list[str]]]
    """By program, and by kind: bool, int, duration or string."""
    admission_plugins: list[str]
    cipher_suites: list[str]
    phases: list[str]


@functools.cache
def of(minor: int) -> Tables:
    file = DIRECTORY / f"1.{minor}.json"
    if not file.exists():
        raise LookupError(f"Kubernetes 1.{minor} has no tables in {DIRECTORY}: write them with `make minor VERSION=1.{minor}.PATCH`")
    tables: Tables = json.loads(file.read_bytes())
    return tables


def newest_first() -> list[Tables]:
    return [of(minor) for minor in sorted(MINORS, reverse=True)]


def first_minors(names: Callable[[Tables], Iterable[str]]) -> dict[str, int]:
    """Return the first supported minor that has each name."""
    return {name: minor for minor in sorted(MINORS, reverse=True) for name in names(of(minor))}


class LazyList(UserList[Value]):
    """A list that a function fills on first use."""

    def __init__(self, source: Callable[[], Iterable[Value]] | Iterable[Value] = ()) -> None:  # pylint: disable=super-init-not-called
        if callable(source):
            self._source = source
        else:
            # UserList makes slices and sums this way.
            self.data = list(source)

    @functools.cached_property
    def data(self) -> list[Value]:  # type: ignore[override]
        return list(self._source())

    def __copy__(self) -> LazyList[Value]:
        return LazyList(self.data)


class LazyDict(UserDict[Key, Value]):
    """A dictionary that a function fills on first use."""

    def __init__(self, source: Callable[[], Mapping[Key, Value]] | Mapping[Key, Value]) -> None:  # pylint: disable=super-init-not-called
        if callable(source):
            self._source = source
        else:
            # UserDict makes unions this way.
            self.data = dict(source)

    @functools.cached_property
    def data(self) -> dict[Key, Value]:  # type: ignore[override]
        return dict(self._source())

    def copy(self) -> LazyDict[Key, Value]:
        return LazyDict(self.data)

    __copy__ = copy


def in_any_minor(names: Callable[[Tables], Iterable[str]]) -> LazyList[str]:
    return LazyList(lambda: dict.fromkeys(name for tables in newest_first() for name in names(tables)))
