# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a YAML text before it is loaded: aliases multiply its size, and PyYAML recurses for each level."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE, Limits

# Takes any tag, such as !vault. libyaml is ten times as fast.
TEXT_LOADER: type[yaml.BaseLoader] = getattr(yaml, "CBaseLoader", yaml.BaseLoader)


class Excess(NamedTuple):
    """Which limit is exceeded, and under which key of the outermost mapping."""

    wrong: str
    key: str


class _Node:
    """A scalar, or a collection with what has been read of it."""

    def __init__(self, anchor: str | None = None, size: int = 0, values: int = 1, depth: int = 0, is_mapping: bool = False) -> None:
        self.anchor, self.size, self.values, self.depth, self.is_mapping = anchor, size, values, depth, is_mapping
        self.members = 0

    @property
    def expects_key(self) -> bool:
        return self.is_mapping and self.members % 2 == 0


def yaml_excess(text: str | bytes, limits: Limits = FILE) -> Excess | None:
    """Of all documents together. None also for what is not YAML, which the loader then explains."""
    anchors: dict[str | None, _Node] = {}
    # The stream, and the collections that are open. Until it is closed, a node has the totals at its beginning.
    nodes, size, values, key = [_Node()], 0, 0, ""
    with suppress(yaml.YAMLError, UnicodeError):
        for event in yaml.parse(text, TEXT_LOADER):
            parent = nodes[-1]
            if isinstance(event, yaml.CollectionStartEvent):
                nodes.append(_Node(event.anchor, size, values, is_mapping=isinstance(event, yaml.MappingStartEvent)))
                # An alias within it would nest without end.
                anchors[event.anchor] = _Node(depth=limits.depth + 1)
                values += 1
            elif isinstance(event, (yaml.ScalarEvent, yaml.AliasEvent, yaml.CollectionEndEvent)):
                if isinstance(event, yaml.CollectionEndEvent):
                    nodes.pop()
                    node = anchors[parent.anchor] = _Node(size=size - parent.size, values=values - parent.values, depth=parent.depth + 1)
                    parent = nodes[-1]
                else:
                    if isinstance(event, yaml.ScalarEvent):
                        node = anchors[event.anchor] = _Node(size=len(event.value))
                        key = event.value if len(nodes) == 2 and parent.expects_key else key
                    else:
                        node = anchors.get(event.anchor) or _Node()
                    size, values = size + node.size, values + node.values - parent.expects_key
                parent.depth, parent.members = max(parent.depth, node.depth), parent.members + 1
            if wrong := limits.exceeded(size, values, len(nodes) - 1 + nodes[-1].depth):
                return Excess(wrong, key)
    return None
