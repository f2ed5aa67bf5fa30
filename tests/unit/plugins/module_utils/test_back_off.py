# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A component that is restarted on purpose does not wait in the kubelet's CrashLoopBackOff."""

from __future__ import annotations

import shutil

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, component_restarts, kubelet, kubelet_server, static_pods

from builders.static_pods import FIXTURES, IN_POD, lay_out, write

pytestmark = pytest.mark.needs("linux")

LOGS = "var/log/pods/kube-system_etcd-etcd1_29a320299b6a39f5b6f5827062b72117/etcd"
SERVICE = "0::/system.slice/kubelet.service\n"
RESTART = "systemctl restart kubelet.service"


def run_kubelet(root, pid, age, cgroup=SERVICE):
    lay_out(root, pid, ["/usr/bin/kubelet"], age, cgroup)
    (root / f"proc/{pid}/comm").write_text("kubelet\n")


def run_etcd(root, age, logs):
    write(root, "etc/kubernetes/manifests/etcd.yaml", 2000, (FIXTURES / "etcd.yaml").read_text())
    write(root, "etc/kubernetes/pki/etcd/server.crt", 0)
    lay_out(root, 102, ["etcd", "--cert-file=/etc/kubernetes/pki/etcd/server.crt"], age)
    for number in logs:
        write(root, f"{LOGS}/{number}.log", 0)


@pytest.mark.parametrize(
    ("kubelet_age", "etcd_age", "logs", "expected"),
    [
        pytest.param(1500, 280, (6, 7), True, id="restarted in the last stage"),
        pytest.param(1500, 280, (0, 1), True, id="restarted once"),
        pytest.param(1500, 280, (0,), False, id="a new pod"),
        pytest.param(1500, 700, (6, 7), False, id="forgotten after ten minutes"),
        pytest.param(5, 280, (6, 7), False, id="forgotten by a new kubelet"),
        pytest.param(None, 280, (6, 7), False, id="a stopped kubelet stays stopped"),
    ],
)
def test_it_applies_to_what_this_kubelet_has_restarted_recently(tmp_path, kubelet_age, etcd_age, logs, expected):
    run_etcd(tmp_path, etcd_age, logs)
    if kubelet_age:
        run_kubelet(tmp_path, 50, kubelet_age)
    assert back_off.applies("etcd", tmp_path) == expected


@pytest.mark.parametrize(("service", "other", "cgroup", "expected"), [(1500, 1, SERVICE, True), (5, 1500, IN_POD, False)])
def test_only_the_services_kubelet_counts(tmp_path, service, other, cgroup, expected):
    run_etcd(tmp_path, 280, (6, 7))
    run_kubelet(tmp_path, 50, service)
    run_kubelet(tmp_path, 51, other, cgroup)
    assert back_off.applies("etcd", tmp_path) == expected


@pytest.fixture
def steps(tmp_path, monkeypatch):
    done = []
    run_kubelet(tmp_path, 50, 1500)
    monkeypatch.setattr(kubelet, "wait_up", lambda *_arguments: done.append("the kubelet is up"))
    monkeypatch.setattr(kubelet_server, "wait_for_static_pods", lambda *_arguments: done.append("it has its pods"))
    monkeypatch.setattr(component_restarts.last_check, "wait_until_spare", lambda _root: done.append("quorum"))
    monkeypatch.setattr(component_restarts, "start_anew", lambda component, *_rest: done.append(f"stop {component}"))
    monkeypatch.setattr(component_restarts, "wait_served", lambda *_arguments: None)
    return done


def recording(steps):
    return lambda argv, stdin=None: steps.append(" ".join(argv)) or Result(0, "", "")


@pytest.mark.parametrize(("etcd_age", "first"), [(280, [RESTART, "the kubelet is up"]), (700, ["the kubelet is up"])])
def test_the_kubelet_restarts_while_etcd_still_serves_and_before_the_quorum_is_checked(tmp_path, steps, etcd_age, first):
    run_etcd(tmp_path, etcd_age, (6, 7))
    component_restarts.bring_up(5, True, recording(steps), tmp_path, keep_quorum=True)
    assert steps == []
    component_restarts.bring_up(5, False, recording(steps), tmp_path, keep_quorum=True)
    assert steps == [*first, "quorum", "stop etcd"]


def test_a_control_planes_kubelet_has_its_static_pods_before_one_is_stopped(tmp_path, steps):
    run_etcd(tmp_path, 280, (6, 7))
    write(tmp_path, static_pods.manifest_of("kube-apiserver"), 2000, (FIXTURES / "kube-apiserver.yaml").read_text())
    assert back_off.clear(static_pods.COMPONENTS, recording(steps), tmp_path)
    assert steps == [RESTART, "the kubelet is up", "it has its pods"]


@pytest.mark.parametrize(("log_age", "first"), [(60, [RESTART, "the kubelet is up"]), (1600, [])])
def test_a_component_that_has_crashed_under_this_kubelet_is_started_at_once(tmp_path, steps, monkeypatch, log_age, first):
    run_etcd(tmp_path, 280, ())
    shutil.rmtree(tmp_path / "proc/102")
    write(tmp_path, f"{LOGS}/7.log", log_age)
    monkeypatch.setattr(component_restarts, "wait_up", lambda component, *_rest: steps.append(f"wait for {component}"))
    component_restarts.bring_up(5, False, recording(steps), tmp_path)
    assert steps == [*first, "wait for etcd"]


def test_nothing_is_stopped_without_a_kubelet_to_start_it_again(tmp_path, steps, monkeypatch):
    def is_down(*_arguments):
        raise static_pods.NotUp("the kubelet is not up")

    run_etcd(tmp_path, 280, (6, 7))
    shutil.rmtree(tmp_path / "proc/50")
    monkeypatch.setattr(kubelet, "wait_up", is_down)
    with pytest.raises(static_pods.NotUp):
        component_restarts.bring_up(5, False, recording(steps), tmp_path)
    assert steps == []
