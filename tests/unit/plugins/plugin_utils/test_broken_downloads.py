# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each user of Ansible's open_url takes an answer that is cut off or damaged as a failed download."""

from __future__ import annotations

import gzip
from http.server import BaseHTTPRequestHandler

import pytest
from ansible.module_utils.urls import open_url
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import DIRECT
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import download_key
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.prometheus import Prometheus
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository

from builders.broken_downloads import serving

PACKED = gzip.compress(b"Package: kubeadm\n" * 100)
ANSWERS = {
    "cut": b"Content-Length: 100\r\n\r\nPackage",
    "cut_gzip": b"Content-Encoding: gzip\r\n\r\n" + PACKED[:20],
    "damaged_gzip": b"Content-Encoding: gzip\r\n\r\n" + PACKED[:10] + b"\xff" * 20,
}


@pytest.fixture(name="url", params=ANSWERS)
def a_server(request, monkeypatch):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(b"HTTP/1.0 200 OK\r\n" + ANSWERS[request.param])

    with serving(Handler, monkeypatch) as url:
        yield url


def test_a_key_is_refused(url):
    with pytest.raises(Refused, match="leads to no key"):
        download_key(open_url, url, DIRECT)


def test_a_manifest_is_unreadable(url):
    with pytest.raises(manifest_source.Unreadable, match="cannot be read from the controller"):
        manifest_source.download(url, 5)


def test_the_versions_of_a_repository_are_unknown(url):
    assert package_repository.versions(url, "deb", "kubeadm") is None


@pytest.mark.parametrize("wrong", ["http://[::1/deb", "http://127.0.0.1:1/übersicht"])
def test_a_url_that_cannot_be_asked_is_a_failed_download_too(wrong, monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    assert package_repository.versions(wrong, "deb", "kubeadm") is None
    with pytest.raises(manifest_source.Unreadable, match="cannot be read from the controller"):
        manifest_source.download(wrong, 5)


def test_a_manifests_url_is_taken_as_a_browser_shows_it(monkeypatch):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + self.path.encode())

    with serving(Handler, monkeypatch) as url:
        assert manifest_source.download(f"{url}/ü b%20.yaml?ref=a&b", 5) == "/%C3%BC%20b%20.yaml?ref=a&b"


def test_prometheus_cannot_be_queried(url):
    with pytest.raises(RefusedValue, match="cannot query"):
        Prometheus(url, "lab", patience=0).targets()
