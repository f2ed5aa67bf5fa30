#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mint what nodes need to join a cluster, and take it back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: join_credentials
short_description: Create or revoke the credentials with which nodes join a cluster
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Runs on a working control plane, with C(/etc/kubernetes/admin.conf).
  - O(state=present) creates a short-lived bootstrap token and, with O(control_plane=true), uploads the control plane certificates under a new key. It also
    deletes the tokens of an interrupted run.
  - O(state=absent) deletes every bootstrap token that this module or C(kubeadm init) created, and the uploaded certificates.
  - Use O(state=present) once before the nodes join, and O(state=absent) in an C(always) block.
  - No secret appears in the process list or is written to a file.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.timeout
attributes:
  check_mode:
    details: The credentials of a check run have no token and no certificate key. M(quorum.kubeadm.kubeadm_join) in check mode does without.
  idempotent:
    support: partial
    details: O(state=present) makes a new token each time; ask for it only when a node is to join.
notes:
  - The task with O(state=present) needs C(no_log=true), because it returns secrets. An error of this module never holds one; show it by a
    rescue, as in the example.
options:
  state:
    description: Whether to create credentials, or to revoke all of them.
    type: str
    choices: [present, absent]
    default: present
  control_plane:
    description: Whether control planes will join. If so, the shared certificates are uploaded too.
    type: bool
    default: false
  ttl:
    description: How long the token is valid unless it is revoked.
    type: str
    default: 30m0s
  endpoint:
    description: The endpoint that joining nodes use, host and port; the one of C(/etc/kubernetes/admin.conf) when it is not given.
    type: str
  cri_socket:
    description: The container runtime's socket. kubeadm requires it even when it does not use it.
    type: str
    default: unix:///run/containerd/containerd.sock
  timeout:
    default: 240
"""

EXAMPLES = r"""
- name: Join nodes
  block:
    - name: Mint credentials
      quorum.kubeadm.join_credentials:
        control_plane: true
      delegate_to: cp1
      run_once: true
      no_log: true
      register: minted

    - name: Join the control plane
      quorum.kubeadm.kubeadm_join:
        credentials: "{{ minted.credentials }}"
        control_plane: true
  rescue:
    - name: Say what went wrong
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
  always:
    - name: Take the credentials back
      quorum.kubeadm.join_credentials:
        state: absent
      delegate_to: cp1
      run_once: true
"""

RETURN = r"""
credentials:
  description: What M(quorum.kubeadm.kubeadm_join) takes.
  returned: when O(state=present)
  type: dict
  contains:
    endpoint:
      description: The cluster's endpoint.
      type: str
    token:
      description: The bootstrap token; secret.
      type: str
    ca_cert_hashes:
      description: The hash of the cluster CA's public key.
      type: list
      elements: str
    certificate_key:
      description: The key of the stored certificates, for control planes; secret.
      type: str
    ca_files:
      description: The C(chain) of an intermediate CA and the C(retired) CAs, which kubeadm does not upload.
      returned: for control planes, if this host has any
      type: dict
      version_added: 0.19.0
    control_plane:
      description: Whether control planes can join with these.
      type: bool
deleted_tokens:
  description: The ids, which are public, of the tokens that were deleted.
  returned: success
  type: list
  elements: str
  sample: [abcdef]
deleted_certificates:
  description: Whether stored certificates were deleted.
  returned: success
  type: bool
"""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Mapping, TypedDict

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, retrying
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.given_authorities import read_public
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import LONGEST_PAUSE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl, read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, may_pass
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import bootstrap_tokens as tokens
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import JoinFacts, redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI, ApiServer, certificates_dir

ROOT = Path("/")
IN_KUBE_SYSTEM = ("--namespace", "kube-system")


class Outcome(TypedDict, total=False):
    """What the module returns."""

    changed: bool
    credentials: Mapping[str, Any]
    deleted_tokens: list[str]
    deleted_certificates: bool


def token_documents(params: Mapping[str, Any], server: ApiServer, version: str, token: str) -> list[config.Document]:
    """Build the documents for `kubeadm token create`."""
    init = config.init_configuration(_local(params, server), token_ttl=params["ttl"])
    init["bootstrapTokens"][0]["token"] = token
    return [init, _cluster_document(version)]


def certificate_documents(params: Mapping[str, Any], server: ApiServer, version: str, key: str, root: Path = ROOT) -> list[config.Document]:
    """Build the documents for `kubeadm init phase upload-certs`, which on hosts with several networks needs the local address."""
    directory = certificates_dir(root)
    elsewhere = {} if directory == PKI else {"certificatesDir": f"/{directory}"}
    # kubeadm uploads other files for an external etcd, and a node that joins requires them.
    external = read_external(root)
    etcd = {"etcd": {"external": external}} if external else {}
    return [config.init_configuration(_local(params, server), key), _cluster_document(version) | elsewhere | etcd]


def _local(params: Mapping[str, Any], server: ApiServer) -> config.Document:
    return {
        "localAPIEndpoint": {"advertiseAddress": server.address, "bindPort": server.port},
        "nodeRegistration": {"criSocket": params["cri_socket"]},
    }


def _cluster_document(version: str) -> config.Document:
    return config.cluster_configuration({"kubernetesVersion": version})


def delete_tokens(kubectl: Kubectl, ids: list[str], certificates: bool = False) -> None:
    """Delete tokens, and the stored certificates; what is gone already is no error."""
    names = [tokens.SECRET_NAME + one for one in ids] + ([tokens.CERTIFICATES_SECRET] if certificates else [])
    if names:
        kubectl(*IN_KUBE_SYSTEM, "delete", "secret", "--ignore-not-found", "--wait=false", *names)


def list_tokens(kubectl: Kubectl) -> list[tokens.BootstrapToken]:
    """Return the bootstrap tokens of the cluster."""
    return tokens.bootstrap_tokens(kubectl.objects(*IN_KUBE_SYSTEM, "get", "secrets", "--field-selector", f"type={tokens.SECRET_TYPE}"))


def mint(params: Mapping[str, Any], check_mode: bool, runner: Runner, kubectl: Kubectl, root: Path = ROOT) -> Outcome:
    """Make a token, and store the certificates when control planes are to join."""
    control_plane = read_control_plane(root)
    server = control_plane.api_server
    facts = JoinFacts(
        endpoint=params["endpoint"] or control_plane.endpoint,
        token=None,
        ca_cert_hashes=[control_plane.ca_hash],
        certificate_key=None,
        control_plane=params["control_plane"],
    )
    if check_mode:
        return Outcome(changed=True, credentials=facts, deleted_tokens=[], deleted_certificates=False)
    version = own_version(runner)
    token, key = tokens.make_token(), tokens.make_certificate_key()

    def purge() -> list[str]:
        left = [one["id"] for one in list_tokens(kubectl) if one["ours"] and one["id"] != token[:6]]
        delete_tokens(kubectl, left)
        return left

    def create() -> None:
        kubeadm(runner, ["token", "create"], token_documents(params, server, version, token))

    def upload() -> None:
        arguments = ["init", "phase", "upload-certs", "--upload-certs", "--skip-certificate-key-print"]
        kubeadm(runner, arguments, certificate_documents(params, server, version, key, root))

    with ThreadPoolExecutor() as side_by_side:
        work = [side_by_side.submit(create), *([side_by_side.submit(upload)] if params["control_plane"] else [])]
        purged = side_by_side.submit(purge)
    for done in work:
        done.result()
    facts["token"] = token
    facts["certificate_key"] = key if params["control_plane"] else None
    public = read_public(root) if params["control_plane"] else {}
    return Outcome(changed=True, credentials={**facts, "ca_files": public} if public else facts, deleted_tokens=purged.result(), deleted_certificates=False)


def mint_patiently(params: Mapping[str, Any], check_mode: bool, runner: Runner, kubectl: Kubectl, root: Path = ROOT) -> Outcome:
    """Repeat `mint` while kubeadm fails as it does when the API server restarts; each attempt deletes the token of the one before."""

    def passes(error: Exception) -> bool:
        return isinstance(error, KubeadmError) and may_pass(error.result.stderr)

    return retrying(lambda: mint(params, check_mode, runner, kubectl, root), passes, kubectl.deadline, LONGEST_PAUSE)


def revoke(check_mode: bool, kubectl: Kubectl) -> Outcome:
    """Delete every token that joining needed, and the stored certificates."""
    with ThreadPoolExecutor() as side_by_side:
        listed = side_by_side.submit(list_tokens, kubectl)
        stored = side_by_side.submit(
            kubectl, *IN_KUBE_SYSTEM, "get", "secret", tokens.CERTIFICATES_SECRET, "--ignore-not-found", "--output", "name"
        )
    ids, certificates = tokens.revocable(listed.result()), bool(stored.result().strip())
    if not check_mode:
        delete_tokens(kubectl, ids, certificates)
    return Outcome(changed=bool(ids) or certificates, deleted_tokens=ids, deleted_certificates=certificates)


def foresee(params: Mapping[str, Any]) -> Outcome:
    """Return what a run would do here once this host is a control plane, which a check run before `kubeadm init` cannot wait for."""
    if params["state"] == "absent":
        return Outcome(changed=False, deleted_tokens=[], deleted_certificates=False)
    facts = JoinFacts(endpoint=params["endpoint"] or "", token=None, ca_cert_hashes=[], certificate_key=None, control_plane=params["control_plane"])
    return Outcome(changed=True, credentials=facts, deleted_tokens=[], deleted_certificates=False)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "control_plane": {"type": "bool", "default": False},
            "ttl": {"type": "str", "default": "30m0s"},
            "endpoint": {"type": "str"},
            "cri_socket": {"type": "str", "default": "unix:///run/containerd/containerd.sock"},
            "timeout": {"type": "float", "default": 240},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        kubectl = local_kubectl(Deadline(params["timeout"]))
        if params["state"] == "absent":
            module.exit_json(**revoke(module.check_mode, kubectl))
        module.exit_json(**mint_patiently(params, module.check_mode, run, kubectl))
    except KubeadmError as error:
        module.fail_json(msg=str(error), **error.returned)
    except NoControlPlane as error:
        if module.check_mode:
            module.exit_json(**foresee(params))
        module.fail_json(msg=redact(str(error)))
    except (CertificateError, KubectlError, OSError) as error:
        module.fail_json(msg=redact(str(error)))


if __name__ == "__main__":
    main()
