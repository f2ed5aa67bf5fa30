# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the Corefile that the kubelet keeps for a pod of CoreDNS after its ConfigMap was deleted."""

from __future__ import annotations

import contextlib
from pathlib import Path
from typing import TypedDict


class Corefile(TypedDict):
    """Not its text, which may have the login of a DNS provider."""

    path: str
    written: float


def read(root: Path, thorough: bool) -> Corefile | None:
    """Return the newest one. The name of a pod's directory of logs tells its namespace, name and UID."""
    found = []
    for logs in (root / "var/log/pods").glob("kube-system_coredns-*") if thorough else ():
        path = f"var/lib/kubelet/pods/{logs.name.rpartition('_')[2]}/volumes/kubernetes.io~configmap/config-volume/Corefile"
        with contextlib.suppress(FileNotFoundError):
            found.append(Corefile(path=f"/{path}", written=(root / path).stat().st_mtime))
    return max(found, key=lambda one: one["written"], default=None)
