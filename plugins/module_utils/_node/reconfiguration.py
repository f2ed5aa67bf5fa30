# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the components of a node to other settings: what does not come up gets the old ones back."""

from __future__ import annotations

from pathlib import Path
from typing import Iterable, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing, kubelet_serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import last_check
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import Document
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Difference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, checkpoints, kept_files, kubelet, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES, PKI, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS, KUBE_APISERVER, Check, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DROP_IN

KUBELET = "kubelet"
KUBELET_PATHS = (*KUBELET_FILES.values(), DROP_IN)
API_SERVER_CERTIFICATE = (f"{PKI}/apiserver.crt", f"{PKI}/apiserver.key")
BACK = "The old settings are back on this node, and it serves with them."
# Seconds that an API server has to read a file anew which it reads while it runs; one that has not done it by then is started anew. Of an issuer of tokens it
# asks whether it answers, at once and every ten seconds (updateAuthenticationConfig in pkg/kubeapiserver/authenticator/config.go of k8s.io/kubernetes).
RELOAD = 25.0
# Seconds after which a kubelet has reported the pressure that new thresholds cause: it compares them every ten (evictionMonitoringPeriod in pkg/kubelet).
EVICTS = 15.0


def component_of(path: str) -> str:
    """Return the component that reads a file of kubeadm's."""
    return KUBELET if path.lstrip("/") in KUBELET_PATHS else Path(path).stem


class Change(NamedTuple):
    """What is to be changed on a node."""

    files: Sequence[Difference]
    """kubeadm's files that are to be written."""
    certificate: Sequence[Document]
    """The documents by which kubeadm makes the API server's certificate anew; none where it stays."""

    @property
    def components(self) -> list[str]:
        """The components that are changed, in the order in which they are."""
        changed = {component_of(file["path"]) for file in self.files} | ({KUBE_APISERVER} if self.certificate else set())
        return [component for component in (*COMPONENTS, KUBELET) if component in changed]


def kept_by(change: Change, others: Iterable[str], root: Path = Path("/")) -> list[str]:
    """Return the files to keep before the change, relative to the root directory, with others that whoever changes them names."""
    certificate = [str(located(root, path).relative_to(root)) for path in API_SERVER_CERTIFICATE]
    return [*(file["path"].lstrip("/") for file in change.files), *certificate, *(path.lstrip("/") for path in others)]


def _thresholds(settings: checkpoints.Settings) -> list[object]:
    fields = [(entry.path, entry.value) for entry in yaml_reader.scalars(settings.configuration) if "".join(entry.path).startswith("eviction")]
    return [*fields, settings.flag("eviction-hard"), settings.flag("eviction-soft")]


class Trial:
    """A change on one node, until it is judged."""

    def __init__(self, runner: Runner, timeout: float, root: Path = Path("/"), before: Check = lambda: None, after: Check = lambda: None) -> None:
        """`timeout`: the seconds for each component. `before` is called before any of them is touched, `after` when the static pods or a new kubelet are up."""
        self.runner, self.timeout, self.root, self.before, self.after = runner, timeout, root, before, after

    def run(self, change: Change, is_final: bool = True) -> list[str]:
        """Make the change, one component after the other, and return those that were started anew. Raise Failed when the old settings are back.

        Unless it `is_final`, the old files stay for `conclude`.
        """
        try:
            started = self._make(change)
        except (KubeadmError, NotUp) as error:
            raise self._taken_back(str(error), static_pods.ETCD in change.components) from None
        if is_final:
            kept_files.forget(self.root)
        return started

    def conclude(self, harm: str) -> None:
        """Keep the change, unless the cluster has shown `harm` or a component has not stayed up. Raise Failed when the old settings are back."""
        try:
            if harm:
                raise NotUp(harm)
            kubelet.wait_up(self.timeout, self.runner, self.root)
            static_pods.wait_steady(self.timeout, self.root)
        except NotUp as error:
            raise self._taken_back(str(error), kept_files.differs(static_pods.manifest_of(static_pods.ETCD), self.root)) from None
        kept_files.forget(self.root)

    def _taken_back(self, why: str, restarts_etcd: bool) -> Failed:
        try:
            if restarts_etcd:
                last_check.wait_until_spare(self.root)
        except Refused as needed:
            return Failed(f"{why}\nThe old settings are not back: {needed}", restored=False)
        trouble = self._put_back()
        came_of_it = f"The old settings are back in its files, but it does not come up with them either: {trouble}" if trouble else BACK
        return Failed(f"{why}\n{came_of_it}", restored=not trouble)

    def _make(self, change: Change) -> list[str]:
        started = []
        if change.certificate:
            self._make_certificate(change.certificate)
        self.before()
        for component in (one for one in COMPONENTS if static_pods.has(one, self.root)):
            files = [file for file in change.files if component_of(file["path"]) == component]
            before = static_pods.pids(component, self.root)
            self._write(files)
            if files:
                # The kubelet sees the manifest and makes the pod anew.
                static_pods.wait_up(component, before, self.timeout, self.root)
            elif (change.certificate and component == KUBE_APISERVER) or static_pods.outdated(self.root, [component], RELOAD):
                self._start_anew(component)
            else:
                # It may be an earlier run that has written its file, and was killed.
                static_pods.wait_up(component, [], self.timeout, self.root)
                continue
            started.append(component)
            static_pods.wait_served(component, self.timeout, self.root)
        self.after()
        files = [file for file in change.files if component_of(file["path"]) == KUBELET]
        # After a killed run, the kubelet may have read either.
        earlier = [checkpoints.read(self.root), checkpoints.Settings.of(lambda path: kept_files.text_before(path, self.root))]
        self._write(files)
        changed = [*(file["path"].lstrip("/") for file in files), *(path for path in KUBELET_PATHS if kept_files.differs(path, self.root))]
        if changed:
            kubelet_serving.keep_serving(self.root)
            self._restart_kubelet(changed, earlier)
            started.append(KUBELET)
        kubelet.wait_up(self.timeout, self.runner, self.root)
        if _thresholds(earlier[-1]) != _thresholds(checkpoints.read(self.root)):
            kubelet.wait_up(self.timeout, self.runner, self.root, steady=EVICTS)
        kubelet_serving.wait_signed(self.timeout, self.root)
        static_pods.wait_steady(self.timeout, self.root)
        if changed:
            self.after()
        return started

    def _start_anew(self, component: str) -> None:
        back_off.clear([component], self.runner, self.root)
        static_pods.start_anew(component, self.timeout, self.root)

    def _make_certificate(self, documents: Sequence[Document]) -> None:
        """Replace the API server's certificate by one that clients accept."""
        init, cluster = (next((one for one in documents if one["kind"] == kind), {}) for kind in ("InitConfiguration", "ClusterConfiguration"))
        try:
            issuing.install(issuing.issue(["apiserver"], cluster, init, self.runner, self.root), back_up=False)
        except Refused as error:
            raise NotUp(str(error)) from None

    def _write(self, files: Sequence[Difference]) -> None:
        for file in files:
            path = self.root / file["path"].lstrip("/")
            if path != self.root / DROP_IN:
                atomic.write(path, file["wanted"], 0o600, atomic.ROOT)
            elif file["wanted"]:
                # Packages have their drop-in below /usr.
                path.parent.mkdir(mode=0o755, exist_ok=True)
                atomic.write(path, file["wanted"], 0o644, atomic.ROOT)
            else:
                path.unlink(missing_ok=True)

    def _restart_kubelet(self, changed: Sequence[str], earlier: Sequence[checkpoints.Settings]) -> None:
        if DROP_IN in changed and (done := self.runner(["systemctl", "daemon-reload"])).rc != 0:
            raise NotUp(f"systemd does not read the kubelet's drop-in: {done.stderr.strip()}")
        now = checkpoints.read(self.root)
        kubelet.restart_without(sorted({name for old in earlier for name in checkpoints.outdated(old, now)}), self.runner, self.root)

    def _put_back(self) -> str:
        """Give the node its old settings back, and return why it does not come up with them; nothing where it does."""
        before = {component: static_pods.pids(component, self.root) for component in COMPONENTS}
        tried = checkpoints.read(self.root)
        back = kept_files.put_back(self.root)
        changed = {component_of(path) for path in back}
        try:
            if KUBELET in changed:
                self._restart_kubelet(back, [tried])
            for component in (one for one in COMPONENTS if static_pods.has(one, self.root)):
                if component in changed:
                    static_pods.wait_up(component, before[component], self.timeout, self.root)
                elif static_pods.outdated(self.root, [component]):
                    self._start_anew(component)
                elif set(before[component]).isdisjoint(static_pods.pids(component, self.root)):
                    # It has crashed on a file that its manifest names.
                    back_off.clear([component], self.runner, self.root)
                    static_pods.wait_up(component, [], self.timeout, self.root)
            if KUBELET in changed:
                kubelet.wait_up(self.timeout, self.runner, self.root)
            static_pods.wait_steady(self.timeout, self.root)
        except NotUp as error:
            return str(error)
        kept_files.forget(self.root)
        return ""
