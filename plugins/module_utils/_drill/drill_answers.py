# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How drill_client reads an HTTP answer, and words a failure."""

from __future__ import annotations

import asyncio
import re
from typing import NamedTuple, Optional


class Refused(Exception):
    """An answer that is none: the status, and the beginning of what it says."""


FAILURES = (OSError, EOFError, ValueError, IndexError, Refused, asyncio.TimeoutError, asyncio.LimitOverrunError)


class Answer(NamedTuple):
    """An HTTP answer; the body of one that streams is read by others."""

    status: int
    length: Optional[int]
    """None: in chunks."""


def read_head(head: bytes) -> Answer:
    """Read status and length from the head of an HTTP/1.1 answer."""
    lines = head.decode("latin-1").split("\r\n")
    headers = {name.strip().lower(): value.strip() for name, _colon, value in (line.partition(":") for line in lines[1:])}
    chunked = headers.get("transfer-encoding", "").lower() == "chunked"
    return Answer(int(lines[0].split(" ")[1]), None if chunked else int(headers.get("content-length", "0")))


def why(error: BaseException, doing: str, timeout: float) -> str:
    """A failure in few words."""
    if isinstance(error, (asyncio.TimeoutError, TimeoutError)):
        return f"{doing}: no answer within {timeout:g} s"
    if isinstance(error, (asyncio.IncompleteReadError, EOFError)):
        return f"{doing}: closed"
    if isinstance(error, ConnectionResetError):
        return f"{doing}: reset"
    return f"{doing}: {str(error) or type(error).__name__}"[:200]


def refusal(status: int, content: bytes) -> Refused:
    """An error in few words. /readyz lists all its checks, and those that failed may be the last."""
    text = content.decode("utf-8", "replace").strip()
    failed = re.findall(r"^\[-\](\S+) failed", text, re.MULTILINE)
    message = re.match(r'\{"kind":"Status".*?"message":"((?:[^"\\]|\\.)*)"', text)
    return Refused(f"{status} failed checks: {', '.join(failed)}" if failed else f"{status} {(message[1] if message else text)[:120]}")
