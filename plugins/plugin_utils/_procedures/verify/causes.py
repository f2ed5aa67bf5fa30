# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes come first in the output, each with the failed checks that it explains."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import described


def _cause_of(check: Check, causes: Sequence[Cause]) -> Cause | None:
    """Of the causes that can explain the check, the first on a host that it names, or else the first."""
    named = set(re.findall(r"[\w.-]*\w", check.detail))
    possible = [cause for cause in causes if check.passed is False and check.name.startswith(tuple(cause.explains))]
    return min(possible, key=lambda cause: named.isdisjoint(cause.hosts), default=None)


def arranged(causes: Sequence[Cause], checks: Sequence[Check], command: str) -> Iterator[str | Check]:
    """Every check appears once."""
    left = list(checks)
    for cause in causes:
        symptoms = [check for check in left if _cause_of(check, causes) is cause]
        left = [check for check in left if check not in symptoms]
        yield "\n".join([*described(cause), *([f"  Command: {command}"] if cause.step else []), *(["  Symptoms:"] if symptoms else [])])
        yield from symptoms
    if causes:
        yield "Other checks:"
    yield from left
