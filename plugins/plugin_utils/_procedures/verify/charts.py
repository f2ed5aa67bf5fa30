# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the Helm releases."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence, _judge, _listed

NAME = "The Helm releases are deployed and ready"


def _charts(evidence: Evidence) -> Iterator[Check]:
    if evidence.charts is None:
        return
    releases, problems = evidence.charts["releases"], list(evidence.charts["problems"])
    for one in releases:
        if one["action"] == "install" or (one["action"] == "upgrade" and one["status"] != "deployed"):
            problems.append(f"{one['name']} is {one['status']}: {evidence.run_apply}")
        problems += [f"{one['name']}: {workload}" for workload in one["unready"]]
    pending = [f"{one['name']}: {one['reason']}" for one in releases if one["reason"]]
    if pending and not problems:
        yield Check(NAME, True, f"but `apply` has changes for {_listed(pending)}", warning=True)
    else:
        fine = _listed(f"{one['name']} {one['version'] or 'is absent'}" for one in releases)
        yield _judge(NAME, problems, fine, unchecked="" if releases else "none was read")
