# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's faults of overload: how a host limits a process, and which broken connections count against the endpoint."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_guard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS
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
