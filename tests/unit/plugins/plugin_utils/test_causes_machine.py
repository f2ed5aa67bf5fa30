# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks, clocks and ports are named, and hold remedies back."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.settings_change import MODULES_FILE, SYSCTL_FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import kernel
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import DISK_TESTS, diagnosed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.machine import DISK_PRESSURE, diagnose

HOSTS = {host: Machine(host, host, "", control_plane=True) for host in ("cp1", "cp2", "cp3", "cp4")}


@pytest.mark.parametrize(("state", "refuses"), [("control_plane", True), ("clean", False)])
def test_a_full_disk(state: str, refuses: bool) -> None:
    disks = [{"path": path, "state": "full", "detail": "0 of 9 MiB free"} for path in ("/etc", "/var/log")]
    cluster = {"nodes": [{"name": name, "taints": [{"key": DISK_PRESSURE}]} for name in ("cp1", "cp2")]}
    full, pressure = diagnose(Facts(HOSTS, {"cp1": {"state": state, "damage": {"machine": disks}}}, cluster=cluster))
    assert (full.evidence, full.holds_back, full.step, full.refuses) == (["/etc, /var/log: 0 of 9 MiB free"], ["cp1"], None, refuses)
    assert (pressure.hosts, pressure.holds_back) == (["cp2"], ())


@pytest.mark.parametrize(
    ("problem", "disk", "kinds"),
    [
        ("OSError: [Errno 28] No space left on device", None, ["disk_full"]),
        ("FileNotFoundError: [Errno 2] No usable temporary directory found in ['/tmp']", "read-only", ["disk_read_only"]),
        ("Failed to create temporary directory. In some cases", "full", ["disk_full"]),
        ("Failed to create temporary directory. In some cases", None, []),
        ("Connection timed out", "full", []),
    ],
)
def test_a_host_that_cannot_run_a_module(problem: str, disk: Any, kinds: list[str]) -> None:
    silent = {"cp1": diagnosed(problem, lambda command: int(command != DISK_TESTS.get(disk)))}
    assert [cause.kind for cause in diagnose(Facts(HOSTS, {}, silent))] == kinds


@pytest.mark.parametrize(
    ("clocks", "wrong"),
    [
        ([(-1, 1), (-1, 1), (599, 601)], [["cp3"]]),
        ([(-1, 1), (-601, -599)], [["cp2"]]),
        ([(-1, 1), (-1, 1), (599, 601), (599, 601)], [["cp3"], ["cp4"]]),
        # Slow hosts.
        ([(-1, 200), (-1, 200), (-1, 1)], []),
        # The controller's.
        ([(599, 601)] * 3, []),
        ([(599, 601), (599, 601), (899, 901)], [["cp3"]]),
        ([(10**6, 10**6 + 1)] * 3, [[]]),
    ],
)
def test_clocks(clocks: Any, wrong: Any) -> None:
    causes = list(diagnose(Facts(HOSTS, {host: {"clock_ahead": bounds} for host, bounds in zip(HOSTS, clocks)}, cluster={"nodes": []})))
    assert [cause.hosts for cause in causes] == [cause.holds_back for cause in causes] == wrong


@pytest.mark.parametrize(("port", "reason", "held", "transient"), [(2380, "no answer", ["cp1", "cp2"], True), (10250, "refused by a firewall", ["cp2"], False)])
def test_ports(port: int, reason: str, held: list[str], transient: bool) -> None:
    (cause,) = diagnose(Facts(HOSTS, {}, blocked={"cp1": [{"host": "cp2", "target": f"port {port} (a purpose)", "reason": reason}], "cp3": []}))
    assert (cause.evidence, cause.holds_back, cause.transient) == ([f"cp2 port {port} (a purpose): {reason}, from cp1"], held, transient)


@pytest.mark.parametrize(("firewall", "causes"), [("nftables", 0), ("none", 1)])
def test_our_own_firewall_does_not_hold_back_the_move_that_updates_it(firewall: str, causes: int) -> None:
    found, blocked = {"cp1": {"damage": {"address": {"former": ["192.0.2.1"]}}}}, {"cp1": [{"host": "cp2", "target": "port 2380", "reason": "no answer"}]}
    assert len(list(diagnose(Facts(HOSTS, found, blocked=blocked, inputs={"firewall": firewall})))) == causes


def kernel_causes(root: Path, files: dict[str, str], state: str = "worker", address: str = "192.0.2.1") -> list[Any]:
    for path, text in files.items():
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / path[1:]).write_text(text)
    return list(diagnose(Facts({"w1": Machine("w1", "w1", address)}, {"w1": {"state": state, "damage": {"kernel": kernel.read(root, False)}}})))


FORWARDS = "/proc/sys/net/ipv4/ip_forward"


def test_a_parameter_and_a_module_that_a_boot_has_lost(tmp_path: Path) -> None:
    files = {SYSCTL_FILE: "net.ipv4.ip_forward = 1\nvm.swappiness = 1\n", MODULES_FILE: "# ours\noverlay\nbr_netfilter\n", "/sys/module/overlay/refcnt": ""}
    (cause,) = kernel_causes(tmp_path, {**files, FORWARDS: "0\n", "/proc/sys/vm/swappiness": "1\n"})
    assert cause.evidence == ["the module br_netfilter is not loaded", "net.ipv4.ip_forward is 0, and should be 1"]
    assert cause.step.arguments == {"w1": {"modules": ["overlay", "br_netfilter"], "parameters": {"net.ipv4.ip_forward": "1", "vm.swappiness": "1"}}}
    assert kernel_causes(tmp_path, {FORWARDS: "1\n", "/sys/module/br_netfilter/refcnt": ""}) == []


@pytest.mark.parametrize(("state", "address", "causes"), [("worker", "192.0.2.1", 1), ("worker", "2001:db8::1", 0), ("clean", "192.0.2.1", 0)])
def test_an_adopted_node_has_to_forward_too(tmp_path: Path, state: str, address: str, causes: int) -> None:
    assert len(kernel_causes(tmp_path, {FORWARDS: "0\n"}, state, address)) == causes


@pytest.mark.parametrize(
    ("key", "given", "now"),
    [("net/netfilter/nf_conntrack_max", "9", "131072"), ("kernel/panic", "5", "10"), ("net/ipv4/ip_local_reserved_ports", "80,81", "80-81")],
)
def test_what_kubernetes_sets_or_the_kernel_rewrites_is_no_cause(tmp_path: Path, key: str, given: str, now: str) -> None:
    assert kernel_causes(tmp_path, {SYSCTL_FILE: f"{key} = {given}\n", f"/proc/sys/{key}": now}) == []
