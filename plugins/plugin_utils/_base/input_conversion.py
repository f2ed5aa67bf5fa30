# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert a value to the type of its input, as Ansible's modules do for their options.

`-e name=value` gives text only, and an INI inventory gives text for whatever is no Python literal. Every function here returns a value that
it cannot convert without guessing unchanged, for the input's checks to refuse.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any

import yaml
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess


def to_bool(value: Any) -> Any:
    """yes, on, true, 1 and their opposites, in any letter case."""
    try:
        return boolean(value)
    except TypeError:
        return value


def to_int(value: Any) -> Any:
    """Not the text 1.000, which is a thousand in many countries."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    digits = re.fullmatch(r"([-+]?[0-9]{1,20})(\.0)?", value.strip()) if isinstance(value, str) else None
    return int(digits[1]) if digits else value


def to_float(value: Any) -> Any:
    is_number = isinstance(value, str) and re.fullmatch(r"[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)", value.strip())
    return float(value) if is_number else value


def to_text(value: Any) -> Any:
    """Not a fraction: 2.30 has become 2.3 by the time it gets here."""
    if isinstance(value, int) and not isinstance(value, bool):
        return str(value)
    return value.strip() if isinstance(value, str) else value


def to_choice(value: Any, choices: Sequence[str]) -> Any:
    """The choice in any letter case; for a boolean, the choice that YAML reads as that boolean, such as off."""
    text, switch = to_text(value), to_bool(value)
    same = [choice for choice in choices if isinstance(text, str) and choice.lower() == text.lower()]
    return next(iter(same or [choice for choice in choices if isinstance(switch, bool) and to_bool(choice) is switch]), text)


def without_v(value: Any) -> Any:
    """A version, or each one of a list, without the v of its Git tag."""
    if isinstance(value, list):
        return [without_v(item) for item in value]
    return re.sub("^[vV](?=[0-9])", "", value) if isinstance(value, str) else value


def _is_yaml(value: Any) -> bool:
    return isinstance(value, str) and value.lstrip().startswith(("[", "{"))


def text_excess(kind: str, value: Any) -> str:
    """Which limit the list or mapping exceeds that a text would be converted to, or nothing."""
    if not isinstance(value, str) or not kind.startswith(("list", "dict")):
        return ""
    if not _is_yaml(value):
        return INPUT.exceeded(values=value.count(",") + 2)
    found = yaml_excess(value, INPUT)
    return found.wrong if found else ""


def _parsed(value: Any, typed: bool = True) -> Any:
    """The list or mapping that a text in brackets or braces spells; unless `typed`, all its members stay text."""
    if not _is_yaml(value) or yaml_excess(value, INPUT):
        return value
    try:
        return yaml.load(value, Loader=yaml.SafeLoader if typed else yaml.BaseLoader)
    except (yaml.YAMLError, ValueError):
        return value


def _to_texts(value: Any) -> Any:
    items = _parsed(value, typed=False)
    if isinstance(items, str) and not items.lstrip().startswith(("[", "{")):
        items = [item for item in items.split(",") if item.strip()]
    elif isinstance(items, (int, float)) and not isinstance(items, bool):
        items = [items]
    return [to_text(item) for item in items] if isinstance(items, list) else items


def _to_mappings(value: Any) -> Any:
    items = _parsed(value)
    return [items] if isinstance(items, dict) and items else items


def from_pairs(value: Any) -> Any:
    """The text `a=1,b=2` as a mapping of strings."""
    pairs = [re.fullmatch(r"\s*([\w./-]+)\s*=([^=]*)", item) for item in value.split(",")] if isinstance(value, str) else []
    mapping = {pair[1]: pair[2].strip() for pair in pairs if pair}
    return mapping if pairs and len(mapping) == len(pairs) else value


# By the annotation of the input's field, like KINDS.
CONVERSIONS: dict[str, Callable[[Any], Any]] = {
    "str": to_text,
    "bool": to_bool,
    "bool | None": to_bool,
    "int": to_int,
    "int | None": to_int,
    "int | str": lambda value: to_int(to_text(value)),
    "float": to_float,
    "list[str]": _to_texts,
    "list[dict[str, str]]": _to_mappings,
    "list[dict[str, Any]]": _to_mappings,
    "dict[str, str]": lambda value: _parsed(value, typed=False),
    "dict[str, Any]": _parsed,
}
