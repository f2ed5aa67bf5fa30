# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a node: its restart, and whether it is well."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, request
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import checkpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import STEADY, NotUp

CONFIGURATION = KUBELET_FILES["config.yaml"]
PAUSE = 0.5
# systemd starts it again after ten seconds. Once may be the fault of a runtime that was not up yet.
RESTARTED_TOO_OFTEN = 2


def restart(runner: Runner) -> None:
    """Restart the kubelet; the containers that it runs go on. Raise NotUp with systemd's words."""
    done = runner(["systemctl", "restart", "kubelet.service"])
    if done.rc != 0:
        raise NotUp(f"the kubelet cannot be restarted: {done.stderr.strip()} (`journalctl -u kubelet` tells more)")


def restart_without(names: Sequence[str], runner: Runner, root: Path) -> None:
    """Restart the kubelet without these checkpoints. It is stopped first, since it would write them again."""
    try:
        if names:
            runner(["systemctl", "stop", "kubelet.service"])
        for name in names:
            checkpoints.path_of(name, root).unlink(missing_ok=True)
    finally:
        restart(runner)


def _why_unhealthy(root: Path) -> str:
    configuration = (root / CONFIGURATION).read_text(encoding="utf-8")
    given = yaml_reader.setting(configuration, "healthzPort") or ""
    port = int(given) if given.isdecimal() else 10248
    if not port:
        return ""
    address = yaml_reader.setting(configuration, "healthzBindAddress") or "127.0.0.1"
    # Go listens in both families for either wildcard, and a host may have IPv6 turned off.
    own = "127.0.0.1" if address in ("0.0.0.0", "::") else address
    try:
        answer = request(own, port, "/healthz", None, 2)
    except FAILURES as error:
        return f"its /healthz does not answer: {error}"
    return "" if answer.status == 200 else f"its /healthz answers {answer.status}"


def last_words(runner: Runner) -> str:
    """Return the last errors in the kubelet's journal, without secrets."""
    said = runner(["journalctl", "--unit", "kubelet.service", "--lines", "40", "--output", "cat", "--no-pager"]).stdout.splitlines()
    errors = [line for line in said if re.match(r"[EF]\d{4} |Error:", line)] or said
    return redact("\n".join(errors[-4:]))


def wait_up(timeout: float, runner: Runner, root: Path, sleep: Callable[[float], None] = time.sleep, steady: float = STEADY) -> None:
    """Wait until the kubelet is well, in a process that has run for `steady` seconds; raise NotUp with what it said last.

    /healthz answers before the container manager starts, which ends the process over a checkpoint, a cgroup or a reservation that it refuses.
    """
    restarts: set[str] = set()
    for _attempt in attempts(Deadline(timeout and timeout + steady), PAUSE, sleep):
        shown = runner(["systemctl", "show", "--property=MainPID,NRestarts,ExecMainStartTimestampMonotonic", "kubelet.service"])
        unit = next(iter(unit_properties(shown.stdout)), {})
        restarts.add(unit.get("NRestarts", ""))
        if unit.get("MainPID", "0") == "0":
            reason = "it does not run"
            if len(restarts) > RESTARTED_TOO_OFTEN:
                raise NotUp(f"the kubelet keeps exiting. Last log lines: {last_words(runner)}")
        elif time.monotonic() - int(unit["ExecMainStartTimestampMonotonic"]) / 1e6 < steady:
            reason = "it has only just started"
        else:
            reason = _why_unhealthy(root)
        if not reason:
            return
    raise NotUp(f"the kubelet is not up after {timeout:g} seconds: {reason}. Last log lines: {last_words(runner)}")
