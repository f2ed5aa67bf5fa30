# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How an input is defined."""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from dataclasses import field
from typing import Any, Callable

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault

PREFIX = "cluster_"

Check = Callable[[Any], Iterable[Fault]]

# When inputs take effect that the next run of `site` does not apply to what is there.
ONCE = "when the cluster is created, and cannot be changed later"
RECONFIGURED = "when the cluster is created; on an existing one, by `reconfigure`"
RECONFIGURED_NODE = "when a node joins; on one that has joined, by `reconfigure`"
UPGRADED = "when the cluster is created; on an existing one, by `upgrade`"
MOVED = "when the cluster is created; on an existing one, by `change_endpoint`"
ROTATED = "when the cluster is created; on an existing one, by `reconfigure` and then `rotate_encryption_key`"
JOINED = "when a node joins; on one that has lost its former address, by `repair`"
RUN = "whenever kubeadm runs"


def option(
    default: Any,
    meaning: str,
    *,
    choices: Sequence[str] = (),
    check: Check | None = None,
    spelling: Callable[[Any], Any] | None = None,
    convert: Callable[[Any], Any] | None = None,
    effective: str = "",
    example: str = "",
) -> Any:
    """One input: what it is when not set, what it means, and what its values must look like.

    `spelling` accepts a further way to write a value, before it is checked.
    `convert` makes of a value what is used. `effective` says when an input takes effect, for those that the next run does not apply.
    `example` is a value for whoever writes one of another kind.
    """
    metadata = {
        "default": default,
        "meaning": meaning,
        "choices": choices,
        "check": check,
        "spelling": spelling,
        "convert": convert,
        "effective": effective,
        "example": example,
    }
    # A dataclass's field all the same: only its metadata is written once.
    return field(default_factory=lambda: default, metadata=metadata)  # pylint: disable=invalid-field-call


def _expanded(value: Any) -> Any:
    """A path on the controller, or each path of a list, with `~` resolved; URLs have none at their beginning."""
    return [os.path.expanduser(text) for text in value] if isinstance(value, list) else os.path.expanduser(value)
