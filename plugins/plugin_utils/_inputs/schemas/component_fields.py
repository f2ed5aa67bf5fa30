# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the KubeletConfiguration and the KubeProxyConfiguration.

The names and types are in the tables of each minor. Written here are the fields that take less than their type: the limits are those of
ValidateKubeletConfiguration (pkg/kubelet/apis/config/validation/validation.go of k8s.io/kubernetes v1.37.2). Both programs read a document with an unknown
field as if the field were not there, and do not start with a value that they do not take.
"""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import PORT_TEXT, Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address, as_network
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_flags import CIPHER_SUITES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.go_types import document
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import (
    DURATION,
    PATH,
    TAINTS,
    ListOf,
    Number,
    OneOf,
    Pattern,
    Shape,
    of_document,
    unknown_name,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import OLDEST


def _each(shape: Shape, names: str) -> dict[str, Shape]:
    """Fields that have to be the same, their names separated by spaces."""
    return dict.fromkeys(names.split(), shape)


COUNT, PORT, PERCENT, BIT, OOM_SCORE = Number(0), Number(0, 65535), Number(0, 100), Number(0, 31), Number(-1000, 1000)
# resource.Quantity of k8s.io/apimachinery, and the kubelet's thresholds, which can be a part of the whole.
_AMOUNT = "[0-9]+([.][0-9]*)?([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?"
# A thousandth of a byte is nothing, and a few bytes are a unit that was forgotten.
_BYTES = "0|[0-9]{5,}|[0-9]+([.][0-9]*)?([KMGTPE]i|[kMGTPE]|[eE]\\+?[0-9]+)"
BYTES = Pattern(_BYTES, 'write an amount in quotes, such as "200Mi" or "2Gi"')
QUANTITY = Pattern(_AMOUNT, 'write an amount in quotes, such as "500m", "200Mi" or "2Gi"')
NUMBER_FREE = Pattern(f"{_AMOUNT}|[0-9]+([.][0-9]*)?%", 'write a number or a percentage in quotes, such as "1000" or "10%"')
THRESHOLD = Pattern(f"{_BYTES}|[0-9]+([.][0-9]*)?%", 'write an amount or a percentage in quotes, such as "200Mi" or "10%"')
# pkg/kubelet/eviction/api/types.go of k8s.io/kubernetes.
SIGNALS = "memory.available nodefs.available imagefs.available containerfs.available allocatableMemory.available"
SIGNALS_OF_NUMBERS = "nodefs.inodesFree imagefs.inodesFree containerfs.inodesFree pid.available"
LISTENER = Pattern(rf"([0-9.]+|\[[0-9a-fA-F:]+\]):{PORT_TEXT}", "write address and port, such as 0.0.0.0:10249")
PATH_OR_NOTHING = Pattern("(/.*)?", PATH.wording)
ADDRESS = Pattern("[0-9a-fA-F.:]+", "write an IP address, such as 0.0.0.0")
CFS_PERIOD = Pattern("1s|1000ms|[1-9][0-9]{0,2}ms", 'write a duration from 1ms to 1s in quotes, such as "100ms"')
OUTPUT: dict[str, Shape] = {"splitStream": "bool", "infoBufferSize": "int | str"}
LOGGING: dict[str, Shape] = {
    "format": OneOf(("text", "json")),
    "flushFrequency": "int | str",
    "verbosity": COUNT,
    "vmodule": ListOf({"filePattern": "str", "verbosity": COUNT}),
    "options": {"text": OUTPUT, "json": OUTPUT},
}

_KUBELET: dict[str, Shape] = {
    # What kubeadm says anyway may be said, and nothing else.
    "apiVersion": OneOf(("kubelet.config.k8s.io/v1beta1",)),
    "kind": OneOf(("KubeletConfiguration",)),
    "staticPodPath": OneOf(("/etc/kubernetes/manifests",)),
    **_each(PATH_OR_NOTHING, "podLogsDir tlsCertFile tlsPrivateKeyFile resolvConf volumePluginDir"),
    "reservedSystemCPUs": Pattern("([0-9]+(-[0-9]+)?(,(?!$)|$))*", 'write numbers and ranges of processors in quotes, such as "0,2-3"'),
    **_each(OneOf(("unix:///run/containerd/containerd.sock", "unix:///var/run/containerd/containerd.sock")), "containerRuntimeEndpoint imageServiceEndpoint"),
    "cpuCFSQuotaPeriod": CFS_PERIOD,
    **_each(
        COUNT,
        "registryPullQPS registryBurst eventRecordQPS eventBurst maxPods kubeAPIQPS kubeAPIBurst maxOpenFiles "
        "evictionMaxPodGracePeriod podsPerCore",
    ),
    **_each(Number(1), "maxParallelImagePulls containerLogMaxWorkers nodeLeaseDurationSeconds"),
    "tlsMinVersion": OneOf(("", "VersionTLS10", "VersionTLS11", "VersionTLS12", "VersionTLS13")),
    "containerLogMaxSize": QUANTITY,
    "containerLogMaxFiles": Number(2),
    **_each(PORT, "port readOnlyPort healthzPort"),
    **_each(PERCENT, "imageGCHighThresholdPercent imageGCLowThresholdPercent"),
    **_each(BIT, "iptablesMasqueradeBit iptablesDropBit"),
    "oomScoreAdj": OOM_SCORE,
    **_each({**_each(THRESHOLD, SIGNALS), **_each(NUMBER_FREE, SIGNALS_OF_NUMBERS)}, "evictionHard evictionSoft evictionMinimumReclaim"),
    "evictionSoftGracePeriod": _each(DURATION, f"{SIGNALS} {SIGNALS_OF_NUMBERS}"),
    **_each({**_each(QUANTITY, "cpu"), **_each(BYTES, "memory ephemeral-storage"), "pid": QUANTITY}, "systemReserved kubeReserved"),
    "cgroupDriver": OneOf(("systemd", "cgroupfs")),
    "cpuManagerPolicy": OneOf(("none", "static")),
    "memoryManagerPolicy": OneOf(("None", "Static")),
    "topologyManagerPolicy": OneOf(("none", "best-effort", "restricted", "single-numa-node")),
    "topologyManagerScope": OneOf(("container", "pod")),
    "hairpinMode": OneOf(("promiscuous-bridge", "hairpin-veth", "none")),
    "configMapAndSecretChangeDetectionStrategy": OneOf(("Get", "Cache", "Watch")),
    "imagePullCredentialsVerificationPolicy": OneOf(("NeverVerify", "NeverVerifyPreloadedImages", "NeverVerifyAllowlistedImages", "AlwaysVerify")),
    "memoryReservationPolicy": OneOf(("None", "TieredReservation")),
    "memorySwap": {"swapBehavior": OneOf(("", "NoSwap", "LimitedSwap"))},
    "authentication": {"x509": {"clientCAFile": PATH_OR_NOTHING}},
    "authorization": {"mode": OneOf(("Webhook", "AlwaysAllow"))},
    "logging": LOGGING,
    "registerWithTaints": TAINTS,
    "tracing": {"samplingRatePerMillion": COUNT},
}
KUBELET_CONFIGURATION = document("KubeletConfiguration", _KUBELET)

_KUBE_PROXY: dict[str, Shape] = {
    "apiVersion": OneOf(("kubeproxy.config.k8s.io/v1alpha1",)),
    "kind": OneOf(("KubeProxyConfiguration",)),
    **_each(LISTENER, "healthzBindAddress metricsBindAddress"),
    "bindAddress": ADDRESS,
    "clientConnection": {"burst": COUNT},
    "logging": LOGGING,
    "mode": OneOf(("", "iptables", "ipvs", "nftables")),
    "iptables": {"masqueradeBit": BIT},
    "ipvs": {"scheduler": OneOf(("", "rr", "wrr", "lc", "wlc", "fo", "ovf", "lblc", "lblcr", "sh", "dh", "sed", "nq", "mh", "twos"))},
    "nftables": {"masqueradeBit": BIT},
    "detectLocalMode": OneOf(("", "ClusterCIDR", "NodeCIDR", "BridgeInterface", "InterfaceNamePrefix")),
    "oomScoreAdj": OOM_SCORE,
    "conntrack": _each(COUNT, "maxPerCore min"),
}
KUBE_PROXY_CONFIGURATION = document("KubeProxyConfiguration", _KUBE_PROXY)

# The first minor version of Kubernetes whose kubelet has a field; the others are older than the oldest that is supported.
SINCE = tables.LazyDict(
    lambda: {name: minor for name, minor in tables.first_minors(lambda release: release["fields"]["KubeletConfiguration"]).items() if minor > OLDEST}
)


def _is_network(text: str) -> bool:
    return "/" in text and as_network(text, strict=False) is not None


# With these values a kubelet never becomes a node, or kubeadm waits for its health in vain.
WITHOUT_NODE = {"registerNode": False, "runOnce": True, "healthzPort": 0}
# Four static pods, kube-proxy, and that of a pod network.
OWN_PODS = 6
# Of a kubelet's durations, the shortest and the longest that it takes, in seconds.
LIMITS = {"containerLogMonitorInterval": (3, None), "crashLoopBackOff.maxContainerRestartPeriod": (1, 300)}
ENFORCED = "none pods system-reserved kube-reserved system-reserved-compressible kube-reserved-compressible".split()
# Prefixes of the parameters that each pod has for itself (GetNamespace in node/util/sysctl/namespace.go of k8s.io/component-helpers).
OF_PODS = re.compile("(kernel[./](domainname|sem|shm|msg)|(net|fs[./]mqueue|user)[./]).*")


@of_document(KUBELET_CONFIGURATION, "the KubeletConfiguration")
def kubelet_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of the KubeletConfiguration: a kubelet does not start with them, or bears no node. Its defaults are not said."""
    for name, value in WITHOUT_NODE.items():
        if fields.get(name) == value:
            yield f"has {name} {json.dumps(value)}, with which no machine becomes a node", "leave it out"
    if fields.get("maxPods", OWN_PODS) < OWN_PODS:
        yield f"has maxPods {fields['maxPods']}, and Kubernetes itself has {OWN_PODS} pods on a control plane", "write more, such as 110"
    low, high = fields.get("imageGCLowThresholdPercent", 80), fields.get("imageGCHighThresholdPercent", 85)
    if low >= high:
        yield f"has imageGCLowThresholdPercent {low}, which is not less than imageGCHighThresholdPercent {high}", "write both, the low one below the high one"
    grace, critical = fields.get("shutdownGracePeriod", "0s"), fields.get("shutdownGracePeriodCriticalPods", "0s")
    if (duration(critical) or 0) > (duration(grace) or 0):
        yield f"has shutdownGracePeriodCriticalPods {critical}, which is a part of shutdownGracePeriod {grace}", "write a longer shutdownGracePeriod"
    if fields.get("maxParallelImagePulls", 1) > 1 and fields.get("serializeImagePulls", True):
        yield "has maxParallelImagePulls, while images are pulled one after the other", "write serializeImagePulls: false beside it"
    for name, (least, most) in LIMITS.items():
        outer, _dot, inner = name.partition(".")
        text = fields.get(outer, {}).get(inner) if inner else fields.get(outer)
        seconds = duration(text) if text else None
        if seconds is not None and not least <= seconds <= (most or seconds):
            yield f"has {name} {text}, which the kubelet does not take", f"write {least}s or more" + (f", up to {most}s" if most else "")
    if not 0 < fields.get("memoryThrottlingFactor", 1) <= 1:
        yield f"has memoryThrottlingFactor {fields['memoryThrottlingFactor']}, which is a part of the whole", "write a number above 0, up to 1"
    if fields.get("shutdownGracePeriodByPodPriority") and duration(grace):
        yield "has shutdownGracePeriodByPodPriority and shutdownGracePeriod, of which a kubelet takes one", "leave one of them out"
    if fields.get("port", 10250) != 10250:
        yield f"has port {fields['port']}, and firewalls and checks use 10250", "leave it out"
    if fields.get("readOnlyPort") in (10250, fields.get("healthzPort", 10248)):
        yield f"has readOnlyPort {fields['readOnlyPort']}, which is another port of the kubelet", "write 10255, or leave it out"
    if fields.get("reservedSystemCPUs") and (fields.get("systemReservedCgroup") or fields.get("kubeReservedCgroup")):
        yield "has reservedSystemCPUs beside systemReservedCgroup or kubeReservedCgroup, so the kubelet cannot start", "leave one of them out"
    enforced = fields.get("enforceNodeAllocatable", [])
    for one in enforced:
        yield from unknown_name("part", one, ENFORCED, "enforceNodeAllocatable")
    if "none" in enforced and len(enforced) > 1:
        yield "has enforceNodeAllocatable with none and others", "write [none] alone"
    for name in fields.get("allowedUnsafeSysctls", []):
        if not OF_PODS.fullmatch(name):
            yield f"has allowedUnsafeSysctls with {name!r}, which no pod has for itself, and no kubelet takes", "write it into cluster_sysctls, for the machine"
    for signal in fields.get("evictionSoft", {}).keys() - fields.get("evictionSoftGracePeriod", {}).keys():
        yield f"has evictionSoft.{signal} without its period", f'write such as evictionSoftGracePeriod: {{{signal}: "1m30s"}} beside it'
    for name, group in (("system-reserved", "systemReservedCgroup"), ("kube-reserved", "kubeReservedCgroup")):
        named = next((one for one in enforced if one.removesuffix("-compressible") == name), None)
        if named and not fields.get(group):
            yield f"has enforceNodeAllocatable with {named}, and no {group}", f"write {group} beside it, or leave {named} out"
    reserved = fields.get("reservedSystemCPUs") or any("cpu" in fields.get(name, {}) for name in ("systemReserved", "kubeReserved"))
    if fields.get("cpuManagerPolicy") == "static" and not reserved:
        yield "has cpuManagerPolicy static, which needs a part of the processors for the system", 'write such as systemReserved: {cpu: "500m"} beside it'
    if fields.get("memoryManagerPolicy") == "Static" and not fields.get("reservedMemory"):
        wrong = "has memoryManagerPolicy Static, so the kubelet cannot start without reservedMemory"
        yield wrong, "write it beside it: as much as systemReserved, kubeReserved and evictionHard have of memory, by default 100Mi"
    for suite in fields.get("tlsCipherSuites", []):
        yield from unknown_name("cipher suite", suite, CIPHER_SUITES, "tlsCipherSuites")
    for name in ("address", "healthzBindAddress"):
        if fields.get(name) and not as_address(fields[name]):
            yield f"has {name} {fields[name]}, which is no address", ADDRESS.wording
    if as_address(fields.get("address", "0.0.0.0")) and ipaddress.ip_address(fields.get("address", "0.0.0.0")).is_loopback:
        yield f"has address {fields['address']}, where no API server reaches the kubelet", "leave it out"
    for address in fields.get("clusterDNS", []):
        if not as_address(address):
            yield f"has clusterDNS with {address!r}, which is not an IP address", "leave it out for the cluster's own DNS"


@of_document(KUBE_PROXY_CONFIGURATION, "the KubeProxyConfiguration")
def kube_proxy_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of the KubeProxyConfiguration."""
    for text in fields.get("nodePortAddresses", []):
        if text not in ("primary", "localhost", "all") and not _is_network(text):
            yield f"has nodePortAddresses with {text!r}", "write a network, such as 192.0.2.0/24, or primary"
    for text in fields.get("ipvs", {}).get("excludeCIDRs", []):
        if not _is_network(text):
            yield f"has ipvs.excludeCIDRs with {text!r}", "write a network, such as 192.0.2.0/24"
    if not as_address(fields.get("bindAddress", "0.0.0.0")):
        yield f"has bindAddress {fields['bindAddress']}, which is no address", ADDRESS.wording
    for mode in ("iptables", "ipvs", "nftables"):
        least, most = (fields.get(mode, {}).get(name, "") for name in ("minSyncPeriod", "syncPeriod"))
        if (duration(least) or 0) > (duration(most) or 30):
            yield f"has {mode}.minSyncPeriod {least}, which is more than syncPeriod {most or '30s'}", "write a longer syncPeriod, or leave both out"
    needed = {"BridgeInterface": "bridgeInterface", "InterfaceNamePrefix": "interfaceNamePrefix"}.get(fields.get("detectLocalMode", ""))
    if needed and not fields.get("detectLocal", {}).get(needed):
        yield f"has detectLocalMode {fields['detectLocalMode']}, and not detectLocal.{needed}", "write both"
