# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the system asks for a reboot."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process

# Those of `needs-restarting --reboothint`, and the kernels of Oracle and of arm64 with large pages.
_NEED_REBOOT = "kernel kernel-core kernel-rt kernel-uek kernel-64k-core glibc linux-firmware microcode_ctl systemd dbus dbus-broker dbus-daemon".split()
_NOT_INSTALLED = 127


def reboot_required(runner: Callable[..., Result], ask: bool, root: Path) -> bool:
    """Debian's packages leave a file. EL has to be asked whether one of some packages was installed since the boot."""
    if (root / "run/reboot-required").exists():
        return True
    if not ask:
        return False
    # It comes first because its owner can add packages to its list.
    if (status := runner(["needs-restarting", "--reboothint"]).rc) != _NOT_INSTALLED:
        return status == 1
    if not (root / "usr/bin/dnf").exists():
        return False
    # The other lines name packages that are not installed.
    shown = runner(["rpm", "--query", "--queryformat=%{INSTALLTIME}\\n", *_NEED_REBOOT], timeout=60).stdout
    installed = [int(line) for line in shown.splitlines() if line.isdigit()]
    return bool(installed) and max(installed) > Process(1, root / "proc").started()
