#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read, create or install the keys of certificate authorities."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _authority_keys
short_description: Internal. Read, create or install the keys of certificate authorities
author: Quorum contributors (@quorum)
description: Ansible does not show the result, which has private keys.
options:
  step:
    description: V(etcd) for the CA of a dedicated etcd, V(rotation) for the old and new keys of a rotation.
    type: str
    choices: [etcd, rotation]
    required: true
  authority:
    description: The CA of etcd to install. The module fails if the host has another one.
    type: dict
    suboptions:
      certificate:
        description: Its certificate, PEM.
        type: str
        required: true
      key:
        description: Its key, PEM.
        type: str
        required: true
  staged:
    description: Whether to return etcd's CA as a restore has prepared it on this host.
    type: bool
    default: false
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4). With O(step=etcd), kubeadm creates a CA from them on a host that has none.
    type: dict
    default: {}
  init_configuration:
    description: Fields of kubeadm's InitConfiguration (v1beta4) for this host.
    type: dict
    default: {}
  names:
    description: The authorities of a new rotation.
    type: list
    elements: str
    choices: [cluster, etcd, front_proxy, service_account]
    default: []
  given:
    description: By name, the certificate, key and issuers of the owner's CAs. The action sets it from C(cluster_certificate_authorities).
    type: dict
    default: {}
  revert:
    description: Whether the rotation is taken back.
    type: bool
    default: false
  at_once:
    description: Whether the hosts make all stages in one step.
    type: bool
    default: false
  node:
    description: Only issue a client certificate for the kubelet of this Node.
    type: str
"""

EXAMPLES = r"""
# See playbooks/tasks/etcd/members.yml and playbooks/tasks/rotate_ca/keys.yml.
"""

from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import FILES, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import kubelet_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import record
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_CA, ETCD_CA_KEY

ROOT = Path("/")


def for_etcd(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Create, read or install the CA of a dedicated etcd. An existing CA is never replaced."""
    if params["authority"]:
        return {"changed": authority.install(params["authority"], check_mode, root)}
    creates = bool(params["cluster_configuration"]) and not (root / ETCD_CA).exists()
    if creates and not check_mode:
        documents = [config.init_configuration({}), config.cluster_configuration(params["cluster_configuration"])]
        authority.issue("etcd-ca", ETCD_CA.removesuffix(".crt"), documents, runner, root)
    found = authority.read(root / STAGED.lstrip("/") / FILES if params["staged"] else root)
    if found is None and not check_mode:
        raise Refused(f"this host lacks {root / ETCD_CA} or {root / ETCD_CA_KEY}: copy both from another control plane or an etcd host")
    return {"changed": creates, "authority": found}


def for_rotation(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Begin a rotation or read the one that this control plane has, and return what the other hosts need."""
    if check_mode:
        return {"changed": False}
    if params["node"]:
        return {"changed": False, "kubelet_client": kubelet_client(params["node"], params["cluster_configuration"], params["init_configuration"], runner, root)}
    return dict(zip(("changed", "record", "pairs"), record.begin(params, runner, root)))


STEPS = {"etcd": for_etcd, "rotation": for_rotation}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "step": {"type": "str", "choices": list(STEPS), "required": True},
            "authority": authority.ARGUMENT,
            "staged": {"type": "bool", "default": False},
            "cluster_configuration": {"type": "dict", "default": {}},
            "init_configuration": {"type": "dict", "default": {}},
            "names": {"type": "list", "elements": "str", "choices": list(AUTHORITIES), "default": []},
            # no_log would also blank it in the result. The module logs nothing, and its action hides the result.
            "given": {"type": "dict", "default": {}},
            "revert": {"type": "bool", "default": False},
            "at_once": {"type": "bool", "default": False},
            "node": {"type": "str"},
        },
        supports_check_mode=True,
    )
    answer(module, STEPS[module.params["step"]], CertificateError, Refused)


if __name__ == "__main__":
    main()
