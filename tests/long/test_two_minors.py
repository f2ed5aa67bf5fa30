# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade by two minor versions."""

from __future__ import annotations

import pytest
from harness import wording
from harness.checks import assert_upgraded, assert_version
from harness.commands import STATE, report
from harness.inventory import PREVIOUS, PREVIOUS_VERSION, VERSION
from harness.machines import CONTROL_PLANES, W1

OLDEST = "1.35.8"
# With three workers, two upgrades take longer than a test may.
NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs({**PREVIOUS, "cluster_kubernetes_version": OLDEST}, nodes=NODES)
def test_skipping_one_is_refused_and_a_path_is_followed(cluster):
    cluster.inventory.describe({})
    # One bundle alone tells nothing of other versions.
    cluster.refuses("upgrade", cluster_bundle_path=STATE / "bundles" / VERSION).says(r"cluster_upgrade_path: \[1\.36")
    assert_version(OLDEST, NODES)
    report(*cluster.run("upgrade", cluster_upgrade_path=[PREVIOUS_VERSION, VERSION]).lines(wording.TOTALS))
    assert_upgraded(cluster, NODES)
