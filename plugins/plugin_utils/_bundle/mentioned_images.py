# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images that objects name outside of containers: in arguments, environment variables, ConfigMaps and custom resources. This is a guess from their form."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

_PART = r"[a-z0-9][a-z0-9._-]*"
_DIGEST = r"@sha256:[0-9a-f]{64}"
_IMAGE = re.compile(
    rf"(?<![\w./:@*$}}-])(?P<path>(?:{_PART}:\d+/)?{_PART}(?:/{_PART})*)(?::(?P<tag>\w[\w.-]*)(?:{_DIGEST})?|{_DIGEST})(?![\w./:@*${{-])",
)
# Only as the whole value of an image's variable or flag, since a repository alone looks the same.
_UNTAGGED = re.compile(rf"(?:RELATED_IMAGE_\w+|_IMAGE|-image)[ =]([a-z0-9-]+\.{_PART}(?::\d+)?(?:/{_PART})+)$")
# Schemas and annotations have examples, and secrets must not be printed.
_SKIPPED_KINDS = ("CustomResourceDefinition", "Secret")


def _in_line(line: str, label: str) -> Iterator[str]:
    """`label` is the name of the field, flag or variable. Without the word image before it, only a name with a registry and a version counts."""
    yield from (f"{name}:latest" for name in _UNTAGGED.findall(f"{label} {line}"))
    for found in _IMAGE.finditer(line):
        host, slash, _path = found["path"].partition("/")
        tag = found["tag"] or "0"
        if "image" in f"{label} {line[: found.start()]}".lower():
            is_address = not slash and tag.isdigit() and ("." in host or len(tag) > 2)
            yield from () if is_address else [found[0]]
        elif slash and re.search("[.:]", host) and not host.endswith("kubernetes.io") and re.search(r"\d|^latest$", tag):
            yield found[0]


def _joined(fields: dict[Any, Any]) -> str:
    """Custom resources often have the registry, the repository and the tag in separate fields."""
    name = next((fields[key] for key in ("image", "repository") if isinstance(fields.get(key), str)), "")
    if not name or _IMAGE.fullmatch(name):
        return ""
    place = fields.get("registry") or (fields.get("repository") if name == fields.get("image") else "")
    tag = fields.get("tag") or fields.get("version") or ("latest" if name == fields.get("image") and "/" in name else "")
    return f"{f'{place}/' if place else ''}{name}:{tag}" if tag else ""


def _below(value: Any, label: str) -> Iterator[str]:
    if isinstance(value, str):
        yield from (image for line in value.splitlines() for image in _in_line(line, label))
    elif isinstance(value, list):
        for before, one in zip(["", *value], value, strict=False):
            # A flag and its value may be two arguments.
            yield from _below(one, before if isinstance(before, str) and re.fullmatch(r"-[\w-]+", before) else label)
    elif isinstance(value, dict):
        yield from _in_line(_joined(value), "image" if "image" in value else label)
        for key, one in value.items():
            if key not in ("metadata", "status"):
                inherited = label if label.lower().endswith(("image", "images")) else ""
                yield from _below(one, str(value.get("name", "")) if key == "value" else f"{key} {inherited}".strip())


def mentioned_images(objects: list[dict[str, Any]]) -> set[str]:
    """As the objects write them."""
    return {image for one in objects if one.get("kind") not in _SKIPPED_KINDS for image in _below(one, "")}
