# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How causes are printed and returned."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause


def headline(cause: Cause) -> str:
    return f"{abridged(cause.hosts, 20)}: {cause.title}" if cause.hosts else cause.title


def described(cause: Cause) -> list[str]:
    rows = [*(("Evidence", text) for text in cause.evidence), ("Remedy", cause.remedy), ("Cost", cause.cost)]
    return [f"Cause: {headline(cause)}", *(f"  {label}: {text}" for label, text in rows if text)]


def as_results(causes: Iterable[Cause]) -> list[dict[str, Any]]:
    return [
        {"kind": one.kind, "hosts": list(one.hosts), "title": one.title, "evidence": list(one.evidence), "remedy": one.remedy, "cost": one.cost}
        for one in causes
    ]
