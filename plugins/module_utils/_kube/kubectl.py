# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""kubectl with a deadline: what it says is kept, and what a restart of the API server causes is tried again."""

from __future__ import annotations

import calendar
import copy
import json
import re
import time
from typing import Any, Callable, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence
from urllib.parse import urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import TOO_SLOW, Result, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_retries
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import PASSING, Retries, cause_in

KubernetesObject = Dict[str, Any]


BoundedRunner = Callable[[Sequence[str], Optional[str], float], Result]

# Seconds that an API server may take to come back: as long as kubeadm waits for one (controlPlaneComponentHealthCheck).
RESTART = 240
PAUSE = api_retries.PAUSE
# A request to an address that has just moved away is better asked again than waited for.
ANSWER = 15
# Objects in one answer, as kubectl asks for them.
PAGE = 500
# Seconds for such an answer: the API server's own limit for a request.
PAGE_ANSWER = 60


class Reference(NamedTuple):
    """What names an object, whatever version of its API it is written in."""

    kind: str
    namespace: str
    name: str
    group: str = ""
    """Left empty where the kind alone tells it."""

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace + '/' if self.namespace else ''}{self.name}"

    @property
    def arguments(self) -> List[str]:
        """How kubectl is told of it."""
        return [f"{self.kind.lower()}/{self.name}", *([f"--namespace={self.namespace}"] if self.namespace else [])]


class KubectlError(ExpectedError):
    """kubectl did not do what it was asked; the text is for the operator."""


def may_pass(words: str) -> bool:
    """Whether a client of the API server, kubectl or kubeadm, says what a restart of that server causes."""
    return cause_in(words) is not None


def bounded(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
    """Run a command to its end or for that many seconds."""
    return run(argv, stdin, timeout=seconds)


class Kubectl:
    """Calls of one kubectl with one kubeconfig before one deadline."""

    def __init__(
        self, kubeconfig: str, deadline: Deadline, runner: BoundedRunner = bounded, sleep: Callable[[float], None] = time.sleep, server: str = ""
    ) -> None:
        """A server is asked in place of the kubeconfig's."""
        self.deadline = deadline
        self._base = ["kubectl", "--kubeconfig", kubeconfig, *([f"--server={server}"] if server else [])]
        self._runner = runner
        self._sleep = sleep
        # Seconds that were given back for outages of the API server.
        self.outage = 0.0

    def within(self, seconds: float | None = None) -> Kubectl:
        """The same kubectl with a deadline of its own that begins now, by default of the same length."""
        other = copy.copy(self)
        other.deadline, other.outage = self.deadline.anew(seconds), 0.0
        return other

    def at_least(self, seconds: float) -> Kubectl:
        """Itself, or near the deadline one with that many seconds: a wait ends with what is missing, and not with a kubectl that was cut short."""
        return self if self.deadline.left > seconds else self.within(seconds)

    def attempt(self, *arguments: str, stdin: str | None = None, seconds: float | None = None, late: bool = False) -> Result:
        """One call, whatever comes of it, for at most the seconds given; past the deadline only when `late`, for a last question."""
        left = self.deadline.left
        bound = left if seconds is None else seconds if late else min(seconds, left)
        return self._runner([*self._base, *arguments], stdin, max(bound, 1.0))

    def __call__(self, *arguments: str, stdin: str | None = None, passing: re.Pattern[str] = PASSING) -> str:
        """What kubectl prints. A failure is tried again as api_retries says, so a repeated `create` may find its own object.

        The time for which the API server was away is given back, up to the deadline's length in all: nothing that is waited for could happen meanwhile.
        """
        shown = " ".join(argument for argument in arguments if not argument.startswith(("--output", "--request-timeout")))
        retries, said = Retries(self.deadline, self._sleep), ""
        while True:
            result = self.attempt(*arguments, stdin=stdin)
            if result.rc == 0:
                self._give_back(retries.waited)
                return result.stdout
            if result.rc == TOO_SLOW:
                before = f". Before that: {said}" if said else ""
                raise KubectlError(f"`kubectl {shown}` did not finish within the task's timeout of {self.deadline.seconds:g} seconds{before}")
            said = "\n".join(dict.fromkeys((result.stderr or result.stdout).strip().splitlines()))
            if not retries.again(cause_in(result.stderr, passing)):
                raise KubectlError(f"`kubectl {shown}` failed: {said}")

    def _give_back(self, seconds: float) -> None:
        given = max(0.0, min(seconds, self.deadline.seconds - self.outage))
        self.outage += given
        self.deadline.extend(given)

    def objects(self, *arguments: str, stdin: str | None = None, passing: re.Pattern[str] = PASSING) -> list[KubernetesObject]:
        """The objects kubectl prints, one or many or none."""
        return parse_objects(self(*arguments, "--output=json", f"--request-timeout={ANSWER}s", stdin=stdin, passing=passing))

    def pages(self, path: str, field_selector: str = "", size: int = PAGE) -> Iterator[KubernetesObject]:
        """The objects of a collection of any size. Each page has the whole length of the deadline, and only one is in memory."""
        query = {"limit": str(size), **({"fieldSelector": field_selector} if field_selector else {})}
        while True:
            # The API server is local or near, so compression would only cost time.
            page = json.loads(self.within()("get", "--raw", f"{path}?{urlencode(query)}", f"--request-timeout={PAGE_ANSWER}s", "--disable-compression"))
            # A list of a built-in kind says once what all its items are.
            yield from ({"kind": page["kind"][: -len("List")], **item} for item in page["items"] or [])
            query["continue"] = page.get("metadata", {}).get("continue") or ""
            if not query["continue"]:
                return


def parse_objects(text: str) -> List[KubernetesObject]:
    """The objects in kubectl's JSON: a list, a single one, or nothing at all."""
    if not text.strip():
        return []
    document: KubernetesObject = json.loads(text)
    if document.get("kind", "").endswith("List") and "items" in document:
        items: List[KubernetesObject] = document["items"]
        return items
    return [document]


def condition(document: Mapping[str, Any], kind: str) -> Dict[str, str]:
    """The condition of that type in an object's status, empty if it has none."""
    return next((entry for entry in document.get("status", {}).get("conditions", []) if entry["type"] == kind), {})


def epoch_seconds(timestamp: str) -> int:
    """A timestamp of the API, in seconds since the epoch."""
    return calendar.timegm(time.strptime(timestamp, "%Y-%m-%dT%H:%M:%SZ"))


def as_list(objects: Sequence[KubernetesObject]) -> str:
    """The text kubectl reads from standard input."""
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": list(objects)})
