# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `renew_certificates` prints before it begins."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import time_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.expired_nodes import _members, expired
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.plan import due, renewable, todo

SHOWN_CERTIFICATES = 3


def _note(host: Host, situation: Situation) -> str:
    if situation.said("renew_all"):
        return "gets new certificates"
    names = due(host, situation)
    return f"gets new certificates: {abridged(names, SHOWN_CERTIFICATES)}" if names else "restarts components that still use an old certificate"


def notes(situation: Situation) -> dict[str, str]:
    return {host: _note(situation.hosts[host], situation) for host in todo(situation)}


def summary(situation: Situation) -> list[str]:
    """The nodes that are recovered before any visit, or why there is nothing to do."""
    recovered = all_hosts(expired(situation))
    if recovered:
        return [f"Plan: renew the expired certificates of {', '.join(recovered)} first."]
    if not situation.course.serving:
        return ["Nothing is renewed: no API server is ready, and no control plane has an expired certificate. Run `ansible-playbook quorum.kubeadm.repair`."]
    if todo(situation):
        return []
    now = situation.request.now
    left = [(time_left(one, now).days, one["name"], host.host) for host in _members(situation) for one in renewable(host, situation)]
    if not left:
        return []
    days, name, host = min(left)
    first = f"the first, {name} on {host}, expires in {days} day{'' if days == 1 else 's'}"
    return [f"No certificate is due: {first}. To renew all of them now, add -e renew_all=yes."]
