# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a restore across a rotation, bring nodes, pods and etcd's data in line with the keys of the restored control plane."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import shutil
from pathlib import Path
from typing import Any, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.replaced_node import KEPT
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificate_renewal import store_kubelet_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import blocks, decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SIGNED_BY_CLUSTER
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import CAS, PUBLIC_KEY, RETIRED, ROTATION, by_hash, without
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeconfig_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, CA_CERTIFICATE, KUBELET_KUBECONFIG, PKI

AUTHORITY_DATA = "certificate-authority-data"
# On the restored control plane, until the pods are restarted: the data gave them another CA.
STALE_DATA = f"{PKI}/quorum.kubeadm.stale-data"
# On a worker, from the first change of its files until its pods are restarted.
SWITCHING = f"{PKI}/quorum.kubeadm.switching"
AUTHENTICATION = ("--namespace=kube-system", "configmap", "extension-apiserver-authentication")
# Seconds for the controller manager to become the leader and publish the CA.
PUBLISHED = 180


class Trust(TypedDict):
    """What the restored control plane trusts; nothing is secret."""

    ca: str
    retired: str
    key_ids: list[str]
    """Of the service-account keys, as tokens name them; none if the API server has other keys than kubeadm's."""
    stale_data: bool


def _authorities(kubeconfig: str) -> set[str]:
    return set(by_hash(decoded(yaml_reader.first(kubeconfig, AUTHORITY_DATA) or "")))


def note_stale_data(kubectl: Kubectl, root: Path) -> None:
    """Record whether the data are from the time of another CA, before kubeadm overwrites cluster-info."""
    for found in kubectl.objects("get", "--namespace=kube-public", "configmap", "cluster-info", "--ignore-not-found"):
        named = _authorities(found.get("data", {}).get("kubeconfig", ""))
        others = named - set(by_hash(text_of(root / CA_CERTIFICATE)))
        if others and (others == named or others & set(by_hash(text_of(root / PKI / RETIRED)))):
            step_records.mark(root / STALE_DATA)


def read(known: str, root: Path) -> Trust:
    """Read the restored control plane. known: the certificates of all CAs that the cluster has had."""
    current = by_hash("".join(text_of(root / PKI / name) for name in CAS.values()))
    flags = [one for one in yaml_reader.values(text_of(root / API_SERVER_MANIFEST), yaml_reader.ITEM) if one.startswith("--service-account-key-file=")]
    public = text_of(root / PKI / PUBLIC_KEY)
    keys = blocks(public, "PUBLIC KEY")
    is_usual = flags == [f"--service-account-key-file=/{PKI}/{PUBLIC_KEY}"] and public.count("-----BEGIN ") == public.count("-----BEGIN PUBLIC KEY")
    return Trust(
        ca=text_of(root / CA_CERTIFICATE),
        retired=without(text_of(root / PKI / RETIRED) + known, current),
        # keyIDFromPublicKey in pkg/serviceaccount/jwt.go.
        key_ids=[base64.urlsafe_b64encode(hashlib.sha256(key).digest()).decode().rstrip("=") for key in keys if is_usual],
        stale_data=(root / STALE_DATA).exists(),
    )


def wait_published(ca: str, kubectl: Kubectl) -> list[str]:
    """Wait until pods get the CA; return the namespaces in which they do not, as where a webhook denies the update."""

    def lacking() -> list[str]:
        found = kubectl.pages("/api/v1/configmaps", "metadata.name=kube-root-ca.crt")
        return [one["metadata"]["namespace"] for one in found if set(by_hash(ca)).isdisjoint(by_hash(one.get("data", {}).get("ca.crt", "")))]

    return last_problem(lacking, Deadline(PUBLISHED), 2)


def issue(name: str, cluster: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Return a client certificate and its key for the kubelet of a Node."""
    init = {"localAPIEndpoint": {"advertiseAddress": read_control_plane(root).api_server.address}}
    return issuing.kubelet_client(name, cluster, init, runner, root)


def needs_certificate(trust: Trust, root: Path) -> bool:
    """Tell whether the node has a CA that the restore has replaced."""
    held = {*by_hash(text_of(root / CA_CERTIFICATE)), *_authorities(text_of(root / KUBELET_KUBECONFIG))}
    return (root / SWITCHING).exists() or not held.isdisjoint(by_hash(trust["retired"]))


def record(trust: Trust, root: Path) -> bool:
    """Write the retired CAs, and update copies of an admin.conf that has one of them; return whether anything changed."""
    changed = text_of(root / PKI / RETIRED) != trust["retired"]
    if changed:
        atomic.write(root / PKI / RETIRED, trust["retired"], 0o644, atomic.ROOT)
    for former in map(text_of, (root / KEPT.lstrip("/")).glob("*/kubernetes/admin.conf")):
        if _authorities(former) & set(by_hash(trust["retired"])):
            changed |= bool(kubeconfig_copies.replace_copies_of(former, root))
    return changed


def _switch(ca: str, client: str, root: Path) -> None:
    step_records.mark(root / SWITCHING)
    store_kubelet_client(client, root)
    kubeconfig, data = text_of(root / KUBELET_KUBECONFIG), base64.b64encode(ca.encode()).decode()
    changes = [(entry.node.start, entry.node.end, data) for entry in yaml_reader.scalars(kubeconfig) if entry.name == AUTHORITY_DATA]
    issuing.install({root / KUBELET_KUBECONFIG: yaml_reader.replace(kubeconfig, changes), root / CA_CERTIFICATE: ca})
    # The kubelet requests another one.
    (root / SIGNED_BY_CLUSTER).unlink(missing_ok=True)


def _tokens(root: Path) -> list[tuple[str, str]]:
    """Return the pod's UID and the key's ID of each token that is mounted as for a client of the API."""
    found = []
    for path in root.glob("var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/*/token"):
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            if path.with_name("ca.crt").exists() and path.with_name("namespace").exists():
                found.append((path.parents[3].name, json.loads(base64.urlsafe_b64decode(path.read_bytes().partition(b".")[0] + b"=="))["kid"]))
    return found


def follow(trust: Trust, client: str | None, runner: Runner, root: Path) -> dict[str, Any]:
    """Make a node and its pods work with the restored keys. client: the kubelet's new certificate and key, if it needs them."""
    # First, so that the evidence of the CA that goes is never lost.
    changed = record(trust, root)
    if client:
        _switch(trust["ca"], client, root)
    pods = {uid for uid, key_id in _tokens(root) if client or trust["stale_data"] or (trust["key_ids"] and key_id not in trust["key_ids"])}
    if client or pods:
        # It then writes a pod's token and CA again before it starts a container.
        kubelet.restart(runner)
        # A pod that is deleted instead would lose its emptyDir, and need webhooks that are down for the same reason.
        pod_processes.restart(pods, root)
    if (root / PKI / ROTATION).exists():
        shutil.rmtree(root / PKI / ROTATION)
        changed = True
    step_records.clear(root / SWITCHING)
    return {"changed": bool(changed or client or pods), "restarted": len(pods)}


def distrust(trust: Trust, kubectl: Kubectl, root: Path) -> bool:
    """Take retired CAs from what aggregated API servers trust, to which API servers only add; return whether there were any."""
    retired = set(by_hash(trust["retired"]))
    found = [item for one in kubectl.objects("get", *AUTHENTICATION, "--ignore-not-found") for item in one.get("data", {}).items()]
    data = {key: without(text, retired) or None for key, text in found if retired & set(by_hash(text))}
    if data:
        kubectl("patch", *AUTHENTICATION, "--type=merge", "--patch", json.dumps({"data": data}))
    step_records.clear(root / STALE_DATA)
    return bool(data)
