# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documents that kubeadm is given (API v1beta4), but for what is secret: the inputs and what follows from them, in kubeadm's words."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import REGISTRATION
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.chain import root_ca_file
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.kubelet_certificates import kubelet_certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud import kubelets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import defragmentation, etcd_documents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import merged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_patches, token_issuers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import ETCD_PREFLIGHT, Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import installation

Document = dict[str, Any]

# How long an API server that is told to stop still serves while its /readyz already fails, so that proxies turn away first.
SHUTDOWN_DELAY = "5s"
# How long it may take after that to end its watches. Unless it is told so it ends none, waits for all of them, and the kubelet kills it after 30 seconds:
# measured with Kubernetes 1.36.5, an API server that is told to stop is gone after 5.2 seconds with this flag, and after 30.2 without.
WATCH_TERMINATION = "10s"
# kubeadm's own default, which it wants to be told where anything else of etcd.local is set.
ETCD_DATA = "/var/lib/etcd"
# The first minor in which `kubeadm upgrade` can skip an addon.
ADDON_PHASES_SINCE = 32


def _arguments(**flags: object) -> list[dict[str, str]]:
    """Flags as kubeadm lists them; one without a value is left out."""
    return [{"name": name.replace("_", "-"), "value": str(value)} for name, value in flags.items() if value not in (None, "")]


def cluster_configuration(situation: Situation) -> Document:
    """What all control planes share."""
    return etcd_documents.for_control_planes(with_local_etcd(situation), situation)


def with_local_etcd(situation: Situation) -> Document:
    """The ClusterConfiguration with the settings of etcd's members, wherever they run."""
    inputs = situation.inputs
    etcd = _arguments(election_timeout=inputs.etcd_election_timeout, bootstrap_defrag_threshold_megabytes=defragmentation.threshold(situation))
    # Our HAProxy relies on an API server that stops gracefully.
    graceful = not inputs.kubeadm_defaults or bool(situation.proxies)
    flags = _arguments(
        shutdown_delay_duration=SHUTDOWN_DELAY if graceful else None,
        shutdown_watch_termination_grace_period=WATCH_TERMINATION if graceful else None,
        endpoint_reconciler_type="none" if inputs.pods_use_endpoint else None,
        kubelet_certificate_authority=f"{situation.certificates_dir}/ca.crt" if kubelet_certificates(situation)["required"] else None,
    )
    # kubeadm adds the endpoint's name by itself.
    names = (inputs.endpoint_name, inputs.endpoint_address, inputs.endpoint_second_address)
    endpoint = [san for san in names if san and not (inputs.kubeadm_defaults and san == inputs.endpoint_name)]
    chain = _arguments(root_ca_file=root_ca_file(situation))
    ours = {
        "kubernetesVersion": f"v{inputs.kubernetes_version}",
        "clusterName": inputs.name,
        **({"controlPlaneEndpoint": situation.control_plane_endpoint} if situation.endpoint_type.named else {}),
        "imageRepository": inputs.image_repository,
        "networking": {
            "dnsDomain": inputs.dns_domain,
            "podSubnet": ",".join(inputs.pod_subnets),
            "serviceSubnet": ",".join(inputs.service_subnets),
        },
        "apiServer": {
            "certSANs": list(dict.fromkeys([*endpoint, *inputs.extra_sans])),
            **merged({"extraArgs": flags}, api_server_files.kubeadms_fields(situation)),
        },
        **({"controllerManager": {"extraArgs": chain}} if chain else {}),
        **({"etcd": {"local": {"dataDir": ETCD_DATA, **({"extraArgs": etcd} if etcd else {})}}} if etcd or "etcd" in inputs.kubeadm_config else {}),
    }
    document = timings.with_flags(merged(ours, inputs.kubeadm_config), situation)
    return {**document, "apiServer": token_issuers.in_this_step(document["apiServer"], situation)}


def kubelet_configurations(situation: Situation) -> dict[str, Document]:
    """What the kubelet of each node is told, by host."""
    shared: Document = {
        "cgroupDriver": situation.inputs.cgroup_driver,
        **({"failSwapOn": False} if situation.keeps_swap else {}),
        **({"serverTLSBootstrap": True} if kubelet_certificates(situation)["requested"] else {}),
    }
    return {host: {**shared, **fields} for host, fields in timings.kubelet_fields(situation).items()}


def kube_proxy_configuration(situation: Situation) -> Document:
    own = situation.inputs.kube_proxy_config
    return merged(timings.quicker_sync(own), own) if timings.step(situation).budget else own


def node_addresses(host: Host, situation: Situation) -> list[str]:
    """One address of each family that the pods have, the host's own first."""
    families = [network.version for name, network in situation.subnets if name == "cluster_pod_subnets"]
    second = [host.second_address(version, situation.virtual_ips.get(version)) for version in families if host.address and version != host.address.version]
    return [str(address) for address in (host.address, *second) if address]


def _configuration(host: Host, situation: Situation, patched: bool, place: Document) -> Document:
    # kubeadm takes lost+found for data, which etcd does not mind.
    own_disk = host in situation.etcd_members and host.etcd_is_empty and host.found and host.found["condition"]["leftovers"]["etcd"]
    ours = [*(["Swap"] if situation.keeps_swap else []), *([ETCD_PREFLIGHT] if own_disk else [])]
    given = situation.inputs.ignore_preflight_errors
    # kubeadm refuses further names beside `all`.
    ignored = given if "all" in [name.lower() for name in given] else list(dict.fromkeys([*given, *ours]))
    socket = installation.cri_socket(host)
    addresses = [] if situation.inputs.kubeadm_defaults and host.lacks_node_ip else node_addresses(host, situation)
    registration = {
        "name": host.name,
        **({"criSocket": socket} if socket not in ("", REGISTRATION["criSocket"]) else {}),
        "kubeletExtraArgs": [*_arguments(node_ip=",".join(addresses)), *(kubelets.flags(situation.inputs, host.inputs) if host.node else [])],
        # kubeadm refuses further names beside `all`.
        **({"ignorePreflightErrors": [name for name in ignored if name.lower() == "all"] or ignored} if ignored else {}),
    }
    patches = {"patches": {"directory": kubeadm_patches.DIRECTORY}} if patched else {}
    document = merged({"nodeRegistration": registration, **patches, **place}, host.inputs.kubeadm_node_config)
    described = node_marks.registered(document["nodeRegistration"], host.inputs.node_labels, host.inputs.node_taints, host.control_plane)
    return {**document, "nodeRegistration": described}


def _local_endpoint(host: Host) -> Document:
    return {"localAPIEndpoint": {"advertiseAddress": str(host.address or ""), "bindPort": ports.API_SERVER}}


def _precedes_trial(host: Host, situation: Situation) -> bool:
    """Whether a control plane is upgraded before another one that is on trial."""
    order = situation.order["control_planes"] if situation.upgrade else []
    later = order[order.index(host.host) + 1 :] if host.host in order else []
    return any(found.get("trial") for other in later if (found := situation.hosts[other].found))


def upgrade_configuration(host: Host, situation: Situation, patched: bool) -> Document:
    """What `kubeadm upgrade` is told on a host: the fields that its two commands share, and timeouts."""
    joined = _configuration(host, situation, patched, {})
    registration = joined["nodeRegistration"]
    shared = {name: registration[name] for name in ("ignorePreflightErrors", "imagePullPolicy", "imagePullSerial") if name in registration}
    # kubeadm goes by kube-proxy's ConfigMap, which is often left behind when the DaemonSet is deleted.
    skips = situation.inputs.kubeadm_defaults and situation.lacks_kube_proxy and situation.kubernetes_minor >= ADDON_PHASES_SINCE
    skipped = {"skipPhases": ["addon/kube-proxy"]} if skips else {}
    # kubeadm upgrades the add-ons once all API servers have its image, and does not see that some still emulate the old version.
    if _precedes_trial(host, situation):
        skipped = {"skipPhases": ["addon"]}
    return {**shared, **skipped, **{name: joined[name] for name in ("patches", "timeouts") if name in joined}}


def init_configuration(host: Host, situation: Situation, patched: bool) -> Document:
    """What makes a host the first control plane, or has kubeadm write a node's files anew; `patched` says whether kubeadm finds patches on it."""
    return _configuration(host, situation, patched, _local_endpoint(host))


def join_configuration(host: Host, situation: Situation, patched: bool) -> Document:
    """What makes a host a further control plane, or a worker."""
    # The kubelets' shared configuration names the CA in certificatesDir, and `kubeadm join` writes it to caCertPath.
    authority = {} if situation.certificates_dir == f"/{PKI}" else {"caCertPath": f"{situation.certificates_dir}/ca.crt"}
    return _configuration(host, situation, patched, {**authority, **({"controlPlane": _local_endpoint(host)} if host.control_plane else {})})
