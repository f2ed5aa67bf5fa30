# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How much memory a host has left, and a process uses."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable


def kibibytes(path: Path, name: str) -> int:
    """Return a line of /proc/meminfo, or of the status of a process."""
    found = re.search(rf"^{name}:\s+(\d+) kB", text_if_readable(path), re.MULTILINE)
    return int(found[1]) if found else 0
