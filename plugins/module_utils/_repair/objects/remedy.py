# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create kubeadm's missing objects one by one: its phases would overwrite those that are there, and create a bootstrap token."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import addons
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory_files import in_memory
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import with_all_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import denial
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, Reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Described, documents, render_shared
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CA_CERTIFICATE, CA_KEY, SUPER_ADMIN_KUBECONFIG, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known

IN_SYSTEM = f"--namespace={known.SYSTEM}"
PAUSE = 1.0
# Beside the fields of an object: its field manager, unless that is kubeadm.
MANAGER = "fieldManager"
CLUSTER_INFO = """apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: {authority}
    server: https://{endpoint}
  name: ""
contexts: null
current-context: ""
kind: Config
users: null
"""


@contextlib.contextmanager
def super_admin(kubectl: Kubectl, version: str, runner: Runner, root: Path) -> Iterator[Kubectl]:
    """A kubectl that RBAC does not apply to. Only the first control plane has super-admin.conf, so a short-lived certificate is kept in memory."""
    server, key, text = read_control_plane(root).api_server, located(root, CA_KEY), text_of(root / SUPER_ADMIN_KUBECONFIG)
    if key.exists():
        given = [
            kubeadm_config.init_configuration({"localAPIEndpoint": {"advertiseAddress": server.address}}),
            kubeadm_config.cluster_configuration({"kubernetesVersion": f"v{version}", "certificatesDir": str(key.parent)}),
        ]
        options = ["--client-name=quorum.kubeadm:repair", "--org=system:masters", "--validity-period=15m", "--config=/dev/stdin"]
        status, text, errors = runner(["kubeadm", "kubeconfig", "user", *options], kubeadm_config.render(given))
        if status:
            raise Refused(f"`kubeadm kubeconfig user` failed: {errors.strip()}")
        text = with_all_authorities(text, key.parent)
    with in_memory(text) as path:
        yield Kubectl(path, kubectl.deadline.anew(), server=server.url)


def absent(kubectl: Kubectl, names: Sequence[str]) -> list[str]:
    """Those that still do not exist, in the order of creation."""
    there = set()
    for namespace in {known.split(name)[1] for name in names}:
        words = [f"{kind.lower()}/{own}" for kind, of, own in map(known.split, names) if of == namespace]
        found = kubectl.within().objects("get", *words, f"--namespace={namespace}", "--ignore-not-found")
        there |= {(one["kind"], namespace, one["metadata"]["name"]) for one in found}
    return [name for name in (known.ADMINISTRATORS, *known.OBJECTS) if name in names and known.split(name) not in there]


def render(names: Sequence[str], described: Described, version: str, work: Path, runner: Runner, kubectl: Kubectl, root: Path) -> dict[str, KubernetesObject]:
    """The objects as kubeadm would create them."""
    # As `kubeadm init` records them, or an upgrade would install them.
    skipped = [section for phase, section in known.SECTIONS.items() if known.is_skipped(phase, described.init.get("skipPhases", []))]
    described = described._replace(cluster={**described.cluster, **{one: {**described.cluster.get(one, {}), "disabled": True} for one in skipped}})
    authority = base64.b64encode(located(root, CA_CERTIFICATE).read_bytes()).decode()
    made = {**known.RULES, known.CLUSTER_INFO: {"data": {"kubeconfig": CLUSTER_INFO.format(authority=authority, endpoint=read_control_plane(root).endpoint)}}}
    if known.KUBEADM_CONFIG in names or known.KUBELET_CONFIG in names:
        shared = render_shared(described, version, work)
        # The rendered file has this node's own socket.
        socket = f"containerRuntimeEndpoint: {json.dumps(described.kubelet.get('containerRuntimeEndpoint', ''))}"
        made[known.KUBELET_CONFIG] = {"data": {"kubelet": re.sub("(?m)^containerRuntimeEndpoint:.*", lambda _line: socket, shared["kubelet"])}}
        made[known.KUBEADM_CONFIG] = {"data": {"ClusterConfiguration": shared["cluster"]}}
    directory = (described.init.get("patches") or {}).get("directory")
    patches = Path(directory) if directory and os.path.isdir(directory) else None
    for phase in known.WORKLOADS:
        if own := {name: known.split(name) for name in names if name in known.PHASES[phase]}:
            given = kubeadm_config.render(documents(described, version, None)[1:])
            printed = addon_edits.render(phase.partition("/")[2], given, patches, runner, kubectl, root)
            made.update({name: printed[f"{kind.lower()}/{short}"] for name, (kind, _namespace, short) in own.items()})
    return {name: {"metadata": {"name": known.split(name)[2]}, **made[name]} for name in names}


def with_corefile(objects: dict[str, KubernetesObject], text: str) -> dict[str, KubernetesObject]:
    """Put the old Corefile in the place of kubeadm's. One that differs becomes the owner's edit, which later runs keep."""
    if known.COREFILE not in objects or objects[known.COREFILE]["data"]["Corefile"] == text:
        return objects
    return {**objects, known.COREFILE: {**objects[known.COREFILE], "data": {"Corefile": text}, MANAGER: addon_edits.MANAGER}}


def require_same_endpoint(described: Described, root: Path) -> None:
    """Without kubeadm-config the plan could not compare it."""
    wanted, there = described.cluster.get("controlPlaneEndpoint"), read_control_plane(root)
    if wanted and f"https://{there.endpoint}" != there.api_server.url and wanted not in (there.endpoint, there.endpoint.rpartition(":")[0].strip("[]")):
        raise Refused(f"the inventory has the endpoint {wanted}, but admin.conf has {there.endpoint}: write the cluster's value, and run again")


def set_aside(kubectl: Kubectl, name: str) -> str:
    """Delete a damaged ConfigMap, and return where its copy is. It need not be there any more."""
    named = (IN_SYSTEM, f"configmap/{known.split(name)[2]}", "--ignore-not-found")
    kept = backups.keep_text(f"configmap-{known.split(name)[2]}.json", json.dumps(kubectl.within().objects("get", *named), indent=2))
    kubectl.within()("delete", *named)
    return kept


def create(kubectl: Kubectl, objects: dict[str, KubernetesObject]) -> None:
    """Pods with the tokens of a deleted ServiceAccount are replaced before it exists again, so that a killed run cannot forget them."""
    for name, document in objects.items():
        if name in (known.PROXY_ACCOUNT, known.PROXY_CONFIG):
            # All at once: their rules stay in the kernel, and a rollout would stop at a node that is down.
            kubectl.within()("delete", "pods", IN_SYSTEM, f"--selector=k8s-app={addons.PROXY}", "--wait=false")
        elif name == known.DNS_ACCOUNT:
            # Those of DNS on every node. The Deployment's serve meanwhile.
            kubectl.within()("delete", "pods", IN_SYSTEM, f"--selector={addons.NODE_DNS_LABEL}", "--wait=false")
            if known.WORKLOADS[known.DNS] not in objects:
                kubectl.within()("rollout", "restart", "deployment/coredns", IN_SYSTEM)
        try:
            # Under another manager, every field would count as the owner's edit.
            fields = dict(document)
            kubectl.within()("create", "--raw", f"{known.collection(name)}?{MANAGER}={fields.pop(MANAGER, 'kubeadm')}", "-f", "-", stdin=json.dumps(fields))
        except KubectlError as error:
            if "(AlreadyExists)" not in str(error):
                raise
        if name == known.PROXY_ACCOUNT and known.WORKLOADS[known.PROXY] not in objects:
            # Any change ends the back-off of a controller whose pods were refused.
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            kubectl.within()("annotate", "daemonset/kube-proxy", IN_SYSTEM, "--overwrite", f"kubectl.kubernetes.io/restartedAt={now}")


def _wait_for_pods(kubectl: Kubectl, rolled: bool) -> None:
    nodes = [node["metadata"]["name"] for node in kubectl.pages("/api/v1/nodes") if not cluster_wait.unready(node)]
    patient = kubectl.within()
    if failing := addons.wait(patient, addons.Scope(nodes, pod_network=bool(nodes), new_nodes=True)):
        raise Refused(addons.report(patient, failing))
    # An old pod of CoreDNS stays ready with its dead token.
    if rolled and (pending := cluster_wait.wait(kubectl.within(), [Reference("Deployment", known.SYSTEM, "coredns")])):
        raise Refused(cluster_wait.report(cluster_wait.explain(kubectl, pending), kubectl.deadline.seconds))


def restore(kubectl: Kubectl, objects: dict[str, KubernetesObject], root: Path) -> bool:
    """Create the objects and wait for their effect, exempt from admission rules. Return whether anything changed."""
    try:
        if objects:
            exemptions.exempt(kubectl)
            create(kubectl, objects)
        if known.ADMINISTRATORS in objects:
            wait_until(lambda: not denial(root), kubectl.deadline.anew(), PAUSE)
        if any(name in known.PHASES[phase] for name in objects for phase in known.WORKLOADS):
            _wait_for_pods(kubectl, rolled=known.DNS_ACCOUNT in objects)
    finally:
        removed = exemptions.set_condition(kubectl, "")
    if removed.errors:
        raise Refused("\n".join([f"Remove the match condition {exemptions.CONDITION} from these with `kubectl edit`:", *removed.errors]))
    return bool(objects or removed.changed)
