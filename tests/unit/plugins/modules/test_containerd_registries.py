# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where containerd is told to pull images from."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import DIRECTORY, described
from ansible_collections.quorum.kubeadm.plugins.modules import containerd_registries

from builders.modules import RunModule

CA = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----"
KEY = "-----BEGIN EC PRIVATE KEY-----\nnot-for-print\n-----END EC PRIVATE KEY-----"
PRIVATE: dict[str, Any] = {
    "registry": "registry.k8s.io",
    "server": "https://registry.k8s.io",
    "endpoints": [
        {"url": "https://registry.example.org/v2/k8s", "override_path": True, "ca": CA, "username": "ops", "password": "not:for-print"},
        {"url": "https://192.0.2.7:5000", "client_certificate": f"{CA}\n{KEY}\n"},
    ],
}
LOGIN = base64.b64encode(b"ops:not:for-print").decode()


def parsed(text: str) -> Any:
    """TOML as containerd reads it; Python 3.9 has no parser for it, and skips what asks for one."""
    return pytest.importorskip("tomllib").loads(text)


@pytest.fixture(autouse=True)
def a_host(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, everything_is_roots: None) -> None:
    monkeypatch.setattr(containerd_registries, "ROOT", tmp_path)


def test_endpoints_with_certificates_and_a_login(run_module: RunModule, tmp_path: Path) -> None:
    assert run_module("containerd_registries", check_mode=True, registries=[PRIVATE])["changed"] and not list(tmp_path.iterdir())
    done = run_module("containerd_registries", registries=[PRIVATE])
    directory = tmp_path / DIRECTORY.lstrip("/") / "registry.k8s.io"
    assert parsed((directory / "hosts.toml").read_text()) == {
        "server": "https://registry.k8s.io",
        "host": {
            "https://registry.example.org/v2/k8s": {
                "capabilities": ["pull", "resolve"],
                "override_path": True,
                "ca": "ca-1.pem",
                "header": {"Authorization": f"Basic {LOGIN}"},
            },
            "https://192.0.2.7:5000": {"capabilities": ["pull", "resolve"], "client": "client-2.pem"},
        },
    }
    assert {path.name: path.stat().st_mode & 0o777 for path in directory.iterdir()} == {"hosts.toml": 0o600, "ca-1.pem": 0o600, "client-2.pem": 0o600}
    assert (directory / "client-2.pem").read_text() == f"{CA}\n{KEY}\n"
    shown = json.dumps(done)
    assert "not-for-print" not in shown and "not:for-print" not in shown and LOGIN not in shown
    assert not run_module("containerd_registries", registries=[PRIVATE])["changed"]


def test_what_is_no_longer_listed_goes_and_what_others_wrote_stays(run_module: RunModule, tmp_path: Path) -> None:
    others = tmp_path / DIRECTORY.lstrip("/") / "docker.io"
    others.mkdir(parents=True)
    (others / "hosts.toml").write_text('server = "https://registry-1.docker.io"\n')
    run_module("containerd_registries", registries=[PRIVATE])
    assert described(tmp_path) == ["registry.k8s.io"]
    fewer = run_module("containerd_registries", registries=[{**PRIVATE, "endpoints": PRIVATE["endpoints"][:1]}])
    assert [Path(path).name for path in fewer["removed"]] == ["client-2.pem"]
    assert run_module("containerd_registries", check_mode=True, registries=[])["removed"]
    gone = run_module("containerd_registries", registries=[])
    assert gone["changed"] and LOGIN not in json.dumps(gone)
    assert described(tmp_path) == [] and [path.name for path in others.parent.iterdir()] == ["docker.io"]


@pytest.mark.parametrize("registry", ["_default", "docker.io"])
def test_containerd_itself_knows_the_registry_of_an_image(run_module: RunModule, tmp_path: Path, registry: str) -> None:
    """The images of docker.io are on registry-1.docker.io."""
    run_module("containerd_registries", registries=[{"registry": registry, "endpoints": [{"url": "https://m.example.org"}]}])
    written = (tmp_path / DIRECTORY.lstrip("/") / registry / "hosts.toml").read_text()
    assert list(parsed(written)) == ["host"]
