# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A package manager that is told of an HTTP proxy."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import APT, DNF, is_configured
from ansible_collections.quorum.kubeadm.plugins.modules import package_proxy

from builders.modules import RunModule

PROXY = "http://ops:not-for-print@proxy.example.org:3128"


@pytest.fixture(autouse=True)
def a_host(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, everything_is_roots: None) -> None:
    monkeypatch.setattr(package_proxy, "ROOT", tmp_path)
    monkeypatch.setattr(package_proxy, "look", text_files.look)


@pytest.mark.parametrize(("system", "path"), [("debian", APT), ("rocky\nID_LIKE='rhel centos fedora'", DNF)])
def test_a_proxy_comes_and_goes(run_module: RunModule, tmp_path: Path, system: str, path: str) -> None:
    (tmp_path / "etc/dnf").mkdir(parents=True)
    (tmp_path / "etc/os-release").write_text(f"ID={system}\n")
    (tmp_path / DNF).write_text("[main]\nbest=True\n")
    (tmp_path / DNF).chmod(0o644)
    assert not run_module("package_proxy")["changed"]
    checked = run_module("package_proxy", check_mode=True, http=PROXY)
    assert checked["changed"] and not is_configured(tmp_path)
    done = run_module("package_proxy", http=PROXY)
    assert done["file"] == str(tmp_path / path) and "not-for-print" not in json.dumps([checked, done])
    assert is_configured(tmp_path) and (tmp_path / path).stat().st_mode & 0o777 == 0o600
    assert "not-for-print" in (tmp_path / path).read_text()
    assert not run_module("package_proxy", http=PROXY)["changed"]
    gone = run_module("package_proxy")
    assert gone["changed"] and not is_configured(tmp_path) and "not-for-print" not in json.dumps(gone)
    assert (tmp_path / DNF).read_text() == "[main]\nbest=True\n"


def test_repositories_inside_the_network_are_asked_directly(run_module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "etc/apt/sources.list.d").mkdir(parents=True)
    (tmp_path / "etc/os-release").write_text("ID=debian\n")
    (tmp_path / "etc/apt/sources.list").write_text("deb http://apt.example.org/debian bookworm main\ndeb http://deb.debian.org/debian bookworm main\n")
    repositories = ["https://pkgs.k8s.io/core:/stable:/v{minor}", "https://192.0.2.7/docker/linux"]
    run_module("package_proxy", https="http://proxy:1", exceptions=[".example.org", "192.0.2.0/24"], repositories=repositories)
    assert (tmp_path / APT).read_text().splitlines()[1:] == [
        'Acquire::https::Proxy "http://proxy:1";',
        'Acquire::https::Proxy::192.0.2.7 "DIRECT";',
        'Acquire::https::Proxy::apt.example.org "DIRECT";',
    ]
