# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A worker is off: certificates are renewed and another worker is rebooted without it, and it catches up when it is back."""

from __future__ import annotations

import json

import pytest
from harness import client, machines
from harness.checks import assert_healthy
from harness.machines import CP1, W1, W2

POD = "left-behind-bare"
OF_API_SERVER = "/etc/kubernetes/pki/apiserver.crt"
OF_KUBELET = "/var/lib/kubelet/pki/kubelet.crt"


@pytest.fixture
def tidied(cluster):
    """For a cluster that stays, whatever becomes of the test."""
    yield
    machines.power_on(W2)
    client.kubectl("delete", "pod", POD, "--namespace=kube-system", "--ignore-not-found", "--wait=false")


@pytest.mark.needs({"cluster_kubelet_serving_certificates": False}, reusable=True)
def test_procedures_go_on_without_a_worker_that_is_off(cluster, tidied):
    client.wait_for_readiness(W2, "True")
    of_api_server, of_kubelet, booted = CP1.checksum(OF_API_SERVER), W2.checksum(OF_KUBELET), W1.booted_at()
    machines.disconnect()
    machines.power_off(W2)

    # While the cluster takes its time to notice: a pod without a controller is refused by the plan, and evicted with consent.
    overrides = json.dumps({"spec": {"nodeName": "w1", "terminationGracePeriodSeconds": 1}})
    image = ("--image=registry.k8s.io/e2e-test-images/agnhost:2.66.1", "--image-pull-policy=IfNotPresent")
    client.kubectl("run", POD, "--namespace=kube-system", *image, f"--overrides={overrides}", "--", "pause")
    cluster.refuses("reboot", "--limit=w1", reboot_all="yes").says(f"w1: .*without a controller.*kube-system/{POD}.*evict_unmanaged_pods=yes")
    assert client.cordoned() == []

    client.wait_for_readiness(W2, "Unknown")
    cluster.refuses("renew_certificates", renew_all="yes").says("w2: .*not Ready.*--limit 'all:!w2'")
    cluster.run("renew_certificates", "--limit=all:!w2", renew_all="yes").says("w2 is left behind.*renew_certificates [^`]*-e renew_all=yes --limit w2")
    assert CP1.checksum(OF_API_SERVER) != of_api_server

    cluster.run("reboot", "--limit=w1", reboot_all="yes", evict_unmanaged_pods="yes").says("w2 is left behind")
    assert W1.booted_at() != booted
    assert POD not in client.names("pods", "--namespace=kube-system")

    machines.power_on(W2)
    client.wait_for_readiness(W2, "True")
    caught_up = cluster.run("renew_certificates", "--limit=w2", renew_all="yes").says("renew_certificates .* 1 node")
    assert caught_up.lines("is left behind") == []
    # What the cluster has signed for a kubelet, the kubelet renews by itself.
    if not W2.exists("/var/lib/kubelet/pki/kubelet-server-current.pem"):
        assert W2.checksum(OF_KUBELET) != of_kubelet
    assert_healthy(cluster)
