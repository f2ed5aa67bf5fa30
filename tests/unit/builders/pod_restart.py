# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of pod restart."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.restart import Restart, result_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.workload_restart import Settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import identity

from builders.paced_drain import World, stamp


class Cluster(World):
    def __init__(self):
        super().__init__()
        self.listed, self.webhooks, self.vacant, self.denies = [], [], {}, lambda body: False

    def app(self, name, nodes, kind="Deployment", top=None, rolling=None, **spec):
        super().app(name, nodes, kind, top, rolling, containers=[], **spec)
        self.listed += map(identity, self.of(name))
        self.vacant[name] = nodes.split() if kind == "DaemonSet" else []
        return self

    def advance(self, pod):
        app = pod["metadata"]["labels"]["app"]
        for node in self.vacant.get(app, []):
            if "nodeName" not in pod["spec"] and node not in [one["spec"].get("nodeName") for one in self.of(app)]:
                pod["spec"]["nodeName"], pod["since"] = node, self.now
        super().advance(pod)

    def read(self, words, query):
        return next((pod for pod in self.pods if pod["metadata"]["name"] == words[-1]), None) if words[-2] == "pods" else super().read(words, query)

    def send(self, method, url, body, _headers):
        if url.endswith("pods?dryRun=All") and self.denies(body):
            return Answer(500, "failed calling webhook")
        if method == "DELETE" and "dryRun" not in url:
            self.read(url.split("/"), "")["metadata"]["deletionTimestamp"] = stamp(self.now + 1)
            return Answer(200, "")
        return super().send(method, url, body, _headers)

    def break_pods(self, app):
        for pod in self.of(app):
            pod["crashes"] = True
        self.sleep(0)

    def restart(self, check=False, **settings):
        made = Restart(self.send, self.webhooks, Settings(**settings), Deadline(200, lambda: self.now), sleep=self.sleep, now=lambda: self.now)
        made.restart(self.listed, check)
        return result_of(made.outcome, check)

    def reason(self, **settings):
        (reason,) = {one["reason"] for one in self.restart(**settings)["left"]}
        return reason
