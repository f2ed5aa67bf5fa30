# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry settings that were made by hand into a file that kubeadm has written again. Lines are edited, so everything else stays as kubeadm writes it."""

from __future__ import annotations

import difflib
import json
import re
from pathlib import PurePosixPath
from typing import Any, Mapping, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import formats

_COMMAND = ("spec", "containers", yaml_reader.ITEM, "command", yaml_reader.ITEM)


class Edit(NamedTuple):
    """Lines that take the place of others."""

    start: int
    end: int
    lines: tuple[str, ...]


def readdressed(text: str, old: str, new: str) -> str:
    """Return a peer's file with this host's address. A list of all members stays."""
    alone = re.compile(rf"(?<![\w.]){re.escape(old)}(?![\w.])")
    has_own = re.compile(rf"(?<![\w.]){re.escape(new)}(?![\w.])")
    return "".join(line if has_own.search(line) else alone.sub(new, line) for line in text.splitlines(True))


def edits(own: str, rendered: str, actual: str) -> set[Edit]:
    """Return how a peer's file differs from what the inventory gives it, as edits of this host's. Not where the inventory gives the two different lines."""
    mine, base, theirs = (text.splitlines() for text in (own, rendered, actual))
    same = {a + step: b + step for a, b, size in difflib.SequenceMatcher(None, base, mine, False).get_matching_blocks() for step in range(size)}
    found = set()
    for kind, start, end, first, last in difflib.SequenceMatcher(None, base, theirs, False).get_opcodes():
        place = same.get(start, same[start - 1] + 1 if start - 1 in same else None)
        if kind != "equal" and place is not None and mine[place : place + end - start] == base[start:end]:
            found.add(Edit(place, place + end - start, tuple(theirs[first:last])))
    return found


def edited(text: str, changes: set[Edit]) -> str:
    """Apply edits."""
    lines = text.splitlines()
    for change in sorted(changes, reverse=True):
        lines[change.start : change.end] = change.lines
    return "\n".join(lines) + "\n"


def _words(manifest: str) -> list[yaml_reader.Entry]:
    """Return the command of the first container."""
    entries = yaml_reader.scalars(manifest)
    start = next((number for number, entry in enumerate(entries) if entry.path == _COMMAND), len(entries))
    end = next((number for number in range(start, len(entries)) if entries[number].path != _COMMAND), len(entries))
    return entries[start:end]


def flags(manifest: str) -> list[str]:
    """Return the flags of a manifest; of a damaged one, those in the whole lines before the damage."""
    readable = formats.NOT_TEXT.split(manifest)[0].rpartition("\n")[0]
    return [entry.value for entry in _words(readable) if re.fullmatch(r"--[\w-]+(=\S*)?", entry.value)]


def name_of(word: str) -> str:
    """Return a flag without its value, which may be a secret."""
    return word.partition("=")[0]


def with_flags(manifest: str, wanted: Sequence[str], without: Sequence[str] = ()) -> str:
    """Return a manifest with these flags in the place of those of the same names. A flag may be repeated."""
    for name in dict.fromkeys([*map(name_of, wanted), *without]):
        words, new = _words(manifest), [word for word in wanted if name_of(word) == name]
        old = [entry for entry in words if name_of(entry.value) == name]
        if not words or words[0].flow or [entry.value for entry in old] == new:
            continue
        after = (old or [words[0], *(entry for entry in words[1:] if name_of(entry.value) < name)])[-1].node
        dash, end = manifest[yaml_reader.line_start(manifest, after.start) : after.start], manifest.index("\n", after.end) + 1
        lines = "".join(f"{dash}{word if re.fullmatch(r'[!-~]*[^: ]', word) else json.dumps(word)}\n" for word in new)
        removed = [(yaml_reader.line_start(manifest, entry.node.start), manifest.index("\n", entry.node.end) + 1, "") for entry in old]
        manifest = yaml_reader.replace(manifest, [*removed, (end, end, lines)])
    return manifest


def with_additions(manifest: str, copy: str) -> str:
    """Return a manifest with what only a copy has. A copy is often made before an edit, so it neither removes nor changes anything."""
    text = edited(manifest, {edit for edit in edits(manifest, manifest, copy) if edit.start == edit.end})
    own = flags(manifest)
    further = [word for word in flags(copy) if name_of(word) not in map(name_of, own)]
    lost = unmounted(text, further)
    return with_flags(text, [*own, *(word for word in further if word not in lost)], [name_of(word) for word in lost])


def _essence(item: Mapping[str, Any]) -> tuple[Any, ...]:
    """Return a volume, a mount or a variable without the fields that have defaults."""
    return item["name"], (item.get("hostPath") or {}).get("path"), item.get("mountPath"), item.get("subPath"), item.get("value")


def with_mirror(manifest: str, pod: Mapping[str, Any]) -> str:
    """Return a manifest with the flags, variables and volumes of its mirror pod. In other fields, the API server's defaults hide what the owner wrote."""
    spec, container = formats.document(manifest)["spec"], pod["spec"]["containers"][0]
    for name, indent, own, theirs in (
        ("volumes", "  ", spec, pod["spec"]),
        ("volumeMounts", "    ", spec["containers"][0], container),
        ("env", "    ", spec["containers"][0], container),
    ):
        known = [_essence(item) for item in own.get(name) or []]
        new = [item for item in theirs.get(name) or [] if _essence(item) not in known]
        items = [entry.node for entry in yaml_reader.entries(manifest) if entry.path[-2:] == (name, yaml_reader.ITEM)]
        kept = [_essence(item) for item in theirs.get(name) or []]
        old = [node for node, essence in zip(items, known) if essence not in kept and any(item["name"] == essence[0] for item in new)]
        manifest = yaml_reader.replace(manifest, [(yaml_reader.line_start(manifest, node.start), manifest.index("\n", node.end) + 1, "") for node in old])
        lines = "".join(f"{indent}- {json.dumps(item)}\n" for item in new)
        head = f"\n{indent}{name}:\n"
        if lines:
            manifest = manifest.replace(head, head + lines, 1) if name in own else manifest.replace("\n    image: ", f"{head}{lines}    image: ", 1)
    wanted = [word for word in container.get("command") or [] if word.startswith("--")]
    return with_flags(manifest, wanted, [name_of(word) for word in flags(manifest)]) if wanted else manifest


def unmounted(manifest: str, words: Sequence[str]) -> list[str]:
    """Return the flags that name a file which the container would not have."""
    mounts = yaml_reader.values(manifest, "mountPath")
    paths = {word: word.partition("=")[2] for word in words if re.match(r"--[\w-]*(file|config|dir|path|key|certificate|authority)=/(?!dev/)", word)}
    return [word for word, path in paths.items() if not any(PurePosixPath(path).is_relative_to(mount) for mount in mounts)]
