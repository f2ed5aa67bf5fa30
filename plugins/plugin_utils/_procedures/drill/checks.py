# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must not coincide with a fault."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.timing import is_due
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_no_renewal_due(situation: Situation) -> Iterator[Problem]:
    """A worker's timer cannot see the drill's Lease, and restarts the kubelet."""
    for host in situation.nodes:
        if not host.control_plane and host.found and "renewal" in host.found and host.found["renewal"]["installed"]:
            if any(is_due(one, situation.request.now) for one in host.found["certificates"] if one["path"] == f"/{SELF_SIGNED}"):
                write = "wait until it has, or run `ansible-playbook quorum.kubeadm.renew_certificates -e renew_all=yes` first"
                yield Problem(host.host, "certificates are due, and its timer may renew them during a fault", write)
