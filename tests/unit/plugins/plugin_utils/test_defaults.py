# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No default makes a plan refuse, whatever kind of cluster it is, and the documented inputs still win."""

from __future__ import annotations

import itertools
import re
import subprocess

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders import external_etcd as etcd
from builders.cluster_plan import at, request
from builders.machines import FIXTURES

ENDPOINTS = {
    "vip": ({}, "api.lab.test:16443"),
    "load_balancer": ({}, "api.lab.test:6443"),
    "node_local": ({"cluster_endpoint_address": ""}, "api.lab.test:16443"),
    "external": ({"cluster_endpoint_address": ""}, "api.lab.test:6443"),
    "none": ({"cluster_endpoint_address": "", "cluster_endpoint_name": ""}, None),
}
OLDEST_NEW, OLDEST_ADOPTED, NEWEST = "1.35.8", f"1.{min(MINORS)}.9", "1.37.2"
PROCEDURES = ("site", "verify", "reconfigure", "reboot", "renew_certificates", "snapshot")
EARLIER = yaml.safe_load((FIXTURES / "inputs-0.24.0.yml").read_text(encoding="utf-8"))


def planned(endpoint, topology, control_planes, version, procedure=None):
    """Of a new cluster, or with a procedure of one that has none of the defaults yet."""
    inputs = {"cluster_endpoint_type": endpoint, "cluster_kubernetes_version": version, "cluster_statistics_password": "", **ENDPOINTS[endpoint][0]}
    inputs |= etcd.EXTERNAL if topology == "external" else {}
    options = {"inputs": inputs, "control_planes": control_planes}
    if procedure:
        there = {"stacked": at, "dedicated": etcd.dedicated, "external": lambda one: etcd.cluster_with(etcd.THEIRS, one)}[topology](version)
        gone = {"cp2", "cp3"} - set(control_planes)
        cluster = {name: [one for one in there["cluster"][name] if one["name"] not in gone] for name in ("nodes", "etcd_members")}
        found = {host: node for host, node in there["found"].items() if host not in gone}
        options |= {"found": found, "cluster": {**there["cluster"], **cluster, "endpoint": ENDPOINTS[endpoint][1]}, "procedure": procedure}
    return make_plan(etcd.asking(**options) if topology == "dedicated" else request(**options))


def kinds(versions):
    every = itertools.product(ENDPOINTS, ("stacked", "dedicated", "external"), (("cp1",), ("cp1", "cp2", "cp3")), versions)
    return [pytest.param(*kind, id=f"{kind[0]}-{kind[1]}-{len(kind[2])}-{kind[3]}") for kind in every if kind[0] != "none" or len(kind[2]) == 1]


@pytest.mark.parametrize(("endpoint", "topology", "control_planes", "version"), [kind for kind in kinds((OLDEST_NEW, NEWEST)) if kind.values[0] != "none"])
def test_a_new_cluster_of_any_kind_has_all_that_can_work(endpoint, topology, control_planes, version):
    off = {one["name"] for one in planned(endpoint, topology, control_planes, version)["protections"] if not one["is_on"]}
    assert off == {"backup off the control planes", *(["backups", "etcd defragmentation"] if topology == "external" else [])}


@pytest.mark.parametrize(("endpoint", "topology", "control_planes", "version"), kinds((OLDEST_ADOPTED, NEWEST)))
def test_an_existing_cluster_of_any_kind_is_not_refused(endpoint, topology, control_planes, version):
    for procedure in PROCEDURES:
        made = planned(endpoint, topology, control_planes, version, procedure)
        assert made["kubelet_certificates"]["requested"] is (procedure == "reconfigure")


@pytest.mark.needs("git", "history")
def test_the_fixture_has_every_documented_input():
    page = subprocess.run(["git", "show", "81131ce6:docs/reference/inputs.md"], cwd=FIXTURES, capture_output=True, text=True, check=True).stdout
    assert set(EARLIER) == set(re.findall(r"^\| `(cluster_\w+)`", page, re.MULTILINE))


@pytest.mark.parametrize("procedure", [None, *PROCEDURES])
def test_an_inventory_with_every_documented_input_plans_and_keeps_its_values(procedure):
    inputs = make_plan(request(inputs=EARLIER, **({**at(NEWEST), "procedure": procedure} if procedure else {})))["inputs"]
    assert {name: value for name, value in inputs.items() if EARLIER.get(f"cluster_{name}", value) != value}.keys() <= {"forwarded_ports"}
