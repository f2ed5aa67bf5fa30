# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ConfigMaps from which joining nodes, pods and aggregated API servers learn the CAs."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, FRONT_PROXY, Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.files import trusted, trusting
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl

AUTHENTICATION = "extension-apiserver-authentication"
STORED = "ClusterConfiguration"
CLIENT_CAS = {CLUSTER: "client-ca-file", FRONT_PROXY: "requestheader-client-ca-file"}


def _data(kubectl: Kubectl, namespace: str, name: str) -> dict[str, str]:
    found = kubectl.objects("get", "configmap", name, f"--namespace={namespace}", "--ignore-not-found")
    return dict(found[0].get("data", {})) if found else {}


def _patch(kubectl: Kubectl, namespace: str, name: str, there: Mapping[str, str], wanted: Mapping[str, str]) -> bool:
    changed = {key: text for key, text in wanted.items() if there.get(key, "") != text}
    if changed:
        kubectl("patch", "configmap", name, f"--namespace={namespace}", "--type=merge", "--patch-file=/dev/stdin", stdin=json.dumps({"data": changed}))
    return bool(changed)


def with_chain(configuration: str, chain: str) -> str:
    """Return the ClusterConfiguration, as kubeadm stores it, with the flag that upgrades and joins need to keep."""
    if chain in configuration:
        return configuration
    flag = f"    root-ca-file: {chain}\n" if "kubeadm.k8s.io/v1beta3" in configuration else f"  - name: root-ca-file\n    value: {chain}\n"
    section = r"(?m)^controllerManager:(?: \{\}\n|\n  extraArgs:\n(?=  - |    \w)|\n(?=  extra[EV]))"
    edited, count = re.subn(section, lambda _found: f"controllerManager:\n  extraArgs:\n{flag}", configuration)
    if count != 1 or "root-ca-file" in configuration:
        raise Refused(f"set root-ca-file to {chain} in controllerManager.extraArgs of the ConfigMap kube-system/kubeadm-config, which was edited by hand")
    return edited


def _behind(rotation: Rotation, stage: str, kubectl: Kubectl) -> Iterator[str]:
    """Yield what the control plane has not published yet."""
    authentication = _data(kubectl, "kube-system", AUTHENTICATION)
    published = [(name, f"kube-system/{AUTHENTICATION}", authentication.get(key, "")) for name, key in CLIENT_CAS.items()]
    if CLUSTER in rotation["new"]:
        # Nothing is written into a namespace that is being deleted.
        active = {one["metadata"]["name"] for one in kubectl.pages("/api/v1/namespaces", "status.phase=Active")}
        roots = (one for one in kubectl.pages("/api/v1/configmaps", "metadata.name=kube-root-ca.crt") if one["metadata"]["namespace"] in active)
        published += [(CLUSTER, f"{one['metadata']['namespace']}/kube-root-ca.crt", one.get("data", {}).get("ca.crt", "")) for one in roots]
    for name, where, text in published:
        if name in rotation["new"]:
            blocks, old = public_blocks(text), rotation["old"][name]
            if rotation["new"][name] not in blocks or (stage == DISTRUST and old in blocks and old not in rotation["issuers"]):
                yield where


def publish(rotation: Rotation, stage: str, chain: str, kubectl: Kubectl) -> bool:
    """Bring them to a stage that all control planes have reached; return whether one was changed."""
    changed = False
    if chain:
        there = _data(kubectl, "kube-system", "kubeadm-config")
        changed |= _patch(kubectl, "kube-system", "kubeadm-config", there, {key: with_chain(there[key], chain) for key in there.keys() & {STORED}})
    if CLUSTER in rotation["new"]:
        there = _data(kubectl, "kube-public", "cluster-info")
        wanted = trusting(there.get("kubeconfig", ""), trusted(rotation, CLUSTER, stage), [rotation["old"][CLUSTER]])
        changed |= _patch(kubectl, "kube-public", "cluster-info", there, {"kubeconfig": wanted})
    if stage == DISTRUST:
        # API servers add their CAs to it, and remove only those that have expired.
        there = _data(kubectl, "kube-system", AUTHENTICATION)
        kept = {key: there.get(key, "").replace(rotation["old"][name], "") for name, key in CLIENT_CAS.items() if name in rotation["old"]}
        changed |= _patch(kubectl, "kube-system", AUTHENTICATION, there, kept)
    for _attempt in attempts(kubectl.deadline, 2):
        if not (behind := list(dict.fromkeys(_behind(rotation, stage, kubectl.at_least(30))))):
            return changed
    raise Refused(
        f"after {kubectl.deadline.seconds:g} seconds, {len(behind)} ConfigMaps do not have the CAs of the control planes, such as {behind[0]}: "
        "see the log of the leading kube-controller-manager, since an admission rule may refuse the update"
    )
