# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the machines of a new cluster. Starting them is quicker than building the cluster again."""

from __future__ import annotations

import itertools
from datetime import UTC, datetime

from . import client, machines
from .commands import AS_ROOT, STATE, command, report
from .machines import docker
from .waiting import in_parallel, wait_for

LABEL = "quorum.saved"
KUBECONFIG = STATE / "kubeconfig"
NUMBERS = itertools.count(1)


def _copy(machine, volume, script):
    """An image has no volumes, and a machine's /var is one."""
    mounts = (f"--volumes-from={machine.container}", f"--volume={volume}:/saved")
    docker("run", "--rm", "--network=none", "--cap-add=SYS_ADMIN", "--entrypoint=sh", *mounts, f"quorum-lab-node:{machines.SUITE}", "-ec", script, seconds=600)


def _start(nodes):
    """Until its kubelet reports again, a pod has the status from before the loss of power."""
    began = datetime.now(UTC).strftime("%FT%TZ")

    def not_restarted():
        pods = client.get("pods", "--all-namespaces")["items"]
        starts = {pod["metadata"]["name"]: [one["state"].get("running", {}) for one in pod["status"].get("containerStatuses", [])] for pod in pods}
        return [name for name, states in starts.items() if any(state.get("startedAt", "") < began for state in states)]

    machines.power_on(*nodes)
    wait_for("every pod to run again", not_restarted, accept=lambda pods: not pods, seconds=400, pause=2)
    client.wait_for_pods()


class Saved:
    def __init__(self, nodes):
        """Saves the machines, which lose their power for that."""
        report("saving the machines")
        number = next(NUMBERS)
        self.names = {node: f"quorum-saved-{number}-{node.name}" for node in nodes}
        self.kubeconfig = KUBECONFIG.read_bytes() if KUBECONFIG.exists() else b""
        in_parallel(lambda node: node.run("cp", "--preserve", "/etc/hosts", "/etc/hosts.saved"), nodes)
        machines.disconnect()
        machines.power_off(*nodes)
        in_parallel(self._save, nodes)
        _start(nodes)

    def _save(self, node):
        name = self.names[node]
        docker("commit", f"--change=LABEL {LABEL}=yes", node.container, name, seconds=600)
        docker("volume", "create", f"--label={LABEL}", name)
        _copy(node, name, "cp --archive /var/. /saved")

    def start(self):
        """The lab must have no machines."""
        report("starting saved machines")
        machines.create(*self.names, images=self.names)
        in_parallel(lambda node: _copy(node, self.names[node], "find /var -mindepth 1 -delete; cp --archive /saved/. /var"), self.names)
        if self.kubeconfig:
            KUBECONFIG.write_bytes(self.kubeconfig)
        _start(list(self.names))


def delete_all():
    command(AS_ROOT, "lab/nodes/delete_saved")
