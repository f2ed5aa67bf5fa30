# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes of VRRP and of package repositories, against peers and servers on the loopback interface."""

from __future__ import annotations

import os
import socket
import threading
import time
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import vrrp, vrrp_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import repository_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import DIRECT, Proxies
from ansible_collections.quorum.kubeadm.plugins.modules import _repository_probe as module

RunModule = Callable[..., dict[str, Any]]
# What `apt-get install --print-uris keepalived` ends with on Debian 12.
URIS = (
    "'http://deb.debian.org/debian/pool/main/k/keepalived/keepalived_2.2.7-1%2bb2_amd64.deb' keepalived_1%3a2.2.7-1+b2_amd64.deb 569660 "
    "MD5Sum:e548530ceb4d79b47afe8ba72bcb1f7f\n"
)


@pytest.mark.needs("root", "linux")
def test_vrrp_to_a_peer_that_answers_and_to_one_that_does_not(run_module: RunModule, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(vrrp_probe, "LINGER", 0.1)
    # The probe's time begins with the first answer, for which a busy machine has two minutes.
    begins = [time.monotonic() + 120]

    def sender(raw, packet, until, real=vrrp_probe._sender):
        found = real(raw, packet, until)
        if found and packet == vrrp_probe.REPLY:
            begins.append(time.monotonic())
        return found

    monkeypatch.setattr(vrrp_probe, "_sender", sender)
    monkeypatch.setattr(vrrp_probe, "Deadline", lambda seconds: Deadline(seconds, lambda: max(0, time.monotonic() - min(begins))))
    with vrrp_probe.open_socket("127.0.0.2") as raw:
        peer = threading.Thread(target=vrrp_probe.echo, args=(raw, ["127.0.0.1"], 600))
        peer.start()
        told = run_module("_network_probe.vrrp_probe", state="probe", address="127.0.0.1", peers={"cp2": "127.0.0.2", "cp3": "127.0.0.3"}, timeout=1)
        peer.join(120)
    assert [(one["host"], one["reason"]) for one in told["blocked"]] == [("cp3", "no answer")] and not peer.is_alive()


def test_a_probe_is_no_advertisement_of_any_router() -> None:
    assert {vrrp.priority(packet, router_id) for packet in (vrrp_probe.REQUEST, vrrp_probe.REPLY) for router_id in range(1, 256)} == {None}


class Handler(BaseHTTPRequestHandler):
    """A server, and a proxy, that answers with the status at the end of the path."""

    def do_GET(self) -> None:
        _before, moved, target = self.path.partition("/to/")
        self.send_response(302 if moved else int(self.path.rstrip("/").rpartition("/")[2]))
        if moved:
            self.send_header("Location", f"http://{target.replace('/portal/200/', '/login')}")
        self.end_headers()

    def log_message(self, *_arguments: Any) -> None:
        """Print nothing into the module's output."""


@pytest.fixture(name="server")
def http_server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    monkeypatch.setattr(module, "ROOT", tmp_path)
    monkeypatch.setattr(os, "environ", {name: value for name, value in os.environ.items() if "proxy" not in name.lower()})
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def blocked(run_module: RunModule, url: str, **options: Any) -> list[tuple[str, str]]:
    told = run_module("_repository_probe", repositories=[{"url": url, "package": "kubeadm", "version": "1.37.2", "input": "cluster_repository_url"}], **options)
    return [(one["host"], one["reason"]) for one in told["blocked"]]


@pytest.mark.parametrize("status", [200, 302, 401, 403, 404])
def test_any_answer_of_a_repository_counts(run_module: RunModule, server: str, status: int) -> None:
    assert blocked(run_module, f"{server}/{status}") == []


def test_a_redirect_is_followed_by_its_own_route(run_module: RunModule, server: str) -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        closed = f"127.0.0.1:{unused.getsockname()[1]}"
        url = f"{server}/to/{server.removeprefix('http://')}/to/{closed}/200"
        assert blocked(run_module, url) == [(url, f"it redirects to {closed}: Connection refused")]
        assert blocked(run_module, f"{server}/to/{closed}/portal/200") == []
        url = f"http://packages.invalid/to/{closed}/200"
        # Loopback is never asked through the proxy.
        assert blocked(run_module, url, http=server) == [(url, f"it redirects to {closed}: Connection refused")]
    url = "http://packages.invalid/to/cdn.invalid/503"
    assert blocked(run_module, url, http=server) == [(url, "it redirects to cdn.invalid: HTTP status 503, through the HTTP proxy")]


def test_a_repository_behind_the_proxy(run_module: RunModule, server: str) -> None:
    assert blocked(run_module, "http://packages.invalid/200", http=server) == []
    assert blocked(run_module, "http://lab:secret@packages.invalid/503", http=server) == [
        ("http://packages.invalid/503", "HTTP status 503, through the HTTP proxy")
    ]


@pytest.mark.usefixtures("server")
def test_a_repository_that_refuses_or_never_answers(run_module: RunModule, tmp_path: Path) -> None:
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/deb"
        assert blocked(run_module, url) == [(url, "Connection refused")]
        silent.listen()
        with mock.patch.object(repository_probe, "Deadline", wraps=Deadline) as deadline:
            assert len(blocked(run_module, url, timeout=0.4)) == 1
        deadline.assert_called_once_with(0.4)
        (tmp_path / repository_probe.APT_CACHE).mkdir(parents=True)
        (tmp_path / repository_probe.APT_CACHE / "kubeadm_1.37.2-1.1_amd64.deb").touch()
        assert blocked(run_module, url, timeout=0.4) == []


@pytest.mark.parametrize(
    ("given", "dumped", "routes"),
    [
        ("http://ours:3128", "", ["http://ours:3128"]),
        ("", "", [DIRECT]),
        ("", "Acquire::http::Proxy http://theirs:3142\n", ["http://theirs:3142"]),
        ("", "Acquire::http::Proxy socks5h://theirs:1080\n", []),
        ("", "Acquire::http::Proxy-Auto-Detect /usr/bin/detect\n", []),
    ],
)
@pytest.mark.usefixtures("server")
def test_the_route_is_that_of_apt(tmp_path: Path, given: str, dumped: str, routes: list[str]) -> None:
    (tmp_path / "usr/bin").mkdir(parents=True)
    (tmp_path / repository_probe.APT_GET).touch()

    def apt(argv: Any, *_more: Any, **_named: Any) -> Result:
        return Result(0, URIS if argv[0] == "apt-get" else dumped, "")

    (url,) = repository_probe.distribution_urls(["keepalived"], apt, tmp_path)
    assert url == "http://deb.debian.org/debian" and repository_probe.routes(url, Proxies(given, given), [], apt, tmp_path) == routes
    assert repository_probe.routes(url, Proxies("http://ours:3128", ""), [".debian.org"], apt, tmp_path) == [DIRECT]
