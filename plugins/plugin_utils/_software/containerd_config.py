# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's fields of containerd's config.toml: what they may be, and the file that has them."""

from __future__ import annotations

import difflib
import json
import os
import re
import tomllib
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import DEFAULT_ROOT, redacted
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import HIDDEN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault

FieldPath = tuple[str, ...]

# Version 2 has one plugin for what later versions have in three.
CRI, IMAGES, RUNTIME = (("plugins", f"io.containerd.{name}") for name in ("grpc.v1.cri", "cri.v1.images", "cri.v1.runtime"))
RUNC = ("containerd", "runtimes", "runc")
VERSIONS = (2, 3, 4)
SOCKET = "/run/containerd/containerd.sock"
# Config in cmd/containerd/server/config/config.go. containerd ignores other fields with a line in its log.
TABLES = ("grpc", "ttrpc", "debug", "metrics", "cgroup", "timeouts", "proxy_plugins", "stream_processors", "plugins")
TOP_LEVEL = ("version", "root", "state", "temp", "plugin_dir", "disabled_plugins", "required_plugins", "oom_score", "imports", *TABLES)
# What later versions still read from the plugin of version 2 (ServerConfig in internal/cri/config/config.go).
_OF_SERVER = re.compile("disable_tcp_service|stream_.*|enable_tls_streaming|x509_key_pair_streaming")
_MIRRORS = "write cluster_registry_mirrors"
ELSEWHERE: dict[FieldPath, str] = {
    **{(*plugin, *RUNC, "options", "SystemdCgroup"): "write cluster_cgroup_driver" for plugin in (CRI, RUNTIME)},
    **{(*plugin, "restrict_oom_score_adj"): "write cluster_restrict_oom_score_adj" for plugin in (CRI, RUNTIME)},
    # containerd refuses mirrors and TLS settings beside config_path.
    **{(*plugin, "registry", name): _MIRRORS for plugin in (CRI, IMAGES) for name in ("mirrors", "configs", "auths")},
}


def leaves(fields: Mapping[str, Any], path: FieldPath = ()) -> dict[FieldPath, Any]:
    """Every value that is not a table, by its path."""
    found: dict[FieldPath, Any] = {}
    for name, value in fields.items():
        found |= leaves(value, (*path, str(name))) if isinstance(value, Mapping) else {(*path, str(name)): value}
    return found


def nested(values: Mapping[FieldPath, Any]) -> dict[str, Any]:
    """The inverse of `leaves`. Of a value and a table at the same path, the later one stays."""
    fields: dict[str, Any] = {}
    for path, value in values.items():
        table = fields
        for name in path[:-1]:
            if not isinstance(table.get(name), dict):
                table[name] = {}
            table = table[name]
        table[path[-1]] = value
    return fields


def dotted(path: FieldPath) -> str:
    """A path as a key of TOML."""
    return ".".join(name if re.fullmatch("[A-Za-z0-9_-]+", name) else toml_value(name) for name in path)


def toml_value(value: Any) -> str:
    """A value in TOML, on one line. Raises ValueError for what TOML does not have."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{dotted((str(name),))} = {toml_value(item)}" for name, item in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return f"[{', '.join(map(toml_value, value))}]"
    if not isinstance(value, (str, int, float)):
        raise ValueError(f"TOML has no {'null' if value is None else type(value).__name__}")
    return json.dumps(value, ensure_ascii=False, allow_nan=False).replace("\x7f", "\\u007f")


def _tables(fields: Mapping[str, Any], path: FieldPath = ()) -> Iterator[str]:
    lines = [f"{'  ' if path else ''}{dotted((name,))} = {toml_value(value)}\n" for name, value in fields.items() if not isinstance(value, Mapping)]
    if lines:
        yield "".join([f"[{dotted(path)}]\n" if path else "", *lines])
    for name, value in fields.items():
        if isinstance(value, Mapping):
            yield from _tables(value, (*path, name))


def with_fields(text: str, fields: Mapping[str, Any]) -> str:
    """The role's config.toml with the user's fields over its own. Without any it is the same text, so that containerd is not restarted."""
    own = leaves(tomllib.loads(text))
    merged = own | leaves(fields)
    return text if merged == own else text.partition("\n")[0] + "\n" + "\n".join(_tables(nested(merged)))


def field_faults(path: FieldPath, value: Any) -> Iterator[Fault]:
    """What is wrong with one field. No message shows its value."""
    where = dotted(path)
    try:
        line = f"{where} = {toml_value(value)}"
    except ValueError as error:
        yield f"has {where} with a value that cannot be written: {error}", "write a text, a number, a boolean or a list, or leave it out"
        return
    elsewhere = next((write for prefix, write in ELSEWHERE.items() if path[: len(prefix)] == prefix), None)
    if elsewhere:
        yield f"has {where}, which is set by another input", elsewhere
    elif HIDDEN in redacted(line):
        yield f"has a credential in {where}, and every user can read config.toml", "put it into a file in /etc/containerd/conf.d"
    elif path[0] not in TOP_LEVEL:
        meant = difflib.get_close_matches(path[0], TOP_LEVEL, n=1)
        yield f"has {path[0]}, which containerd does not know", f"did you mean {meant[0]}?" if meant else f"write one of {', '.join(TOP_LEVEL)}"
    elif path[0] == "plugins" and (len(path) < 3 or path[1].count(".") < 3):
        yield f"has {where}, which is not a field of a plugin", f"write the plugin's full name as one key, such as {RUNTIME[1]}, and its fields below it"
    elif (path[0] in TABLES) != (len(path) > 1):
        yield f"has {path[0]} of the wrong type", "write a mapping" if path[0] in TABLES else "write a value, not a mapping"
    elif path == ("version",) and (not isinstance(value, int) or value not in VERSIONS):
        yield "has a version that containerd's configuration does not have", "write 2, 3 or 4 without quotes, or leave it out"
    elif path in (("root",), ("state",)) and not (isinstance(value, str) and value.startswith("/")):
        yield f"has {where}, which is not an absolute path", "write one, such as /srv/containerd"
    elif path[0] in ("imports", "disabled_plugins", "required_plugins") and not isinstance(value, list):
        yield f"has {where}, which is not a list", "write a list of strings"
    elif path in (("grpc", "address"), ("plugins", "io.containerd.server.v1.grpc", "address")) and value not in (SOCKET, f"/var{SOCKET}"):
        yield f"has {where}, and the kubelet connects to {SOCKET}", "leave it out"
    elif path == ("disabled_plugins",) and any(name in ("cri", CRI[1], IMAGES[1], RUNTIME[1]) for name in value):
        yield "disables the CRI plugin, which the kubelet needs", "take it out of disabled_plugins"


def faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with the input on any node."""
    yield from dict.fromkeys(fault for path, value in leaves(fields).items() for fault in field_faults(path, value))


def version_faults(fields: Mapping[str, Any], version: int) -> Iterator[Fault]:
    """The fields that containerd would ignore in a file of this version."""
    for path in leaves(fields):
        if version == 2 and path[:2] in (IMAGES, RUNTIME):
            yield f"has {dotted(path)}, and the file has version 2", f"write it below {CRI[1]}, or write version: 3 beside it if the node has containerd 2"
        elif version > 2 and path[:2] == CRI and not _OF_SERVER.fullmatch(path[2]):
            yield f"has {dotted(path)}, which containerd ignores in version {version}", "write version: 2 beside it, or the field's name in that version"


def store(values: Mapping[FieldPath, Any], version: int) -> dict[str, tuple[FieldPath, Any]]:
    """The fields by which containerd finds its containers again after a restart, with their values or defaults."""
    snapshotter = (*CRI, "containerd", "snapshotter") if version <= 2 else (*IMAGES, "snapshotter")
    chosen = values.get(snapshotter) or "overlayfs"
    of_runc = (*(CRI if version <= 2 else RUNTIME), *RUNC)
    directory = ("plugins", f"io.containerd.snapshotter.v1.{chosen}", "root_path")
    return {
        "root": (("root",), os.path.normpath(str(values.get(("root",)) or DEFAULT_ROOT))),
        "state": (("state",), os.path.normpath(str(values.get(("state",)) or "/run/containerd"))),
        "snapshotter": (snapshotter, chosen),
        "the snapshotter's root_path": (directory, values.get(directory) or ""),
        "runc's snapshotter": ((*of_runc, "snapshotter"), values.get((*of_runc, "snapshotter")) or ""),
    }


def parsed(text: str | None) -> dict[FieldPath, Any]:
    """The values of a file; none of one that is not TOML, with which no containerd has started."""
    try:
        return leaves(tomllib.loads(text or ""))
    except tomllib.TOMLDecodeError:
        return {}


def moves(facts: Mapping[str, Any], wanted: Mapping[FieldPath, Any], version: int) -> dict[str, tuple[FieldPath, Any, Any]]:
    """What a restart with these values would change under running containers, which would run on unmanaged: path, present and wanted value by name.

    facts: `containerd.configuration` of node_info.
    """
    if not facts.get("shims"):
        return {}
    there = parsed(facts["text"])
    before, after = store(there, there.get(("version",), 1)), store(wanted, version)
    # The file may have been edited since containerd started. Where neither names a root, it is set in a place that stays.
    if facts["root"] and (("root",) in there or ("root",) in wanted):
        before["root"] = (("root",), os.path.normpath(facts["root"]))
    return {name: (path, before[name][1], value) for name, (path, value) in after.items() if before[name][1] != value}


def move_problem(name: str, there: Any, wanted: Any) -> str:
    """One of `moves` as a person reads it."""
    return (
        f"containerd's {name} would change from {there or 'its default'} to {wanted or 'its default'}, and running containers would be orphaned; "
        "to change it, first drain the node, run `systemctl disable kubelet` and reboot it, and start the kubelet after this run"
    )
