# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text files as Notepad and PowerShell save them."""

from __future__ import annotations

import codecs
import io

UTF16_MARKS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
SAVE_AS_UTF8 = "save it as UTF-8 without a byte-order mark (BOM)"


def decoded(data: bytes, errors: str = "strict") -> str:
    """UTF-8, or UTF-16 with its byte-order mark, as text without the mark and with Unix line ends. Raises UnicodeDecodeError."""
    return io.TextIOWrapper(io.BytesIO(data), "utf-16" if data.startswith(UTF16_MARKS) else "utf-8-sig", errors).read()


def from_utf16(text: str) -> str:
    """What Ansible has read of a file as UTF-8, decoded again if it was UTF-16."""
    data = text.encode(errors="surrogateescape")
    return decoded(data, "replace") if data.startswith(UTF16_MARKS) else text


def why_not_utf8(data: bytes) -> str:
    """Empty for UTF-8. It shows nothing of the content, which may be secret."""
    if data.startswith(UTF16_MARKS):
        return "is saved as UTF-16"
    try:
        data.decode()
    except UnicodeDecodeError as error:
        return f"has a character in line {len(data[: error.start + 1].splitlines())} that is not UTF-8"
    return ""
