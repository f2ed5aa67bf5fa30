#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, read or install the CA of a dedicated etcd."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_authority
short_description: Create, read or install the CA of a dedicated etcd
version_added: 0.6.0
author: Quorum contributors (@quorum)
description:
  - Returns the CA in C(/etc/kubernetes/pki/etcd), with its key. Ansible does not show the result.
  - An existing CA is never replaced.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  authority:
    description: The CA to install. The module fails if the host has another one.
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
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4). If given, kubeadm creates a CA from them on a host that has none.
    type: dict
  staged:
    description: Whether to return the CA that M(quorum.kubeadm.kubeadm_restore) has prepared on this host.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Create etcd's CA
  quorum.kubeadm.etcd_authority:
    cluster_configuration: {kubernetesVersion: v1.37.2}
  register: created
"""

RETURN = r"""
authority:
  description: The C(certificate) and the C(key). None in check mode, if the CA does not exist yet.
  returned: without O(authority)
  type: dict
"""

from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import FILES, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_CA, ETCD_CA_KEY

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Do what the options ask for."""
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


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={"authority": authority.ARGUMENT, "cluster_configuration": {"type": "dict"}, "staged": {"type": "bool", "default": False}},
        supports_check_mode=True,
    )
    answer(module, work, CertificateError, Refused)


if __name__ == "__main__":
    main()
