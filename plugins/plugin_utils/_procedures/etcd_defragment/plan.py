# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members of etcd are defragmented."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import known_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

ABOVE = "etcd_defragment_above"
# MiB. A member is away for seconds, so it has to be worth it.
DEFAULT_ABOVE = 100
MEBIBYTE = 2**20


def above(situation: Situation) -> int:
    """How many MiB a member has to have to give back; checked by check_words."""
    return int(situation.request.words.get(ABOVE, DEFAULT_ABOVE))


def gives_back(situation: Situation) -> dict[str, int]:
    """How many MiB of its database each member does not use, by host, where it answers."""
    told = {member["name"]: member for member in known_members(situation)}
    members = {host.host: told[host.name] for host in situation.etcd_members if host.name in told}
    return {
        host: (size - in_use) // MEBIBYTE
        for host, member in members.items()
        for size, in_use in [(member["db_size"], member["db_in_use"])]
        if size is not None and in_use is not None
    }


def check_topology(situation: Situation) -> Iterator[Problem]:
    if not situation.etcd.ours:
        yield Problem("cluster_etcd_topology", "is external, so someone else maintains etcd", "ask its operator to run `etcdctl defrag`")


def todo(situation: Situation) -> list[str]:
    """The hosts of this run whose member has more to give back than is asked for."""
    return [host for host, size in gives_back(situation).items() if size > above(situation) and situation.hosts[host].in_run]


def notes(situation: Situation) -> dict[str, str]:
    return {host: f"etcd can free {size} MiB" for host, size in gives_back(situation).items()}


def left_behind_notice(situation: Situation, notice: str) -> str:
    """A worker has no etcd to defragment."""
    return notice if any(host.control_plane for host in situation.left_behind) else ""
