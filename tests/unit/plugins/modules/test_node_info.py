# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node is, put together."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import machine
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_server
from ansible_collections.quorum.kubeadm.plugins.modules import node_info

from builders.machines import DEBIAN, lay_out, nothing_special

FIXTURES = Path(__file__).parents[2] / "fixtures" / "node"
PIN = "sha256:1428bdb174c5554a24f7c98fa30f25066859370d868ce873809d0fcca3462d64"
KUBE_PROXYS_INODE = "203497"
Node = Callable[[str], Path]

ANSWERS = {
    "ip -json address": Result(0, (FIXTURES / "ip_address.json").read_text(), ""),
    "containerd --version": Result(0, "containerd github.com/containerd/containerd/v2 2.3.7 go-module\n", ""),
    "kubelet --version": Result(0, "Kubernetes v1.37.2\n", ""),
    "kubeadm version --output short": Result(0, "v1.37.2\n", ""),
    "apt-cache policy containerd": Result(0, "containerd:\n  Installed: (none)\n  Candidate: 1.6.20~ds1-1+deb12u3\n", ""),
    "dnf --quiet --cacheonly repoquery --latest-limit=1 --queryformat=%{version} containerd": Result(0, "2.1.5", ""),
}

UNCONFIGURED: dict[str, object] = {
    "registries": [],
    "imports": True,
    "proxied": False,
    "foreign_crictl_config": False,
    "configuration": {"text": None, "unedited": None, "defaults": "", "shims": 0, "on_trial": False, "root": None},
}


def answering(**changes: Result) -> Callable[..., Result]:
    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        return changes.get(argv[0]) or ANSWERS.get(" ".join(argv)) or Result(127, "", f"{argv[0]}: command not found")

    return runner


def captured(root: Path) -> Path:
    """A machine with two programs in the cluster's way, as its kernel told of them (Debian 12, a network namespace of their own)."""
    (root / "proc/net").mkdir(parents=True)
    for table in ("tcp", "tcp6"):
        shutil.copy(FIXTURES / "strangers" / f"proc_net_{table}", root / "proc/net" / table)
    for pid, process in json.loads((FIXTURES / "strangers" / "processes.json").read_text()).items():
        (root / "proc" / pid / "fd").mkdir(parents=True)
        (root / "proc" / pid / "comm").write_text(process["comm"])
        (root / "proc" / pid / "exe").symlink_to(process["exe"])
        for number, target in process["fd"].items():
            (root / "proc" / pid / "fd" / number).symlink_to(target)
    return root


def a_machine(root: Path) -> Path:
    files = {
        "etc/os-release": 'ID=debian\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\nPRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\n',
        "proc/meminfo": "MemTotal:       24684432 kB\n",
        "proc/swaps": "Filename Type Size Used Priority\n",
        "proc/net/route": "Iface Destination\neth0 00000000 014F12C6 0003 0 0 0 00000000 0 0 0\ncali1 0700F40A 00000000 0005 0 0 0 FFFFFFFF 0 0 0\n",
        "proc/net/tcp": (FIXTURES / "proc_net_tcp").read_text(),
        "proc/net/tcp6": (FIXTURES / "proc_net_tcp6").read_text(),
    }
    lay_out(root, files)
    for pid, name, program, inode in (
        ("100", "kube-apiserver", "/kube-apiserver", "194104"),
        ("101", "kube-controller", "/bin/kube-controller-manager", "195011"),
    ):
        process = root / "proc" / pid
        (process / "fd").mkdir(parents=True, exist_ok=True)
        (process / "comm").write_text(f"{name}\n")
        (process / "exe").unlink(missing_ok=True)
        (process / "exe").symlink_to(program)
        (process / "fd" / "3").unlink(missing_ok=True)
        (process / "fd" / "3").symlink_to(f"socket:[{inode}]")
        (process / "fd" / "4").unlink(missing_ok=True)
        (process / "fd" / "4").symlink_to("/dev/null")
    (root / "proc/102").mkdir(exist_ok=True)  # ended since the directory was read
    (root / "sys/bus/pci/drivers/vmxnet3").mkdir(parents=True, exist_ok=True)
    (root / "sys/class/net/eth0/device").mkdir(parents=True, exist_ok=True)
    (root / "sys/class/net/eth0/device/driver").unlink(missing_ok=True)
    (root / "sys/class/net/eth0/device/driver").symlink_to(root / "sys/bus/pci/drivers/vmxnet3")
    return root


def test_control_plane(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: None)
    monkeypatch.setattr(machine, "outward_address", lambda: "198.18.79.11")
    found = node_info.node(True, answering(), a_machine(node("control_plane")))
    assert found.pop("ca_certificate") == (FIXTURES / "ca.crt").read_text()
    assert {"port": 6443, "address": "::", "process": "kube-apiserver"} in found["listening"]
    assert {"port": 10250, "address": "::", "process": None} in found["listening"]
    # What is in the other files of this node is none.
    assert [(one["name"], one["not_after"]) for one in found.pop("certificates")] == [
        ("admin.conf", None),
        ("apiserver", None),
        ("ca", "2036-11-20T15:34:07Z"),
    ]
    assert abs(found.pop("clock") - time.time()) < 60 and found.pop("condition")["processors"] > 0
    assert [one["port"] for one in found.pop("listening")] == [22, 22, 2379, 2379, 2380, 2381, 6443, 10248, 10249, 10250, 10256, 10257, 10259, 34089, 43645]
    assert "errors" not in found.pop("damage")
    assert found.pop("token_issuers") == ["https://kubernetes.default.svc.cluster.local"]
    assert (found.pop("authorities")["trusted"], found.pop("rotation")["reached"]) == ({"cluster": (FIXTURES / "ca.crt").read_text()}, "before")
    assert found == {
        "renewal": {"installed": False, "problem": "the timer is not set up: run quorum.kubeadm.site", "configuration": {}},
        "exposes_metrics": False,
        "orderly_shutdown": False,
        "heartbeats": {"budget": 0, "lease": 40, "script": True, "flags": None},
        "reserved": {},
        "uploads": {"installed": False, "scheduled": False, "programs": [], "last": None, "url": None, "due": None, "problem": ""},
        **nothing_special(),
        "system": {**DEBIAN, "architecture": os.uname().machine},
        "hostname": socket.gethostname(),
        "kernel": os.uname().release,
        "memory_mb": 24105,
        "swap": False,
        "python": found["python"],
        "interfaces": [
            {"name": "lo", "mtu": 65536, "addresses": [{"address": "127.0.0.1", "prefix": 8}]},
            {"name": "eth0", "mtu": 1500, "addresses": [{"address": "198.18.79.11", "prefix": 24}]},
        ],
        "routes": [{"network": "0.0.0.0/0", "interface": "eth0", "gateway": "198.18.79.1"}],
        "default_address": "198.18.79.11",
        "default_interface": "eth0",
        "network_driver": "vmxnet3",
        "node_ip": "198.18.79.11",
        "containerd": {"version": "2.3.7", "package": None, "docker": None, "candidate": "2.1.5", **UNCONFIGURED},
        "cri_socket": None,
        "programs": {"kubelet": None, "kubeadm": None, "kubectl": None},
        "certificates_dir": "/etc/kubernetes/pki",
        "kubelet": {"version": "1.37.2", "unit": None, "managed": False, "packaged": False, "config": None, "has_node_ip": False},
        "kubeadm": {"version": "1.37.2", "package": None},
        "state": "control_plane",
        "ca_hash": PIN,
        "endpoint": "https://api.lab.test:6443",
        "node_name": None,
        "patches": [],
        "has_ca_key": True,
        "lacks_reconciler": False,
        "memory_available_mb": 0,
        "api_ready": True,
        "api_problem": None,
        "package_proxy": False,
        "packages_interrupted": False,
        "images": {"etcd": "registry.k8s.io/etcd:3.7.0-0", "kube-apiserver": "registry.k8s.io/kube-apiserver:v1.37.2"},
        "trial": {},
    }


@pytest.mark.needs("linux")
def test_a_kubeadm_that_goes_on_alone_is_waited_for(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    """It ends a join: whoever has looked before sees half of one, and takes it back."""
    root = a_machine(node("killed join"))
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: None)
    join = (
        "import fcntl, pathlib, sys, time\n"
        "root = pathlib.Path(sys.argv[1])\n"
        "(root / 'run').mkdir()\n"
        "lock = open(root / 'run/quorum.kubeadm.lock', 'w')\n"
        "fcntl.flock(lock, fcntl.LOCK_EX)\n"
        "print(flush=True)\n"
        "sys.stdin.read()\n"
        "time.sleep(0.5)\n"
        "(root / 'etc/kubernetes/pki/quorum.kubeadm.unfinished').unlink()\n"
    )
    with subprocess.Popen([sys.executable, "-c", join, str(root)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as kubeadm:
        assert kubeadm.stdout and kubeadm.stdout.readline() and kubeadm.stdin
        found = node_info.node(False, answering(), root)
        assert (found["state"], [one.split()[0] for one in found["busy"]]) == ("half_joined", [str(kubeadm.pid)])
        assert found["unfinished"]
        kubeadm.stdin.close()
        found = node_info.node(False, answering(), root, patience=120)
        assert (found["state"], found["busy"]) == ("control_plane", [])


def test_a_restore_that_was_killed_when_all_was_done_is_none_any_more(node: Node) -> None:
    """What lives here would otherwise be replaced by the next snapshot unasked."""
    root = a_machine(node("killed init"))
    (root / "var/lib/quorum.kubeadm/restoring").mkdir(parents=True)
    assert node_info.node(False, answering(), root)["restoring"]
    (root / "etc/kubernetes/pki/quorum.kubeadm.unfinished").unlink()
    assert not node_info.node(False, answering(), root)["restoring"]


def test_every_playbook_gets_the_record_of_an_unfinished_restore(tmp_path: Path) -> None:
    root = a_machine(tmp_path)
    assert "unfinished_restore" not in node_info.node(False, answering(), root)
    (root / "var/lib/quorum.kubeadm").mkdir(parents=True, exist_ok=True)
    (root / "var/lib/quorum.kubeadm/unfinished-restore.json").write_text('{"revision": 1, "first_revision": 2, "uid": "a"}')
    assert node_info.node(False, answering(), root)["unfinished_restore"] == {"revision": 1, "first_revision": 2, "uid": "a"}


def test_what_is_being_restored_may_serve_before_its_kubeadm_has_ended(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: None)
    root = a_machine(node("killed init"))
    (root / "var/lib/quorum.kubeadm/restoring").mkdir(parents=True)
    found = node_info.node(False, answering(), root)
    assert (found["state"], found["api_ready"]) == ("initialising", True)


def test_plain_secrets_and_a_short_reach_of_snapshots_are_told(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in {"wait_ready": None, "has_plain_secret": True, "shortened_reach": 0}.items():
        monkeypatch.setattr(node_info, name, lambda *_arguments, value=value, **_named: value)
    monkeypatch.setattr(encryption_at_rest, "read", lambda _root: {"flag": encryption_at_rest.FILE, "layout": None})
    root = a_machine(node("killed init"))
    (root / "var/lib/quorum.kubeadm/restoring").mkdir(parents=True)
    found = [node_info.node(False, answering(), root, stored_secrets=asked) for asked in (False, True)]
    assert [one["encryption"].get("has_plain_secret") for one in found] == [None, True] and found[0]["snapshots"]["room_for_days"] == 0


def test_the_revision_of_etcd_is_read_for_who_asks(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    root = a_machine(node("clean"))
    monkeypatch.setattr(node_info, "data_revision", lambda _root: 7)
    assert [node_info.node(False, answering(), root, etcd_revision=asked)["etcd_revision"] for asked in (False, True)] == [None, 7]


def test_the_package_of_containerd(node: Node) -> None:
    """A package that is gone but for its configuration leaves a list too."""
    root = a_machine(node("clean"))
    (root / "var/lib/dpkg/info").mkdir(parents=True)
    (root / "var/lib/dpkg/info/containerd.io.list").write_text("/etc/containerd/config.toml\n")
    (root / "var/lib/dpkg/info/containerd.list").write_text("/.\n/usr/bin/containerd\n/usr/bin/containerd-shim\n")
    (root / "var/lib/dpkg/info/docker.io.list").write_text("/.\n/usr/sbin/dockerd\n")
    found = node_info.node(False, answering(), root)["containerd"]
    assert (found["package"], found["docker"]) == ("containerd", "docker.io")


def test_containerd_is_not_restarted_to_read_nothing(node: Node) -> None:
    root = a_machine(node("clean"))
    assert node_info.imports_others(root)
    (root / "etc/containerd/conf.d").mkdir(parents=True)
    configuration = root / "etc/containerd/config.toml"
    configuration.write_text("# Managed by quorum.kubeadm: changes are lost at its next run.\nversion = 3\n")
    assert not node_info.imports_others(root)
    (root / "etc/containerd/conf.d/99-gpu.toml").write_text("version = 3\n")
    assert node_info.imports_others(root)
    (root / "etc/containerd/conf.d/99-gpu.toml").unlink()
    configuration.write_text(f"{configuration.read_text()}imports = ['/etc/containerd/conf.d/*.toml']\n")
    assert node_info.imports_others(root)
    # Of a package, which is written over anyway.
    configuration.write_text("version = 2\n")
    assert node_info.imports_others(root)


def test_candidate_of_debian(node: Node) -> None:
    root = a_machine(node("clean"))
    (root / "usr/bin").mkdir(parents=True)
    (root / "usr/bin/apt-cache").write_text("")
    assert node_info.node(True, answering(), root)["containerd"]["candidate"] == "1.6.20"
    assert node_info.node(False, answering(), root)["containerd"]["candidate"] is None


def test_api_server_that_says_no_for_a_moment(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = iter(["etcd failed", None])
    monkeypatch.setattr(node_info, "read_damage", lambda root, thorough: {})
    monkeypatch.setattr(api_server, "why_not_ready", lambda root, server, timeout: next(answers))
    found = node_info.node(False, answering(), a_machine(node("control_plane")))
    assert (found["api_ready"], found["api_problem"]) == (True, None)


@pytest.mark.parametrize(
    ("problem", "asked"),
    [
        ("https://198.18.79.11:6443/readyz answers 500: etcd failed: reason withheld, etcd-readiness failed: reason withheld", [2.0, 10.0]),
        # Until the first check of etcd has failed, which takes as long.
        ("https://198.18.79.11:6443/readyz does not answer: The read operation timed out", [2.0, 10.0]),
        ("https://198.18.79.11:6443/readyz does not answer: [Errno 111] Connection refused", [2.0]),
        ("https://198.18.79.11:6443/readyz answers 500: poststarthook/rbac/bootstrap-roles failed: reason withheld", [2.0]),
    ],
)
def test_an_election_on_a_busy_machine_takes_longer(node: Node, monkeypatch: pytest.MonkeyPatch, problem: str, asked: list[float]) -> None:
    waited: list[float] = []

    def wait(_root: Path, _server: object, timeout: float) -> str | None:
        waited.append(timeout)
        return problem if len(waited) == 1 else None

    monkeypatch.setattr(node_info, "read_damage", lambda root, thorough: {})
    monkeypatch.setattr(node_info, "wait_ready", wait)
    found = node_info.node(False, answering(), a_machine(node("control_plane")))
    assert waited == asked and found["api_ready"] is (len(asked) > 1)


def test_an_api_server_without_the_data_is_not_waited_for(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: f"after {timeout}")
    assert node_info.why_not_serving(tmp_path, None, {"torn": "is missing"}) == "after 0"
    assert "serves an empty cluster" in node_info.why_not_serving(tmp_path, None, {"answers": True, "empty": True})


def test_api_server_that_is_not_ready(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: f"{server.url} refused")
    found = node_info.node(False, answering(), a_machine(node("control_plane")))
    assert (found["api_ready"], found["api_problem"]) == (False, "https://198.18.79.11:6443 refused")


@pytest.mark.parametrize("kind", ["clean", "authority", "worker", "killed init", "killed join"])
def test_others_are_not_asked_for_an_api_server(node: Node, monkeypatch: pytest.MonkeyPatch, kind: str) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: pytest.fail("it was asked"))
    found = node_info.node(False, answering(), a_machine(node(kind)))
    assert (found["api_ready"], found["api_problem"]) == (False, None)


def test_machine_with_nothing_installed(node: Node) -> None:
    missing = Result(127, "", "command not found")
    found = node_info.node(True, answering(containerd=missing, kubelet=missing, kubeadm=missing, dnf=missing), a_machine(node("clean")))
    assert found["containerd"] == {"version": None, "package": None, "docker": None, "candidate": None, **UNCONFIGURED}
    assert (found["kubelet"]["version"], found["kubeadm"], found["state"]) == (None, {"version": None, "package": None}, "clean")


def test_whether_the_health_reporter_is_asked(node: Node) -> None:
    root = lay_out(a_machine(node("clean")), {"run/quorum-api-health.asked": "0\n"})
    assert "reporter_asked" not in node_info.node(False, answering(), root)
    lay_out(root, {"run/quorum-api-health.asked": "999999999999\n"})
    assert node_info.node(False, answering(), root)["reporter_asked"] is True


def test_whose_haproxy_it_is(node: Node) -> None:
    """That of a package has its configuration in the same place."""
    root = lay_out(a_machine(node("clean")), {"etc/haproxy/haproxy.cfg": "global\n"})
    assert node_info.node(False, answering(), root)["own_proxies"] == []
    lay_out(root, {"etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf": "[Service]\n"})
    assert node_info.node(False, answering(), root)["own_proxies"] == ["haproxy.service"]


def test_patches(node: Node) -> None:
    root = a_machine(node("worker"))
    for name in ("kubeletconfiguration+merge.yaml", "kube-apiserver.json"):
        (root / "etc/kubernetes/quorum.kubeadm/patches").mkdir(parents=True, exist_ok=True)
        (root / "etc/kubernetes/quorum.kubeadm/patches" / name).touch()
    # These are the owner's, and would be deleted.
    (root / "etc/kubernetes/quorum.kubeadm/patches/old").mkdir()
    (root / "etc/kubernetes/quorum.kubeadm/patches/.keep").touch()
    (root / "etc/kubernetes/quorum.kubeadm/patches/etcd.json").symlink_to("kube-apiserver.json")
    assert node_info.node(False, answering(), root)["patches"] == ["kube-apiserver.json", "kubeletconfiguration+merge.yaml"]


def test_names_of_processes(node: Node) -> None:
    root = a_machine(node("clean"))
    named = {one["port"]: one["process"] for one in node_info.listening(root)}
    assert (named[6443], named[10257], named[10250], named[10249]) == ("kube-apiserver", "kube-controller-manager", None, None)


def test_every_listener_has_its_process(tmp_path: Path) -> None:
    assert node_info.listening(captured(tmp_path)) == [
        {"port": 1080, "address": "127.0.0.1", "process": "perl"},
        {"port": 8443, "address": "0.0.0.0", "process": "python3"},
        {"port": 9100, "address": "::", "process": "python3"},
        {"port": 16444, "address": "0.0.0.0", "process": "python3"},
    ]


def test_a_process_that_is_just_being_restarted_is_looked_for_again(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    root = captured(tmp_path)
    real = node_info.processes
    looks: list[Iterable[str]] = []

    def not_yet(inodes: Iterable[str], root: Path) -> dict[str, str]:
        looks.append(inodes)
        return real(inodes, root) if len(looks) > 1 else {}

    monkeypatch.setattr(node_info, "processes", not_yet)
    assert None not in {one["process"] for one in node_info.listening(root)}
    assert len(looks) == 2
    # And what the kernel itself listens on does not keep the module for ever.

    def never(inodes: Iterable[str], root: Path) -> dict[str, str]:
        looks.append(inodes)
        return {}

    monkeypatch.setattr(node_info, "processes", never)
    assert {one["process"] for one in node_info.listening(root)} == {None}
    assert len(looks) == 2 + node_info.LOOKS


def test_what_the_endpoints_name_means(node: Node) -> None:
    root = a_machine(node("control_plane"))
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n192.0.2.11 localhost.example # quorum.kubeadm endpoint\n")
    pod = root / "var/lib/kubelet/pods/0c4e"
    pod.mkdir(parents=True)
    (pod / "etc-hosts").write_text("# Kubernetes-managed hosts file (host network).\n192.0.2.12 localhost.example # quorum.kubeadm endpoint\n")
    found = node_info.node(False, answering(), root, resolve="localhost.example")
    assert found["resolved"]["hosts_file"] == ["192.0.2.11"] and found["resolved"]["stale_copies"] == ["0c4e"]
    assert found["resolved"]["addresses"] == ["192.0.2.11"] and found["resolved"]["managed"] is True
    # At the next boot, cloud-init would make the file without the line.
    template = root / "etc/cloud/templates/hosts.debian.tmpl"
    template.parent.mkdir(parents=True)
    template.write_text("127.0.1.1 {{fqdn}} {{hostname}}\n")
    (root / "etc/hosts").write_text("# make changes to the master file in /etc/cloud/templates/hosts.debian.tmpl\n" + (root / "etc/hosts").read_text())
    assert node_info.resolved("localhost.example", True, root)["stale_copies"] == [str(template), "0c4e"]
    (root / "etc/hosts").write_text("192.0.2.11 localhost.example\n192.0.2.12 old.example # quorum.kubeadm endpoint\n")
    assert node_info.resolved("localhost.example", True, root)["managed"] is False
    (root / "etc/hosts").write_text("")
    assert node_info.resolved("localhost", True, root)["addresses"] != [] and node_info.resolved("localhost", False, root)["addresses"] == []
    assert node_info.resolved("nowhere.invalid", True, root)["addresses"] == []


def test_who_has_the_address_that_is_to_be_taken(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    """Asked on the segment that it belongs to, also by members: their cluster may be to get another address."""
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: None)
    monkeypatch.setattr(node_info, "who_has", lambda address, interface, patience, root: f"{address} on {interface}")
    clean = a_machine(node("clean"))
    for address, asked in (("198.18.79.10", "198.18.79.10 on eth0"), ("198.18.79.11", None), ("192.0.2.10", None)):
        assert node_info.node(False, answering(), clean, unused_address=address)["taken_by"] == asked
    assert node_info.node(False, answering(), a_machine(node("control_plane")), unused_address="198.18.79.10")["taken_by"] == "198.18.79.10 on eth0"


def test_files_that_are_missing(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: None)
    root = a_machine(node("clean"))
    (root / "etc/id.pem").write_text("")
    assert node_info.node(False, answering(), root, files=["/etc/id.pem", "/etc/audit.yaml"])["absent_files"] == ["/etc/audit.yaml"]


def test_ip_that_is_missing_is_named(node: Node) -> None:
    with pytest.raises(Refused, match="Install iproute2"):
        node_info.node(False, answering(ip=Result(127, "", "ip: command not found")), a_machine(node("clean")))


def test_ordinary_user_is_told_to_become(run_module: Callable[..., dict[str, Any]], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert "become: true" in run_module("node_info")["msg"]


@pytest.mark.needs("root", "linux", "ip")
def test_main_on_this_machine(run_module: Callable[..., dict[str, Any]]) -> None:
    answer = run_module("node_info", check_mode=True)
    assert answer["changed"] is False
    assert set(json.loads(json.dumps(answer["node"]))) >= {"state", "listening", "ca_hash", "system"}


@pytest.mark.parametrize(("young", "etcd", "ready"), [(True, None, True), (False, None, False), (True, "it answers 503", False)])
def test_an_api_server_that_has_just_been_restarted_is_waited_for(young, etcd, ready, tmp_path, monkeypatch) -> None:
    answers = iter(["does not answer: refused", "answers 403: forbidden", "answers 500: poststarthook/rbac/bootstrap-roles failed", None])
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: next(answers))
    monkeypatch.setattr(node_info, "is_starting", lambda component, root: young)
    monkeypatch.setattr(node_info, "why_unhealthy", lambda component, root: etcd)
    assert (node_info.why_not_ready(tmp_path, None) is None) is ready


def test_a_daemon_with_a_replaced_library_asks_the_procedure_for_a_reboot(node: Node) -> None:
    root = a_machine(node("worker"))
    (root / "proc/7").mkdir()
    (root / "proc/7/maps").write_text("7f1c2a426000-7f1c2a57b000 r-xp 00026000 fe:01 1316 /usr/lib/x86_64-linux-gnu/libc.so.6 (deleted)\n")
    runner = answering(systemctl=Result(0, "MainPID=7\nId=containerd.service\n", ""))
    found = node_info.node(False, runner, root, reboot_hint=True)
    assert found["outdated_daemons"] == {"containerd.service": ["libc.so.6"]} and found["reboot_required"]
    assert not node_info.node(False, answering(), root, reboot_hint=True)["reboot_required"]


def test_a_configuration_of_crictl_is_foreign_unless_the_role_wrote_it(tmp_path: Path) -> None:
    file = tmp_path / "etc/crictl.yaml"
    file.parent.mkdir(exist_ok=True)
    file.write_bytes((Path(__file__).parents[4] / "roles/containerd/templates/crictl.yaml.j2").read_bytes())
    assert not node_info.has_foreign_crictl_config(tmp_path)
    file.write_text("timeout: 10\n")
    assert node_info.has_foreign_crictl_config(tmp_path)


def test_a_running_cloud_init_is_reported(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    root = a_machine(node("clean"))
    (root / "run/cloud-init").mkdir(parents=True)
    assert "cloud_init_running" not in node_info.node(False, answering(), root)
    monkeypatch.setitem(ANSWERS, "systemctl list-jobs --no-legend --full", Result(0, "124 cloud-final.service start running\n", ""))
    assert node_info.node(False, answering(), root)["cloud_init_running"] is True
