# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring releases to their descriptions: inspect all, check all charts, and only then change one after the other."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._helm.client import Helm
from ansible_collections.quorum.kubeadm.plugins.module_utils._helm.releases import Revision, Wanted, decide, read_revisions
from ansible_collections.quorum.kubeadm.plugins.module_utils._helm.rollout import Rollout, workloads
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError


@dataclass
class Release:
    """What is known of one release."""

    wanted: Wanted
    there: Revision | None = None
    action: str = "none"
    reason: str = ""
    problem: str = ""
    unready: list[str] = field(default_factory=list)
    chart: str = ""
    manifest: str = ""
    done: bool = False

    def result(self, manifests: bool) -> dict[str, Any]:
        """`secret` is for the action plugin, which shows none of it as it is."""
        there = self.there
        return {
            "name": self.wanted.name,
            "namespace": self.wanted.namespace,
            "status": there.status if there else "absent",
            "version": there.version if there else "",
            **{name: getattr(self, name) for name in ("action", "reason", "problem", "unready", "done")},
            "secret": {
                "values": there.values if there else {},
                **({"before": there.manifest if there else "", "after": self.manifest} if manifests and self.action != "none" else {}),
            },
        }


def inspect(wanted: Wanted, kubectl: Kubectl | None) -> Release:
    """Without `kubectl`, there is no cluster yet."""
    there = next(iter(read_revisions(kubectl, wanted)), None) if kubectl else None
    release = Release(wanted._replace(version=there.version) if there and wanted.keeps_version else wanted, there)
    try:
        release.action, release.reason = decide(release.wanted, there)
    except Refused as error:
        release.problem = str(error)
        return release
    if kubectl and there and wanted.state == "present":
        pending = cluster_wait.read(kubectl.within(), workloads(kubectl, wanted, there))
        release.unready = [f"{one.target}: {one.reason}" for one in pending]
        gone = [str(one.target) for one in pending if one.found is None]
        if gone and release.action == "none":
            release.action, release.reason = "upgrade", f"create {', '.join(gone)} again"
    return release


def check(release: Release, helm: Helm, kubernetes: str) -> None:
    """Fetch and validate the chart."""
    if release.action in ("install", "upgrade"):
        try:
            release.chart = helm.fetch(release.wanted)
            release.manifest = helm.validate(release.wanted, release.chart, kubernetes)
        except Refused as error:
            release.problem = str(error)


def apply(releases: Sequence[Release], helm: Helm, kubectl: Kubectl, kubernetes: str, *, preview: bool, check_mode: bool) -> None:
    """Stops at the first that fails, since later ones may depend on it."""
    for release in releases:
        rollout = Rollout(helm, kubectl, release.wanted, kubernetes)
        if preview and release.chart:
            # It may need CRDs that are not there yet.
            with suppress(Refused):
                release.manifest = rollout.preview(release.chart)
        if check_mode:
            continue
        try:
            if release.chart:
                rollout.apply(release.chart)
            else:
                rollout.uninstall()
        except (Refused, KubectlError) as error:
            release.problem = str(error)
            return
        release.done = True
