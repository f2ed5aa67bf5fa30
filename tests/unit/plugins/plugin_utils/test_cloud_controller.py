# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud controller manager and provider IDs in the plan, in the causes of `repair`, and in `verify`."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, TAINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.kubelets import INSTANCE_TYPE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import has_cloud
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.nodes import _cloud_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation

from builders.cluster_plan import SIX, at, living, node, plan, request

CHART = {"name": "ccm", "namespace": "kube-system", "chart": "oci://registry.example.org/ccm", "version": "1.0.0"}
EARLY, OTHER = {**CHART, "before_pod_network": "yes"}, {**CHART, "name": "web"}
NAMED = {"cluster_cloud_controller": "ccm", "cluster_charts": [EARLY]}
OWN_FLAG = {"cluster_kubeadm_node_config": {"nodeRegistration": {"kubeletExtraArgs": [EXTERNAL]}}}
IDS = {host: {"cluster_provider_id": f"lab:///{host}"} for host in SIX}
UNKNOWN = {"cause": "unknown_instance", "evidence": "the controller logs: instance not found"}


def cloud(gone=(), bare=(), tainted=(), deleted=(), **ids):
    """A cluster whose nodes the controller has initialised, except the `bare` ones."""
    made = at("1.37.2")
    nodes = [{**one, "labels": {} if one["name"] in bare else {INSTANCE_TYPE: "small"}} for one in made["cluster"]["nodes"] if one["name"] not in gone]
    facts = {
        "provider_ids": {**{host: "" if host in bare else f"lab:///{host}" for host in SIX if host not in gone}, **ids},
        "external": [host for host in SIX if host not in (*gone, *bare)],
        "uninitialised": dict.fromkeys(tainted, UNKNOWN),
        "deleted": dict.fromkeys(deleted, "2027-01-01T12:00:00Z"),
    }
    return {"found": made["found"], "cluster": {**made["cluster"], "nodes": nodes, "cloud": facts}}


def refusal(**arguments):
    try:
        plan(**arguments)
    except Refused as refused:
        return "\n".join(str(refused).splitlines()[1:])
    return ""


@pytest.mark.parametrize("inputs", [NAMED, {**NAMED, **OWN_FLAG}])
def test_kubelets_get_each_flag_once_and_share_no_id(inputs):
    made = plan(inputs=inputs, hosts=IDS)
    for host, document in (("cp1", "init_configuration"), ("w1", "join_configuration")):
        flags = sorted((flag["name"], flag["value"]) for flag in made["nodes"][host][document]["nodeRegistration"]["kubeletExtraArgs"])
        assert flags == [("cloud-provider", "external"), ("node-ip", made["nodes"][host]["address"]), ("provider-id", f"lab:///{host}")]
    assert made["kubeadm"] == plan()["kubeadm"]


def test_provider_ids_need_no_controller():
    made = plan(hosts=IDS)
    assert "cloud_controller" not in made and EXTERNAL not in made["nodes"]["w1"]["join_configuration"]["nodeRegistration"]["kubeletExtraArgs"]


@pytest.mark.parametrize(
    ("inputs", "text"),
    [
        ({"cluster_cloud_controller": "aws"}, "is aws, but cluster_charts installs no such release; add the controller's chart"),
        ({**NAMED, "cluster_cloud_controller": "aws"}, "write the name of the controller's release (ccm)"),
        ({**NAMED, "cluster_charts": [{**EARLY, "state": "absent"}]}, "installs no such release"),
        ({**NAMED, "cluster_charts": [CHART]}, "would start too late"),
        ({"cluster_cloud_controller": True}, "such as aws-cloud-controller-manager"),
        (OWN_FLAG, "but the inventory installs none"),
        ({**OWN_FLAG, "cluster_charts": [CHART]}, "ccm would be installed only after Calico"),
        ({"cluster_provider_id": "lab:///one"}, "is lab:///one for all of them"),
        ({"cluster_provider_id": "lab:///one --v=9"}, "has a space"),
        ({"cluster_provider_id": "lab:///one", "cluster_kubelet_config": {"providerID": "lab:///two"}}, "keep one of them"),
    ],
)
def test_refused_for_a_new_cluster(inputs, text):
    assert text in refusal(inputs=inputs)


@pytest.mark.parametrize(
    ("inputs", "waits"),
    [
        ({}, None),
        ({**NAMED, "cluster_charts": [EARLY, OTHER]}, "pod_network"),
        ({"cluster_cloud_controller": "external"}, "pod_network"),
        ({**OWN_FLAG, "cluster_charts": [EARLY, OTHER]}, "pod_network"),
        ({**OWN_FLAG, "cluster_charts": [CHART], "cluster_pod_network": "cilium"}, "late_charts"),
        ({**OWN_FLAG, "cluster_pod_network": "none"}, None),
    ],
)
def test_when_site_waits_for_the_controller(inputs, waits):
    assert plan(inputs=inputs).get("cloud_controller", {}).get("after") == waits


@pytest.mark.parametrize(("name", "refused"), [("network", True), ("cloud-controller-manager", False)])
def test_the_controller_may_be_among_the_manifests(tmp_path, name, refused):
    (tmp_path / "all.yaml").write_text(yaml.safe_dump({"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": name, "namespace": "kube-system"}}))
    said = refusal(inputs={**OWN_FLAG, "cluster_pod_network": "manifests", "cluster_pod_network_manifests": [str(tmp_path / "all.yaml")]})
    assert "installs none" in said if refused else said == ""


@pytest.mark.parametrize(
    ("inputs", "after"), [(NAMED, "early_charts"), ({"cluster_cloud_controller": "external", "cluster_pod_network": "none"}, "pod_network")]
)
def test_when_site_waits_in_a_cluster_that_works(inputs, after):
    assert plan(inputs=inputs, **cloud())["cloud_controller"] == {"after": after}


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        ({"inputs": {"cluster_charts": [EARLY]}}, "unless you write cluster_cloud_controller: ccm"),
        ({"hosts": {**IDS, "w1": {"cluster_provider_id": "i-0123"}, "w2": {"cluster_provider_id": "aws:///a/"}}}, "of w1 and w2 does not have the usual form"),
    ],
)
def test_warned_of_for_a_new_cluster(arguments, text):
    assert text in "".join(plan(**arguments)["warnings"])
    assert plan(inputs=NAMED, hosts=IDS)["warnings"] == plan()["warnings"]


def test_a_healthy_cluster_has_no_warning():
    assert plan(inputs=NAMED, hosts=IDS, **cloud())["warnings"] == plan(**at("1.37.2"))["warnings"]


@pytest.mark.parametrize("procedure", ["site", "reconfigure"])
def test_a_member_keeps_its_id(procedure):
    assert "is lab:///w1, but its Node has lab:///old" in refusal(inputs=NAMED, hosts=IDS, procedure=procedure, **cloud(w1="lab:///old"))


def test_a_new_machine_and_a_deleted_node_get_a_new_id():
    assert plan(inputs=NAMED, hosts=IDS, **{**cloud(w1="lab:///old"), "found": living("w1")})["joining"] == ["w1"]
    made = plan(inputs=NAMED, hosts=IDS, **cloud(gone=["w1"], deleted=["w1"]))
    assert made["registering"] == ["w1"] and any("w1: the cloud controller manager has deleted" in text for text in made["warnings"])


def test_the_id_of_a_node_outside_the_inventory_is_taken():
    assert "which the Node former has" in refusal(hosts=IDS, **{**cloud(gone=["w1"], former="lab:///w1"), "found": living("w1")})


def test_a_member_that_would_never_be_initialised():
    said = refusal(inputs=NAMED, hosts=IDS, **cloud(bare=["w2"]))
    assert said.startswith("- w2: has joined without") and '"providerID":"lab:///w2"' in said and f"kubectl taint node w2 {TAINT}" in said
    assert refusal(inputs=NAMED, hosts=IDS, **cloud(bare=["w2"], tainted=["w2"])) == ""


@pytest.mark.parametrize(
    ("inputs", "ids", "text"), [(OWN_FLAG, {}, "never initialise"), (NAMED, {"w2": "lab:///w2"}, "never initialise"), ({}, {}, "kubectl patch node w2")]
)
def test_such_a_member_is_only_warned_of(inputs, ids, text):
    assert [one for one in plan(inputs=inputs, hosts=IDS, **cloud(bare=["w2"], **ids))["warnings"] if one.startswith("w2: ") and text in one]


@pytest.mark.parametrize(("variables", "asked"), [({}, False), (NAMED, True), (OWN_FLAG, True), (IDS["w1"], True)])
def test_provider_ids_are_read_only_in_a_cloud(variables, asked):
    assert has_cloud(variables) is asked


def causes(state, silent=(), inputs=NAMED):  # pylint: disable=dangerous-default-value
    asked = request(inputs=inputs, hosts=IDS, procedure="repair", **{**state, "found": {**state["found"], **dict.fromkeys(silent)}})
    asked = replace(asked, silent=dict.fromkeys(silent, "No route to host"))
    return [one for one in diagnose(of_situation(look(asked, read_inputs(asked.variables)))) if one.kind != "silent"]


@pytest.mark.parametrize(
    ("state", "options", "expected"),
    [
        (cloud(), {}, []),
        (cloud(tainted=["w1", "w2"]), {"inputs": OWN_FLAG}, [("unknown_instance", ["w1", "w2"], None)]),
        (cloud(gone=["cp2"], deleted=["cp2"]), {}, [("deleted_node", ["cp2"], "registration.yml")]),
        (cloud(gone=["w1"]), {}, [("deleted_node", ["w1"], "registration.yml")]),
        (cloud(gone=["w1"]), {"inputs": {}}, []),
        (cloud(gone=["w1"], deleted=["w1"]), {"silent": ["w1"]}, [("deleted_machine", ["w1"], None)]),
        (cloud(gone=["w1"]), {"silent": ["w1"]}, []),
        ({**cloud(gone=["w1"], deleted=["w1"]), "found": {**living(), "w1": node("w1")}}, {}, [("new", ["w1"], None)]),
    ],
    ids=["healthy", "tainted", "deleted", "event expired", "no controller", "machine deleted", "only silent", "replaced"],
)
def test_causes(state, options, expected):
    assert [(one.kind, one.hosts, one.step and one.step.tasks) for one in causes(state, **options)] == expected


def test_a_control_plane_outside_etcd_is_not_registered():
    state = cloud(gone=["cp3"], deleted=["cp3"])
    state["cluster"]["etcd_members"].pop()
    assert "deleted_node" not in [one.kind for one in causes(state)]


@pytest.mark.parametrize(("state", "passed"), [(at("1.37.2"), []), (cloud(bare=SIX), []), (cloud(), [True]), (cloud(tainted=["w1"]), [False])])
def test_verify(state, passed):
    checks = list(_cloud_controller(Evidence(plan(**at("1.37.2")), state["cluster"], {}, {}, {}, None, datetime.now(timezone.utc))))
    assert [check.passed for check in checks] == passed
    for check in (check for check in checks if not check.passed):
        assert check.detail.startswith(f"w1 still has the taint {TAINT}: the cloud has no instance")
        assert check.name.startswith(causes(state)[0].explains)
