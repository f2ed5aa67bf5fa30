# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a snapshot that name an endpoint which the cluster no longer has."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any
from urllib.parse import urlsplit

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import CALICO, HOST, PORT
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.restored_objects import follow
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl

OWN, NEW = "https://192.0.2.11:6443", "https://api.lab.test:16443"


def kubeconfig(server: str) -> str:
    return f"clusters:\n- cluster:\n    server: {server}\n  name: default\n"


def told(host: str, port: str) -> list[dict[str, Any]]:
    return [{"name": "agent", "env": [{"name": HOST, "value": host}, {"name": PORT, "value": port}]}]


def named(name: str, owner: str = "", **fields: Any) -> dict[str, Any]:
    return {"metadata": {"name": name, "namespace": "kube-system", "ownerReferences": [{"kind": owner}]}, **fields}


class Api:
    """Holds a snapshot's objects, and notes what is written."""

    def __init__(self, endpoint: str | None, refuses: str = "") -> None:
        server, old = f"https://{endpoint}" if endpoint else OWN, told("old.lab.test", "17443")
        self.maps = {
            "kubeadm-config": {"ClusterConfiguration": "clusterName: lab\n" + (f"controlPlaneEndpoint: {endpoint}\n" if endpoint else "")},
            "kube-proxy": {"kubeconfig.conf": kubeconfig(server)},
            "cluster-info": {"kubeconfig": kubeconfig(server)},
        }
        self.lists = {
            "configmaps": [named(CALICO, data={HOST: "old.lab.test", PORT: "17443"})],
            "daemonsets": [named("cilium", spec={"template": {"spec": {"initContainers": old, "containers": old}}})],
            "deployments": [named("of-another-cluster", spec={"template": {"spec": {"containers": told("old.lab.test", "6443")}}})],
            "statefulsets": [],
            "pods": [
                named("kube-proxy-a", "DaemonSet", spec={"containers": [], "volumes": [{"configMap": {"name": "kube-proxy"}}]}),
                named("cilium-a", "DaemonSet", spec={"containers": old}),
                named("bare", spec={"containers": old}),
                named("logs-a", "DaemonSet", spec={"containers": [{"name": "logs"}]}),
            ],
        }
        self.written: dict[str, Any] = {}
        self.refuses = refuses

    def __call__(self, argv: Sequence[str], stdin: str | None, _seconds: float) -> Result:
        if "--raw" in argv:
            resource = urlsplit(argv[argv.index("--raw") + 1]).path.rpartition("/")[2]
            return Result(0, json.dumps({"kind": f"{resource[:-1]}List", "items": self.lists[resource]}), "")
        verb, _kind, name = argv[5:8]
        if verb == "get":
            return Result(0, json.dumps(named(name, kind="ConfigMap", data=self.maps[name])), "")
        if name == self.refuses:
            return Result(1, "", "Error from server (Forbidden): denied")
        self.written[name] = json.loads(stdin) if stdin else verb
        if name in self.maps:
            self.maps[name] = self.written[name]["data"]
        return Result(0, "", "")

    def follow(self, server: str = NEW) -> list[str]:
        return follow(Kubectl("admin.conf", Deadline(5), self), server, OWN)


def test_everything_that_names_the_old_endpoint_gets_the_new_one_once() -> None:
    api = Api("old.lab.test:17443")
    assert api.follow() == []
    assert list(api.written) == ["kube-proxy", CALICO, "cilium", "kube-proxy-a", "cilium-a", "kubeadm-config", "cluster-info"]
    assert api.maps["kube-proxy"]["kubeconfig.conf"] == api.maps["cluster-info"]["kubeconfig"] == kubeconfig(NEW)
    assert api.written[CALICO] == {"data": {HOST: "api.lab.test", PORT: "16443"}}
    assert api.written["cilium"]["spec"]["template"]["spec"] == dict.fromkeys(("initContainers", "containers"), told("api.lab.test", "16443"))
    api.written.clear()
    assert (api.follow(), api.written) == ([], {})


@pytest.mark.parametrize("endpoint", ["old.lab.test:17443", None])
def test_kubeadm_config_gets_it_also_where_there_was_none(endpoint: str | None) -> None:
    api = Api(endpoint)
    api.follow("https://[2001:db8::1]:16443")
    assert yaml.safe_load(api.maps["kubeadm-config"]["ClusterConfiguration"]) == {"clusterName": "lab", "controlPlaneEndpoint": "[2001:db8::1]:16443"}


@pytest.mark.parametrize(("endpoint", "server"), [("API.lab.test", "https://api.lab.test:6443"), (None, OWN)])
def test_nothing_is_written_if_the_endpoint_is_the_same(endpoint: str | None, server: str) -> None:
    api = Api(endpoint)
    assert (api.follow(server), api.written) == ([], {})


def test_a_workload_that_cannot_be_changed_is_named_and_stops_nothing() -> None:
    api = Api("old.lab.test:17443", refuses="cilium")
    (warning,) = api.follow()
    assert "kube-system/cilium still has the old endpoint" in warning and "cluster-info" in api.written
