# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Time limits follow the startup probes that kubeadm writes, or the size of the data."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import waiter
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, joining
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation, upgrade_trial
from ansible_collections.quorum.kubeadm.plugins.modules import control_plane_trial, etcd_defragment, etcd_upgrade, kubeadm_join, kubeadm_upgrade
from ansible_collections.quorum.kubeadm.plugins.modules import static_pods as static_pods_module

SERVER = static_pods.KUBE_APISERVER
CAPTURED = (Path(__file__).parents[2] / "fixtures/node/kube-apiserver.yaml").read_text()
# With controlPlaneComponentHealthCheck: 10m.
SLOW = CAPTURED.replace("failureThreshold: 24", "failureThreshold: 60")
NEVER = float("inf")


@pytest.fixture(name="clock", autouse=True)
def fixture_clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now
    clock.sleep = lambda seconds: setattr(clock, "now", clock.now + seconds)
    monkeypatch.setattr(waiter, "time", clock)
    monkeypatch.setattr(static_pods, "attempts", lambda deadline, _pause, _sleep: waiter.attempts(deadline, 5))
    return clock


@pytest.fixture(name="restart")
def fixture_restart(tmp_path, monkeypatch, clock):
    def restart(manifest, begins, ready):
        """Process 1 runs until process 2 begins."""

        def processes(_component, _root):
            return [static_pods.Process(2 if clock.now >= begins else 1, 0, [])]

        old_manifests.keep(tmp_path / static_pods.MANIFESTS, {name: manifest.replace(SERVER, name) for name in emulation.COMPONENTS})
        monkeypatch.setattr(static_pods, "processes", processes)
        monkeypatch.setattr(static_pods, "why_unhealthy", lambda component, root: None if clock.now >= ready else "it answers 500")
        return tmp_path

    return restart


@pytest.mark.parametrize(
    ("manifest", "begins", "ready"),
    [(CAPTURED, 50, 300), (SLOW, 30, 630), (CAPTURED.replace("\nspec:\n", "\nspec:\n  terminationGracePeriodSeconds: 400\n"), 400, 420)],
    ids=["default", "raised timeout", "long grace period"],
)
def test_a_slow_component_is_waited_for(restart, clock, manifest, begins, ready):
    static_pods.wait_up(SERVER, [1], static_pods.RESTARTING, restart(manifest, begins, ready))
    assert clock.now == ready


@pytest.mark.parametrize(("manifest", "timeout", "limit"), [(CAPTURED, 300, 300), (CAPTURED, 10, 10), (SLOW, 300, 660), (SLOW, 0, 0)], ids=range(4))
def test_one_that_never_gets_ready(restart, clock, manifest, timeout, limit):
    with pytest.raises(static_pods.NotUp, match=f"is not up after {limit} seconds"):
        static_pods.wait_up(SERVER, [1], timeout, restart(manifest, 30, NEVER))
    assert clock.now == limit


@pytest.mark.parametrize("module", [control_plane_trial, etcd_upgrade, kubeadm_join, kubeadm_upgrade, static_pods_module])
def test_default_timeouts_cover_kubeadms_startup_probe(module):
    options, probe = yaml.safe_load(module.DOCUMENTATION)["options"], yaml.safe_load(CAPTURED)["spec"]["containers"][0]["startupProbe"]
    assert probe["initialDelaySeconds"] + probe["failureThreshold"] * probe["periodSeconds"] == static_pods.STARTUP_PROBE
    assert (options.get("ready_timeout") or options["timeout"])["default"] == static_pods.RESTARTING == 300


def of_1_36(manifest):
    return manifest.replace(emulation.image(manifest), f"registry.k8s.io/{SERVER}:v1.36.5")


def on_trial(manifest):
    return emulation.applied(of_1_36(manifest), emulation.Emulation("1.36.5", "1.37.2"))


def trial(root, state):
    return control_plane_trial.work({"state": state, "version": "1.37.2", "only_unhealthy": False, "timeout": 300}, False, None, root)


@pytest.mark.parametrize(("state", "manifest"), [("present", of_1_36(SLOW)), ("absent", on_trial(SLOW))], ids=["trial", "rollback"])
def test_a_trial_and_its_rollback_on_a_slow_server(restart, state, manifest):
    root = restart(manifest, 30, 600)
    assert trial(root, state)["changed"] and len(upgrade_trial.read_trial(root)) == (3 if state == "present" else 0)


@pytest.mark.parametrize(("state", "manifest"), [("present", of_1_36(CAPTURED)), ("absent", on_trial(CAPTURED))], ids=["trial", "rollback"])
def test_a_server_that_is_too_slow_is_left_with_the_old_version(restart, state, manifest):
    root = restart(manifest, 30, NEVER)
    with pytest.raises(upgrade_trial.Failed):
        trial(root, state)
    assert upgrade_trial.read_trial(root) == {}


def test_a_rollback_whose_components_never_run_returns_to_the_trial(restart):
    root = restart(on_trial(CAPTURED), NEVER, NEVER)
    with pytest.raises(upgrade_trial.Failed):
        trial(root, "absent")
    assert len(upgrade_trial.read_trial(root)) == 3


def test_an_upgrade_waits_for_the_startup_probe(restart, monkeypatch):
    waited = []
    monkeypatch.setattr(kubeadm_upgrade, "wait_ready", lambda root, server, timeout: waited.append(timeout))
    kubeadm_upgrade.run_kubeadm(["upgrade", "node"], {}, {"ready_timeout": 300}, lambda *_call: Result(0, "", ""), restart(SLOW, 0, 0), {})
    assert waited == [660]


def test_a_repair_waits_for_the_startup_probe(restart, monkeypatch, clock):
    monkeypatch.setattr(pods, "running", lambda component, root: [2])
    monkeypatch.setattr(pods, "why_not_ready", lambda *_server: None if clock.now > 600 else "it answers 500")
    assert pods.resume_api_server(None, restart(SLOW, 0, 0)) is None


def test_a_node_that_has_booted_waits_for_the_startup_probes(restart, monkeypatch):
    monkeypatch.setattr(serving, "ROOT", restart(SLOW, 0, 0))
    monkeypatch.setattr(serving, "local_kubectl", lambda deadline: None)
    monkeypatch.setattr(serving, "look", lambda *_node: ["it answers 500"])
    with pytest.raises(Refused, match="not back in service after 660 s"):
        serving.wait_until_back("cp1", True, 300)


@pytest.mark.parametrize(("mib_per_second", "joins"), [(5, True), (0, False)])
def test_a_learner_is_waited_for_while_it_receives_data(tmp_path, monkeypatch, clock, mib_per_second, joins):
    def ask(url, _body):
        if url.endswith("promote") and clock.now * mib_per_second < 8000:
            raise etcd.EtcdError("can only promote a learner member which is in sync with leader")
        return {"members": [{"ID": "1", "peerURLs": ["peer"], "isLearner": True}]}

    monkeypatch.setattr(joining, "size_mb", lambda _data: int(clock.now * mib_per_second))
    try:
        joined = joining.promote(ask, ["url"], "peer", waiter.Deadline(300), clock.sleep, data=tmp_path)
    except etcd.EtcdError:
        joined = False
    assert (joined, clock.now) == (joins, 1600 if joins else 300)


@pytest.mark.parametrize(("mib", "seconds"), [(200, 300), (8000, 800)])
def test_a_defragmentation_gets_time_for_its_size(tmp_path, monkeypatch, mib, seconds):
    given = {}

    def asker(_root, timeout):
        return lambda url, _body: given.update({url.rpartition("/")[2]: timeout}) or {"dbSize": mib * 2**20, "header": {"member_id": "1"}}

    monkeypatch.setattr(etcd, "asker", asker)
    monkeypatch.setattr(etcd_defragment, "ROOT", tmp_path)
    etcd_defragment.work(["url"], 100, 300, False, None)
    assert given["defragment"] == seconds
