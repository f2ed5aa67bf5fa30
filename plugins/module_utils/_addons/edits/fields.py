# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of an object, by the paths under which the API server records who has set them (FieldsV1 in metadata.managedFields).

A step of a path is `f:NAME` for a field, `k:KEYS` for the item of a list with these keys, or `v:VALUE` for the item of a set. Other lists are one field.
"""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

FieldPath = tuple[str, ...]
# The values below these can be secrets.
HIDDEN = frozenset({"f:env", "f:data", "f:stringData", "f:binaryData", "f:annotations", "f:httpHeaders"})


class Edit(NamedTuple):
    """A field as the cluster's owner has set it."""

    path: FieldPath
    value: Any
    """None if the field was removed."""

    @property
    def name(self) -> str:
        steps = (f".{step[2:]}" if step.startswith("f:") else f"[{_item_name(step)}]" for step in self.path)
        return "".join(steps)[1:].removeprefix("spec.template.spec.")

    def __str__(self) -> str:
        name = self.name
        if self.value is None:
            return f"{name} (removed)"
        is_shown = HIDDEN.isdisjoint(self.path) and not isinstance(self.value, (dict, list)) and str(self.value).isprintable()
        return f"{name}: {self.value if isinstance(self.value, str) else json.dumps(self.value)}" if is_shown else name


def _item_name(step: str) -> str:
    keys = json.loads(step[2:])
    return "/".join(map(str, keys.values())) if isinstance(keys, dict) else str(keys)


def item(**keys: Any) -> str:
    return "k:" + json.dumps(keys, separators=(",", ":"), sort_keys=True)


def dotted(names: str) -> FieldPath:
    return tuple(f"f:{name}" for name in names.split("."))


def _place(parent: Any, step: str) -> Any:
    """The key or index of a step, or None."""
    if step.startswith("f:"):
        return step[2:] if isinstance(parent, dict) and parent.get(step[2:]) is not None else None
    wanted = json.loads(step[2:])
    for index, one in enumerate(parent if isinstance(parent, list) else ()):
        # Manifests leave out the default of this key.
        if one == wanted or (step.startswith("k:") and all({"protocol": "TCP", **one}.get(key) == value for key, value in wanted.items())):
            return index
    return None


def _follow(document: KubernetesObject, path: FieldPath) -> tuple[list[Any], Any]:
    """The keys and indexes of a path as far as it exists, and what is there."""
    places: list[Any] = []
    value: Any = document
    for step in path:
        place = _place(value, step)
        if place is None:
            break
        places.append(place)
        value = value[place]
    return places, value


def value_at(document: KubernetesObject, path: FieldPath) -> Any:
    places, value = _follow(document, path)
    return value if len(places) == len(path) else None


def removed(document: KubernetesObject, paths: Iterable[FieldPath]) -> list[Edit]:
    """Of each path that an object lacks, the topmost missing field."""
    missing = (path[: len(_follow(document, path)[0]) + 1] for path in paths if value_at(document, path) is None)
    return [Edit(path, None) for path in dict.fromkeys(missing)]


def _leaves(tree: Mapping[str, Any], above: FieldPath = ()) -> Iterator[FieldPath]:
    for step, below in tree.items():
        if step != ".":
            yield from _leaves(below, (*above, step)) if below else [(*above, step)]


def set_by(document: KubernetesObject, is_editor: Callable[[str], bool]) -> list[Edit]:
    """The fields that only such field managers own, with the items of lists in their order."""
    theirs: set[FieldPath] = set()
    others: set[FieldPath] = set()
    for entry in document["metadata"].get("managedFields", []):
        (theirs if is_editor(entry.get("manager", "")) and entry.get("subresource") != "status" else others).update(_leaves(entry.get("fieldsV1", {})))
    # Whoever has created a mapping still owns it after others have taken all its fields.
    parents = {path[:length] for path in theirs | others for length in range(len(path))}
    edits = [Edit(path, value_at(document, path)) for path in theirs - others - parents]
    return sorted((edit for edit in edits if edit.value is not None), key=lambda edit: _follow(document, edit.path)[0])


def _nested(path: FieldPath, value: Any) -> Any:
    for step in reversed(path):
        value = {step[2:]: value} if step.startswith("f:") else [{**json.loads(step[2:]), **value} if step.startswith("k:") else value]
    return value


def put(document: KubernetesObject, edits: Iterable[Edit]) -> list[dict[str, Any]]:
    """Make the edits in an object, and return the JSON patch (RFC 6902) that does the same."""
    operations = []
    for path, value in edits:
        if value_at(document, path) == value:
            continue
        places, parent = _follow(document, path[:-1])
        rest = path[len(places) :]
        place = _place(parent, rest[0])
        if value is None:
            operation = {"op": "remove"}
            del parent[place]
        else:
            kind = "add" if place is None else "replace"
            if place is not None:
                parent[place] = copy.deepcopy(value)
            elif isinstance(parent, list):
                place = len(parent)
                parent.extend(_nested(rest, copy.deepcopy(value)))
            else:
                place = rest[0][2:]
                parent.update(_nested(rest, copy.deepcopy(value)))
            operation = {"op": kind, "value": copy.deepcopy(parent[place])}
        operations.append({**operation, "path": "".join("/" + str(one).replace("~", "~0").replace("/", "~1") for one in [*places, place])})
    return operations


def strategic_patch(edits: Iterable[Edit]) -> KubernetesObject:
    """The edits in the form in which people write patches."""
    patch: KubernetesObject = {}
    for path, value in edits:
        if value is None and path[-1].startswith("k:"):
            path, value = (*path, "f:$patch"), "delete"
        put(patch, [Edit(path, "" if value is None else value)])
        if value is None:
            value_at(patch, path[:-1])[path[-1][2:]] = None
    return patch
