#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pull the images of a version of Kubernetes before they are needed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_images
short_description: Pull the images of a Kubernetes version in advance
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Pulls the missing images of C(kubeadm config images list) into containerd, from the registries that the node is configured with.
  - Run it before an upgrade, so that no node waits for a registry while it is out of service, and an unreachable registry is noticed early.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  version:
    description: The version of Kubernetes, without C(v). kubeadm has to be of the same minor version.
    type: str
    required: true
  repository:
    description: The registry and path of the Kubernetes images.
    type: str
    default: registry.k8s.io
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration. Only C(dns) and C(etcd) are used, which can override their images.
    type: dict
    default: {}
  exclude:
    description: Components whose images are not pulled, such as V(etcd) on workers.
    type: list
    elements: str
    default: []
  images:
    description: Images to pull instead of those that kubeadm lists.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  address:
    description: containerd's socket.
    type: path
    default: /run/containerd/containerd.sock
  cri_socket:
    description: The socket of a container runtime that is asked with C(crictl), such as CRI-O. O(address) and O(mirrors) are then not used.
    type: str
    default: ""
    version_added: 0.4.0
  mirrors:
    description: The directory with containerd's configuration of registries.
    type: path
    default: /etc/containerd/certs.d
"""

EXAMPLES = r"""
- name: Pull the images of the next version
  quorum.kubeadm.kubeadm_images:
    version: 1.37.2
    exclude: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler]
"""

RETURN = r"""
pulled:
  description: The images that were pulled, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: ["registry.k8s.io/kube-proxy:v1.37.2"]
"""

import json
import re
from functools import partial
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, checked, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import look
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import ask_runtime, component
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import cluster_configuration
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice


def ask(runner: Runner, *argv: str) -> str:
    """Return what a command prints; raise Refused with its own words when it fails."""
    return checked(lambda argv, stdin=None: ask_runtime(runner, argv), *argv)


def proxies(path: str = "/etc/containerd/proxy.env") -> dict[str, str]:
    """Return containerd's HTTP proxy as variables of the environment, for the ctr of containerd 1: that one pulls by itself."""
    return dict(re.findall(r'^(\w+)="(.*)"$', look(path).content or "", re.MULTILINE))


def present(params: Mapping[str, Any], runner: Runner) -> set[str]:
    """Return the names of the images that the node has."""
    if params.get("cri_socket"):
        # crictl's own timeout is 2 seconds, too few for a node with many images.
        listed = json.loads(ask(runner, *crictl(params), "--timeout=30s", "images", "--output", "json"))
        return {name for image in listed["images"] for name in image["repoTags"]}
    return set(ask(runner, "ctr", "--address", params["address"], "--namespace", "k8s.io", "images", "ls", "--quiet").split())


def crictl(params: Mapping[str, Any]) -> list[str]:
    """Return the beginning of a command; /etc/crictl.yaml may name another runtime."""
    return ["crictl", "--runtime-endpoint", params["cri_socket"], "--image-endpoint", params["cri_socket"]]


def lacking(params: Mapping[str, Any], runner: Runner) -> list[str]:
    """Return the images that the node is to have and has not."""
    own = {name: fields for name, fields in params["cluster_configuration"].items() if name in ("dns", "etcd")}
    document = cluster_configuration({**own, "kubernetesVersion": f"v{params['version']}", "imageRepository": params["repository"]})
    listed = params.get("images") or kubeadm(runner, ["config", "images", "list"], [document]).stdout.split()
    there = present(params, runner)
    return [image for image in listed if image not in there and component(image) not in params["exclude"]]


def pull(params: Mapping[str, Any], image: str, runner: Runner) -> None:
    """Pull one image."""
    ctr = ["ctr", "--address", params["address"], "--namespace", "k8s.io", "images", "pull", "--hosts-dir", params["mirrors"]]
    result = runner([*crictl(params), "pull", image] if params.get("cri_socket") else [*ctr, image])
    if result.rc != 0:
        # Before its last line, ctr tells of what is deprecated.
        said = (result.stderr.strip() or result.stdout.strip()).rpartition("\n")[2]
        raise Refused(with_advice(f"Failed to pull image {image}: {said}"))


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "version": {"type": "str", "required": True},
            "repository": {"type": "str", "default": "registry.k8s.io"},
            "cluster_configuration": {"type": "dict", "default": {}},
            "exclude": {"type": "list", "elements": "str", "default": []},
            "images": {"type": "list", "elements": "str", "default": []},
            "address": {"type": "path", "default": "/run/containerd/containerd.sock"},
            "cri_socket": {"type": "str", "default": ""},
            "mirrors": {"type": "path", "default": "/etc/containerd/certs.d"},
        },
        supports_check_mode=True,
    )
    with failing(module):
        images = lacking(module.params, run)
        for image in () if module.check_mode else images:
            pull(module.params, image, partial(run, extra_environment=proxies()))
    module.exit_json(changed=bool(images), pulled=images)


if __name__ == "__main__":
    main()
