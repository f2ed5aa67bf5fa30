# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the control plane's flags, patches and files."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT, SMALLER, clipped
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import SAVE_AS_UTF8
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.address_checks import _flags
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_flags import OF_ETCD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_patches, node_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# Where kubeadm's pods see files of their host, beside extraVolumes (getHostPathVolumesForTheControlPlane in cmd/kubeadm/app/phases/controlplane/volumes.go).
SEEN_BY_PODS = (
    "/etc/kubernetes/pki/ /etc/ssl/certs/ /etc/pki/ca-trust/ /etc/pki/tls/certs/ /etc/ca-certificates/ /usr/share/ca-certificates/ "
    "/usr/local/share/ca-certificates/ /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf /var/run/secrets/"
)

# Flags that no API server takes beside the file of an input (pkg/kubeapiserver/options of k8s.io/kubernetes), and the fields to write instead.
OF_FILES = {
    "authentication_config": ("(oidc-.*|anonymous-auth)", "jwt and anonymous"),
    "authorization_config": ("authorization-(mode|webhook-.*)", "authorizers"),
}

# DefaultElectionMs in server/embed/config.go of etcd, in milliseconds.
ETCD_ELECTION_TIMEOUT = 1000


def check_static_pods(situation: Situation) -> Iterator[Problem]:
    """What keeps a component of the control plane from starting, for which kubeadm waits four minutes."""
    subject, config = "cluster_kubeadm_config", situation.inputs.kubeadm_config
    own_fields = api_server_files.kubeadms_fields(situation)
    # They can give a pod volumes, and its probes another way.
    if situation.inputs.kubeadm_patches:
        return
    for name in node_files.COMPONENTS:
        component = config.get(name, {})
        ours = {volume["mountPath"]: volume["name"] for volume in own_fields.get("extraVolumes", [])} if name == "apiServer" else {}
        volumes = {volume.get("mountPath", "").rstrip("/"): volume.get("name") for volume in component.get("extraVolumes", [])}
        for path in [path for path in ours if volumes.get(path, ours[path]) != ours[path]]:
            wrong = f"has the volume {volumes[path]} in apiServer.extraVolumes at {path}, where the collection mounts its own"
            yield Problem(subject, wrong, "leave it out")
        mounts = [*SEEN_BY_PODS.split(), *(f"{path}/" for path in (*ours, *volumes))]
        for flag, path in node_files.read_by_flags(component):
            if not f"{path}/".startswith(tuple(mounts)):
                wrong = f"has the flag {flag} in {name}.extraArgs, and the pod does not see {path}"
                directory = os.path.dirname(path)
                yield Problem(subject, wrong, f"write {name}.extraVolumes: [{{name: files, hostPath: {directory}, mountPath: {directory}}}] beside it")
    flags = _flags(config.get("apiServer", {}))
    if flags.get("anonymous-auth", "").lower() == "false":
        wrong = "has anonymous-auth false, so the kubelet's probes would fail and keep restarting the API server"
        yield Problem(subject, wrong, "use cluster_authentication_config instead, with anonymous.conditions for /livez, /readyz and /healthz")
        return
    if flags.get("allow-privileged", "").lower() == "false":
        yield Problem(subject, "has allow-privileged false, which prevents kube-proxy and the pod network from running", "leave it out")
    of_etcd = _flags(config.get("etcd", {}).get("local", {}))
    election = situation.inputs.etcd_election_timeout or ETCD_ELECTION_TIMEOUT
    if 5 * int(of_etcd.get("heartbeat-interval", "0")) > election:
        wrong = (
            f"has heartbeat-interval {of_etcd['heartbeat-interval']}, but etcd requires the election timeout, {election} ms, to be at least five times as long"
        )
        yield Problem(subject, wrong, "write a lower one, or raise cluster_etcd_election_timeout")
    for name in of_etcd:
        if name.startswith("experimental-") and situation.kubernetes_minor >= 37 and "imageTag" not in config["etcd"]["local"]:
            meant = name.removeprefix("experimental-")
            yield Problem(subject, f"has the flag {name}, which prevents etcd 3.7 from starting", f"write {meant}" if meant in OF_ETCD else "leave it out")
    pair = ("oidc-issuer-url", "oidc-client-id")
    lacking = [name for name in pair if name not in flags]
    if lacking and not situation.inputs.authentication_config and any(name.startswith("oidc-") for name in flags):
        yield Problem(subject, f"has OpenID Connect flags, but not {listed(lacking)}, without which the API server does not start", "set both flags too")
    for name in node_files.COMPONENTS:
        given = [as_address(flag["value"]) for flag in config.get(name, {}).get("extraArgs", []) if flag["name"] == "bind-address"]
        for host in [host for host in situation.control_planes if host.address in given and len(situation.control_planes) > 1]:
            wrong = f"has bind-address {host.address} in {name}.extraArgs, an address of {host.host} only: it would not start on the other control planes"
            yield Problem(subject, wrong, "leave it out")
    address = as_address(flags.get("bind-address", ""))
    if address is not None and address.is_loopback:
        yield Problem(subject, f"has bind-address {address}, where neither a proxy nor another control plane reaches the API server", "leave it out")
    for name, (pattern, instead) in OF_FILES.items():
        contrary = [flag for flag in flags if re.fullmatch(pattern, flag)] if getattr(situation.inputs, name) else []
        if contrary:
            wrong = f"has the flag{'s' if len(contrary) > 1 else ''} {listed(contrary)}, which the API server does not accept together with {PREFIX}{name}"
            yield Problem(subject, wrong, f"write {instead} of {PREFIX}{name} in {'their' if len(contrary) > 1 else 'its'} place")


def check_leases(situation: Situation) -> Iterator[Problem]:
    """How the parts of the control plane learn who works, and which nodes are alive."""
    subject, config = "cluster_kubeadm_config", situation.inputs.kubeadm_config
    flags_of = {name: _flags(config.get(name, {})) for name in ("scheduler", "controllerManager")}
    for name, flags in flags_of.items():
        if flags.get("leader-elect", "true").lower() in ("false", "f", "0") and len(situation.control_planes) > 1:
            wrong = f"has leader-elect {flags['leader-elect']} in {name}.extraArgs, so it would be active on all control planes at once"
            yield Problem(subject, wrong, "leave it out")
        # LeaderElectionConfiguration in config/v1alpha1/defaults.go of k8s.io/component-base.
        lease, renewal = flags.get("leader-elect-lease-duration", "15s"), flags.get("leader-elect-renew-deadline", "10s")
        if (duration(lease) or YEAR) <= (duration(renewal) or 0):
            wrong = f"has a leader-elect-lease-duration of {lease} in {name}.extraArgs, which is not longer than the leader-elect-renew-deadline of {renewal}"
            yield Problem(subject, wrong, "write both, the first one longer")
    # Of its lease's duration, a kubelet lets a quarter pass until it renews it (nodeLeaseRenewIntervalFraction in pkg/kubelet/kubelet.go).
    said = flags_of["controllerManager"].get("node-monitor-grace-period")
    grace = duration(said or "50s") or YEAR
    interval = max((host.inputs.kubelet_config.get("nodeLeaseDurationSeconds", 40) for host in situation.nodes), default=40) / 4
    # A budget sets both, and has its own check.
    if grace <= interval and not situation.inputs.node_loss_budget:
        wrong = f"nodes are NotReady after the {grace:g} s of node-monitor-grace-period, and healthy ones report every {interval:g} s"
        write = f"write {2 * interval:g}s or more there, or a shorter nodeLeaseDurationSeconds into cluster_kubelet_config"
        yield Problem(subject if said else "cluster_kubelet_config", wrong, write)


def check_validity(situation: Situation) -> Iterator[Problem]:
    """How long certificates are valid, of which kubeadm makes what it is told."""
    config, subject = situation.inputs.kubeadm_config, "cluster_kubeadm_config"
    own, of_ca = (duration(str(config.get(name, ""))) for name in ("certificateValidityPeriod", "caCertificateValidityPeriod"))
    if own is not None and own < DAY:
        wrong = f"has certificateValidityPeriod {config['certificateValidityPeriod']}, after which the cluster stops working"
        yield Problem(subject, wrong, 'write a day or more, such as "8760h" for a year')
    elif (own or YEAR) > (of_ca or 10 * YEAR):
        wrong = f"has certificates that are valid for longer than their CA, whose validity is {config['caCertificateValidityPeriod']}"
        yield Problem(subject, wrong, 'write a longer caCertificateValidityPeriod, such as "87600h" for ten years')


# Seconds. What kubeadm gives certificates, and ten times as much its CA (CertificateValidityPeriod in cmd/kubeadm/app/constants/constants.go).
DAY = 86400
YEAR = 365 * DAY


def check_kubeadm_patches(situation: Situation) -> Iterator[Problem]:
    if situation.inputs.kubeadm_patches:
        for fault in kubeadm_patches.faults(situation.inputs.kubeadm_patches):
            yield Problem("cluster_kubeadm_patches", *fault)


def check_files(situation: Situation) -> Iterator[Problem]:
    size = 0
    for file in situation.inputs.files:
        source = file.get("source", file["path"])
        try:
            data = read_file(os.path.expanduser(source), INPUT) if "source" in file else str(file.get("content")).encode(errors="replace")
        except OSError as error:
            yield Problem("cluster_files", clipped(f"{source} cannot be read on the controller: {error.strerror}"), "write the path of a text file")
            continue
        size += len(data)
        if size > INPUT.size:
            yield Problem("cluster_files", f"with its sources, {INPUT.too_large}", "copy large files with a playbook of your own")
            return
        # The only kind of file that the collection parses.
        if b"EncryptionConfiguration" in data and (found := yaml_excess(data, INPUT)):
            yield Problem("cluster_files", f"{source} {found.wrong}", SMALLER)
        elif data.decode(errors="ignore").encode() != data:
            yield Problem("cluster_files", f"{source} cannot be read on the controller: it is not UTF-8 text", f"write the path of a text file; {SAVE_AS_UTF8}")
        elif "\ufeff-----BEGIN ".encode() in data:
            # The file is written as it is, and Go does not find a PEM block that follows the mark.
            yield Problem("cluster_files", f"{source} has a byte-order mark, and Kubernetes ignores the certificate or key that follows it", SAVE_AS_UTF8)
