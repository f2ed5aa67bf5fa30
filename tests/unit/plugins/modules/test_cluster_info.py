# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster is, put together."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_reading, control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster, parse_cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.modules import cluster_info

FIXTURES = Path(__file__).parents[2] / "fixtures" / "cluster"
UPKEEP = json.loads((FIXTURES / "etcd_upkeep.json").read_text())
Node = Callable[[str], Path]


def kubectl(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
    """Gives only what is asked for by name, or by the path of its collection."""
    found = [one for name in ("nodes", "objects") for one in json.loads((FIXTURES / f"{name}.json").read_text())["items"]]
    if "--raw" not in argv:
        return Result(0, json.dumps({"kind": "List", "items": [one for one in found if f"{one['kind'].lower()}/{one['metadata']['name']}" in argv]}), "")
    path = urlsplit(argv[5])
    kind = {"nodes": "Node", "secrets": "Secret"}.get(path.path.rpartition("/")[2], "Other")
    selected = parse_qs(path.query).get("fieldSelector", ["type="])[0].partition("=")[2]
    items = [{key: value for key, value in one.items() if key != "kind"} for one in found if one["kind"] == kind and one.get("type", "") == selected]
    return Result(0, json.dumps({"kind": f"{kind}List", "items": items}), "")


def refusing(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
    return Result(1, "", "Error from server (Forbidden): no")


def gateway(url: str, body: Mapping[str, Any] | None) -> Any:
    if url == "https://198.18.79.11:2379/v3/cluster/member/list":
        return json.loads((FIXTURES / "etcd_members.json").read_text())
    if url == "https://198.18.79.11:2379/health":
        return {"health": "true"}
    if url == "https://198.18.79.11:2379/v3/maintenance/alarm" and body == {"action": "GET"}:
        return UPKEEP["/v3/maintenance/alarm"]
    if url == "https://198.18.79.11:2379/v3/maintenance/status":
        return UPKEEP["https://198.18.64.11:2379/v3/maintenance/status"]
    raise etcd.EtcdError(f"{url}: refused")


def read(root: Path, ask: etcd.Ask = gateway) -> Cluster:
    return cluster_info.cluster(Kubectl("/etc/kubernetes/admin.conf", Deadline(1), kubectl), root, lambda _root: ask)


def test_cluster(node: Node) -> None:
    cluster = read(node("control_plane"))
    assert [one["name"] for one in cluster["nodes"]] == ["cp1", "cp2"]
    assert [(one["name"], one["learner"], one["healthy"]) for one in cluster["etcd_members"]] == [("", True, False), ("cp1", False, True)]
    assert [(one["name"], one["version"], one["db_size"], one["alarms"]) for one in cluster["etcd_members"]] == [
        ("", None, None, []),
        ("cp1", "3.7.0", 3624960, []),
    ]
    assert (cluster["etcd_problem"], cluster["endpoint"], cluster["reachable"]) == (None, "api.lab.test:6443", True)


POOL = {"kind": "IPPool", "metadata": {"name": "default-ipv4-ippool"}, "spec": {"cidr": "10.244.0.0/16", "ipipMode": "Always"}}


@pytest.mark.parametrize(
    ("answer", "names"),
    [
        (Result(0, json.dumps({"kind": "IPPoolList", "items": [POOL]}), ""), ["default-ipv4-ippool"]),
        (Result(1, "", "Error from server (NotFound): the server could not find the requested resource"), []),
    ],
)
def test_calicos_pools(node: Node, answer: Result, names: list[str]) -> None:
    def run(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
        return answer if "ippools" in argv[5] else kubectl(argv, stdin, seconds)

    found = cluster_info.cluster(Kubectl("/etc/kubernetes/admin.conf", Deadline(1), run), node("control_plane"), lambda _root: gateway)
    assert [pool["name"] for pool in found["calico_pools"]] == names


def test_etcd_that_does_not_answer_does_not_hide_the_rest(node: Node) -> None:
    def silent(url: str, body: Mapping[str, Any] | None) -> Any:
        raise etcd.EtcdError("timed out")

    cluster = read(node("control_plane"), silent)
    assert (cluster["etcd_members"], cluster["etcd_problem"], len(cluster["nodes"])) == ([], "timed out", 2)


def test_etcd_elsewhere_is_not_asked(node: Node) -> None:
    root = node("control_plane")
    (root / "etc/kubernetes/manifests/etcd.yaml").unlink()
    cluster = read(root, lambda url, body: pytest.fail("it was asked"))
    assert (cluster["etcd_members"], cluster["etcd_problem"]) == ([], None)


def test_keys_that_are_missing_are_a_problem_of_etcd(node: Node) -> None:
    cluster = cluster_info.cluster(Kubectl("/etc/kubernetes/admin.conf", Deadline(1), kubectl), node("control_plane"))
    assert "No such file" in (cluster["etcd_problem"] or "")


def test_api_that_refuses_is_an_error(node: Node) -> None:
    with pytest.raises(KubectlError, match="Forbidden"):
        cluster_info.cluster(Kubectl("/etc/kubernetes/admin.conf", Deadline(1), refusing), node("control_plane"), lambda _root: gateway)


@pytest.mark.parametrize("must_answer", [True, False])
def test_main_where_there_is_no_cluster(
    run_module: Callable[..., dict[str, Any]], node: Node, monkeypatch: pytest.MonkeyPatch, must_answer: bool
) -> None:
    monkeypatch.setattr(control_plane.local_kubectl, "__defaults__", (node("worker"),))
    answer = run_module("cluster_info", must_answer=must_answer)
    if must_answer:
        assert answer["failed"] and "cannot be read: this host is not a control plane" in answer["msg"]
    else:
        assert (answer["changed"], answer["cluster"]["reachable"], answer["cluster"]["nodes"]) == (False, False, [])
        assert "not a control plane" in answer["cluster"]["reason"]


def test_what_is_selected_tells_as_much_as_all_of_kube_system(node: Node) -> None:
    whole = parse_cluster(*(json.loads((FIXTURES / f"{name}.json").read_text())["items"] for name in ("nodes", "objects")))
    assert whole["bootstrap_tokens"] and whole["documents"]["cluster"]
    assert {**read(node("control_plane")), "etcd_members": []} == whole


def test_a_large_cluster_has_the_whole_timeout_for_each_page() -> None:
    now, one = [0.0], json.loads((FIXTURES / "nodes.json").read_text())["items"][0]

    def run(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
        assert seconds == 15
        now[0] += 10
        query = parse_qs(urlsplit(argv[5]).query)
        page = int(query.get("continue", ["page/0="])[0][5:-1]) + 1
        return Result(0, json.dumps({"kind": "NodeList", "metadata": {"continue": f"page/{page}=" if page < 6 else ""}, "items": [one] * 2}), "")

    assert len(cluster_info.all_nodes(Kubectl("admin.conf", Deadline(15, lambda: now[0]), run))) == 12


def test_an_api_server_that_is_away_does_not_mean_that_calico_has_no_pools() -> None:
    with pytest.raises(KubectlError, match="refused"):
        cluster_reading.calico_pools(Kubectl("admin.conf", Deadline(0), lambda *_arguments: Result(1, "", "connect: connection refused")))
