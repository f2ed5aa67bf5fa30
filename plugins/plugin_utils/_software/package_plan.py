# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts whose package manager has to be prepared."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import UPDATE_SYSTEM
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _daemons(situation: Situation, host: Host) -> list[str]:
    proxy = situation.is_proxy(host)
    runs = {
        "containerd": (host.node or host.etcd_only) and not host.has_own_runtime,
        "kubelet": host.node or host.etcd_only,
        "haproxy": proxy,
        "keepalived": proxy and situation.endpoint_type.mover == "keepalived",
    }
    return [daemon for daemon, there in runs.items() if there]


def package_managers(situation: Situation) -> dict[str, list[str]]:
    """The hosts on which a daemon is not exempt from automatic restarts or a repository's key is due, each with its daemons."""
    procedure = situation.request.procedure
    if not (procedure.gives_steps or "new endpoint" in procedure.aspects or procedure.replaces_packages or UPDATE_SYSTEM in procedure.words):
        return {}
    hosts = [(host.host, host.found, _daemons(situation, host)) for host in situation.hosts.values() if host.in_run and host.found]
    return {name: daemons for name, found, daemons in hosts if found.get("expiring_keys") or not set(daemons) <= set(found.get("exempt_daemons", []))}
