# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of static pods."""

from __future__ import annotations

import os
import time
from pathlib import Path

FIXTURES = Path(__file__).parents[1] / "fixtures" / "node"
# As the kernel tells it of a container of the kubelet, cgroup v1 and v2.
IN_POD = "9:name=systemd:/kubepods/burstable/podc4493bc55a43325fe1ea36d285b2cb34/c7642005fd81\n"


def lay_out(root: Path, pid: int, command: list[str], age: float, cgroup: str = IN_POD) -> None:
    process = root / "proc" / str(pid)
    process.mkdir(parents=True)
    (process / "cmdline").write_text("\0".join(command) + "\0")
    (process / "cgroup").write_text(cgroup)
    ticks = int((time.clock_gettime(time.CLOCK_BOOTTIME) - age) * os.sysconf("SC_CLK_TCK"))
    # A name may hold what separates fields.
    (process / "stat").write_text(f"{pid} (kube) (x) S 1163 1185 1185 0 -1 4194560 90 0 0 0 5 6 0 0 20 0 13 0 {ticks} 1312165888 84311 18446744073709551615\n")


def write(root: Path, path: str, age: float, text: str = "") -> None:
    target = root / path
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(text)
    os.utime(target, (time.time() - age, time.time() - age))
