# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's files before, during and after a move to another address."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import address, address_move

from builders.machines import FIXTURES

OLD, NEW = "198.18.79.11", "198.18.79.111"
MOVES = {OLD: NEW, "fd00::11": "fd00::a"}
FLAGS = "var/lib/kubelet/kubeadm-flags.env"


def put(root, path, text):
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_text(text)


@pytest.fixture(name="root")
def control_plane(tmp_path):
    for path in ("manifests/etcd.yaml", "manifests/kube-apiserver.yaml", "kubelet.conf"):
        put(tmp_path, f"etc/kubernetes/{path}", (FIXTURES / "node" / path.rpartition("/")[2]).read_text() + "# by the owner\n")
    put(tmp_path, FLAGS, f'KUBELET_KUBEADM_ARGS="--node-ip={OLD}"\n')
    put(tmp_path, "etc/kubernetes/quorum.kubeadm/patches/kubeletconfiguration.yaml", f"address: {OLD}\n")
    (tmp_path / "proc").mkdir()
    return tmp_path


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (f"--node-ip={OLD},fd00::11 ", f"--node-ip={NEW},fd00::a "),
        ("https://[FD00:0::11]:2380", "https://[fd00::a]:2380"),
        (f"--initial-cluster={OLD}=https://{OLD}:2380", f"--initial-cluster={OLD}=https://{NEW}:2380"),
        (f"{OLD}0 {OLD}.example.org fd00::11:1 1:fd00::11 --name={OLD} --hostname-override={OLD} system:node:{OLD}", None),
    ],
)
def test_only_whole_addresses_are_replaced(text, expected):
    assert address_move.replaced(text, MOVES) == (expected or text)


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        (FLAGS, f'A="--node-ip=FD00::11,{OLD}"', ["fd00::11", OLD]),
        (FLAGS, 'A="--node-ip=198.18.79.1', None),
        (FLAGS, 'A="--node-ip=::"', None),
        ("etc/default/kubelet", f"A=--node-ip {NEW}\n", [NEW]),
        ("etc/default/kubelet", f"# A=--node-ip={NEW}\n", [OLD]),
    ],
)
def test_the_kubelets_address_is_read(root, path, text, expected):
    put(root, path, text)
    assert address.read(root, False)["flags"].get("--node-ip") == expected


@pytest.mark.parametrize("written", range(5))
def test_an_interrupted_move_ends_with_only_the_address_changed(root, monkeypatch, written):
    before, commands, copies = {path: path.read_text() for path in root.rglob("*") if path.is_file()}, [], iter(range(written))

    monkeypatch.setattr("time.sleep", lambda _seconds: None)

    def move():
        address_move.move_files({OLD: NEW}, COMPONENTS, {}, {}, lambda words: commands.append(words[1]) or Result(0, "", ""), root)

    with monkeypatch.context() as patch, pytest.raises(StopIteration):
        patch.setattr(address_move.backups, "keep_copy", lambda _path: next(copies))
        move()
    assert address.read_record(root) == {"former": [OLD], "restarted": False}
    move()
    assert commands == ["stop", "restart", "stop", "daemon-reload", "restart"]
    assert {path: path.read_text() for path in before} == {path: text.replace(OLD, NEW) for path, text in before.items()}
    assert address.read(root, False) == {"flags": {flag: [NEW] for flag in address.FLAGS}, "without_ca_key": {}, "former": [OLD], "restarted": True}


def test_somebody_elses_etcd_is_left_alone(root):
    assert [path.name for path in address_move.changed_files(MOVES, COMPONENTS[1:], root) if "manifests" in path.parts] == ["kube-apiserver.yaml"]


def test_a_certificate_keeps_its_other_names(root):
    put(root, address.CERTIFICATES["apiserver"], (FIXTURES / "certificates/apiserver.crt").read_text())
    assert {"hand.example", NEW, OLD} & set(address_move.certificate_names(MOVES, COMPONENTS, root)["apiserver"]) == {"hand.example", NEW}
    assert not address_move.certificate_names({"198.18.79.12": OLD}, COMPONENTS, root)
    assert OLD in address.read(root, False)["without_ca_key"]["/etc/kubernetes/pki/apiserver.crt"]


def test_only_its_own_member_is_updated_and_only_with_a_quorum(monkeypatch):
    updates = []

    def ask(url, body):
        if url.endswith("/list"):
            return {"members": [{"ID": "26", "peerURLs": [f"https://{OLD}:2380"]}, {"ID": "7", "peerURLs": ["https://198.18.79.12:2380"]}]}
        updates.append(body)
        if len(updates) == 1:
            raise EtcdError("timed out")
        return {}

    monkeypatch.setattr(address_move, "PATIENCE", 0)
    with pytest.raises(Refused, match="a majority of its members to be running: timed out"):
        address_move.update_member(MOVES, ask, ["https://etcd"])
    address_move.update_member(MOVES, ask, ["https://etcd"])
    assert updates == [{"ID": "26", "peerURLs": [f"https://{NEW}:2380"]}] * 2


def test_the_stored_configuration_follows_and_the_node_is_awaited(monkeypatch):
    patches = []

    def kubectl(*_words, stdin):
        patches.append(json.loads(stdin))

    kubectl.objects = lambda *_words: [{"data": {"ClusterConfiguration": f"- https://{OLD}:2379\n"}}]
    kubectl.within = lambda: SimpleNamespace(objects=lambda *_words: [{"name": "w1", "addresses": [OLD]}])
    monkeypatch.setattr(address_move, "parse_node", dict)
    monkeypatch.setattr(address_move, "PATIENCE", 0)
    with pytest.raises(Refused, match="the kubelet of w1 has not reported"):
        address_move.update_cluster(MOVES, {"w1": [OLD]}, kubectl)
    assert patches == [{"data": {"ClusterConfiguration": f"- https://{NEW}:2379\n"}}]


def test_no_application_and_no_sandbox_is_restarted(root):
    for pod in ("kube-system_kube-proxy-abcde_a-1", "kube-flannel_kube-flannel-ds-abcde_b-2", "shop_cilium-demo-abcde_c-3"):
        (root / "var/log/pods" / pod).mkdir(parents=True)
    (root / "var/lib/kubelet/pods/a-1/volumes/kubernetes.io~configmap/kube-proxy").mkdir(parents=True)
    for pid, (name, group) in enumerate([("pause", "poda-1"), ("kube-proxy", "poda-1"), ("flanneld", "kubepods-podb_2.slice"), ("shop", "podc-3")]):
        put(root, f"proc/{pid}/comm", f"{name}\n")
        put(root, f"proc/{pid}/cgroup", f"0::/kubepods/{group}/x\n")
    assert address_move.network_processes(root) == {1: "kube-proxy-abcde", 2: "kube-flannel-ds-abcde"}
