# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a file is the machine's own. To delete one on shared storage would take it from the hosts that stay."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of

LOCAL = {"bcachefs", "btrfs", "ext2", "ext3", "ext4", "f2fs", "jfs", "overlay", "ramfs", "tmpfs", "xfs", "zfs"}
# What a container or an image-based system binds to its own disk.
SYSTEM = ("", "etc", "home", "root", "var", "var/home", "var/roothome", "var/lib", "var/log", "var/lib/containerd")


class Storage:
    """The mounts of a host."""

    def __init__(self, root: Path) -> None:
        self._root = root.resolve()
        self._is_own = {}
        for line in text_of(root / "proc/self/mountinfo").splitlines():
            source, point = (re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), field) for field in line.split()[3:5])
            kind, place = line.partition(" - ")[2].split()[0], point.lstrip("/")
            # A bind mount may lead anywhere, such as to a directory that all guests of a hypervisor have.
            is_bound = source != "/" and kind != "btrfs" and place not in SYSTEM
            self._is_own[self._root / place] = not place or (kind in LOCAL and not is_bound)

    def is_own(self, path: Path) -> bool:
        """Tell whether a directory entry is on a local file system."""
        real = path.parent.resolve() / path.name
        return next((self._is_own[point] for point in (real, *real.parents) if point in self._is_own), True)
