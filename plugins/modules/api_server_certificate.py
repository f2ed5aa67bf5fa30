#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add names to the serving certificate of an API server, or remove them."""

from __future__ import annotations

DOCUMENTATION = r"""
module: api_server_certificate
short_description: Change the names in an API server's certificate without a restart
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Lets kubeadm make a new key and serving certificate, with all names of the present one except for O(absent), and waits until the API server has loaded them.
  - The old pair is copied to C(/var/lib/quorum.kubeadm/backups). It is put back if clients are not answered as before.
  - Runs on a control plane that has the CA's key, and requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4). C(apiServer) is ignored.
    type: dict
    required: true
  init_configuration:
    description: Fields of kubeadm's InitConfiguration (v1beta4) for this node.
    type: dict
    required: true
  present:
    description: Names and addresses that the certificate must have.
    type: list
    elements: str
    default: []
  absent:
    description: Names and addresses to remove.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Add the endpoint's name
  quorum.kubeadm.api_server_certificate:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    present: [api.example.org]
"""

RETURN = r"""
backups:
  description: The copies of the old key and certificate.
  returned: success
  type: list
  elements: str
  sample: [/var/lib/quorum.kubeadm/backups/etc/kubernetes/pki/apiserver.crt.5d41402a]
"""

from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import serving_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.comparison import Harmful


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> dict[str, Any]:
    """Replace the certificate if its names differ."""
    key, certificate = api_server.certificate_files(root)
    there = [name.lower() for name in alternative_names(certificate.read_text(encoding="utf-8"))]
    wanted = [name for name in dict.fromkeys([*there, *params["present"]]) if name not in params["absent"]]
    changed, backups = wanted != there, []
    if changed and not check_mode:
        backups = [keep_copy(key), keep_copy(certificate)]
        with serving_certificate.replacing(root):
            api_server.sign(wanted, params["cluster_configuration"], params["init_configuration"], runner, root)
            api_server.wait_served(root)
    elif not check_mode:
        api_server.wait_served(root)
    return {"changed": changed, "backups": backups}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "cluster_configuration": {"type": "dict", "required": True},
            "init_configuration": {"type": "dict", "required": True},
            "present": {"type": "list", "elements": "str", "default": []},
            "absent": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    answer(module, work, Refused, CertificateError, Harmful)


if __name__ == "__main__":
    main()
