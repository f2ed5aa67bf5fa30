# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade: which versions a cluster passes through, which nodes still have what to do, and how each of them is brought on.

All of it is told by what is there: kubeadm-config, the images of the static pods, the kubelets. A run that was killed has left no other trace.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Literal, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release

Mode = Literal["apply", "node", "none"]

# A control plane's components whose image has Kubernetes' own version as its tag.
COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
ETCD = "etcd"


class NodeVersions(NamedTuple):
    """What of Kubernetes there is on a node; None where it could not be read."""

    host: str
    control_plane: bool
    kubelet: str | None
    """The program."""
    running: str | None
    """The kubelet that last spoke to the cluster."""
    components: Mapping[str, str]
    """Tags of the static pods' images by component, without `v`: `{"kube-apiserver": "1.36.4", "etcd": "3.6.11-0"}`."""

    def api_server(self) -> str | None:
        """The version of its API server; None on a worker."""
        return self.components.get(COMPONENTS[0])

    def behind(self, version: str) -> bool:
        """Whether anything on the node has still to be brought to this version."""
        return self.control_plane_behind(version) or self.kubelet_behind(version)

    def control_plane_behind(self, version: str) -> bool:
        """Whether its static pods have."""
        return self.control_plane and any(older(self.components.get(name), version) for name in COMPONENTS)

    def kubelet_behind(self, version: str) -> bool:
        """Whether its kubelet has, the program or the one that runs."""
        return older(self.kubelet, version) or older(self.running, version)


class Visit(TypedDict):
    """What an upgrade does on one node."""

    mode: Mode
    """How kubeadm is called there; `none` where only programs are replaced."""
    drain: bool


class EtcdStep(TypedDict):
    """The patch release of etcd that members get, one at a time, before the first node is upgraded."""

    images: dict[str, str]
    """By host."""
    bundle: str
    """The bundle that has the image; empty where it is pulled."""
    bundles: dict[str, str]
    """Its directory for each host's architecture."""
    others: list[str]
    """The other components with images in that bundle, which are not loaded."""


class Upgrade(TypedDict):
    """What an upgrade does next; `nodes` holds those that have something to do, and is empty where all is done."""

    there: str
    version: str
    further: list[str]
    """The versions of the path that come after this one."""
    own_etcd: bool
    """Whether kubeadm brings the etcd of the version: the user has written no tag of its image, or no longer."""
    snapshot: str
    """The name of the snapshot of etcd. Once an API server has the version, it may have converted what is stored, so those from before go by another name."""
    nodes: dict[str, Visit]
    etcd: EtcdStep | None


def older(version: str | None, than: str) -> bool:
    """Whether a version is known, and lower than another; a text that is no version (a custom tag) is not."""
    there = release(version.partition("-")[0]) if version else None
    return there is not None and there < (release(than) or ())


def differs(version: str | None, other: str) -> bool:
    """Whether a version is known, and is another release; a vendor's suffix does not count."""
    there = release(version.partition("-")[0]) if version else None
    return there is not None and there != release(other)


def minor(version: str) -> int:
    """The second number of a version."""
    return (release(version) or (0, 0, 0))[1]


def etcd_release(text: str) -> tuple[int, ...] | None:
    """The version in a tag of etcd's image (`3.6.11-0`), or as a member tells it."""
    return release(text.removeprefix("v").partition("-")[0])


def control_plane_version(nodes: Iterable[NodeVersions], configured: str) -> str:
    """The version that the control plane has: kubeadm-config's, or a component's that a killed `upgrade apply` has raised already."""
    tags = [node.components.get(name, "").partition("-")[0] for node in nodes for name in COMPONENTS]
    return max([configured, *tags], key=lambda version: release(version) or ())


# MiB: the programs of a bundle or of the packages (unpacked beside the old ones), the images of a control plane and of a worker, and manifests.
# Measured of 1.37.2: programs 220, images unpacked 480 and 170; upstream's are a third larger.
PROGRAMS, IMAGES, WORKER_IMAGES, MANIFESTS = 300, 700, 300, 50


def room_mb(place: str, control_plane: bool, etcd_mb: int) -> int:
    """How much a new version may take in a place, MiB; kubeadm copies etcd's data below /etc/kubernetes (phases/upgrade/staticpods.go)."""
    return {
        "/usr/bin": PROGRAMS,
        "/var/lib/containerd": IMAGES if control_plane else WORKER_IMAGES,
        "/etc/kubernetes": MANIFESTS + (etcd_mb if control_plane else 0),
        "/var/lib/etcd": etcd_mb,
    }.get(place, 0)


def is_mixed(nodes: Iterable[NodeVersions], configured: str) -> bool:
    """Whether an upgrade is under way: not everything has the version of kubeadm-config."""
    return any(differs(version, configured) for node in nodes for version in (node.kubelet, node.running, *map(node.components.get, COMPONENTS)))


def only_ahead(nodes: Sequence[NodeVersions], configured: str) -> list[str]:
    """The hosts whose kubelet is newer than the control plane, unless an upgrade has begun."""
    if control_plane_version(nodes, configured) != configured or any(node.behind(configured) for node in nodes):
        return []
    return [node.host for node in nodes if differs(node.kubelet, configured) or differs(node.running, configured)]


def joining_version(control_plane: bool, nodes: Iterable[NodeVersions], configured: str) -> str:
    """The version that a node joins with: a control plane gets kubeadm-config's, a worker the oldest API server's, which its kubelet must not be ahead of."""
    servers = [server for node in nodes if (server := node.api_server()) and release(server)]
    return configured if control_plane or not servers else min(servers, key=lambda version: release(version) or ())
