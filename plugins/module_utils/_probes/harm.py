# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the records of a procedure's client show harm that its visits do not explain. Lateness is never harm."""

from __future__ import annotations

import re
import shlex
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

Record = Sequence[Any]
"""As drill_client writes it."""

LOST_WRITE = "an acknowledged write is missing"
# The client's or the server's timeout, a busy server, an election or a restart of etcd, and a webhook whose pod is drained.
_LATE = re.compile(
    r"no answer within|^\w+: (429|504) |etcdserver: |failed checks: etcd|[Tt]ime(d )?out|deadline exceeded|code = Unavailable|failed calling webhook"
)
# A server that says that it is not ready is like one that does not answer.
_WRONG = re.compile(r"\w+: (401|403|404|5\d\d) (?!failed checks)")
# No restart explains these.
_CERTAIN = re.compile(f"CERTIFICATE_VERIFY_FAILED|{LOST_WRITE}")
# Requests in flight are reset when the VIP moves, and succeed when they are repeated. So many may still fail twice during a visit.
FAILED_TWICE = 5
# What fails within so many seconds of the client's start has failed before the run.
AT_START = 2.0
# So many reads in a row show that the endpoint serves again, behind a balancer that sends them to each server in turn.
IN_A_ROW = 10
QUICK = 0.5


def no_failure_command(records: Path, checked: Path) -> str:
    """Return a shell command that succeeds only if no read or write has failed after the number of records in the file `checked`."""
    program = 'BEGIN { getline first < ARGV[2]; ARGC = 2 } NR > first + 0 && /^."[rw]"/ && $4 !~ /^null/ { exit 1 }'
    return shlex.join(["awk", "-F,", program, str(records), str(checked)])


def _kind(error: str) -> str:
    """The step and the status, without what differs between requests."""
    return " ".join(error.split()[:2])


def _failures(records: Sequence[Record]) -> list[Record]:
    return [one for one in records if one[0] in ("r", "w") and one[3] is not None and not _LATE.search(one[3])]


def _from_before(records: Sequence[Record]) -> set[str]:
    began = next((one[1] for one in records if one[0] == "b"), 0.0)
    return {_kind(one[3]) for one in _failures(records) if one[1] < began + AT_START}


def _counted(failures: Sequence[Record], what: str) -> list[str]:
    common = Counter(" ".join(one[3].split()) for one in failures).most_common(1)
    return [f"{len(failures)} of its requests {what} ({error})" for error, _count in common]


def found(records: Sequence[Record], first: int, redundant: bool) -> list[str]:
    """Return the harm in the records from that index on. `redundant`: whether the endpoint has to serve throughout a visit."""
    before = _from_before(records)
    failures = [one for one in _failures(records[first:]) if _kind(one[3]) not in before]
    wrong = [one for one in failures if _CERTAIN.search(one[3]) or (redundant and _WRONG.match(one[3]))]
    # A write is not repeated, and one error of a server decides nothing.
    wrong = [] if len(wrong) == 1 and re.match(r"\w+: 5", wrong[0][3]) else wrong
    twice = [one for one in failures if redundant and one not in wrong and one[0] == "r" and one[4] is not None and not _LATE.search(one[4])]
    return _counted(wrong, "got a wrong answer") + _counted(twice if len(twice) > FAILED_TWICE else [], "failed twice")


def ongoing(records: Sequence[Record]) -> list[str]:
    """Return the failures among the last requests. A read's wrong answer counts even if it is older than the run, which would spread its cause."""
    before = _from_before(records)
    reads, writes, controls = ([one for one in records if one[0] == kind][-IN_A_ROW:] for kind in "rwd")
    # No answer at all is not lateness while the API servers themselves answer quickly.
    if all(one[3] for one in reads) and controls and all(one[3] is None and one[2] - one[1] < QUICK for one in controls):
        return _counted(reads, "in a row fail")
    # Nor are writes that have worked and are now refused at once, as by a webhook that cannot be called or a full etcd.
    if all(one[3] and one[2] - one[1] < QUICK for one in writes) and any(one[0] == "w" and one[3] is None for one in records):
        return _counted(writes, "in a row fail")
    failures = _failures([*reads, *writes[-2:]])
    return _counted([one for one in failures if (one[0] == "r" and _WRONG.match(one[3])) or _kind(one[3]) not in before], "still fail")
