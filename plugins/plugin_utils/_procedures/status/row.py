# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A row of the report, and how rows name things."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, Literal

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import BELOW, Check

Level = Literal["fine", "unknown", "warning", "attention"]
SHOWN_NAMES = 4
RUN_VERIFY = "run `ansible-playbook quorum.kubeadm.verify`"


@dataclass
class Row:
    """One subject."""

    name: str
    parts: list[str]
    level: Level = "fine"
    risks: list[str] = field(default_factory=list)
    """What the owner could lose now."""
    steps: list[str] = field(default_factory=list)
    """What to do."""
    last_steps: list[str] = field(default_factory=list)
    """What cannot be undone, and so follows the steps of all rows."""
    figures: dict[str, Any] = field(default_factory=dict)
    """For programs that read the JSON."""

    def add(self, level: Level, part: str = "", step: str = "", risk: str = "") -> None:
        """Note something that is wrong."""
        self.level = "attention" if self.level == "attention" else level
        for texts, text in ((self.parts, part), (self.steps, step), (self.risks, risk)):
            texts.extend([text] if text else [])

    def add_checks(self, checks: Iterable[Check], part: str) -> None:
        """Note the checks of `verify` that fail or warn. Their details say what to do."""
        for check in checks:
            if check.passed is False or check.warning:
                details = check.detail.removeprefix(BELOW).split(BELOW)
                # A problem without a command of its own has it in the last line.
                shown = details[:1] if "`" in details[0] else list(dict.fromkeys([details[0], details[-1]]))
                step = "; ".join(shown) + (f" (`verify` lists {len(details) - len(shown)} more)" if details != shown else "")
                self.add("warning" if check.passed else "attention", part, f"{self.name}: {step}")


def named(names: Iterable[str]) -> str:
    return abridged(list(names), SHOWN_NAMES)
