# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kubelet that exits because it refuses a checkpoint."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


def diagnose(facts: Facts) -> Iterator[Cause]:
    """A node without a kubelet cannot be drained. Its new kubelet admits the running pods again, and assigns their CPUs and memory anew."""
    for host, refused in facts.damage("checkpoint").items():
        machine = facts.hosts[host]
        yield Cause(
            kind="kubelet_checkpoint",
            hosts=[host],
            title=f"the kubelet refuses its checkpoint {refused['name']}, and keeps exiting",
            evidence=[refused["why"]],
            remedy="set the checkpoint aside, and restart the kubelet",
            cost="pods with exclusive CPUs or memory may get others, or be ended if they no longer fit",
            rank=Rank.MACHINE,
            explains=ETCD_LINES if machine.control_plane or machine.etcd else NODE_LINES,
            step=Step("checkpoint.yml", [host]),
        )
