# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring one host to a stage of its rotation: write the files, and let the processes load them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import (
    AUTHORITIES,
    CLUSTER,
    SERVICE_ACCOUNT,
    SIGNER,
    Rotation,
    stage_mark,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificate_renewal import store_kubelet_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, is_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import APPROVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import KUBELET_CLIENT, KUBELET_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import files, progress
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, ISSUE, SERVE, TRUST, Leaf, is_before
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import update_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.component_restarts import bring_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, CERTIFICATE_DATA, KEY_DATA, KUBELET_KUBECONFIG, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, KUBE_APISERVER, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.remedy import SANS, _extended

# Seconds for each wait. The kubelet delays a container that has ended several times, and after an expiry the hosts wait for each other.
TIMEOUT = 300
PAUSE = 0.5


class Host(NamedTuple):
    """The host on which the module runs."""

    rotation: Rotation
    cluster: Mapping[str, Any]
    init: Mapping[str, Any]
    given_client: str
    """What a control plane has issued for the kubelet of a worker."""
    runner: Runner
    root: Path = Path("/")

    def advance(self, stage: str) -> bool:
        """Do what is left of a stage; return whether anything was."""
        rotation, root = self.rotation, self.root
        reached = progress.reached(rotation, root)
        if not is_before(reached, stage):
            return False
        if not rotation["at_once"] and progress.STAGES.index(stage) - progress.STAGES.index(reached) > 1:
            raise Refused(
                f"this host has not completed the stage before `{stage}`: "
                "run `ansible-playbook quorum.kubeadm.rotate_ca` to continue from the stage that it has reached"
            )
        for later in progress.STAGES[progress.STAGES.index(stage) :]:
            step_records.clear(stage_mark(rotation, later, root))
        due = self.write(stage)
        if stage == SERVE:
            self._wait_served()
        else:
            self._restart(stage)
        for leaf in due:
            self._request_serving(leaf.path)
        if is_before(progress.stage_of_files(rotation, root), stage):
            left = ", ".join(leaf.name for leaf in progress.to_issue(rotation["new"], stage != ISSUE, root))
            raise Refused(f"the new CA has not signed {left}: if another tool issues these certificates, replace them yourself, and run the same command again")
        step_records.mark(stage_mark(rotation, stage, root), progress.now(), 0o600)
        return True

    def write(self, stage: str) -> list[Leaf]:
        """Write the files of a stage, and return the certificate that the kubelet has to request itself, if any."""
        rotation = self.rotation
        issuing.install(files.trust_files(rotation, stage, self.root))
        due = [] if stage == TRUST else progress.to_issue(rotation["new"], stage != ISSUE, self.root, expired=rotation["at_once"])
        former = text_of(self.root / ADMIN_KUBECONFIG)
        for leaf in due:
            self._issue(leaf)
        # In a rotation at once, admin.conf no longer trusts the CA that has signed its copies.
        update_copies(self.root, former_ca=rotation["old"].get(CLUSTER, "") if rotation["at_once"] else "", former=former)
        return [leaf for leaf in due if leaf.name == KUBELET_SERVER]

    def _issue(self, leaf: Leaf) -> None:
        if leaf.name == KUBELET_CLIENT and self.given_client:
            store_kubelet_client(self.given_client, self.root)
        elif leaf.name == KUBELET_SERVER or not located(self.root, AUTHORITIES[leaf.authority].key).exists():
            return
        elif leaf.name == KUBELET_CLIENT:
            store_kubelet_client(issuing.kubelet_client(self.init["nodeRegistration"]["name"], self.cluster, self.init, self.runner, self.root), self.root)
        else:
            # The owner may have added names by hand.
            keeps_names = leaf.name in SANS and is_certificate(leaf.certificate)
            cluster = _extended(self.cluster, SANS[leaf.name], alternative_names(leaf.certificate)) if keeps_names else self.cluster
            made = issuing.issue([leaf.name], cluster, self.init, self.runner, self.root, ends_old_serving=True)
            if leaf.path.suffix == ".conf":
                credentials = {part: decoded(yaml_reader.first(made[leaf.path], part) or "") for part in (CERTIFICATE_DATA, KEY_DATA)}
                made = {leaf.path: files.with_embedded(text_of(leaf.path), credentials)}
            issuing.install(made)

    def _restart(self, stage: str) -> None:
        new, at_once = self.rotation["new"], self.rotation["at_once"]
        if at_once:
            # It also forgets how long it was to delay the containers that kept ending.
            self._restart_kubelet()
        if CLUSTER in new and static_pods.has(CONTROLLER_MANAGER, self.root):
            self._replace_controller_manager(stage)
        bring_up(TIMEOUT, False, self.runner, self.root, keep_quorum=not at_once)
        # After its API server: a kubelet that starts requests new tokens for all its pods.
        if (CLUSTER in new or (SERVICE_ACCOUNT in new and stage != TRUST)) and (self.root / KUBELET_KUBECONFIG).exists():
            self._restart_kubelet()

    def _restart_kubelet(self) -> None:
        kubelet.restart(self.runner)
        kubelet.wait_up(TIMEOUT, self.runner, self.root)

    def _replace_controller_manager(self, stage: str) -> None:
        path = self.root / static_pods.manifest_of(CONTROLLER_MANAGER)
        wanted = files.controller_manager(text_of(path), stage, self.root)
        if wanted != text_of(path):
            old_manifests.replace_manifest(self.root, CONTROLLER_MANAGER, wanted)
        if not self.rotation["at_once"]:
            flags = set(re.findall(r"(?m)^[^#\n]*(--(?:cluster-signing-cert|root-ca)-file=[^\s\"']+)", wanted))
            stale = [one.pid for one in static_pods.processes(CONTROLLER_MANAGER, self.root) if not flags <= set(one.command)]
            if stale:
                static_pods.wait_up(CONTROLLER_MANAGER, stale, TIMEOUT, self.root)
        if stage == DISTRUST:
            located(self.root, SIGNER).unlink(missing_ok=True)

    def _wait_served(self) -> None:
        """An API server loads its serving certificate while it runs."""
        for component in (one for one in (static_pods.ETCD, KUBE_APISERVER) if static_pods.has(one, self.root)):
            if problem := last_problem(partial(static_pods.why_not_served, component, self.root), Deadline(TIMEOUT), PAUSE):
                raise NotUp(f"{component}: {problem}")

    def _request_serving(self, current: Path) -> None:
        """A kubelet requests a serving certificate before its time only if it has none."""
        aside = current.with_name(f".{current.name}.quorum")
        if current.exists():
            current.replace(aside)
        self._restart_kubelet()
        if not wait_until(current.exists, Deadline(TIMEOUT), PAUSE):
            if aside.exists():
                aside.replace(current)
                self._restart_kubelet()
            raise NotUp(
                f"the kubelet got no serving certificate within {TIMEOUT} seconds: `kubectl get csr` shows its request, "
                f"and `journalctl -u {APPROVER}` on a control plane shows why it was not approved"
            )
        aside.unlink(missing_ok=True)
