# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find which of kubeadm's objects are gone, and have nothing of the owner's in their place."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import NODE_DNS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, der_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import single_attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import CLIENT, administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    CA_KEY,
    KUBELET_FILES,
    MANIFESTS,
    SUPER_ADMIN_KUBECONFIG,
    flag,
    located,
    read_api_server,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known

# Seconds for all requests together.
QUICK, THOROUGH = 3.0, 20.0
# DaemonSets that may implement Services. Cilium and Calico are asked whether they do.
OTHER_PROXIES = re.compile("^kube-proxy(?!.*windows)|kube-router|antrea-agent|kube-ovn|ovnkube")

Get = Callable[[str], dict[str, Any]]
"""Returns what is at a path of the API; nothing if the API server says that it does not exist."""


class Denied(Exception):
    """The API server knows the administrator, who has no rights."""


@contextlib.contextmanager
def _api(root: Path, seconds: float) -> Iterator[Get]:
    server, deadline = read_api_server(root), Deadline(seconds)
    if server is None:
        raise OSError("not a control plane")
    with single_attempts(server.address, server.port, administrators_context(root), seconds) as transport:

        def get(path: str) -> dict[str, Any]:
            status, text = transport("GET", path, None, {})
            if status == 403:
                raise Denied(json.loads(text).get("message", text))
            if status not in (200, 404) or not deadline.left:
                raise OSError(f"{path} answers late, or with {status}")
            return dict(json.loads(text)) if status == 200 else {}

        # One that is starting denies everything.
        if transport("GET", "/readyz", None, {}).status != 200:
            raise OSError("not ready")
        yield get


def _items(get: Get, path: str) -> list[dict[str, Any]]:
    return get(path).get("items") or []


def _has_other_proxy(get: Get) -> bool:
    cilium = _items(get, "/api/v1/configmaps?fieldSelector=metadata.name=cilium-config")
    daemon_sets = _items(get, "/apis/apps/v1/daemonsets")
    variables = [variable for one in daemon_sets for container in one["spec"]["template"]["spec"]["containers"] for variable in container.get("env", [])]
    return (
        any(one.get("data", {}).get("kube-proxy-replacement", "").lower() in ("true", "strict") for one in cilium)
        or any(OTHER_PROXIES.search(one["metadata"]["name"]) for one in daemon_sets)
        or {"name": "FELIX_BPFENABLED", "value": "true"} in variables
        or any(one.get("spec", {}).get("bpfEnabled") for one in _items(get, "/apis/crd.projectcalico.org/v1/felixconfigurations"))
    )


def _has_other_dns(get: Get) -> bool:
    selector = get(known.path(known.DNS_SERVICE)).get("spec", {}).get("selector", {"k8s-app": "kube-dns"})
    paths = (f"/apis/apps/v1/{kind}?labelSelector=k8s-app+in+(kube-dns,coredns)" for kind in ("deployments", "daemonsets"))
    return selector.get("k8s-app") != "kube-dns" or any(one.get("metadata", {}).get("name") != NODE_DNS for path in paths for one in _items(get, path))


def _has_other_service(get: Get, labels: dict[str, str]) -> bool:
    """NodeLocal DNSCache adds kube-dns-upstream beside kube-dns, not in its place."""
    specs = (one["spec"] for one in _items(get, known.collection(known.DNS_SERVICE)) if one["metadata"]["name"] != "kube-dns-upstream")
    return any(spec.get("selector") and spec["selector"].items() <= labels.items() and port["port"] == 53 for spec in specs for port in spec.get("ports", []))


def _unused(get: Get, phase: str, absent: Sequence[str], dns_addresses: Sequence[str]) -> list[str]:
    """Those of an add-on's absent objects that its owner does without."""
    services = (one for address in dns_addresses for one in _items(get, f"/api/v1/services?fieldSelector=spec.clusterIP={address}"))
    other_service = known.DNS_SERVICE in absent and any(port["port"] == 53 for one in services for port in one["spec"]["ports"])
    workload = get(known.path(known.WORKLOADS[phase]))
    if not workload:
        return list(absent) if other_service or (_has_other_proxy if phase == known.PROXY else _has_other_dns)(get) else []
    if "app.kubernetes.io/managed-by" in workload["metadata"].get("labels", {}):
        return list(absent)
    pod, name = workload["spec"]["template"]["spec"], workload["metadata"]["name"]
    other_service = other_service or (known.DNS_SERVICE in absent and _has_other_service(get, workload["spec"]["template"]["metadata"]["labels"]))
    used = {"Service": not other_service, "ConfigMap": any(one.get("configMap", {}).get("name") == name for one in pod.get("volumes", []))}
    return [one for one in absent if not used.get(known.split(one)[0], pod.get("serviceAccountName") == name)]


def _needs_own_binding(root: Path) -> bool:
    """Earlier releases of kubeadm put the API server's client certificate into a group of administrators instead."""
    try:
        return not re.search(b"kubeadm:cluster-admins|system:masters", der_certificate(text_if_readable(located(root, f"{CLIENT}.crt"))))
    except CertificateError:
        return False


def missing(get: Get, root: Path) -> list[str]:
    absent = [name for name in known.OBJECTS if not get(known.path(name)) and (name != known.KUBELET_CLIENT or _needs_own_binding(root))]
    for phase in known.WORKLOADS:
        if own := [name for name in absent if name in known.PHASES[phase]]:
            addresses = yaml_reader.search(text_if_readable(root / KUBELET_FILES["config.yaml"]), lambda entry: entry.path[:1] == ("clusterDNS",))
            unused = _unused(get, phase, own, [entry.value for entry in addresses])
            absent = [name for name in absent if name not in unused]
    return absent


def _in_force(root: Path) -> dict[str, str | None]:
    """The inputs that can never change, as this control plane runs with them."""
    manager, server = (text_if_readable(root / MANIFESTS / f"kube-{name}.yaml") for name in ("controller-manager", "apiserver"))
    kubelet = text_if_readable(root / KUBELET_FILES["config.yaml"])
    return {
        "pod_subnets": flag(manager, "cluster-cidr"),
        "service_subnets": flag(server, "service-cluster-ip-range"),
        "dns_domain": yaml_reader.setting(kubelet, "clusterDomain"),
        "cgroup_driver": yaml_reader.setting(kubelet, "cgroupDriver"),
    }


def read(root: Path, thorough: bool) -> dict[str, Any]:
    """Ask this node's own API server. Without a complete answer nothing is known, and nothing returned."""
    try:
        with _api(root, THOROUGH if thorough else QUICK) as get:
            names = missing(get, root)
            kinds = ("validatingadmissionpolicies", "mutatingwebhookconfigurations", "validatingwebhookconfigurations") if thorough else ()
            exempt = any('"name": "quorum.kubeadm/recovery"' in json.dumps(get(f"/apis/admissionregistration.k8s.io/v1/{kind}")) for kind in kinds)
    except Denied as error:
        return {"denied": str(error), "has_key": located(root, CA_KEY).exists() or (root / SUPER_ADMIN_KUBECONFIG).exists()}
    except (*FAILURES, ValueError):
        return {}
    return {"missing": names, "exempt": exempt, "in_force": _in_force(root) if names or thorough else {}}
