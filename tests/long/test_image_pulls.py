# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No pod is evicted whose image cannot be had again."""

from __future__ import annotations

import json
import tarfile

import pytest
from harness import client, machines, steps
from harness.commands import STATE
from harness.inventory import load
from harness.machines import CP1, NETWORK, W1, Machine
from harness.waiting import wait_for

SMALL = (CP1, W1)
OUTSIDE = Machine("outside", f"{NETWORK.addresses}90")
REGISTRY, LOGIN = f"{OUTSIDE.address}:5000", ("lab", "lab-only")
IMAGE = f"{REGISTRY}/shop/web:1"
CTR = ("ctr", "--namespace=k8s.io", "images")
IN_NAMESPACE = "--namespace=pulling"
POD = {
    "imagePullSecrets": [{"name": "login"}],
    "terminationGracePeriodSeconds": 1,
    "securityContext": {"runAsNonRoot": True, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}},
    "containers": [{"name": "web", "image": IMAGE, "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}],
}


def load_image(node, directory):
    """The pause image with another ID: a kubelet asks all pods for credentials that one has needed for an ID."""
    with tarfile.open(STATE / "bundle/images/pause.tar") as archive:
        archive.extractall(directory / "image", filter="data")

    def blob(descriptor):
        return f"blobs/{descriptor['digest'].replace(':', '/')}"

    manifest = load(directory / "image" / blob(load(directory / "image/index.json")["manifests"][0]))
    (directory / "config.json").write_text(json.dumps({**load(directory / "image" / blob(manifest["config"])), "author": "shop"}))
    layers = [f"image/{blob(one)}" for one in manifest["layers"]]
    (directory / "manifest.json").write_text(json.dumps([{"Config": "config.json", "RepoTags": [IMAGE], "Layers": layers}]))
    with tarfile.open(directory / "web.tar", "w") as archive:
        for name in ("manifest.json", "config.json", *layers):
            archive.add(directory / name, name)
    machines.docker("cp", directory / "web.tar", f"{node.container}:/root/web.tar")
    node.run(*CTR, "import", "/root/web.tar")


def write_login(password):
    words = ("create", "secret", "docker-registry", "login", f"--docker-server={REGISTRY}", f"--docker-username={LOGIN[0]}", f"--docker-password={password}")
    client.kubectl("apply", IN_NAMESPACE, "--filename=-", stdin=client.kubectl(*words, "--dry-run=client", "--output=json"))


def pods():
    return {pod["metadata"]["name"]: pod["spec"]["nodeName"] for pod in client.not_terminating("pods", IN_NAMESPACE)}


@pytest.fixture(autouse=True)
def application(cluster, tmp_path):
    """It runs on the worker, which alone has its image."""
    steps.run_applications()
    machines.create(OUTSIDE)
    OUTSIDE.install("apache2-utils", "docker-registry")
    OUTSIDE.run("htpasswd", "-Bbc", "/etc/docker/registry/logins", *LOGIN)
    storage, auth = {"filesystem": {"rootdirectory": "/var/lib/docker-registry"}}, {"htpasswd": {"realm": "lab", "path": "/etc/docker/registry/logins"}}
    OUTSIDE.write("/etc/docker/registry/config.yml", json.dumps({"version": "0.1", "storage": storage, "http": {"addr": ":5000"}, "auth": auth}))
    OUTSIDE.run("systemctl", "restart", "docker-registry")
    for node in SMALL:
        node.write(f"/etc/containerd/certs.d/{REGISTRY}/hosts.toml", f'server = "http://{REGISTRY}"\n')
    wait_for("the registry", lambda: "docker-registry" in OUTSIDE.run("ss", "-ltnp"), seconds=30)
    load_image(W1, tmp_path)
    W1.run(*CTR, "push", "--local", "--plain-http", f"--user={':'.join(LOGIN)}", IMAGE)
    W1.run("crictl", "rmi", IMAGE)
    labels = {"team": "shop", "pod-security.kubernetes.io/enforce": "restricted"}
    client.kubectl("apply", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "pulling", "labels": labels}}))
    write_login(LOGIN[1])
    spec = {"selector": {"matchLabels": {"app": "web"}}, "template": {"metadata": {"labels": {"app": "web"}}, "spec": POD}}
    client.kubectl("cordon", CP1.name)
    client.kubectl(
        "apply", IN_NAMESPACE, "--filename=-", stdin=json.dumps({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec})
    )
    client.kubectl("rollout", "status", "deployment/web", IN_NAMESPACE, "--timeout=120s", "--request-timeout=0")
    client.kubectl("uncordon", CP1.name)
    yield
    client.kubectl("delete", "namespace", "pulling", "--timeout=120s", "--request-timeout=0")
    for node in SMALL:
        node.run("rm", "-r", f"/etc/containerd/certs.d/{REGISTRY}")
    machines.destroy(OUTSIDE)


@steps.needs(steps.INPUTS, SMALL)
def test_a_reboot_stops_before_the_eviction(cluster, tmp_path):
    before, booted = pods(), W1.booted_at()
    (name,) = before

    def assert_stops(why):
        cluster.fails("reboot", "--limit=w1", reboot_all="yes").says(f"nothing is evicted from w1: pulling/{name} needs {IMAGE}, which cp1 cannot pull .*{why}")
        assert (pods(), client.cordoned(), W1.booted_at()) == (before, [], booted)

    write_login("wrong")
    assert_stops("(?i:unauthorized)")
    write_login(LOGIN[1])
    OUTSIDE.run("rm", "-r", "/var/lib/docker-registry/docker/registry/v2/repositories/shop/web/_manifests/tags/1")
    assert_stops("not found")

    # Offline, with the image on the other node.
    OUTSIDE.run("systemctl", "stop", "docker-registry")
    load_image(CP1, tmp_path)
    cluster.run("reboot", "--limit=w1", reboot_all="yes")
    assert list(pods().values()) == [CP1.name]
    steps.assert_works(SMALL)
