# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps certificates from being renewed."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import AUTHORITIES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import expiry_advice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_authorities(situation: Situation) -> Iterator[Problem]:
    """CAs that have expired: whatever they sign is worth nothing."""
    for host in situation.control_planes:
        expired = [name for name in host.expired(situation.request.now) if name in AUTHORITIES] if host.state == "control_plane" else []
        if expired:
            yield Problem(host.host, f"{listed(expired)} {verb(expired, 'has', 'have')} expired", expiry_advice(expired))


# Seconds. CertificateBackdate in cmd/kubeadm/app/constants/constants.go: what a clock further ahead signs is not yet valid for the others.
BACKDATED = 300


def signs_too_early(host: Host, ahead: float) -> bool:
    """A control plane signs certificates by its own clock."""
    return host.control_plane and ahead > BACKDATED
