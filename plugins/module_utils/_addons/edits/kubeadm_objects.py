# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of kubeadm's add-ons, and which of their fields are the owner's."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import Edit, FieldPath, dotted, item
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

DEPLOYMENT, DAEMON_SET, DNS_CONFIG = "deployment/coredns", "daemonset/kube-proxy", "configmap/coredns"
OBJECTS = {
    "coredns": (DNS_CONFIG, "serviceaccount/coredns", "clusterrole/system:coredns", "clusterrolebinding/system:coredns", "service/kube-dns", DEPLOYMENT),
    "kube-proxy": (
        DAEMON_SET,
        "configmap/kube-proxy",
        "serviceaccount/kube-proxy",
        "clusterrolebinding/kubeadm:node-proxier",
        "role/kube-proxy",
        "rolebinding/kube-proxy",
    ),
}
PATCH_TARGETS = {DEPLOYMENT: "corednsdeployment", DAEMON_SET: "kubeproxydaemonset"}
COREFILE = dotted("data.Corefile")
# Seconds. kubeadm's kube-proxy has no readiness probe, so a pod that ends after a second would count as available, and the next node would follow.
STEADY = 5

_POD = dotted("spec.template.spec")
_DNS, _PROXY = ((*_POD, "f:containers", item(name=name)) for name in OBJECTS)
SCHEDULING = [(*_POD, f"f:{name}") for name in ("nodeSelector", "affinity", "tolerations")]
IMAGES = {DEPLOYMENT: (*_DNS, "f:image"), DAEMON_SET: (*_PROXY, "f:image")}


def _below(path: FieldPath, names: str) -> list[FieldPath]:
    return [(*path, *dotted(name)) for name in names.split()]


# The API server does not record who has removed a field. Every supported kubeadm writes these, so it was the owner.
ALWAYS_WRITTEN: dict[str, list[FieldPath]] = {
    DEPLOYMENT: [
        dotted("spec.strategy.rollingUpdate"),
        *_below(_POD, "priorityClassName tolerations nodeSelector affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution"),
        *_below(_DNS, "args resources.limits.memory resources.requests.cpu resources.requests.memory livenessProbe.httpGet readinessProbe.httpGet"),
        *_below((*_DNS, "f:securityContext"), "allowPrivilegeEscalation capabilities.add capabilities.drop readOnlyRootFilesystem"),
        *((*_DNS, "f:ports", item(containerPort=port, protocol=protocol)) for port, protocol in ((53, "UDP"), (53, "TCP"), (9153, "TCP"))),
        (*_DNS, "f:livenessProbe", "f:initialDelaySeconds"),
        (*_DNS, "f:volumeMounts", item(mountPath="/etc/coredns"), "f:readOnly"),
        (*_POD, "f:volumes", item(name="config-volume"), "f:configMap", "f:items"),
    ],
    DAEMON_SET: [
        *_below(_POD, "priorityClassName tolerations nodeSelector"),
        *_below(_PROXY, "command securityContext.privileged"),
        (*_PROXY, "f:env", item(name="NODE_NAME"), "f:valueFrom"),
        *((*_PROXY, "f:volumeMounts", item(mountPath=path)) for path in ("/run/xtables.lock", "/lib/modules")),
        *((*_POD, "f:volumes", item(name=name), "f:hostPath") for name in ("xtables-lock", "lib-modules")),
    ],
    "service/kube-dns": [
        *(("f:metadata", "f:annotations", f"f:prometheus.io/{name}") for name in ("port", "scrape")),
        *(("f:metadata", "f:labels", f"f:kubernetes.io/{name}") for name in ("cluster-service", "name")),
        ("f:spec", "f:ports", item(port=9153, protocol="TCP")),
    ],
}
# Annotations in which kubectl, controllers and this collection keep records.
_RECORDS = (
    "f:kubectl.kubernetes.io/restartedAt",
    "f:kubectl.kubernetes.io/last-applied-configuration",
    "f:deployment.kubernetes.io/",
    "f:deprecated.daemonset.",
    "f:kubeadm.kubernetes.io/",
    "f:quorum.kubeadm/endpoint-change",
)
# kubeadm keeps these itself in an upgrade.
_CARRIED = (dotted("spec.replicas"), ("f:data", "f:config.conf"))
# What kubeadm_upload leaves after a rollout.
_OURS = (Edit(dotted("spec.minReadySeconds"), STEADY), Edit(dotted("spec.updateStrategy.rollingUpdate.maxUnavailable"), 1))


def name_of(document: KubernetesObject) -> str:
    return f"{document['kind'].lower()}/{document['metadata']['name']}"


def touched(document: KubernetesObject) -> list[Edit]:
    """The fields that someone other than kubeadm has set or removed. Their values may still be kubeadm's."""
    name = name_of(document)
    if document["kind"] == "ServiceAccount":
        # kubeadm sets no field of it, and the API server records no managers for an object that began without any.
        paths = _below((), "imagePullSecrets secrets automountServiceAccountToken metadata.labels metadata.annotations")
        return [Edit(path, value) for path in paths if (value := fields.value_at(document, path)) is not None]
    found = fields.set_by(document, lambda manager: not manager.startswith(("kubeadm", "kube-controller-manager")))
    own = [edit for edit in found if not (edit.path[-1].startswith(_RECORDS) or edit.path in _CARRIED or (name == DAEMON_SET and edit in _OURS))]
    return [*fields.removed(document, ALWAYS_WRITTEN.get(name, ())), *own]


def written(document: KubernetesObject) -> list[Edit]:
    """The fields that kubeadm has set, without the proxy variables of its own environment and the probes' ports, which later versions write as names."""
    found = fields.set_by(document, lambda manager: manager.startswith("kubeadm"))
    own = [edit for edit in found if not (edit.path[-1].startswith(_RECORDS) or edit.path in _CARRIED)]
    return [edit for edit in own if edit.path[-2:] != dotted("httpGet.port") and '_proxy"}' not in "".join(edit.path).lower()]


def split_image(image: str) -> tuple[str, str]:
    """The repository and the tag."""
    registry, slash, last = image.partition("@")[0].rpartition("/")
    name, _colon, tag = last.partition(":")
    return f"{registry}{slash}{name}", tag
