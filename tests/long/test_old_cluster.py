# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that was built by hand, four minor versions ago, is adopted and brought up to date."""

from __future__ import annotations

import re

import pytest
from harness import by_hand, checks, client
from harness.inventory import VERSION
from harness.machines import CP1
from harness.runs import LIMIT

OLD = "1.33.4"
NODES = by_hand.NODES[by_hand.SINGLE]


@pytest.mark.needs({"cluster_kubernetes_version": OLD}, by_hand=by_hand.SINGLE, reusable=True)
def test_it_is_described_without_drift_and_gets_a_snapshot(cluster, vault, tmp_path):
    by_hand.adopt(cluster).says("^Cannot be managed: nothing")
    checks.assert_healthy(cluster, NODES)
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "snapshots")
    assert len(list((tmp_path / "snapshots").glob("*.tar"))) == 1


@pytest.mark.needs({"cluster_kubernetes_version": OLD}, by_hand=by_hand.SINGLE)
def test_one_command_finds_the_path_and_follows_it(cluster):
    by_hand.adopt(cluster)
    client.kubectl("create", "secret", "generic", "kept", "--from-literal=text=old")
    cluster.inventory.describe({"cluster_kubernetes_version": VERSION})
    # Four upgrades in one run.
    run = cluster.start("upgrade").succeeds(seconds=2 * LIMIT)
    run.says(rf"from Kubernetes {OLD} to 1\.34\.\d+, and then to 1\.35\.\d+, 1\.36\.\d+, {VERSION}")
    assert [tag[:3] for tag in re.findall(r"etcd is first updated to (\S+),", run.output)] == ["3.5", "3.6"]
    assert set(client.kubelet_versions().values()) == {VERSION}
    assert "/etcd:3.7." in CP1.read("/etc/kubernetes/manifests/etcd.yaml")
    assert client.get("secret", "kept")["data"] == {"text": "b2xk"}
    client.wait_for_served_pods(60)
    checks.assert_healthy(cluster, NODES)
