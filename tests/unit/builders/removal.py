# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of removal."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import ADDRESSES, CLUSTER, cluster, living, request


def member(name: str, healthy: bool = True, address: str = "", learner: bool = False) -> dict[str, Any]:
    return {"name": name, "peer_urls": [f"https://{address or ADDRESSES[name]}:2380"], "healthy": healthy, "learner": learner, "leader": False}


def nodes(*silent: str) -> list[dict[str, Any]]:
    return [{**one, "ready": one["name"] not in silent} for one in CLUSTER["nodes"]]


def removing(name: Any, **differs: Any) -> Plan:
    return make_plan(asked(name, **differs))


def asked(name: Any, **differs: Any) -> Any:
    return request(**{"procedure": "remove_node", "found": living(), "cluster": CLUSTER, "words": {"remove": name} if name is not None else {}, **differs})


def refused(name: Any, **differs: Any) -> list[str]:
    with pytest.raises(Refused) as refusal:
        removing(name, **differs)
    return [str(problem) for problem in refusal.value.problems]


def dead(*hosts: str) -> dict[str, Any]:
    """What is found, and what the cluster tells, when machines are dead."""
    return {
        "found": {**living(), **dict.fromkeys(hosts)},
        "cluster": cluster(nodes=nodes(*hosts), etcd_members=[{**one, "healthy": one["name"] not in hosts} for one in CLUSTER["etcd_members"]]),
    }
