# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare two YAML documents as structure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import HIDDEN, VARIABLES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import wording

LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class Change(NamedTuple):
    """A field by its path, with what two documents have there as a person reads it."""

    path: str
    there: str
    wanted: str


def parse(text: str | None) -> Any:
    """What is no YAML, somebody wrote who is not kubeadm: then the whole of it differs."""
    try:
        return yaml.load(text or "", LOADER)
    except yaml.YAMLError:
        return text


def _is_empty(value: Any) -> bool:
    """Whether a field is as if it were not there: versions of kubeadm write different ones of these."""
    return value is None or value in ("", "0s") or (isinstance(value, (Mapping, list)) and not value)


def by_name(value: Any) -> Any:
    """A document with lists of what has a name as mappings, and without what is empty."""
    if isinstance(value, Mapping):
        fields = {str(name): by_name(field) for name, field in value.items()}
        return {name: field for name, field in fields.items() if not _is_empty(field)}
    if isinstance(value, list) and value and all(isinstance(item, Mapping) and "name" in item for item in value):
        named: dict[str, list[Any]] = {}
        for item in value:
            named.setdefault(str(item["name"]), []).append(_without_name(item))
        # What may be said several times, a flag, is the same in another order of the others.
        return {name: items[0] if len(items) == 1 else items for name, items in named.items()}
    return value


def _without_name(item: Mapping[str, Any]) -> Any:
    """An item of a list by name; of a flag or a variable the value alone."""
    fields = {field: given for field, given in item.items() if field != "name"}
    return by_name(fields) if set(fields) != {"value"} else str(fields["value"]) or '""'


def changes(there: Any, wanted: Any, path: str = "") -> Iterator[Change]:
    """Where two documents differ: the topmost fields that only one of them has, and the values that are not the same; no path where one is none."""
    if isinstance(there, Mapping) and isinstance(wanted, Mapping):
        for name in dict.fromkeys([*wanted, *there]):
            yield from changes(there.get(name), wanted.get(name), f"{path}.{name}" if path else name)
    elif there != wanted and not (_is_empty(there) and _is_empty(wanted)):
        # No document is said in whole.
        yield Change(path, _said(there, path), _said(wanted, path)) if path else Change(path, "something else", wording.KUBEADMS_DOCUMENT)


def _names_alone(value: Any, path: str) -> Any:
    """A field without the values of environment variables, which can be secrets."""
    if isinstance(value, Mapping):
        return {name: _names_alone(field, f"{path}.{name}") for name, field in value.items()}
    return HIDDEN if value is not None and not set(VARIABLES).isdisjoint(path.split(".")) else value


def _said(value: Any, path: str) -> str:
    value = _names_alone(value, path)
    if value is None:
        return ""
    if isinstance(value, str):
        return value
    return str(yaml.safe_dump(value, default_flow_style=True, width=10**6)).removesuffix("\n").removesuffix("\n...")
