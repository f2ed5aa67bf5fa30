# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _containerd_restarts
short_description: Internal. Find the nodes on which a restart of containerd was deferred
author: Quorum contributors (@quorum)
description:
  - Sorts the members of a cluster by what the role P(quorum.kubeadm.containerd#role) registered with C(containerd_defer_restart).
options:
  _input:
    description: The variables of all hosts, O(ignore:hostvars).
    type: dict
    required: true
"""

EXAMPLES = r"""
# See playbooks/site_prepare.yml.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import is_skipped, stored


def _is_on_trial(found: Mapping[str, Any]) -> bool:
    return bool(found.get("node", {}).get("containerd", {}).get("configuration", {}).get("on_trial"))


def containerd_restarts(hostvars: Mapping[str, Mapping[str, Any]]) -> dict[str, list[str]]:
    """Workers come first: a configuration that does not work costs least there."""
    if is_skipped(hostvars):
        return {"pending": [], "others": []}
    results = {str(host): result for host in hostvars for result in [stored(hostvars, host, "containerd_configured")] if result}
    plan = stored(hostvars, next(iter(results)), "planned")["plan"] if results else {}
    nodes = {**plan.get("nodes", {}), **plan.get("etcd_hosts", {})}
    managed = (host for host in results if host in nodes and nodes[host]["keeps_containerd"] and not nodes[host].get("existing_runtime"))
    members = sorted(managed, key=lambda host: bool(nodes[host]["control_plane"]))
    # A killed run has restarted these, and has not seen whether they work.
    unjudged = [host for host in members if _is_on_trial(stored(hostvars, host, "found") or {})]
    pending = [*unjudged, *(host for host in members if results[host].get("changed") and host not in unjudged)]
    return {"pending": pending, "others": [host for host in members if pending and host not in pending]}


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"_containerd_restarts": containerd_restarts}
