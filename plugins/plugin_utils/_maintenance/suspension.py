# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `suspend_node` and `resume_node` share, and how other playbooks name them."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def resume_command(host: str) -> str:
    return f"ansible-playbook quorum.kubeadm.resume_node --limit {shlex.quote(host)}"


def chosen(situation: Situation) -> Host:
    """The host of a run that has passed `check_one_node`."""
    return next(host for host in situation.hosts.values() if host.in_run)


def check_one_node(situation: Situation) -> Iterator[Problem]:
    hosts, name = [host for host in situation.hosts.values() if host.in_run], situation.request.procedure.name
    if len(hosts) != 1:
        yield Problem("--limit", f"{name} works on one node, and this run has {len(hosts)} hosts", "name the node, such as --limit w1")
    elif not hosts[0].node or (hosts[0].found and not hosts[0].in_service):
        yield Problem(hosts[0].host, "is not a node of the cluster", "name a worker or a control plane that has joined it")
