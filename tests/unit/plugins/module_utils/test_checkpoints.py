# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes of a kubelet need a drain, and which a new checkpoint."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node import checkpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.checkpoints import CPU, MEMORY, Settings

STATIC = "cpuManagerPolicy: static\nsystemReserved:\n  cpu: 500m\n  memory: 1Gi\n"
PINNED = "memoryManagerPolicy: Static\nreservedMemory:\n- limits:\n    memory: 1Gi\n  numaNode: 0\n"


def settings(text: str) -> Settings:
    configuration, _bar, flags = text.partition("|")
    return Settings(configuration, f'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.1 {flags}"\n')


@pytest.mark.parametrize(
    ("old", "new", "drains", "outdated"),
    [
        ("", STATIC, True, [CPU]),
        ("", "|--cpu-manager-policy=static", True, [CPU]),
        (STATIC, STATIC.replace("500m", "2"), True, [CPU]),
        (STATIC, f"{STATIC}kubeReserved:\n  cpu: 1\n", True, [CPU]),
        (STATIC, f"{STATIC}|--reserved-cpus=0,1", True, [CPU]),
        (STATIC, f"{STATIC}cpuManagerPolicyOptions:\n  strict-cpu-reservation: 'true'\n", True, [CPU]),
        ("", PINNED, True, [MEMORY]),
        (PINNED, PINNED.replace("1Gi", "2Gi"), True, [MEMORY]),
        ("", STATIC + PINNED, True, [CPU, MEMORY]),
        ("", "topologyManagerPolicy: single-numa-node\n", True, []),
        ("", "cgroupRoot: /pods\n", True, []),
        ("", "cpuManagerPolicy: none\nmemoryManagerPolicy: None\ncgroupsPerQOS: true\n", False, []),
        ("", "systemReserved:\n  cpu: 500m\nreservedSystemCPUs: '0'\ntopologyManagerScope: pod\n", False, []),
        (STATIC, STATIC.replace("1Gi", "2Gi") + "maxPods: 50\ncpuManagerReconcilePeriod: 5s\n", False, []),
        (STATIC, "|--cpu-manager-policy=static --system-reserved=cpu=500m,memory=1Gi", False, []),
    ],
)
def test_a_change_and_its_way_back(old: str, new: str, drains: bool, outdated: list[str]) -> None:
    for one, other in ((old, new), (new, old)):
        assert checkpoints.needs_drain(settings(one), settings(other)) is drains
        assert checkpoints.outdated(settings(one), settings(other)) == outdated


def test_checkpoints_are_in_the_kubelets_root_directory(tmp_path: Path) -> None:
    assert checkpoints.path_of(CPU, tmp_path) == tmp_path / "var/lib/kubelet/cpu_manager_state"
    (tmp_path / "var/lib/kubelet").mkdir(parents=True)
    (tmp_path / "var/lib/kubelet/kubeadm-flags.env").write_text(settings("|--root-dir=/data/kubelet").flags)
    assert checkpoints.path_of(CPU, tmp_path) == tmp_path / "data/kubelet/cpu_manager_state"
