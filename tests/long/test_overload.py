# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Five minutes of each fault of overload."""

from __future__ import annotations

import pytest
from harness.checks import assert_drill_holds, assert_healthy
from harness.machines import CONTROL_PLANES, W1

NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs(nodes=NODES, reusable=True)
@pytest.mark.parametrize("fault", ["api_server_slow", "api_servers_overloaded", "etcd_disk_slow"])
def test_no_connection_is_cut_and_the_vip_stays(cluster, fault):
    (measured,) = assert_drill_holds(cluster, drill_faults=[fault], drill_repeats=1, drill_hold=300)
    assert (measured["rounds"], measured["moves"], measured["problems"]) == (1, 0, [])
    assert_healthy(cluster, NODES)
