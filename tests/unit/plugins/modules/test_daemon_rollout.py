# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kube-proxy gets new settings while a node is down."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration import Failed
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_upload

from builders.machines import objects


class Cluster:
    """Six nodes of which w2 is down, and a controller that replaces pods only while fewer than maxUnavailable are unavailable."""

    def __init__(self, available: int) -> None:
        self.available, self.allowed = available, [1]
        self.daemon_set: dict[str, Any] = {"metadata": {}, "spec": {}}
        self.asked: list[str] = []
        self.pod = next(pod for pod in objects("drain/pods.json") if pod["metadata"]["name"].startswith("kube-proxy"))
        self.pod["status"]["conditions"] = [{"type": "Ready", "status": "False"}]

    def run(self, argv: Sequence[str], _stdin: str | None, _seconds: float) -> Result:
        found: list[Any] = []
        self.asked += argv
        if "patch" in argv and "maxUnavailable" in argv[-1]:
            self.allowed.append(json.loads(argv[-1])["spec"]["updateStrategy"]["rollingUpdate"]["maxUnavailable"])
        elif "daemonset/kube-proxy" in argv:
            found = [self.daemon_set]
        elif "nodes" in argv:
            found = [{"metadata": {"name": "w2"}, "status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}]
        elif "pods" in argv:
            found = [self.pod]
        elif "-f" in argv:
            status = {"desiredNumberScheduled": 6, "updatedNumberScheduled": 5 if self.allowed[-1] > 1 else 0, "numberAvailable": self.available}
            found = [{"kind": "DaemonSet", "metadata": {"name": "kube-proxy", "namespace": "kube-system"}, "spec": {"selector": {}}, "status": status}]
        return Result(0, json.dumps({"kind": "List", "items": found}), "")

    def roll_out(self) -> None:
        kubeadm_upload.roll_out(Kubectl("admin.conf", Deadline(0.01), runner=self.run), True, [])


def test_the_rollout_passes_over_a_node_that_is_down() -> None:
    cluster = Cluster(available=5)
    cluster.roll_out()
    assert cluster.allowed == [1, 2, 1]


@pytest.mark.parametrize(("now", "annotations"), [("10%", {}), (2, {"quorum.kubeadm/max-unavailable": '"10%"'})], ids=["first run", "after a kill"])
def test_the_owners_pace_of_rollouts_stays(now: object, annotations: dict[str, str]) -> None:
    cluster = Cluster(available=5)
    spec = {"minReadySeconds": 30, "updateStrategy": {"rollingUpdate": {"maxUnavailable": now}}}
    cluster.daemon_set = {"metadata": {"annotations": annotations}, "spec": spec}
    cluster.roll_out()
    assert list(map(str, cluster.allowed[1:])) == ["2", "10%"]
    assert "minReadySeconds" not in "".join(cluster.asked)


def test_a_pod_that_fails_on_another_node_still_stops_it() -> None:
    cluster = Cluster(available=4)
    with pytest.raises(Failed, match="DaemonSet kube-system/kube-proxy"):
        cluster.roll_out()
    assert cluster.allowed == [1, 2, 1]


def test_the_pod_that_cannot_end_there_causes_no_further_restart() -> None:
    configuration = {"metadata": {"managedFields": [{"time": "2026-11-28T17:00:00Z"}]}}
    pod: dict[str, Any] = {"metadata": {}, "status": {"startTime": "2026-11-28T16:00:00Z"}}
    assert kubeadm_upload.is_stale(configuration, [pod])
    assert not kubeadm_upload.is_stale(configuration, [{**pod, "metadata": {"deletionTimestamp": "2026-11-28T17:00:30Z"}}])
