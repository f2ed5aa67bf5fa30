"""Cilium's own agent and chart, in a dual-stack cluster without kube-proxy."""

import pytest
from harness import addons, client
from harness.checks import assert_converged, assert_healthy
from harness.machines import CP1, W1, with_families

NODES = with_families("dual", CP1, W1)
INPUTS = {
    **addons.CILIUM,
    "cluster_bundle_path": str(addons.bundle("cilium")),
    "cluster_kubeadm_config": {"proxy": {"disabled": True}},
    "cluster_kube_proxy_config": {},
    "cluster_pod_subnets": ["10.244.0.0/16", "fd00:10:244::/56"],
    "cluster_service_subnets": ["10.96.0.0/12", "fd00:10:96::/112"],
}
MOVED = {**INPUTS, "cluster_endpoint_name": "moved.lab.test", "cluster_endpoint_address": "fd00:198:18:64::9", "cluster_endpoint_second_address": "198.18.64.9"}


@pytest.fixture(scope="module", autouse=True)
def bundle():
    addons.make_bundle("cilium")


@pytest.mark.needs(INPUTS, NODES, reusable=True)
def test_pods_and_services_work(cluster):
    assert client.names("daemonsets", "--namespace=kube-system") == ["cilium"]
    assert_converged(cluster, NODES)
    cluster.runs[-2].says("^✓ Pods and Services have both IP families")


@pytest.mark.needs(INPUTS, NODES, reusable=True)
def test_it_follows_the_endpoint(cluster):
    cluster.inventory.describe(MOVED)
    cluster.run("change_endpoint")
    assert client.kubectl("exec", "daemonset/cilium", "--namespace=kube-system", "--", "printenv", "KUBERNETES_SERVICE_HOST") == "moved.lab.test\n"
    assert "198.18.64.10" not in CP1.run("ip", "address")
    assert_healthy(cluster, NODES)


@pytest.mark.needs(MOVED, NODES)
def test_a_removed_node_keeps_nothing_of_it(cluster):
    def traces():
        return [
            line for line in W1.shell("ip -brief link; iptables-save; find /sys/fs/bpf /run /etc/cni /etc/sysctl.d").splitlines() if "cilium" in line.lower()
        ]

    assert traces()
    cluster.run("remove_node", remove="w1")
    assert traces() == []
