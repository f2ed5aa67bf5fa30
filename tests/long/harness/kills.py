# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ways in which a run is killed."""

from __future__ import annotations

import signal

from .machines import NODES
from .waiting import in_parallel


def kill_started(node, prefix=""):
    """What Ansible has started on a node. It belongs to the unit of the SSH server, whatever becomes of the connection."""
    pids = [one.pid for one in node.processes() if one.unit == "ssh.service" and one.command.startswith(prefix) and "[listener]" not in one.command]
    if pids:
        # Some may have ended since.
        node.status("kill", "-KILL", *pids)


def kill_everything(run, nodes=NODES):
    """The run, and all that it has started on these nodes."""
    # So that it learns of nothing.
    run.process.send_signal(signal.SIGSTOP)
    in_parallel(kill_started, nodes)
    run.kill()
    # A worker may have connected meanwhile. If half of that connection's sshd is left, the next run would use it, and fail.
    in_parallel(kill_started, nodes)


def kill_main_process(run):
    run.process.kill()
    run.wait()


def kill_connections(run):
    """What runs on the nodes goes on."""
    in_parallel(lambda node: kill_started(node, "sshd"), NODES)
    run.wait()
