# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One good answer is not enough: daemons have to keep their process, and nodes have to start pods."""

from __future__ import annotations

import json
import time
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.filter._containerd_restarts import containerd_restarts
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import unit_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import trial_pod
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import controllers
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import NotAdmitted
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.steps import containerd_trial
from ansible_collections.quorum.kubeadm.plugins.modules import config_files


class Daemon:
    """systemd with one unit, which starts with any file, and exits soon after if that says `bad`."""

    def __init__(self, file: Path, active_for: float = 60) -> None:
        self.file, self.since, self.looks, self.loaded = file, time.monotonic() - active_for, 0, file.read_text()

    def __call__(self, argv, stdin=None) -> Result:
        if argv[1] == "show":
            self.looks += 1
            state = "failed\nMainPID=0" if self.has_failed else "active\nMainPID=7"
            return Result(0, f"Id={argv[-1]}\nActiveState={state}\nStateChangeTimestampMonotonic={int(self.since * 1e6)}\n", "")
        if argv[1] == "restart" or argv[1] == ("start" if self.has_failed else "try-restart"):
            self.looks, self.loaded = 0, self.file.read_text()
        return Result(0, "", "")

    @property
    def has_failed(self) -> bool:
        return self.loaded == "bad" and self.looks > 1


@pytest.fixture(name="file")
def configuration(tmp_path, monkeypatch):
    monkeypatch.setattr(unit_files, "STEADY", 0.3)
    monkeypatch.setattr(unit_files, "PAUSE", 0.01)
    path = tmp_path / containerd_trial.FILES[0]
    path.parent.mkdir(parents=True)
    path.write_text("old")
    return path


def change(daemon, text):
    added = daemon.file.with_name("added")
    put_back = config_files.way_back([daemon.file, added])
    for path in (daemon.file, added):
        path.write_text(text)
    unit_files.take_in_or_back(daemon, unit_files.Units([], [], [], []), [], ["one.service"], put_back)


def test_a_daemon_that_exits_after_its_start_gets_its_files_back(file):
    daemon = Daemon(file)
    with pytest.raises(ValueError, match=r"^one.service does not stay up .*\nThe files are as they were before this run, and one.service runs with them"):
        change(daemon, "bad")
    assert (daemon.loaded, list(file.parent.iterdir())) == ("old", [file])
    change(daemon, "new")
    assert (daemon.loaded, file.read_text()) == ("new", "new")


def test_a_daemon_that_was_active_for_a_moment_is_not_judged(file):
    change(Daemon(file, active_for=0), "bad")
    assert file.read_text() == "bad"


@pytest.mark.usefixtures("file")
def test_a_service_that_is_meant_to_exit_need_only_be_active():
    def systemd(remains):
        processes = iter([7])
        return lambda _argv: Result(0, f"Id=one.service\nActiveState=active\nRemainAfterExit={remains}\nMainPID={next(processes, 0)}\n", "")

    unit_files.check_steady(systemd("yes"), ["one.service"])
    with pytest.raises(ValueError, match="does not stay up"):
        unit_files.check_steady(systemd("no"), ["one.service"])


def test_containerd_keeps_the_configuration_that_is_known_to_work(file, tmp_path):
    daemon = Daemon(file)
    for _killed_run in range(2):
        containerd_trial.bring_to("kept", daemon, tmp_path)
        file.write_text("bad")
        daemon(["systemctl", "restart"])
    with pytest.raises(ValueError, match="containerd.service does not stay up"):
        containerd_trial.bring_to("passed", daemon, tmp_path)
    assert containerd_trial.bring_to("restored", daemon, tmp_path) == ["/etc/containerd/config.toml"]
    assert daemon.loaded == "old" and not kept_files.is_keeping(tmp_path, kept_files.CONTAINERD)


def test_a_containerd_that_a_killed_run_has_not_judged_comes_first():
    plan = {"nodes": {host: {"keeps_containerd": True, "control_plane": False} for host in ("w1", "w2", "w3")}}
    hostvars = {host: {"planned": {"plan": plan}, "containerd_configured": {"changed": host == "w1"}} for host in plan["nodes"]}
    hostvars["w2"]["found"] = {"node": {"containerd": {"configuration": {"on_trial": True}}}}
    assert containerd_restarts(hostvars) == {"pending": ["w2", "w1"], "others": ["w3"]}


@pytest.mark.parametrize(("exits", "stays"), [(0, True), (2, True), (3, False)])
def test_a_static_pod_has_to_keep_its_process(tmp_path, monkeypatch, exits, stays):
    process = [static_pods.Process(7, time.time(), [])]

    def sleep(_seconds):
        ends = process[0].pid - 7 < exits
        process[0] = static_pods.Process(process[0].pid + ends, time.time() - 60, [])

    def wait_up(*_arguments):
        process[0] = process[0]._replace(started=time.time())

    monkeypatch.setattr(static_pods, "has", lambda component, root: component == "kube-scheduler")
    monkeypatch.setattr(static_pods, "processes", lambda component, root: process)
    monkeypatch.setattr(static_pods, "why_unhealthy", lambda component, root: None)
    monkeypatch.setattr(static_pods, "wait_up", wait_up)
    if stays:
        static_pods.wait_steady(5, tmp_path, sleep)
        assert process[0].pid == 7 + exits and static_pods.just_started(tmp_path) == []
    else:
        with pytest.raises(static_pods.NotUp, match="kube-scheduler starts, but does not stay up"):
            static_pods.wait_steady(5, tmp_path, sleep)


def wait_for_leader(root, monkeypatch, *looks, duration=0, patience=0.5):
    """Each look is this node's process, and the seconds at which the Lease was acquired and renewed. Returns those that were not needed."""
    left, now = list(looks), [looks[0]]

    def kubectl(_argv, _stdin, _seconds):
        now[0] = left.pop(0) if left else now[0]
        acquired, renewed = (f"2027-01-08T10:00:{second:02}.000000Z" for second in now[0][1:])
        lease = {"holderIdentity": "cp", "acquireTime": acquired, "renewTime": renewed, "leaseDurationSeconds": duration}
        return Result(0, json.dumps({"spec": lease}), "")

    monkeypatch.setattr(static_pods, "pids", lambda component, root: [now[0][0]])
    controllers.wait_for_leader(Kubectl("admin.conf", Deadline(patience), kubectl), root, lambda _seconds: None)
    return left


def test_a_controller_manager_has_to_keep_the_lead(tmp_path, monkeypatch):
    assert wait_for_leader(tmp_path, monkeypatch, (7, 0, 20), (7, 0, 22), (7, 0, 24)) == [(7, 0, 24)]
    assert wait_for_leader(tmp_path, monkeypatch, (7, 0, 20), (7, 0, 20), (7, 35, 35), (7, 35, 37), (7, 35, 41)) == []
    with pytest.raises(static_pods.NotUp, match="no controller manager keeps the lead"):
        wait_for_leader(tmp_path, monkeypatch, (7, 0, 20), (7, 35, 35), (7, 50, 51))
    with pytest.raises(static_pods.NotUp, match="it has exited during the election"):
        wait_for_leader(tmp_path, monkeypatch, (7, 0, 20), (7, 35, 35), (8, 50, 58))


def test_an_election_gets_the_time_that_its_lease_needs(tmp_path, monkeypatch):
    assert wait_for_leader(tmp_path, monkeypatch, (7, 0, 20), (7, 0, 20), (7, 35, 41), duration=137, patience=0) == []


class Cluster:
    def __init__(self, status, events=(), rejection="", **conditions):
        self.status, self.events, self.rejection, self.pods, self.created = status, list(events), rejection, [], 0
        self.node = {"status": {"conditions": [{"type": name, "status": value} for name, value in {"Ready": "True", **conditions}.items()]}}

    def __call__(self, argv, stdin, _seconds):
        verb, kind = argv[3:5]
        if verb == "apply" and self.rejection:
            return Result(1, "", self.rejection)
        if verb != "get":
            given = json.loads(stdin)["items"] if verb == "apply" else []
            self.pods = [{"metadata": {**pod["metadata"], "uid": "1"}, "status": self.status} for pod in given]
            self.created += len(given)
            return Result(0, "", "")
        return Result(0, json.dumps({"kind": "List", "items": {"node": [self.node], "pods": self.pods, "events": self.events}[kind]}), "")

    def problem(self, after_change=True, seconds=60):
        began, place = time.monotonic(), trial_pod.place_for("w1", "kube-system", {})
        problem = trial_pod.why_no_pods(Kubectl("admin.conf", Deadline(seconds), self), place, "w1", "pause", after_change, lambda _seconds: None)
        assert self.pods == [] and time.monotonic() - began < 30
        return problem


def test_a_node_that_starts_a_pod():
    assert Cluster({"phase": "Running"}).problem() == ""


def test_nodes_that_do_not():
    assert Cluster({"phase": "Failed", "reason": "OutOfpods"}).problem() == "a test pod is Failed: OutOfpods"
    assert Cluster({"phase": "Pending"}).problem(seconds=0) == "a test pod is Pending"
    assert Cluster({"phase": "Running"}, MemoryPressure="True").problem() == "it reports MemoryPressure"
    about = {"kind": "Pod", "name": trial_pod.place_for("w1", "", {}).name}
    event = {"metadata": {}, "involvedObject": about, "reason": "FailedCreatePodSandBox", "message": "no runc", "count": 3}
    assert Cluster({"phase": "Pending"}, [event]).problem().endswith(": no runc")


def test_a_node_that_is_not_ready_before_the_change_is_not_waited_for():
    cluster = Cluster({"phase": "Pending"}, Ready="False")
    assert cluster.problem(after_change=False).startswith("it is not Ready") and cluster.created == 0


def test_a_pod_that_is_not_admitted_says_nothing_of_the_node():
    with pytest.raises(NotAdmitted, match="exceeded quota"):
        Cluster({}, rejection='Error from server (Forbidden): pods "x" is forbidden: exceeded quota').problem()
