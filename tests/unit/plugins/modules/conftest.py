# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of modules share: nodes laid out in a directory, and modules run as Ansible runs them."""

from __future__ import annotations

import contextlib
import importlib
import json
import os
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server

from ...machines import lay_out

# Otherwise a module's result does not have what it was called with.
SHOWS_ARGUMENTS = {"_ansible_inject_invocation": True}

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


RunModule = Callable[..., dict[str, Any]]


def masked(printed: str, secrets: set[str]) -> dict[str, Any]:
    """A result as it is shown: the controller hides the values of arguments with no_log."""
    for secret in sorted(filter(None, (str(one).strip() for one in secrets)), key=len, reverse=True):
        printed = printed.replace(json.dumps(secret)[1:-1], "********")
    return {key: value for key, value in json.loads(printed).items() if key != "_ansible_new_secrets"}


@pytest.fixture(name="run_module")
def module_runner(capsys: pytest.CaptureFixture[str]) -> RunModule:
    """Return what runs a module's main() with arguments and returns what it prints. A step is named as `module.step`."""

    def run(name: str, /, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        name, _, step = name.partition(".")
        module = importlib.import_module(f"ansible_collections.quorum.kubeadm.plugins.modules.{name}")
        if step:
            own = {key: value for key, value in arguments.items() if not key.startswith("_ansible_")}
            arguments = {step: own, **{key: value for key, value in arguments.items() if key not in own}}
        # Once a test has imported the controller's code, Ansible displays a module's warnings instead of returning them.
        ending = mock.patch.object(AnsibleModule, "do_cleanup_files", autospec=True, side_effect=AnsibleModule.do_cleanup_files)
        with mock.patch.object(AnsibleModule, "warn", autospec=True) as warn, ending as ended:
            with patch_module_args({**arguments, **SHOWS_ARGUMENTS, "_ansible_check_mode": check_mode}), pytest.raises(SystemExit):
                module.main()
        printed = masked(capsys.readouterr().out, {secret for call in ended.call_args_list for secret in call.args[0].no_log_values})
        return {**printed, "warnings": [call.args[1] for call in warn.call_args_list]} if warn.called else printed

    return run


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
