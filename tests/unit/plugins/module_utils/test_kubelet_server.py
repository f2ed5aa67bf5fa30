# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a control plane talks to another API server while its own etcd is replaced, and to its own again, whatever happens."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import credentials

FIXTURES = Path(__file__).parents[2] / "fixtures"
OWN, OTHER = "https://198.18.79.11:6443", "https://198.18.79.12:6443"
KUBECONFIG = "etc/kubernetes/kubelet.conf"


@pytest.fixture(name="root")
def control_plane(tmp_path: Path) -> Path:
    (tmp_path / "etc/kubernetes/manifests").mkdir(parents=True)
    for path, fixture in ((KUBECONFIG, "kubelet.conf"), ("etc/kubernetes/manifests/kube-apiserver.yaml", "kube-apiserver.yaml")):
        (tmp_path / path).write_bytes((FIXTURES / "node" / fixture).read_bytes())
    return tmp_path


def cluster(*control_planes: str) -> Kubectl:
    """A cluster of a worker and these control planes, by their addresses."""

    def node(name: str, address: str, labels: dict[str, str]) -> dict[str, Any]:
        return {"metadata": {"name": name, "labels": labels}, "spec": {}, "status": {"addresses": [{"type": "InternalIP", "address": address}]}}

    role = {"node-role.kubernetes.io/control-plane": ""}
    nodes = [node("w1", "198.18.79.21", {}), *(node(f"cp{address[-1]}", address, role) for address in control_planes)]
    return Kubectl("/admin.conf", Deadline(1), lambda argv, stdin, seconds: Result(0, json.dumps({"kind": "List", "items": nodes}), ""))


class Kubelet:
    """Notes which server the kubelet reads each time it starts."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.read: list[str] = []

    def __call__(self, argv: Any, stdin: str | None = None) -> Result:
        assert argv == ["systemctl", "restart", "kubelet.service"]
        self.read += [line.split()[1] for line in (self.root / KUBECONFIG).read_text().splitlines() if "server:" in line]
        return Result(0, "", "")


def not_ready(_root: Path, server: ApiServer) -> str | None:
    return "it starts" if server.address.endswith("13") else None


@pytest.fixture(name="known", autouse=True)
def static_pods_that_the_kubelet_knows(monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """What it answers, one answer after the other, the last one again and again."""
    answers = [["kube-apiserver-cp1"]]
    monkeypatch.setattr(kubelet_server, "static_pods_of", lambda _root, _address: answers.pop(0) if len(answers) > 1 else answers[0])
    monkeypatch.setattr(kubelet_server, "has_mounted_host_paths", lambda _root, _address: True)
    return answers


def test_it_talks_to_a_ready_one_and_to_its_own_again_also_after_a_failure(root: Path) -> None:
    before, kubelet = (root / KUBECONFIG).read_text(), Kubelet(root)
    with pytest.raises(KeyError), kubelet_server.elsewhere(kubelet, root, True, cluster("198.18.79.11", "198.18.79.13", "198.18.79.12"), not_ready):
        assert kubelet.read == [OTHER]
        raise KeyError
    assert kubelet.read == [OTHER, OWN] and (root / KUBECONFIG).read_text() == before


@pytest.mark.parametrize("others", [(), ("198.18.79.13",)], ids=["alone", "the other is not ready"])
def test_it_stays_where_there_is_no_other(root: Path, others: tuple[str, ...]) -> None:
    kubelet = Kubelet(root)
    with kubelet_server.elsewhere(kubelet, root, True, cluster("198.18.79.11", *others), not_ready):
        pass
    assert kubelet.read == []


def test_a_run_that_was_killed_meanwhile_is_made_good_by_the_next(root: Path) -> None:
    before, kubelet = (root / KUBECONFIG).read_text(), Kubelet(root)
    killed = kubelet_server.pointed(before, OWN, "https://198.18.79.13:6443")
    (root / KUBECONFIG).write_text(killed)
    with kubelet_server.elsewhere(kubelet, root, True, cluster("198.18.79.11", "198.18.79.12"), not_ready):
        pass
    assert kubelet.read == [OTHER, OWN] and (root / KUBECONFIG).read_text() == before


def test_one_that_talks_to_the_endpoint_is_left_to_kubeadm(root: Path) -> None:
    text = (root / KUBECONFIG).read_text().replace(OWN, "https://api.example.org:16443")
    assert kubelet_server.pointed(text, OWN, OTHER) == text


def test_nobody_who_tells_is_no_failure(root: Path) -> None:
    silent = Kubectl("/admin.conf", Deadline(0), lambda argv, stdin, seconds: Result(1, "", "The connection to the server was refused"))
    assert kubelet_server.another_ready(silent, ApiServer("198.18.79.11", 6443), root) is None


def test_what_a_killed_run_has_left_is_made_good_also_where_etcd_stays(root: Path) -> None:
    before, kubelet = (root / KUBECONFIG).read_text(), Kubelet(root)
    for when, others in ((False, ("198.18.79.12",)), (True, ())):
        (root / KUBECONFIG).write_text(kubelet_server.pointed(before, OWN, OTHER))
        assert kubelet_server.left_elsewhere(root) == [OTHER, OWN]
        with kubelet_server.elsewhere(kubelet, root, when, cluster("198.18.79.11", *others), not_ready):
            assert (root / KUBECONFIG).read_text() == before
    assert kubelet.read == [OWN, OWN] and kubelet_server.left_elsewhere(root) == []


def test_a_worker_has_no_api_server_of_its_own(tmp_path: Path) -> None:
    with kubelet_server.elsewhere(Kubelet(tmp_path), tmp_path, True, cluster("198.18.79.11"), not_ready):
        pass


def test_a_manifest_is_not_changed_before_the_kubelet_knows_its_pod(root: Path, known: list[list[str]], monkeypatch: pytest.MonkeyPatch) -> None:
    pauses: list[float] = []
    known[:0] = [[], ["kube-proxy-x2x4s"]]
    kubelet_server.wait_for_static_pods(root, "198.18.79.11", pauses.append)
    assert len(pauses) == 2
    # One that tells nothing does not end the work.
    monkeypatch.setattr(kubelet_server, "PATIENCE", 0.01)
    known[:] = [[]]
    kubelet_server.wait_for_static_pods(root, "198.18.79.11", pauses.append)
    assert len(pauses) > 2


def test_a_manifest_is_not_changed_before_the_kubelet_has_mounted_the_volumes(root, monkeypatch):
    pauses, mounted = [], iter([False, False, True])
    monkeypatch.setattr(kubelet_server, "has_mounted_host_paths", lambda _root, _address: next(mounted))
    kubelet_server.wait_for_static_pods(root, "198.18.79.11", pauses.append)
    assert len(pauses) == 2


def test_answers_are_compared_by_the_name_of_its_own_server_after_a_killed_run(root):
    (root / KUBECONFIG).write_text(kubelet_server.pointed((root / KUBECONFIG).read_text(), OWN, OTHER))
    (root / KUBELET_CERTIFICATE).parent.mkdir(parents=True)
    (root / KUBELET_CERTIFICATE).write_bytes((FIXTURES / "node/kubelet-client.crt").read_bytes())
    assert credentials.of_kubeconfigs(root)[credentials.KUBELET]["server_name"] == "198.18.79.11"
