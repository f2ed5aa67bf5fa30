# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster on machines of Debian 13."""

from __future__ import annotations

import pytest
from harness.checks import assert_converged
from harness.machines import CONTROL_PLANES, W1

NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs(nodes=NODES, suite="trixie")
def test_a_cluster_is_built(cluster):
    assert {node: node.shell('. /etc/os-release; printf %s "$VERSION_ID"') for node in NODES} == dict.fromkeys(NODES, "13")
    assert_converged(cluster, NODES)
