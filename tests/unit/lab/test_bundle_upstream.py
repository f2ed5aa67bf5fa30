# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's call of quorum.kubeadm.bundle."""

from __future__ import annotations

import functools
import http.server
import socket
import threading
import time
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.lab.bundle import upstream
from ansible_collections.quorum.kubeadm.lab.bundle.versions import RELEASES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import checks, programs

RELEASE = RELEASES["1.37.2"]


def test_the_flags_become_valid_inputs() -> None:
    base = {"kubernetes": "http://files.test/dl", "registry.k8s.io": "127.0.0.1:5000/k8s", "quay.io": "registry.test"}
    read = read_inputs({"cp1": upstream.inputs(RELEASE, base, Path("/cache"), lab=True)})
    assert read.problems == []
    assert read.cluster.bundle_mirrors == {
        "https://dl.k8s.io/release": "http://files.test/dl",
        "registry.k8s.io": "http://127.0.0.1:5000/k8s",
        "quay.io": "https://registry.test",
    }


def test_the_playbook_fetches_the_versions_that_the_lab_compiles() -> None:
    compiled = (RELEASE.containerd, RELEASE.runc, RELEASE.cni_plugins, RELEASE.cri_tools, RELEASE.agnhost_image)
    assert compiled == (programs.CONTAINERD, programs.RUNC, programs.CNI_PLUGINS, programs.CRI_TOOLS, checks.TEST_IMAGE)


def test_upstream_is_reachable_when_it_has_this_version(tmp_path: Path) -> None:
    (directory := tmp_path / f"v1.37.2/bin/linux/{upstream.architecture()}").mkdir(parents=True)
    (directory / "kubeadm.sha256").touch()
    with http.server.HTTPServer(("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(tmp_path))) as server:
        for version in ("1.37.2", "1.36.5"):
            threading.Thread(target=server.handle_request, daemon=True).start()
            assert upstream.reachable(RELEASES[version], {"kubernetes": f"http://127.0.0.1:{server.server_port}"}) is (version == "1.37.2")


def test_a_server_that_says_nothing_is_not_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(upstream, "PROBE_SECONDS", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        started = time.monotonic()
        assert not upstream.reachable(RELEASE, {"kubernetes": f"http://127.0.0.1:{silent.getsockname()[1]}"})
        assert time.monotonic() - started < 60


def test_every_image_of_kubeadm_and_of_the_pod_network_is_wanted() -> None:
    assert upstream.images(RELEASE) == {
        "kube-apiserver": "registry.k8s.io/kube-apiserver:v1.37.2",
        "kube-controller-manager": "registry.k8s.io/kube-controller-manager:v1.37.2",
        "kube-scheduler": "registry.k8s.io/kube-scheduler:v1.37.2",
        "kube-proxy": "registry.k8s.io/kube-proxy:v1.37.2",
        "etcd": "registry.k8s.io/etcd:3.7.0-0",
        "etcd-later": f"registry.k8s.io/etcd:{MINORS[37].etcd_before}",
        "coredns": "registry.k8s.io/coredns/coredns:v1.14.6",
        "pause": "registry.k8s.io/pause:3.10.2",
        "agnhost": "registry.k8s.io/e2e-test-images/agnhost:2.66.1",
        "calico-cni": f"quay.io/calico/cni:v{RELEASE.calico}",
        "calico-node": f"quay.io/calico/node:v{RELEASE.calico}",
        "calico-kube-controllers": f"quay.io/calico/kube-controllers:v{RELEASE.calico}",
    }
