# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of etcd causes."""

from __future__ import annotations

import json
from pathlib import Path

CAPTURED = json.loads((Path(__file__).parents[1] / "fixtures/etcd/damage.json").read_text(encoding="utf-8"))
SILENT = "ssh: connect to host: No route to host"
ALONE = {"quorum": False, "answering": []}
DEAD = {**ALONE, "answers": False, "torn": "it is missing"}
