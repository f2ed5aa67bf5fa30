# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters of earlier releases are taken over without a restart."""

from __future__ import annotations

import pytest
import yaml
from harness import checks, client
from harness.commands import ROOT, export
from harness.inventory import PREVIOUS, PREVIOUS_VERSION
from harness.machines import CONTROL_PLANES, CP1, W1

RELEASE = "c8901692"
NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs(nodes=NODES, built=False)
def test_it_is_taken_over_without_a_restart_then_upgraded_and_restored(cluster, vault, tmp_path):
    cluster.build_with(export(RELEASE, tmp_path / "release"), PREVIOUS, NODES)
    client.wait_for_pods()
    client.kubectl("create", "configmap", "before", "--from-literal=word=kept")
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "archives")
    (archive,) = tmp_path.glob("archives/*.tar")
    client.kubectl("create", "configmap", "after")

    before = {node: node.process_ids() for node in NODES}
    cluster.use(ROOT)
    cluster.run("site", "--diff")
    checks.assert_converged(cluster, NODES)
    assert {node: node.process_ids() for node in NODES} == before

    cluster.inventory.describe({})
    checks.assert_no_request_lost(cluster.run("upgrade"))
    checks.assert_upgraded(cluster, NODES)

    cluster.inventory.describe(PREVIOUS)
    cluster.run("restore", vault, restore=archive, restore_over="kubernetes")
    checks.assert_version(PREVIOUS_VERSION, NODES)
    assert client.get("configmap", "before")["data"] == {"word": "kept"}
    assert "after" not in client.names("configmaps")
    checks.assert_healthy(cluster, NODES)


def heartbeats():
    """The timeout of each kubelet, and whether the worker's script watches for it."""
    timeouts = {yaml.safe_load(node.read("/var/lib/kubelet/config.yaml"))["nodeStatusUpdateFrequency"] for node in (CP1, W1)}
    return timeouts, W1.has_process("journalctl --follow")


@pytest.mark.needs(nodes=(CP1, W1), built=False)
def test_the_heartbeats_of_0_23_0_stay_until_reconfigure(cluster, tmp_path):
    nodes = (CP1, W1)
    cluster.build_with(export("9303be8c", tmp_path / "release"), {"cluster_node_loss_budget": 20}, nodes)
    client.wait_for_pods()

    before = {node: node.process_ids() for node in nodes}
    cluster.use(ROOT)
    cluster.run("site")
    assert {node: node.process_ids() for node in nodes} == before
    assert heartbeats() == ({"0s"}, False)
    cluster.run("reconfigure")
    assert heartbeats() == ({"6s"}, True)
    checks.assert_converged(cluster, nodes)
