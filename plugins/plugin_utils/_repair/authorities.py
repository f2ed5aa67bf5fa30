# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workers that were away while the cluster's CA was replaced."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import NODE_LINES, Cause, Rank
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


def diagnose(facts: Facts) -> Iterator[Cause]:
    if late := rotation.missed(facts.found):
        yield Cause(
            kind="missed rotation",
            hosts=late,
            title=f"the {verb(late, 'node has', 'nodes have')} missed a CA rotation",
            evidence=["the old CA, or the record of a rotation that has ended, is still there"],
            remedy=f"run `{rotation.catch_up_command(late)}`",
            rank=Rank.MACHINE,
            explains=(*NODE_LINES, "The endpoint answers", "No rotation"),
            holds_back=late,
        )
