# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A command whose output goes to a log file, usually ansible-playbook."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import time

from . import printed_commands
from .commands import command, report
from .waiting import wait_for

# No test takes longer.
LIMIT = 25 * 60


def descendants(pid, parents):
    """A process and all below it, where `parents` has the parent of each."""
    return [pid, *(below for child, parent in parents.items() if parent == pid for below in descendants(child, parents))]


def recap(output):
    """The number of changed tasks of each host."""
    return {host: int(changed) for host, changed in re.findall(r"^(\S+) +: ok=\d+ +changed=(\d+)", output, re.MULTILINE)}


def changed_tasks(output):
    """The hosts on which each task has changed something."""
    changed = {}
    for task, results in re.findall(r"^(?:TASK|RUNNING HANDLER) \[([^\n]*)\] \*+$(.*?)(?=^TASK |^RUNNING HANDLER |\Z)", output, re.MULTILINE | re.DOTALL):
        for host in re.findall(r"^changed: \[([^]]*)\]", results, re.MULTILINE):
            changed.setdefault(task, []).append(host)
    return changed


def hosts_of_play(output, name):
    """The hosts that have a result in the play, which must have begun."""
    (play,) = re.findall(rf"^PLAY \[{re.escape(name)}\] (.*?)^PLAY ", output, re.MULTILINE | re.DOTALL)
    return set(re.findall(r"^(?:ok|changed|skipping|fatal): \[([^] ]+)", play, re.MULTILINE))


def tail(output, count=60):
    """The last lines that say something: a playbook's recap and its table of phases stand after them."""
    lines = [line[:400] for line in output.partition("\nPLAY RECAP")[0].splitlines() if line.strip() and not line.startswith("skipping:")]
    return "\n".join(lines[-count:])


class Run:
    def __init__(self, words, log, cwd, env):
        self.log, self.began, self.directory = log, time.monotonic(), cwd
        self.inventory = None
        """If it is set, the commands that the run prints must have it."""
        with log.open("w") as file:
            self.process = subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.STDOUT, cwd=cwd, env=env)

    def __repr__(self):
        return self.log.name

    @property
    def output(self):
        return self.log.read_text(errors="replace")

    @property
    def active(self):
        return self.process.poll() is None

    def lines(self, pattern):
        return [line for line in self.output.splitlines() if re.search(pattern, line)]

    def wait(self, seconds=LIMIT):
        """Its exit status."""
        try:
            status = self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f"{self.log} has not ended within {seconds} s") from None
        report(f"{self}: exit status {status} after {time.monotonic() - self.began:.0f} s")
        return status

    def succeeds(self, seconds=LIMIT):
        __tracebackhide__ = True
        if status := self.wait(seconds):
            raise AssertionError(f"{self.log} has exit status {status}, expected 0")
        return self._prints_complete_commands()

    def fails(self):
        __tracebackhide__ = True
        if (status := self.wait()) <= 0:
            raise AssertionError(f"{self.log} has exit status {status}, expected a failure")
        return self._prints_complete_commands()

    def _prints_complete_commands(self):
        __tracebackhide__ = True
        if self.inventory and (found := printed_commands.incomplete(self.output, self.inventory, self.directory)):
            raise AssertionError(f"{self.log} has commands that do not run as printed: {found}")
        return self

    def says(self, *patterns):
        """Each pattern must match a line."""
        __tracebackhide__ = True
        if missing := [pattern for pattern in patterns if not self.lines(pattern)]:
            raise AssertionError(f"no line of {self.log} matches {missing}")
        return self

    def wait_for(self, what, probe, pause=0.2):
        """The first true value of `probe`, which must come while this runs."""
        __tracebackhide__ = True

        def seen():
            if not self.active:
                raise AssertionError(f"{self.log} has ended with exit status {self.process.returncode} before {what}")
            return probe()

        return wait_for(what, seen, seconds=LIMIT, pause=pause)

    def kill(self):
        """With Ansible's workers, each of which has a session of its own."""
        if self.active:
            self.process.send_signal(signal.SIGSTOP)
            parents = dict(map(int, line.split()) for line in command("ps", "-e", "-o", "pid=,ppid=").splitlines())
            for pid in descendants(self.process.pid, parents):
                # What sudo has started is not ours to kill.
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(pid, signal.SIGKILL)
        self.process.wait()
