# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifests of an upgrade on trial, and what else on a node reads them."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import compare
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation, upgrade_trial
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import read_upgrade_facts
from ansible_collections.quorum.kubeadm.plugins.modules.control_plane_trial import work
from ansible_collections.quorum.kubeadm.plugins.modules.kubeadm_upgrade import keep_old_manifests

OLD, NEW = TRIAL = emulation.Emulation("1.36.5", "1.37.2")
SERVER, MANAGER, SCHEDULER = emulation.COMPONENTS
CAPTURED = (Path(__file__).parents[2] / "fixtures/node/kube-apiserver.yaml").read_text()


def of(version):
    return CAPTURED.replace(emulation.image(CAPTURED), f"registry.k8s.io/kube-apiserver:v{version}")


PLAIN = of(OLD)
TRIED = emulation.applied(PLAIN, TRIAL)


def write(root, text):
    old_manifests.keep(root / static_pods.MANIFESTS, {name: text.replace(SERVER, name) for name in emulation.COMPONENTS})
    return upgrade_trial.manifests(root)


def run(root, check_mode=False, **params):
    return work({"state": "present", "version": NEW, "only_unhealthy": False, "timeout": 1, **params}, check_mode, None, root)


@pytest.fixture(name="broken")
def components(tmp_path, monkeypatch):
    """Return the set of components that do not work while they are on trial."""
    broken = set()

    def why_unhealthy(name, root):
        return "it exits" if name in broken and emulation.read(upgrade_trial.manifests(root)[name]) else None

    def wait_up(name, _gone, _timeout, root):
        if why_unhealthy(name, root):
            raise static_pods.NotUp(f"{name} keeps exiting")

    (tmp_path / "proc").mkdir()
    monkeypatch.setattr(static_pods, "why_unhealthy", why_unhealthy)
    monkeypatch.setattr(static_pods, "wait_up", wait_up)
    return broken


@pytest.mark.parametrize(
    "manifest",
    [
        PLAIN,
        PLAIN.replace("- kube-apiserver\n", "- 'kube-apiserver'  # ours\n"),
        PLAIN.replace(f"registry.k8s.io/kube-apiserver:v{OLD}", f'"mirror.test:5000/kube-apiserver:v{OLD}"'),
        PLAIN.replace("  containers:\n", f"  containers:\n  - command:\n    - log\n    image: shipper:v{OLD}\n    name: shipper\n"),
    ],
    ids=["kubeadm's", "comment", "quoted", "sidecar"],
)
def test_three_values_change_and_come_back(manifest):
    tried, expected = emulation.applied(manifest, TRIAL), yaml.safe_load(manifest)
    expected["metadata"]["labels"]["quorum.kubeadm/trial-from"] = "v1.36.5"
    container = expected["spec"]["containers"][-1]
    container["command"].insert(1, "--emulated-version=1.36")
    container["image"] = container["image"].replace(OLD, NEW)
    assert yaml.safe_load(tried) == expected
    assert emulation.reverted(tried) == manifest


def test_a_trial_that_was_reformatted_is_taken_back():
    assert json.loads(emulation.reverted(json.dumps(yaml.safe_load(TRIED)))) == yaml.safe_load(PLAIN)


def test_without_the_flag_the_new_version_is_in_effect():
    assert emulation.version(TRIED.replace("--emulated-version=1.36", "--v=2")) == NEW


@pytest.mark.parametrize(
    ("manifest", "why"),
    [
        (of(f"{OLD}@sha256:{'0' * 64}"), "has a digest"),
        (of(f"{OLD}-vendor.1"), "a tag that is not a release"),
        (of("1.35.8"), "is not a release of the next minor version"),
        (PLAIN.replace("--allow-privileged=true", "--emulated-version=1.35"), "it already has the flag --emulated-version=1.35"),
        (json.dumps(yaml.safe_load(PLAIN)), "one to a line"),
    ],
    ids=lambda value: value[:20],
)
def test_refused_before_any_change(tmp_path, manifest, why):
    before = write(tmp_path, manifest)
    with pytest.raises(Refused, match=why):
        run(tmp_path)
    assert upgrade_trial.manifests(tmp_path) == before


@pytest.mark.usefixtures("broken")
@pytest.mark.parametrize("edit", ["", "# mine\n"], ids=["unedited", "edited"])
def test_a_manifest_on_trial_counts_as_edited_only_if_the_old_one_did(tmp_path, edit):
    paths = [tmp_path / static_pods.manifest_of(name) for name in emulation.COMPONENTS]
    with backups.recording(paths):
        write(tmp_path, PLAIN)
    write(tmp_path, PLAIN + edit)
    assert run(tmp_path)["changed"]
    assert [backups.is_unedited(str(path), path.read_bytes()) for path in paths] == [not edit] * 3


@pytest.mark.usefixtures("broken")
def test_there_and_back(tmp_path):
    before = write(tmp_path, PLAIN)
    assert run(tmp_path, check_mode=True)["images"] == [f"registry.k8s.io/{name}:v{NEW}" for name in emulation.COMPONENTS]
    assert upgrade_trial.manifests(tmp_path) == before
    assert [run(tmp_path)["changed"], run(tmp_path)["changed"], run(tmp_path, version="1.37.3")["changed"]] == [True, False, True]
    assert upgrade_trial.read_trial(tmp_path)[SERVER] == {"old": OLD, "new": "1.37.3", "healthy": True}
    assert [run(tmp_path, state="absent")["changed"], run(tmp_path, state="absent")["changed"]] == [True, False]
    assert upgrade_trial.manifests(tmp_path) == before


@pytest.mark.parametrize("left", [PLAIN, TRIED], ids=["first run", "after a killed run"])
def test_a_component_that_fails_brings_the_old_version_back(tmp_path, broken, left):
    old = write(tmp_path, PLAIN)
    write(tmp_path, left)
    broken.add(SCHEDULER)
    with pytest.raises(upgrade_trial.Failed, match="kube-scheduler keeps exiting") as stopped:
        run(tmp_path)
    assert stopped.value.returned == {"restored": True}
    assert upgrade_trial.manifests(tmp_path) == old


def test_healthy_components_wait_for_their_visit(tmp_path, broken):
    write(tmp_path, TRIED)
    broken.add(MANAGER)
    run(tmp_path, state="absent", only_unhealthy=True)
    assert list(upgrade_trial.read_trial(tmp_path)) == [SERVER, SCHEDULER]


def test_a_trial_is_no_drift_and_survives_new_settings(tmp_path):
    write(tmp_path, TRIED)
    place = static_pods.manifest_of(SERVER)
    assert compare({place: PLAIN}, tmp_path) == []
    (changed,) = compare({place: PLAIN.replace("privileged=true", "privileged=false")}, tmp_path)
    assert changed["wanted"] == TRIED.replace("privileged=true", "privileged=false")


def test_a_rollback_does_not_fall_back_on_manifests_of_an_earlier_upgrade(tmp_path):
    write(tmp_path, of("1.35.8"))
    keep_old_manifests(tmp_path, "1.36.4")
    running = write(tmp_path, PLAIN)
    assert keep_old_manifests(tmp_path, "1.36.4") == running


def test_a_finish_that_is_repeated_remembers_the_trial(tmp_path):
    tried = write(tmp_path, TRIED)
    keep_old_manifests(tmp_path, NEW)
    write(tmp_path, of(NEW))
    assert keep_old_manifests(tmp_path, NEW) == tried
    assert read_upgrade_facts(tmp_path, None)["previous"] == {NEW: OLD}
