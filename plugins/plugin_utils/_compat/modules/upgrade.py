# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.upgrade had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.upgrade import (
    COMPONENTS,
    ETCD,
    IMAGES,
    MANIFESTS,
    PROGRAMS,
    WORKER_IMAGES,
    Mode,
    NodeVersions,
    Upgrade,
    Visit,
    control_plane_version,
    etcd_release,
    is_mixed,
    joining_version,
    minor,
    older,
    room_mb,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.steps import (
    KUBEADM_ETCD,
    OLDEST_ETCD,
    etcd_problems,
    next_upgrade,
    path,
    path_problems,
)

__all__ = [
    "COMPONENTS",
    "ETCD",
    "IMAGES",
    "KUBEADM_ETCD",
    "MANIFESTS",
    "OLDEST_ETCD",
    "PROGRAMS",
    "WORKER_IMAGES",
    "Mode",
    "NodeVersions",
    "Upgrade",
    "Visit",
    "control_plane_version",
    "etcd_problems",
    "etcd_release",
    "is_mixed",
    "joining_version",
    "minor",
    "next_upgrade",
    "older",
    "path",
    "path_problems",
    "room_mb",
]
