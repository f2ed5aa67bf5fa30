# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings of the kubelet and of containerd that need a drain, or that fail after the daemon has answered."""

from __future__ import annotations

import json

import pytest
from harness import checks, client
from harness.inventory import LAB, load
from harness.machines import NODES, W1, W2

pytestmark = pytest.mark.needs(reusable=True)

LABS_KUBELET = load(LAB / "group_vars/all/containers.yml")["cluster_kubelet_config"]
STATIC = {"cpuManagerPolicy": "static", "systemReserved": {"cpu": "500m"}}
KUBELET, CONTAINERD = "/var/lib/kubelet/config.yaml", "/etc/containerd/config.toml"
BACK = "The old settings are back on this node, and it serves with them"


def policies():
    return [json.loads(node.read("/var/lib/kubelet/cpu_manager_state"))["policyName"] for node in NODES]


def checksums(path):
    return [node.checksum(path) for node in NODES]


def started(unit):
    return [node.run("systemctl", "show", "--property=ExecMainStartTimestampMonotonic", unit) for node in NODES]


def restarted(unit, before):
    return [node for node, then, now in zip(NODES, before, started(unit), strict=True) if then != now]


def assert_clean():
    checks.assert_idle()
    assert "quorum-trial" not in client.kubectl("get", "pods", "--namespace=kube-system")
    assert [node for node in NODES for name in ("before", "containerd-before") if node.exists(f"/etc/kubernetes/quorum.kubeadm/{name}")] == []


def test_the_static_cpu_policy_is_applied_and_taken_off(cluster):
    cluster.run("reconfigure", cluster_kubelet_config={**LABS_KUBELET, **STATIC}).says("They need a drain", r"w3 +worker, drained")
    assert policies() == ["static"] * len(NODES)
    cluster.run("reconfigure").says(r"w3 +worker, drained")
    assert policies() == ["none"] * len(NODES)
    assert_clean()


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"enforceNodeAllocatable": ["pods", "system-reserved"], "systemReservedCgroup": "/absent"}, "the kubelet keeps exiting"),
        ({"podPidsLimit": 1}, "starts no pods after the change"),
    ],
    ids=["exits", "no-pods"],
)
def test_a_kubelet_that_fails_late_gets_its_settings_back(cluster, settings, words):
    before, starts = checksums(KUBELET), started("kubelet")
    cluster.fails("reconfigure", cluster_kubelet_config={**LABS_KUBELET, **settings}, cluster_measure=False).says(words, BACK)
    assert checksums(KUBELET) == before
    assert len(restarted("kubelet", starts)) == 1
    cluster.run("reconfigure")
    assert_clean()


def test_a_containerd_that_starts_no_pods_gets_its_configuration_back(cluster):
    before, starts = checksums(CONTAINERD), started("containerd")
    runtime = {"containerd": {"runtimes": {"runc": {"options": {"BinaryName": "/usr/local/bin/absent"}}}}}
    run = cluster.fails("site", f"--limit={W1.name},{W2.name}", cluster_containerd_config={"plugins": {"io.containerd.cri.v1.runtime": runtime}})
    run.says("w1 starts no pods after the change: .*absent", "w1 has containerd's old configuration back")
    assert checksums(CONTAINERD) == before
    assert restarted("containerd", starts) == [W1]
    assert_clean()


def test_repair_lets_a_kubelet_write_a_new_checkpoint(cluster):
    W2.shell("systemctl stop kubelet && sed -i s/none/static/g /var/lib/kubelet/cpu_manager_state && systemctl start kubelet")
    found = cluster.fails("repair").says("w2: the kubelet refuses its checkpoint cpu_manager_state")
    cluster.follow(found, "repair").succeeds()
    assert policies() == ["none"] * len(NODES)
    assert_clean()


def test_a_run_that_fails_before_its_first_visit_leaves_no_lease(cluster):
    source = "/etc/apt/apt.conf.d/99-test-failure"
    W1.write(source, 'APT::Update::Pre-Invoke {"false";};\n')
    try:
        cluster.fails("reboot", f"--limit={W1.name}", reboot_update=True, reboot_all=True).says("w1: ")
    finally:
        W1.run("rm", source)
    assert client.kubectl("get", "lease", "quorum.kubeadm", "--namespace=kube-system", "--ignore-not-found") == ""
