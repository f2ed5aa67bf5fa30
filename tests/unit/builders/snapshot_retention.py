# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of snapshot retention."""

from __future__ import annotations

import gzip
import os
from pathlib import Path

from builders.restored_node import FIXTURES

OF_A_CLUSTER = gzip.decompress((FIXTURES / "restore/encrypted.db.gz").read_bytes())


def taken(directory: Path, day: int, content: bytes = OF_A_CLUSTER) -> Path:
    path = directory / f"timer-202611{day:02}T000000Z.db"
    path.write_bytes(content)
    os.utime(path, (day, day))
    return path
