# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's faults of overload: how a host limits a process, and which broken connections count against the endpoint."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_guard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS, Means, own_means
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_overload import connections
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene import targets_of

RESET = "ConnectionResetError: [Errno 104] Connection reset by peer"


@pytest.mark.parametrize(
    ("records", "cut"),
    [
        pytest.param([["watch", 10, "", RESET], ["list", 10, "", RESET, 4.2, True]], 2, id="the direct watches go on"),
        pytest.param([["watch", 10, "", RESET], ["watch", 10.3, "cp2", RESET]], 0, id="the server has died"),
        pytest.param([["watch", 10, "", RESET], ["watch", 40, "cp2", RESET]], 1, id="it died later"),
        pytest.param([["watch", 10, "", RESET], ["watch", 10, "cp2", None]], 1, id="a direct watch that ends in order excuses nothing"),
        pytest.param([["watch", 10, "", None], ["list", 10, "", "429", 0.1, False]], 0, id="the server's own answers"),
        pytest.param([["list", 70, "", RESET, 60.1, True], ["list", 70, "cp2", RESET, 3, True]], 0, id="the server's own time limit, and no proxy"),
    ],
)
def test_what_the_endpoint_has_cut(records: list[list[Any]], cut: int) -> None:
    found = connections([["begun", 0], *records, ["ended", 100]])
    assert (found["cut"], bool(found["problems"])) == (cut, cut > 0)


def test_a_round_without_load_does_not_hold() -> None:
    assert connections([])["problems"] == ["the load did not end in order"]


def test_overload_falls_on_every_control_plane() -> None:
    nodes = {name: {"name": name, "control_plane": name != "w1"} for name in ("cp1", "cp2", "w1")}
    assert targets_of(FAULTS["api_servers_overloaded"], 1, "cp1", "cp1", nodes) == ["cp1", "cp2"]


V1 = "7:blkio:/kubepods/burstable/pod1/c\n2:cpu,cpuacct:/kubepods/burstable/pod1/c\n0::/system.slice/containerd.service\n"
V2 = "0::/kubepods.slice/cri-containerd-c.scope\n"


@pytest.mark.parametrize(
    ("memberships", "file", "before"),
    [(V1, "cpu,cpuacct/kubepods/burstable/pod1/c/cpu.cfs_quota_us", "-1"), (V2, "kubepods.slice/cri-containerd-c.scope/cpu.max", "200000 100000")],
)
def test_a_limit_of_processors_is_lifted_to_what_it_was(memberships: str, file: str, before: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_guard, "CGROUPS", str(tmp_path))
    (tmp_path / file).parent.mkdir(parents=True)
    (tmp_path / file).write_text(f"{before}\n")
    assert drill_guard.processor_limit(memberships, 0.1) == (str(tmp_path / file), "10000", before)


@pytest.mark.parametrize(
    ("memberships", "expected"),
    [
        (V1, ("/sys/fs/cgroup/blkio/kubepods/burstable/pod1/c/blkio.throttle.write_iops_device", "254:0 10", "254:0 0")),
        (V2, ("/sys/fs/cgroup/kubepods.slice/cri-containerd-c.scope/io.max", "254:0 wiops=10", "254:0 wiops=max")),
    ],
)
def test_a_limit_of_writes(memberships: str, expected: tuple[str, str, str]) -> None:
    assert drill_guard.write_limit(memberships, "254:0", 10) == expected


def test_a_follower_is_starved_first_and_the_active_router_only_if_it_is_alone() -> None:
    fault, nodes = FAULTS["control_plane_starved"], {name: {"name": name, "control_plane": True} for name in ("cp1", "cp2", "cp3")}
    assert [targets_of(fault, repeat, "cp1", "cp2", nodes) for repeat in (1, 2, 3)] == [["cp3"], ["cp2"], ["cp3"]]
    assert targets_of(fault, 1, "cp1", "", {"cp1": nodes["cp1"]}) == ["cp1"]


@pytest.mark.parametrize(
    ("memberships", "groups"),
    [
        pytest.param(
            [V1, V1, "2:cpu,cpuacct:/\n"],
            [
                ("cpu,cpuacct/kubepods/free/cpu.cfs_quota_us", "-1", None),
                ("cpu,cpuacct/kubepods/small/cpu.cfs_quota_us", "1000", None),
                ("cpu,cpuacct/kubepods/large/c/cpu.cfs_quota_us", "50000", "5000"),
                ("cpu,cpuacct/kubepods/large/cpu.cfs_quota_us", "50000", "5000"),
                ("cpu,cpuacct/kubepods/cpu.cfs_quota_us", "-1", "5000"),
            ],
            id="v1",
        ),
        pytest.param(
            [V2, V2, "0::/system.slice/kubelet.service\n", "0::/\n"],
            [("kubepods.slice/cpu.max", "max 100000", "5000 100000"), ("system.slice/cpu.max", "20000 10000", "5000 100000")],
            id="v2",
        ),
    ],
)
def test_a_starved_machine_gets_its_limits_back_in_reverse_order(
    memberships: list[str], groups: list[tuple[str, str, str | None]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for file, before, _during in groups:
        (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / file).write_text(before)
        (tmp_path / file).with_name("cpu.cfs_period_us").write_text("100000")
    proc, read = {f"/proc/{number}/cgroup": text for number, text in enumerate(memberships)}, drill_guard.read
    monkeypatch.setattr(drill_guard, "CGROUPS", str(tmp_path))
    monkeypatch.setattr(drill_guard, "processes", lambda _names: list(range(len(memberships))))
    monkeypatch.setattr(drill_guard, "read", lambda path: proc.get(path) or read(path))
    written = []

    class Guard(drill_guard.Guard):
        def take(self, step: Any) -> None:
            super().take(step)
            if "write" in step:
                written.append((str(Path(step["write"]).relative_to(tmp_path)), read(step["write"])))

    recipe = own_means("control_plane_starved", Means())
    assert Guard({}).take_all([*recipe.breaks, *recipe.mends], insist=False)
    limited = [group for group in groups if group[2]]
    assert written == [(file, during) for file, _before, during in limited] + [(file, before) for file, before, _during in reversed(limited)]
