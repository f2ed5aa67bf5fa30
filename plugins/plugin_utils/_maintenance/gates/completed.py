# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts that an unfinished run has completed. With a switch such as reboot_all only the Lease tells, since a host looks the same afterwards."""

from __future__ import annotations

from datetime import timedelta

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import COMPLETED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request

# Longer than a weekend, and shorter than the time between two weekly runs.
VALID = timedelta(days=3)


def completing_step(request: Request) -> str:
    """The step in the Lease, up to the host's name; empty for a run without such a switch."""
    switches = [word for word in request.procedure.repeated_words if request.words.get(word) in YES]
    return f"{COMPLETED}{','.join(switches)} on " if switches else ""


def completed(request: Request) -> list[str]:
    """By recent runs with the same switches."""
    lease, step = request.cluster["lease"] if request.cluster else None, completing_step(request)
    if not (lease and step and lease["procedure"] == request.procedure.name):
        return []
    # Each step begins with its time in UTC.
    since = f"{request.now - VALID:%Y-%m-%dT%H:%M:%SZ}"
    return list(dict.fromkeys(line.partition(step)[2] for line in lease["steps"] if step in line and line >= since))
