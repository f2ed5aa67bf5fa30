# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the JSON documents in an archive must look like. Archives of earlier releases have only these fields, so a new one is never required."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import TIME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.tar_members import MIB

# Eight times the largest database that etcd recommends, and four times the part that is written.
LARGEST_DATABASE, LARGEST_PART = 64 * 2**30, 64 * MIB
# Each costs a hundred bytes of memory, however short its text. A Node has about fifty.
MOST_VALUES = 2_000_000

Shape = type | Callable[[Any], object] | list[Any] | dict[Any, Any]
"""A type, a test, a list of one shape, or the shapes of a mapping's fields. The field `str` stands for all fields."""


def _between(low: int, high: int) -> Shape:
    return lambda value: isinstance(value, int) and low <= value <= high


def _matching(pattern: str) -> Shape:
    return lambda value: isinstance(value, str) and re.fullmatch(pattern, value)


def _optional_text(value: Any) -> bool:
    return value is None or isinstance(value, str)


def _is_network(value: Any) -> bool:
    try:
        return isinstance(value, str) and bool(ipaddress.ip_network(value, strict=False))
    except ValueError:
        return False


def _is_time(value: Any) -> bool:
    try:
        return 1970 <= datetime.strptime(value, TIME).year < 9999
    except (TypeError, ValueError):
        return False


DESCRIPTION_SHAPE: Shape = {
    "cluster": str,
    "ca_hash": str,
    "taken": _is_time,
    "revision": _between(0, 2**62),
    "size": _between(1, LARGEST_DATABASE),
    "sha256": _matching("[0-9a-f]{64}"),
    "part_size": _between(1, LARGEST_PART),
    "encrypted": bool,
}
SECRETS_SHAPE: Shape = {"files": {str: str}, "cluster": dict, "key": _matching("([0-9a-f]{64})?")}
CLUSTER_SHAPE: Shape = {
    "reachable": lambda value: value is True,
    **dict.fromkeys(("name", "version"), str),
    **dict.fromkeys(("endpoint", "dns_domain", "reason", "etcd_problem"), _optional_text),
    **dict.fromkeys(("pod_subnets", "service_subnets"), [_is_network]),
    "documents": {"cluster": str, "kubelet": _optional_text, "kube_proxy": _optional_text},
    "addons": {str: str},
    "calico_pools": [dict.fromkeys(("name", "cidr", "ipip", "vxlan"), str)],
    "nodes": [
        {
            **dict.fromkeys(("name", "version", "runtime"), str),
            **dict.fromkeys(("ready", "unschedulable", "control_plane"), bool),
            **dict.fromkeys(("addresses", "pod_cidrs"), [str]),
            **dict.fromkeys(("labels", "annotations"), {str: str}),
            "taints": [{"key": str, "value": _optional_text, "effect": str}],
        }
    ],
    "etcd_members": [{"name": str, "peer_urls": [str]}],
    **dict.fromkeys(("strict_budgets", "bootstrap_tokens"), [dict]),
}


def misfit(value: Any, shape: Shape, place: str = "") -> str | None:
    """The path of the first value that is missing or does not have its shape; None if all have."""
    if isinstance(shape, type):
        return None if isinstance(value, shape) else place
    if callable(shape):
        return None if shape(value) else place
    if not isinstance(value, type(shape)):
        return place
    if isinstance(shape, list):
        inner = ((one, shape[0], f"{place}[{index}]") for index, one in enumerate(value))
    else:
        given: Any = value
        fields: Mapping[str, Any] = dict.fromkeys(given, shape[str]) if str in shape else shape
        inner = ((given.get(name, ...), own, f"{place}.{name[:40]}") for name, own in fields.items())
    return next((found for arguments in inner if (found := misfit(*arguments)) is not None), None)


def parsed(content: bytes) -> dict[str, Any]:
    """Parse a JSON object; raise ValueError with what follows its name in a message."""
    if sum(map(content.count, (b",", b"[", b"{"))) > MOST_VALUES:
        raise ValueError(f"has more than {MOST_VALUES} values")
    try:
        found = json.loads(content)
    except (ValueError, RecursionError):
        raise ValueError("is not JSON") from None
    if not isinstance(found, dict):
        raise ValueError("is not a JSON object")
    return found
