# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding and stopping processes, with children of the test."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import pods

LONG = 120
WAITS = "print(flush=True); input()"
IGNORES_SIGTERM = f"import signal; signal.signal(signal.SIGTERM, signal.SIG_IGN); {WAITS}"
MAIN_THREAD_EXITS = "import ctypes, threading; threading.Thread(target=input).start(); print(flush=True); ctypes.CDLL(None).pthread_exit(0)"


@pytest.fixture
def start():
    children = []

    def start(program):
        children.append(child := subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        child.stdout.readline()
        return child

    yield start
    for child in children:
        child.kill()
        child.communicate()


def running(*children):
    return [child.pid for child in children if Process(child.pid).is_running()]


def test_a_process_runs_until_its_last_thread_has_exited(start):
    child = start(MAIN_THREAD_EXITS)
    (process,) = [one for one in processes.all_processes() if one.pid == child.pid]
    assert wait_until(lambda: "(zombie)" in (process.directory / "status").read_text(), Deadline(LONG), 0.01)
    assert (process.command(), process.parent(), process.program()) == (child.args, os.getpid(), os.path.realpath(sys.executable))
    assert f"pipe:[{os.fstat(child.stdin.fileno()).st_ino}]" in process.open_files()
    assert process.is_running() and process.is_on_host_network() and process.cgroup()
    assert processes.kill(lambda: running(child), LONG)
    assert (process.command(), process.cgroup(), process.open_files()) == ([""], "", [])


def test_a_static_pod_whose_main_thread_has_exited_is_found(tmp_path):
    own = "--initial-advertise-peer-urls=https://192.0.2.1:2380"
    files = {
        "etc/kubernetes/manifests/etcd.yaml": f"spec:\n  containers:\n  - command:\n    - etcd\n    - {own}\n",
        "proc/7/status": "Name:\tetcd\nState:\tZ (zombie)\n",
        "proc/7/stat": "7 (etcd) Z" + " 0" * 20,
        "proc/7/cmdline": "",
        "proc/7/cgroup": "3:cpu:/\n",
        "proc/7/task/8/cmdline": f"etcd\0{own}\0",
        "proc/7/task/8/cgroup": "3:cpu:/kubepods/pod1/2\n",
        "proc/7/task/8/ns/net": "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / "proc/self").symlink_to("7/task/8")
    assert static_pods.pids("etcd", tmp_path) == pods.running("etcd", tmp_path) == [7]


def test_a_process_that_is_gone_shows_nothing(tmp_path):
    gone = Process(7, tmp_path)
    assert (gone.name(), gone.program(), gone.parent(), gone.is_running()) == ("", "", None, False)
    with pytest.raises(ProcessLookupError):
        gone.started()


@pytest.mark.parametrize(("program", "seconds", "ended_by"), [(WAITS, LONG, signal.SIGTERM), (IGNORES_SIGTERM, 0, signal.SIGKILL)], ids=["obeys", "ignores"])
def test_stop_uses_force_only_if_needed_and_spares_a_replacement(start, program, seconds, ended_by):
    old, new = start(program), start(WAITS)
    at_first = iter([[old.pid]])
    processes.stop(lambda: next(at_first, running(old, new)), seconds)
    assert old.wait(LONG) == -ended_by
    new.communicate(b"\n", LONG)
    assert new.returncode == 0


def test_kill_also_ends_what_starts_meanwhile(start):
    old, new = start(WAITS), start(WAITS)
    at_first = iter([[old.pid]])
    assert processes.kill(lambda: next(at_first, running(old, new)), LONG)
    assert old.wait(LONG) == new.wait(LONG) == -signal.SIGKILL
