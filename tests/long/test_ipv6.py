"""Both families behind a firewall, with IPv6 first, and router advertisements. test_combinations.py has more clusters with IPv6."""

import pytest
from harness import client, machines
from harness.checks import assert_converged, assert_drill_holds, assert_healthy
from harness.combinations import FIREWALL, SUBNETS
from harness.machines import CONTROL_PLANES, CP1, CP2, W1, with_families
from harness.waiting import wait_for

DUAL = {
    **SUBNETS["dual"],
    **FIREWALL,
    "cluster_endpoint_address": "fd00:198:18:64::10",
    "cluster_endpoint_second_address": "198.18.64.10",
    "cluster_snapshot_schedule": "*:0/2",
}
NODES = with_families("dual", *CONTROL_PLANES, W1)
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


@pytest.mark.needs(DUAL, NODES, reusable=True)
def test_dual_stack_is_built(cluster):
    assert_converged(cluster, NODES)
    internal = {name: [one["address"] for one in node["status"]["addresses"] if one["type"] == "InternalIP"] for name, node in client.nodes().items()}
    assert internal == {node.name: [node.ipv6, node.address] for node in NODES}


@pytest.mark.needs(DUAL, NODES, reusable=True)
def test_a_control_plane_is_replaced(cluster):
    before = client.nodes()["cp1"]["metadata"]["uid"]
    machines.replace(NODES[0])
    cluster.run("site").says("^  cp1  +joined as a control plane")
    assert client.nodes()["cp1"]["metadata"]["uid"] != before


@pytest.mark.needs(DUAL, NODES, reusable=True)
def test_dual_stack_is_drilled(cluster):
    assert_drill_holds(cluster, drill_faults=FAULTS, drill_repeats=1)


@pytest.mark.needs(DUAL, NODES)
def test_a_scheduled_snapshot_is_restored(cluster):
    kept = "/var/lib/quorum.kubeadm/kept.db"
    copy = f'cp --preserve "$(ls /var/lib/quorum.kubeadm/snapshots/timer-*.db | tail -n 1)" {kept}; echo copied'
    wait_for("a scheduled snapshot", lambda: CP2.shell(copy), seconds=240)
    client.kubectl("create", "configmap", "after-the-snapshot")
    cluster.run("restore", restore=f"cp2:{kept}", restore_over="kubernetes")
    assert "after-the-snapshot" not in client.names("configmaps")
    assert_healthy(cluster, NODES)


@pytest.mark.needs({**SUBNETS["ipv6"], "cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}, SMALL, built=False)
def test_node_local_on_a_host_that_follows_router_advertisements(cluster):
    def learned():
        return W1.run("ip", "-6", "route", "show", "default", "proto", "ra")

    wait_for("the advertised route", lambda: CP1.python(ADVERTISE) or learned(), seconds=20)
    cluster.run("site")
    assert W1.read("/proc/sys/net/ipv6/conf/all/forwarding") == "1\n"
    assert "via fe80::" in learned()
    assert_converged(cluster, SMALL)
