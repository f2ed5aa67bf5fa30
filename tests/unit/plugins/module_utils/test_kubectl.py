# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kubectl is called with a bound, and called again only for what a restart of the API server causes."""

from __future__ import annotations

import json
from collections.abc import Sequence

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import STARTUP
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import ANSWER, Deadline, Kubectl, KubectlError, as_list, parse_objects

REFUSED = 'error validating data: Get "https://127.0.0.1:9/openapi/v2?timeout=32s": dial tcp 127.0.0.1:9: connect: connection refused'
NO_ROLES = 'Error from server (Forbidden): nodes "cp1" is forbidden: User "kubernetes-admin" cannot get resource "nodes" in API group "" at the cluster scope'
UNKNOWN_KIND = 'error: unable to recognize no matches for kind "Bar" in version "foo.example/v1"'
INVALID = 'error: error validating "STDIN": error validating data: ValidationError(Service.spec.ports): invalid type for io.k8s.api.core.v1.ServiceSpec.ports'


class Clock:
    """Time that passes when somebody sleeps."""

    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds


class Kube:
    """Answers one after the other, the last one again and again, and keeps what it was asked."""

    def __init__(self, *answers: Result, seconds: float = 10) -> None:
        self.answers = list(answers)
        self.asked: list[tuple[list[str], str | None, float]] = []
        self.clock = Clock()
        self.kubectl = Kubectl("/admin.conf", Deadline(seconds, self.clock), self.run, self.clock.sleep)

    def run(self, argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
        self.asked.append((list(argv), stdin, seconds))
        return self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]


def test_a_call_names_the_kubeconfig_and_passes_the_text() -> None:
    kube = Kube(Result(0, "done", ""))
    assert kube.kubectl("get", "nodes", stdin="text") == "done"
    assert kube.asked == [(["kubectl", "--kubeconfig", "/admin.conf", "get", "nodes"], "text", 10.0)]


def test_a_server_stands_before_what_is_asked() -> None:
    asked: list[Sequence[str]] = []

    def run(argv: Sequence[str], _stdin: str | None, _seconds: float) -> Result:
        asked.append(argv)
        return Result(0, "", "")

    Kubectl("/admin.conf", Deadline(1), run, server="https://192.0.2.11:6443").attempt("exec", "pod", "--", "command")
    assert asked == [["kubectl", "--kubeconfig", "/admin.conf", "--server=https://192.0.2.11:6443", "exec", "pod", "--", "command"]]


@pytest.mark.parametrize(
    "words",
    [
        REFUSED,
        "The connection to the server 198.18.64.10:16443 was refused - did you specify the right host or port?",
        "Unable to connect to the server: net/http: TLS handshake timeout",
        "Unable to connect to the server: EOF",
        "Error from server (Timeout): etcdserver: request timed out",
        "Error from server: etcdserver: leader changed",
        "Unable to connect to the server: dial tcp 198.18.64.10:16443: connect: no route to host",
        "error: the server is currently unable to handle the request",
        "Error from server (TooManyRequests): the server has received too many requests and has asked us to try again later",
        "Error from server (Timeout): the server was unable to return a response in the time allotted, but may still be processing the request",
        'Error from server (InternalError): an error on the server ("") has prevented the request from succeeding',
        "Unable to connect to the server: http2: server sent GOAWAY and closed the connection",
        NO_ROLES,
        "Error from server (Forbidden): unknown",
        "error: You must be logged in to the server (Unauthorized)",
        'Error from server (Forbidden): pods "p" is forbidden: not yet ready to handle request',
        'error: the server doesn\'t have a resource type "nodes"',
        'error: unable to recognize "STDIN": no matches for kind "DaemonSet" in version "apps/v1"',
    ],
)
def test_a_lost_connection_is_tried_again(words: str) -> None:
    kube = Kube(Result(1, "", words), Result(1, "", words), Result(0, "done", ""))
    assert kube.kubectl("get", "nodes") == "done"
    assert len(kube.asked) == 3


def test_trying_again_ends_at_the_deadline() -> None:
    kube = Kube(Result(1, "", REFUSED), seconds=2)
    with pytest.raises(KubectlError, match="connection refused"):
        kube.kubectl("get", "nodes")
    assert kube.clock.now <= 2
    assert all(seconds <= 2 for _argv, _stdin, seconds in kube.asked)


@pytest.mark.parametrize("words", [UNKNOWN_KIND, INVALID, 'Error from server (Forbidden): pods "p" is forbidden: violates PodSecurity "restricted"'])
def test_any_other_failure_is_told_at_once(words: str) -> None:
    kube = Kube(Result(1, "", words))
    with pytest.raises(KubectlError) as error:
        kube.kubectl("apply", "-f", "-", "--output=json")
    assert str(error.value) == f"`kubectl apply -f -` failed: {words}"
    assert len(kube.asked) == 1


def test_objects_are_asked_for_with_a_bound_of_their_own() -> None:
    kube = Kube(Result(0, '{"kind": "List", "items": [{"kind": "Node"}]}', ""))
    assert kube.kubectl.objects("get", "nodes") == [{"kind": "Node"}]
    assert kube.asked[0][0][-2:] == ["--output=json", f"--request-timeout={ANSWER}s"]


def test_a_last_question_may_come_late() -> None:
    kube = Kube(Result(0, "", ""), seconds=3)
    kube.clock.now = 100
    kube.kubectl.attempt("get", "pods", seconds=6)
    kube.kubectl.attempt("get", "pods", seconds=6, late=True)
    assert [seconds for _argv, _stdin, seconds in kube.asked] == [1.0, 6.0]


@pytest.mark.parametrize(
    ("text", "objects"),
    [
        ("", []),
        ("\n", []),
        ('{"kind": "Node"}', [{"kind": "Node"}]),
        ('{"kind": "List", "items": []}', []),
        ('{"kind": "NodeList", "items": [{"kind": "Node"}]}', [{"kind": "Node"}]),
        # An object whose kind ends in List and yet is none.
        ('{"kind": "AllowList", "spec": {}}', [{"kind": "AllowList", "spec": {}}]),
    ],
)
def test_parse_objects(text: str, objects: list[dict[str, str]]) -> None:
    assert parse_objects(text) == objects


def test_as_list() -> None:
    assert json.loads(as_list([{"kind": "Node"}])) == {"apiVersion": "v1", "kind": "List", "items": [{"kind": "Node"}]}


def test_a_deadline_is_told_whole() -> None:
    """And not what was left of it for the last call."""
    kube = Kube(Result(1, "", REFUSED), Result(124, "", "kubectl did not end within 9.7 seconds"))
    with pytest.raises(KubectlError) as error:
        kube.kubectl("apply", "-f", "-")
    assert str(error.value) == "`kubectl apply -f -` did not finish within the task's timeout of 10 seconds. Before that: " + REFUSED


def test_a_refusal_that_lasts_is_reported_long_before_the_deadline() -> None:
    kube = Kube(Result(1, "", NO_ROLES), seconds=600)
    with pytest.raises(KubectlError, match="kubernetes-admin. cannot get"):
        kube.kubectl("get", "nodes")
    assert STARTUP <= kube.clock.now < STARTUP + 5


def test_a_long_restart_is_survived_with_few_calls_and_costs_no_time() -> None:
    kube = Kube(*[Result(1, "", REFUSED)] * 70, *[Result(1, "", NO_ROLES)] * 10, Result(0, "done", ""), seconds=240)
    assert kube.kubectl("get", "nodes") == "done"
    assert kube.clock.now > 150
    assert kube.kubectl.deadline.left == pytest.approx(240)


def test_outages_at_most_double_a_deadline() -> None:
    kube = Kube(*[Result(1, "", REFUSED), Result(0, "", "")] * 1000, seconds=10)
    with pytest.raises(KubectlError, match="connection refused"):
        for _call in range(1000):
            kube.kubectl("get", "nodes")
    assert 19 < kube.clock.now <= 20
