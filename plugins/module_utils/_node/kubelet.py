# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a node: its restart, and whether it is well."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, request
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import KUBELET_FILES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

CONFIGURATION = KUBELET_FILES["config.yaml"]
PAUSE = 0.5


def restart(runner: Runner) -> None:
    """Restart the kubelet; the containers that it runs go on. Raise NotUp with systemd's words."""
    done = runner(["systemctl", "restart", "kubelet.service"])
    if done.rc != 0:
        raise NotUp(f"the kubelet cannot be restarted: {done.stderr.strip()} (`journalctl -u kubelet` tells more)")


def wait_up(timeout: float, runner: Runner, root: Path, sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until the kubelet is well; raise NotUp with what it said last."""
    configuration = (root / CONFIGURATION).read_text(encoding="utf-8")
    given = yaml_reader.setting(configuration, "healthzPort") or ""
    port = int(given) if given.isdecimal() else 10248
    if not port:
        return
    address = yaml_reader.setting(configuration, "healthzBindAddress") or "127.0.0.1"
    # Go listens in both families for either wildcard, and a host may have IPv6 turned off.
    own = "127.0.0.1" if address in ("0.0.0.0", "::") else address
    for _attempt in attempts(Deadline(timeout), PAUSE, sleep):
        try:
            answer = request(own, port, "/healthz", None, 2)
            reason = "" if answer.status == 200 else f"its /healthz answers {answer.status}"
        except FAILURES as error:
            reason = f"its /healthz does not answer: {error}"
        if not reason:
            return
    said = runner(["journalctl", "--unit", "kubelet.service", "--lines", "40", "--output", "cat", "--no-pager"]).stdout.splitlines()
    errors = [line for line in said if re.match(r"[EF]\d{4} |Error:", line)] or said
    raise NotUp(f"the kubelet is not up after {timeout:g} seconds: {reason}. Last log lines: {redact(chr(10).join(errors[-4:]))}")
