# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Topology spread constraints with DoNotSchedule, as the scheduler's plugin PodTopologySpread applies them. A set of nodes is an int with a bit for each."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple


class Constraint(NamedTuple):
    """One constraint, with its defaults and with matchLabelKeys in its selector."""

    key: str
    selector: Mapping[str, Any] | None
    max_skew: int
    min_domains: int
    honors_affinity: bool
    honors_taints: bool


def _selector(constraint: Mapping[str, Any], labels: Mapping[str, str]) -> Mapping[str, Any] | None:
    selector = constraint.get("labelSelector") or {}
    own = {key: labels[key] for key in constraint.get("matchLabelKeys", []) if key in labels}
    matched = {**selector.get("matchLabels", {}), **own}
    # The scheduler counts no pod for an empty selector.
    return {**selector, "matchLabels": matched} if matched or selector.get("matchExpressions") else None


def strict_constraints(pod: Mapping[str, Any]) -> list[Constraint]:
    """Return the constraints that can keep a pod Pending."""
    return [
        Constraint(
            key=one.get("topologyKey", ""),
            selector=_selector(one, pod["metadata"].get("labels", {})),
            max_skew=one.get("maxSkew", 1),
            min_domains=one.get("minDomains", 1),
            honors_affinity=one.get("nodeAffinityPolicy") != "Ignore",
            honors_taints=one.get("nodeTaintsPolicy") == "Honor",
        )
        for one in pod["spec"].get("topologySpreadConstraints", [])
        if one["whenUnsatisfiable"] == "DoNotSchedule"
    ]


class Spread(NamedTuple):
    """How the pods that a constraint selects are spread over its eligible domains."""

    levels: Mapping[int, int]
    """The eligible nodes, by the number of pods in their domain."""
    domains: int

    def changed(self, domain: int, pods: int) -> Spread:
        """Return the spread with so many more pods in the domain of these nodes."""
        levels: dict[int, int] = {}
        for count, nodes in self.levels.items():
            for level, part in ((count, nodes & ~domain), (count + pods, nodes & domain)):
                if part:
                    levels[level] = levels.get(level, 0) | part
        return self._replace(levels=levels)

    def without(self, node: int, domain: int) -> Spread:
        """Return the spread after an eligible node of a domain has ceased to be so."""
        levels = {count: nodes & ~node for count, nodes in self.levels.items() if nodes & ~node}
        return Spread(levels, self.domains - (not any(nodes & domain for nodes in levels.values())))

    def accepting(self, constraint: Constraint, selects_itself: bool) -> int:
        """Return the nodes where one more pod stays within maxSkew."""
        least = min(self.levels, default=0) if self.domains >= constraint.min_domains else 0
        return sum(nodes for count, nodes in self.levels.items() if count + selects_itself - least <= constraint.max_skew)

    def emptiest(self, among: int) -> int:
        """Return those of some eligible nodes whose domains have the fewest pods."""
        return next(nodes & among for _count, nodes in sorted(self.levels.items()) if nodes & among)
