# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of cluster questions."""

from __future__ import annotations

from typing import Any

NOTHING: dict[str, Any] = {
    "containerd_candidate": False,
    "resolve": None,
    "ask_dns": True,
    "reboot_hint": False,
    "upgrade": False,
    "kernel_modules": [],
    "unused_address": None,
    "snapshot": None,
    "etcd_revision": False,
}
