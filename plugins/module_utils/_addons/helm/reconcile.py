# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring releases to their descriptions: inspect all, check all charts, and only then change one after the other."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import release_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.client import Helm
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import Revision, Wanted, decide, read_revisions, same_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.rollout import Rollout, workloads
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError

# Helm's errors: for what is wrong in any cluster, for what an earlier release may still change, and for an object of someone else.
INVALID = re.compile(r"don't meet the specifications|requires kubeVersion|missing in charts/|parse error|not installable|Chart\.yaml")
REJECTED = re.compile('execution error|executing "')
FOREIGN = re.compile(r'(\w+ "[^"]+") in namespace "[^"]*" exists and cannot be imported')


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
    edits: list[str] = field(default_factory=list)
    """What the owner has changed, and an upgrade would undo."""
    advice: list[str] = field(default_factory=list)

    def result(self, manifests: bool) -> dict[str, Any]:
        """`secret` is for the action plugin, which shows none of it as it is."""
        there = self.there
        return {
            "name": self.wanted.name,
            "namespace": self.wanted.namespace,
            "status": there.status if there else "absent",
            "version": there.version if there else "",
            **{name: getattr(self, name) for name in ("action", "reason", "problem", "unready", "done", "edits", "advice")},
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
        if gone:
            release.action, release.reason = "upgrade", "; ".join(filter(None, [release.reason, f"create {', '.join(gone)} again"]))
    if wanted.archive and release.action != "none" and not same_version(wanted.version, release.wanted.version):
        release.problem = (
            f"has version {release.wanted.version}, and the bundle has {wanted.version}; "
            "write the version that you want into cluster_pod_network_version, and make the bundle with it"
        )
    return release


def _render(release: Release, helm: Helm, kubernetes: str, has_cluster: bool, is_first: bool) -> None:
    """With the server where there is one, since charts look up APIs, and the certificates that they have generated."""
    wanted = release.wanted
    for with_server in (True, False) if has_cluster else (False,):
        try:
            if with_server:
                said = helm.on_release("upgrade", wanted, release.chart, "--install", "--reset-values", "--dry-run=server", "--output=json")
                release.manifest = json.loads(said).get("manifest", "")
            if not release.manifest:
                release.manifest = helm.on_release("template", wanted, release.chart, "--no-hooks", f"--kube-version={kubernetes}")
            return
        except Refused as error:
            if foreign := FOREIGN.search(str(error)):
                raise Refused(f"{foreign[1]} exists, and is not part of this release; keep managing it as before, or delete it first") from None
            knows_cluster = is_first and (with_server or (wanted.pod_network and not has_cluster))
            if INVALID.search(str(error)) or (knows_cluster and REJECTED.search(str(error))):
                raise Refused(f"{error}; correct the values or the chart") from None


def check(releases: Sequence[Release], helm: Helm, kubernetes: str, has_cluster: bool) -> None:
    """Fetch and validate the charts."""
    for release in (one for one in releases if one.action != "uninstall"):
        # What an earlier entry uninstalls is no longer in the way.
        is_clear = all(one.action != "uninstall" for one in releases[: releases.index(release)])
        try:
            release.chart = helm.fetch(release.wanted)
            _render(release, helm, kubernetes, has_cluster and is_clear, release is releases[0])
        except Refused as error:
            release.problem = str(error)


def find_edits(release: Release, kubectl: Kubectl) -> None:
    """Compare the cluster with the manifest that would be applied, or else with the installed one."""
    wanted, there = release.wanted, release.there
    if there is None or wanted.state == "absent" or release.problem:
        return
    paths = release_edits.undone_values(kubectl, wanted, there)
    if paths:
        release.edits.append(f"`helm upgrade` has set its values, and `helm get values` differs from the inventory in {', '.join(paths)}")
    objects = release_edits.edited_objects(kubectl, release.manifest or there.manifest, wanted.namespace)
    release.edits += map(str, objects)
    release.advice += release_edits.advice(wanted, bool(paths), objects)


def check_edits(releases: Sequence[Release], kubectl: Kubectl, discards: bool) -> None:
    for release in releases:
        find_edits(release, kubectl)
        if release.edits and not discards:
            release.problem = f"an upgrade would undo edits: {'; '.join(release.edits)}"
            release.advice.append("To discard the edits, add -e discard_settings=yes.")
        else:
            release.advice = []


def apply(releases: Sequence[Release], helm: Helm, kubectl: Kubectl, kubernetes: str) -> None:
    """Stops at the first that fails, since later ones may depend on it."""
    for release in releases:
        rollout = Rollout(helm, kubectl, release.wanted, kubernetes)
        try:
            if release.chart:
                rollout.apply(release.chart, overwrite=bool(release.edits))
            else:
                rollout.uninstall()
        except (Refused, KubectlError) as error:
            release.problem = str(error)
            return
        release.done = True
