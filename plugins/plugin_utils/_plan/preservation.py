# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a procedure changes anything: which settings of the nodes it would lose, and whether it may begin."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import containerd_settings, kubeadm_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings, blocks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import DISCARD_SETTINGS, YES


class Verdict(NamedTuple):
    """What the checks came to."""

    refusal: list[str]
    """The lines to print; none where the procedure may begin."""
    documents: dict[str, str]
    """The cluster's documents, `cluster` and `kubelet`, that an upgrade has to write first."""


def _check_compared(seen: Seen, findings: Findings) -> None:
    for host in dict.fromkeys([*seen.plan["compared"], *seen.files]):
        answer: Mapping[str, Any] = seen.files.get(host, {"problem": "it did not answer"})
        if answer["problem"]:
            findings.add(host, f"its files could not be compared with what kubeadm would write: {answer['problem']}")


def _site(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    for host, found in seen.found.items():
        containerd_settings.check(host, seen.plan, found, discards, findings)
    if not discards:
        _check_compared(seen, findings)
        kubeadm_settings.check_joining(seen, findings)
    return {}


def _upgrade(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    for host in seen.plan["todo"]:
        if host in seen.found:
            containerd_settings.check(host, seen.plan, seen.found[host], discards, findings)
    if not discards:
        _check_compared(seen, findings)
    return kubeadm_settings.check_upgrade(seen, discards, findings)


def _reconfigure(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    kubeadm_settings.refuse(seen.plan, [] if discards else kubeadm_settings.critical_losses(seen), findings)
    return {}


CHECKS = {"site": _site, "upgrade": _upgrade, "reconfigure": _reconfigure}


def judge(procedure: str, seen: Seen) -> Verdict:
    """Check what one of CHECKS would lose."""
    findings = Findings()
    documents = CHECKS[procedure](seen, seen.plan["words"].get(DISCARD_SETTINGS) in YES, findings)
    if not findings.problems:
        return Verdict([], documents)
    lines = ["This run would lose settings of the nodes; nothing on any host was changed.", *findings.rows]
    if findings.files:
        complete = "Each variable is complete, and replaces its present value."
        lines.append(f"To keep them, put these lines into the inventory and run the same command again. {complete}")
        lines += blocks(findings.files)
    if any("{{ vault_" in line or "********" in line for line in lines):
        lines.append("Secrets are not shown: define each vault_ variable, and replace each ********, with the value that the node has.")
    if findings.discardable:
        lines.append(f"To go on without settings that the inventory does not have, add -e {DISCARD_SETTINGS}=yes; the nodes keep copies of the old files.")
    return Verdict(lines, {})
