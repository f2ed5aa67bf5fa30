# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps by which a cluster comes to kubelets with certificates of its CA, and back."""

from __future__ import annotations

import copy
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, SIX, request
from builders.kubelet_certificates import ON, cluster, plan

OFF = {"cluster_kubelet_serving_certificates": False}


def step(made: Plan) -> tuple[bool, bool, bool]:
    """Whether kubelets request certificates, whether API servers require them, and whether there is a further step, also by the documents."""
    flags = [flag["name"] for flag in made["kubeadm"]["cluster_configuration"]["apiServer"]["extraArgs"]]
    said = made["kubelet_certificates"]
    assert said["requested"] is made["kubeadm"]["kubelet_configuration"].get("serverTLSBootstrap", False)
    assert said["required"] is ("kubelet-certificate-authority" in flags)
    return said["requested"], said["required"], said["further"]


@pytest.mark.parametrize(
    ("inputs", "found", "wanted"),
    [
        (ON, cluster(approver=False), (True, False, True)),
        # Killed among the kubelets.
        (ON, cluster(signed=SIX[:4]), (True, False, True)),
        (ON, cluster(signed=SIX), (True, True, False)),
        # Killed among the API servers; a node that joins then has no certificate yet.
        (ON, cluster(signed=SIX[:5], required=["cp1"]), (True, True, False)),
        # Back: first the API servers, then the kubelets.
        ({}, cluster(signed=SIX, required=CONTROL_PLANES), (True, False, True)),
        ({}, cluster(signed=SIX, required=["cp3"]), (True, False, True)),
        ({}, cluster(signed=SIX), (False, False, False)),
        ({}, cluster(approver=False), (False, False, False)),
        # Somebody's own flag, and own certificates.
        ({}, cluster(required=CONTROL_PLANES, approver=False), (False, False, False)),
    ],
)
def test_one_step_after_the_other(inputs: dict[str, Any], found: dict[str, Any], wanted: tuple[bool, bool, bool]) -> None:
    assert step(plan(found, inputs or OFF)) == wanted


def test_a_new_cluster_has_both_at_once() -> None:
    assert step(make_plan(request(inputs=ON))) == (True, True, False)


def test_a_node_without_a_certificate_keeps_api_servers_from_requiring_them() -> None:
    known = copy.deepcopy(CLUSTER)
    known["nodes"].append({**known["nodes"][-1], "name": "stranger"})
    made = plan(cluster(signed=SIX), ON, known=known)
    assert (step(made), made["kubelet_certificates"]["missing"]) == ((True, False, True), ["stranger"])
    # Nor one that nobody has asked.
    found: dict[str, Any] = {**cluster(signed=SIX), "w3": None}
    assert plan(found, ON, "verify")["kubelet_certificates"]["missing"] == ["w3"]


@pytest.mark.parametrize(
    ("found", "procedure", "run", "goes"),
    [
        (cluster(signed=SIX), "reconfigure", SIX, True),
        # It changes no kubelet.
        (cluster(signed=SIX), "site", SIX, False),
        (cluster(), "site", SIX, True),
        (cluster(), "site", ("cp1",), False),
        (cluster(signed=SIX, required=["cp1"]), "reconfigure", SIX, False),
        (cluster(approver=False), "site", SIX, False),
    ],
)
def test_the_approver_goes_last(found: dict[str, Any], procedure: str, run: tuple[str, ...], goes: bool) -> None:
    assert plan(found, OFF, procedure, run=run)["kubelet_certificates"]["approver_goes"] is goes


@pytest.mark.parametrize(
    ("beside", "wrong"),
    [
        ({"cluster_kubelet_config": {"serverTLSBootstrap": False}}, "has serverTLSBootstrap beside cluster_kubelet_serving_certificates"),
        ({"cluster_kubelet_config": {"tlsCertFile": "/etc/kubelet.crt"}}, "has tlsCertFile beside cluster_kubelet_serving_certificates"),
        (
            {"cluster_kubeadm_config": {"apiServer": {"extraArgs": [{"name": "kubelet-certificate-authority", "value": "/etc/ca.crt"}]}}},
            "has kubelet-certificate-authority beside cluster_kubelet_serving_certificates",
        ),
    ],
)
def test_what_contradicts_it(beside: dict[str, Any], wrong: str) -> None:
    with pytest.raises(Refused, match=wrong):
        make_plan(request(inputs={**ON, **beside}))
    make_plan(request(inputs=beside))
