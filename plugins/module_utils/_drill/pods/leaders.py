# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make one control plane the leader of the controller manager and the scheduler, which have no way to hand over: pause all other candidates."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import Recipe
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject


def holders(leases: Iterable[KubernetesObject]) -> dict[str, str]:
    """The host name of each leader; empty while there is none."""
    return {one["metadata"]["name"]: (one["spec"].get("holderIdentity") or "").rpartition("_")[0] for one in leases}


def pause(processes: Mapping[str, Sequence[int]], leading: Collection[str]) -> Recipe:
    """A leader is killed at the end. If it continued, it would act beside its successor until it noticed."""
    return Recipe(
        [{"signal": "STOP", "ids": list(ids)} for ids in processes.values()],
        [{"signal": "KILL", "ids": list(ids), "gone": 5} if name in leading else {"signal": "CONT", "ids": list(ids)} for name, ids in processes.items()],
    )
