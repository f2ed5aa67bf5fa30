#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Initialise the first control plane of a cluster with kubeadm."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_init
short_description: Initialise the first control plane of a cluster
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Runs C(kubeadm init) with configuration documents of the API C(kubeadm.k8s.io/v1beta4) (Kubernetes 1.31 and later), passed on standard input.
  - Does nothing on a working control plane. Fails on a node that belongs to a cluster in any other way.
  - Detects an interrupted initialisation. With O(reset=true), it resets the node and starts again with the same cluster CA. An initialisation that completed
    after its run was interrupted is kept.
  - Returns no secret. kubeadm prints neither the bootstrap token nor the certificate key. Both expire, and M(quorum.kubeadm.join_credentials) creates new
    ones for nodes that join.
extends_documentation_fragment: [quorum.kubeadm.simple_options, quorum.kubeadm.simple_options.init, quorum.kubeadm.attributes.changes]
attributes:
  diff_mode:
    description: Shows kubeadm's command line and configuration, without secrets.
    support: partial
options:
  phase:
    description:
      - V(full) initialises the control plane.
      - V(certificate_authority) creates only the cluster CA, if there is none yet. Proxies on other machines can then verify every
        API server from their first check.
    type: str
    choices: [full, certificate_authority]
    default: full
  cluster_configuration:
    description:
      - Fields of kubeadm's ClusterConfiguration.
      - C(kubernetesVersion) and C(controlPlaneEndpoint) are required, here or as O(kubernetes_version) and O(endpoint). Without the first, kubeadm would
        look up the newest version on the internet; without the second, no other control plane could join. A node that is a control plane already
        needs only the first.
    type: dict
    default: {}
  init_configuration:
    description:
      - Fields of kubeadm's InitConfiguration, such as C(localAPIEndpoint), C(nodeRegistration) and C(timeouts).
      - By default, C(nodeRegistration.criSocket) is containerd's, and C(nodeRegistration.imagePullPolicy) is V(IfNotPresent).
      - C(timeouts.kubernetesAPICall), which includes the start of the API server, is V(4m0s) by default.
    type: dict
    default: {}
  kubelet_configuration:
    description: Fields of KubeletConfiguration (C(kubelet.config.k8s.io/v1beta1)) that every node of the cluster gets.
    type: dict
    default: {}
  kube_proxy_configuration:
    description: Fields of KubeProxyConfiguration (C(kubeproxy.config.k8s.io/v1alpha1)).
    type: dict
    default: {}
  authorities:
    description:
      - CAs to use instead of those that kubeadm would create. Ignored on a node that is a member already. Another CA on the node is not overwritten.
    type: list
    elements: dict
    default: []
    version_added: 0.19.0
    suboptions:
      name:
        description: What it is the CA of.
        type: str
        required: true
        choices: [cluster, etcd, front_proxy]
      certificate:
        description: Its certificate alone, PEM.
        type: str
        required: true
      key:
        description: Its key, PEM.
        type: str
        required: true
      issuers:
        description:
          - The certificates above it, PEM. For V(cluster), the whole chain is written to C(ca-chain.crt), for the controller manager's C(root-ca-file).
        type: str
        default: ""
  certificate_key:
    description: The key that encrypts the uploaded certificates, 64 hexadecimal digits; kubeadm generates one if it is not given.
    type: str
  upload_certificates:
    description: Whether to store the certificates that control planes share in the cluster, encrypted, for two hours.
    type: bool
    default: true
  reset:
    description:
      - Whether to run C(kubeadm reset) first after an interrupted C(kubeadm init), or a join to a cluster that no longer exists.
        This deletes the node's etcd data, so no other node may belong to the cluster.
      - The cluster's CA is kept when its key is there. A node that serves other nodes or runs workloads is never reset.
    type: bool
    default: false
  kubeconfig:
    description: Where to put a copy of C(/etc/kubernetes/admin.conf), mode 0600, for the user who administers the cluster on this node.
    type: path
"""

EXAMPLES = r"""
- name: Initialise the control plane with simple options
  quorum.kubeadm.kubeadm_init:
    kubernetes_version: 1.37.2
    endpoint: api.example.com:16443
    advertise_address: 192.0.2.11
    pod_subnets: [10.244.0.0/16]

- name: Make the cluster's CA
  quorum.kubeadm.kubeadm_init:
    phase: certificate_authority
    cluster_configuration: &cluster
      kubernetesVersion: v1.37.2
      controlPlaneEndpoint: api.example.com:16443
      networking: {podSubnet: 10.244.0.0/16, serviceSubnet: 10.96.0.0/12}
      apiServer:
        certSANs: [api.example.com, 192.0.2.10]
        extraArgs:
          - {name: shutdown-delay-duration, value: 5s}
  register: authority

- name: Initialise the control plane
  quorum.kubeadm.kubeadm_init:
    cluster_configuration: *cluster
    init_configuration:
      localAPIEndpoint: {advertiseAddress: 192.0.2.11}
      nodeRegistration:
        name: cp1
        kubeletExtraArgs:
          - {name: node-ip, value: 192.0.2.11}
    kubeconfig: /root/.kube/config
"""

RETURN = r"""
ca_certificate:
  description: The certificate of the cluster's CA, PEM. None in check mode when there is none yet.
  returned: success
  type: str
ca_hash:
  description: The hash of the CA's public key, in the format of C(kubeadm join).
  returned: success
  type: str
  sample: sha256:7c2e69131a36ae2a042a339b33381c6d0d43887e2de83720eff5359e26aec866
join:
  description: The join information from kubeadm's output, without secrets. None when nothing was initialised.
  returned: success
  type: dict
  sample:
    endpoint: api.example.com:16443
    token:
    ca_cert_hashes: ["sha256:7c2e69131a36ae2a042a339b33381c6d0d43887e2de83720eff5359e26aec866"]
    certificate_key:
    control_plane: true
reset:
  description: Whether the node was reset first, after an interrupted init or join.
  returned: success
  type: bool
state:
  description: The state of the node before the task; see M(quorum.kubeadm.node_info).
  returned: success
  type: str
  sample: clean
stdout:
  description: The standard output of kubeadm, without secrets.
  returned: always
  type: str
stderr:
  description: The warnings and errors of kubeadm, without secrets.
  returned: always
  type: str
rc:
  description: The exit status of kubeadm.
  returned: when kubeadm failed
  type: int
"""

import contextlib
import time
from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.replaced_node import keep_unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import given_authorities, shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority as etcd_authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_options
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import JoinFacts, join_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer, command, install_kubeconfig, kubeadm, reset, unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.owners_files import preserved
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.membership import PATIENCE, actual_membership, clear_stale_mark, what_lives_here
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    CA_CERTIFICATE,
    CA_KEY,
    ETCD_DATA,
    ETCD_MANIFEST,
    KUBERNETES,
    MEMBER_STATES,
    UNFINISHED_MARK,
    State,
    has_node_traces,
    read_api_server,
    read_authority,
    read_traces,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import start_limit

ROOT = Path("/")
AUTHORITY = ["init", "phase", "certs", "ca"]


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    state: str
    reset: bool
    stdout: str
    stderr: str
    join: JoinFacts | None
    ca_certificate: str | None
    ca_hash: str | None
    diff: dict[str, str]


def require(cluster_configuration: Mapping[str, Any], *fields: str) -> None:
    """Raise Refused unless the configuration has these fields."""
    missing = [field for field in fields if not cluster_configuration.get(field)]
    if missing:
        raise Refused(
            f"cluster_configuration lacks {' and '.join(missing)}: write the exact version, and the name and port that all nodes reach, "
            "there or as kubernetes_version and endpoint"
        )


def documents(params: Mapping[str, Any], needs_endpoint: bool = True) -> list[config.Document]:
    """Complete kubeadm's documents, or raise Refused when they lack what kubeadm would make up."""
    params = kubeadm_options.init_params(params)
    require(params["cluster_configuration"], "kubernetesVersion", *(["controlPlaneEndpoint"] if needs_endpoint else []))
    return [
        config.init_configuration(params["init_configuration"], params["certificate_key"]),
        config.cluster_configuration(params["cluster_configuration"]),
        config.kubelet_configuration(params["kubelet_configuration"]),
        config.kube_proxy_configuration(params["kube_proxy_configuration"]),
    ]


def permit_reset(params: Mapping[str, Any], state: State, root: Path) -> None:
    """Raise Refused unless the node may be reset."""
    if not params["reset"]:
        raise Refused(
            f"an earlier kubeadm {'join' if state == 'half_joined' else 'init'} was interrupted on this node (see {root / CA_CERTIFICATE} and "
            "beside it). When no other node belongs to its cluster, set reset: true, or run `kubeadm reset` on it, and run again"
        )
    traces = read_traces(root)
    # A join writes etcd's manifest before there are data.
    if traces.unfinished is None and traces.api_server and not traces.etcd and (root / ETCD_DATA / "member").exists():
        raise Refused(
            f"this control plane has etcd's data in {root / ETCD_DATA}, but no {root / ETCD_MANIFEST}: it is not reset. Put the manifest back, "
            "or, when nobody needs that cluster, run quorum.kubeadm.reset"
        )
    lives = what_lives_here(root)
    if lives:
        raise Refused(
            f"an earlier run on this node looks unfinished, but the node serves {', '.join(lives[:5])}: it is not reset. Repair it by hand, "
            f"delete {root / UNFINISHED_MARK} and run again, or, when nobody needs that, run `kubeadm reset` on it"
        )


def set_orphaned_key_aside(root: Path) -> None:
    """Let kubeadm make a CA where only the key of one is: it writes the key first, so that is what a kill in between leaves."""
    key = root / CA_KEY
    if key.exists() and not (root / CA_CERTIFICATE).exists():
        key.rename(root / KUBERNETES / f"ca.key.{time.strftime('%Y%m%dT%H%M%S')}.orphaned")


def make_authority(
    params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, *, warn: Callable[[str], None] = lambda _text: None
) -> Outcome:
    """Make the cluster's CA when there is none."""
    wanted = documents(params)
    traces, state = read_traces(root), actual_membership(root)["state"]
    stdout = stderr = ""
    found = read_authority(root)
    if found is None and traces.ca_key and (state not in ("clean", "initialising") or has_node_traces(traces)):
        raise Refused(
            f"{root / CA_KEY} is here without {root / CA_CERTIFICATE}, on a node that has more of a cluster: it may be the only key of that. "
            "Bring the certificate back (other control planes have it), or run `kubeadm reset` here when that cluster is gone"
        )
    # Of a cluster that the node was to join, and of no use without its key.
    foreign = found is not None and not traces.ca_key and state not in MEMBER_STATES
    if foreign:
        permit_reset(params, state, root)
    missing = found is None or foreign
    # A dedicated etcd starts before `init`. Any further file would count as a trace of kubeadm.
    early = [] if state in MEMBER_STATES else [CLUSTER, *([ETCD] if "external" in (wanted[1].get("etcd") or {}) else [])]
    missing = missing or bool(given_authorities.lacking(params, early, root))
    if missing and not check_mode:
        with unfinished("init", root) if foreign else contextlib.nullcontext():
            if foreign:
                with preserved(root, initialises=True):
                    reset(runner, wanted[0]["nodeRegistration"]["criSocket"], keep_authority=False, root=root, keep_data=keep_unfinished(root, warn))
            set_orphaned_key_aside(root)
            shared_keys.write(given_authorities.lacking(params, early, root), root)
            result = kubeadm(runner, AUTHORITY, wanted[:2])
        stdout, stderr = result.stdout, result.stderr
    certificate, pin = (None if missing and check_mode else read_authority(root)) or (None, None)
    return Outcome(
        changed=missing,
        state=state,
        reset=foreign,
        stdout=stdout,
        stderr=stderr,
        join=None,
        ca_certificate=certificate,
        ca_hash=pin,
        diff={"prepared": f"{command(AUTHORITY, foreign)}: the CA of the cluster, {root / CA_CERTIFICATE} and {root / CA_KEY}\n"} if missing else {},
    )


def initialise(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, *, warn: Callable[[str], None] = lambda _text: None) -> Outcome:
    """Initialise the control plane, or say why that must not be."""
    # A cluster that is there already may have been built without an endpoint.
    wanted = documents(params, needs_endpoint=False)
    traces, membership = read_traces(root), actual_membership(root, PATIENCE)
    state = membership["state"]
    if state != "control_plane":
        require(wanted[1], "controlPlaneEndpoint")
    if state == "worker":
        raise Refused(
            "this node is a worker: kubeadm init must not run here. "
            "Choose another first control plane, or remove the node from its cluster and run `kubeadm reset` on it"
        )
    server = read_api_server(root)
    if state == "control_plane" and server:
        reason = wait_ready(root, server, 0 if check_mode else start_limit(RESTART, root))
        if reason:
            raise Refused(
                f"this node is a control plane already, but its API server is not ready: {reason}. "
                "Run quorum.kubeadm.repair, or look at `journalctl -u kubelet` and `crictl ps -a` on it; kubeadm init must not run again over a cluster's data"
            )
    needed = state != "control_plane"
    must_reset = needed and (has_node_traces(traces) or state == "half_joined" or (traces.ca_certificate and not traces.ca_key))
    if must_reset:
        permit_reset(params, state, root)
    unmarked = clear_stale_mark(root, membership, check_mode)
    arguments = ["init", "--skip-token-print", *(["--upload-certs", "--skip-certificate-key-print"] if params["upload_certificates"] else [])]
    stdout = stderr = ""
    join: JoinFacts | None = None
    if needed and not check_mode:
        dedicated, ignored = etcd_authority.signs_for(wanted[1], root), wanted[0]["nodeRegistration"].get("ignorePreflightErrors", [])
        if not dedicated:
            external.refuse_another_cluster(wanted[1], root, ignored)
        with unfinished("init", root):
            with preserved(root, initialises=True):
                if must_reset:
                    socket, kept = wanted[0]["nodeRegistration"]["criSocket"], keep_unfinished(root, warn)
                    reset(runner, socket, keep_authority=traces.ca_key, root=root, keep_data=kept, keep_etcd_authority=dedicated)
            set_orphaned_key_aside(root)
            given_authorities.install(params, root)
            etcd_authority.issue_client(wanted[:2], runner, root)
            if dedicated:
                # Only now is there a certificate to ask with.
                external.refuse_another_cluster(wanted[1], root, ignored)
            result = kubeadm(runner, arguments, wanted)
        stdout, stderr = result.stdout, result.stderr
        join = join_facts(stdout)
    copied = bool(params["kubeconfig"]) and install_kubeconfig(Path(params["kubeconfig"]), root, check_mode, warn)
    certificate, pin = read_authority(root) or (None, None)
    return Outcome(
        changed=needed or unmarked or copied,
        state=state,
        reset=must_reset,
        stdout=stdout,
        stderr=stderr,
        join=join,
        ca_certificate=certificate,
        ca_hash=pin,
        diff=config.difference(command(arguments, must_reset), wanted) if needed else {},
    )


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "phase": {"type": "str", "choices": ["full", "certificate_authority"], "default": "full"},
            **ARGUMENTS,
            "authorities": given_authorities.ARGUMENT,
            "certificate_key": {"type": "str", "no_log": True},
            "upload_certificates": {"type": "bool", "default": True},
            "reset": {"type": "bool", "default": False},
            "kubeconfig": {"type": "path"},
            **kubeadm_options.argument_spec(kubeadm_options.INIT),
        },
        supports_check_mode=True,
    )
    work = make_authority if module.params["phase"] == "certificate_authority" else initialise
    answer(module, partial(work, warn=module.warn), CertificateError, Refused)


if __name__ == "__main__":
    main()
