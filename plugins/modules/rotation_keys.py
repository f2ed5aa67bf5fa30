#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: rotation_keys
short_description: Provide the keys for a rotation of CAs
version_added: 0.19.0
author: Quorum contributors (@quorum)
description:
  - On a control plane, begins a rotation or reads the one that it has, and returns what the other hosts need. Ansible does not show the result.
  - Does nothing in check mode.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4).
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
- name: Begin to rotate etcd's CA
  quorum.kubeadm.rotation_keys:
    names: [etcd]
  register: begun
"""

RETURN = r"""
record:
  description: The C(old) and the C(new) certificates and public keys.
  returned: without O(node)
  type: dict
pairs:
  description: By name, the old and the new private key.
  returned: without O(node)
  type: dict
kubelet_client:
  description: The certificate and its key, PEM.
  returned: with O(node)
  type: str
"""

from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import kubelet_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import record
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Do what the options ask for."""
    if check_mode:
        return {"changed": False}
    if params["node"]:
        return {"changed": False, "kubelet_client": kubelet_client(params["node"], params["cluster_configuration"], params["init_configuration"], runner, root)}
    return dict(zip(("changed", "record", "pairs"), record.begin(params, runner, root)))


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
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
    answer(module, work, Refused)


if __name__ == "__main__":
    main()
