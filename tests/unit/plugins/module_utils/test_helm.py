# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases as Helm 4.3.2 has stored them, and Helm's download from a local server with upstream's layout."""

import functools
import hashlib
import http.server
import os
import tarfile
import threading

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import ORIGIN, Wanted, decide, parse_revisions
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.machines import objects

WANTED = Wanted("registry", "samples", "oci://example.org/charts/sample", "v1.0.0")


@pytest.fixture
def there():
    return parse_revisions(objects("helm/secrets.json"))[0]


@pytest.mark.parametrize(
    ("described", "found", "expected"),
    [
        ({}, {}, ("none", "")),
        ({"version": "1.1.0", "step": 1}, {}, ("upgrade", "change version 1.0.0 to 1.1.0")),
        ({"values": {"a": {"b": 1, "c": None}}}, {"values": {"a": {"b": 1.0}, "byHand": 1}}, ("upgrade", "change a.c, byHand (removed)")),
        ({"values": {"a": [12345678901234567890]}}, {"values": {"a": [12345678901234567000]}}, ("none", "")),
        ({"digest": "other"}, {}, ("upgrade", "apply the changed files of the chart")),
        ({}, {"status": "failed"}, ("upgrade", "replace revision 1, which is failed")),
        ({"adopt": True}, {"labels": {}}, ("upgrade", "adopt it")),
        ({"state": "absent"}, {}, ("uninstall", "uninstall")),
    ],
)
def test_what_is_done_to_a_release(there, described, found, expected):
    assert decide(WANTED._replace(**described), there._replace(**found)) == expected


@pytest.mark.parametrize(
    ("described", "found", "words"),
    [
        ({}, {"labels": {}}, "write adopt: true"),
        ({"state": "absent", "adopt": True}, {"labels": {ORIGIN: "adopted"}}, "does not remove it"),
        ({"fixed": {"ipam.mode": "cluster-pool"}, "values": {"ipam": {"mode": "kubernetes"}}}, {}, "write cluster-pool for it"),
        ({"chart": "other"}, {}, "is a release of the chart sample"),
        ({"version": "1.2.0", "step": 1}, {}, "install the latest 1.1 first"),
    ],
)
def test_what_is_not_done_to_a_release(there, described, found, words):
    with pytest.raises(Refused, match=words):
        decide(WANTED._replace(**described), there._replace(**found))


def test_helm_is_downloaded_and_verified(tmp_path):
    platform = f"linux-{program.ARCHITECTURES[os.uname().machine]}"
    archive = tmp_path / f"helm-v{program.VERSION}-{platform}.tar.gz"
    (tmp_path / "helm").write_bytes(b"the program")
    with tarfile.open(archive, "w:gz") as files:
        files.add(tmp_path / "helm", f"{platform}/helm")
    (tmp_path / f"{archive.name}.sha256sum").write_text(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {archive.name}\n")
    with http.server.HTTPServer(("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(tmp_path))) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        source = program.Source(url=f"http://127.0.0.1:{server.server_port}/")
        try:
            assert program.download(source, {}) == b"the program"
            with pytest.raises(Refused, match="404.*correct cluster_helm_version"):
                program.download(source._replace(version="4.99.0"), {})
            archive.write_bytes(b"cut short")
            with pytest.raises(Refused, match="does not match its checksum"):
                program.download(source, {})
        finally:
            server.shutdown()
