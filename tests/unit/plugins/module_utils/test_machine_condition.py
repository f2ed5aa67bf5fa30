# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can keep a machine from becoming a node."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import Condition, barred, firewall, read_condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import POD_INTERFACES, is_pod_interface

from builders.machines import lay_out

MODPROBE = {"br_netfilter": 1, "overlay": 0}


def modprobe(argv: Sequence[str], stdin: str | None = None) -> Result:
    return Result(MODPROBE[argv[-1]], "", "")


def read(root: Path) -> Condition:
    return read_condition(["overlay", "br_netfilter", "ip-vs"], "cp1", modprobe, root)


@pytest.fixture(name="machine")
def a_machine(tmp_path: Path) -> Path:
    """A machine that earlier clusters have left things on."""
    files = {
        "etc/hosts": "127.0.1.1 cp1.example.org cp1\n",
        "etc/resolv.conf": "search example.org\nnameserver 127.0.0.1\nnameserver  192.0.2.53 # ours\n",
        "etc/machine-id": "3d1219c7c4c5404aaa1f6d2a48adfda4\n",
        "etc/cni/net.d/10-flannel.conflist": "{}",
        "etc/cni/net.d/calico-kubeconfig": "",
        "etc/kubernetes/manifests/etcd.yaml": "",
        "etc/kubernetes/manifests/.swp": "",
        "sys/class/dmi/id/product_uuid": "4C4C4544-0037\n",
        "sys/fs/cgroup/cgroup.controllers": "cpu memory\n",
        "sys/module/ip_vs/refcnt": "0\n",
        "run/systemd/system/x": "",
        "var/lib/etcd/lost+found/x": "",
        "usr/bin/x": "",
    }
    return lay_out(tmp_path, files)


def test_a_machine_that_somebody_has_had_before(machine: Path) -> None:
    lay_out(machine, {"proc/sys/kernel/random/boot_id": "6b1e0c4e-2f6d-4a53-9d0e-4f3c5a1f7a52\n"})
    (machine / "proc/self/ns").mkdir(parents=True)
    (machine / "proc/self/ns/pid").symlink_to("pid:[4026531836]")
    found = read(machine)
    space = found.pop("space")  # type: ignore[misc]
    assert found == {
        "processors": len(os.sched_getaffinity(0)),
        "systemd": True,
        "cgroup_v2": True,
        "names": ["cp1", "cp1.example.org"],
        "hosts_file_problem": None,
        "read_only": [],
        "few_inodes": [],
        # What is loaded need not be asked for.
        "missing_modules": ["br_netfilter"],
        "missing_programs": ["iptables", "mount", "losetup", "modprobe", "crictl", "nft"],
        "barred": [],
        "firewall": "",
        "nameservers": ["127.0.0.1", "192.0.2.53"],
        "machine_id": "3d1219c7c4c5404aaa1f6d2a48adfda4",
        "product_uuid": "4c4c4544-0037",
        "boot_id": "6b1e0c4e-2f6d-4a53-9d0e-4f3c5a1f7a52",
        "pid_namespace": "4026531836",
        "leftovers": {"cni": ["10-flannel.conflist"], "static_pods": ["etcd.yaml"], "etcd": ["lost+found"]},
        "duplicate_manifests": [],
    }
    # Also of directories that are still to be made.
    assert space[0]["path"] == "/var/lib/containerd" and space[0]["size_mb"] >= space[0]["free_mb"] > 0 and len({place["device"] for place in space}) == 1


def test_a_container_shows_its_hosts_identity(machine: Path) -> None:
    (machine / "run/systemd/container").write_text("docker")
    (machine / "sys/fs/cgroup/cgroup.controllers").unlink()
    found = read(machine)
    assert found["product_uuid"] == "" and not found["cgroup_v2"] and found["nameservers"] is None


def test_what_a_container_keeps_from_a_kubelet(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    lay_out(machine / "proc/sys", {"vm/overcommit_memory": "1\n", "kernel/panic": "0\n", "kernel/panic_on_oops": "0\n"})
    assert barred(machine) == ["/dev/kmsg"]
    (machine / "dev").mkdir()
    (machine / "dev/kmsg").write_text("")
    monkeypatch.setattr(os, "access", lambda path, mode: not str(path).startswith(str(machine / "proc")))
    assert barred(machine) == ["/proc/sys/kernel/panic", "/proc/sys/kernel/panic_on_oops"]


def test_the_dns_of_a_cluster_asks_whom_systemd_resolved_asks(machine: Path) -> None:
    (machine / "run/systemd/resolve").mkdir()
    (machine / "run/systemd/resolve/resolv.conf").write_text("# nameserver 192.0.2.1\nnameserver 192.0.2.54\n")
    assert read(machine)["nameservers"] == ["192.0.2.54"]


NFT = "table inet filter {{\n\tchain input {{\n\t\ttype filter hook {}; policy drop;\n\t}}\n}}\n"


@pytest.mark.parametrize(
    ("path", "text", "listed", "name"),
    [
        ("sys/fs/cgroup/system.slice/firewalld.service/cgroup.procs", "712\n", "", "firewalld"),
        ("etc/ufw/ufw.conf", "# /etc/ufw/ufw.conf\nENABLED=yes\nLOGLEVEL=low\n", "", "ufw"),
        ("etc/ufw/ufw.conf", "ENABLED=no\n", "", ""),
        ("usr/sbin/nft", "", NFT.format("input priority filter"), "nftables"),
        # Docker's, for what is only passed on.
        ("usr/sbin/nft", "", NFT.format("forward priority filter"), ""),
    ],
)
def test_who_refuses_connections(machine: Path, path: str, text: str, listed: str, name: str) -> None:
    assert firewall(lambda _argv, stdin=None: Result(0, listed, ""), lay_out(machine, {path: text})) == name


def test_a_hosts_file_that_leads_nowhere(machine: Path) -> None:
    (machine / "etc/hosts").unlink()
    (machine / "etc/hosts").symlink_to("../run/hosts")
    assert read(machine)["hosts_file_problem"] == "is a link to ../run/hosts, which is not there"


def test_what_cannot_be_written(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """As access(2) says to root of a file system that is mounted read-only."""
    monkeypatch.setattr(os, "access", lambda path, mode: not str(path).startswith(str(machine / "etc")))
    assert read(machine)["read_only"] == ["/etc", "/etc/hosts"]


@pytest.mark.parametrize(("inodes", "free", "few"), [(1000, 49, True), (1000, 50, False), (0, 0, False)])
def test_a_file_system_full_of_files(machine: Path, monkeypatch: pytest.MonkeyPatch, inodes: int, free: int, few: bool) -> None:
    """btrfs says that it has none at all."""
    monkeypatch.setattr(os, "statvfs", lambda _path: os.statvfs_result((4096, 4096, 9, 9, 9, inodes, free, free, 0, 255)))
    assert read(machine)["few_inodes"] == (["/var/lib/containerd", "/var/lib/kubelet"] if few else [])


@pytest.mark.parametrize(
    ("name", "of_pods"),
    [
        *((name, True) for name in ("vxlan.calico", "cali1a2b3c", "cni0", "flannel.1", "kube-ipvs0", "cilium_host", "weave", "kube-bridge")),
        *((name, False) for name in ("veth12", "cni-podman0", "eth0")),
    ],
)  # fmt: skip
def test_interfaces_of_pods(name: str, of_pods: bool) -> None:
    assert is_pod_interface(name) is of_pods


def test_the_role_node_names_the_same_interfaces() -> None:
    variables = yaml.safe_load((Path(__file__).parents[4] / "roles/node/vars/main.yml").read_text())
    assert tuple(variables["__node_unmanaged_interfaces"]) == POD_INTERFACES
