# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a joining control plane is restarted only if that saves time."""

from __future__ import annotations

import threading

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node import first_contact
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, ApiServer


def join(root, answers):
    """Lasts until the API server has given these answers, or for half a second if it is not asked. Returns the commands that have run."""
    commands, answered = [], threading.Event()

    def not_ready(_root, _server):
        answer = answers.pop(0) if answers else "starting"
        if not answers:
            answered.set()
        return answer

    with first_contact.without_back_off(commands.append, root, not_ready):
        answered.wait(0.5 if (root / KUBELET_CERTIFICATE).exists() else 30)
    return commands


@pytest.fixture(autouse=True)
def control_plane(monkeypatch):
    monkeypatch.setattr(first_contact, "PAUSE", 0.001)
    monkeypatch.setattr(first_contact, "read_api_server", lambda _root: ApiServer("192.0.2.11", 6443))


def test_it_is_restarted_once_when_its_api_server_is_ready(tmp_path):
    assert join(tmp_path, ["starting", "starting", None]) == [["systemctl", "try-restart", "kubelet.service"]]


def test_it_is_left_alone_while_its_api_server_is_not_ready(tmp_path):
    assert join(tmp_path, ["starting", "starting"]) == []


def test_one_with_a_certificate_is_left_alone(tmp_path):
    (tmp_path / KUBELET_CERTIFICATE).parent.mkdir(parents=True)
    (tmp_path / KUBELET_CERTIFICATE).touch()
    assert join(tmp_path, [None]) == []
