# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the option `glance` of node_info changes."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import readers
from ansible_collections.quorum.kubeadm.plugins.modules import node_info


def test_no_election_is_waited_for(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_info, "wait_ready", lambda root, server, timeout: f"timed out after {timeout}")
    assert node_info.why_not_serving(tmp_path, ApiServer("192.0.2.1", 6443), {}, glance=True) == f"timed out after {node_info.MOMENT}"


def test_single_readers_can_be_thorough(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(readers, "READERS", dict.fromkeys(("activity", "etcd"), lambda root, thorough: {"thorough": thorough}))
    damage = readers.read_damage(tmp_path, False, ["activity"])
    assert (damage["activity"], damage["etcd"]) == ({"thorough": True}, {"thorough": False})
