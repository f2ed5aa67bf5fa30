#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Join a node to a cluster with kubeadm."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_join
short_description: Join a control plane or a worker to a cluster
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Runs C(kubeadm join) with a JoinConfiguration of the API C(kubeadm.k8s.io/v1beta4) (Kubernetes 1.31 and later). It is passed on standard input, so no
    secret appears in the process list or stays in a file.
  - Does nothing on a node that already belongs to the cluster whose CA the credentials pin. Fails on a node of another cluster.
  - Detects an interrupted or failed join, reverts it with C(kubeadm reset), and joins again. A join that completed after its run was interrupted is kept if
    the node is in the cluster and its API server, if it has one, is ready.
  - Nodes may join in parallel. etcd adds one member at a time, and kubeadm waits for its turn.
extends_documentation_fragment: [quorum.kubeadm.simple_options, quorum.kubeadm.attributes.changes]
attributes:
  diff_mode:
    description: Shows kubeadm's command line and configuration, without secrets.
    support: partial
options:
  credentials:
    description: What M(quorum.kubeadm.join_credentials) returned.
    type: dict
    required: true
    suboptions:
      endpoint:
        description: The cluster's endpoint, host and port.
        type: str
        required: true
      token:
        description: A bootstrap token. Required, except in check mode and for a node that is already in the cluster.
        type: str
      ca_cert_hashes:
        description: The hashes of the cluster CA's public key.
        type: list
        elements: str
        required: true
      ca_files:
        description: Certificates that control planes share and kubeadm does not upload, the C(chain) of an intermediate CA and the C(retired) CAs.
        type: dict
        version_added: 0.19.0
      certificate_key:
        description: The key of the uploaded certificates, for a control plane.
        type: str
      control_plane:
        description: Whether the credentials are valid for a control plane.
        type: bool
        default: false
  control_plane:
    description: Whether the node becomes a control plane.
    type: bool
    default: false
  configuration:
    description:
      - Fields of kubeadm's JoinConfiguration, such as C(nodeRegistration) and, for a control plane, C(controlPlane.localAPIEndpoint).
        C(discovery) and C(controlPlane.certificateKey) come from O(credentials).
      - By default, C(nodeRegistration.criSocket) is containerd's, C(nodeRegistration.imagePullPolicy) is V(IfNotPresent), and
        C(timeouts.etcdAPICall) of a control plane, how long it waits for its turn when others join at the same time, is V(5m0s).
      - C(timeouts.kubernetesAPICall) of a control plane is V(4m0s).
    type: dict
    default: {}
  ready_timeout:
    description:
      - How many seconds a control plane's API server may take until its C(/readyz) answers.
      - A longer startup probe or grace period than kubeadm's default adds to that.
    type: int
    default: 300
  cleanup_timeout:
    description: Timeout in seconds for finding the etcd member that an interrupted join left behind.
    type: int
    default: 60
  reset:
    description:
      - Whether to run C(kubeadm reset) after an interrupted C(kubeadm init) on this node, which also deletes its cluster CA.
        This deletes the node's etcd data, so no other node may belong to that CA.
      - A node that serves other nodes or runs workloads is never reset. An interrupted C(kubeadm join) is reset without this option.
    type: bool
    default: false
  kubeconfig:
    description:
      - Where to put a copy of a control plane's C(/etc/kubernetes/admin.conf), mode 0600, for the user who administers the cluster there.
    type: path
"""

EXAMPLES = r"""
- name: Join a control plane
  quorum.kubeadm.kubeadm_join:
    credentials: "{{ join_credentials.credentials }}"
    control_plane: true
    configuration:
      controlPlane: {localAPIEndpoint: {advertiseAddress: 192.0.2.12}}
      nodeRegistration:
        name: cp2
        kubeletExtraArgs:
          - {name: node-ip, value: 192.0.2.12}
    kubeconfig: /root/.kube/config

- name: Join a worker
  quorum.kubeadm.kubeadm_join:
    credentials: "{{ join_credentials.credentials }}"
    node_name: worker1
    node_addresses: [192.0.2.21]
"""

RETURN = r"""
ca_hash:
  description: The CA hash of the cluster to which the node now belongs; None in check mode when it belongs to none.
  returned: success
  type: str
  sample: sha256:7c2e69131a36ae2a042a339b33381c6d0d43887e2de83720eff5359e26aec866
removed_etcd_member:
  description: The id of the member that an interrupted join of this node had left in etcd, and that was removed; None when there was none.
  returned: success
  type: str
reset:
  description: Whether the node was reset first, after an interrupted join or init.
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

from contextlib import nullcontext
from pathlib import Path
from typing import Any, Callable, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.replaced_node import keep_unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.given_authorities import write_public
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError, forget_own_member
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_options
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import (
    BusyError,
    KubeadmError,
    command,
    exclusively,
    install_kubeconfig,
    kubeadm,
    reset,
    unfinished,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.owners_files import preserved
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.first_contact import without_back_off
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.membership import PATIENCE, actual_membership, clear_stale_mark, what_lives_here
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    MANIFESTS,
    MEMBER_STATES,
    State,
    read_api_server,
    read_authority,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import start_limit

ROOT = Path("/")
# ErrTooManyLearners in api/v3rpc/rpctypes/error.go of etcd.
TOO_MANY_LEARNERS = "too many learner members in cluster"


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    state: State
    reset: bool
    removed_etcd_member: str | None
    stdout: str
    stderr: str
    ca_hash: str | None
    diff: dict[str, str]


def belongs(state: State, ca_hash: str | None, params: Mapping[str, Any]) -> bool:
    """Tell whether the node is what it is asked to become; raise Refused when it is something that must not be touched."""
    pins = params["credentials"]["ca_cert_hashes"]
    role = "control_plane" if params["control_plane"] else "worker"
    if state in MEMBER_STATES:
        if ca_hash not in pins:
            raise Refused(
                f"this node belongs to another cluster: its CA is {ca_hash}, the cluster it is to join has {', '.join(pins)}. "
                "Remove it from its cluster and run `kubeadm reset` on it first"
            )
        if state != role:
            raise Refused(
                f"this node is a {state.replace('_', ' ')} of the cluster already and cannot become a {role.replace('_', ' ')} by joining: "
                "remove it from the cluster first"
            )
        return True
    if state == "initialising" and not params["reset"]:
        raise Refused(
            f"an unfinished kubeadm init is on this node, with the CA {ca_hash}; the cluster it is to join has {', '.join(pins)}. "
            "When nothing else belongs to that CA, set reset: true, or run `kubeadm reset` on it, and run again"
        )
    return False


def check_configuration(params: Mapping[str, Any]) -> None:
    """Raise Refused when the JoinConfiguration cannot be completed."""
    if not params["control_plane"] and "controlPlane" in params["configuration"]:
        raise Refused("configuration has controlPlane, which makes a control plane: leave it out for a worker, or set control_plane: true")
    credentials = params["credentials"]
    missing = [name for name in ("token", *(["certificate_key"] if params["control_plane"] else [])) if not credentials[name]]
    if missing:
        raise Refused(f"credentials lack {' and '.join(missing)}: ask quorum.kubeadm.join_credentials for them, with control_plane as here")


def join(
    params: Mapping[str, Any], check_mode: bool, runner: Runner, kubectl: Kubectl, root: Path = ROOT, *, warn: Callable[[str], None] = lambda _text: None
) -> Outcome:
    """Join the node, or say why that must not be."""
    params = kubeadm_options.join_params(params)
    membership = actual_membership(root, PATIENCE)
    state = membership["state"]
    needed = not belongs(state, membership["ca_hash"], params)
    must_reset = needed and state != "clean"
    lives = what_lives_here(root) if state == "initialising" else []
    if lives:
        raise Refused(
            f"an unfinished kubeadm init is on this node, but it serves {', '.join(lives[:5])}: it is not reset. "
            "When nobody needs that, run `kubeadm reset` on it, and run again"
        )
    unmarked = clear_stale_mark(root, membership, check_mode)
    stdout = stderr = ""
    removed: str | None = None
    # Check mode has no credentials, and shows none.
    document = config.join_configuration(params["configuration"], params["credentials"], params["control_plane"])
    if needed and not check_mode:
        check_configuration(params)
        with unfinished("join", root):
            with preserved(root):
                if must_reset:
                    if state == "half_joined":
                        removed = forget_own_member(root, config.advertise_address(params["configuration"]), kubectl)
                    kept = keep_unfinished(root, warn) if state == "initialising" else None
                    reset(runner, config.registration(params["configuration"])["criSocket"], keep_authority=False, root=root, keep_data=kept)
            if params["control_plane"]:
                write_public(params["credentials"].get("ca_files") or {}, document, root)
            with without_back_off(runner, root) if params["control_plane"] else nullcontext():
                result = kubeadm(runner, ["join"], [document])
            # kubeadm creates it only on control planes. Without it, the kubelet logs an error every second.
            (root / MANIFESTS).mkdir(mode=0o700, exist_ok=True)
        stdout, stderr = result.stdout, result.stderr
    server = read_api_server(root) if not (needed and check_mode) else None
    patience = 0 if check_mode else start_limit(params["ready_timeout"], root)
    reason = wait_ready(root, server, patience) if server else None
    if reason:
        raise Refused(f"the node has joined, but its API server is not ready after {patience} seconds: {reason}")
    copied = params["control_plane"] and bool(params["kubeconfig"]) and install_kubeconfig(Path(params["kubeconfig"]), root, check_mode, warn)
    return Outcome(
        changed=needed or unmarked or copied,
        state=state,
        reset=must_reset,
        removed_etcd_member=removed,
        stdout=stdout,
        stderr=stderr,
        ca_hash=(read_authority(root) or (None, None))[1],
        diff=config.difference(command(["join"], must_reset), [document]) if needed else {},
    )


def explained(words: str) -> str:
    """Add to kubeadm's words what an operator cannot know from them."""
    if TOO_MANY_LEARNERS not in words:
        return words
    return (
        f"{words}. etcd takes in one control plane at a time, and kubeadm has asked for as long as etcdAPICall of timeouts says: another one has begun "
        "to join and not ended. Run again when all of them are up: its half of a join is taken back first"
    )


def main() -> None:
    """Entry point."""
    credentials = {
        "endpoint": {"type": "str", "required": True},
        "token": {"type": "str", "no_log": True},
        "ca_cert_hashes": {"type": "list", "elements": "str", "required": True},
        "ca_files": {"type": "dict"},
        "certificate_key": {"type": "str", "no_log": True},
        "control_plane": {"type": "bool", "default": False},
    }
    module = SilentModule(
        argument_spec={
            "credentials": {"type": "dict", "required": True, "options": credentials},
            "control_plane": {"type": "bool", "default": False},
            "configuration": {"type": "dict", "default": {}},
            "ready_timeout": {"type": "int", "default": 300},
            "cleanup_timeout": {"type": "int", "default": 60},
            "reset": {"type": "bool", "default": False},
            "kubeconfig": {"type": "path"},
            **kubeadm_options.argument_spec(kubeadm_options.JOIN),
        },
        supports_check_mode=True,
    )
    try:
        with exclusively() as runner:
            kubectl = Kubectl(str(ROOT / ADMIN_KUBECONFIG), Deadline(module.params["cleanup_timeout"]))
            module.exit_json(**join(module.params, module.check_mode, runner, kubectl, warn=module.warn))
    except KubeadmError as error:
        module.fail_json(msg=explained(str(error)), **error.returned)
    except (EtcdError, KubectlError) as error:
        module.fail_json(msg=f"the etcd member from an earlier join of this node cannot be removed: {error}")
    except (BusyError, CertificateError, OSError, Refused) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
