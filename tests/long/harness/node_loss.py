# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster that the tests of a lost machine share."""

from __future__ import annotations

import pytest

from . import machines

NODES = (*machines.CONTROL_PLANES, machines.W1, machines.W2)
BUDGET = 10
# By default containerd reads the statistics of every container each second.
OFF = {"cluster_containerd_config": {"plugins": {"io.containerd.cri.v1.runtime": {"stats_collect_period": "30s"}}}}
ON = {
    **OFF,
    "cluster_node_loss_budget": BUDGET,
    "cluster_reserve_resources": True,
    "cluster_dns_on_every_node": True,
    "cluster_pods_use_endpoint": True,
    "cluster_orderly_shutdown": True,
}

needs = pytest.mark.needs(ON, NODES, reusable=True)
