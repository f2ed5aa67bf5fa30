# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The supported minor versions of Kubernetes, one row each. docs/development/releasing.md#add-a-kubernetes-minor-version describes how to add one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple


class RemovedSetting(NamedTuple):
    """A setting in the ConfigMap kubeadm-config that a minor's kubeadm no longer accepts. Its feature gates are in the generated tables."""

    text: str
    """What to search for."""
    subject: str
    advice: str


class RemovedFeature(NamedTuple):
    """Something that workloads may use, and that a minor removes or turns off."""

    name: str
    """As module_utils/_upgrade/feature_use.py reports its users."""
    effect: str
    """What the minor does, as the end of a sentence."""
    advice: str
    refuses: bool = True
    """False only where what exists goes on working, also after a drain."""
    only_without: str = ""
    """A feature gate of the kubelet: unless it is off, nothing changes."""
    gate: str = ""
    """A feature gate that keeps the old behaviour, if it is off in the cluster."""


GIT_REPO = RemovedFeature("git_repo", "starts no pod with a gitRepo volume", "clone the repository in an init container")
STATIC_POD = RemovedFeature("static_pod_reference", "starts no static pod that refers to an API object", "use files of the host, or a DaemonSet")
_UNAMBIGUOUS = "write it without leading zeros, ::ffff: and bits beyond the prefix length"


class Minor(NamedTuple):
    """What every plan needs to know about a minor, and what only its release notes say. The rest is in releases/."""

    pause: str
    """The tag of kubeadm's pause image."""
    etcd: str
    """The tag of kubeadm's etcd image."""
    oldest_calico: tuple[int, int]
    """The first release of Calico that is tested with it (docs.tigera.io, system requirements of each release)."""
    oldest_containerd: tuple[int, int, int] | None = None
    oldest_etcd: Mapping[tuple[int, ...], tuple[int, ...]] = {}
    """For an upgrade to it: a minor of etcd, and the oldest release that members of that minor must have first."""
    removed_settings: tuple[RemovedSetting, ...] = ()
    etcd_before: str = ""
    """A published tag of etcd's image that satisfies `oldest_etcd`, where the kubeadm before installs an older one: `upgrade` raises the members to it."""
    removed_features: tuple[RemovedFeature, ...] = ()
    """Both where a feature is first off by default, and where it can no longer be turned on."""


MINORS: Mapping[int, Minor] = {
    31: Minor(pause="3.10", etcd="3.5.15-0", oldest_calico=(3, 29)),
    32: Minor(pause="3.10", etcd="3.5.16-0", oldest_calico=(3, 29)),
    33: Minor(pause="3.10", etcd="3.5.21-0", oldest_calico=(3, 30), removed_features=(GIT_REPO,)),
    34: Minor(
        pause="3.10.1",
        etcd="3.6.5-0",
        oldest_calico=(3, 30),
        # etcd 3.6 makes zombie members of those before 3.5.26 (etcd#20967); kubeadm does not check (kubeadm#3247).
        oldest_etcd={(3, 5): (3, 5, 26)},
        # Promoted to registry.k8s.io by k8s.io#9119.
        etcd_before="3.5.27-0",
        removed_features=(STATIC_POD,),
    ),
    35: Minor(
        pause="3.10.1",
        etcd="3.6.6-0",
        oldest_calico=(3, 30),
        oldest_etcd={(3, 5): (3, 5, 26)},
        removed_features=(
            RemovedFeature(
                "exec_probe",
                "enforces the timeout of exec probes",
                "check their timeoutSeconds before you remove the feature gate ExecProbeTimeout",
                only_without="ExecProbeTimeout",
            ),
        ),
    ),
    36: Minor(
        pause="3.10.2",
        etcd="3.6.8-0",
        oldest_calico=(3, 32),
        oldest_containerd=(2, 0, 0),
        oldest_etcd={(3, 5): (3, 5, 26)},
        removed_features=(
            GIT_REPO,
            RemovedFeature(
                "ambiguous_address",
                "rejects new objects with an ambiguous IP address or CIDR",
                _UNAMBIGUOUS,
                refuses=False,
            ),
            RemovedFeature("ambiguous_pod_address", "rejects new pods with an ambiguous IP address", _UNAMBIGUOUS, gate="StrictIPCIDRValidation"),
        ),
    ),
    37: Minor(
        pause="3.10.2",
        etcd="3.7.0-0",
        # Upstream tests 3.33; 3.32.1 has run with it in the lab.
        oldest_calico=(3, 32),
        oldest_containerd=(2, 0, 0),
        # etcd 3.7 wants every member to be at least 3.6.11 (etcd's upgrade_3_7 guide); kubeadm does not check.
        oldest_etcd={(3, 5): (3, 6, 11), (3, 6): (3, 6, 11)},
        # Not every release of etcd is promoted to registry.k8s.io. This one was, for kubeadm (kubernetes#138746).
        etcd_before="3.6.11-0",
        removed_settings=(
            RemovedSetting("kubeadm.k8s.io/v1beta3", "the API version v1beta3", "convert it to v1beta4 with `kubeadm config migrate` of Kubernetes 1.36"),
            RemovedSetting(
                "name: experimental-",
                "a flag of etcd that begins with experimental-",
                "delete it from cluster_kubeadm_config, and run `ansible-playbook quorum.kubeadm.reconfigure`",
            ),
        ),
        removed_features=(
            STATIC_POD,
            RemovedFeature(
                "shared_selinux_volume",
                "does not let pods with different SELinux labels share a volume on a node with SELinux",
                "set securityContext.seLinuxChangePolicy to Recursive in all of them",
                gate="SELinuxMount",
            ),
            RemovedFeature("alpha_scheduling", "cannot read objects of scheduling.k8s.io/v1alpha2", "delete them first"),
        ),
    ),
    38: Minor(
        pause="3.10.2",
        etcd="3.7.3-0",
        # No release of Calico names 1.38 yet; this is the newest.
        oldest_calico=(3, 33),
        oldest_containerd=(2, 0, 0),
        oldest_etcd={(3, 5): (3, 6, 11), (3, 6): (3, 6, 11)},
    ),
}
OLDEST, NEWEST = min(MINORS), max(MINORS)
# Older minors are for clusters that exist: upstream no longer maintains them.
OLDEST_FOR_NEW_CLUSTERS = 35
ADVICE_FOR_NEW_CLUSTERS = "write a version of " + ", ".join(f"1.{minor}" for minor in MINORS if minor >= OLDEST_FOR_NEW_CLUSTERS)


def advice_for_unsupported(minor: int) -> str:
    """What to do with a cluster whose minor version is not in the table."""
    if minor > NEWEST:
        return f"install a release of this collection that supports 1.{minor}, or add that version as docs/development/releasing.md describes"
    return f"first upgrade the cluster to 1.{OLDEST} with `kubeadm upgrade`, one minor version at a time"
