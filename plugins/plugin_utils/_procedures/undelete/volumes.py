# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of the volume of a claim that is undeleted. No backup of etcd has its data."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject


class Fate(NamedTuple):
    action: Literal["bind", "release", "create", "lost"]
    """`release` frees a volume of its deleted claim, and `create` registers retained storage again."""
    why: str = ""


def _storage(volume: KubernetesObject) -> Any:
    spec = volume["spec"]
    if "csi" in spec:
        return spec["csi"]["driver"], spec["csi"]["volumeHandle"]
    return [spec.get(field) for field in ("nodeAffinity", "local", "hostPath", "nfs", "iscsi", "fc", "rbd", "cephfs", "flexVolume")]


def fate(claim: KubernetesObject, backed_up: KubernetesObject | None, volumes: Mapping[str, KubernetesObject]) -> Fate:
    """`backed_up` is the claim's volume in the backup, and `volumes` are the cluster's."""
    name = claim["spec"]["volumeName"]
    if (volume := volumes.get(name)) is None:
        if not backed_up or backed_up["spec"].get("persistentVolumeReclaimPolicy") != "Retain":
            return Fate("lost", f"its volume {name} was deleted, with its data")
        twin = next((other for other, one in volumes.items() if _storage(one) == _storage(backed_up) and "nfs" not in one["spec"]), None)
        return Fate("lost", f"the storage of its volume {name} is now the volume {twin}") if twin else Fate("create")
    holder, phase = volume["spec"].get("claimRef") or {}, volume.get("status", {}).get("phase")
    if holder and (holder.get("namespace"), holder.get("name")) != (claim["metadata"]["namespace"], claim["metadata"]["name"]):
        return Fate("lost", f"its volume {name} now belongs to the claim {holder.get('namespace')}/{holder.get('name')}")
    is_retained = volume["spec"].get("persistentVolumeReclaimPolicy") == "Retain"
    # A volume that could not be deleted has failed, and may still have its data.
    if "deletionTimestamp" in volume["metadata"] or (holder.get("uid") and not is_retained and phase != "Failed"):
        return Fate("lost", f"its volume {name} is being deleted, with its data")
    return Fate("release" if holder.get("uid") else "bind")
