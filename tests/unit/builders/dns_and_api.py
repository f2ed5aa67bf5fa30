# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of dns and api."""

from __future__ import annotations

import itertools
import json
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, Reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.modules import _dns_and_api as dns_and_api

FIXTURES = Path(__file__).parents[1] / "fixtures"


def by_reference(items):
    return {Reference(one["kind"], one["metadata"].get("namespace", ""), one["metadata"]["name"]): one for one in items}


def captured(name):
    return by_reference(json.loads((FIXTURES / name).read_text())["items"])


class Cluster:
    def __init__(self):
        self.live = {which: one for which, one in captured("edits/untouched.json").items() if which in (known.DEPLOYMENT, known.SERVICE)}
        self.live[known.DEPLOYMENT]["status"] = {"availableReplicas": 2}
        self.template, self.service = self.live[known.DEPLOYMENT]["spec"]["template"], self.live[known.SERVICE]
        self.lists, self.writes, self.endpoint_answers = {}, [], True
        self.reconcile()

    def reconcile(self):
        self.live.update(captured("cluster/api_service.json"))

    def __call__(self, argv, stdin, _seconds):
        verb, *words = argv[3:]
        if "--raw=/version" in words:
            return Result(int(not self.endpoint_answers), "", "error: another cluster")
        if verb == "get":
            items = list(self.live.values()) if stdin else self.lists.get(words[1].partition("?")[0].rpartition("/")[2], [])
            return Result(0, json.dumps({"kind": "List", "items": items}), "")
        if "--dry-run=server" not in words:
            self.writes.append(verb)
            if verb == "apply":
                self.live.update(by_reference(json.loads(stdin)["items"]))
            elif verb == "delete":
                self.live = {which: one for which, one in self.live.items() if which.arguments != words[:2]}
            else:
                patch = json.loads(words[-1])
                for part, fields in ((self.service["spec"], patch["spec"]), (self.service["metadata"]["annotations"], patch["metadata"]["annotations"])):
                    part.update(fields)
                    for name in (name for name, value in fields.items() if value is None):
                        del part[name]
        return Result(0, "", "")

    def converge(self, check_mode=False, **params):
        kubectl = Kubectl("admin.conf", Deadline(1, itertools.count(step=100).__next__), self)
        unset = dict.fromkeys(("dns", "api", "addresses", "port", "wait", "check_policies", "ping_budgets", "wait_for_agents"))
        return dns_and_api.converge({**unset, **params}, kubectl, check_mode)["changed"]
