# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A prediction has changes exactly if the module has."""

from __future__ import annotations

import hashlib

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._drift import predictions
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.settings_change import Settings
from ansible_collections.quorum.kubeadm.plugins.modules import apt_source, config_files

pytestmark = pytest.mark.usefixtures("everything_is_roots")
UNIT = {"Id": "a.service", "LoadState": "loaded", "ActiveState": "active", "UnitFileState": "enabled", "StateChangeTimestampMonotonic": 10**15}
SOURCE = {"name": "k8s", "uri": "https://packages.example.org/", "suite": "/", "key_url": "https://packages.example.org/key"}


@pytest.fixture(name="differences")
def predicted(run_module):
    def differences(module, **arguments):
        result = run_module("_host_differences", file="tasks.yml", _calls=[{"task": "A task", "module": module, "arguments": arguments}])
        assert "secret" not in str(result)
        return result["differences"] + result.get("warnings", [])

    return differences


def answering(monkeypatch, stdout, rc=0):
    for user in (predictions, config_files):
        monkeypatch.setattr(user, "run", lambda *_arguments, **_options: Result(rc, stdout, ""))


@pytest.mark.parametrize(
    ("file", "unit", "expected"),
    [
        ({}, {}, []),
        ({"secret_content": "another secret"}, {}, ["rewrite FILE"]),
        ({"mode": "0640"}, {"StateChangeTimestampMonotonic": 1}, ["rewrite FILE"]),
        ({}, {"StateChangeTimestampMonotonic": 1}, ["reload or restart a.service"]),
        ({}, {"ActiveState": "failed"}, ["start and enable a.service"]),
        ({}, {"UnitFileState": "disabled"}, ["start and enable a.service"]),
        ({}, {"UnitFileState": "masked"}, ["enable a.service"]),
        ({}, {"LoadState": "not-found"}, ["install a.service"]),
    ],
)
def test_config_files(differences, run_module, tmp_path, monkeypatch, file, unit, expected):
    path = tmp_path / "f"
    path.write_text("a secret")
    path.chmod(0o644)
    answering(monkeypatch, "".join(f"{name}={value}\n" for name, value in {**UNIT, **unit}.items()))
    files = [{"path": str(path), "secret_content": "a secret", "hidden": ".*", **file}]
    arguments = {"files": files, "reload_units": ["a.service"], "boot_units": ["a.service"]}
    found = run_module("config_files", check_mode=True, **arguments)
    assert bool(expected) != ({"changed": False, **predictions.PREDICTIONS["config_files"].unchanged}.items() <= found.items())
    assert [text.replace(str(path), "FILE") for text in differences("config_files", **arguments)] == expected


def test_bundle_files(differences, tmp_path, monkeypatch):
    monkeypatch.setattr(predictions.bundle_files, "has_mode", lambda path, mode: mode == 0o755 and not path.endswith("closed"))
    for name in ("right", "closed", "other"):
        (tmp_path / name).write_text("other" if name == "other" else "")
    wanted = [["src", str(tmp_path / name), hashlib.sha256().hexdigest()] for name in ("right", "closed", "other", "missing")]
    found = differences("bundle_files", _wanted=wanted, texts=[{"path": str(tmp_path / "unit"), "content": ""}])
    assert found == [*(f"install {tmp_path}/{name}" for name in ("closed", "other", "missing")), f"create {tmp_path}/unit"]


def test_bundle_images(differences, monkeypatch):
    archives = {"a.tar": [["r/a:1", "sha256:1"]], "b.tar": [["r/b:1", "sha256:2"]]}
    answering(monkeypatch, "REF TYPE DIGEST\nr/a:1 index sha256:1\n")
    assert differences("bundle_images", _archives=archives) == ["load r/b:1", "pin r/a:1"]
    answering(monkeypatch, "REF TYPE DIGEST\nr/a:1 index sha256:1 io.cri-containerd.image=managed,io.cri-containerd.pinned=pinned \n")
    assert differences("bundle_images", _archives=archives) == ["load r/b:1"]
    answering(monkeypatch, "", rc=1)
    assert differences("bundle_images", _archives=archives) == ["check the images"]


def test_apt_packages(differences, monkeypatch):
    answering(monkeypatch, "kubelet\t1.37.2-1.1\tinstall\tinstalled\nkubeadm\t1.36.5-1.1\thold\tinstalled\n")
    assert differences("_apt_packages", packages=["kubelet=1.37.2-*"]) == []
    assert differences("_apt_packages", packages=["kubelet=1.37.2-*", "kubeadm=1.37.2-*"], hold=True) == ["install kubeadm=1.37.2-*", "hold kubelet"]


def test_apt_source(differences, run_module, tmp_path, monkeypatch):
    for user in (predictions, apt_source):
        monkeypatch.setattr(user, "ROOT", tmp_path)
    own = tmp_path / "etc/apt/sources.list.d/k8s.sources"
    assert differences("apt_source", **SOURCE) == []
    assert differences("apt_source", **SOURCE, packages=["kubelet"]) == ["install kubelet"]
    (tmp_path / "etc/apt/keyrings").mkdir(parents=True)
    (tmp_path / "etc/apt/keyrings/k8s.asc").touch()
    assert differences("apt_source", **SOURCE) == [f"create {own}"]
    assert run_module("apt_source", **SOURCE)["changed"]
    assert differences("apt_source", **SOURCE) == []
    own.with_name("theirs.list").write_text(f"deb {SOURCE['uri']} /\n")
    assert differences("apt_source", **SOURCE) == [f"delete {own}"]


def test_node_settings_are_only_checked_and_keep_their_warnings(differences, monkeypatch):
    def apply(settings, given):
        settings.changes.append(f"swap {given['swap']}, check mode {settings.check_mode}")
        settings.warnings.append("a limit is low")

    monkeypatch.setattr(Settings, "hosts", lambda settings, entries: settings.changes.extend(entry.name for entry in entries))
    monkeypatch.setattr(Settings, "apply", apply)
    assert differences("node_settings", hosts=[{"name": "cp1", "address": "192.0.2.1"}]) == ["cp1", "swap keep, check mode True", "a limit is low"]


def test_an_error_is_left_to_the_task(differences, monkeypatch):
    answering(monkeypatch, "", rc=1)
    assert differences("config_files", reload_units=["a.service"]) == ['run "A task"']
