# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of addons."""

from __future__ import annotations

import copy
import json
from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import addons
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl

CAPTURED = json.loads((Path(__file__).parents[1] / "fixtures/cluster_wait/kubernetes_1.37.json").read_text(encoding="utf-8"))
PROXY = CAPTURED["kube-proxy"]["pods"][0]
STARTED = datetime(2026, 11, 23, 15, 35, 16, tzinfo=timezone.utc).timestamp()
LOG = 'err="open /proc/sys/net/netfilter/nf_conntrack_max: no such file or directory"'


def pod(addon, node="cp1", **container):
    made = copy.deepcopy(PROXY)
    made["metadata"].update(name=f"{addon}-{node}", labels={"k8s-app": addon})
    made["spec"]["nodeName"] = node
    made["status"]["containerStatuses"][0].update(container)
    return made


def crashing(addon, node="cp1"):
    return pod(addon, node, ready=False, state={"waiting": {"reason": "CrashLoopBackOff"}})


class Cluster:
    """Answers each listing with the next of its states, and then with the last."""

    def __init__(self, *states, age=3600):
        self.states, self.began, self.waited = list(states), STARTED + age, 0.0
        self.deleted = []
        self.kubectl = Kubectl("admin.conf", Deadline(300, self.clock), self.run, self.sleep)

    def clock(self):
        return self.began + self.waited

    def sleep(self, seconds):
        self.waited += seconds

    def run(self, argv, _stdin, _seconds):
        if "delete" in argv:
            self.deleted += [word for word in argv if word.startswith("pod/")]
            return Result(0, "", "")
        if "logs" in argv:
            return Result(0, LOG, "")
        return Result(0, json.dumps({"kind": "List", "items": self.states.pop(0) if self.states[1:] else self.states[0]}), "")

    def wait(self, pod_network=True, new_nodes=False):
        return addons.wait(self.kubectl, addons.Scope(["cp1"], pod_network, new_nodes), self.sleep, self.clock)
