# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is refused before anything is fetched."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import ARCHITECTURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages import fetching as packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import INPUT_NAMES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import _images
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import cache_of

PUSH = "bundle_push"
OVERWRITE = "bundle_overwrite"
REFRESH = "bundle_refresh"
VERIFY_IMAGE = "verify_image"
TEST_IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.66.1"
# The first with --preserve-digests.
OLDEST_SKOPEO = (1, 6)
WITH_SKOPEO = "Debian 12, Ubuntu 24.04, EL 9 or later"
# Keys and certificates that decide nothing here. The machine with internet access need not be able to read them.
UNUSED = ("statistics_", "proxy_check_certificate", "files", "encryption_", "snapshot_s3", "measure_urls", "gates", "authentication_config")


def matters(problem: Problem) -> bool:
    """Whether the problem of an input stands in the way of a bundle."""
    return not (problem.subject in INPUT_NAMES and problem.subject.removeprefix("cluster_").startswith(UNUSED))


def check_wishes(situation: Situation) -> Iterator[Problem]:
    inputs, words = situation.inputs, situation.request.words
    if not inputs.bundle_path and "cluster_bundle_path" not in situation.refused_inputs:
        yield Problem("cluster_bundle_path", "is not set", "write the directory for the bundle, such as /srv/bundle")
    if inputs.pod_network == "manifests" and not inputs.pod_network_manifests and "cluster_pod_network_manifests" not in situation.refused_inputs:
        yield Problem("cluster_pod_network_manifests", "is empty, and cluster_pod_network is manifests", "write the manifests' paths or URLs")
    if words.get(PUSH) and not re.fullmatch(r"(https?://)?(localhost|[\w.-]+\.[\w-]+|[\w.-]+:\d+)(/[a-z0-9._-]+)*/?", str(words[PUSH])):
        yield Problem(
            f"-e {PUSH}", "is not a registry", "write HOST[:PORT][/PATH], such as registry.example.org/k8s, and its login into cluster_registry_mirrors"
        )
    yield from (Problem(VERIFY_IMAGE, *fault) for fault in _images([str(words.get(VERIFY_IMAGE) or TEST_IMAGE)]))


def check_path(situation: Situation) -> Iterator[Problem]:
    """Only of a new bundle: check mode can verify one that is read-only."""
    path = situation.inputs.bundle_path
    if path and not bundle_layout.directories(path):
        nearest = next(filter(os.path.lexists, (cache_of(path) / "files").parents), "/")
        if not os.path.isdir(nearest):
            yield Problem("cluster_bundle_path", f"{nearest} is not a directory", "write the directory for the bundle")
        elif not os.access(nearest, os.W_OK | os.X_OK):
            yield Problem("cluster_bundle_path", f"you cannot write to {nearest}", "make the bundle's directory yours, or write another, such as ~/bundle")


def check_controller(situation: Situation) -> Iterator[Problem]:
    system = os.uname()
    if system.sysname != "Linux" or system.machine not in ARCHITECTURES:
        yield Problem("this machine", f"is {system.sysname} on {system.machine}, and cannot run kubeadm", "make the bundle on Linux for amd64 or arm64")
    if not shutil.which("skopeo"):
        write = f"run `apt install skopeo` or `dnf install skopeo` on {WITH_SKOPEO}; the package of Ubuntu 22.04 is too old"
        yield Problem("skopeo", "is not installed on this machine", write)
    elif (found := re.search(r"(\d+)\.(\d+)", run(["skopeo", "--version"], timeout=60).stdout)) and tuple(map(int, found.groups())) < OLDEST_SKOPEO:
        write = f"install {'.'.join(map(str, OLDEST_SKOPEO))} or later, or make the bundle on a machine or in a container with {WITH_SKOPEO}"
        yield Problem("skopeo", f"has version {found[0]}", write)
    yield from packages.problems(situation.inputs, None if situation.said(REFRESH) else cache_of(situation.inputs.bundle_path) / "packages")
