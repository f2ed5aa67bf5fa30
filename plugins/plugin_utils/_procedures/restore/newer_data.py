# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn if newer data is left than what is restored."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd import sources
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.members import seen_in
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.quorum import databases, survivors
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


def warnings(facts: Facts, snapshot: Snapshot) -> Iterator[str]:
    """Not for a cluster that still serves: whoever replaces it wants older data."""
    seen = seen_in(facts)
    if any(one.quorum and not one.never_had_peers for one in seen):
        return
    members = [sources.of_member(one) for one in survivors(seen) if not one.empty]
    left = sources.left(facts, [*members, *databases(seen)], verify=False)
    taken = datetime.fromisoformat(snapshot["taken"]).timestamp()
    named = sources.Source(sources.SNAPSHOT, snapshot.get("url", snapshot["path"]), snapshot["host"], snapshot["revision"], taken)
    chosen = next((replace(one, revision=one.revision or named.revision) for one in left if one.place == named.place), named)
    if newer := sources.newer_than(chosen, left):
        yield f"Newer data exists: {newer.name} has data up to {sources.age(newer, facts.now)}. To restore that instead, use -e restore={newer.place}."
    elif rival := sources.uncompared(chosen, left):
        has = f"could not be compared with the snapshot, and has data up to {sources.age(rival, facts.now)}"
        yield f"Newer data may exist: {rival.name} {has}. To restore that instead, use -e restore={rival.place}."
