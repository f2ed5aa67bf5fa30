# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a diagnosis is made from."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any, NamedTuple


class Machine(NamedTuple):
    """A host as the plan has it."""

    host: str
    name: str
    """Of its Node and its etcd member."""
    address: str
    control_plane: bool = False
    node: bool = True
    etcd: bool = False
    """Whether it has a member of a stacked or a dedicated etcd. No host has one of an external etcd."""
    proxy: bool = False
    in_run: bool = True


@dataclass(frozen=True)
class Facts:
    """The inventory, and what was read on the hosts and in the cluster. Mappings are by the names of the inventory."""

    hosts: Mapping[str, Machine]
    found: Mapping[str, Mapping[str, Any]]
    """What `node_info` returned. Workers outside --limit are neither here nor in `silent`."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """The hosts that did not answer, with the error of each."""
    cluster: Mapping[str, Any] | None = None
    """What `cluster_info` returned; None unless an API server answered."""
    blocked: Mapping[str, Sequence[Mapping[str, str]]] = field(default_factory=dict)
    """`blocked` of `closed_ports`, by the host that tried. Only `verify` and `repair` test ports."""
    inputs: Mapping[str, Any] = field(default_factory=dict)
    """As `plan.inputs`."""
    words: Mapping[str, Any] = field(default_factory=dict)
    """The procedure's -e variables."""
    now: datetime = field(default_factory=lambda: datetime.now(timezone.utc))

    def damage(self, subject: str) -> dict[str, Any]:
        """What the reader of a subject returned, for each host on which it returned anything."""
        read = {host: self.found[host].get("damage", {}).get(subject) for host in self.hosts if host in self.found}
        return {host: value for host, value in read.items() if value}
