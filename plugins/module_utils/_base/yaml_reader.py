# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and replace values in the YAML of a node: static pod manifests, kubeconfigs, the kubelet's and kubeadm's configuration."""

from __future__ import annotations

import re
from typing import Callable, Iterable, Iterator, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import Node, YamlError, parse

# The step of a path into an item of a sequence.
ITEM = "-"

_MERGE = "<<"
_LINE = re.compile(r"^(?P<indent>[ \t]*)(?P<item>-[ \t]+)?(?:(?P<key>\w[\w.-]*):[ \t]*)?(?P<value>[^\r\n]*)", re.MULTILINE)
_REST_OF_LINE = re.compile(r"[ \t]*(?:#[^\r\n]*)?(?=\r?$)", re.MULTILINE)


class Entry(NamedTuple):
    """A node, and where it is in its document."""

    path: tuple[str, ...]
    """The keys that lead to it, such as ("spec", "containers", ITEM, "image")."""
    node: Node
    key: Node | None = None
    flow: bool = False
    """Whether it is between brackets or braces."""

    @property
    def name(self) -> str:
        """Its key; ITEM in a sequence, and empty for the root."""
        return self.path[-1] if self.path else ""

    @property
    def value(self) -> str:
        """The text of a scalar; empty for a collection."""
        return self.node.value or ""


def entries(text: str) -> list[Entry]:
    """Return all nodes of all documents in their order, those of a merge key (`<<`) after their siblings; raise YamlError."""
    found = []
    waiting = [(Entry((), root), False) for root in reversed(parse(text))]
    while waiting:
        entry, merged = waiting.pop()
        if not merged:
            found.append(entry)
        for key, child in reversed(sorted(entry.node.children, key=lambda pair: pair[0] is not None and pair[0].value == _MERGE)):
            name = ITEM if key is None else key.value or ""
            merges = child.value is None and (name == _MERGE or (merged and key is None))
            waiting.append((Entry(entry.path if merges else (*entry.path, name), child, key, entry.node.flow), merges))
    return found


def scalars(text: str, empty: bool = False) -> list[Entry]:
    """Return the scalars; the empty ones only on request.

    A file with a syntax error is read line by line: a node whose manifest has a typing error is still a control plane with that address, and must be recognised
    in order to be repaired. Paths are then derived from the indentation.
    """
    try:
        found = entries(text)
    except YamlError:
        found = list(_line_by_line(text))
    return [entry for entry in found if entry.value or (empty and entry.node.value is not None)]


def _line_by_line(text: str) -> Iterator[Entry]:
    above: list[tuple[float, str]] = []
    for line in _LINE.finditer(text):
        written = "" if line["value"].startswith("#") else line["value"].rstrip()
        # A dash may stand in the column of its key.
        steps = [(len(line["indent"]) + 0.5, ITEM)] if line["item"] else []
        steps += [(line.start("key") - line.start(), line["key"])] if line["key"] else []
        if steps:
            above = [step for step in above if step[0] < steps[0][0]] + steps
            key = Node(line.start("key"), line.end("key"), line["key"]) if line["key"] else None
            yield Entry(tuple(name for _column, name in above), _on_its_own(written, line.start("value")), key)


def _on_its_own(written: str, start: int) -> Node:
    try:
        node = next(root for root in parse(written) if root.value is not None)
    except (YamlError, StopIteration):
        node = Node(0, len(written), written.strip("\"'"))
    return Node(start + node.start, start + node.end, node.value)


def search(text: str, wanted: Callable[[Entry], bool]) -> list[Entry]:
    """Return the scalars that are wanted. If there is none, look line by line: a wrongly indented line is often valid YAML, and part of another value."""
    return [entry for entry in scalars(text) if wanted(entry)] or [entry for entry in _line_by_line(text) if entry.value and wanted(entry)]


def values(text: str, *names: str) -> list[str]:
    """Return the scalars of these keys at any depth; with ITEM, those in sequences."""
    return [entry.value for entry in search(text, lambda entry: entry.name in names)]


def first(text: str, name: str) -> str | None:
    """Return the first scalar of a key at any depth."""
    return next(iter(values(text, name)), None)


def setting(text: str, name: str) -> str | None:
    """Return the scalar of a key at the top of a document."""
    return next((entry.value for entry in search(text, lambda entry: entry.path == (name,))), None)


def is_true(value: str | None) -> bool:
    """Tell whether a scalar is true to Kubernetes, which reads YAML 1.1."""
    return (value or "").lower() in ("true", "yes", "y", "on")


def line_start(text: str, position: int) -> int:
    """Return where the line of a position starts."""
    return text.rfind("\n", 0, position) + 1


def with_comment(text: str, end: int) -> int:
    """Return the end of the line if only spaces or a comment follow the end of a node, or else that end."""
    found = _REST_OF_LINE.match(text, end)
    return found.end() if found else end


def replace(text: str, changes: Iterable[tuple[int, int, str]]) -> str:
    """Put new text between each start and end. A change inside another one is dropped."""
    parts, done = [], 0
    for start, end, new in sorted(changes, key=lambda change: (change[0], -change[1])):
        if start >= done:
            parts += [text[done:start], new]
        done = max(done, end)
    return "".join([*parts, text[done:]])


def remove(text: str, entry: Entry) -> str:
    """Remove a key with its value. In block style the key must start its line."""
    start, end = (entry.key or entry.node).start, entry.node.end
    if not entry.flow:
        return text[: line_start(text, start)] + text[end:].partition("\n")[2]
    if comma := re.match(r"(?:\s|#.*\n)*,\s*", text[end:]):
        return text[:start] + text[end + comma.end() :]
    # The last entry. YAML allows the comma before it to stay, and JSON does not.
    return (re.sub(r",\s*\Z", "", text[:start]) if "#" not in text[:start] else text[:start]) + text[end:]
