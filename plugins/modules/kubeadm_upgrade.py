#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring a node's static pods and its kubelet's configuration to another version with kubeadm."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_upgrade
short_description: Upgrade a node with kubeadm
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Runs C(kubeadm upgrade apply) or C(kubeadm upgrade node) with an UpgradeConfiguration of the API C(kubeadm.k8s.io/v1beta4) on standard input.
  - Install the new kubeadm first, and the new kubelet afterwards. A node whose static pods and kubelet already have the version is not changed. An upgrade
    that was interrupted before that point is repeated, which kubeadm allows.
  - If the new static pods of a control plane do not start, the module restores the old manifests and waits for the old API server. It restores etcd's
    manifest only if the member does not answer, because etcd cannot be downgraded once all members run the new minor version.
  - Keeps edits of the objects of CoreDNS and kube-proxy, except of their images and of fields that a kubeadm patch sets.
  - While etcd restarts, the kubelet uses the API server of another control plane, if there is one. The kubelet is restarted for that, before and after.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes:
  diff_mode:
    description: Shows how kubeadm is run, with its document.
    support: partial
options:
  mode:
    description:
      - V(apply) on the first control plane, which raises the version in kubeadm-config.
      - V(node) on the others, and on workers.
    type: str
    choices: [apply, node]
    required: true
  version:
    description: The version of Kubernetes, without C(v).
    type: str
    required: true
  configuration:
    description:
      - Fields that UpgradeApplyConfiguration and UpgradeNodeConfiguration share, such as C(patches), C(ignorePreflightErrors), C(certificateRenewal)
        and C(etcdUpgrade), and C(timeouts) of the UpgradeConfiguration.
      - Where it does not say otherwise, C(imagePullPolicy) is V(IfNotPresent).
    type: dict
    default: {}
  own_etcd:
    description:
      - Whether V(apply) first takes the tag of etcd's image out of kubeadm-config, so that kubeadm brings the etcd of the version. With a tag there,
        etcd stays at it.
    type: bool
    default: false
  ready_timeout:
    description:
      - How many seconds the new API server may take until it says that it is ready; the old one gets as long when it is put back.
      - A longer startup probe or grace period than kubeadm's default adds to that.
    type: int
    default: 300
  snapshot:
    description: Where a snapshot of etcd from before this run is, for the message of a failure.
    type: str
    default: ""
  certificate_validity:
    description: The cluster's C(certificateValidityPeriod), for the client certificate of a dedicated etcd, which the module renews because kubeadm does not.
    type: str
    default: ""
    version_added: 0.6.0
  keep_etcd_copy:
    description:
      - Whether the copy of etcd's data that kubeadm makes below C(/etc/kubernetes/tmp) stays when it has succeeded.
      - It is a copy of files that were being written. M(quorum.kubeadm.etcd_snapshot) takes a snapshot that can be restored.
    type: bool
    default: false
seealso:
  - module: quorum.kubeadm.etcd_snapshot
"""

EXAMPLES = r"""
- name: Upgrade the control plane
  quorum.kubeadm.kubeadm_upgrade:
    mode: apply
    version: 1.37.2
    configuration:
      patches: {directory: /etc/kubernetes/quorum.kubeadm/patches}
"""

RETURN = r"""
images:
  description: The images of the node's static pods afterwards, as their manifests name them; none on workers.
  returned: success
  type: dict
  sample: {etcd: "registry.k8s.io/etcd:3.7.0-0", kube-apiserver: "registry.k8s.io/kube-apiserver:v1.37.2"}
restored:
  description: Whether the node serves with its old manifests, as if nothing had been done.
  returned: when it failed
  type: bool
put_back:
  description: The components whose old manifests were put back.
  returned: when the new static pods did not come up
  type: list
  elements: str
stdout:
  description: kubeadm's own words, without secrets. C(stderr) has its warnings and errors, and C(rc) its exit status when it failed.
  returned: always
  type: str
"""

import json
import re
import shutil
from pathlib import Path
from typing import Any, Callable, Mapping, NoReturn, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificate_renewal import renew
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import ETCD_CLIENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority, etcd, last_check, raft_log
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import installed_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ADDONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, answer, command, kubeadm
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import update_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, old_manifests
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    KUBELET_FILES,
    KUBERNETES,
    image,
    read_api_server,
    read_images,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.old_manifests import OLD_MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import last_words, start_limit
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import PAUSE_FLAG
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation

ROOT = Path("/")
# The components whose images have Kubernetes' own version.
COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
# What kubeadm leaves on success (phases/upgrade/staticpods.go): every upgrade another copy of the whole of etcd's data.
ETCD_COPIES = "tmp/kubeadm-backup-etcd-*"


class Stopped(Exception):
    """The upgrade of the node failed; the node is as the text says."""

    def __init__(self, message: str, result: Result, back: Sequence[str] = (), serves: bool = False) -> None:
        super().__init__(message)
        self.result, self.back, self.serves = result, list(back), serves

    @property
    def returned(self) -> dict[str, Any]:
        """What the module returns beside the text."""
        return {"restored": self.serves, "put_back": self.back, **self.result._asdict()}


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    images: dict[str, str]
    stdout: str
    stderr: str
    diff: dict[str, str]


def tag(name: str) -> str:
    """Return the version in an image's tag."""
    return name.rpartition(":")[2].lstrip("v")


def is_done(images: Mapping[str, str], kubelet: str | None, version: str) -> bool:
    """Tell whether the node has the version: the kubelet is what an upgrade changes last."""
    return kubelet == version and all(tag(images[name]) == version for name in COMPONENTS if name in images)


def keep_old_manifests(root: Path, version: str) -> dict[str, str]:
    """Return the manifests from before the upgrade to this version: what an earlier run kept of those that kubeadm has changed since, etcd's first of all."""
    directory = root / OLD_MANIFESTS / version
    there, kept = old_manifests.read_manifests(root), old_manifests.kept(directory)
    # The node has had this version before a rollback or a restore, and then came from another one.
    if emulation.version(there.get(COMPONENTS[0], "")) not in (version, emulation.version(kept.get(COMPONENTS[0], ""))):
        kept = {}

    def program(manifest: str) -> str | None:
        return image(emulation.reverted(manifest))

    changed = {name: text for name, text in kept.items() if program(text) != program(there.get(name, ""))}
    old = {**there, **changed}
    old_manifests.keep(directory, old)
    return old


def member_answers(root: Path, make_asker: Callable[[Path], etcd.Ask] = etcd.asker) -> bool:
    """Tell whether the etcd member on this node serves."""
    try:
        return any(etcd.is_healthy(make_asker(root), [url]) for url in etcd.local_endpoints(root))
    except OSError:
        return False


def stop(problem: str, result: Result, root: Path, old: Mapping[str, str], params: Mapping[str, Any]) -> NoReturn:
    """Put the old manifests back, and raise Stopped with what the node is now and what its new components said last."""
    changed = [name for name, text in old_manifests.read_manifests(root).items() if old.get(name) != text]
    words = "".join(f"\nThe last words of {name}: {last_words(name, root)}" for name in changed)
    # One missed health check must not give an upgraded member its old version.
    stays = "etcd" in old and wait_until(lambda: member_answers(root), Deadline(min(params["ready_timeout"], etcd.PATIENCE)), etcd.PAUSE)
    back = old_manifests.put_back(root, old, [name for name in old if name != "etcd" or not stays])
    server = read_api_server(root)
    reason = wait_ready(root, server, start_limit(params["ready_timeout"], root)) if server else None
    manifests = f"The old manifests of {', '.join(back)} are back on this node" if back else "The manifests on this node are the old ones"
    said = [f"{manifests}, and {'its API server serves again' if reason is None else f'its API server is still not ready: {reason}'}."]
    if stays and old_manifests.read_manifests(root).get("etcd") != old.get("etcd"):
        said.append("etcd stays as it is, upgraded, since it serves, and has no way back once all of its members have another minor version.")
    if params["snapshot"] and (reason or ("etcd" in old and not stays)):
        said.append(f"A snapshot of etcd from before this run is {params['snapshot']}.")
    raise Stopped(f"{problem}\n{' '.join(said)}{words}", result, back, serves=reason is None)


def drop_etcd_tag(kubectl: Kubectl) -> None:
    """Take the tag of etcd's image out of kubeadm-config."""
    found = kubectl.objects("--namespace", "kube-system", "get", "configmap", "kubeadm-config")[0]
    document = found["data"]["ClusterConfiguration"]
    changed = config.without_etcd_tag(document)
    if changed != document:
        patch = json.dumps({"data": {"ClusterConfiguration": changed}})
        kubectl("--namespace", "kube-system", "patch", "configmap", "kubeadm-config", "--type=merge", f"--patch={patch}")


def renew_etcd_client(params: Mapping[str, Any], runner: Runner, root: Path) -> None:
    """kubeadm renews all other certificates of a control plane during an upgrade, but not the one for a dedicated etcd."""
    if authority.signs_for({"etcd": {"external": read_external(root)}}, root) and params["configuration"].get("certificateRenewal", True):
        lifetime = {"certificateValidityPeriod": params["certificate_validity"]} if params["certificate_validity"] else {}
        given = [config.init_configuration({}), config.cluster_configuration({**lifetime, "kubernetesVersion": f"v{params['version']}"})]
        renew([ETCD_CLIENT], given, runner, root)


def drop_pause_flag(root: Path, version: str) -> None:
    """Only kubeadm 1.35 removes the flag, and a worker that was left behind may skip that version."""
    file = root / KUBELET_FILES["kubeadm-flags.env"]
    if int(version.split(".")[1]) > 35 and file.exists():
        there = file.read_text(encoding="utf-8")
        wanted = re.sub(rf' ?--{PAUSE_FLAG}=[^\s"]*', "", there)
        if wanted != there:
            atomic.write(file, wanted, file.stat().st_mode & 0o777, atomic.ROOT)


def upgrade(params: Mapping[str, Any], check_mode: bool, runner: Runner, kubectl: Kubectl, root: Path = ROOT) -> Outcome:
    """Upgrade the node, or raise Refused before anything is changed, or Stopped."""
    version, mode = params["version"], params["mode"]
    images, kubelet = read_images(root), installed_version(runner, ["kubelet", "--version"])
    if mode == "apply" and not images:
        raise Refused("this node has no static pods of kubeadm: upgrade apply is for control planes, use mode: node")
    if is_done(images, kubelet, version):
        return Outcome(changed=False, images=images, stdout="", stderr="", diff={})
    document = config.upgrade_configuration(mode, version, params["configuration"])
    arguments = ["upgrade", mode, *(["--yes"] if mode == "apply" else [])]
    diff = config.difference(command(arguments, False), [document])
    if check_mode:
        return Outcome(changed=True, images=images, stdout="", stderr="", diff=diff)
    program = installed_version(runner, ["kubeadm", "version", "--output", "short"])
    if program != version:
        raise Refused(f"kubeadm {program or 'is not installed'} cannot upgrade to {version}: install kubeadm {version} first")
    # Kubernetes 1.37 brings etcd 3.7.
    if int(version.split(".")[1]) >= 37:
        raft_log.prepare_for_3_7(root)
    if mode == "apply" and params["own_etcd"]:
        drop_etcd_tag(kubectl)
    renew_etcd_client(params, runner, root)
    old = keep_old_manifests(root, version) if images else {}
    copies = set((root / KUBERNETES).glob(ETCD_COPIES))
    with kubelet_server.elsewhere(runner, root, when=bool(images)):
        result = run_kubeadm(arguments, document, params, runner, root, old, kubectl if images else None)
    drop_pause_flag(root, version)
    # kubeadm has renewed the administrator's certificate.
    update_copies(root)
    if not params["keep_etcd_copy"]:
        for copy in set((root / KUBERNETES).glob(ETCD_COPIES)) - copies:
            shutil.rmtree(copy)
    return Outcome(changed=True, images=read_images(root), stdout=result.stdout, stderr=result.stderr, diff=diff)


def run_keeping_edits(arguments: Sequence[str], params: Mapping[str, Any], runner: Runner, kubectl: Kubectl, root: Path) -> Result:
    """kubeadm replaces the add-ons on whichever control plane is the last."""
    given = params["configuration"]
    with addon_edits.keeping(ADDONS, (given.get("patches") or {}).get("directory"), runner, kubectl, root) as patches:
        fields = {**given, "patches": {"directory": patches}} if patches else given
        return kubeadm(runner, arguments, [config.upgrade_configuration(params["mode"], params["version"], fields)])


def run_kubeadm(
    arguments: Sequence[str],
    document: config.Document,
    params: Mapping[str, Any],
    runner: Runner,
    root: Path,
    old: Mapping[str, str],
    kubectl: Kubectl | None = None,
) -> Result:
    """Let kubeadm upgrade the node, and wait until its API server is ready, where it has one; raise Stopped with the old manifests back."""
    before = old_manifests.read_manifests(root)
    reasons: list[str] = []
    try:
        with last_check.guarding_kubeadm(root, lambda: old_manifests.read_manifests(root) == before) as reasons:
            result = run_keeping_edits(arguments, params, runner, kubectl, root) if kubectl else kubeadm(runner, arguments, [document])
    except KubeadmError as error:
        if read_images(root):
            stop("\n".join([*reasons, str(error)]), error.result, root, old, params)
        raise Stopped(str(error), error.result) from None
    server, limit = read_api_server(root), start_limit(params["ready_timeout"], root)
    reason = wait_ready(root, server, limit) if server else None
    if reason:
        stop(f"kubeadm has upgraded this node, but after {limit:g} seconds {reason}.", result, root, old, params)
    try:
        comparison.check(root)
    except comparison.Harmful as error:
        stop(str(error), result, root, old, params)
    return result


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "mode": {"type": "str", "choices": ["apply", "node"], "required": True},
            "version": {"type": "str", "required": True},
            "configuration": {"type": "dict", "default": {}},
            "own_etcd": {"type": "bool", "default": False},
            "ready_timeout": {"type": "int", "default": 300},
            "snapshot": {"type": "str", "default": ""},
            "certificate_validity": {"type": "str", "default": ""},
            "keep_etcd_copy": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )

    def work(params: Mapping[str, Any], check_mode: bool, runner: Runner) -> Outcome:
        # By the endpoint, as kubeadm itself: traffic has been led away from the API server on this node.
        return upgrade(params, check_mode, runner, Kubectl(str(ROOT / ADMIN_KUBECONFIG), Deadline(params["ready_timeout"])))

    answer(module, work, KubectlError, Refused, Stopped)


if __name__ == "__main__":
    main()
