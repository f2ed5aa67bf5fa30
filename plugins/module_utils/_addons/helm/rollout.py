# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install, upgrade and roll back a release."""

from __future__ import annotations

import re
import tarfile
import time
from collections.abc import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.client import Helm, longest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import (
    DIGEST,
    ORIGIN,
    VALUES,
    Revision,
    Wanted,
    read_revisions,
    same_version,
    values_digest,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import objects_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, Reference, as_list

WORKLOADS = ("DaemonSet", "Deployment", "StatefulSet")
CRD = "CustomResourceDefinition"


def own_crds(chart: str) -> str:
    """The manifests in crds/ of a chart's archive, without those of its subcharts."""
    with tarfile.open(chart) as archive:
        files = (archive.extractfile(member) for member in archive if re.fullmatch(r"[^/]+/crds/.+\.(ya?ml|json)", member.name))
        return "\n---\n".join(file.read().decode() for file in files if file)


def workloads(kubectl: Kubectl, wanted: Wanted, revision: Revision) -> list[Reference]:
    found = [one for one in objects_of(kubectl, revision.manifest) if one["kind"] in WORKLOADS and one["apiVersion"] == "apps/v1"]
    return [Reference(one["kind"], one["metadata"].get("namespace") or wanted.namespace, one["metadata"]["name"]) for one in found]


def troubles(kubectl: Kubectl, pending: Sequence[cluster_wait.Pending]) -> list[str]:
    """Why workloads are not ready, with the events and the log of their pods."""
    return cluster_wait.report(cluster_wait.explain(kubectl.within(), pending), 0).splitlines()[1:]


class Rollout:
    """One release in one cluster."""

    def __init__(self, helm: Helm, kubectl: Kubectl, wanted: Wanted, kubernetes: str) -> None:
        self._helm, self._kubectl, self._wanted, self._kubernetes = helm, kubectl, wanted, kubernetes
        self._wait = ["--wait"] if wanted.wait and not wanted.pod_network else []

    def _revisions(self) -> list[Revision]:
        return read_revisions(self._kubectl, self._wanted)

    def uninstall(self) -> None:
        self._helm.on_release("uninstall", self._wanted, *self._wait)

    def _settled(self) -> list[Revision]:
        """The revisions, once none is in progress. Helm leaves one pending for ever if it is killed, and then refuses to upgrade."""
        for _attempt in attempts(Deadline(longest(self._wanted)), 2.0):
            revisions = self._revisions()
            if not revisions or not revisions[0].status.startswith(("pending", "uninstalling")):
                return revisions
            if time.time() > revisions[0].created + self._wanted.timeout and not self._helm.is_running():
                break
        if revisions[0].status == "uninstalling":
            self.uninstall()
        elif revisions[0].status == "pending-install":
            # Only the record: the next installation takes the objects over.
            self._kubectl.within()(
                "delete", "secret", f"sh.helm.release.v1.{self._wanted.name}.v{revisions[0].number}", f"--namespace={self._wanted.namespace}"
            )
        else:
            last = next((one for one in revisions if one.status == "deployed"), revisions[0])
            self._helm.on_release("rollback", self._wanted, str(last.number), "--no-hooks")
        return self._revisions()

    def _upgrade_crds(self, chart: str) -> None:
        """Helm installs the directory crds/ once, and never upgrades it."""
        crds = [one for one in objects_of(self._kubectl, self._helm.crds(chart)) if one["kind"] == CRD]
        if not crds:
            return
        try:
            rendered = self._helm.on_release("template", self._wanted, chart, "--include-crds", f"--kube-version={self._kubernetes}")
            # Without those of subcharts that are turned off, which may belong to another release.
            enabled = {one["metadata"]["name"] for one in objects_of(self._kubectl, rendered) if one["kind"] == CRD}
        except Refused:
            own = [one for one in objects_of(self._kubectl, own_crds(chart)) if one["kind"] == CRD]
            enabled = {one["metadata"]["name"] for one in own}
        applied = [one for one in crds if one["metadata"]["name"] in enabled]
        if applied:
            self._kubectl.within()("apply", "--server-side", "--force-conflicts", "--field-manager=helm", "--filename=-", stdin=as_list(applied))
            self._kubectl.within()("wait", "--for=condition=Established", "--timeout=60s", "--filename=-", stdin=as_list(applied))

    def _await_pod_network(self, is_new: bool) -> None:
        """A new one waits for its DaemonSets only: the nodes for its Deployments may not have joined yet."""
        if self._wanted.pod_network:
            targets = [one for one in workloads(self._kubectl, self._wanted, self._revisions()[0]) if one.kind == "DaemonSet" or not is_new]
            if cluster_wait.wait(self._kubectl.within(self._wanted.timeout), targets):
                raise Refused(f"its rollout has made no progress for {self._wanted.timeout} seconds")

    def apply(self, chart: str, overwrite: bool = False) -> None:
        """`overwrite`: also fields that someone else has set."""
        before = self._settled()
        working = next((one for one in before if one.status == "deployed"), None)
        is_same = working and same_version(working.version, self._wanted.version) and working.labels.get(DIGEST, self._wanted.digest) == self._wanted.digest
        if before and not (is_same or self._wanted.skip_crds):
            self._upgrade_crds(chart)
        # An upgrade would leave out the install hooks. A revision that is not listed was superseded, and so has been deployed.
        was_deployed = bool(before) and (working is not None or len(before) < before[0].number)
        command, *options = ["upgrade", "--reset-values"] if was_deployed else ["install", "--replace", "--create-namespace"]
        labels = f"--labels={ORIGIN}={before[0].labels.get(ORIGIN, 'adopted') if before else 'installed'},{DIGEST}={self._wanted.digest}"
        labels += f",{VALUES}={values_digest(self._wanted.values)}"
        options += ["--server-side=true", "--force-conflicts"] if overwrite else []
        try:
            self._helm.on_release(command, self._wanted, chart, *options, f"--skip-crds={self._wanted.skip_crds}", labels, *self._wait)
            self._await_pod_network(is_new=working is None)
        except Refused as error:
            after = self._revisions()
            if not after or (before and after[0].number == before[0].number):
                raise
            # Before the rollback, which deletes the pods.
            why = troubles(self._kubectl, cluster_wait.read(self._kubectl.within(), workloads(self._kubectl, self._wanted, after[0])))
            raise Refused("\n".join([f"{self._roll_back(working)}: {error}", *why])) from None

    def _roll_back(self, working: Revision | None) -> str:
        if working is None:
            # To uninstall it could delete volumes, and the pods that show what is wrong.
            return "the installation failed, and stays for inspection until the next run"
        try:
            self._helm.on_release("rollback", self._wanted, str(working.number), *self._wait)
            self._await_pod_network(is_new=False)
        except (Refused, KubectlError) as error:
            return f"the upgrade failed, and so did the rollback to revision {working.number} ({error})"
        return f"the upgrade failed, and was rolled back to revision {working.number}"
