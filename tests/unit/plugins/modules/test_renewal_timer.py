# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The renewal timer on a control plane's real files, with a cluster that is imitated."""

from __future__ import annotations

import contextlib
import json
import os
from datetime import datetime, timedelta, timezone
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import RENEWED_BY_KUBEADM, TIME_FORMAT
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal import renewer, status, timing, turns
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import handover
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import collectors
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST

from builders.kubeadm_certificates import Machine

NOW = datetime.now(timezone.utc).replace(microsecond=0)
VISIT = ["gate", "leader, drained", "gate, drained", "restart, drained", "back, drained"]


def calendar(start):
    return Result(0, f"    Next elapse: Sun 2000-01-01 00:00:00 CET\n       (in UTC): {start:%a %Y-%m-%d %H:%M:%S} UTC\n", "")


class Host(Machine):
    def __init__(self, root, monkeypatch):
        super().__init__(root)
        self.steps, self.failures, self.lease = [], {}, None
        self.window = self.heartbeat = NOW
        self.write(API_SERVER_MANIFEST, "    - --advertise-address=192.0.2.11\n    - --secure-port=6443\n")
        self.write(ETCD_MANIFEST, "    - --name=cp1\n")
        self.write(status.SETTINGS, json.dumps({"schedule": "daily", "interval": 0, "etcd_prefix": "/own", "configuration": {}}))
        (root / renewer.OUT_OF_SERVICE).parent.mkdir(parents=True)
        self.leave(50)
        kubectl = Mock(return_value=Mock(side_effect=self.write_lease, objects=self.objects))
        for owner, values in {
            renewer: {"run": self.systemd, "DRAINING": 0, "STARTING": 0, "local_kubectl": kubectl, "bring_up": self.step("restart")},
            turns: {"local_kubectl": kubectl},
            timing: {"margin": Mock(return_value=timedelta(days=60))},
            renewer.comparison: {"take": Mock(return_value=None)},
            renewer.gate: {"wait_until_open": self.step("gate")},
            renewer.leadership: {"move": self.step("leader")},
            renewer.serving: {"wait_until_back": self.step("back")},
            renewer.kubelet_server: {"another_ready": Mock()},
            renewer.etcd: {"asker": Mock(), "client": Mock()},
            renewer.back_off: {"clear": Mock()},
            renewer.static_pods: {"processes": Mock(), "outdated": lambda _root, of=("etcd",): of, "start_anew": lambda one, *_rest: self.steps.append(one)},
        }.items():
            for name, value in values.items():
                monkeypatch.setattr(owner, name, value)
        monkeypatch.setattr(renewer, "exclusively", Mock(return_value=contextlib.nullcontext(self)))
        monkeypatch.setattr(renewer, "wait_ready", Mock(return_value=None))

    def leave(self, days):
        for name in RENEWED_BY_KUBEADM:
            self.renew(name, days)

    def step(self, name):
        def take(*_arguments, **named):
            assert name != "restart" or named["keep_quorum"]
            assert (self.root / STANDALONE_KUBELET).exists() or parse_lease(self.lease)["run"] == "quorum-renewal.timer on cp1"
            self.steps.append(name + ", drained" * (self.root / renewer.OUT_OF_SERVICE).exists())
            if name in self.failures:
                raise self.failures.pop(name)
            return []

        return take

    def systemd(self, argv):
        return calendar(self.window) if "calendar" in argv else Result(0, "active\n", "")

    def objects(self, *words):
        if "leases" in words:
            return [{"metadata": {"name": "cp2"}, "spec": {"renewTime": f"{self.heartbeat:%Y-%m-%dT%H:%M:%S.%fZ}"}}]
        return [{**self.lease, "metadata": {**self.lease["metadata"], "resourceVersion": "1"}}] if self.lease else []

    def write_lease(self, *_words, stdin="null"):
        self.lease = json.loads(stdin)

    @property
    def problem(self):
        return status.read_renewal(self.systemd, self.root)["problem"]

    def tick(self):
        """As systemd runs it. Returns how many certificates kubeadm has renewed."""
        self.ran.clear()
        self.steps.clear()
        result = "success"
        try:
            renewer.main("renew", self.root)
        except (SystemExit, KeyboardInterrupt) as end:
            result = "exit-code" if isinstance(end, SystemExit) else "signal"
        renewer.release(self.root, result)
        assert not (self.root / renewer.OUT_OF_SERVICE).exists()
        return sum("certs renew" in words for words in self.ran)


@pytest.fixture(name="host")
def control_plane(tmp_path, monkeypatch):
    monkeypatch.setattr(renewer, "_now", lambda: NOW)
    return Host(tmp_path, monkeypatch)


@pytest.mark.parametrize(("life", "due", "last"), [(365 * 24, 60 * 24, 15 * 24), (24, 12, 3)])
def test_the_thresholds_follow_from_the_lifetime(life, due, last):
    one = {"not_before": (NOW - timedelta(hours=life, minutes=5)).strftime(TIME_FORMAT), "not_after": NOW.strftime(TIME_FORMAT)}
    for is_reached, hours in ((timing.is_due, due), (timing.is_last_chance, last)):
        assert [is_reached(one, NOW - timedelta(hours=hours, seconds=more)) for more in (1, -1)] == [False, True]
        assert is_reached(one, NOW - timedelta(hours=life + 1))


def test_one_due_certificate_renews_all_in_one_visit(host):
    host.leave(300)
    host.renew("etcd-peer", 50)
    assert (host.tick(), host.steps, host.lease, host.problem) == (11, VISIT, None, "")
    assert (host.tick(), host.steps) == (0, [])


@pytest.mark.parametrize(("days", "renewed"), [(19, 0), (21, 11)])
def test_it_waits_only_for_a_window_that_comes_in_time(host, days, renewed):
    host.window = NOW + timedelta(days=days)
    assert (host.tick(), host.problem) == (renewed, "")


@pytest.mark.parametrize(("days", "renewed"), [(50, 0), (1, 11)])
def test_a_clone_takes_no_turn_in_its_originals_name(host, monkeypatch, days, renewed):
    host.leave(days)
    host.write("var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.11"\n')
    monkeypatch.setattr(handover, "addresses", lambda _run: {"192.0.2.14"})
    assert (host.tick(), host.lease, {*VISIT} & {*host.steps}) == (renewed, None, set())
    assert "does not have 192.0.2.11" in host.problem


def test_a_closed_gate_changes_nothing_and_shows_until_somebody_renews(host):
    host.failures["gate"] = Refused("cp3 is down")
    assert (host.tick(), host.steps, host.lease) == (0, ["gate"], None)
    host.window = NOW + timedelta(days=1)
    assert (host.tick(), host.problem) == (0, "the last attempt failed: cp3 is down")
    assert [one.value for one in collectors.renewal(host.root, host.systemd)] == [True]
    host.leave(365)
    assert [one.value for one in collectors.renewal(host.root, host.systemd)] == [False]


@pytest.mark.parametrize(("failed", "said"), [("", "upgrade is already running"), ("w1: no disk", "upgrade did not finish")])
def test_the_lease_of_another_run_stays(host, failed, said):
    host.lease = theirs = procedure_lease.lease("other", "upgrade", "", failed, None, NOW)
    assert (host.tick(), host.steps, host.lease) == (0, [], theirs)
    assert said in host.problem


@pytest.mark.parametrize(("error", "stops_others"), [(KeyboardInterrupt(), True), (renewer.static_pods.NotUp("it exits"), True), (Refused("no quorum"), False)])
def test_unfinished_restarts_are_continued_outside_the_window(host, error, stops_others):
    host.failures["restart"] = error
    assert host.tick() == 11 and host.problem
    assert bool(procedure_lease.left_by_another(host.lease, "quorum-renewal.timer on cp2")) == stops_others
    host.window = NOW + timedelta(days=1)
    assert (host.tick(), host.steps, host.lease, host.problem) == (0, VISIT, None, "")


@pytest.mark.parametrize("days", [-1, 14])
def test_the_last_chance_needs_no_turn_and_leaves_etcd_running(host, days):
    host.leave(days)
    host.failures["gate"] = Refused("cp3 is down")
    assert (host.tick(), host.steps, host.lease) == (11, ["kube-controller-manager", "kube-scheduler", "gate"], None)
    assert (host.tick(), host.steps) == (0, VISIT)


@pytest.mark.parametrize("path", ["etc/kubernetes/pki/rotation/any", "etc/kubernetes/pki/ca.crt", renewer.UNFINISHED_MARK, renewer.REPAIR_LOCK])
def test_an_obstacle_is_a_failure_once_something_is_due(host, path):
    host.write(path, "")
    for days in (300, 50, -1):
        host.leave(days)
        assert (host.tick(), host.steps, bool(host.problem)) == (0, [], days < 60)


def test_a_clock_that_is_ahead_signs_nothing(host):
    host.heartbeat = NOW - timedelta(minutes=6)
    assert host.tick() == 0 and "check the clocks" in host.problem


@pytest.mark.parametrize(("locked", "lease", "steps"), [(True, None, ["gate", "leader", "gate", "restart"]), (True, b"held", []), (False, None, [])])
def test_an_etcd_host_needs_the_lock_and_no_lease(host, monkeypatch, locked, lease, steps):
    (host.root / API_SERVER_MANIFEST).unlink()
    host.write(STANDALONE_KUBELET, "")
    monkeypatch.setattr(turns, "etcd_lock", Mock(turn=Mock(return_value=contextlib.nullcontext(locked))))
    monkeypatch.setattr(turns.key_values, "Reader", Mock(return_value=Mock(value={"/own/leases/kube-system/quorum.kubeadm": lease}.get)))
    assert (bool(host.tick()), host.steps, bool(host.problem)) == (bool(steps), steps, not steps)


def test_a_timer_that_does_not_run_is_a_problem(host):
    assert "stopped" in status.read_renewal(Mock(return_value=Result(3, "", "")), host.root)["problem"]
    os.utime((host.root / status.STATUS).parent, (0, 0))
    assert "has not run" in host.problem
    host.tick()
    assert not host.problem


def test_the_last_chance_is_taken_during_the_wait_for_the_lease(host, monkeypatch):
    def attempts(*_arguments):
        yield 0
        host.leave(14)
        yield 1
        host.lease = None
        yield 2

    host.lease = procedure_lease.lease("other", "upgrade", "", "", None, NOW)
    monkeypatch.setattr(turns, "attempts", attempts)
    assert (host.tick(), host.steps) == (11, ["kube-controller-manager", "kube-scheduler", *VISIT])


@pytest.mark.parametrize(("appears", "renewed"), [("unrelated", 11), ("etc/kubernetes/pki/rotation/any", 0)])
def test_the_last_chance_is_taken_after_a_refusal(host, monkeypatch, appears, renewed):
    def closed(*_arguments):
        host.leave(14)
        host.write(appears, "")
        raise Refused("cp3 is down")

    monkeypatch.setattr(renewer.gate, "wait_until_open", closed)
    assert (host.tick(), host.lease, bool(host.problem)) == (renewed, None, True)


def test_a_failure_that_outlasts_the_playbook_says_what_clears_it(host):
    host.failures["restart"] = Refused("no quorum")
    host.tick()
    host.leave(364)
    assert "`systemctl start quorum-renewal`" in host.problem
    assert (host.tick(), host.problem) == (0, "")


def test_the_timer_runs_when_the_clock_is_set():
    assert "OnClockChange=yes" in (Path(__file__).parents[4] / "roles/renewal_timer/templates/renewal.timer.j2").read_text().splitlines()


def test_an_api_server_that_answers_wrongly_stays_out_of_service(host):
    host.write(renewer.comparison.RECORD, json.dumps({"peers": ["192.0.2.12"]}))
    host.failures["back"] = renewer.Refused(f"The API server of cp1 is ready, but {renewer.comparison.DIFFERS}")
    with pytest.raises(SystemExit):
        renewer.main("renew", host.root)
    renewer.release(host.root, "exit-code")
    assert (host.root / renewer.OUT_OF_SERVICE).exists()
    assert renewer.comparison.DIFFERS in parse_lease(host.lease)["failed"]


def test_it_leaves_a_load_balancer_and_sees_it_return(host, monkeypatch):
    settings = json.loads((host.root / status.SETTINGS).read_text())
    host.write(status.SETTINGS, json.dumps({**settings, "balancer": {"host": "lb", "port": 443, "wait": 9}}))
    monkeypatch.setattr(renewer.balancer, "report_of", lambda _address: 500)

    def watch(_balancer, _target, _own, leaving, **_named):
        host.step("left" if leaving else "used")()
        return renewer.balancer.Result("followed", 1)

    monkeypatch.setattr(renewer.balancer, "watch", watch)
    assert (host.tick(), host.steps) == (11, [VISIT[0], "left, drained", *VISIT[1:], "used, drained"])


def test_it_does_not_wait_for_a_load_balancer_that_is_not_seen_to_ask(host, monkeypatch):
    settings = json.loads((host.root / status.SETTINGS).read_text())
    host.write(status.SETTINGS, json.dumps({**settings, "balancer": {"host": "lb", "port": 443, "wait": 9, "observed": True}}))
    monkeypatch.setattr(renewer.balancer, "report_of", lambda _address: 500)
    monkeypatch.setattr(renewer.balancer, "watch", None)
    assert (host.tick(), host.steps) == (11, VISIT)


def test_the_mark_of_a_playbook_stays(host):
    host.write(renewer.OUT_OF_SERVICE, "maintenance")
    renewer.release(host.root, "success")
    assert (host.root / renewer.OUT_OF_SERVICE).exists()


def test_a_users_copy_of_the_kubeconfig_is_left_to_expire(host):
    admin = host.root / "etc/kubernetes/admin.conf"
    old = admin.read_text()
    for home in ("root", "home/ann"):
        host.write(f"{home}/.kube/config", old)
    assert host.tick()
    assert (host.root / "root/.kube/config").read_text() == admin.read_text() != old == (host.root / "home/ann/.kube/config").read_text()
