# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run and `kubeadm join` of a control plane are killed at three moments, and the next run completes the join."""

from __future__ import annotations

import pytest
from harness import client, machines
from harness.checks import assert_healthy
from harness.commands import report
from harness.lab import BALANCED
from harness.machines import CONTROL_PLANES, CP3, W1

NODES = (*CONTROL_PLANES, W1)
# Conditions for the node's shell, which sees a short moment sooner than a probe from outside.
MOMENTS = {
    "kubeadm_has_begun": "pgrep --full '[k]ubeadm join'",
    "etcd_has_a_learner": "test -e /etc/kubernetes/manifests/etcd.yaml",
    "kubelet_has_joined": "test -e /var/lib/kubelet/pki/kubelet-client-current.pem",
}


@pytest.mark.needs(BALANCED, nodes=NODES, reusable=True)
@pytest.mark.parametrize("moment", MOMENTS)
def test_etcd_ends_with_its_voters_and_no_learner(cluster, moment):
    machines.replace(CP3)
    run = cluster.start("site", "--limit=cp3")
    watch = f"for _ in $(seq 50); do if {MOMENTS[moment]} > /dev/null; then pkill -KILL --count --exact kubeadm || true; exit; fi; sleep 0.1; done"
    killed = run.wait_for(moment, lambda: CP3.shell(watch), pause=0)
    run.kill()
    report(f"killed the run and {killed.strip()} kubeadm")

    cluster.run("site", "--limit=cp3")
    members = client.etcd("cluster/member/list", {})["members"]
    assert sorted((member.get("name", ""), member.get("isLearner", False)) for member in members) == [("cp1", False), ("cp2", False), ("cp3", False)]
    assert_healthy(cluster, NODES)
