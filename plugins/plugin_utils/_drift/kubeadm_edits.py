# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings in a node's files that kubeadm would not write again, in the terms of kubeadm's documents."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from typing import Any, Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import drift, structure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import leaves

KUBELET = "kubelet"
# Where the ClusterConfiguration describes each static pod.
SECTIONS = {
    "kube-apiserver": ("apiServer",),
    "kube-controller-manager": ("controllerManager",),
    "kube-scheduler": ("scheduler",),
    "etcd": ("etcd", "local"),
}
# The flags on which stored data or logins depend.
CRITICAL_FLAGS = {
    "kube-apiserver": re.compile(
        "encryption-provider-config|etcd-(prefix|servers-overrides)|storage-media-type|oidc-.*|authentication-.*|authorization-.*|anonymous-auth|"
        "token-auth-file|client-ca-file|requestheader-.*|api-audiences|service-account-(issuer|jwks-uri|key-file|signing-.*)|tls-.*(cert|key).*"
    ),
    "kube-controller-manager": re.compile("service-account-private-key-file|root-ca-file|cluster-signing-.*-file"),
    "etcd": re.compile("data-dir|wal-dir|quota-backend-bytes"),
    KUBELET: re.compile("root-dir|cert-dir|image-credential-provider-.*"),
}
# The files and volumes that inputs of their own switch on and off, with their own checks.
OWN_FILES = (encryption_at_rest.FILE, *api_server_fields.PATHS.values())
OWN_VOLUMES = ("api-server-files", "encryption-kms", "audit-logs")


class Edit(NamedTuple):
    """One setting that a file has, and would not have afterwards."""

    component: str
    kind: Literal["extraArgs", "extraVolumes", "extraEnvs", "pod", "field", "unreadable"]
    """A list of the ClusterConfiguration, another field of a pod, a field of the KubeletConfiguration, or a whole file."""
    path: tuple[str, ...]
    """The name of an entry of a list, or the path of a field."""
    value: Any
    """The list's entries of that name, or the field's value."""
    critical: bool = False
    """Whether stored data or logins depend on it."""
    replaced: bool = False
    """Whether kubeadm would write another value, and not none."""

    def __str__(self) -> str:
        name = ".".join(self.path)
        what = {"extraArgs": f"the flag --{name}", "extraVolumes": f"the volume {name}", "extraEnvs": f"the environment variable {name}"}
        return f"{self.component} has {what.get(self.kind, name)}"


def _flags(words: list[Any]) -> dict[str, list[str]]:
    """The values of each flag. People also write a value as a word of its own, and a switch without one."""
    flags: dict[str, list[str]] = {}
    texts = [str(word) for word in words]
    for word, following in zip(texts, [*texts[1:], "-"], strict=False):
        name, equals, value = word.lstrip("-").partition("=")
        if word.startswith("-"):
            flags.setdefault(name, []).append(value if equals else "true" if following.startswith("-") else following)
    return flags


def _is_critical(component: str, name: str, values: list[str]) -> bool:
    pattern = CRITICAL_FLAGS.get(component)
    # kubeadm's default, which it leaves out beside an AuthorizationConfiguration.
    is_ours = set(values) <= set(OWN_FILES) or (name, values) == ("authorization-mode", ["Node,RBAC"])
    return pattern is not None and pattern.fullmatch(name) is not None and not is_ours


def _flag_edits(component: str, there: Mapping[str, list[str]], wanted: Mapping[str, list[str]]) -> Iterator[Edit]:
    for name, values in there.items():
        if values != wanted.get(name):
            entries = [{"name": name, "value": value} for value in values]
            yield Edit(component, "extraArgs", (name,), entries, _is_critical(component, name, values), name in wanted)


class _Pod(NamedTuple):
    metadata: dict[str, Any]
    spec: dict[str, Any]
    """Without the component's container."""
    container: dict[str, Any]
    flags: dict[str, list[str]]
    env: dict[str, Any]
    volumes: dict[str, tuple[dict[str, Any], list[Any]]]
    """Each with its mounts."""


def _pod(manifest: str, component: str) -> _Pod:
    pod = structure.parse(manifest)
    spec = pod["spec"]
    (container,) = [one for one in spec["containers"] if one["name"] == component]
    spec["containers"].remove(container)
    # An upgrade is meant to replace it.
    container.pop("image", None)
    # They follow from the flags.
    for probe in ("livenessProbe", "readinessProbe", "startupProbe"):
        (container.get(probe) or {}).get("httpGet", {}).pop("host", None)
    mounts = container.pop("volumeMounts", None) or []
    return _Pod(
        metadata=pod["metadata"],
        flags=_flags([*container.pop("command")[1:], *(container.pop("args", None) or [])]),
        env={one["name"]: one for one in container.pop("env", None) or []},
        volumes={one["name"]: (one, [mount for mount in mounts if mount["name"] == one["name"]]) for one in spec.pop("volumes", None) or []},
        spec=spec,
        container=container,
    )


def _extra_volume(volume: Mapping[str, Any], mounts: list[Any]) -> dict[str, Any] | None:
    """A volume as an entry of extraVolumes; None where that cannot express it."""
    if "hostPath" not in volume or len(mounts) != 1 or set(mounts[0]) - {"name", "mountPath", "readOnly"}:
        return None
    entry = {"name": volume["name"], "hostPath": volume["hostPath"]["path"], "mountPath": mounts[0]["mountPath"]}
    return entry | {name: value for name, value in (("readOnly", mounts[0].get("readOnly")), ("pathType", volume["hostPath"].get("type"))) if value}


def _loses(there: Any, wanted: Any) -> bool:
    return any(change.there for change in structure.changes(structure.by_name({"field": there}), structure.by_name({"field": wanted})))


def _volume_edits(component: str, there: _Pod, wanted: _Pod) -> Iterator[Edit]:
    critical = {name: values for name, values in there.flags.items() if _is_critical(component, name, values)}
    for name, (volume, mounts) in there.volumes.items():
        other, other_mounts = wanted.volumes.get(name, ({}, []))
        if name in drift.CA_VOLUMES or not (_loses(volume, other) or _loses(mounts, other_mounts)):
            continue
        mounted = tuple(f"{mount['mountPath'].rstrip('/')}/" for mount in mounts)
        read = any(f"{value}/".startswith(mounted) for values in critical.values() for value in values)
        # An EncryptionConfiguration can name a socket in any volume.
        needed = (read or encryption_at_rest.FILE_FLAG in critical) and name not in OWN_VOLUMES
        entry = _extra_volume(volume, mounts) if component != "etcd" else None
        if entry:
            yield Edit(component, "extraVolumes", (name,), [entry], needed, bool(other))
        else:
            yield Edit(component, "pod", ("spec", "volumes", name), [volume], needed, bool(other))
            yield from [Edit(component, "pod", ("container", "volumeMounts", name), mounts, needed, bool(other))] if mounts else []


def _pod_edits(component: str, there: _Pod, wanted: _Pod) -> Iterator[Edit]:
    yield from _flag_edits(component, there.flags, wanted.flags)
    yield from _volume_edits(component, there, wanted)
    for name, entry in there.env.items():
        if _loses(entry, wanted.env.get(name)):
            yield Edit(component, "extraEnvs", (name,), [entry], replaced=name in wanted.env)
    for part, has, gets in (("metadata", there.metadata, wanted.metadata), ("spec", there.spec, wanted.spec), ("container", there.container, wanted.container)):
        for name, value in has.items():
            if _loses(value, gets.get(name)):
                # Without kubeadm's own annotations, which have this node's address.
                is_map = part == "metadata" and isinstance(value, dict)
                own = {key: item for key, item in value.items() if item != (gets.get(name) or {}).get(key)} if is_map else value
                yield Edit(component, "pod", (part, name), own, replaced=bool(gets.get(name)))


def _kubelet_edits(there: str, wanted: str) -> Iterator[Edit]:
    gets = leaves(structure.parse(wanted))
    for path, value in leaves(structure.parse(there)).items():
        # kubeadm sets these by what it finds on the node.
        if path == ("containerRuntimeEndpoint",) or (path, value) == (("resolvConf",), drift.SYSTEMD_RESOLVED):
            continue
        if _loses(value, gets.get(path)):
            yield Edit(KUBELET, "field", path, value, path[0] in ("authentication", "authorization"), path in gets)


def edits(file: Mapping[str, Any]) -> list[Edit]:
    """What one of the files that kubeadm_files returned would lose."""
    path, there, wanted = file["path"], file["there"], file["wanted"]
    component = os.path.splitext(os.path.basename(path))[0]
    try:
        if not there:
            return []
        if path.startswith(drift.MANIFESTS):
            return list(_pod_edits(component, _pod(there, component), _pod(wanted, component)))
        if component == "kubeadm-flags":
            return list(_flag_edits(KUBELET, _flags(drift.kubelet_words(there)), _flags(drift.kubelet_words(wanted))))
        return list(_kubelet_edits(there, wanted)) if path == "/var/lib/kubelet/config.yaml" else []
    except (AttributeError, KeyError, TypeError, ValueError):
        return [Edit(component if component in SECTIONS else KUBELET, "unreadable", (path,), None)]
