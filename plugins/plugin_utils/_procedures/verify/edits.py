# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the owner's edits of add-ons, the pod network and Helm releases. There is a line only if there are any."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence, _rows

NAME = "Edits in the cluster survive an upgrade"


def _edits(evidence: Evidence) -> Iterator[Check]:
    report, releases = evidence.drift.addon_edits, evidence.charts["releases"] if evidence.charts else []
    lost = list(addon_settings.lost(report))
    for one in releases:
        lost += [*(f"release {one['name']}: {edit}" for edit in one.get("edits", ())), *(f"  {line}" for line in one.get("advice", ()))]
    manifest = evidence.manifest
    if manifest.get("failed") or manifest.get("unreachable"):
        lost.append(f"The pod network could not be compared with its manifest: {manifest.get('msg')}")
    elif manifest.get("problem"):
        lost.append(manifest["problem"])
    rows = [*lost, *(f"kept: {line}" for line in [*addon_settings.kept(report), *manifest.get("kept", ())])]
    if rows:
        yield Check(NAME, True, _rows(*rows), warning=bool(lost))
