# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects whose encryption key is gone, from the count in etcd through the diagnosis to the remedies."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, secrets_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import lost_keys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.rounds import obstacle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.lost_keys import DELETE, diagnose, surveyor

SECRET = base64.b64encode(bytes(range(32))).decode()
LOST = "/registry/secrets/shop/lost"
STORED = {
    "/registry/namespaces/kube-system": b"k8s\0",
    LOST: b"k8s:enc:secretbox:v1:old:\xff:\0",
    "/registry/secrets/shop/fine": b"k8s:enc:secretbox:v1:new:\xff",
    "/registry/other.test/things/one": b"k8s:enc:secretbox:v1:theirs:\xff",
}
GROUPS = lost_keys.survey("/registry", STORED.items())
HOSTS = {host: Machine(host, host, "", control_plane=True) for host in ("cp1", "cp2")}


def configuration(*names: str, resource: str = "secrets") -> str:
    providers = [*({"secretbox": {"keys": [{"name": name, "secret": SECRET}]}} for name in names), {"identity": {}}]
    return json.dumps({"kind": "EncryptionConfiguration", "resources": [{"resources": [resource], "providers": providers}]})


def node(*names: str, **more: Any) -> dict[str, Any]:
    layout = encryption_at_rest.layout_in(configuration(*names)) if names else None
    return {"state": "control_plane", "api_ready": True, "encryption": {"flag": FILE if names else None, "layout": layout}, **more}


def causes(second: dict[str, Any] | None, **more: Any) -> list[Any]:
    return list(diagnose(Facts(HOSTS, {"cp1": node("new"), **({"cp2": second} if second else {})}, encrypted=GROUPS, **more)))


def test_nothing_is_deleted_unless_the_key_is_named() -> None:
    for words in ({}, {DELETE: "yes"}, {DELETE: "new"}):
        (cause,) = causes(node("new"), words=words)
        assert (cause.step, cause.evidence, f"-e {DELETE}=old" in cause.remedy) == (None, ["1 of secrets: secrets/shop/lost"], True)
    (cause,) = causes(node("new"), words={DELETE: "old"})
    assert (cause.step.hosts, cause.step.arguments["deletes"], [one["name"] for one in cause.step.arguments["groups"]]) == (["cp1", "cp2"], "cp1", ["old"])


@pytest.mark.parametrize(
    "second",
    [
        None,
        node("new", "old"),
        node("new", damage={"files": {"faults": [{"path": "/etc/kubernetes/manifests/kube-apiserver.yaml"}]}}),
        {**node(), "encryption": {"flag": "/etc/own.yaml", "layout": None, "own_layout": {}}},
    ],
    ids=["silent", "has it", "damaged", "not understood"],
)
def test_nothing_is_deleted_while_a_control_plane_may_have_the_key(second: dict[str, Any] | None) -> None:
    (cause,) = causes(second, words={DELETE: "old"})
    assert (cause.hosts, cause.step, "cp2" in cause.remedy) == (["cp1"], None, True)


@pytest.mark.parametrize("given", [{"key_names": ["new", "old"]}, {"words": {"repair_archive": "/a.tar"}}])
def test_a_key_that_can_be_had_is_given_back(given: dict[str, Any]) -> None:
    (cause,) = causes(node("new"), **given)
    assert "deletes" not in cause.step.arguments and cause.step.hosts == ["cp1", "cp2"]


def test_a_cluster_that_reads_its_objects_has_no_cause() -> None:
    assert not list(diagnose(Facts(HOSTS, {host: node("new", "old") for host in HOSTS}, encrypted=GROUPS)))


def test_etcd_is_read_on_one_control_plane_that_answers() -> None:
    assert surveyor(Facts(HOSTS, {"cp1": node(api_ready=False), "cp2": node()})) == "cp2"
    assert surveyor(Facts(HOSTS, {"cp1": node(api_ready=False)})) == "cp1"
    assert surveyor(Facts(HOSTS, {"cp1": node(damage={"files": {"faults": [{"path": "/etc/kubernetes/pki/sa.key"}]}})})) == "cp1"
    assert surveyor(Facts(HOSTS, {})) == ""


@pytest.mark.parametrize(("resource", "expected"), [("secrets", ["new", "old", ""]), ("*.", ["new", "old", ""]), ("configmaps", ["", "old"])])
def test_a_key_that_comes_back_only_reads(resource: str, expected: list[str]) -> None:
    text = lost_keys.with_keys(configuration("new", resource=resource), GROUPS[:1], {"old": SECRET})
    assert [one["name"] for one in encryption_at_rest.readers("secrets", encryption_at_rest.layout_in(text))] == expected
    assert lost_keys.with_keys(text, GROUPS[:1], {}) == text
    assert {name: secret for (name, _mark), secret in secrets_in(text).items()} == {"new": SECRET, "old": SECRET}


class Host:
    """A control plane below a directory, whose API server gives one answer, with its etcd."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch, status: int, *names: str) -> None:
        self.stored, self.file = dict(STORED), root / FILE[1:]
        manifest = root / "etc/kubernetes/manifests/kube-apiserver.yaml"
        for path, text in ((self.file, configuration(*names)), (manifest, f"command:\n- --encryption-provider-config={FILE}\n")):
            path.parent.mkdir(parents=True)
            path.write_text(text)
        monkeypatch.setattr(lost_keys, "_status", lambda _url, _root: status)
        monkeypatch.setattr(lost_keys, "Deadline", lambda _seconds: Deadline(0))
        monkeypatch.setattr(lost_keys, "_stores", lambda _root: [(self.ask, "https://etcd")])
        monkeypatch.setattr(lost_keys.stored_objects, "read_objects", lambda _root: ("/registry", iter(STORED.items())))
        monkeypatch.setattr(lost_keys.backups, "DIRECTORY", root / "kept")
        self.kept = root / "kept"

    def ask(self, _url: str, body: Any) -> dict[str, bool]:
        assert list(self.kept.rglob("deleted-from-etcd.json.*")), "the copy comes first"
        (compared,), (done,) = body["compare"], body["success"]
        if self.stored.get(base64.b64decode(compared["key"]).decode()) != base64.b64decode(compared["value"]):
            return {}
        del self.stored[base64.b64decode(done["request_delete_range"]["key"]).decode()]
        return {"succeeded": True}


def test_only_the_named_objects_are_deleted_and_a_copy_stays(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    host = Host(tmp_path, monkeypatch, 500, "new")
    count, copy = lost_keys.delete(GROUPS[:1], tmp_path)
    assert (count, set(STORED) - set(host.stored)) == (1, {LOST})
    assert {key: base64.b64decode(value) for key, value in json.loads(Path(copy).read_text()).items()} == {LOST: STORED[LOST]}


def test_an_object_that_was_written_again_meanwhile_stays(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    host = Host(tmp_path, monkeypatch, 500, "new")
    host.stored[LOST] = b"k8s:enc:secretbox:v1:new:"
    assert (lost_keys.delete(GROUPS[:1], tmp_path)[0], set(host.stored)) == (0, set(STORED))


@pytest.mark.parametrize(("status", "names", "said"), [(200, ["new"], "in memory"), (500, ["new", "old"], "may have the key")])
def test_the_host_checks_again_before_it_deletes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, status: int, names: list[str], said: str) -> None:
    host = Host(tmp_path, monkeypatch, status, *names)
    with pytest.raises(Refused, match=said):
        lost_keys.delete(GROUPS[:1], tmp_path)
    assert host.stored == STORED


def test_a_key_is_added_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    host = Host(tmp_path, monkeypatch, 200, "new")
    runner: Any = None
    assert [lost_keys.add_keys(GROUPS[:1], {"old": SECRET}, runner, tmp_path) for _run in range(2)] == [True, False]
    assert json.loads(host.file.read_text()) == json.loads(configuration("new", "old"))


@pytest.mark.parametrize(("secrets", "said"), [({"old": SECRET}, "taken out again"), ({"old": "c2hvcnQ="}, "has a key old"), ({}, "has a key old")])
def test_a_secret_that_does_not_decrypt_does_not_stay(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, secrets: dict[str, str], said: str) -> None:
    host = Host(tmp_path, monkeypatch, 500, "new")
    runner: Any = None
    with pytest.raises(Refused, match=said):
        lost_keys.add_keys(GROUPS[:1], secrets, runner, tmp_path)
    assert host.file.read_text() == configuration("new")


@pytest.mark.parametrize(("tasks", "is_ready", "waits"), [("files.yml", True, True), ("files.yml", False, False), ("objects.yml", True, False)])
def test_no_remedy_restarts_an_api_server_that_would_not_become_ready(tasks: str, is_ready: bool, waits: bool) -> None:
    facts = Facts(HOSTS, {host: node("new", api_ready=is_ready) for host in HOSTS}, encrypted=GROUPS, words={DELETE: "old"})
    other = Cause("other", ["cp1"], "is damaged", [], "repair it", step=Step(tasks, ["cp1"]))
    found = [other, *diagnose(facts)]
    assert [bool(obstacle(cause, found, facts)) for cause in found] == [waits, False]
