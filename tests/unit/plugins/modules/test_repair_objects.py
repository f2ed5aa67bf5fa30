# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and creating kubeadm's objects. The fixture is what the phases of kubeadm 1.36.5 added to an empty API server."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drift import kubeadm_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_client, api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS, Described
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import reader, remedy
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.steps import repair_objects
from ansible_collections.quorum.kubeadm.plugins.modules import cluster_info

FIXTURES = Path(__file__).parents[2] / "fixtures"
CAPTURED = json.loads((FIXTURES / "cluster/kubeadm_objects_1.36.5.json").read_text(encoding="utf-8"))
PROXY, DNS = known.PHASES[known.PROXY], known.PHASES[known.DNS]
CILIUM = "/api/v1/configmaps?fieldSelector=metadata.name=cilium-config"


@pytest.fixture(name="root")
def control_plane(node: Any) -> Path:
    root: Path = node("control_plane")
    (root / "var/lib/kubelet").mkdir(parents=True, exist_ok=True)
    (root / "var/lib/kubelet/config.yaml").write_text(CAPTURED[known.KUBELET_CONFIG]["data"]["kubelet"])
    (root / f"{reader.CLIENT}.crt").write_bytes((FIXTURES / "node/kubelet-client.crt").read_bytes())
    return root


def missing(root: Path, deleted: Any, other: Any = ()) -> list[str]:
    there = {**{known.path(name): one for name, one in CAPTURED.items() if name not in deleted}, **dict(other)}
    return reader.missing(lambda path: there.get(path, {}), root)


def edited(name: str, old: str, new: str) -> dict[str, Any]:
    return {known.path(name): json.loads(json.dumps(CAPTURED[name]).replace(old, new))}


def test_the_catalogue_is_what_kubeadm_creates() -> None:
    assert {known.ADMINISTRATORS, *known.OBJECTS} == set(CAPTURED)
    assert known.RULES == {name: {key: CAPTURED[name][key] for key in fields} for name, fields in known.RULES.items()}


def test_each_deletion_is_found(root: Path) -> None:
    for deleted in ([], list(known.OBJECTS), *([name] for name in known.OBJECTS)):
        assert missing(root, deleted) == deleted
    assert missing(root, PROXY, {CILIUM: {"items": [{"data": {"kube-proxy-replacement": "false"}}]}}) == list(PROXY)


@pytest.mark.parametrize(
    ("deleted", "other"),
    [
        (PROXY, {CILIUM: {"items": [{"data": {"kube-proxy-replacement": "true"}}]}}),
        (PROXY[-1:], {"/apis/crd.projectcalico.org/v1/felixconfigurations": {"items": [{"spec": {"bpfEnabled": True}}]}}),
        (PROXY, {"/apis/apps/v1/daemonsets": {"items": list(edited(PROXY[-1], "kube-proxy", "kube-router").values())}}),
        (DNS, {"/apis/apps/v1/daemonsets?labelSelector=k8s-app+in+(kube-dns,coredns)": {"items": [CAPTURED[DNS[-1]]]}}),
        (DNS, {"/api/v1/services?fieldSelector=spec.clusterIP=10.96.0.10": {"items": [CAPTURED[known.DNS_SERVICE]]}}),
        (DNS, edited(known.DNS_SERVICE, '"k8s-app"', '"app"')),
        (DNS[:-1], edited(DNS[-1], '"labels": {', '"labels": {"app.kubernetes.io/managed-by": "Helm", ')),
        ([known.DNS_ACCOUNT], edited(DNS[-1], '"serviceAccountName": "coredns"', '"serviceAccountName": "own"')),
        ([known.COREFILE], edited(DNS[-1], '"configMap"', '"secret"')),
    ],
)
def test_what_the_owner_has_replaced_is_not_missing(root: Path, deleted: Any, other: Any) -> None:
    assert missing(root, deleted, other) == []


def test_an_older_client_certificate_needs_no_binding(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reader, "der_certificate", lambda _pem: b"\x13\x16kubeadm:cluster-admins1")
    assert missing(root, [known.KUBELET_CLIENT]) == []


@pytest.mark.parametrize(("ready", "status", "denied"), [(200, 403, "no"), (500, 403, ""), (500, 404, ""), (200, 401, ""), (200, 429, ""), (200, 500, "")])
def test_errors_are_no_evidence(root: Path, monkeypatch: pytest.MonkeyPatch, ready: int, status: int, denied: str) -> None:
    for module in (reader, api_server):
        monkeypatch.setattr(module, "administrators_context", lambda _root: None)
    monkeypatch.setattr(api_client, "send", lambda *given: Answer(ready if "/readyz" in given else status, '{"message": "no"}'))
    assert api_server.denial(root) == denied
    assert reader.read(root, True) == ({"denied": denied, "has_key": True} if denied else {})


def test_cluster_info_reports_a_denial_at_once(run_module: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster_info, "denial", lambda _root: "forbidden")
    assert run_module("cluster_info", must_answer=False)["cluster"]["reason"] == "forbidden"


@pytest.mark.parametrize(
    ("names", "verbs"),
    [
        ([known.PROXY_ACCOUNT], "delete create annotate"),
        ([known.DNS_ACCOUNT], "delete rollout create"),
        (DNS[-2:], "delete create create"),
        (PROXY[1:2], "create"),
    ],
)
def test_pods_are_replaced_before_their_service_account_exists(names: Any, verbs: str) -> None:
    runner = MagicMock(return_value=Result(0, "", ""))
    remedy.create(Kubectl("admin.conf", Deadline(1), runner), {name: CAPTURED[name] for name in names})
    assert [call.args[0][3] for call in runner.call_args_list] == verbs.split()


def test_only_what_is_absent_is_created() -> None:
    kubectl = Kubectl("admin.conf", Deadline(1), MagicMock(return_value=Result(0, json.dumps(CAPTURED[known.COREFILE]), "")))
    assert remedy.absent(kubectl, DNS[::-1]) == list(DNS[1:])


def test_a_failure_leaves_no_exemption(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    exemptions, kubectl = MagicMock(), Kubectl("admin.conf", Deadline(1), MagicMock(return_value=Result(1, "", "exceeded quota")))
    monkeypatch.setattr(remedy, "exemptions", exemptions)
    with pytest.raises(KubectlError, match="exceeded quota"):
        remedy.restore(kubectl, {known.COREFILE: {}}, root)
    assert [call[:2] for call in exemptions.mock_calls] == [("exempt", (kubectl,)), ("set_condition", (kubectl, ""))]


def test_another_endpoint_is_refused(root: Path) -> None:
    for same in ("api.lab.test:6443", "api.lab.test"):
        remedy.require_same_endpoint(Described({"controlPlaneEndpoint": same}, {}, {}, {}, [], True), root)
    with pytest.raises(Refused, match="admin.conf has api.lab.test:6443"):
        remedy.require_same_endpoint(Described({"controlPlaneEndpoint": "new.lab.test:6443"}, {}, {}, {}, [], True), root)


@pytest.mark.parametrize(("denied", "problem"), [("forbidden", "forbidden"), ("", "the ConfigMap kubeadm-config is missing")])
def test_edits_are_not_sought_without_rights_or_kubeadm_config(monkeypatch: pytest.MonkeyPatch, denied: str, problem: str) -> None:
    kubectl = Kubectl("admin.conf", Deadline(1), MagicMock(return_value=Result(0, "", "")))
    for name, value in {"names": [], "denial": denied, "local_kubectl": kubectl}.items():
        monkeypatch.setattr(kubeadm_files, name, MagicMock(return_value=value))
    assert kubeadm_files.edits_for({"patches": []}) == {"problem": problem}


@pytest.mark.parametrize(("name", "wanted"), [("coredns", []), ("kube-dns-upstream", [known.DNS_SERVICE])])
def test_a_service_of_another_name_before_coredns(root: Path, name: str, wanted: list[str]) -> None:
    services = {"items": [{**CAPTURED[known.DNS_SERVICE], "metadata": {"name": name}}]}
    assert missing(root, [known.DNS_SERVICE], {known.collection(known.DNS_SERVICE): services}) == wanted


def test_a_missing_temporary_directory_of_ansible_causes_no_warning(run_module, monkeypatch, tmp_path):
    monkeypatch.setattr(repair_objects, "repair", lambda _params, _check_mode, work: {"changed": work.is_dir()})
    done = run_module("_repair_cluster.repair_objects", version="1.37.2", **{name: {} for name in ARGUMENTS}, _ansible_remote_tmp=str(tmp_path / "tmp"))
    assert done["changed"] and "warnings" not in done


@pytest.mark.parametrize(("added", "manager"), [("", "kubeadm"), ("corp.test:53 {\n    forward . 192.0.2.53\n}\n", "quorum.kubeadm-kept-edits")])
def test_the_old_corefile_comes_back_as_the_owners_edit(added: str, manager: str) -> None:
    runner, old = MagicMock(return_value=Result(0, "", "")), CAPTURED[known.COREFILE]["data"]["Corefile"] + added
    remedy.create(Kubectl("admin.conf", Deadline(1), runner), remedy.with_corefile({known.COREFILE: CAPTURED[known.COREFILE]}, old))
    words, sent = runner.call_args.args[:2]
    assert f"/api/v1/namespaces/kube-system/configmaps?fieldManager={manager}" in words
    assert json.loads(sent) == {**CAPTURED[known.COREFILE], "data": {"Corefile": old}}
