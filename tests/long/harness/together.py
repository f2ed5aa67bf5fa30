# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of the tests `together`: the smallest that can lose a control plane, with scheduled snapshots. `in_use.furnish(W1)` puts it in use."""

from __future__ import annotations

import pytest

from .machines import CONTROL_PLANES, W1

NODES = (*CONTROL_PLANES, W1)
INPUTS = {"cluster_snapshot_schedule": "daily"}
NEEDS = pytest.mark.needs(INPUTS, nodes=NODES)
