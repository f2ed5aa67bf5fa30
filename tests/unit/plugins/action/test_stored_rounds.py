# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rounds of a drill that release 0.1.0 has stored can still be reported."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import report_action

from builders.actions import run_action

ROUND = Path(__file__).parents[2] / "fixtures/drill/holder_frozen-01.json"


def test_a_stored_round_is_reported_with_the_current_names(tmp_path):
    (tmp_path / "rounds").mkdir()
    shutil.copy(ROUND, tmp_path / "rounds")
    (row,) = run_action(report_action, {"directory": str(tmp_path)})["faults"]
    figures = json.loads(ROUND.read_text(encoding="utf-8"))["figures"]["w1"]
    assert (row["fault"], row["watch_stalled"], row["writes_stalled"]) == ("active_router_frozen", figures["deaf"], figures["stalled"])
