# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines that cannot become nodes as they are, and those that can all the same."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, SIX, control_plane, living, node, plan, worker
from builders.samples import condition

ROUTE = {"network": "0.0.0.0/0", "interface": "eth0", "gateway": "192.0.2.1"}


def having(*hosts: str, **differs: Any) -> dict[str, Any]:
    """Clean machines whose condition differs."""
    return {host: node(host, condition=condition(host, **differs)) for host in hosts}


def left(host: str, **what: list[str]) -> dict[str, Any]:
    return having(host, leftovers={"cni": [], "static_pods": [], "etcd": [], **what})


def disk(host: str, free_mb: int, size_mb: int = 40000, **differs: Any) -> dict[str, Any]:
    places = ("/var/lib/containerd", "/var/lib/kubelet", "/usr/bin", "/var/lib/etcd", "/etc/kubernetes")
    space = [{"path": path, "device": 1, "size_mb": size_mb, "free_mb": free_mb} for path in places]
    return {host: node(host, condition=condition(host, space=space), **differs)}


def interfaces(host: str, *more: tuple[str, str, int]) -> list[dict[str, Any]]:
    return [*node(host)["interfaces"], *({"name": name, "addresses": [{"address": text, "prefix": prefix}] if text else []} for name, text, prefix in more)]


def managed(host: str) -> dict[str, Any]:
    """A machine whose default route goes through a management network."""
    return {host: node(host, interfaces=interfaces(host, ("eth1", "192.168.9.12", 24)), default_address="192.168.9.12")}


def isolated(*hosts: str, **differs: Any) -> dict[str, Any]:
    """Machines without a default route, whose addresses the inventory has."""
    there = {host: node(host, **{"default_address": None, "routes": [], **differs}) for host in hosts}
    return {"found": there, "hosts": {host: {"cluster_node_address": ADDRESSES[host]} for host in hosts}}


def moved(known: str, **taken_by: str) -> dict[str, Any]:
    """A cluster whose members know an address of the endpoint, and who answered them for the one that is described."""
    resolved = {"addresses": [known], "hosts_file": [known], "stale_copies": []}
    return {host: {**found, "resolved": resolved, "taken_by": taken_by.get(host)} for host, found in living().items()}


REFUSED = [
    ("one processor", {"found": having("cp1", "cp2", processors=1)}, "cp1 and cp2: each has 1 processor, and kubeadm requires 2 of a control plane; add"),
    ("half a gigabyte", {"found": {"cp1": node("cp1", memory_mb=481)}}, "cp1: has 481 MiB of memory, and kubeadm requires 1700 of a control plane; add"),
    ("no systemd", {"found": having("w1", systemd=False)}, "w1: does not run systemd, which is required for containerd and the kubelet; use a system"),
    ("control groups of version 1", {"found": having(*SIX, cgroup_v2=False)}, "cp1, cp2, cp3, w1, w2 and w3: each uses cgroup v1, on which"),
    (
        "a container that may do little",
        {"found": having("w1", barred=["/dev/kmsg", "/proc/sys/kernel/panic"])},
        "w1: is a container that may not use /dev/kmsg and /proc/sys/kernel/panic, so the kubelet cannot start; grant that permission, or use a virtual",
    ),
    ("read-only /etc", {"found": having("w1", read_only=["/etc", "/etc/hosts"])}, "w1: /etc and /etc/hosts cannot be written; see `findmnt --target`"),
    (
        "/etc/hosts that leads nowhere",
        {"found": having("w1", hosts_file_problem="is a link to /run/hosts, which is not there")},
        "w1: /etc/hosts is a link to /run/hosts, which is not there; make it a file there",
    ),
    (
        "EL 10 without a module that is not known to be in kernel-modules-extra",
        {
            "found": {
                "w1": node(
                    "w1",
                    system={"id": "rocky", "version_id": "10.1", "name": "Rocky Linux 10.1", "packages": "rpm", "architecture": "x86_64"},
                    kernel="6.12.0-124.8.1.el10_1.x86_64",
                    condition=condition("w1", missing_modules=["rbd"]),
                )
            }
        },
        "has no module rbd; correct the name in cluster_kernel_modules; if it is right, install kernel-modules-extra-6.12.0-124.8.1.el10_1.x86_64 there, or",
    ),
    (
        "a misspelt module, for a cluster that is there",
        {
            "found": {host: {**found, "condition": condition(host, missing_modules=["ip_vss"])} for host, found in living().items()},
            "cluster": CLUSTER,
            "run": ("w1", "w2"),
            "inputs": {"cluster_kernel_modules": ["overlay", "ip_vss"]},
        },
        "w1 and w2: its kernel 6.1.0-44-amd64 has no module ip_vss; correct the name in cluster_kernel_modules; if it is right, install linux-modules-extra-",
    ),
    ("a cloud's kernel of Ubuntu", {"found": having("w1", missing_modules=["overlay"])}, "install linux-modules-extra-6.1.0-44-amd64 there"),
    (
        "a full disk",
        {"found": disk("w1", 300)},
        (
            "w1: /var/lib/containerd, /var/lib/kubelet, /usr/bin, /var/lib/etcd and /etc/kubernetes have 300 MB left; a node takes 650 MB, "
            "and runs no pods with"
            " less than 6000 MB free; make room there, or lower evictionHard in cluster_kubelet_config"
        ),
    ),
    (
        "a disk that the kubelet finds full",
        {"found": disk("w1", 5000, kubelet={"version": "1.37.2"})},
        "have 5000 MB left; a node takes 0 MB, and runs no pods",
    ),
    (
        "a disk that is smaller than what is to stay free",
        {"hosts": {"w1": {"cluster_kubelet_config": {"evictionHard": {"nodefs.available": "64Gi"}}}}},
        "have 30000 MB left; a node takes 650 MB, and runs no pods with less than 65536 MB free",
    ),
    (
        "the pod network of an earlier cluster",
        {"found": {"w1": node("w1", interfaces=interfaces("w1", ("vxlan.calico", "10.244.7.0", 32)))}},
        "w1: has the interface vxlan.calico of an earlier pod network; run `ip link delete vxlan.calico` there, or reboot it",
    ),
    (
        "its tunnel",
        {"found": {"w1": node("w1", interfaces=interfaces("w1", ("tunl0", "10.244.7.0", 32)))}},
        "w1: has the interface tunl0 of an earlier pod network",
    ),
    (
        "its bridge, of any network",
        {"found": {"w1": node("w1", interfaces=interfaces("w1", ("flannel.1", "10.42.0.0", 32), ("cni0", "10.42.0.1", 24)))}},
        "w1: has the interface flannel.1 and cni0 of an earlier pod network; run `ip link delete flannel.1; ip link delete cni0` there, or reboot it",
    ),
    (
        "another network's configuration",
        {"found": left("w1", cni=["05-cilium.conflist", "10-calico.conflist"])},
        "w1: /etc/cni/net.d has 05-cilium.conflist, which containerd would use instead of Calico's; remove",
    ),
    ("the data of another etcd", {"found": left("cp2", etcd=["member"])}, "cp2: /var/lib/etcd is not empty: it has member; if the data of that"),
    (
        "a static pod of another cluster",
        {"found": {**left("cp2", static_pods=["etcd.yaml"]), **left("w1", static_pods=["etcd.yaml"])}},
        "cp2 and w1: each has /etc/kubernetes/manifests/etcd.yaml of an earlier cluster",
    ),
    (
        "another kubelet",
        {"found": {"w1": node("w1", listening=[{"port": 10250, "address": "::", "process": "kubelet"}])}},
        "w1: runs a kubelet that does not belong to a kubeadm cluster; run `systemctl disable --now kubelet` there",
    ),
    ("a clock that is slow", {"found": {"w2": node("w2", clock_ahead=[-61.2, -60.1])}}, "w2: its clock is 59 s behind the others; synchronise it"),
    ("a clock that is fast", {"found": {"cp1": node("cp1", clock_ahead=[59.1, 60.1])}}, "cp1: its clock is 59 s ahead of the others; synchronise it"),
    (
        "an endpoint with a node's full name",
        {"found": having("cp1", names=["cp1", "cp1.example.org"]), "inputs": {"cluster_endpoint_name": "cp1.example.org"}},
        "cluster_endpoint_name: cp1.example.org is a host name of cp1; write a name that no host has",
    ),
    ("an endpoint named localhost", {"inputs": {"cluster_endpoint_name": "localhost"}}, "cluster_endpoint_name: localhost is a loopback name"),
    (
        "a worker named localhost",
        {"workers": ("localhost",), "found": {"localhost": node("w1")}},
        "localhost: localhost is a loopback name, and cannot be the name of a node; use the machine's host name in the inventory",
    ),
    (
        "a virtual IP that somebody has",
        {"found": {"cp2": node("cp2", taken_by="02:42:c6:12:40:63")}},
        "cluster_endpoint_address: 198.18.64.10 is in use: a machine outside the inventory, 02:42:c6:12:40:63, answered cp2 for it; write an unused address",
    ),
    (
        "another virtual IP for a cluster that is there, which somebody has",
        {"found": moved("198.18.64.9", cp2="02:42:c6:12:40:63"), "cluster": CLUSTER},
        "cluster_endpoint_address: 198.18.64.10 is in use: a machine outside the inventory, 02:42:c6:12:40:63, answered cp2 for it; write an unused address",
    ),
    (
        "the gateway as virtual IP",
        {"found": {host: node(host, routes=[{**ROUTE, "gateway": "198.18.64.10"}]) for host in SIX}},
        "cluster_endpoint_address: 198.18.64.10 is the gateway of cp1, cp2, cp3, w1, w2 and w3; write an unused address",
    ),
    (
        "a virtual IP that a host has for itself",
        {"found": {"cp1": node("cp1", interfaces=interfaces("cp1", ("eth0", "198.18.64.10", 24)))}},
        "cluster_endpoint_address: 198.18.64.10 is on an interface of cp1 already, where no HAProxy runs; remove it there, or write",
    ),
    (
        "a route into the pods' network",
        {"found": {"w1": node("w1", routes=[ROUTE, {"network": "10.244.8.0/24", "interface": "tun0", "gateway": ""}])}},
        "cluster_pod_subnets: 10.244.0.0/16 contains 10.244.8.0/24, to which w1 has a route by tun0; write a network that nothing else uses",
    ),
    (
        "no default route",
        isolated("w1", "w2"),
        (
            "w1 and w2: have no default route, and none to the Services' network 10.96.0.0/12; add a default route, or run "
            "`ip route add 10.96.0.0/12 dev eth0` there and make that route permanent"
        ),
    ),
    (
        "a default route through a management network",
        {"found": managed("cp2")},
        (
            "cluster_node_address of cp2: is not set, and the address of the default route is 192.168.9.12, while the other nodes are in 198.18.64.0/24; write "
            "198.18.64.12, or 192.168.9.12 if that is intended"
        ),
    ),
]


@pytest.mark.parametrize(("differs", "text"), [case[1:] for case in REFUSED], ids=[case[0] for case in REFUSED])
def test_a_machine_that_cannot_become_a_node(differs: dict[str, Any], text: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(**differs)
    (problem,) = refused.value.problems
    assert text in str(problem)


ACCEPTED = [
    ("a small worker is a worker", {"found": {"w1": node("w1", memory_mb=1980, condition=condition("w1", processors=1))}}),
    ("what is exactly enough", {"found": {"cp1": node("cp1", memory_mb=1700, condition=condition("cp1", processors=2))}}),
    (
        "a kubelet that is told of control groups of version 1",
        {"found": having(*SIX, cgroup_v2=False), "inputs": {"cluster_kubelet_config": {"failCgroupV1": False}}},
    ),
    ("a kubelet that keeps nothing free", {"found": disk("w1", 5000), "inputs": {"cluster_kubelet_config": {"evictionHard": {"nodefs.available": "5%"}}}}),
    ("a small disk with room", {"found": disk("w1", 3000, 10000)}),
    ("the address that the kernel makes by itself", {"found": {"w1": node("w1", interfaces=interfaces("w1", ("tunl0", "", 0)))}}),
    ("Docker beside the cluster", {"found": {"w1": node("w1", interfaces=interfaces("w1", ("docker0", "172.17.0.1", 16), ("veth1", "", 0)))}}),
    ("Calico's own configuration, after a reset", {"found": left("w1", cni=["10-calico.conflist"])}),
    ("data on a worker", {"found": left("w1", etcd=["member"])}),
    ("a firewall that the run opens", {"found": having("w1", firewall="ufw"), "inputs": {"cluster_firewall": "ufw"}}),
    ("a name server of its own beside others", {"found": having("w1", nameservers=["127.0.0.1", "192.0.2.53"])}),
    (
        "a name server of its own, and a file with others",
        {"found": having("w1", nameservers=["127.0.0.53"]), "inputs": {"cluster_kubelet_config": {"resolvConf": "/etc/resolv.pods.conf"}}},
    ),
    ("a disk of its own for etcd", {"found": left("cp2", etcd=["lost+found"])}),
    ("clocks that were only read late", {"found": {"w2": node("w2", clock_ahead=[-45.0, 0.2])}}),
    ("a route that contains the pods' network", {"found": {"w1": node("w1", routes=[ROUTE, {"network": "10.0.0.0/8", "interface": "eth0", "gateway": "1"}])}}),
    ("a route for Services alone", isolated("w1", routes=[{"network": "10.96.0.0/12", "interface": "eth0", "gateway": ""}])),
    ("a default route in another table than the main one", {"found": {"w1": node("w1", routes=[])}}),
    ("a tunnel of the host's own", {"found": {"w1": node("w1", interfaces=interfaces("w1", ("tunl0", "203.0.113.80", 32)))}}),
    ("a management network that is meant", {"found": managed("w2"), "hosts": {"w2": {"cluster_node_address": "192.168.9.12"}}}),
    (
        "a virtual IP that a run has left when it was cut short",
        {
            "found": {
                "cp1": node(
                    "cp1",
                    interfaces=interfaces("cp1", ("eth0", "198.18.64.10", 32)),
                    listening=[{"port": 16443, "address": "0.0.0.0", "process": "haproxy"}],
                    own_proxies=["haproxy.service"],
                ),
                "cp2": node("cp2", taken_by="02:42:c6:12:40:0b"),
            }
        },
    ),
    (
        "the routes of a pod network that `kubeadm reset` has left",
        {"found": {"w1": node("w1", routes=[ROUTE, {"network": "10.244.8.0/24", "interface": "eth0", "gateway": "198.18.64.11"}])}},
    ),
    (
        "those to a node that this run excludes",
        {
            "found": {
                **living("w3"),
                "w2": None,
                "w3": node("w3", routes=[ROUTE, {"network": "10.244.8.0/24", "interface": "eth0", "gateway": "198.18.64.22"}]),
            },
            "run": ("w3",),
            "cluster": CLUSTER,
        },
    ),
    # A member is not measured again.
    ("members as they are", {"found": {**living(), "cp1": control_plane("cp1", memory_mb=1024, condition=condition("cp1", processors=1))}, "cluster": CLUSTER}),
    ("the virtual IP that members know", {"found": moved("198.18.64.10", cp2="02:42:c6:12:40:0b"), "cluster": CLUSTER}),
    ("their virtual IP", {"found": {**living("w3"), "w3": node("w3", taken_by="02:42:c6:12:40:0b")}, "cluster": CLUSTER}),
]


@pytest.mark.parametrize("differs", [case[1] for case in ACCEPTED], ids=[case[0] for case in ACCEPTED])
def test_a_machine_that_will_do(differs: dict[str, Any]) -> None:
    assert plan(**differs)["warnings"] == []


def test_with_ipvs_services_need_no_route() -> None:
    (said,) = plan(**isolated("w1"), inputs={"cluster_kube_proxy_config": {"mode": "ipvs"}})["warnings"]
    assert said.startswith("cluster_kube_proxy_config: the mode ipvs is deprecated")


@pytest.mark.parametrize(
    "ignored", [{"cluster_ignore_preflight_errors": ["mem", "NumCPU", "DirAvailable--var-lib-etcd"]}, {"cluster_ignore_preflight_errors": ["all"]}]
)
def test_what_kubeadm_is_told_to_ignore_is_a_warning(ignored: dict[str, Any]) -> None:
    small = {"cp1": node("cp1", memory_mb=1024, condition=condition("cp1", processors=1, leftovers={"cni": [], "static_pods": [], "etcd": ["member"]}))}
    assert plan(found=small, inputs=ignored)["warnings"] == [
        "cp1: has 1 processor, and kubeadm requires 2 of a control plane; kubeadm is told to ignore it.",
        "cp1: has 1024 MiB of memory, and kubeadm requires 1700 of a control plane; kubeadm is told to ignore it.",
        "cp1: /var/lib/etcd is not empty: it has member; kubeadm is told to ignore it.",
    ]


def test_kubeadm_does_not_mind_a_disk_of_its_own_for_etcd() -> None:
    nodes = plan(found=left("cp2", etcd=["lost+found"]))["nodes"]
    assert nodes["cp2"]["join_configuration"]["nodeRegistration"]["ignorePreflightErrors"] == ["DirAvailable--var-lib-etcd"]
    assert "ignorePreflightErrors" not in nodes["cp3"]["join_configuration"]["nodeRegistration"]


@pytest.mark.parametrize(
    ("differs", "warning"),
    [
        ({"found": {"w1": node("w1", memory_mb=481)}}, "w1: less than 900 MiB of memory leaves almost nothing for pods."),
        ({"found": {"w1": node("w1", clock_ahead=[4.2, 5.4])}}, "w1: its clock is 4 s ahead of the others. Synchronise it"),
        ({"found": {**living(), "w1": worker("w1", clock_ahead=[-99.2, -98.1])}, "cluster": CLUSTER}, "w1: its clock is 97 s behind the others. Synchronise"),
        ({"found": having("cp2", "w1", machine_id="3d12")}, "cp2 and w1 have the same /etc/machine-id, as cloned machines do"),
        ({"found": having("cp2", "w1", product_uuid="4c4c")}, "cp2 and w1 have the same product_uuid"),
        ({"found": left("w1", cni=["87-podman-bridge.conflist"])}, "w1: /etc/cni/net.d has 87-podman-bridge.conflist, which applies to pods that start"),
        (
            {"found": having("cp1", "cp2", firewall="firewalld")},
            "cp1 and cp2: firewalld runs there. Whether it allows the pod network and VRRP cannot be tested in advance. Open them there, or write",
        ),
        ({"found": having("w1", firewall="nftables")}, "Whether it allows the pod network cannot be tested in advance. Open them in its ruleset."),
        (
            {"found": having("w1", "w2", nameservers=["127.0.0.1"])},
            "w1 and w2: /etc/resolv.conf has only a loopback name server, so the cluster's DNS would forward queries to itself.",
        ),
        ({"found": left("w1", static_pods=["kube-vip.yaml"])}, "w1: the kubelet will run kube-vip.yaml in /etc/kubernetes/manifests."),
    ],
)
def test_what_is_worth_knowing(differs: dict[str, Any], warning: str) -> None:
    (said,) = plan(**differs)["warnings"]
    assert warning in said


def test_only_members_that_are_all_known_tell_whose_the_address_is() -> None:
    """One that cannot be reached may have it."""
    there = {"cp3": None, "cp2": node("cp2", taken_by="02:42:c6:12:40:63")}
    with pytest.raises(Refused) as refused:
        plan(found=there, hosts={"cp3": {"ansible_host": ADDRESSES["cp3"]}}, run=CONTROL_PLANES)
    assert [problem.subject for problem in refused.value.problems] == ["cp3"]
