# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The items of cluster_forwarded_ports."""

from __future__ import annotations

import difflib
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import CONVERSIONS, to_bool, to_int, to_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS, Fault, shown

KEYS = ("port", "target_port", "nodes", "health_check", "proxy_protocol")
CHECK_KEYS = ("path", "port")
# What Services, HAProxy and other installers call them.
OTHER_WORDS = {
    "target_port": "nodeport hostport backendport target to",
    "nodes": "hosts group groups backends servers workers",
    "health_check": "check health path probe healthchecknodeport",
    "proxy_protocol": "proxy sendproxy sendproxyv2",
    "path": "uri url",
}
# One word of HAProxy's configuration, in which quotes, \, # and $ have a meaning.
PATH = re.compile(r"/[A-Za-z0-9._~/?=&%:@+,-]{0,255}")


def _given(mapping: Mapping[str, Any]) -> dict[str, Any]:
    conversions = {"port": to_int, "target_port": to_int, "nodes": CONVERSIONS["list[str]"], "proxy_protocol": to_bool}
    return {key: conversions.get(key, to_text)(value) for key, value in mapping.items() if value is not None}


def _spelled_item(value: Any) -> dict[str, Any]:
    item = _given(value if isinstance(value, dict) else {"port": value})
    check = item.get("health_check")
    if isinstance(check, (str, dict)):
        item["health_check"] = _given(check) if isinstance(check, dict) else {"path": check}
    return item


def spelled(value: Any) -> Any:
    """Accept a bare port, numbers as text, and a bare path as the health check."""
    items = value if isinstance(value, list) else CONVERSIONS["list[str]"](value)
    return [_spelled_item(item) for item in items] if isinstance(items, list) else value


def _is_port(value: object) -> bool:
    return KINDS["int"].accepts(value) and value in range(1, 65536)


def _key_faults(mapping: Mapping[str, Any], keys: Sequence[str], prefix: str = "") -> Iterator[Fault]:
    for key in (key for key in mapping if key not in keys):
        word = re.sub("[-_]", "", str(key)).lower()
        meant = [one for one in keys if word in OTHER_WORDS.get(one, "").split()] or difflib.get_close_matches(word, keys, n=1, cutoff=0.7)
        advice = f"did you mean {meant[0]}?" if meant else f"the keys are {', '.join(keys)}"
        if word in ("protocol", "mode", "scheme"):
            advice = "delete it: only TCP is forwarded, and a health check is plain HTTP"
        yield f"has the unknown key {prefix}{key}", advice
    for key in ("port", "target_port"):
        if key in mapping and not _is_port(mapping[key]):
            yield f"has {shown(mapping[key])} as {prefix}{key}", "write a number from 1 to 65535"


def _check_faults(check: Any) -> Iterator[Fault]:
    example = "write a path, such as /ping, or {path: /ping, port: 8080}; without health_check, a TCP connection is tried"
    if not isinstance(check, dict):
        yield f"has {shown(check)} as health_check", example
        return
    yield from _key_faults(check, CHECK_KEYS, "health_check.")
    if "path" not in check:
        yield from [("has a health_check without a path", example)] if set(check) <= set(CHECK_KEYS) else []
    elif not (isinstance(check["path"], str) and check["path"].startswith("/")):
        yield f"has {shown(check['path'])} as the path of its health_check", example
    elif not PATH.fullmatch(check["path"]):
        yield f"has {shown(check['path'])} as the path of its health_check", "write at most 256 letters, digits and ._~/?=&:@+,- and percent-encode the rest"


def _item_faults(item: Mapping[str, Any]) -> Iterator[Fault]:
    # As Docker publishes a port, with or without a space.
    pair = re.fullmatch("([0-9]+):([0-9]+)", str(item.get("port", ",".join(f"{key}:{value}" for key, value in item.items()))))
    if pair:
        yield f"is {pair[0]}", f"write {{port: {pair[1]}, target_port: {pair[2]}}}"
        return
    yield from _key_faults(item, KEYS)
    if "port" not in item:
        yield "has no port", "write the port that clients connect to, such as port: 80"
    if "nodes" in item and not (KINDS["list[str]"].accepts(item["nodes"]) and item["nodes"]):
        yield f"has {shown(item['nodes'])} as nodes", "write hosts or groups of the inventory, or leave it out for all workers"
    if not isinstance(item.get("proxy_protocol", False), bool):
        yield f"has {shown(item['proxy_protocol'])} as proxy_protocol", "write true or false"
    if "health_check" in item:
        yield from _check_faults(item["health_check"])


def faults(items: Sequence[Mapping[str, Any]]) -> Iterator[Fault]:
    """What is wrong with the input, after `spelled`."""
    names = [f"port {item['port']}" if _is_port(item.get("port")) else f"entry {number}" for number, item in enumerate(items, 1)]
    yield from ((f"{name} {wrong}", write) for name, item in zip(names, items) for wrong, write in _item_faults(item))
    yield from ((f"has {name} {count} times", "list each port once, with all its nodes") for name, count in Counter(names).items() if count > 1)


def completed(items: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Items without faults, with every key."""
    return [
        {
            "port": item["port"],
            "target_port": target,
            "nodes": item.get("nodes", ["workers"]),
            "health_check": {"port": target, **item["health_check"]} if "health_check" in item else None,
            "proxy_protocol": item.get("proxy_protocol", False),
        }
        for item in items
        for target in [item.get("target_port", item["port"])]
    ]
