# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of Kubernetes follows a cluster that exists, so that a release with another default neither refuses nor upgrades it."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade


def choose(situation: Situation) -> dict[str, str]:
    if situation.is_new:
        return {}
    configured = situation.configured_version or ""
    # The control planes tell what a killed upgrade has begun, and what a cluster has that does not answer.
    there = configured if configured and situation.request.restoration else upgrade.control_plane_version(situation.versions, configured)
    # Of an unsupported version, the plan's checks know what to do.
    return {"kubernetes_version": there} if upgrade.minor(there) in MINORS else {}


def warn_of_upgrade(situation: Situation) -> Iterator[str]:
    """No refusal: `upgrade` also replaces containerd, and finishes what a killed run has begun."""
    if not situation.request.is_set("cluster_kubernetes_version"):
        yield (
            f"cluster_kubernetes_version: is not set, so the cluster stays at Kubernetes {situation.inputs.kubernetes_version}. "
            "To upgrade it, write the version that you want into the inventory, and run `ansible-playbook quorum.kubeadm.upgrade` again."
        )
