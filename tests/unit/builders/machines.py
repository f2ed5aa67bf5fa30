# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What tests lay out, and what they know of real machines and clusters. Those of modules run on Python 3.9 too, so nothing of the controller is here."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

FIXTURES = Path(__file__).parents[1] / "fixtures"
CAPTURED = {path.name: path.read_text(encoding="utf-8") for path in (FIXTURES / "node").iterdir() if path.is_file()}
# What node_info tells of this system, the processor's architecture aside.
DEBIAN = {"id": "debian", "version_id": "12", "codename": "bookworm", "name": "Debian GNU/Linux 12 (bookworm)", "packages": "deb"}


def objects(path: str) -> list[dict[str, Any]]:
    """The objects that `kubectl get` answered with once, kept in a file below fixtures."""
    items: list[dict[str, Any]] = json.loads((FIXTURES / path).read_text(encoding="utf-8"))["items"]
    return items


def nothing_special() -> dict[str, Any]:
    """What node_info tells of a machine that is as most are."""
    return {
        "taken_by": None,
        "busy": [],
        "unfinished": False,
        "kubelet_elsewhere": [],
        "kubelet_serving": {"requested": False, "required": False, "approver": ""},
        "outdated_components": [],
        "encryption": {"flag": None, "layout": None},
        "firewall": [],
        "package_proxy": False,
        "packages_interrupted": False,
        "expiring_keys": [],
        "exempt_daemons": [],
        "outdated_daemons": {},
        "own_proxies": [],
        "reboot_required": False,
        "resolved": None,
        "snapshots": {"scheduled": False, "last": None, "failed": False},
        "restoring": False,
        "snapshot": None,
        "etcd": {"ca_hash": None, "has_ca_key": False, "dedicated": False, "name": None, "address": None},
        "etcd_revision": None,
        "upgrade": None,
    }


def lay_out(root: Path, files: Mapping[str, str]) -> Path:
    """Write texts below a root, by their paths there. The name of a file that was captured on a node stands for what is in it."""
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(CAPTURED.get(text, text), encoding="utf-8")
    return root
