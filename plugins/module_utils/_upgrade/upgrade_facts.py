# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an upgrade has to know of a node before it begins: the size of etcd's data, and which APIs are in use that a later version does not have."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Callable, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.old_manifests import OLD_MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import lasting_kubelet_flags
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation

SNAPSHOTS = "var/lib/quorum.kubeadm/snapshots"
METRIC = "apiserver_requested_deprecated_apis"
_LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')
# The fields of a pod that name an API object (HasAPIObjectReference in pkg/api/pod/util.go of Kubernetes).
_REFERENCE = re.compile(
    r"serviceAccount(Name|Token)?|imagePullSecrets|(secret|configMap)(Ref|KeyRef)?|resourceClaims"
    r"|csi|glusterfs|persistentVolumeClaim|ephemeral|azureFile|clusterTrustBundle|podCertificate"
)


class DeprecatedApi(NamedTuple):
    """An API that somebody has asked an API server for since it was started, and that a release removes."""

    group: str
    version: str
    resource: str
    removed_release: str


class UpgradeFacts(TypedDict):
    """What is asked of a node before an upgrade."""

    etcd_mb: int
    deprecated_apis: list[DeprecatedApi]
    metrics_problem: str | None
    kubelet_flags: list[str]
    referring_pods: list[str]
    selinux: bool
    previous: dict[str, str]
    snapshots: list[str]


def parse_deprecated_apis(metrics: str) -> list[DeprecatedApi]:
    """Read the deprecated APIs in use out of an API server's `/metrics`; those without a release that removes them are left out.

    The metric is described in staging/src/k8s.io/apiserver/pkg/endpoints/metrics/metrics.go of Kubernetes. A subresource counts as its resource.
    """
    found: dict[DeprecatedApi, None] = {}
    for line in metrics.splitlines():
        if line.startswith(METRIC + "{"):
            labels = dict(_LABEL.findall(line[: line.rindex("}")]))
            if labels.get("removed_release") and float(line.rsplit(" ", 1)[1]) > 0:
                found[DeprecatedApi(labels.get("group", ""), labels.get("version", ""), labels.get("resource", ""), labels["removed_release"])] = None
    return sorted(found)


def size_mb(directory: Path) -> int:
    """Return what the files below a directory take on the disk, in MiB, rounded up; 0 where there is none."""
    total = 0
    for parent, _directories, files in os.walk(directory):
        for file in files:
            try:
                total += os.lstat(os.path.join(parent, file)).st_blocks * 512
            except FileNotFoundError:  # etcd removes old logs while it runs
                continue
    return -(-total // 2**20)


def referring_pods(root: Path) -> list[str]:
    """Return the manifests of static pods that refer to API objects. Such a pod gets no mirror pod, so the API does not show it."""
    return [
        file.name
        for file in sorted((root / MANIFESTS).glob("[!.]*"))
        if file.is_file() and any(entry.path[:1] == ("spec",) and any(map(_REFERENCE.fullmatch, entry.path)) for entry in yaml_reader.scalars(text_of(file)))
    ]


def previous_versions(root: Path) -> dict[str, str]:
    """Return, for each version that this control plane was upgraded to, the one before."""
    return {file.parent.name: emulation.version(text_of(file)) for file in (root / OLD_MANIFESTS).glob("*/kube-apiserver.yaml")}


def read_upgrade_facts(root: Path, metrics: Callable[[], str] | None) -> UpgradeFacts:
    """Read a node; `metrics` asks the API server on it, None where there is none, and raises OSError with the reason when it does not tell."""
    problem, apis = None, []
    if metrics is not None:
        try:
            apis = parse_deprecated_apis(metrics())
        except OSError as error:
            problem = str(error)
    return UpgradeFacts(
        etcd_mb=size_mb(root / ETCD_DATA),
        deprecated_apis=apis,
        metrics_problem=problem,
        kubelet_flags=lasting_kubelet_flags(root),
        referring_pods=referring_pods(root),
        selinux=(root / "sys/fs/selinux/enforce").exists(),
        previous=previous_versions(root),
        snapshots=[f"/{SNAPSHOTS}/{file.name}" for file in sorted((root / SNAPSHOTS).glob("before-*.db"))],
    )
