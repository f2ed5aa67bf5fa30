# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of a document: those of its Go type in any supported minor, with narrower shapes where a program accepts less than the type."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import DURATION, ListOf, Shape

# By a regular expression for the type's name in the tables; the first that matches counts.
SHAPES: Mapping[str, Shape] = {
    "bool": "bool",
    r"string|Time|\[\]byte": "str",
    r"u?int\d*": "int",
    r"float\d+": "float",
    "Duration": DURATION,
    "IntOrString|Quantity|QuantityValue|TimeOrMetaDuration": "int | str",
    r"\[\]string": "list[str]",
    r"\[\]u?int\d*": "list[int]",
    r"map\[string\]string": "dict[str, str]",
    r"map\[string\]bool": "dict[str, bool]",
    r"map\[string\].*|ObjectMeta|EnvVarSource|Unknown": "dict[str, Any]",
}


def document(kind: str, narrowed: Mapping[str, Shape]) -> Mapping[str, Shape]:
    """Return the fields of a kind of document. The tables are read when one is first looked up."""

    def fields() -> Mapping[str, Shape]:
        found = narrowed
        for release in tables.newest_first():
            found = completed(found, release["fields"][kind])
        return found

    return tables.LazyDict(fields)


def completed(known: Mapping[str, Shape], struct: Mapping[str, Any]) -> dict[str, Shape]:
    """Add the fields of a struct to those that are known, at every depth."""
    return {**known, **{name: _shape(known.get(name), kind) for name, kind in struct.items()}}


def _shape(known: Shape | None, kind: Any) -> Shape:
    if isinstance(kind, dict) and (known is None or isinstance(known, Mapping)):
        return completed(known or {}, kind)
    if isinstance(kind, list) and (known is None or isinstance(known, ListOf)):
        items = known or ListOf({})
        return items._replace(fields=completed(items.fields, kind[0]))
    shape = known if known is not None else next((shape for name, shape in SHAPES.items() if re.fullmatch(name, kind)), None)
    if shape is None:
        raise LookupError(f"a field has the Go type {kind}: add its shape to SHAPES in {__file__}")
    return shape
