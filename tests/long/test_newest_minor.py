# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The minor version after the default one."""

from __future__ import annotations

import pytest
from harness import client, machines
from harness.checks import assert_converged, assert_no_request_lost, assert_version
from harness.machines import CONTROL_PLANES, W1

NEWEST = "1.38.0"
NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs(nodes=NODES)
def test_a_cluster_is_upgraded_to_it_and_a_worker_joins(cluster):
    cluster.inventory.describe({"cluster_kubernetes_version": NEWEST})
    assert_no_request_lost(cluster.run("upgrade"))
    client.kubectl("delete", "node", W1.name)
    machines.replace(W1)
    cluster.run("site")
    assert_version(NEWEST, NODES)
    assert_converged(cluster, NODES)
