# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the container of a static pod runs, for a process outside a container."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader

CONTAINER = ("spec", "containers", yaml_reader.ITEM)


def _by_name(manifest: str, path: tuple[str, ...], *field: str) -> dict[str, str]:
    """Return a field of each item of a list, by the item's name."""
    scalars, found = yaml_reader.scalars(manifest), {}
    for item in (entry.node for entry in yaml_reader.entries(manifest) if entry.path == (*path, yaml_reader.ITEM)):
        fields = {entry.path[len(path) + 1 :]: entry.value for entry in scalars if item.start <= entry.node.start < item.end}
        if field in fields:
            found[fields.get(("name",), "")] = fields[field]
    return found


def _on_the_host(word: str, volumes: Mapping[str, str]) -> str:
    """Return a flag with the host's path in place of the container's. `volumes` has the former by the latter."""
    name, equals, value = word.partition("=")
    mounted = max((path for path in volumes if Path(value).is_relative_to(path)), key=len, default="")
    return f"{name}{equals}{Path(volumes[mounted]) / Path(value).relative_to(mounted)}" if mounted else word


def arguments_on_host(manifest: str) -> list[str]:
    """Return the words after the program, with the host's paths."""
    words = [entry.value for name in ("command", "args") for entry in yaml_reader.scalars(manifest) if entry.path == (*CONTAINER, name, yaml_reader.ITEM)]
    on_host, mounted = _by_name(manifest, ("spec", "volumes"), "hostPath", "path"), _by_name(manifest, (*CONTAINER, "volumeMounts"), "mountPath")
    volumes = {path: on_host[name] for name, path in mounted.items() if name in on_host}
    return [_on_the_host(word, volumes) for word in words[1:]]


def environment(manifest: str) -> dict[str, str]:
    """Return the variables of a manifest, such as an HTTP proxy."""
    return _by_name(manifest, (*CONTAINER, "env"), "value")
