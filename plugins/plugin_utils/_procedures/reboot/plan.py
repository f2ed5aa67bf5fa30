# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes are rebooted."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure_run import Run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation

# PROC_PID_INIT_INO in include/linux/proc_ns.h: the PID namespace of a machine that is no container.
ROOT_PID_NAMESPACE = "4026531836"


def todo(situation: Situation) -> list[str]:
    """The nodes of the run that ask for a reboot; all of them where the user says so, and where updates are installed, after which any may ask."""
    every = situation.said("reboot_all") or situation.said("reboot_update")
    members = [host for host in situation.with_kubelet if host.in_run and host.in_service]
    return [host.host for host in members if every or (host.found and host.found["reboot_required"])]


def _runs(host: Host, run: Run) -> bool:
    """Whether a run is a process of this host, or of a container on it. A node that is a container on the controller has its boot ID too."""
    condition = host.found["condition"] if host.found else None
    return bool(condition and run.boot and condition.get("boot_id") == run.boot and condition["pid_namespace"] in (ROOT_PID_NAMESPACE, run.namespace))


def check_controller(situation: Situation) -> Iterator[Problem]:
    """The reboot of the controller would end the run, with that node drained."""
    for host in todo(situation):
        if _runs(situation.hosts[host], situation.request.own_run):
            yield Problem(
                host,
                "is the machine that Ansible runs on, so its reboot would end this run",
                f"run from another machine, or use {limit_without(situation, [host])} and reboot it from another machine afterwards",
            )
