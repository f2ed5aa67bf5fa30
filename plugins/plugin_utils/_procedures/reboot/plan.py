# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes are rebooted."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def todo(situation: Situation) -> list[str]:
    """The nodes of the run that ask for a reboot; all of them where the user says so, and where updates are installed, after which any may ask."""
    every = situation.said("reboot_all") or situation.said("reboot_update")
    members = [host for host in situation.with_kubelet if host.in_run and host.in_service]
    return [host.host for host in members if every or (host.found and host.found["reboot_required"])]


def check_controller(situation: Situation) -> Iterator[Problem]:
    """The reboot of the controller would end the run, with that node drained."""
    for host in todo(situation):
        if runs_controller(situation.hosts[host], situation.request.own_run):
            yield Problem(
                host,
                "is the machine that Ansible runs on, so its reboot would end this run",
                f"run from another machine, or use {limit_without(situation, [host])} and reboot it from another machine afterwards",
            )
