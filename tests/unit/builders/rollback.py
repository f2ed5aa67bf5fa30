# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of rollback."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import COMPONENTS

from builders.cluster_plan import at

EARLIER, OLD, NEW = "1.36.4", "1.36.5", "1.37.2"
SNAPSHOT = "/var/lib/quorum.kubeadm/snapshots/before-1.37.2-20261128T170000Z.db"


def cluster(version=OLD, tried=(), previous=None, **others):
    state = at(version, **others)
    for host, found in state["found"].items():
        found["upgrade"] = {**found["upgrade"], "previous": previous or {}, "snapshots": [SNAPSHOT] if host == "cp2" else []}
    for host in tried:
        found = state["found"][host]
        found["trial"] = {name: {"old": OLD, "new": NEW, "healthy": True} for name in COMPONENTS}
        found["images"].update({name: f"registry.k8s.io/{name}:v{NEW}" for name in COMPONENTS})
    return state
