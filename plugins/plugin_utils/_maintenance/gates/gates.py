# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The items of cluster_gates. No message shows a command, which may hold a secret."""

from __future__ import annotations

import difflib
import shlex
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool, to_int, to_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS, Fault, duration_advice

KEYS = ("name", "command", "wait", "timeout", "secret")
TIMEOUT = 600
WAIT = "write the arguments of kubectl wait, such as deployment/shop -n shop --for=condition=Available"


class Gate(NamedTuple):
    """A condition of the cluster's owner."""

    name: str
    script: str
    """One attempt, for bash."""
    timeout: int
    is_wait: bool
    secret: bool


def _normalized(item: Mapping[str, Any]) -> dict[str, Any]:
    given = {key: value for key, value in item.items() if value is not None}
    return {**given, "name": to_text(given.get("name")), "timeout": to_int(given.get("timeout", TIMEOUT)), "secret": to_bool(given.get("secret", False))}


def _words(value: str | list[Any]) -> list[str]:
    """Raises ValueError for an open quotation."""
    return shlex.split(value.replace("\\\n", "")) if isinstance(value, str) else [str(word) for word in value]


def _wait_arguments(value: str | list[Any]) -> list[str]:
    """Also out of a whole command that was pasted."""
    words = _words(value)
    if words[:1] == ["kubectl"] and "wait" in words:
        words.remove("wait")
        return words[1:]
    return words


def _wait_faults(value: str | list[Any]) -> Iterator[Fault]:
    try:
        words = _wait_arguments(value)
    except ValueError:
        yield "has a wait with a quotation that is not closed", "quote as in a shell, or write a list of arguments"
        return
    flags = {word.partition("=")[0] for word in words}
    if "--for" not in flags:
        yield "has a wait without --for", WAIT
    if "--timeout" in flags:
        yield "has --timeout in its wait", "write the seconds as the gate's timeout"
    if {"|", "||", "&&", ";"} & set(words):
        yield "has an operator of the shell in its wait", "write it as a command"


def _item_faults(item: Mapping[str, Any]) -> Iterator[Fault]:
    for key in item:
        if key not in KEYS:
            # A comma within braces makes a key of the rest of a command, so an unknown key is shown only if it is a slip.
            meant = ["command"] if key in ("cmd", "shell", "run", "script") else difflib.get_close_matches(str(key), KEYS, n=1)
            yield (f"has the unknown key {key}", f"did you mean {meant[0]}?") if meant else ("has an unknown key", f"the keys are {', '.join(KEYS)}")
    if not (isinstance(item["name"], str) and item["name"] and item["name"].isprintable()):
        yield "has no name", "write one line of text, such as name: ceph"
    if not (KINDS["int"].accepts(item["timeout"]) and item["timeout"] > 0):
        yield "has an invalid timeout", duration_advice(item["timeout"], "seconds") or "write a whole number of seconds above 0"
    if not isinstance(item["secret"], bool):
        yield "has a secret that is not a boolean", "write secret: true to hide the gate's output"
    kinds = [key for key in ("command", "wait") if key in item]
    if len(kinds) != 1:
        yield "has both command and wait" if kinds else "has neither command nor wait", "write one of them"
        return
    value = item[kinds[0]]
    if not (isinstance(value, str) or (isinstance(value, list) and all(isinstance(to_text(word), str) for word in value))):
        yield f"has a {kinds[0]} that is neither text nor a list of arguments", WAIT if "wait" in item else "put it in quotes"
    elif not to_text(value):
        yield f"has an empty {kinds[0]}", "write one, or delete the gate"
    elif "wait" in item:
        yield from _wait_faults(value)


def gate_faults(items: Sequence[Mapping[str, Any]]) -> Iterator[Fault]:
    """What is wrong with the input."""
    names: Counter[str] = Counter()
    for number, item in enumerate(map(_normalized, items), 1):
        name = item["name"] if isinstance(item["name"], str) and item["name"] else f"entry {number}"
        names[name] += 1
        yield from ((f"{name} {wrong}", write) for wrong, write in _item_faults(item))
    yield from ((f"has {name} {count} times", "give each gate its own name") for name, count in names.items() if count > 1)


def read_gate(given: Mapping[str, Any]) -> Gate:
    """Of an item without faults."""
    item = _normalized(given)
    # With 0, kubectl looks once. Otherwise it waits for one object after the other, and the first may no longer meet the condition at the end.
    command = ["kubectl", "wait", "--timeout=0", *_wait_arguments(item["wait"])] if "wait" in item else item["command"]
    return Gate(item["name"], command if isinstance(command, str) else shlex.join(_words(command)), item["timeout"], "wait" in item, item["secret"])
