# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemd units that read files: which run with older ones, which do not run, which are missing."""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts

PROPERTIES = "Id,LoadState,ActiveState,UnitFileState,NeedDaemonReload,ReloadResult,StateChangeTimestampMonotonic,MainPID"
# What the kernel writes behind the program of a process whose file has been replaced (proc_pid_exe(5)).
REPLACED = " (deleted)"
# System updates replace the programs of these units (HAProxy, keepalived, Python) on all hosts at once. That is no interrupted run, and `reboot` restarts them.
UPDATED_WITH_THE_SYSTEM = ("haproxy.service", "keepalived.service", "quorum-")
# Seconds for which a daemon has to keep its process after a change. systemd reports success before most have read their files or bound their ports.
STEADY = 2.0
PAUSE = 0.25


class Units(NamedTuple):
    """What some units are, each list with their names."""

    stale: list[str]
    """They run, and have not read the newest of the files."""
    missing: list[str]
    """There is no unit file."""
    idle: list[str]
    """They do not run, or would not after a reboot."""
    disabled: list[str]
    """They do not start at boot, whether they run or not; also what is missing."""


def unit_properties(text: str) -> list[dict[str, str]]:
    """Return the blocks that ``systemctl show UNIT...`` prints, one for each unit."""
    return [dict(line.split("=", 1) for line in block.splitlines() if "=" in line) for block in text.split("\n\n") if block.strip()]


def runs_replaced_program(properties: Mapping[str, str], proc: str = "/proc") -> bool:
    """Tell whether the program of a unit's main process is another file by now: packages keep the times of their files, so those do not tell."""
    process = properties.get("MainPID", "0")
    try:
        return process != "0" and os.readlink(f"{proc}/{process}/exe").endswith(REPLACED)
    except OSError:
        return False


def is_stale(properties: Mapping[str, str], written: float, boot: float) -> bool:
    """Tell whether a running unit has not taken the files in, of which the newest was written then, or runs an older program.

    ``written`` and ``boot`` are seconds since the epoch, systemd counts from boot in microseconds.
    A unit that does not run reads its files when it is started.
    """
    if properties.get("ActiveState") != "active":
        return False
    loaded = boot + int(properties.get("StateChangeTimestampMonotonic") or 0) / 1e6
    if written > loaded or properties.get("ReloadResult", "success") != "success":
        return True
    return not properties.get("Id", "").startswith(UPDATED_WITH_THE_SYSTEM) and runs_replaced_program(properties)


def has_old_definition(run: Runner, properties: Mapping[str, str], written: Mapping[str, float], boot: float) -> bool:
    """Tell whether systemd has not read a running unit's file or drop-in among those written, even if the unit was restarted since.

    NeedDaemonReload alone does not tell. It also reports other people's drop-ins, and from systemd 255 on it is set for all units after any unit was
    enabled without a reload (unit_need_daemon_reload in src/core/unit.c).
    """
    own = [when for path, when in written.items() if properties["Id"] == os.path.basename(path) or f"/{properties['Id']}.d/" in path]
    if not own or properties.get("ActiveState") != "active" or properties.get("NeedDaemonReload") != "yes":
        return False
    # The last reload: 0 if there was none since boot, and empty where systemd is too old to report it.
    reloaded = run(["systemctl", "show", "--property=UnitsLoadTimestampMonotonic", "--value"]).stdout.strip()
    return reloaded.isdigit() and max(own) > boot + int(reloaded) / 1e6


def is_idle(properties: Mapping[str, str]) -> bool:
    """Tell whether an installed unit does not run, or would not after a reboot; a unit that others start cannot be enabled."""
    return properties.get("LoadState") != "not-found" and (
        properties.get("ActiveState") not in ("active", "reloading") or properties.get("UnitFileState") == "disabled"
    )


def look_at_units(run: Runner, units: Sequence[str], paths: Iterable[str]) -> Units:
    """Ask systemd for the units that read the files of these paths.

    Ask before anything is written: what is written now is told by the change itself. Raises ValueError when systemctl does not answer.
    """
    if not units:
        return Units([], [], [], [])
    shown = run(["systemctl", "show", f"--property={PROPERTIES}", *units])
    if shown.rc:
        raise ValueError(f"systemctl does not report the state of {', '.join(units)}: {shown.stderr.strip()}")
    written = {path: os.stat(path).st_mtime for path in paths if os.path.exists(path)}
    boot = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC)
    found = unit_properties(shown.stdout)
    return Units(
        stale=[unit["Id"] for unit in found if is_stale(unit, max(written.values(), default=0.0), boot) or has_old_definition(run, unit, written, boot)],
        missing=[unit["Id"] for unit in found if unit.get("LoadState") == "not-found"],
        idle=[unit["Id"] for unit in found if is_idle(unit)],
        disabled=[unit["Id"] for unit in found if unit.get("UnitFileState") not in ("enabled", "static")],
    )


def _systemctl(run: Runner, *words: str) -> None:
    done = run(["systemctl", *words])
    if done.rc:
        hint = f" (`journalctl -u {words[-1]}` tells more)" if len(words) > 1 else ""
        raise ValueError(f"`systemctl {' '.join(words)}` failed: {done.stderr.strip()}{hint}")


def take_in(run: Runner, looked: Units, reload: Sequence[str], restart: Sequence[str]) -> None:
    """Let those of the units that run take in what was written: by a reload, or by a restart.

    What does not run reads its files when it is started, and systemctl refuses a unit of which there was no file. Raises ValueError with systemd's
    words when a unit fails.
    """
    there = {verb: [one for one in units if one not in looked.missing] for verb, units in (("try-reload-or-restart", reload), ("try-restart", restart))}
    if any(there.values()):
        _systemctl(run, "daemon-reload")
    # A service that was meant to exit, and is now meant to stay, gets no process from a reload.
    for unit in _shown(run, there["try-reload-or-restart"]):
        if (unit.get("ActiveState"), unit.get("MainPID"), unit.get("RemainAfterExit")) == ("active", "0", "no"):
            _systemctl(run, "try-restart", unit["Id"])
    for verb, units in there.items():
        if units:
            _systemctl(run, verb, *units)


def _shown(run: Runner, units: Sequence[str]) -> list[dict[str, str]]:
    return unit_properties(run(["systemctl", "show", f"--property={PROPERTIES},RemainAfterExit", *units]).stdout) if units else []


def running(run: Runner, units: Sequence[str]) -> list[str]:
    """Return those of the units that have been active for a while. One that keeps exiting, as a kubelet does before its node joins, is active for moments."""
    since = (time.monotonic() - STEADY) * 1e6
    return [one["Id"] for one in _shown(run, units) if one.get("ActiveState") == "active" and int(one.get("StateChangeTimestampMonotonic") or 0) < since]


def check_steady(run: Runner, units: Sequence[str], sleep: Callable[[float], None] = time.sleep) -> None:
    """Watch units for STEADY seconds, and raise ValueError if one stops or gets another process.

    A timer, or a service that is meant to exit, need only be active.
    """
    first: dict[str, str] = {}
    for _attempt in attempts(Deadline(STEADY), PAUSE, sleep):
        for unit in _shown(run, units):
            name, process = unit["Id"], "0" if unit.get("RemainAfterExit") == "yes" else unit.get("MainPID", "0")
            if unit.get("ActiveState") not in ("active", "reloading") or first.setdefault(name, process) != process:
                raise ValueError(f"{name} does not stay up (`journalctl -u {name}` tells more)")
        if set(first.values()) <= {"0"}:
            return


def take_in_or_back(run: Runner, looked: Units, reload: Sequence[str], restart: Sequence[str], put_back: Callable[[], None]) -> None:
    """As `take_in`; if that fails, or a unit that ran does not stay up, call `put_back`, let the units run with the old files, and raise ValueError."""
    serving = running(run, [*reload, *restart])
    try:
        take_in(run, looked, reload, restart)
        check_steady(run, serving)
    except ValueError as error:
        if not serving:
            raise
        put_back()
        # A unit that has failed refuses both a reload and, after some attempts, a start.
        with contextlib.suppress(ValueError):
            take_in(run, looked, reload, restart)
        run(["systemctl", "reset-failed", *serving])
        try:
            _systemctl(run, "start", *serving)
            check_steady(run, serving)
        except ValueError as again:
            raise ValueError(f"{error}\nThe files are as they were before this run, but {again}") from None
        raise ValueError(f"{error}\nThe files are as they were before this run, and {', '.join(serving)} runs with them.") from None


def enable(run: Runner, units: Sequence[str], disabled: Sequence[str], written: bool) -> None:
    """Let units start at boot, and systemd know what was written of them. Raises ValueError with systemd's words."""
    if disabled or (units and written):
        _systemctl(run, "daemon-reload")
    if disabled:
        _systemctl(run, "enable", *disabled)


def run_anew(run: Runner, units: Sequence[str]) -> None:
    """Let units run with the files that there are, now and at boot. Raises ValueError with systemd's words."""
    enable(run, units, units, True)
    if units:
        _systemctl(run, "restart", *units)


def start(run: Runner, units: Sequence[str]) -> None:
    """Let units run, now and at boot, without restarting one that does. Raises ValueError with systemd's words."""
    if units:
        _systemctl(run, "daemon-reload")
        _systemctl(run, "enable", "--now", *units)
