# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts are rebooted."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import entered_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visit_plan import standbys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, runs_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _is_due(host: Host, situation: Situation) -> bool:
    """Whether it asks for a reboot; always where the user says so, and where updates are installed, after which any may ask."""
    return situation.said("reboot_all") or situation.said("reboot_update") or bool(host.found and host.found["reboot_required"])


def _proxies(situation: Situation) -> list[Host]:
    """A proxy has no Node that could be marked, so only the Lease tells that an unfinished run may have left its keepalived stopped."""
    entered = entered_hosts(situation.lease)
    ours = [host for host in situation.separate_proxies if host.in_run and host.found and host.found["own_proxies"]]
    return [host for host in ours if _is_due(host, situation) or host.name in entered]


def todo(situation: Situation) -> list[str]:
    """The hosts of the run that are due, except a proxy that the endpoint cannot do without."""
    members = [host.host for host in situation.with_kubelet if host.in_run and host.in_service and _is_due(host, situation)]
    return [*members, *(host.host for host in _proxies(situation) if standbys(host, situation))]


def warnings(situation: Situation) -> Iterator[str]:
    for host in _proxies(situation):
        if not standbys(host, situation):
            yield f"{host.host} is left out, because no other proxy could take the virtual IP. Start or add one, or reboot {host.host} during an outage."


def check_controller(situation: Situation) -> Iterator[Problem]:
    """The reboot of the controller would end the run, with that node drained."""
    for host in todo(situation):
        if runs_controller(situation.hosts[host], situation.request.own_run):
            yield Problem(
                host,
                "is the machine that Ansible runs on, so its reboot would end this run",
                f"run from another machine, or use {limit_without(situation, [host])} and reboot it from another machine afterwards",
            )
