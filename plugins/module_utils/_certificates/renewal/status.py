# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the timer has done on a host: for its next run, `verify` and the metrics."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.timing import renewable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import RENEWAL_SETTINGS

TIMER = "quorum-renewal.timer"
SETTINGS = Path(RENEWAL_SETTINGS.lstrip("/"))
STATUS = SETTINGS.with_name("status.json")
# More than the timer's longest pause, and than the service's time limit.
SILENT_HOURS = 3
# The stages of an unfinished renewal: files are renewed out of turn; components still have to restart; they are restarting, or have failed to.
RESCUE, WAITING, RESTART = "rescue", "waiting", "restart"


class Renewal(TypedDict):
    installed: bool
    problem: str
    """Why the timer cannot be relied on."""
    configuration: dict[str, str]
    """The fields of the ClusterConfiguration with which it renews."""


def read(root: Path) -> dict[str, Any]:
    """`lease`: whether this host may hold the Lease. `expiries`: those of its certificates at the time of `problem`."""
    return {"stage": "", "lease": False, "problem": "", "expiries": [], **(step_records.load(root / STATUS) or {})}


def note(root: Path, **changes: Any) -> None:
    step_records.store(root / STATUS, {**read(root), **changes}, mode=None)


def _expiries(root: Path) -> list[str | None]:
    return [one["not_after"] for one in renewable(root)]


def note_failure(root: Path, problem: str) -> None:
    note(root, problem=problem, expiries=_expiries(root))


def _problem(runner: Runner, root: Path) -> str:
    if runner(["systemctl", "is-active", TIMER]).rc or runner(["systemctl", "is-enabled", TIMER]).rc:
        return "the timer is stopped or disabled: run quorum.kubeadm.site"
    # Each run replaces a file in the directory.
    if time.time() - (root / STATUS).parent.stat().st_mtime > SILENT_HOURS * 3600:
        return f"the service has not run for more than {SILENT_HOURS} hours"
    status = read(root)
    # A playbook may have renewed them since.
    is_current = status["stage"] or status["expiries"] == _expiries(root)
    advice = ". Once that is corrected, `systemctl start quorum-renewal` on the host finishes the renewal and clears this" if status["stage"] else ""
    return f"the last attempt failed: {status['problem']}{advice}" if status["problem"] and is_current else ""


def read_renewal(runner: Runner, root: Path) -> Renewal:
    if not (root / SETTINGS).parent.is_dir():
        has_timer = (root / "etc/systemd/system" / TIMER).exists()
        return Renewal(installed=has_timer, problem="the timer is not set up: run quorum.kubeadm.site", configuration={})
    return Renewal(installed=True, problem=_problem(runner, root), configuration=(step_records.load(root / SETTINGS) or {}).get("configuration", {}))
