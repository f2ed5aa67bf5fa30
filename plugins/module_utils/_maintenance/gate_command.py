# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One attempt of a gate: a script of the cluster's owner, bounded in time and output."""

from __future__ import annotations

import os
import re
import select
import signal
import subprocess
from contextlib import suppress

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import TOO_SLOW, environment, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory_files import in_memory
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline

KEPT_BYTES, KEPT_LINES = 2000, 20
# A kubectl that fails within a pipeline, or before the last line, must not open the gate.
BASH = ("bash", "-e", "-o", "pipefail")
# Nor must a missing program whose status is lost, as after `!`. The handler runs in a subshell. No line break, so that the script keeps its line numbers.
PRELUDE = (
    "exec {__gate_errors}>&2; trap 'exit 127' USR1; "
    'command_not_found_handle() { echo "line ${BASH_LINENO[0]}: $1: command not found" >&"$__gate_errors"; kill -USR1 $$; return 127; }; '
)


def with_server(kubeconfig: str, url: str) -> str:
    """Return a kubeconfig that asks this API server, whatever becomes of the endpoint."""
    return re.sub(r"(?m)^(\s*server:).*", rf"\1 {url}", kubeconfig)


def check_syntax(script: str) -> None:
    """Raise Refused without bash's own message, which quotes the script."""
    parsed = run(["bash", "-n", "-O", "extglob"], script, timeout=60)
    line = re.search(r"line \d+", parsed.stderr)
    if parsed.rc:
        raise Refused(f"bash finds a syntax error in {line[0]} of the command" if line else parsed.stderr)


def _follow(process: subprocess.Popen[bytes], output: int, deadline: Deadline, caller: int) -> bytes:
    """Return the end of the output once the process has ended, the time is up, or nobody reads from `caller` any more."""
    events, kept = select.poll(), b""
    events.register(output, select.POLLIN)
    events.register(caller, select.POLLERR)
    while deadline.left:
        has_ended = process.poll() is not None
        ready = dict(events.poll(0 if has_ended else 100))
        if output in ready:
            read = os.read(output, 1 << 20)
            kept = (kept + read)[-KEPT_BYTES - 1 :]
            if not read:
                events.unregister(output)
        if has_ended or caller in ready:
            break
    return kept


def attempt(script: str, kubeconfig: str, seconds: float, caller: int = 1) -> tuple[int, str]:
    """Return the exit status and the last lines. `caller` is the descriptor of the connection to Ansible, which closes when a run is killed."""
    with in_memory(PRELUDE + script) as path, in_memory(kubeconfig) as access:
        variables = {**environment(), "KUBECONFIG": access}
        # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
        with subprocess.Popen(
            [*BASH, path], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=variables, start_new_session=True
        ) as process:
            try:
                kept = _follow(process, process.stdout.fileno(), Deadline(seconds), caller) if process.stdout else b""
                status = process.poll()
            finally:
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
    lines = kept.decode("utf-8", "replace").replace(f"{path}: ", "").strip().splitlines()
    is_cut = len(kept) > KEPT_BYTES or len(lines) > KEPT_LINES
    return TOO_SLOW if status is None else status, "\n".join(["[...]"] * is_cut + lines[-KEPT_LINES:])
