# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far a run with rules has come: when its gates are due, and when it stops."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.rules import Rules
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.window import shown, span

# Seconds for which gates that have held need not be tried again before a wave.
FRESH = 60


@dataclass
class Progress:
    """Kept between tasks as the fact `__progress` of localhost. Times are seconds since the epoch."""

    left: list[str] = field(default_factory=list)
    out: list[str] = field(default_factory=list)
    """The hosts that were out of service before this run, and still are."""
    allowed: int | None = None
    """What remains of stop_after."""
    longest: float = 0
    began: float = 0
    held: float = 0
    halted: str = ""
    """Why no further wave starts."""
    is_clean: bool = False
    """Whether that is a stop which the user has asked for."""

    @classmethod
    def start(cls, rules: Rules, hosts: Sequence[str], earlier: Progress | None) -> Progress:
        """`earlier` is that of the round before, such as the last minor version."""
        before = earlier or cls(allowed=rules.stop_after)
        return cls(list(hosts), [*rules.interrupted, *rules.gone], before.allowed, before.longest, held=before.held)

    @property
    def awaited(self) -> list[str]:
        """The hosts that this run has to return or remove before a gate can hold."""
        return [host for host in self.out if host in self.left]

    def only_returns(self, wave: Sequence[str]) -> bool:
        """Whether a wave takes no further node out of service, so that nothing may keep it from starting."""
        return set(wave) <= set(self.out)

    def finish(self, rules: Rules, wave: Sequence[str], completes: bool) -> None:
        """The visits of a wave have succeeded."""
        self.held, self.out = 0, [host for host in self.out if host not in wave]
        if completes:
            self.left = [host for host in self.left if host not in wave]
            self.allowed = None if self.allowed is None else max(0, self.allowed - len(set(wave) - set(rules.gone)))

    def stop_if_due(self, rules: Rules, now: float) -> None:
        """Before something that takes a node out of service, or prepares for that."""
        if not self.left:
            return
        if self.allowed == 0:
            reason = f"stop_after={rules.stop_after} is reached"
        elif rules.deadline and now >= rules.deadline:
            reason = f"the window has ended at {shown(rules.deadline)}"
        elif rules.deadline and now + self.longest > rules.deadline:
            reason = f"the longest wave took {span(self.longest)}, and the window ends at {shown(rules.deadline)}"
        else:
            return
        self.is_clean = not set(self.awaited) - set(rules.gone)
        self.halted = reason if self.is_clean else f"{reason}. {self.advice(rules)}"

    def advice(self, rules: Rules) -> str:
        """What helps if a run ends before it gets to the nodes that are out of service."""
        hosts = [host for host in self.out if host not in rules.gone]
        if not hosts:
            return ""
        return f"An earlier run has left {listed(hosts)} out of service: return {verb(hosts, 'it', 'them')} first, with --limit {','.join(hosts)}."

    def stopped(self, rules: Rules, playbook: str) -> dict[str, Any]:
        """What the user is told of a clean stop."""
        # The Lease is gone, and with it the list of the hosts that are done.
        limit = f" --limit {','.join(self.left)}" if rules.completing_step else ""
        words = listed(word for word, value in (("stop_after", rules.stop_after), ("stop_before", rules.deadline)) if value)
        advice = f"run `ansible-playbook {playbook}{limit}` with the same options, but without {words}"
        return {"reason": self.halted, "left": self.left, "continue": advice}
