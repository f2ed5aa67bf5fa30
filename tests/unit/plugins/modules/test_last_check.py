# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No module stops the etcd member of its host after another member has failed."""

from __future__ import annotations

import contextlib
import shutil

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, last_check
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import component_restarts, kubelet_server, reconfiguration
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_reconfigure
from ansible_collections.quorum.kubeadm.plugins.modules import etcd_upgrade, kubeadm_upgrade, static_pods

MEMBERS = [{"ID": number, "name": f"cp{number}", "clientURLs": [f"https://192.0.2.{number}:2379"]} for number in (1, 2, 3)]
NEEDED = f"no quorum without the member on this host.*Not healthy: {MEMBERS[1]['name']}"
CHANGE = reconfiguration.Change([{"path": f"/{ETCD_MANIFEST}", "there": "", "wanted": "new"}], [])


def fail_members(monkeypatch, down, count=3, error="Connection refused"):
    """The first member is the local one."""

    def ask(url, _body):
        if any(url.startswith(MEMBERS[number]["clientURLs"][0]) for number in down):
            raise etcd.EtcdError(error)
        return {"members": MEMBERS[:count], "health": "true"}

    monkeypatch.setattr(etcd, "asker", lambda root: ask)


@pytest.fixture(name="root")
def fixture_root(node, monkeypatch):
    fail_members(monkeypatch, [1])
    monkeypatch.setattr(etcd, "local_endpoints", lambda root: MEMBERS[0]["clientURLs"])
    monkeypatch.setattr(last_check, "PATIENCE", 0)
    monkeypatch.setattr(last_check, "PAUSE", 0.005)
    monkeypatch.setattr(kubeadm_reconfigure, "PATIENCE", 0)
    monkeypatch.setattr(kubelet_server, "elsewhere", lambda *arguments, when: contextlib.nullcontext())
    monkeypatch.setattr(component_restarts, "outdated", lambda root: ["etcd"])
    root = node("control_plane")
    (root / "proc").mkdir(exist_ok=True)
    return root


@pytest.mark.parametrize(("down", "count", "needed"), [([], 3, False), ([2], 3, True), ([1, 2], 3, True), ([0, 1], 3, False), ([], 2, False), ([], 1, False)])
def test_when_the_member_is_needed(root, monkeypatch, down, count, needed):
    fail_members(monkeypatch, down, count)
    assert bool(last_check.why_needed(root)) == needed


@pytest.mark.parametrize(
    "restart",
    [
        lambda root: static_pods.bring_up(0, False, None, root, keep_quorum=True),
        lambda root: etcd_upgrade.upgrade({"image": "etcd:new", "timeout": 0}, False, None, root),
        lambda root: kubeadm_reconfigure.reconfigure({"files": []}, CHANGE, False, None, root),
    ],
)
def test_a_needed_member_is_not_restarted(root, restart):
    before = (root / ETCD_MANIFEST).read_text()
    with pytest.raises(Refused, match=NEEDED):
        restart(root)
    assert (root / ETCD_MANIFEST).read_text() == before


def test_a_late_answer_of_the_member_is_no_permission(root, monkeypatch):
    monkeypatch.setattr(last_check, "attempts", lambda *arguments: (fail_members(monkeypatch, down, error="timed out") for down in ([0, 1], [1], [0, 1])))
    with pytest.raises(Refused, match=NEEDED):
        last_check.wait_until_spare(root)


def test_a_member_that_never_answers_may_be_restarted(root, monkeypatch):
    fail_members(monkeypatch, [0], error="timed out")
    assert last_check.why_needed(root) == last_check.SILENT
    last_check.wait_until_spare(root)


def test_a_needed_member_is_not_rolled_back(root):
    with pytest.raises(reconfiguration.Failed, match=f"not back: .*{NEEDED}") as failed:
        reconfiguration.Trial(None, 0, root).run(CHANGE)
    assert not failed.value.restored


@pytest.fixture(name="waiting")
def fixture_waiting(tmp_path):
    """A process of kubeadm's name."""
    program = shutil.copy(shutil.which("bash"), tmp_path / "kubeadm")
    return lambda seconds: run([str(program), "-c", f"sleep {seconds} &> /dev/null; true"])


@pytest.mark.needs("linux")
def test_kubeadm_is_ended_before_it_restarts_a_needed_member(root, waiting, monkeypatch):
    monkeypatch.setattr(kubeadm_upgrade, "wait_ready", lambda *arguments: None)
    with pytest.raises(kubeadm_upgrade.Stopped, match=NEEDED):
        kubeadm_upgrade.run_kubeadm(["upgrade", "node"], {}, {"ready_timeout": 0, "snapshot": ""}, lambda *arguments: waiting(10), root, {})


@pytest.mark.needs("linux")
def test_but_not_once_it_has_changed_a_manifest(root, waiting):
    with last_check.guarding_kubeadm(root, lambda: False) as reasons:
        assert (waiting(0.05).rc, reasons) == (0, [])
