# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A repository that apt gets to know, and nothing that it does not need."""

from __future__ import annotations

import io
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.modules import apt_source

RunModule = Callable[..., dict[str, Any]]
KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\nmQINBFit\n"
URL = "https://pkgs.k8s.io/core:/stable:/v1.37/deb"
UPSTREAMS = f"deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] {URL}/ /\n"


class Network:
    """Answers with a key, or not at all; and an apt that has some packages in its cache."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.answer: str | None = KEY
        self.asked = 0
        self.cached = False
        monkeypatch.setattr(apt_source, "open_url", self.fetch)
        monkeypatch.setattr(apt_source.need, "__defaults__", (self.apt,))

    def fetch(self, _url: str, timeout: int, **_options: object) -> io.BytesIO:
        self.asked += 1
        if self.answer is None:
            raise ConnectionRefusedError(f"Connection refused within {timeout} s")
        return io.BytesIO(self.answer.encode())

    def apt(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        assert argv[-1] == "kubeadm=1.37.2-*"
        return Result(0, "", "") if self.cached else Result(100, "", "E: Unable to locate package kubeadm")


@pytest.fixture(name="network")
def a_network(monkeypatch: pytest.MonkeyPatch) -> Network:
    return Network(monkeypatch)


@pytest.fixture(name="root")
def a_host(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, everything_is_roots: None) -> Path:
    monkeypatch.setattr(apt_source, "ROOT", tmp_path)
    (tmp_path / "etc/apt/sources.list.d").mkdir(parents=True)
    return tmp_path


def name(run_module: RunModule, **differs: Any) -> dict[str, Any]:
    arguments = {"name": "kubernetes", "uri": f"{URL}/", "suite": "/", "key_url": f"{URL}/Release.key", "packages": ["kubeadm=1.37.2-*"]}
    return run_module("apt_source", **{**arguments, **differs})


def test_a_repository_is_named_once(run_module: RunModule, root: Path, network: Network) -> None:
    assert name(run_module, check_mode=True)["changed"] and not (root / "etc/apt/keyrings").exists()
    done = name(run_module)
    assert done["changed"] and done["fetches"] and not done["known"]
    assert (root / "etc/apt/keyrings/kubernetes.asc").read_text() == KEY
    assert (root / "etc/apt/sources.list.d/kubernetes.sources").read_text().splitlines()[1:] == [
        "Types: deb",
        f"URIs: {URL}/",
        "Suites: /",
        "Signed-By: /etc/apt/keyrings/kubernetes.asc",
    ]
    assert not name(run_module)["changed"]
    network.asked = 0
    # What is installed needs no network, nor does what apt has in its cache.
    again = name(run_module, packages=[])
    network.cached = True
    cached = name(run_module)
    assert (again["changed"], again["fetches"], cached["fetches"], network.asked) == (False, False, False, 0)


def test_somebody_elses_file_will_do(run_module: RunModule, root: Path, network: Network) -> None:
    """Beside it, ours has apt read nothing any more; an earlier release has written it all the same."""
    (root / "etc/apt/sources.list.d/kubernetes.list").write_text(UPSTREAMS)
    ours = root / "etc/apt/sources.list.d/kubernetes.sources"
    ours.write_text("Types: deb\n")
    assert name(run_module)["changed"] and not ours.exists() and network.asked == 0
    assert not name(run_module)["changed"]


def test_a_key_that_cannot_be_had(run_module: RunModule, root: Path, network: Network) -> None:
    network.answer = None
    failed = name(run_module)
    assert failed["msg"].startswith(f"{URL}/Release.key leads to no key: Connection refused") and not list((root / "etc/apt/sources.list.d").iterdir())
    network.answer = "<html>Log in to the network"
    assert "leads to no key: it begins with '<html>Log in" in name(run_module)["msg"]
    # The one that is there may still be good.
    (root / "etc/apt/keyrings").mkdir()
    (root / "etc/apt/keyrings/kubernetes.asc").write_text(KEY)
    assert name(run_module)["changed"] and (root / "etc/apt/sources.list.d/kubernetes.sources").exists()


def test_a_machine_that_has_everything_is_told_of_no_repository_without_its_key(run_module: RunModule, root: Path, network: Network) -> None:
    assert not name(run_module, packages=[])["changed"] and not list((root / "etc/apt/sources.list.d").iterdir())
    assert network.asked == 0


def test_a_new_host_gets_its_key_without_a_warning(run_module, root):
    """With pipelining, Ansible's temporary directory does not exist yet."""
    (root / "Release.key").write_text(KEY)
    done = name(run_module, key_url=f"file://{root}/Release.key", _ansible_remote_tmp=str(root / "tmp"))
    assert done["changed"] and "warnings" not in done


def test_a_url_without_a_scheme_gets_advice(run_module, root):
    assert name(run_module, key_url="Release.key")["msg"].endswith("Correct the URL of the repository's key, or the network access to it")


@pytest.mark.parametrize(("login", "entry"), [("ci:zq%2F%40%23", "login ci password zq/@#"), ("zq", "login zq"), ("ci:zq%20a", None)])
def test_only_root_can_read_a_login(run_module: RunModule, root: Path, network: Network, login: str, entry: str | None) -> None:
    uri, logins = f"{URL.replace('://', f'://{login}@')}/", root / "etc/apt/auth.conf.d/quorum-kubeadm-kubernetes.conf"
    # As an earlier release has left it.
    (root / "etc/apt/sources.list.d/kubernetes.sources").write_text(f"Types: deb\nURIs: {uri}\nSuites: /\n")
    network.answer = None
    assert "zq" not in name(run_module, uri=uri, key_url=f"{uri}Release.key")["msg"]
    network.answer = KEY
    done = name(run_module, uri=uri)
    assert done["changed"] and "zq" not in str(done["diff"]) and not name(run_module, uri=uri)["changed"]
    assert [path.stat().st_mode & 0o777 for path in root.glob("etc/**/*.*") if path.is_file() and "zq" in path.read_text()] == [0o600]
    assert logins.read_text() == f"machine {URL}/ {entry}\n" if entry else not logins.exists()
    assert name(run_module)["changed"] and not logins.exists()
