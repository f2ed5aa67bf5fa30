# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pulls that fail, and the input that is to be corrected."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import DIRECTORY, advice, files_of, with_advice

MIRROR = "https://127.0.0.2:5443"
FAILED = 'rpc error: code = Unknown desc = failed to pull and unpack image "registry.k8s.io/k8s/pause:1": failed to resolve image: '
ASKED = f'failed to do request: Head "{MIRROR}/v2/k8s/pause/manifests/1?ns=%5BREDACTED%5D": '
# What the kubelet's interface of containerd 2.3.7 answered, with registries and proxies that refuse.
SAID = [
    (
        "pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials",
        f"cluster_registry_mirrors: {MIRROR} (for the images of registry.k8s.io) does not accept the login, or wants one; write `username` and `password`",
    ),
    (
        "failed to authorize: failed to fetch anonymous token: unexpected status from GET request to "
        "https://127.0.0.2:5444/token?scope=repository%3Ak8s%2Fpause%3Apull&service=lab: 401 Unauthorized",
        "does not accept the login, or wants one",
    ),
    (f"{ASKED}tls: failed to verify certificate: x509: certificate signed by unknown authority", "has a certificate of an unknown CA; write that CA as `ca`"),
    (f"{ASKED}remote error: tls: certificate required", "does not accept the client certificate, or wants one; write it with its key"),
    (f"{ASKED}proxyconnect tcp: dial tcp 127.0.0.1:9: connect: connection refused", "cluster_https_proxy: the HTTP proxy does not let containerd reach"),
    (f"{ASKED}http: server gave HTTP response to HTTPS client", "answers without TLS; write http:// in the `url`"),
    (f"{ASKED}EOF", "cannot be reached"),
    # A proxy's own answer, without its number.
    (f"{ASKED}Service Unavailable", "cluster_https_proxy: the HTTP proxy does not let containerd reach"),
    (f"{ASKED}Proxy Authentication Required", "cluster_https_proxy: the HTTP proxy does not let containerd reach"),
    (f"{ASKED}dial tcp: lookup registry.lab.test on 10.255.255.53:53: no such host", "cannot be reached; write an endpoint that can, or the HTTP proxy"),
]


@pytest.fixture(name="root")
def node_with_a_mirror(tmp_path: Path) -> Path:
    directory = tmp_path / DIRECTORY.lstrip("/") / "registry.k8s.io"
    directory.mkdir(parents=True)
    (directory / "hosts.toml").write_text(files_of({"registry": "registry.k8s.io", "endpoints": [{"url": MIRROR}]})[-1].content)
    return tmp_path


@pytest.mark.parametrize(("words", "told"), SAID, ids=[words[-40:] for words, _told in SAID])
def test_the_input_that_a_failed_pull_is_about(root: Path, words: str, told: str) -> None:
    assert told in advice(FAILED + words, root) and MIRROR in advice(FAILED + words, root)


def test_a_registry_that_nothing_is_said_of(tmp_path: Path) -> None:
    said = FAILED + SAID[0][0]
    assert advice(said, tmp_path).startswith("cluster_registry_mirrors: registry.k8s.io does not accept the login")
    # A line for each registry, whatever the number of its images.
    others = said.replace("registry.k8s.io/k8s/pause:1", "calico/node:v3.33.0")
    assert [line.split()[1] for line in advice(f"{said}\n{said}\n{others}", tmp_path).splitlines()] == ["registry.k8s.io", "docker.io"]


def test_other_failures_are_left_as_they_are(root: Path) -> None:
    for said in ("dial tcp 192.0.2.10:6443: connect: connection refused", f"{FAILED}registry.k8s.io/k8s/pause:1: not found"):
        assert with_advice(said, root) == said


def test_in_the_words_of_kubeadm() -> None:
    """As pullImage in cmd/kubeadm/app/preflight/checks.go and PullImage in app/util/runtime/runtime.go of 1.37.2 put them together."""
    image = "failed to pull image registry.k8s.io/k8s/pause:1: "
    preflight = f"error: error execution phase preflight: [preflight] Some fatal errors occurred:\n\t[ERROR ImagePull]: {image * 2}{FAILED}{SAID[0][0]}\n"
    failure = KubeadmError("kubeadm init", Result(1, "", preflight))
    assert str(failure).splitlines()[-1].startswith("cluster_registry_mirrors: registry.k8s.io does not accept the login")


@pytest.mark.parametrize(
    ("image", "told"),
    [
        ("coredns:v1.14.2", "write `dns: {imageRepository: harbor.example.org/k8s-proxy/coredns}` into cluster_kubeadm_config"),
        ("coredns/coredns:v1.14.2", "harbor.example.org/k8s-proxy/coredns lacks an image of Kubernetes; correct the path"),
        ("kube-proxy:v1.37.2", "harbor.example.org/k8s-proxy lacks an image of Kubernetes; correct the path"),
    ],
)
def test_an_image_that_the_repository_lacks(root: Path, image: str, told: str) -> None:
    name = f"harbor.example.org/k8s-proxy/{image}"
    for said in (f'failed to pull and unpack image "{name}": {name}: not found', f"Failed to pull image {name}: ctr: {name}: not found"):
        assert advice(said, root).startswith("cluster_image_repository: ") and told in advice(said, root)
