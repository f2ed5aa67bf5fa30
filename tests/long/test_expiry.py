# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster whose certificates are valid for minutes is left alone until they have expired."""

from __future__ import annotations

import json
import time

import pytest
from harness.commands import report
from harness.machines import CONTROL_PLANES, W1

NODES = (*CONTROL_PLANES, W1)
# Less than the time after which pods leave a node that is silent.
MINUTES = 5
# Kubelets request their certificates of the cluster.
SHORT_LIVED = {"cluster_kubeadm_config": {"controllerManager": {"extraArgs": [{"name": "cluster-signing-duration", "value": f"{MINUTES}m"}]}}}


# The timer would renew them first.
@pytest.mark.needs({**SHORT_LIVED, "cluster_renewal_schedule": "off"}, nodes=NODES)
def test_expired_certificates_are_recognised_and_renewed(cluster):
    # A plan refuses an inventory that gives kubeadm's certificates this lifetime, since the cluster would end with them.
    arguments = json.dumps({"renew": "all", "cluster_configuration": {"certificateValidityPeriod": f"{MINUTES}m"}})
    module = ("--module-name=quorum.kubeadm.kubeadm_certificates", f"--args={arguments}")
    cluster.start_command("shorten", "ansible", "control_planes", "-i", cluster.inventory.path, *module).succeeds()
    # A kubelet renews its own certificate while it runs. The first one may have that of `kubeadm init`, for a year.
    for node in NODES:
        node.run("systemctl", "stop", "kubelet")
    report(f"waiting for {MINUTES} minutes, until they have expired")
    time.sleep(MINUTES * 60)
    for node in NODES:
        node.run("systemctl", "start", "kubelet")

    cluster.fails("verify").says("expired: .*apiserver")
    cluster.run("renew_certificates")
    cluster.run("verify")
