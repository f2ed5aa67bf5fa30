# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a procedure changes anything: which settings of the nodes it would lose, and whether it may begin."""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings, blocks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS, YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES


class Verdict(NamedTuple):
    """What the checks came to."""

    refusal: list[str]
    """The lines to print; none where the procedure may begin."""
    documents: dict[str, str]
    """The cluster's documents, `cluster` and `kubelet`, that an upgrade has to write first."""
    kept: tuple[str, ...] = ()
    """Edits in the cluster that the run keeps."""


STOPS = "kubeadm would stop at CoreDNS; nothing on any host was changed."
CHECKS = {name: row.losses for name, row in PROCEDURES.items() if row.losses}


def judge(procedure: str, seen: Seen) -> Verdict:
    """Check what one of CHECKS would lose."""
    findings = Findings()
    documents = CHECKS[procedure](seen, seen.plan["words"].get(DISCARD_SETTINGS) in YES, findings)
    stops = [STOPS, *(f"- {one}" for one in findings.obstacles)] if findings.obstacles else []
    if not findings.problems:
        return Verdict(stops, {} if stops else documents, tuple(findings.kept))
    lines = [*stops, "This run would lose settings of the nodes; nothing on any host was changed.", *findings.rows]
    if findings.files:
        complete = "Each variable is complete, and replaces its present value."
        lines.append(f"To keep them, put these lines into the inventory and run the same command again. {complete}")
        lines += blocks(findings.files)
    if any("{{ vault_" in line or "********" in line for line in lines):
        lines.append("Secrets are not shown: define each vault_ variable, and replace each ********, with the value that the node has.")
    if findings.discardable:
        lines.append(f"To go on without settings that the inventory does not have, add -e {DISCARD_SETTINGS}=yes; the nodes keep copies of the old files.")
    return Verdict(lines, {})
