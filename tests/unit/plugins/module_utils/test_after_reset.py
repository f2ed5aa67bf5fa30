# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `kubeadm reset` leaves although it succeeds: the processes of pods, and ports in use."""

from __future__ import annotations

import shutil
import signal
import socket
import subprocess
import time

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_run

pytestmark = pytest.mark.needs("linux")
STATIC, UID, OUTER = "8fcd394b062d5141cc372b60153bc0ad", "4c740c02-c19d-4d6d-acff-4d8637eec32f", "7921c727-d92e-47d0-b055-a4db509ab586"
SLICE = f"kubepods-burstable-pod{UID.replace('-', '_')}.slice"


@pytest.fixture
def start(tmp_path):
    """Start a process that appears to be in a cgroup of the node."""
    children = []

    def start(cgroup):
        children.append(child := subprocess.Popen(["sleep", "600"]))
        (directory := tmp_path / f"proc/{child.pid}").mkdir(parents=True)
        (directory / "cgroup").write_text(f"0::{cgroup}\n")
        (directory / "status").symlink_to(f"/proc/{child.pid}/status")
        return child

    for path in (f"var/log/pods/kube-system_etcd-cp1_{STATIC}", f"var/lib/kubelet/pods/{UID}", "var/lib/etcd/member"):
        (tmp_path / path).mkdir(parents=True)
    yield start
    for child in children:
        child.kill()
        child.wait()


def reset(root, meanwhile=lambda: None):
    def kubeadm(_argv, _stdin):
        meanwhile()
        shutil.rmtree(root / "var/lib/kubelet", ignore_errors=True)
        return Result(0, "", "")

    kubeadm_run.reset(kubeadm, "unix:///run/containerd/containerd.sock", False, root, keep_data=root / "kept")


@pytest.mark.parametrize(
    "cgroup",
    [
        f"/kubepods/burstable/pod{STATIC}/87ad0e537cbb",
        f"/kubepods.slice/kubepods-burstable.slice/{SLICE}/cri-containerd-87ad0e537cbb.scope",
        f"/system.slice/containerd.service/{SLICE}:cri-containerd:87ad0e537cbb",
        f"/kubepods/pod{OUTER}/1219f11f13c4/kubepods/pod{UID}/87ad0e537cbb",
    ],
)
def test_a_process_of_a_pod_is_killed(cgroup, start, tmp_path):
    child = start(cgroup)
    reset(tmp_path)
    assert child.poll() == -signal.SIGKILL
    assert (tmp_path / "kept/member").is_dir()


@pytest.mark.parametrize("cgroup", ["/system.slice/ssh.service", f"/kubepods/pod{OUTER}/1219f11f13c4/system.slice/ssh.service"])
def test_another_process_goes_on(cgroup, start, tmp_path):
    (tmp_path / "var/lib/kubelet/pods/7").mkdir()
    child = start(cgroup)
    reset(tmp_path)
    assert child.poll() is None


def test_a_process_whose_main_thread_has_exited_is_killed(start, tmp_path):
    """With cgroup v1, only the threads that still run are in the pod's cgroup."""
    child = start("/")
    (main := tmp_path / f"proc/{child.pid}").joinpath("task/2").mkdir(parents=True)
    (main / "status").rename(main / "task/2/status")
    (main / "status").write_text("Name:\tetcd\nState:\tZ (zombie)\n")
    (main / "task/2/cgroup").write_text(f"0::/kubepods/pod{STATIC}/87ad0e537cbb\n")
    reset(tmp_path)
    assert child.poll() == -signal.SIGKILL


def test_a_pod_that_begins_before_the_kubelet_stops_is_killed(start, tmp_path):
    child = start(f"/kubepods/pod{OUTER}/87ad0e537cbb")
    reset(tmp_path, (tmp_path / f"var/log/pods/shop_web_{OUTER}").mkdir)
    assert child.poll() == -signal.SIGKILL


def test_the_data_stay_while_a_pod_cannot_be_killed(start, tmp_path, monkeypatch):
    start(f"/kubepods/pod{STATIC}/87ad0e537cbb")
    with monkeypatch.context() as patched:
        patched.setattr(pod_processes, "PATIENCE", 0)
        patched.setattr("os.kill", lambda _pid, _signal: None)
        with pytest.raises(Refused, match=r"still running 0 seconds after SIGKILL: etcd-cp1\. .* Reboot the host"):
            reset(tmp_path)
    assert (tmp_path / "var/lib/etcd/member").is_dir()


@pytest.fixture
def forwarded(tmp_path, monkeypatch):
    (tmp_path / "proc").mkdir()
    (tmp_path / "proc/net").symlink_to("/proc/net")
    with socket.create_server(("127.0.0.2", 0)) as listener:
        monkeypatch.setattr(kubeadm_run, "FORWARDED_PORTS", [listener.getsockname()[1]])
        yield listener


def test_a_forwarded_port_is_waited_for(forwarded, tmp_path, monkeypatch):
    monkeypatch.setattr(time, "sleep", lambda _seconds: forwarded.close())
    reset(tmp_path)
    assert forwarded.fileno() == -1


def test_a_port_that_stays_in_use_does_not_stop_the_reset(forwarded, tmp_path, monkeypatch):
    monkeypatch.setattr(kubeadm_run, "PORT_RELEASE", 0.2)
    (tmp_path / "var/lib/etcd/member").mkdir(parents=True)
    reset(tmp_path)
    assert (tmp_path / "kept/member").is_dir()
