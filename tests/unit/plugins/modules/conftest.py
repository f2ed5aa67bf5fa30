# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of modules share: nodes laid out in a directory, and modules run as Ansible runs them."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server

from builders.machines import lay_out
from builders.modules import module_runner  # noqa: F401  # pylint: disable=unused-import

PIN = "sha256:1428bdb174c5554a24f7c98fa30f25066859370d868ce873809d0fcca3462d64"

AUTHORITY = {"pki/ca.crt": "ca.crt", "pki/ca.key": "key"}
CONTROL_PLANE = {
    **AUTHORITY,
    "pki/apiserver.crt": "crt",
    "manifests/kube-apiserver.yaml": "kube-apiserver.yaml",
    "manifests/etcd.yaml": "etcd.yaml",
    "kubelet.conf": "kubelet.conf",
    "admin.conf": "admin.conf",
}
WORKER = {"pki/ca.crt": "ca.crt", "kubelet.conf": "kubelet.conf"}
NODES: Mapping[str, Mapping[str, str]] = {
    "clean": {},
    "authority": AUTHORITY,
    "control_plane": CONTROL_PLANE,
    "worker": WORKER,
    "killed init": {**CONTROL_PLANE, "pki/quorum.kubeadm.unfinished": "init"},
    "killed join": {**CONTROL_PLANE, "pki/quorum.kubeadm.unfinished": "join"},
}
Node = Callable[[str], Path]


@pytest.fixture(name="node")
def node_factory(tmp_path: Path) -> Node:
    """Return what lays out a node of a kind and returns its root; laying out another kind adds to it."""

    def node(kind: str) -> Path:
        lay_out(tmp_path / "etc/kubernetes", NODES[kind])
        return tmp_path

    return node


@pytest.fixture
def everything_is_roots(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let files be root's, whoever runs the tests."""
    look = text_files.look
    monkeypatch.setattr(os, "fchown", lambda *_: None)
    monkeypatch.setattr(text_files, "look", lambda path: look(path)._replace(owned_by_root=True))


@pytest.fixture(name="elsewhere")
def kubelets_server(monkeypatch: pytest.MonkeyPatch) -> list[bool]:
    """Return the list that says, while a kubelet is let talk to another API server, whether it really does."""
    now: list[bool] = []

    @contextlib.contextmanager
    def noted(_runner: Any, _root: Path, when: bool) -> Iterator[None]:
        now.append(when)
        yield
        now.pop()

    monkeypatch.setattr(kubelet_server, "elsewhere", noted)
    return now
