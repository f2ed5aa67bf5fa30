# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From the minor before, with default inputs: `upgrade` raises etcd by itself. test_combinations.py has such upgrades that are not killed."""

from __future__ import annotations

import re

import pytest
from harness import client, wording
from harness.checks import assert_upgraded, assert_version
from harness.commands import report
from harness.inventory import PREVIOUS_ETCD, PREVIOUS_VERSION
from harness.kills import kill_everything
from harness.machines import CONTROL_PLANES, W1

DEFAULTS = {"cluster_kubernetes_version": PREVIOUS_VERSION}
NODES = (*CONTROL_PLANES, W1)
# That of kubeadm 1.36, and the later one in its bundle.
OLD, RAISED = "3.6.8-0", PREVIOUS_ETCD["imageTag"]


def tags():
    return sorted(re.search(r"image: \S+/etcd:(\S+)", node.read("/etc/kubernetes/manifests/etcd.yaml"))[1] for node in CONTROL_PLANES)


@pytest.mark.needs(DEFAULTS, nodes=NODES)
def test_killed_at_the_second_member_it_is_completed(cluster):
    cluster.inventory.describe({})
    cluster.run("upgrade", "--check").says(f"etcd is first updated to {RAISED}")
    assert tags() == [OLD] * 3

    run = cluster.start("upgrade")
    run.wait_for("the second member restarts", lambda: tags().count(RAISED) == 2)
    kill_everything(run, NODES)
    assert client.serving() and OLD in tags()
    assert_version(PREVIOUS_VERSION, NODES)

    run = cluster.start("upgrade")
    run.wait_for("every member is raised before any has the next minor", lambda: tags() == [RAISED] * 3)
    report(*run.succeeds().says(f"etcd is first updated to {RAISED}").lines(wording.TOTALS))
    assert_upgraded(cluster, NODES)
