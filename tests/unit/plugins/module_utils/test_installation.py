# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that were installed without this collection: their programs, runtime and certificates."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import read_certificates
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcdutl
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import HEADER
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import reset
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer, certificates_dir, read_membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration import Change, kept_by
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import read_cri_socket, read_kubelet_setup, read_programs
from ansible_collections.quorum.kubeadm.plugins.modules import join_credentials, kubeadm_images

from builders.machines import CAPTURED, lay_out

UNIT, FLAGS = "etc/systemd/system/kubelet.service", "var/lib/kubelet/kubeadm-flags.env"
CRIO = "unix:///var/run/crio/crio.sock"


def control_plane(root):
    manifest = CAPTURED["kube-apiserver.yaml"].replace("/etc/kubernetes/pki", "/srv/pki")
    return lay_out(root, {"etc/kubernetes/manifests/kube-apiserver.yaml": manifest, "srv/pki/ca.crt": "ca.crt", "srv/pki/sa.key": "key"})


def test_programs_are_where_the_path_finds_them(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "/usr/local/bin:/bin:/usr/bin")
    lay_out(tmp_path, {"usr/local/bin/kubelet": "", "usr/bin/kubelet": "", "usr/bin/kubeadm": ""})
    (tmp_path / "bin").symlink_to("usr/bin")
    assert read_programs(tmp_path) == {"kubelet": "/usr/local/bin/kubelet", "kubeadm": "/usr/bin/kubeadm", "kubectl": None}


def test_a_kubelet_with_files_of_its_own(tmp_path):
    command = "/usr/local/bin/kubelet\0--kubeconfig=/etc/kubernetes/kubelet.conf\0--config=/etc/kubernetes/kubelet-config.yaml\0"
    lay_out(
        tmp_path, {"proc/7/comm": "kubelet\n", "proc/7/cmdline": "kubelet\0--version\0", "proc/9/comm": "kubelet\n", "proc/9/cmdline": command, UNIT: "[Unit]"}
    )
    assert read_kubelet_setup(tmp_path) == {
        "unit": f"/{UNIT}",
        "managed": False,
        "packaged": False,
        "config": "/etc/kubernetes/kubelet-config.yaml",
        "has_node_ip": False,
    }


def test_a_kubelet_of_ours(tmp_path):
    lay_out(tmp_path, {UNIT: HEADER, "usr/lib/systemd/system/kubelet.service": "", FLAGS: 'KUBELET_KUBEADM_ARGS="--node-ip=198.18.64.11"'})
    assert read_kubelet_setup(tmp_path) == {"unit": f"/{UNIT}", "managed": True, "packaged": True, "config": None, "has_node_ip": True}


@pytest.mark.parametrize(
    ("files", "socket"),
    [
        ({"var/lib/kubelet/instance-config.yaml": f'containerRuntimeEndpoint: "{CRIO}"\n', "run/containerd/containerd.sock": ""}, CRIO),
        ({FLAGS: 'KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=/var/run/crio/crio.sock"'}, CRIO),
        ({"var/lib/kubelet/config.yaml": 'containerRuntimeEndpoint: ""\n', "run/crio/crio.sock": ""}, "unix:///run/crio/crio.sock"),
        ({"run/crio/crio.sock": "", "run/containerd/containerd.sock": ""}, None),
    ],
)
def test_the_runtimes_socket(tmp_path, files, socket):
    assert read_cri_socket(lay_out(tmp_path, files)) == socket


def test_certificates_in_another_directory(tmp_path):
    root = control_plane(tmp_path)
    assert read_membership(root)["ca_hash"] and [one["path"] for one in read_certificates(root)] == ["/srv/pki/ca.crt"]
    assert list(shared_keys.read(root)) == ["/etc/kubernetes/pki/ca.crt", "/etc/kubernetes/pki/sa.key"]
    assert kept_by(Change([], []), [], root) == ["srv/pki/apiserver.crt", "srv/pki/apiserver.key"]
    assert join_credentials.certificate_documents({"cri_socket": CRIO}, ApiServer("::1", 6443), "v1.37.2", "key", root)[1]["certificatesDir"] == "/srv/pki"


def test_a_link_leads_to_the_usual_directory(tmp_path):
    (control_plane(tmp_path) / "etc/kubernetes/pki").symlink_to("../../srv/pki")
    assert certificates_dir(tmp_path) == "etc/kubernetes/pki"


def test_a_workers_ca_is_where_its_kubelet_reads_it(tmp_path):
    lay_out(tmp_path, {"var/lib/kubelet/config.yaml": "authentication:\n  x509:\n    clientCAFile: /srv/pki/ca.crt\n", "srv/pki/ca.crt": "ca.crt"})
    assert certificates_dir(tmp_path) == "srv/pki"


def test_a_reset_leaves_no_key_in_another_directory(tmp_path):
    given = []
    reset(lambda _argv, stdin=None: given.append(stdin) or Result(0, "", ""), CRIO, True, control_plane(tmp_path))
    assert json.loads(given[0].removeprefix("---"))["certificatesDir"] == str(tmp_path / "srv/pki")


def test_without_ctr_etcdutl_is_the_members_and_no_other_pods(tmp_path):
    def without_ctr(_argv, _stdin=None):
        return Result(127, "", "ctr: command not found")

    database = "var/lib/etcd/member/snap/db"
    lay_out(tmp_path, {database: "", "proc/5/comm": "etcd\n", "proc/5/fd/3": "", f"proc/5/root/{etcdutl.PROGRAM}": ""})
    with pytest.raises(etcdutl.EtcdutlError, match="command not found"), etcdutl.etcdutl("etcd:3.7.0-0", without_ctr, tmp_path):
        pass
    (tmp_path / "proc/5/fd/4").symlink_to(tmp_path / database)
    with etcdutl.etcdutl("etcd:3.7.0-0", without_ctr, tmp_path) as program:
        assert program == str(tmp_path / "proc/5/root" / etcdutl.PROGRAM)


def test_another_runtime_pulls_through_crictl():
    calls = []

    def crictl(argv, _stdin=None):
        calls.append(" ".join(argv))
        return Result(0, '{"images": [{"repoTags": ["registry.k8s.io/pause:3.10.2"]}, {"repoTags": []}]}', "")

    images = ["registry.k8s.io/pause:3.10.2", "registry.k8s.io/etcd:3.7.0-0"]
    params = {
        "cri_socket": CRIO,
        "images": images,
        "exclude": [],
        "cluster_configuration": {},
        "version": "1.37.2",
        "repository": "",
        "address": "",
        "mirrors": "",
    }
    assert kubeadm_images.lacking(params, crictl) == images[1:]
    kubeadm_images.pull(params, images[1], crictl)
    assert calls[1] == f"crictl --runtime-endpoint {CRIO} --image-endpoint {CRIO} pull {images[1]}"
