# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simple options of kubeadm_init and kubeadm_join. The fixture holds the documents that the modules of release 0.1.0 made of them."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_options import INIT, JOIN, init_params, join_params
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config, kubeadm_run
from ansible_collections.quorum.kubeadm.plugins.modules import kubeadm_init, kubeadm_join

from builders.modules import module_runner  # noqa: F401  # pylint: disable=unused-import

ROOT = Path(__file__).parents[4]
RELEASED = json.loads((ROOT / "tests/unit/fixtures/simple_kubeadm_options.json").read_text(encoding="utf-8"))
EMPTY = {"cluster_configuration": {}, "init_configuration": {}, "kubelet_configuration": {}, "kube_proxy_configuration": {}, "certificate_key": None}
CLUSTER = {"kubernetesVersion": "v1.37.2", "controlPlaneEndpoint": "api.example.com:6443"}


def flags(**values):
    return [{"name": name.replace("_", "-"), "value": value} for name, value in values.items()]


def released(kind):
    """The documents of the first release, which left a starting API server only kubeadm's default of one minute."""
    first, *others = RELEASED[kind]["documents"]
    return [first if kind == "worker" else {**first, "timeouts": {"kubernetesAPICall": "4m0s", **first.get("timeouts", {})}}, *others]


def test_init_makes_the_documents_of_the_first_release():
    assert set(RELEASED["init"]["options"]) == set(INIT) - {"shutdown_delay"}
    assert kubeadm_init.documents({**EMPTY, **RELEASED["init"]["options"]}) == released("init")


@pytest.mark.parametrize("kind", ["control_plane", "worker"])
def test_join_makes_the_document_of_the_first_release(kind):
    params = join_params({"configuration": {}, **RELEASED[kind]["options"]})
    assert [kubeadm_config.join_configuration(params["configuration"], params["credentials"], params["control_plane"])] == released(kind)


def test_documents_alone_stay_as_they_are():
    params = {**EMPTY, "cluster_configuration": CLUSTER, "node_name": "", "node_addresses": [], "timeouts": {}, "bind_port": None, "shutdown_delay": None}
    assert json.dumps(init_params(params)) == json.dumps(params)


def test_empty_strings():
    params = init_params({**EMPTY, "shutdown_delay": "", "cri_socket": ""})
    assert (params["cluster_configuration"], params["init_configuration"]) == ({}, {"nodeRegistration": {"criSocket": ""}})


def test_options_complete_a_document_and_may_repeat_it():
    cluster = {**CLUSTER, "kubernetesVersion": "1.37.2", "apiServer": {"extraArgs": flags(v="2", profiling="false")}}
    options = {"kubernetes_version": "1.37.2", "shutdown_delay": "9s", "api_server_extra_args": flags(v="2", audit_log_path="-")}
    kubelet = {"kubelet_config": {"logging": {"verbosity": 2}}, "kubelet_configuration": {"logging": {"format": "json"}}}
    params = init_params({**EMPTY, "cluster_configuration": cluster, **options, **kubelet})
    wanted = flags(v="2", profiling="false", shutdown_delay_duration="9s", audit_log_path="-")
    assert params["cluster_configuration"] == {**cluster, "apiServer": {"extraArgs": wanted}}
    assert params["kubelet_configuration"] == {"logging": {"format": "json", "verbosity": 2}}
    assert len(cluster["apiServer"]["extraArgs"]) == 2


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"kubernetes_version": "1.36.5", "cluster_configuration": CLUSTER}, "kubernetes_version and cluster_configuration.kubernetesVersion"),
        ({"cert_sans": ["a"], "cluster_configuration": {"apiServer": {"certSANs": ["b"]}}}, "cert_sans and cluster_configuration.apiServer.certSANs"),
        ({"kubelet_config": {"failSwapOn": True}, "kubelet_configuration": {"failSwapOn": False}}, "kubelet_config and kubelet_configuration.failSwapOn"),
        (
            {"node_addresses": ["192.0.2.1"], "init_configuration": {"nodeRegistration": {"kubeletExtraArgs": flags(node_ip="192.0.2.2")}}},
            "node_addresses and the flag node-ip in init_configuration.nodeRegistration.kubeletExtraArgs",
        ),
    ],
)
def test_a_contradiction_is_refused(given, message):
    with pytest.raises(Refused) as refused:
        init_params({**EMPTY, **given})
    assert str(refused.value) == f"{message} are both set, to different values: remove one of them"


def test_the_modules_refuse_before_they_read_or_change_the_node(run_module, monkeypatch):
    def touched(*arguments):
        pytest.fail(f"called with {arguments}")

    for module in (kubeadm_run, kubeadm_join):
        monkeypatch.setattr(module, "exclusively", lambda: contextlib.nullcontext(touched))
    for module in (kubeadm_init, kubeadm_join):
        monkeypatch.setattr(module, "actual_membership", touched)
    named = {"nodeRegistration": {"name": "b"}}
    answers = [
        run_module("kubeadm_init", node_name="a", cluster_configuration=CLUSTER, init_configuration=named),
        run_module("kubeadm_init", node_name="a", cluster_configuration=CLUSTER, init_configuration=named, phase="certificate_authority"),
        run_module("kubeadm_join", node_name="a", credentials=RELEASED["worker"]["options"]["credentials"], configuration=named),
    ]
    assert [answer["failed"] and "nodeRegistration.name are both set" in answer["msg"] for answer in answers] == [True] * 3


@pytest.mark.parametrize(
    ("role", "entry_point"), [("kubeadm_init", "main"), ("kubeadm_init", "certificate_authority"), ("control_plane_join", "main"), ("worker_join", "main")]
)
def test_a_role_passes_each_simple_input_to_its_option(role, entry_point):
    inputs = yaml.safe_load((ROOT / "roles" / role / "meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"][entry_point]["options"]
    task = yaml.safe_load((ROOT / "roles" / role / "tasks" / f"{entry_point}.yml").read_text(encoding="utf-8"))[0]
    arguments = task.get("quorum.kubeadm.kubeadm_init") or task["quorum.kubeadm.kubeadm_join"]
    simple = [name for name in {**INIT, **JOIN} if f"{role}_{name}" in inputs]
    assert simple
    assert {name: arguments[name].split()[1] for name in simple} == {name: f"{role}_{name}" for name in simple}
