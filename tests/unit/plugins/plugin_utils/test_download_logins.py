# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each download sends the login of its URL to that server alone, and no error shows it."""

from __future__ import annotations

import http.server
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest
from ansible.module_utils.urls import open_url

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import basic
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import repository_keys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import Downloads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository

from builders.cluster_plan import request

RIGHT = f"Basic {basic({'username': 'ci', 'password': 'zq/@#'})}"
DOWNLOADS: dict[str, Callable[[str], object]] = {
    "key": lambda url: repository_keys.download_key(open_url, url, "DIRECT"),
    "Helm": lambda url: program.download(program.Source(url=url), {}),
    "manifest": manifest_source.documents,
    "index": lambda url: package_repository.versions(url, "deb", "kubeadm"),
    "bundle": lambda url: Downloads(ClusterInputs(), Jobs(print)).read(url),
}


@contextmanager
def serving(location: Callable[[str], str]) -> Iterator[tuple[str, list[str]]]:
    """A server that asks for the login, and then redirects or has nothing. Yields its address, and the paths that were asked with the login."""
    paths: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            is_known = self.headers["Authorization"] == RIGHT
            paths.extend([self.path] * is_known)
            self.send_response(401 if not is_known else 302 if location(self.path) else 404)
            self.send_header(*(("Location", location(self.path)) if is_known else ("WWW-Authenticate", 'Basic realm="test"')))
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"127.0.0.1:{server.server_port}", paths
        server.shutdown()


@pytest.fixture(autouse=True)
def no_proxy(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("no_proxy", "NO_PROXY"):
        monkeypatch.setenv(name, "127.0.0.1")


@pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore::pytest.PytestUnraisableExceptionWarning")
@pytest.mark.parametrize("download", DOWNLOADS)
def test_a_login_follows_a_redirect_only_on_its_own_server(download: str) -> None:
    with serving(lambda _path: "") as (other, stolen), serving(lambda path: f"http://{other}/c" if path == "/b" else "/b") as (own, paths):
        try:
            said: Any = DOWNLOADS[download](f"http://ci:zq%2F%40%23@{own}/a")
        except (ExpectedError, ManifestError) as error:
            said = error
    assert "/b" in paths and not stolen and "zq" not in str(said)


@pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore::pytest.PytestUnraisableExceptionWarning")
@pytest.mark.parametrize("name", ["cluster_repository_url", "cluster_containerd_repository_url", "cluster_calico_manifest", "cluster_pod_network_manifests"])
def test_the_plan_asks_with_the_login_and_refuses_without_it(name: str) -> None:
    with serving(lambda _path: "") as (own, paths):
        inputs = {f"cluster_{one}": f"http://{own}/none" for one in ("repository_url", "containerd_repository_url")}
        inputs |= {name: f"http://ci:zq%2F%40%23@{own}/a"} | ({} if "calico" in name else {"cluster_pod_network": "manifests" if "pod" in name else "none"})
        with pytest.raises(RefusedPlan, match=f"{name}: .*http://{own}/a") as refusal:
            make_plan(replace(request(inputs=inputs), online=True))
    assert paths and "zq" not in str(refusal.value)
