"""The fields of configuration types, from the declarations that gotypes prints."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ..bundle.progress import BundleError

Declarations = Callable[[str], Mapping[str, Mapping[str, Any]]]
"""Given an import path, returns the types of that package by their full names."""

# The Go type of each document.
DOCUMENTS = {
    **{kind: f"k8s.io/kubernetes/cmd/kubeadm/app/apis/kubeadm/v1beta4.{kind}" for kind in ("ClusterConfiguration", "InitConfiguration", "JoinConfiguration")},
    "KubeletConfiguration": "k8s.io/kubelet/config/v1beta1.KubeletConfiguration",
    "KubeProxyConfiguration": "k8s.io/kube-proxy/config/v1alpha1.KubeProxyConfiguration",
    **{f"{name}Configuration": f"k8s.io/apiserver/pkg/apis/apiserver/v1.{name}Configuration" for name in ("Authentication", "Authorization", "Admission")},
    "PodSecurityConfiguration": "k8s.io/pod-security-admission/admission/api/v1.PodSecurityConfiguration",
    "Policy": "k8s.io/apiserver/pkg/apis/audit/v1.Policy",
}
# The first minor in which a document is v1; before, it is v1beta1.
STABLE_SINCE = {"AuthenticationConfiguration": 34, "AuthorizationConfiguration": 32}
# Types that are named and not expanded, although they are plain structs: the collection does not check what is inside.
NOT_EXPANDED = ("ObjectMeta", "EnvVarSource", "QuantityValue")


def documents(minor: int) -> dict[str, str]:
    return {kind: name.replace("/v1.", "/v1beta1.") if minor < STABLE_SINCE.get(kind, 0) else name for kind, name in DOCUMENTS.items()}


def expanded(name: str, declarations: Declarations) -> Any:
    """Return a struct as a mapping of its fields, a list of structs as a list of one such mapping, and any other type as its name in Go."""
    for container in ("[]", "map[string]"):
        if name.startswith(container):
            item = expanded(name.removeprefix(container), declarations)
            if isinstance(item, str):
                return container + item
            return [item] if container == "[]" else f"{container}struct"
    package, _dot, short = name.rpartition(".")
    if not package.startswith("k8s.io/"):
        return name
    declaration = declarations(package).get(name)
    if declaration is None:
        raise BundleError(f"{package} has no type {short}: if it has moved, correct DOCUMENTS in lab/schemas/fields.py")
    if declaration.get("custom") or short in NOT_EXPANDED:
        return short
    if "type" in declaration:
        return expanded(declaration["type"], declarations)
    fields: dict[str, Any] = {}
    for field, kind in declaration.get("fields", ()):
        inner = expanded(kind, declarations)
        fields.update({field: inner} if field else inner)
    return fields
