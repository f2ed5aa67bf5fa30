# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an inventory may leave out: the endpoint's name, the version of Kubernetes, and the password of the statistics."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import look_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.endpoint_name import with_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import questions

from builders.change_endpoint import OTHER_VIP, ours, single
from builders.cluster_plan import CLUSTER, at, images, living, plan, request
from builders.restoration import DEAD, restored
from builders.restore_named import taken_with, workers_at

DEFAULT, VIP = "api.kubeadm.internal", "198.18.64.10"
LEFT_OUT: dict[str, Any] = dict.fromkeys(["cluster_endpoint_name", "cluster_kubernetes_version", "cluster_statistics_password"])


def using(endpoint: str) -> dict[str, Any]:
    return {host: {**found, "endpoint": f"https://{endpoint}"} for host, found in living().items()}


@pytest.mark.parametrize(
    ("inputs", "endpoint", "server"),
    [
        ({}, f"{DEFAULT}:16443", f"{VIP}:16443"),
        ({"cluster_endpoint_type": "load_balancer"}, f"{DEFAULT}:6443", f"{VIP}:6443"),
        ({"cluster_endpoint_type": "node_local", "cluster_endpoint_address": None}, f"{DEFAULT}:16443", "198.18.64.11:6443"),
        ({"cluster_endpoint_name": "api.lab.test"}, "api.lab.test:16443", ""),
    ],
)
def test_a_new_cluster_gets_a_name_and_a_kubeconfig_that_needs_none(inputs: dict[str, Any], endpoint: str, server: str) -> None:
    made = plan(inputs=LEFT_OUT | inputs)
    configuration = made["kubeadm"]["cluster_configuration"]
    assert (configuration["controlPlaneEndpoint"], made["fetch_kubeconfig_server"]) == (endpoint, server)
    assert (VIP in configuration["apiServer"]["certSANs"]) == ("cluster_endpoint_address" not in inputs)


@pytest.mark.parametrize("kind", ["load_balancer", "external"])
def test_a_load_balancer_without_an_address_needs_its_name(kind: str) -> None:
    with pytest.raises(RefusedPlan) as refused:
        plan(inputs=LEFT_OUT | {"cluster_endpoint_type": kind, "cluster_endpoint_address": None})
    assert [problem.subject for problem in refused.value.problems] == ["cluster_endpoint_name"]


@pytest.mark.parametrize("name", ["api.lab.test", VIP, DEFAULT])
def test_a_cluster_keeps_its_endpoint(name: str) -> None:
    made = plan(inputs=LEFT_OUT, found=living("w3"), cluster=CLUSTER | {"endpoint": f"{name}:16443"})
    assert made["endpoint"]["host_port"] == f"{name}:16443"


def test_the_hosts_tell_the_name_and_the_version_of_a_cluster_that_does_not_answer() -> None:
    found = {host: {**facts, "endpoint": "https://old.lab.test:16443", "api_ready": False} for host, facts in at("1.36.4")["found"].items()}
    found["cp1"]["endpoint"] = "https://edited.lab.test:16443"
    inputs = plan(inputs=LEFT_OUT, found=found, procedure="verify")["inputs"]
    assert (inputs["endpoint_name"], inputs["kubernetes_version"]) == ("old.lab.test", "1.36.4")


@pytest.mark.parametrize(("used", "wanted"), [(None, "api.lab.test:16443"), ("new.lab.test:16443", "new.lab.test:16443")])
def test_a_restore_takes_the_snapshots_version_and_the_name_that_was_in_use(used: str | None, wanted: str) -> None:
    snapshot = taken_with("api.lab.test:16443")
    snapshot["cluster"]["version"] = "1.37.1"
    workers = {host: facts | {"kubelet": {"version": "1.37.1"}} if used else facts for host, facts in workers_at(used).items()}
    configuration = restored(DEAD | workers, snapshot, inputs=LEFT_OUT)["kubeadm"]["cluster_configuration"]
    assert (configuration["controlPlaneEndpoint"], configuration["kubernetesVersion"]) == (wanted, "v1.37.1")


@pytest.mark.parametrize(("cluster", "name", "server"), [(single, DEFAULT, f"{OTHER_VIP}:16443"), (ours, "api.lab.test", "")])
def test_a_change_of_the_endpoint_keeps_a_name_or_gives_the_first(cluster: Any, name: str, server: str) -> None:
    made = cluster().plan(LEFT_OUT | {"cluster_endpoint_address": OTHER_VIP})
    assert (made["endpoint"]["host_port"], made["fetch_kubeconfig_server"]) == (f"{name}:16443", server)
    assert OTHER_VIP in made["change_endpoint"]["hosts"]["cp1"]["added_names"]


@pytest.mark.parametrize(
    ("server", "given", "name"),
    [(None, {}, DEFAULT), ("api.lab.test", {}, "api.lab.test"), ("198.18.64.11", {}, DEFAULT), ("old.test", {"cluster_endpoint_name": "new.test"}, "new.test")],
)
def test_hosts_are_asked_about_the_name_that_the_plan_will_have(server: str | None, given: dict[str, str], name: str) -> None:
    node = using(f"{server}:6443")["w1"] if server else None
    assert questions(with_name({"cluster_endpoint_address": VIP, **given}, node), "site")["resolve"] == name


@pytest.mark.parametrize(("server", "names"), [(DEFAULT, [DEFAULT]), ("api.lab.test", [DEFAULT, "api.lab.test"])])
def test_a_host_is_asked_twice_only_about_another_name_than_the_default(monkeypatch: pytest.MonkeyPatch, server: str, names: list[str]) -> None:
    asked: list[str] = []

    def ask(_self: Any, arguments: dict[str, Any], _variables: Any) -> dict[str, Any]:
        asked.append(arguments["resolve"])
        return {"node": using(f"{server}:16443")["w1"] | {"clock": 0}}

    monkeypatch.setattr(look_action.ActionModule, "_ask", ask)
    task = Mock(args={}, async_val=0, check_mode=False, delegate_to=None)
    action = look_action.ActionModule(task, Mock(), Mock(), DataLoader(), Templar(loader=DataLoader()))
    action.run(task_vars={"inventory_hostname": "w1", "procedure": "verify", "cluster_endpoint_address": VIP})
    assert asked == names


@pytest.mark.parametrize("version", ["1.35.3", "1.37.5"])
def test_the_version_follows_the_cluster(version: str) -> None:
    world = at(version)
    assert plan(inputs=LEFT_OUT, **world)["nodes"]["w1"]["version"] == version
    made = plan(inputs=LEFT_OUT, procedure="upgrade", **world)
    assert made["todo"] == []
    assert [text for text in made["warnings"] if text.startswith("cluster_kubernetes_version: is not set") and version in text]


def test_a_killed_upgrade_is_finished_without_the_version() -> None:
    world = at("1.36.4")
    world["found"]["cp1"]["images"] = images("1.37.2")
    made = plan(inputs=LEFT_OUT, procedure="upgrade", **world)
    assert made["upgrade"] and made["upgrade"]["version"] == "1.37.2"


def test_without_a_password_nothing_listens_for_statistics() -> None:
    asked = request(inputs=LEFT_OUT)
    found: Any = {**asked.found, "cp1": {**asked.found["cp1"], "listening": [{"port": 1080, "address": "0.0.0.0", "process": "socks"}]}}
    made = make_plan(replace(asked, found=found))
    assert {proxy["statistics_address"] for proxy in made["proxies"].values()} == {""}
    assert plan()["proxies"]["cp1"]["statistics_address"] == "198.18.64.11"
