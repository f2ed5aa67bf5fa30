# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an API server uses the file that it has, by the metrics of one of 1.37.2 that has read it."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, Layout, mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.steps.encryption_in_force import wait

from builders.machines import lay_out

FIXTURES = Path(__file__).parents[2] / "fixtures" / "encryption"
METRICS = (FIXTURES / "metrics.txt").read_text(encoding="utf-8")
CONFIGURATION = (FIXTURES / "configuration.json").read_text(encoding="utf-8")
SECRET = json.loads(CONFIGURATION)["resources"][0]["providers"][0]["secretbox"]["keys"][0]["secret"]
LAYOUT: Layout = {"secrets": [{"kind": "secretbox", "name": "new", "mark": mark("new", SECRET)}, {"kind": "identity", "name": "", "mark": ""}]}
MANIFEST = f"spec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --encryption-provider-config={FILE}\n"


@pytest.fixture(name="root")
def control_plane(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(api_server, "metrics", lambda root, server: METRICS)
    return lay_out(tmp_path, {FILE.lstrip("/"): CONFIGURATION, "etc/kubernetes/manifests/kube-apiserver.yaml": MANIFEST})


def test_what_a_control_plane_has_is_told_without_secrets(root: Path) -> None:
    found = encryption_at_rest.read(root)
    assert found == {"flag": FILE, "layout": LAYOUT} and SECRET not in json.dumps(found)
    (root / FILE.lstrip("/")).write_text("kind: EncryptionConfiguration\n")
    assert encryption_at_rest.read(root) == {"flag": FILE, "layout": {}}
    shutil.rmtree(root / "etc")
    assert encryption_at_rest.read(root) == {"flag": None, "layout": None}


def test_a_file_that_is_used_is_in_force(root: Path) -> None:
    assert wait(0, LAYOUT, root) is None
    assert wait(0, None, root) is None


def test_a_file_is_waited_for_until_it_is_read(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = ["", METRICS.replace('hash="sha256:ee', 'hash="sha256:ff'), METRICS]
    moments = iter(range(100))
    monkeypatch.setattr(api_server, "metrics", lambda root, server: answers.pop(0))
    assert wait(10, LAYOUT, root, sleep=lambda _seconds: None, clock=lambda: next(moments)) is None
    assert answers == []


def test_why_a_file_is_not_in_force(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(root: Path, server: ApiServer) -> str:
        raise OSError("connection refused")

    monkeypatch.setattr(api_server, "metrics", silent)
    assert wait(0, LAYOUT, root) == "connection refused"
    monkeypatch.setattr(api_server, "metrics", lambda root, server: "")
    assert wait(0, LAYOUT, root) == f"the API server does not use {FILE} as it is now"
    # One that the connection broke before it was written.
    assert wait(0, {"secrets": LAYOUT["secrets"][::-1]}, root) == f"{FILE} has other keys, or the same ones in another order"
    (root / "etc/kubernetes/manifests/kube-apiserver.yaml").write_text("")
    assert wait(0, LAYOUT, root) == "the API server has no flag --encryption-provider-config"
