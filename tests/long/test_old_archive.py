# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An archive that an earlier release has written of its own cluster is restored by this code, which first takes over that cluster."""

from __future__ import annotations

import pytest
from harness import client, machines
from harness.checks import assert_idle
from harness.commands import ROOT, export, report
from harness.machines import CONTROL_PLANES, W1

NODES = (*CONTROL_PLANES, W1)


@pytest.mark.needs(nodes=NODES, built=False)
@pytest.mark.parametrize("commit", ["7c39070"])
def test_it_brings_the_cluster_back(cluster, vault, tmp_path, commit):
    cluster.build_with(export(commit, tmp_path / "release"), {"cluster_snapshot_directory": str(tmp_path / "archives")}, NODES)
    client.kubectl("create", "configmap", "before", "--from-literal=word=kept")
    cluster.run("snapshot", vault)
    client.kubectl("create", "configmap", "after")
    (archive,) = tmp_path.glob("archives/*.tar")

    client.wait_for_pods()
    before = {node: node.process_ids() for node in NODES}
    cluster.use(ROOT)
    # The restore is to meet a worker with the earlier release's files.
    cluster.run("site", "--limit=control_planes")
    assert {node: node.process_ids() for node in NODES} == before

    machines.replace(*CONTROL_PLANES)
    cluster.run("restore", vault, restore=archive)
    assert client.get("configmap", "before")["data"] == {"word": "kept"}
    assert "after" not in client.names("configmaps")
    assert_idle(NODES)
    # What the earlier release has configured otherwise is drift, which is a warning.
    report(*cluster.run("verify").lines("^! "))
