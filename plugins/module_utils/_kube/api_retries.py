# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which failures of a request to the Kubernetes API are tried again, and for how long."""

from __future__ import annotations

import math
import re
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline

# In place of an HTTP status.
NO_ANSWER = 0
STARTUP = 90
# Each attempt takes processor time from an API server that is starting, so the pauses grow.
PAUSE, LONGEST_PAUSE = 0.3, 3.0

AWAY, BUSY, STARTING, ADMISSION = "away", "busy", "starting", "admission"
# For how long each cause is waited for, within the caller's deadline. What admission says is an answer, unless the caller gives it time.
SECONDS = {AWAY: math.inf, BUSY: math.inf, STARTING: STARTUP, ADMISSION: 0}

# A WRITE sets a state or has a precondition, so it is safe to repeat. JUDGED are dry runs and evictions, whose callers expect refusals.
# No row has CREATE: a second attempt could make a second object.
READ, WRITE, JUDGED, CREATE = "read", "write", "judged", "create"
_SAFE = (READ, WRITE, JUDGED)
_ERRORS = range(400, 600)
_NO_ROLE = r'User "[^"]*" cannot '

# The kinds of request, the statuses, a pattern of the message, and the cause. The first row that matches counts; an answer without a cause is final.
TABLE = (
    (_SAFE, (NO_ANSWER,), "", AWAY),
    ((READ,), (429, 500), "conversion webhook", STARTING),
    (_SAFE, (429, 500, 502, 503, 504), "(calling|admission|conversion) webhook|denied (the )?request", ADMISSION),
    (_SAFE, _ERRORS, "denied (the )?request", None),
    (_SAFE, _ERRORS, r"Too many requests, please|etcdserver: |not yet ready to handle|storage is \(re\)initializing|apiserver is shutting down", AWAY),
    # A disruption budget, or a webhook that fails or is late; a user whom a dry run impersonates.
    ((JUDGED,), (429, 500, 504), "", ADMISSION),
    ((JUDGED,), (403,), _NO_ROLE, ADMISSION),
    # An API extension, which may be broken for good.
    (_SAFE, (503,), "^service unavailable|error trying to reach service", STARTING),
    ((READ, WRITE), (429, 503, 504), "", BUSY),
    (_SAFE, (401, 500, 502, 503), "", STARTING),
    # Until it has read the roles, a server even forbids the administrator. Admission forbids only writes, and in other words.
    ((READ,), (403,), "", STARTING),
    ((WRITE,), (403,), _NO_ROLE, STARTING),
)

# kubectl and kubeadm print no status. These are their words for the same causes.
# The API server is restarting, the address is moving, or etcd elects a leader: the same request succeeds a moment later.
PASSING = re.compile(
    r"connection refused|was refused|connection reset|connection lost|i/o timeout|TLS handshake timeout|no route to host"
    r"|network is unreachable|unexpected EOF|: EOF\b|context deadline exceeded|Client\.Timeout exceeded"
    r"|currently unable to handle the request|etcdserver: (?:request timed out|leader changed|no leader)|apiserver not ready"
    r"|Too ?Many ?Requests|unable to load root certificates: empty|broken pipe|use of closed network connection|GOAWAY|stream error: stream ID"
    r"|server closed idle connection|client connection force closed|apiserver is shutting down|unable to return a response in the time allotted"
    r"|from server \((?:ServiceUnavailable|Timeout|ServerTimeout)\)|rpc error: code = Unavailable|storage is \(re\)initializing",
    re.IGNORECASE,
)
# An API server answers before it has read the roles, its authenticators' keys and what admission needs. The same words may also be its last ones.
_STARTING = re.compile(
    r'User "[^"]*" cannot |\(Forbidden\): unknown|(?:API group list|download openapi): unknown|not yet ready to handle request'
    r"|\(Unauthorized\)|You must be logged in|asked for the client to provide credentials|\(InternalError\)|an error on the server"
    r"""|doesn't have a resource type|no matches for kind "\w+" in version "(?:apps/)?v1\""""
)


def cause_of(method: str, path: str, answer: Answer) -> str | None:
    """Return why the same request may get another answer later."""
    kind = JUDGED if re.search(r"[?&]dryRun=|/pods/[^/]+/eviction$", path) else {"GET": READ, "POST": CREATE}.get(method, WRITE)
    return next((cause for kinds, statuses, words, cause in TABLE if kind in kinds and answer.status in statuses and re.search(words, answer.message)), None)


def cause_in(words: str, passing: re.Pattern[str] = PASSING) -> str | None:
    """Return the same for an error of kubectl or kubeadm."""
    return AWAY if passing.search(words) else STARTING if _STARTING.search(words) else None


class Retries:
    """The pauses between the attempts of one request."""

    def __init__(self, deadline: Deadline, sleep: Callable[[float], None], admission: float = SECONDS[ADMISSION]) -> None:
        self._deadline, self._sleep, self._seconds = deadline, sleep, {**SECONDS, ADMISSION: admission}
        self._began, self._limit = deadline.left, deadline.anew(0)
        # Seconds before the latest attempt.
        self.waited = 0.0

    def again(self, cause: str | None) -> bool:
        """Tell whether there is another attempt, and wait for it. The time for a cause begins when it follows another."""
        seconds = self._seconds[cause] if cause else 0
        if seconds != self._limit.seconds:
            self._limit = self._deadline.anew(seconds)
        pause = min(max(PAUSE, self.waited / 10), LONGEST_PAUSE, self._limit.left)
        if not 0 < pause < self._deadline.left:
            return False
        self._sleep(pause)
        self.waited = self._began - self._deadline.left
        return True
