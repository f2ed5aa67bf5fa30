"""Clusters with IPv6 alone, and with both families and IPv6 first. The scenario life has IPv4 first."""

import pytest
from harness import client, machines
from harness.checks import assert_converged, assert_drill_holds, assert_healthy, assert_no_request_lost, assert_version
from harness.inventory import PREVIOUS, VERSION
from harness.lab import BALANCED, BALANCER, add_balancer
from harness.machines import CONTROL_PLANES, CP1, CP2, W1, with_families
from harness.waiting import wait_for

ONLY = {"cluster_pod_subnets": ["fd00:10:244::/56"], "cluster_service_subnets": ["fd00:10:96::/112"]}
DUAL = {
    "cluster_pod_subnets": ["fd00:10:244::/56", "10.244.0.0/16"],
    "cluster_service_subnets": ["fd00:10:96::/112", "10.96.0.0/12"],
    "cluster_endpoint_second_address": "198.18.64.10",
    "cluster_firewall": "nftables",
    "cluster_firewall_default": "drop",
}
COMMON = {"cluster_endpoint_address": "fd00:198:18:64::10", "cluster_snapshot_schedule": "*:0/2"}
FAULTS = ["haproxy_killed", "api_server_killed", "active_router_powered_off", "active_router_cut_off", "etcd_leader_frozen"]
SMALL = with_families("ipv6", CP1, W1)
# One advertisement of a default router for half an hour, with a low preference.
ADVERTISE = """
import socket, struct
router = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
router.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
router.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)
router.sendto(struct.pack("!BBHBBHII", 134, 0, 0, 64, 0x18, 1800, 0, 0), ("ff02::1", 0, 0, socket.if_nametoindex("eth0")))
"""


def stages(families, networks):
    """The tests of one cluster, in the order of its life."""
    nodes, inputs = with_families(families, *CONTROL_PLANES, W1), {**COMMON, **networks}

    class Stages:
        @pytest.mark.needs({**inputs, **PREVIOUS}, nodes, reusable=True)
        def test_built(self, cluster):
            assert_converged(cluster, nodes)
            internal = {name: [one["address"] for one in node["status"]["addresses"] if one["type"] == "InternalIP"] for name, node in client.nodes().items()}
            assert internal == {node.name: [node.ipv6, node.address][: len(networks["cluster_pod_subnets"])] for node in nodes}

        @pytest.mark.needs({**inputs, **PREVIOUS}, nodes, reusable=True)
        def test_upgraded(self, cluster):
            cluster.inventory.describe(inputs)
            assert_no_request_lost(cluster.run("upgrade"))
            assert_version(VERSION, nodes)

        @pytest.mark.needs(inputs, nodes, reusable=True)
        def test_drilled(self, cluster):
            assert_drill_holds(cluster, drill_faults=FAULTS, drill_repeats=1)

        @pytest.mark.needs(inputs, nodes, reusable=True)
        def test_a_control_plane_is_replaced(self, cluster):
            before = client.nodes()["cp1"]["metadata"]["uid"]
            machines.replace(nodes[0])
            cluster.run("site").says("^  cp1  +joined as a control plane")
            assert client.nodes()["cp1"]["metadata"]["uid"] != before

        @pytest.mark.needs(inputs, nodes)
        def test_a_scheduled_snapshot_is_restored(self, cluster):
            kept = "/var/lib/quorum.kubeadm/kept.db"
            copy = f'cp --preserve "$(ls /var/lib/quorum.kubeadm/snapshots/timer-*.db | tail -n 1)" {kept}; echo copied'
            wait_for("a scheduled snapshot", lambda: CP2.shell(copy), seconds=240)
            client.kubectl("create", "configmap", "after-the-snapshot")
            cluster.run("restore", restore=f"cp2:{kept}", restore_over="kubernetes")
            assert "after-the-snapshot" not in client.names("configmaps")
            assert_healthy(cluster, nodes)

    return Stages


class TestAlone(stages("ipv6", ONLY)):
    pass


class TestDualStack(stages("dual", DUAL)):
    pass


@pytest.mark.needs({**ONLY, "cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}, SMALL, built=False)
def test_node_local_on_a_host_that_follows_router_advertisements(cluster):
    def learned():
        return W1.run("ip", "-6", "route", "show", "default", "proto", "ra")

    wait_for("the advertised route", lambda: CP1.python(ADVERTISE) or learned(), seconds=20)
    cluster.run("site")
    assert W1.read("/proc/sys/net/ipv6/conf/all/forwarding") == "1\n"
    assert "via fe80::" in learned()
    assert_converged(cluster, SMALL)


@pytest.mark.needs({**ONLY, **BALANCED, "cluster_endpoint_address": BALANCER.ipv6}, SMALL, built=False)
def test_behind_a_load_balancer(cluster):
    add_balancer(cluster, *with_families("ipv6", BALANCER))
    cluster.run("site")
    assert_healthy(cluster, SMALL)
