# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects use a feature that some minor version of Kubernetes removes. The table of minors says which version that is."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import owner_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject

# Also those that have no pod at the moment. Pods stand for the controllers that are not listed here.
COLLECTIONS = (
    *(f"/apis/apps/v1/{name}" for name in ("deployments", "statefulsets", "daemonsets")),
    "/apis/batch/v1/cronjobs",
    "/apis/networking.k8s.io/v1/networkpolicies",
    "/api/v1/services",
    "/api/v1/pods",
)
ALPHA_SCHEDULING = "/apis/scheduling.k8s.io/v1alpha2"
PAGE = 1500


class FeatureUse(TypedDict):
    """The objects that use each feature, and why that list is incomplete."""

    users: dict[str, list[str]]
    problem: str


def is_ambiguous(text: str) -> bool:
    """Tell whether StrictIPCIDRValidation rejects an address or a CIDR: for leading zeros, IPv4 mapped to IPv6, or bits beyond the prefix."""
    try:
        network = ipaddress.ip_network(text.strip())
    except ValueError:
        return True
    return bool(re.search(r"(^|[./])0\d+($|[./])", text) or getattr(network.network_address, "ipv4_mapped", None))


def _addresses(spec: Mapping[str, Any]) -> Iterator[str]:
    """Those of a pod, a Service or a NetworkPolicy."""
    yield from (alias["ip"] for alias in spec.get("hostAliases", []))
    yield from (*spec.get("dnsConfig", {}).get("nameservers", []), *spec.get("externalIPs", []), *spec.get("loadBalancerSourceRanges", []))
    for rule in (*spec.get("ingress", []), *spec.get("egress", [])):
        for block in (peer["ipBlock"] for peer in (*rule.get("from", []), *rule.get("to", [])) if "ipBlock" in peer):
            yield from (block["cidr"], *block.get("except", []))


def _containers(spec: Mapping[str, Any]) -> list[Any]:
    return [*spec.get("containers", []), *spec.get("initContainers", [])]


def _features(spec: Mapping[str, Any]) -> Iterator[str]:
    spec = spec.get("jobTemplate", {}).get("spec", spec)
    spec = spec.get("template", {}).get("spec", spec)
    if any("gitRepo" in volume for volume in spec.get("volumes", [])):
        yield "git_repo"
    if any("exec" in one.get(f"{kind}Probe", {}) for one in _containers(spec) for kind in ("liveness", "readiness", "startup")):
        yield "exec_probe"
    if any(map(is_ambiguous, _addresses(spec))):
        yield "ambiguous_pod_address" if "hostAliases" in spec or "dnsConfig" in spec else "ambiguous_address"


def _mount_levels(spec: Mapping[str, Any], volume: str) -> set[str]:
    """Return the SELinux levels with which a pod's volume would be mounted; an empty one stands for a mount without a context."""
    of_pod = spec.get("securityContext", {})
    contexts = [one.get("securityContext", {}) for one in _containers(spec) if any(mount["name"] == volume for mount in one.get("volumeMounts", []))]
    opts_out = of_pod.get("seLinuxChangePolicy") == "Recursive"
    return {"" if opts_out else {**of_pod, **own}.get("seLinuxOptions", {}).get("level", "") for own in contexts}


def _name(thing: KubernetesObject) -> str:
    """A pod goes by its controller."""
    metadata, owner = thing["metadata"], owner_of(thing) if thing["kind"] == "Pod" else None
    if owner is None or owner.kind == "Node":
        return f"{thing['kind']} {metadata['namespace']}/{metadata['name']}"
    suffix = f"-{metadata.get('labels', {}).get('pod-template-hash')}"
    return str(owner._replace(kind="Deployment", name=owner.name.removesuffix(suffix)) if owner.name.endswith(suffix) else owner)


def find(objects: Iterable[KubernetesObject]) -> dict[str, list[str]]:
    """Return the users of each feature. PersistentVolumes come first, and only those that can be mounted with an SELinux context."""
    users: dict[str, set[str]] = {}
    mounts: dict[tuple[str, str], set[tuple[str, str]]] = {}
    for thing in objects:
        spec = thing.get("spec", {})
        if thing["kind"] == "PersistentVolume":
            mounts[spec["claimRef"]["namespace"], spec["claimRef"]["name"]] = set()
        elif thing.get("status", {}).get("phase") not in ("Succeeded", "Failed"):
            for feature in ["alpha_scheduling"] if thing["kind"] in ("Workload", "PodGroup") else _features(spec):
                users.setdefault(feature, set()).add(_name(thing))
            for volume in spec.get("volumes", []):
                claim = (thing["metadata"]["namespace"], volume.get("persistentVolumeClaim", {}).get("claimName"))
                if claim in mounts:
                    mounts[claim].update((level, _name(thing)) for level in _mount_levels(spec, volume["name"]))
    for sharing in mounts.values():
        if len({level for level, _user in sharing}) > 1:
            users.setdefault("shared_selinux_volume", set()).update(user for _level, user in sharing)
    return {feature: sorted(names) for feature, names in users.items()}


def _objects(kubectl: Kubectl) -> Iterator[KubernetesObject]:
    drivers = [one["metadata"]["name"] for one in kubectl.pages("/apis/storage.k8s.io/v1/csidrivers") if one["spec"].get("seLinuxMount")]
    for volume in kubectl.pages("/api/v1/persistentvolumes"):
        spec = volume["spec"]
        if "claimRef" in spec and ("iscsi" in spec or "fc" in spec or spec.get("csi", {}).get("driver") in drivers):
            yield volume
    for path in COLLECTIONS:
        for thing in kubectl.pages(path, size=PAGE):
            # An incomplete list stops the upgrade, so the size of a cluster must not cause one.
            kubectl.deadline.renew()
            yield thing
    for name in ("workloads", "podgroups"):
        try:
            yield from kubectl.pages(f"{ALPHA_SCHEDULING}/{name}")
        except KubectlError as error:
            if "(NotFound)" not in str(error):
                raise


def read(kubectl: Kubectl) -> FeatureUse:
    """Read the objects of all namespaces."""
    try:
        return FeatureUse(users=find(_objects(kubectl)), problem="")
    except KubectlError as error:
        return FeatureUse(users={}, problem=str(error))
