# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Molecule scenarios. They bring machines of their own."""

from __future__ import annotations

import pytest
from harness.runs import LIMIT

SCENARIOS = {
    "dnf": "dnf",
    "endpoints-node_local": "node_local",
    "endpoints-external": "external",
    "haproxy": "haproxy health_reporter port_forwarder",
    "keepalived": "keepalived",
    "life": "life",
    "cloud": "cloud",
    "balancer_test": "balancer_test",
    "refused": "refused",
    "roles-of-a-machine": "node firewall containerd kubernetes endpoint renewal_timer orderly_shutdown",
    "roles-that-build": "reboot control_plane_files kubeadm_patches kubeadm_init control_plane_join worker_join calico",
    "roles-that-maintain": "manifests node_maintenance etcd_snapshots kubelet_certificates measured metrics snapshot_uploads",
    "drill-and-reset": "drill node_reset",
}


@pytest.mark.alone
@pytest.mark.parametrize("name", SCENARIOS)
def test_molecule(cluster, name):
    # `life` builds, upgrades, reconfigures and drills five nodes in one command, where other tests have a command and a limit for each.
    seconds = 2 * LIMIT if name == "life" else LIMIT
    cluster.start_command(name, "tests/run_molecule", *SCENARIOS[name].split()).succeeds(seconds)
