# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`repair` finds a kubelet that exits over a checkpoint, and lets it write a new one."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import checkpoints
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.checkpoints import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

FAILED = 'E0108 10:00:01.000000    5001 kubelet.go:1850] "Failed to start ContainerManager" err='
REFUSALS = {
    "cpu_manager_state": FAILED + r'"start cpu manager error: could not restore state from checkpoint: configured policy \"static\" differs from state '
    r'checkpoint policy \"none\", please drain this node and delete the CPU manager checkpoint file before restarting Kubelet"',
    "memory_manager_state": FAILED + '"start memory manager error: [memorymanager] the expected machine state is different from the real one"',
}


class Node:
    def __init__(self, root, monkeypatch, *stale):
        self.root, self.directory, self.journal = root, root / "var/lib/kubelet", []
        self.directory.mkdir(parents=True)
        for name in REFUSALS:
            (self.directory / name).write_text("stale" if name in stale else "good")
        monkeypatch.setattr(backups, "DIRECTORY", root / "store")
        monkeypatch.setattr(kubelet, "wait_up", self.wait_up)
        self(["systemctl", "restart"])

    def stale(self):
        return [name for name in REFUSALS if (self.directory / name).exists() and (self.directory / name).read_text() == "stale"]

    def wait_up(self, *_arguments):
        if self.stale():
            raise NotUp("the kubelet keeps exiting")

    def __call__(self, argv, stdin=None):
        if argv[:2] == ["systemctl", "restart"]:
            self.journal += [REFUSALS[name] for name in self.stale()[:1]]
        return Result(0, "\n".join(self.journal), "")


def test_the_cause_quotes_the_kubelet(tmp_path, monkeypatch):
    found = checkpoints.read(tmp_path, False, Node(tmp_path, monkeypatch, "cpu_manager_state"))
    (cause,) = diagnose(Facts({"w1": Machine("w1", "w1", "")}, {"w1": {"damage": {"checkpoint": found}}}))
    assert (cause.hosts, cause.step.tasks) == (["w1"], "checkpoint.yml") and "cpu_manager_state" in cause.title
    assert cause.evidence == ['could not restore state from checkpoint: configured policy "static" differs from state checkpoint policy "none"']


@pytest.mark.parametrize("stale", [(), ("memory_manager_state",), tuple(REFUSALS)])
def test_only_what_is_refused_is_set_aside(tmp_path, monkeypatch, stale):
    node = Node(tmp_path, monkeypatch, *stale)
    copies = checkpoints.renew(node, tmp_path)
    assert [(tmp_path / copy).read_text() for copy in copies] == ["stale"] * len(stale)
    assert {path.name for path in node.directory.iterdir()} == set(REFUSALS) - set(stale)


def test_a_kubelet_that_stays_up_is_not_blamed_for_its_past(tmp_path, monkeypatch):
    node = Node(tmp_path, monkeypatch, "cpu_manager_state")
    monkeypatch.setattr(checkpoints, "_stays_up", lambda root: True)
    assert not checkpoints.read(tmp_path, True, node)
