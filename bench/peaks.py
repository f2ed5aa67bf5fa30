"""The memory of the largest process of each kind, on the controller and in the lab's containers."""

from __future__ import annotations

import os
import re
from collections import Counter
from collections.abc import Collection, Iterator
from pathlib import Path

FIELDS = re.compile(r"^(Name|PPid|VmHWM|RssAnon):\s+(\S+)", re.MULTILINE)
# The kernel's high-water mark has what happened between two samples. For etcd and etcdutl it would count the database file, which they map.
MEASURES = {"controller": "VmHWM", "modules": "VmHWM", "etcd": "RssAnon", "etcdutl": "RssAnon"}
# A new process has its parent's name until it executes its program. After this many samples, one of no interest is not read any more.
SETTLED = 10


class Peaks:
    def __init__(self, playbook: int, machines: Collection[int]) -> None:
        """The process IDs of ansible-playbook, and of each container's init."""
        self.mebibytes = dict.fromkeys(MEASURES, 0)
        self._playbook, self._machines = playbook, set(machines)
        self._status: dict[int, dict[str, str]] = {}
        self._ignored: Counter[int] = Counter()

    def _ancestry(self, pid: int) -> Iterator[int]:
        while pid in self._status:
            yield pid
            pid = int(self._status[pid]["PPid"])

    def _kind(self, pid: int) -> str | None:
        ancestry = list(self._ancestry(pid))
        name, *above = (self._status[one]["Name"] for one in ancestry)
        if self._playbook in ancestry:
            return "controller"
        if self._machines.isdisjoint(ancestry):
            return None
        if name.startswith("python") and "sshd" in above:
            return "modules"
        return name if name in ("etcd", "etcdutl") else None

    def sample(self) -> None:
        alive = {int(name) for name in os.listdir("/proc") if name.isdigit()}
        for pid in self._status.keys() - alive:
            del self._status[pid], self._ignored[pid]
        read = {}
        for pid in (pid for pid in alive if self._ignored[pid] < SETTLED):
            try:
                read[pid] = dict(FIELDS.findall(Path(f"/proc/{pid}/status").read_text(errors="replace")))
            except OSError:
                continue  # it has ended
        self._status.update(read)
        for pid, status in read.items():
            if kind := self._kind(pid):
                self.mebibytes[kind] = max(self.mebibytes[kind], int(status.get(MEASURES[kind], 0)) // 1024)
            elif not status["Name"].startswith("runc"):  # which may wait for seconds before it becomes etcd
                self._ignored[pid] += 1
