# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Break something for a while, and mend it again whatever happens.

The drill runs this by itself (see drill_background) on the host under fault, or on the controller: it is given its job on standard input.
It mends when its time is over or when it is told to end, whichever is first, and needs nobody
for that: a controller that dies, and a host that is cut off, change nothing.

A step is one of

    {"argv": [...], "stdin": "..."}          run a command; `keep`: under which name its output is kept, `give`: which kept output it gets
    {"signal": "STOP", "processes": [...]}   send a signal to all processes of these names; with "gone": seconds, wait until they are gone
    {"signal": "STOP", "ids": [...]}         the same for these processes
    {"write": path, "text": "..."}           write into a file of the kernel
    {"append": path, "text": "..."}          write at the end of a file; {"restore": path} makes it again what it was
    {"spin": 2}                              keep every processor busy with so many processes each, at normal priority; 0 ends them
    {"limit": "processors", "to": 0.1, "processes": [...]}   limit their control groups to so many processors, or "writes" a second; {"lift": true} ends that
    {"starve": 0.1, "processes": [...]}      limit each top-level control group with one of them to so many processors; {"lift": true} ends that too
    any of them with "unless_running": name  leave it out when there is such a process

It writes one JSON list a line: ["started", t], ["begin", t], ["broken", t], ["end", t], ["mended", t], and ["problem", t, what].
"""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any, Iterable, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import NAME_LENGTH, Process, all_processes, send

COMMAND_SECONDS = 120
GONE_PAUSE = 0.05
# The guard's own priority is not to be that of other work.
SPIN = "import os, time; os.nice(-os.nice(0)); end = time.monotonic() + {}\nwhile time.monotonic() < end: pass"
SPIN_GRACE = 10.0
CGROUPS = "/sys/fs/cgroup"
# Microseconds; the default of the kernel and of the kubelet.
CPU_PERIOD = 100_000


def processes(names: Iterable[str], proc: str = "/proc") -> list[int]:
    """The ids of all processes with one of these names."""
    wanted = {name[:NAME_LENGTH] for name in names}
    return [process.pid for process in all_processes(Path(proc)) if process.name() in wanted]


def running(names: Sequence[str]) -> list[int]:
    """As `processes`; it is an error if there is none."""
    found = processes(names)
    if not found:
        raise OSError(f"there is no process {' or '.join(names)}")
    return found


def control_group(memberships: str, controller: str) -> tuple[str, bool]:
    """The directory of a control group by /proc/PID/cgroup, and whether it is of cgroup v2. `controller` is the name in v1."""
    groups = {names: path for _number, names, path in (line.split(":", 2) for line in memberships.splitlines())}
    names = next((names for names in groups if controller in names.split(",")), "")
    return os.path.normpath(f"{CGROUPS}/{names}/{groups[names]}"), not names


def disk_of(process: int) -> str:
    """The major and minor number of the whole disk on which etcd has its log."""
    for entry in os.scandir(f"/proc/{process}/fd"):
        with contextlib.suppress(FileNotFoundError):
            if os.readlink(entry.path).endswith(".wal"):
                number = os.stat(entry.path).st_dev
                device = f"/sys/dev/block/{os.major(number)}:{os.minor(number)}"
                return read(f"{device}/../dev" if os.path.exists(f"{device}/partition") else f"{device}/dev")
    raise OSError("etcd has its log on no block device that can be limited")


def processor_limit(memberships: str, share: float) -> tuple[str, str, str]:
    """The file that limits a control group to a share of a processor, what to write, and what lifts the limit."""
    directory, unified = control_group(memberships, "cpu")
    path = f"{directory}/{'cpu.max' if unified else 'cpu.cfs_quota_us'}"
    return path, f"{share * CPU_PERIOD:.0f}", read(path)


def top_level_group(memberships: str) -> str | None:
    """The directory of the highest control group of a process that can be limited; the root cannot."""
    directory, unified = control_group(memberships, "cpu")
    parts, depth = os.path.relpath(directory, CGROUPS).split("/"), 1 if unified else 2
    return os.path.join(CGROUPS, *parts[:depth]) if directory != CGROUPS and len(parts) >= depth else None


def tree_limits(top: str, share: float) -> list[tuple[str, str, str]]:
    """As `processor_limit`, for a control group with all below it. cgroup v1 refuses a limit under that of a descendant, so those come first."""
    if not os.path.exists(f"{top}/cpu.cfs_quota_us"):
        return [(f"{top}/cpu.max", f"{share * CPU_PERIOD:.0f} {CPU_PERIOD}", read(f"{top}/cpu.max"))]
    limits = []
    for directory, _groups, _files in os.walk(top, topdown=False):
        with contextlib.suppress(FileNotFoundError):
            path, quota = f"{directory}/cpu.cfs_quota_us", int(share * int(read(f"{directory}/cpu.cfs_period_us")))
            before = read(path)
            if directory == top or int(before) > quota:
                limits.append((path, str(quota), before))
    return limits


def write_limit(memberships: str, disk: str, writes: int) -> tuple[str, str, str]:
    """The same for writes a second."""
    directory, unified = control_group(memberships, "blkio")
    if unified:
        return f"{directory}/io.max", f"{disk} wiops={writes}", f"{disk} wiops=max"
    return f"{directory}/blkio.throttle.write_iops_device", f"{disk} {writes}", f"{disk} 0"


def read(path: str) -> str:
    """A file of the kernel."""
    with open(path, encoding="utf-8") as file:
        return file.read().strip()


class Guard:
    """One fault."""

    def __init__(self, job: Mapping[str, Any]) -> None:
        self.job = job
        self.told_to_end = threading.Event()
        self.kept: dict[str, bytes] = {}
        self.times: dict[str, int] = {}
        self.lifts: dict[str, str] = {}
        self.busy: list[subprocess.Popen[bytes]] = []
        self._epoch = time.time() - time.monotonic()

    def record(self, what: str, *more: Any) -> None:
        with open(self.job["path"], "a", encoding="utf-8") as file:
            file.write(json.dumps([what, round(self._epoch + time.monotonic(), 4), *more]) + "\n")

    def take(self, step: Mapping[str, Any]) -> None:
        """Take one step; what goes wrong is an OSError."""
        if "unless_running" in step and processes([step["unless_running"]]):
            return
        if "signal" in step:
            found = step["ids"] if "ids" in step else running(step["processes"])
            send(found, getattr(signal, f"SIG{step['signal']}"))
            self.wait_gone(found, float(step.get("gone", 0)))
        elif "limit" in step:
            self.limit(running(step["processes"])[0], step["limit"], step["to"])
        elif "starve" in step:
            self.starve(running(step["processes"]), step["starve"])
        elif "lift" in step:
            # Parents first. The control group of a container that has ended is gone.
            self.take_all([{"write": path, "text": text} for path, text in reversed(self.lifts.items()) if os.path.exists(path)], insist=True)
        elif "spin" in step:
            self.spin(int(step["spin"]))
        elif "append" in step:
            with open(step["append"], "rb+") as kept:
                self.times[step["append"]] = os.fstat(kept.fileno()).st_mtime_ns
                self.kept[step["append"]] = kept.read()
                kept.write(step["text"].encode())
        elif "restore" in step:
            # In place: owner and mode stay as they are. And its time, or the next run takes it for one that its daemons have not read.
            if step["restore"] in self.kept:
                with open(step["restore"], "wb") as restored:
                    restored.write(self.kept.pop(step["restore"]))
                os.utime(step["restore"], ns=(time.time_ns(), self.times[step["restore"]]))
        elif "write" in step:
            with open(step["write"], "w", encoding="utf-8") as file:
                file.write(step["text"])
        else:
            given = self.kept.get(step.get("give", ""), step.get("stdin", "").encode())
            try:
                # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
                done = subprocess.run(step["argv"], input=given, stdout=subprocess.PIPE, stderr=subprocess.PIPE, check=False, timeout=COMMAND_SECONDS)
            except subprocess.TimeoutExpired:
                raise OSError(f"{' '.join(step['argv'])}: not done within {COMMAND_SECONDS} s") from None
            if done.returncode:
                said = (done.stderr or done.stdout).decode("utf-8", "replace").strip()[-300:]
                raise OSError(f"{' '.join(step['argv'])}: {said or f'exit status {done.returncode}'}")
            if "keep" in step:
                self.kept[step["keep"]] = done.stdout

    def limit(self, process: int, resource: str, value: float) -> None:
        """Limit the control group of a process."""
        memberships = read(f"/proc/{process}/cgroup")
        path, text, lift = processor_limit(memberships, value) if resource == "processors" else write_limit(memberships, disk_of(process), int(value))
        self.lifts[path] = lift
        self.take({"write": path, "text": text})

    def starve(self, ids: Sequence[int], share: float) -> None:
        """Limit the top-level control groups of processes. All pods are in one, so the API server and etcd compete as on a slow machine."""
        groups = set()
        for one in ids:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                groups.add(top_level_group(read(f"/proc/{one}/cgroup")))
        limits = [limit for group in sorted(filter(None, groups)) for limit in tree_limits(group, share)]
        if not limits:
            raise OSError("the cluster's processes are in no control group that can be limited")
        for path, text, lift in limits:
            self.lifts[path] = lift
            self.take({"write": path, "text": text})

    def spin(self, times: int) -> None:
        """Begin so many busy processes for each processor, which end by themselves too, or end those that there are."""
        if not times:
            for one in self.busy:
                one.kill()
                one.wait()
            self.busy.clear()
        program = SPIN.format(float(self.job["hold"]) + SPIN_GRACE)
        for _process in range(times * (os.cpu_count() or 1)):
            # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
            self.busy.append(subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.DEVNULL))

    def wait_gone(self, ids: Sequence[int], seconds: float) -> None:
        """Wait until none of these processes is there, or the time is over, or it is told to end."""
        end = time.monotonic() + seconds
        while time.monotonic() < end and any(Process(one).directory.exists() for one in ids):
            if self.told_to_end.wait(GONE_PAUSE):
                return

    def take_all(self, steps: Sequence[Mapping[str, Any]], insist: bool) -> bool:
        """Take the steps in order. What mends is taken to the end; what breaks stops at the first problem."""
        fine = True
        for step in steps:
            try:
                self.take(step)
            except OSError as error:
                self.record("problem", str(error))
                fine = False
                if not insist:
                    break
        return fine

    def run(self) -> None:
        """Wait, break, wait, mend."""
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            signal.signal(number, lambda *_: self.told_to_end.set())
        self.record("started")
        if self.told_to_end.wait(float(self.job["lead"])):
            self.record("mended")
            return
        try:
            self.record("begin")
            if self.take_all(self.job["breaks"], insist=False):
                self.record("broken")
                self.told_to_end.wait(float(self.job["hold"]))
        finally:
            self.record("end")
            self.take_all(self.job["mends"], insist=True)
            self.record("mended")


def main(job: Mapping[str, Any]) -> None:
    """Do the job."""
    with contextlib.suppress(OSError):
        # On a busy machine too, what was broken is mended on time.
        os.nice(-10)
    Guard(job).run()
