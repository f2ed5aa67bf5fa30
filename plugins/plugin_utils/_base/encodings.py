# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The encoding of users' text files."""

from __future__ import annotations

import io

SAVE_AS_UTF8 = "save it as UTF-8 without a byte-order mark (BOM)"


def decoded(data: bytes, errors: str = "strict") -> str:
    """UTF-8 as text without a byte-order mark and with Unix line ends. Raises UnicodeDecodeError."""
    return io.TextIOWrapper(io.BytesIO(data), "utf-8-sig", errors).read()
