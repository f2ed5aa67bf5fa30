# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a part of the drill by itself on a host, for a bounded time, and find it again.

Where there is systemd it gets a scope of its own, `quorum-drill-NAME.scope`: it outlives the connection that started it, ends when its
time is over, and anybody can end it with `systemctl stop 'quorum-drill-*'`. Source and job, a token with it, go there on standard input:
nothing is put on a disk, and nothing stands on a command line. What it writes is in its directory, `NAME.jsonl`, and its words in `NAME.log`.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from types import ModuleType
from typing import IO, Any, Callable, Mapping, Optional, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes, terminate
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import VARIABLE as RUN_VARIABLE
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until

BOOT = (
    "import json, sys; given = json.load(sys.stdin); scope = {'__name__': 'drill'}; "
    "exec(compile(given['source'], sys.argv[1], 'exec', dont_inherit=True), scope); scope['main'](given['job'])"
)
PAUSE = 0.05
# Beyond its own bound, by which it should have ended.
GRACE = 60
# What the modules take that start a client of the endpoint.
CLIENT_ARGUMENTS: dict[str, dict[str, Any]] = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "address": {"type": "str"},
    "port": {"type": "int"},
    "server_name": {"type": "str"},
    "ca_certificate": {"type": "str"},
    "token": {"type": "str", "no_log": True},
    "namespace": {"type": "str", "default": "quorum-drill"},
    "labels": {"type": "dict", "default": {}},
}
CLIENT_REQUIRED_IF = [("state", "present", ("address", "port", "server_name", "ca_certificate", "token"))]


def source_of(module: ModuleType) -> str:
    """The source of an imported module, also of one in Ansible's zip."""
    loader: Any = module.__loader__
    source: Optional[str] = loader.get_source(module.__name__)
    if source is None:
        raise Refused(f"the source of {module.__name__} is not available")
    return source


def _imported(module: ModuleType) -> dict[str, str]:
    """The sources of the collection's modules from which one imports names, each after those that it needs."""
    sources: dict[str, str] = {}
    for name in re.findall(r"^from (ansible_collections\.\S+) import ", source_of(module), re.MULTILINE):
        sources.update({**_imported(sys.modules[name]), name: source_of(sys.modules[name])})
    return sources


def standalone(program: ModuleType) -> str:
    """The source of a program with those modules: Ansible deletes its own copy when the task ends."""
    return (
        "import sys, types\n"
        f"for name, source in {_imported(program)!r}.items():\n"
        "    sys.modules[name] = types.ModuleType(name)\n"
        "    exec(compile(source, name, 'exec'), vars(sys.modules[name]))\n"
        f"exec(compile({source_of(program)!r}, {program.__name__!r}, 'exec'))\n"
    )


class Background:
    """A program of the drill on this host."""

    def __init__(self, name: str, directory: Path, proc: Path = Path("/proc")) -> None:
        self.name = name
        self.path = directory / f"{name}.jsonl"
        self.checked = directory / f"{name}.checked"
        self._log = directory / f"{name}.log"
        self._proc = proc
        self._before = 0

    def ids(self) -> list[int]:
        """The ids of its processes, known by their command line."""
        commands = {process.pid: process.command() for process in all_processes(self._proc) if process.pid != os.getpid()}
        return [pid for pid, words in commands.items() if (BOOT, self._title) in zip(words, words[1:]) and "systemd-run" not in words[0]]

    @property
    def _title(self) -> str:
        return f"quorum-drill-{self.name}:{self.path}"

    def records(self) -> list[list[Any]]:
        """What it wrote so far since it was started here, whole lines only; nothing when there is nothing."""
        return [json.loads(line) for line in text_of(self.path).split("\n")[self._before : -1]]

    def whole_records(self) -> list[list[Any]]:
        """What earlier ones wrote, without what a loss of power left unfinished, which is taken out of the file too."""
        text = text_of(self.path)
        records = []
        for line in text.split("\n"):
            with contextlib.suppress(ValueError):
                records.append(json.loads(line))
        whole = "".join(json.dumps(record, separators=(",", ":")) + "\n" for record in records)
        if whole != text:
            self.path.write_text(whole, encoding="utf-8")
        return records

    def start(self, program: ModuleType, job: Mapping[str, Any], seconds: float, keep: bool = False) -> None:
        """Start it; it ends by itself at the latest after so many seconds and a grace. `keep`: what earlier ones recorded stays before it."""
        if self.ids():
            raise Refused(f"{self.name} of another drill is still running on this host: wait, or end it with `systemctl stop 'quorum-drill-*'`")
        self.path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if keep:
            self._before = len(self.whole_records())
        else:
            self.forget()
        argv = [sys.executable, "-c", BOOT, self._title]
        if os.path.isdir("/run/systemd/system") and os.geteuid() == 0:
            bound = f"--property=RuntimeMaxSec={seconds + GRACE:.0f}"
            argv = ["systemd-run", "--scope", "--quiet", "--collect", f"--unit=quorum-drill-{self.name}", bound, *argv]
        given = json.dumps({"source": standalone(program), "job": {**job, "path": str(self.path)}})
        with open(self._log, "w", encoding="utf-8") as log:
            # It is at work on nothing, so whoever waits for what a run has left at work does not wait for it.
            environment = {name: value for name, value in os.environ.items() if name != RUN_VARIABLE}
            # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
            process = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True, cwd="/", env=environment)
        stdin = cast(IO[bytes], process.stdin)
        try:
            stdin.write(given.encode())
            stdin.close()
        except BrokenPipeError:
            raise Refused(f"{self.name} did not start: {self.words()}") from None

    def words(self) -> str:
        """What it had to say for itself."""
        return self._log.read_text(encoding="utf-8", errors="replace").strip()[-500:] if self._log.exists() else ""

    def wait(self, seconds: float, until: Callable[[list[list[Any]]], bool]) -> list[list[Any]]:
        """Wait until its records say something, or until it has ended."""
        for _attempt in attempts(Deadline(seconds), PAUSE):
            running = bool(self.ids())
            records = self.records()
            if until(records) or not running:
                return records
        raise Refused(f"{self.name} is not ready after {seconds:g} s: {records[-1:]} {self.words()}")

    def wait_started(self, seconds: float, until: Callable[[list[list[Any]]], bool]) -> list[list[Any]]:
        """As wait, for one that may not be there yet."""
        deadline = Deadline(seconds)
        wait_until(lambda: self.ids() or self.records(), deadline, PAUSE)
        return self.wait(deadline.left, until)

    def end(self, seconds: float) -> None:
        """Tell it to end, and wait until it has."""
        if not terminate(self.ids, seconds, PAUSE):
            raise Refused(f"{self.name} does not end: {self.words()}")

    def forget(self) -> None:
        """Take its files away."""
        for path in (self.path, self.checked, self._log):
            path.unlink(missing_ok=True)
