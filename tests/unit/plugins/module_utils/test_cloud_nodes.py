# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a node is not initialised. In the capture, w1 has a wrong ID, w2 an unknown address, and w3 was deleted."""

from __future__ import annotations

import copy
import json
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud import cloud_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.provider_ids import replace_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, epoch_seconds

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/cloud_nodes/captured.json").read_text(encoding="utf-8"))
NODES, EVENT = ["cp1", "w1", "w2", "w3"], CAPTURED["events"][0]
NOW = epoch_seconds("2027-01-01T15:00:00Z")
GONE = {"pods": [], "daemonsets": [], "events": []}


class Cluster:
    def __init__(self, **differs):
        self.objects, self.waited, self.asked = {**copy.deepcopy(CAPTURED), **differs}, 0.0, []
        self.kubectl = Kubectl("admin.conf", Deadline(300, lambda: self.waited), self.run, self.sleep)

    def sleep(self, seconds):
        self.waited += seconds

    def run(self, argv, stdin, _seconds):
        verb, kind, *rest = argv[3:]
        self.asked.append((verb, kind, rest[0], stdin))
        if verb == "logs":
            return Result(0, "\n".join(self.objects["log"]), "")
        items = self.objects.get(rest[0].partition("?")[0].rpartition("/")[2] if kind == "--raw" else kind, [])
        items = [one for one in items if "reason" not in one or one["reason"] in rest[0]]
        return Result(0, json.dumps({"kind": "PodList" if "/pods" in rest[0] else "List", "items": items}), "")

    def causes(self):
        return [(one.kind, one.names) for one in cloud_nodes.findings(cloud_nodes.read(self.kubectl, lambda: NOW), NODES)]

    def wait(self, names, **options):
        return [one.kind for one in cloud_nodes.wait(self.kubectl, names, sleep=self.sleep, **options)], self.waited


def lease(renewed):
    return [{"spec": {"holderIdentity": "outside_1", "renewTime": f"2027-01-01T{renewed}.123456Z"}}]


def test_each_node_has_its_cause_and_the_controllers_words():
    assert Cluster().causes() == [("unknown_instance", ["w1"]), ("unknown_address", ["w2"]), ("deleted_node", ["w3"])]
    report = cloud_nodes.report(cloud_nodes.wait(Cluster().kubectl.within(0), NODES))
    assert "the Node has lab:///b/wrong, and the controller logs: failed to get instance metadata for node w1: instance not found\n" in report
    assert 'for node "w2" is not valid' in report and "`kubectl delete node w1`" in report


@pytest.mark.parametrize(
    ("differs", "kind"),
    [
        (GONE, "no_controller"),
        ({**GONE, "lease": lease("14:50:00")}, "no_controller"),
        ({**GONE, "lease": lease("14:59:58")}, "controller_silent"),
        ({"events": [], "pods": []}, "controller_down"),
        ({"events": [], "pods": [{**CAPTURED["pods"][0], "status": {}}]}, "controller_down"),
        ({"events": [], "log": []}, "controller_silent"),
        ({"events": [], "log": [f"error syncing '{name}': credentials not found, requeuing" for name in NODES]}, "controller_error"),
    ],
)
def test_the_state_of_the_controller(differs, kind):
    assert Cluster(**differs).causes() == [(kind, ["w1", "w2"])]


def test_without_a_taint_no_pod_is_read():
    cluster = Cluster(nodes=CAPTURED["nodes"][:1], events=[])
    assert cluster.wait(["cp1"]) == ([], 0) and len(cluster.asked) == 2


@pytest.mark.parametrize(("uid", "year", "deleted"), [("later", "2099", False), ("earlier", "2001", True), (EVENT["involvedObject"]["uid"], "2099", True)])
def test_a_deletion_does_not_count_for_a_later_node_of_that_name(uid, year, deleted):
    registered = {**EVENT, "reason": "RegisteredNode", "lastTimestamp": f"{year}-01-01T00:00:00Z", "involvedObject": {"name": "w3", "uid": uid}}
    assert (("deleted_node", ["w3"]) in Cluster(events=[EVENT, registered]).causes()) is deleted


@pytest.mark.parametrize(
    ("differs", "names", "options", "expected"),
    [
        ({}, ["cp1"], {}, ([], 0)),
        ({}, ["w1"], {}, (["unknown_instance"], 60)),
        (GONE, ["w1"], {}, (["no_controller"], 60)),
        ({"pods": []}, ["w1"], {}, (["controller_down"], 300)),
        ({"pods": []}, ["w1", "w3"], {}, (["controller_down", "deleted_node"], 60)),
        ({}, ["absent"], {}, ([], 60)),
        ({}, ["w1"], {"deleted_only": True}, ([], 0)),
        ({}, ["w1", "w3"], {"deleted_only": True}, (["deleted_node"], 60)),
    ],
)
def test_only_a_controller_that_may_be_starting_gets_the_whole_timeout(differs, names, options, expected):
    assert Cluster(**differs).wait(names, **options) == expected


def test_a_restore_replaces_only_the_node_of_a_new_machine():
    cluster, old = Cluster(), CAPTURED["nodes"][0]
    cluster.objects["nodes"][0]["metadata"].pop("finalizers")
    resources = {"capacity": {"cpu": "2", "pods": "110"}, "allocatable": {"cpu": "1900m", "pods": "110"}}
    cluster.objects["nodes"][0]["status"].update(resources)
    replace_nodes(cluster.kubectl, {"cp1": "lab:///d/i-9", "w2": "lab:///b/i-2", "w7": "lab:///d/i-7"}, external=True)
    deletion, creation = [call for call in cluster.asked if call[0] != "get"]
    new = json.loads(creation[3])
    assert deletion[:3] == ("delete", "node", "cp1") and cloud_nodes.is_tainted(new["spec"]["taints"])
    assert new["status"] == resources
    assert (new["spec"]["providerID"], new["spec"]["podCIDRs"], new["metadata"]["labels"]) == (
        "lab:///d/i-9",
        old["spec"]["podCIDRs"],
        old["metadata"]["labels"],
    )
