# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that Helm gets for pulling a chart."""

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import client
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import Wanted
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result

HUB = "https://index.docker.io/v1/"


@pytest.fixture
def pulled(monkeypatch, tmp_path):
    directory = tmp_path / "charts/shop/web"

    def run(*_arguments, **_options):
        (directory / "web.tgz").touch()
        return Result(0, "", "")

    def pull(registry, **more):
        client.Helm(tmp_path / "helm", tmp_path, {}, {}).fetch(Wanted("web", "shop", f"oci://{registry}/shop/web", "1.0.0", **more))
        return directory

    monkeypatch.setattr(client, "run", run)
    return pull


@pytest.mark.parametrize(("registry", "key"), [("docker.io", HUB), ("registry-1.docker.io", HUB), ("example.org:5000", "example.org:5000")])
def test_the_login_is_where_helm_looks_for_it(pulled, registry, key):
    assert json.loads((pulled(registry, username="a", password="b") / "config.json").read_text()) == {"auths": {key: {"auth": "YTpi"}}}


def test_a_ca_loses_its_byte_order_mark(pulled):
    assert (pulled("example.org", ca="\ufeff-----BEGIN CERTIFICATE-----") / "ca.crt").read_bytes() == b"-----BEGIN CERTIFICATE-----"
