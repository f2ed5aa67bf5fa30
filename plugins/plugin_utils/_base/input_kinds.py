# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types that values of inputs have, and how a user writes them."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Callable, Iterator, Mapping
from fractions import Fraction
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool, to_float, to_int

Fault = tuple[str, str]
"""What is wrong with a value, and what to write."""

# A port as a part of a text, such as a URL.
PORT_TEXT = "(?:6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3})"


class Kind(NamedTuple):
    """What a type of input accepts, and how it is written."""

    accepts: Callable[[Any], bool]
    wording: str
    name: str


def _is_int(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool)


def _is_list_of(value: object, kind: type) -> bool:
    return isinstance(value, list) and all(isinstance(item, kind) for item in value)


def _is_mapping_of(value: object, kind: type) -> bool:
    return isinstance(value, dict) and all(isinstance(item, kind) for item in value.values())


# By the annotation of the field, which the postponed evaluation of annotations keeps as text.
KINDS: dict[str, Kind] = {
    "str": Kind(lambda value: isinstance(value, str), "write a text, in quotes if it looks like a number", "text"),
    "bool": Kind(lambda value: isinstance(value, bool), "write true or false", "boolean"),
    "bool | None": Kind(lambda value: isinstance(value, bool), "write true or false", "boolean"),
    "int": Kind(_is_int, "write a whole number", "whole number"),
    "int | None": Kind(_is_int, "write a whole number, or null for the default", "whole number"),
    "int | str": Kind(lambda value: _is_int(value) or isinstance(value, str), "write a whole number or a percentage", "whole number or percentage"),
    "float": Kind(lambda value: _is_int(value) or isinstance(value, float), "write a number", "number"),
    "list[str]": Kind(lambda value: _is_list_of(value, str), "write a list of strings, such as [a, b]", "list of strings"),
    "list[dict[str, str]]": Kind(lambda value: _is_list_of(value, dict), "write a list of mappings", "list of mappings"),
    "list[dict[str, Any]]": Kind(lambda value: _is_list_of(value, dict), "write a list of mappings", "list of mappings"),
    "list[int]": Kind(lambda value: isinstance(value, list) and all(map(_is_int, value)), "write a list of whole numbers, such as [1, 2]", "list of numbers"),
    "dict[str, str]": Kind(
        lambda value: _is_mapping_of(value, str),
        'write a mapping of strings, in quotes where they look like numbers, such as {cpu: "1"}',
        "mapping of strings",
    ),
    "dict[str, bool]": Kind(lambda value: _is_mapping_of(value, bool), "write a mapping of true and false, such as {name: true}", "mapping of booleans"),
    "dict[str, Any]": Kind(lambda value: isinstance(value, dict), "write a mapping, such as {name: value}", "mapping"),
}


def field_advice(kind: str, value: object) -> str:
    """What to write for a field inside an input. Those are not converted: text there was put in quotes, or comes from a template."""
    convert = {"bool": to_bool, "int": to_int, "float": to_float}.get(kind)
    is_quoted = convert is not None and isinstance(value, str) and not isinstance(convert(value), str)
    return KINDS[kind].wording + (f" without quotes, or end its template with `| {kind}`" if is_quoted else "")


_MILLISECONDS = {"ms|msecs?|milliseconds?": 1, "s|secs?|seconds?": 1000, "m|mins?|minutes?": 60_000, "h|hrs?|hours?": 3_600_000, "d|days?": 86_400_000}
_DURATION_PART = rf"([0-9]{{1,9}}(?:\.[0-9]{{1,9}})?) ?({'|'.join(_MILLISECONDS)})(?![a-z]) ?"


def duration_advice(value: object, unit: str, whole: bool = True) -> str:
    """What to write for a duration such as 15m or 1h30m, where a number of `unit`, seconds or milliseconds, is expected. Empty for any other value."""
    text = value.strip().lower() if isinstance(value, str) else ""
    if not re.fullmatch(f"(?:{_DURATION_PART})+", text):
        return ""
    parts = re.findall(_DURATION_PART, text)
    total = sum(Fraction(number) * factor for number, name in parts for names, factor in _MILLISECONDS.items() if re.fullmatch(names, name))
    amount = Fraction(total, 1000 if unit == "seconds" else 1)
    return f"the unit is {unit}: write {math.ceil(amount) if whole or amount.denominator == 1 else float(amount)}"


def shown(value: object) -> str:
    """A value and what it is, as the message about it says it."""
    words = {"str": "the text", "bool": "the boolean", "int": "the number", "float": "the number", "list": "the list", "dict": "the mapping"}
    return f"{words.get(type(value).__name__, 'the value')} {json.dumps(without_secrets(value), default=str)}"


def scalars(value: Any, name: str = "") -> Iterator[tuple[str, Any]]:
    """Every scalar in a value, however deep, with the nearest key above it. A collection is visited once, however many aliases it has."""
    pending, seen = [(name, value)], {}
    while pending:
        key, item = pending.pop()
        if not isinstance(item, (Mapping, list, tuple)):
            yield key, item
        elif id(item) not in seen:
            seen[id(item)] = item
            pending += reversed([(str(inner), one) for inner, one in item.items()] if isinstance(item, Mapping) else [(key, one) for one in item])


def texts(value: Any) -> Iterator[str]:
    """The texts among the scalars of a value."""
    return (item for _key, item in scalars(value) if isinstance(item, str))
