# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the table of states is made of."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class Cell(NamedTuple):
    """What one playbook does in one state."""

    verdict: Literal["continues", "allowed", "refused"]
    reason: str
    only_if: Callable[[Situation], bool] | None = None
    """A playbook that continues or is allowed is refused where this does not hold. `reason` names the condition."""

    def refuses(self, situation: Situation) -> bool:
        return self.verdict == "refused" or (self.only_if is not None and not self.only_if(situation))


class State(NamedTuple):
    """A row of the table. Its texts are Markdown."""

    title: str
    meaning: str
    way_out: str
    find: Check
    """Yields a problem if the cluster is in this state."""
    groups: Mapping[str, Cell]
    """By the names of playbooks, separated by spaces."""

    @property
    def cells(self) -> dict[str, Cell]:
        return {name: cell for names, cell in self.groups.items() for name in names.split()}


def continues(reason: str, only_if: Callable[[Situation], bool] | None = None) -> Cell:
    return Cell("continues", reason, only_if)


def allowed(reason: str, only_if: Callable[[Situation], bool] | None = None) -> Cell:
    return Cell("allowed", reason, only_if)


def refused(reason: str) -> Cell:
    return Cell("refused", reason)
