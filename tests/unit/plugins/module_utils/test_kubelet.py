# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a node: restarted, and waited for."""

from __future__ import annotations

import http.server
import threading
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

CONFIGURATION = "var/lib/kubelet/config.yaml"


@pytest.fixture(name="healthz")
def kubelets_port() -> Iterator[int]:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:  # the name is http.server's
            self.send_response(200 if self.path == "/healthz" else 404)
            self.end_headers()

        def log_message(self, *_arguments: object) -> None:
            """Say nothing."""

    server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield server.server_port
    server.shutdown()
    server.server_close()


# As klog writes.
JOURNAL = """I1128 17:10:02.100000    5001 server.go:100] "Kubelet version" kubeletVersion="v1.37.2"
E1128 17:10:02.210000    5001 run.go:72] "command failed" err="failed to validate kubelet configuration, error: invalid configuration"
kubelet.service: Main process exited, code=exited, status=1/FAILURE
"""


def systemd(*states: tuple[int, int, float]):
    """Shows a process, the count of restarts and an age for each question; the last ones for good."""
    left = list(states)

    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        if argv[0] == "journalctl":
            return Result(0, JOURNAL, "")
        process, restarts, age = left.pop(0) if len(left) > 1 else left[0]
        return Result(0, f"MainPID={process}\nNRestarts={restarts}\nExecMainStartTimestampMonotonic={int((time.monotonic() - age) * 1e6)}\n", "")

    return runner


def test_a_kubelet_that_answers_and_then_exits_is_not_up(tmp_path: Path, healthz: int) -> None:
    (tmp_path / "var/lib/kubelet").mkdir(parents=True)
    (tmp_path / CONFIGURATION).write_text(f"healthzPort: {healthz}\n")
    crashes = [state for restarts in range(3) for state in ((70 + restarts, restarts, 0.5), (0, restarts, 1))]
    with pytest.raises(NotUp, match=r'^the kubelet keeps exiting\. Last log lines: E1128 .*"command failed"'):
        kubelet.wait_up(300, systemd(*crashes), tmp_path, sleep=lambda _seconds: None)
    pauses: list[float] = []
    kubelet.wait_up(300, systemd(*crashes[:3], (71, 1, 4), (71, 1, 5)), tmp_path, sleep=pauses.append)
    assert len(pauses) == 4


def test_waiting_for_the_kubelet(tmp_path: Path, healthz: int) -> None:
    (tmp_path / "var/lib/kubelet").mkdir(parents=True)
    (tmp_path / CONFIGURATION).write_text(f"healthzBindAddress: 127.0.0.1\nhealthzPort: {healthz}\n")
    runner = systemd((70, 0, 60))
    kubelet.wait_up(0, runner, tmp_path)
    (tmp_path / CONFIGURATION).write_text("healthzPort: 1\n")
    with pytest.raises(NotUp, match=r'the kubelet is not up after 0 seconds: its /healthz does not answer: .* Last log lines: E1128 .*"command failed"'):
        kubelet.wait_up(0, runner, tmp_path)
    (tmp_path / CONFIGURATION).write_text("healthzPort: 0\n")
    kubelet.wait_up(0, runner, tmp_path)


def test_a_kubelet_that_does_not_start_is_an_error_with_systemds_words() -> None:
    asked: list[Sequence[str]] = []

    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        asked.append(argv)
        return Result(len(asked) - 1, "", "Unit kubelet.service not found.\n")

    kubelet.restart(runner)
    with pytest.raises(NotUp, match=r"the kubelet cannot be restarted: Unit kubelet\.service not found\. \("):
        kubelet.restart(runner)
    assert asked == [["systemctl", "restart", "kubelet.service"]] * 2
