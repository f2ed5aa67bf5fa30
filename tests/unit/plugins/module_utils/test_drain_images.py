# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes pull which images before a drain. tests/long/test_image_pulls.py has real kubelets."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.images import Pull, full_name, missing, puller, pulls


def pod(name="web", policy="IfNotPresent", **spec):
    containers = [{"name": "web", "image": "nginx:1", "imagePullPolicy": policy, "args": ["harm"], "securityContext": {"runAsUser": 7}}]
    return {
        "metadata": {"name": name, "namespace": "shop", "uid": name, "labels": {"app": "web"}},
        "spec": {"nodeName": "w1", "containers": containers, **spec},
    }


def pulling(pods, having=(), places=("w2", "w3", "w4", "w5")):
    nodes = {name: {"status": {"images": [{"names": ["docker.io/library/nginx:1"]}] if name in having else []}} for name in ("w1", *places)}
    return [one.node for one in pulls(pods, nodes, lambda _pod: places)]


@pytest.mark.parametrize(
    ("image", "name"),
    [
        ("nginx", "docker.io/library/nginx:latest"),
        ("team/app:1", "docker.io/team/app:1"),
        ("localhost:5000/app", "localhost:5000/app:latest"),
        ("quay.io/app:1@sha256:ab", "quay.io/app@sha256:ab"),
    ],
)
def test_an_image_is_named_as_by_the_runtime(image, name):
    assert full_name(image) == name


def test_only_nodes_that_may_need_the_registry_pull():
    everywhere = ("w1", "w2", "w3", "w4", "w5")
    assert pulling([pod(), pod("second")]) == ["w2", "w3", "w4"]
    assert pulling([pod()], having=("w2", "w3", "w4")) == ["w5"]
    assert pulling([pod()], having=everywhere) == []
    assert pulling([pod(imagePullSecrets=[{"name": "login"}])], having=everywhere, places=("w2",)) == ["w2"]
    assert pulling([pod(policy="Always")], having=everywhere, places=()) == ["w1"]


def test_an_image_that_came_from_another_repository_too_may_need_credentials():
    def pulled(*names):
        return bool(pulls([pod()], {"w2": {"status": {"images": [{"names": ["docker.io/library/nginx:1", *names]}]}}}, lambda _pod: ["w2"]))

    assert not pulled("docker.io/library/nginx@sha256:ab", "docker.io/library/import-2027-01-09@sha256:ab")
    assert pulled("private.example.org/nginx:1")


def test_the_pulling_pod_runs_nothing_and_serves_nobody():
    made = puller(Pull("w2", pod(), pod()["spec"]["containers"]), with_resources=False)
    (container,) = made["spec"]["containers"]
    assert ("args" in container, "app" in made["metadata"]["labels"], container["securityContext"]) == (False, False, {"runAsUser": 7})
    assert container["env"][0]["valueFrom"]["configMapKeyRef"]["name"] == made["metadata"]["name"]


@pytest.mark.parametrize(
    ("waiting", "lacking"),
    [
        ({"reason": "ContainerCreating"}, [("nginx:1", "")]),
        ({"reason": "ErrImagePull", "message": "not\nfound"}, [("nginx:1", "ErrImagePull: not found")]),
        ({"reason": "CreateContainerConfigError"}, []),
    ],
)
def test_only_a_step_after_the_pull_shows_that_the_image_is_there(waiting, lacking):
    pull = Pull("w2", pod(), pod()["spec"]["containers"])
    assert list(missing(pull, {"status": {"containerStatuses": [{"name": "pull-0", "state": {"waiting": waiting}}]}})) == lacking
    assert list(missing(pull, {"status": {}})) == [("nginx:1", "")]
