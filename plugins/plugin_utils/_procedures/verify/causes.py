# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes come first in the output, each with the failed checks that it explains."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._causes.cause import Cause
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._causes.text import described
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check


def arranged(causes: Sequence[Cause], checks: Sequence[Check], command: str) -> Iterator[str | Check]:
    """Every check appears once."""
    left = list(checks)
    for cause in causes:
        symptoms = [check for check in left if check.passed is False and check.name.startswith(tuple(cause.explains))]
        left = [check for check in left if check not in symptoms]
        yield "\n".join([*described(cause), *([f"  Command: {command}"] if cause.step else []), *(["  Symptoms:"] if symptoms else [])])
        yield from symptoms
    if causes:
        yield "Other checks:"
    yield from left
