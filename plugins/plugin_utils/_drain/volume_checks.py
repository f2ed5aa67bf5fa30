# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Local volumes that the cluster would lose with their nodes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.local_volumes import LocalVolume
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

ABANDON_VOLUMES = "abandon_local_volumes"
SHOWN = 20


def _described(volume: LocalVolume) -> str:
    claim = f"{'deleted ' if volume['released'] else ''}claim {volume['claim']}"
    return f"{volume['name']} ({', '.join(filter(None, [claim, volume['path']]))})"


def only_on(situation: Situation, hosts: Iterable[Host]) -> dict[str, str]:
    """The volumes that no other node has, as a text for each host or list of hosts."""
    names = {host.name: host.host for host in hosts}
    found: dict[str, list[str]] = {}
    for volume in cast(Mapping[str, Any], situation.request.cluster or {}).get("local_volumes", []):
        if all(node in names for node in volume["nodes"]):
            found.setdefault(listed(names[node] for node in volume["nodes"]), []).append(_described(volume))
    return {where: abridged(volumes, SHOWN) for where, volumes in found.items()}


def _replacements(situation: Situation) -> list[Host]:
    return [host for host in situation.replacing if host.state == "clean"]


def check_abandoned(situation: Situation) -> Iterator[Problem]:
    """Nodes that are removed, or whose Node a new machine takes."""
    if situation.said(ABANDON_VOLUMES):
        return
    for where, volumes in only_on(situation, situation.leaving).items():
        yield Problem(
            where,
            f"local volumes there have data that no other node has: {volumes}",
            f"move the data, and delete these claims and volumes; or add -e {ABANDON_VOLUMES}=yes to continue without the data",
        )
    for where, volumes in only_on(situation, _replacements(situation)).items():
        yield Problem(
            where,
            f"would replace a Node with local volumes, whose pods would start with whatever this machine has there: {volumes}",
            f"put the data on this machine if you need them, and add -e {ABANDON_VOLUMES}=yes",
        )


def warn_of_abandoned(situation: Situation) -> Iterator[str]:
    for where, volumes in only_on(situation, situation.leaving).items():
        yield f"The cluster loses the local volumes of {where}: {volumes}. Their pods stay Pending until you delete the claims, or the node joins again."
    for where, volumes in only_on(situation, _replacements(situation)).items():
        yield f"These local volumes get whatever the new machine {where} has there: {volumes}."
