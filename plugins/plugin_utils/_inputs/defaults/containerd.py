# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The containerd of a node that joins. It is no value of cluster_containerd_version, which `upgrade` would install on members too."""

from __future__ import annotations

import re
from collections import Counter

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.software_checks import _is_too_old


def preferred_version(situation: Situation) -> str:
    """The version that most members have, and of equally many the newest; empty where the newest of the repository is as good."""
    if situation.containerd_source != "repository" or situation.inputs.containerd_version:
        return ""
    # Only its Node tells of a worker outside --limit.
    runtimes = {node["name"]: node.get("runtime", "") for node in situation.request.cluster["nodes"]} if situation.request.cluster else {}
    for host in situation.with_kubelet:
        if host.has_own_runtime:
            runtimes.pop(host.name, None)
        elif host.in_service and host.found and host.found["containerd"]["version"]:
            runtimes[host.name] = f"containerd://{host.found['containerd']['version']}"
    named = (re.match(r"containerd://v?(\d+\.\d+\.\d+)", runtime) for runtime in runtimes.values())
    counts = Counter(one[1] for one in named if one and not _is_too_old(situation, one[1]))
    return max(counts, key=lambda version: (counts[version], release(version) or ()), default="")
