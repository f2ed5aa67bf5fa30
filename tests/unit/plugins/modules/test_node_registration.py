# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that their cluster has lost."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import node_registration
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps.node_registration import Outcome, Refused

from builders.machines import lay_out, objects

CP1 = objects("cluster/nodes.json")[0]
# As a kubelet registers: kubeadm's mark is not among its own labels.
BARE = {**CP1, "metadata": {**CP1["metadata"], "labels": {"kubernetes.io/hostname": "cp1"}}}
RESTART, MARK = "systemctl restart kubelet.service", "kubeadm init phase mark-control-plane --config /dev/stdin"
Node = Callable[[str], Path]


class Cluster:
    """A cluster, and a machine whose kubelet registers some looks after it was restarted."""

    def __init__(self, node: dict[str, Any] | None, looks: int = 2) -> None:
        self.node, self.looks = node, looks
        self.restarted = False
        self.done: list[str] = []
        self.documents: list[dict[str, Any]] = []

    def read_own_node(self, _root: Path, server: ApiServer, name: str) -> dict[str, Any] | None:
        assert (server, name) == (ApiServer("198.18.79.11", 6443), "cp1")
        if self.restarted and self.node is None:
            self.looks -= 1
            self.node = None if self.looks else BARE
        return self.node

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        if argv[:2] == ["kubeadm", "version"]:
            return Result(0, "v1.37.2\n", "")
        self.done.append(" ".join(argv))
        self.restarted = self.restarted or self.done[-1] == RESTART
        if self.done[-1] == MARK:
            self.documents = [json.loads(document) for document in (stdin or "").split("---\n")[1:]]
            self.node = CP1
        return Result(0, "", "")

    def register(self, root: Path, check_mode: bool = False, **configuration: Any) -> Outcome:
        return node_registration.register({"configuration": configuration}, check_mode, self, root, lambda _seconds: None)


@pytest.fixture(name="lost")
def cluster_without_the_node(monkeypatch: pytest.MonkeyPatch) -> Cluster:
    cluster = Cluster(None)
    monkeypatch.setattr(membership, "read_own_node", cluster.read_own_node)
    return cluster


def of_kind(node: Node, kind: str) -> Path:
    return lay_out(node(kind), {"var/lib/kubelet/pki/kubelet-client-current.pem": "kubelet-client.crt"})


def test_a_worker_registers_when_its_kubelet_starts(node: Node, lost: Cluster) -> None:
    root = of_kind(node, "worker")
    foreseen = lost.register(root, check_mode=True)
    assert foreseen["changed"] and lost.done == []
    assert (
        lost.register(root) == foreseen == {"changed": True, "registered": True, "marked": False, "completed": False, "diff": {"prepared": "cp1: registered\n"}}
    )
    assert lost.done == [RESTART]
    assert not lost.register(root)["changed"] and lost.done == [RESTART]


def test_a_control_plane_gets_its_mark_again(node: Node, lost: Cluster) -> None:
    root = of_kind(node, "control_plane")
    taints = [{"key": "example.org/gpu", "effect": "NoSchedule"}]
    assert lost.register(root, check_mode=True)["marked"]
    assert lost.register(root, nodeRegistration={"taints": taints, "name": "somebody"})["diff"] == {"prepared": "cp1: registered, marked as a control plane\n"}
    assert lost.done == [RESTART, MARK]
    assert [document["kind"] for document in lost.documents] == ["InitConfiguration", "ClusterConfiguration"]
    assert lost.documents[0]["nodeRegistration"].items() >= {"name": "cp1", "taints": taints}.items()
    assert lost.documents[1]["kubernetesVersion"] == "v1.37.2"
    assert not lost.register(root)["changed"]


def test_a_run_that_was_killed_before_the_mark_is_completed(node: Node, lost: Cluster) -> None:
    lost.node = BARE
    assert lost.register(of_kind(node, "control_plane")) == {
        "changed": True,
        "registered": False,
        "marked": True,
        "completed": False,
        "diff": {"prepared": "cp1: marked as a control plane\n"},
    }
    assert lost.done == [MARK]


def test_a_join_that_was_killed_when_it_had_done_its_work_is_complete(node: Node, lost: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(membership, "why_not_ready", lambda root, server: None)
    lost.node = CP1
    root = of_kind(node, "killed join")
    assert lost.register(root, check_mode=True)["completed"]
    assert lost.register(root)["diff"] == {"prepared": "cp1: its kubeadm counts as complete\n"}
    assert not lost.register(root)["changed"] and lost.done == []


def test_a_kubelet_that_does_not_register_is_an_error(node: Node, lost: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_registration, "PATIENCE", 0)
    lost.looks = 99
    with pytest.raises(Refused, match="the cluster has no Node of it after 0 seconds: see `journalctl -u kubelet` here"):
        lost.register(of_kind(node, "worker"))


def test_a_machine_that_belongs_to_no_cluster_is_refused(node: Node, lost: Cluster) -> None:
    with pytest.raises(Refused, match="this host is not a node of a cluster"):
        lost.register(node("clean"))
    assert lost.done == []


def test_a_node_registers_with_the_provider_id_of_the_inventory(node: Node, lost: Cluster) -> None:
    root = of_kind(node, "worker")
    file, before = root / "var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--node-ip=198.18.79.21 --provider-id=lab:///wrong"\n'
    file.write_text(before)
    flags = [{"name": name, "value": value} for name, value in {"v": "4", "provider-id": "lab:///right", "cloud-provider": "external"}.items()]
    lost.register(root, check_mode=True, nodeRegistration={"kubeletExtraArgs": flags})
    assert file.read_text() == before
    lost.register(root, nodeRegistration={"kubeletExtraArgs": flags})
    assert file.read_text() == 'KUBELET_KUBEADM_ARGS="--cloud-provider=external --provider-id=lab:///right --node-ip=198.18.79.21"\n'
    # Its Node could not follow.
    file.write_text(before)
    lost.register(root, nodeRegistration={"kubeletExtraArgs": flags})
    assert file.read_text() == before
