# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule scenarios that `make test` leaves out. They bring machines of their own."""

from __future__ import annotations

import pytest

SCENARIOS = {
    "dnf": "dnf",
    "endpoints-node_local": "node_local",
    "endpoints-external": "external",
    "cloud": "cloud",
    "balancer_test": "balancer_test",
}


@pytest.mark.parametrize("scenario", SCENARIOS.values(), ids=SCENARIOS)
def test_molecule(cluster, scenario):
    cluster.start_command(scenario, "tests/run_molecule", scenario).succeeds()
