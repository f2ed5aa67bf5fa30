#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a kubelet whose client certificate has expired request a new one."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_bootstrap
short_description: Replace a kubelet's expired client certificate
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - A kubelet rotates its client certificate only while it is valid. With a bootstrap token it requests a new one, as it did when the node joined. The node,
    its name and its pods are kept.
  - Does nothing if the certificate is valid.
  - The token is stored in C(/etc/kubernetes/bootstrap-kubelet.conf), as by C(kubeadm join), until the kubelet has its certificate or the wait times out.
  - Requires C(become), to write the kubelet's files.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  endpoint:
    description: The endpoint of the cluster, host and port.
    type: str
    required: true
  token:
    description: A bootstrap token of the cluster, by M(quorum.kubeadm.join_credentials). None is needed in check mode.
    type: str
"""

EXAMPLES = r"""
- name: Let the kubelet request a certificate
  quorum.kubeadm.kubelet_bootstrap:
    endpoint: "{{ minted.credentials.endpoint }}"
    token: "{{ minted.credentials.token }}"
  no_log: true
"""

RETURN = r"""
not_after:
  description: Until when the kubelet's client certificate is valid, UTC. In check mode that of the old one.
  returned: success
  type: str
  sample: "2027-11-28T16:17:52Z"
"""

import base64
import json
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import KUBELET_CLIENT, Certificate, has_expired, read_certificates
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import BOOTSTRAP_KUBECONFIG, CA_CERTIFICATE, KUBELET_KUBECONFIG, located

ROOT = Path("/")
PAUSE = 0.5
# For how many seconds the certificate is waited for.
PATIENCE = 120


def client_certificate(root: Path) -> Certificate:
    """Return the kubelet's client certificate."""
    found = [one for one in read_certificates(root) if one["name"] == KUBELET_CLIENT]
    if not found or not (root / KUBELET_KUBECONFIG).exists():
        raise Refused("this host is not a node of a cluster: it has no kubelet with a client certificate")
    return found[0]


def kubeconfig(endpoint: str, token: str, root: Path) -> dict[str, Any]:
    """Return the kubeconfig of a kubelet that is still to get a certificate."""
    authority = base64.b64encode(located(root, CA_CERTIFICATE).read_bytes()).decode()
    return {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "kubernetes", "cluster": {"server": f"https://{endpoint}", "certificate-authority-data": authority}}],
        "users": [{"name": "tls-bootstrap-token-user", "user": {"token": token}}],
        "contexts": [{"name": "bootstrap", "context": {"cluster": "kubernetes", "user": "tls-bootstrap-token-user"}}],
        "current-context": "bootstrap",
    }


def bootstrap(
    params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, sleep: Callable[[float], None] = time.sleep
) -> tuple[bool, Certificate]:
    """Let the kubelet request a certificate where it has none that is valid, and return whether it did, with the certificate."""
    found = client_certificate(root)
    target = root / BOOTSTRAP_KUBECONFIG
    if check_mode or not has_expired(found, datetime.now(timezone.utc)):
        return has_expired(found, datetime.now(timezone.utc)), found
    try:
        atomic.write(target, json.dumps(kubeconfig(params["endpoint"], params["token"] or "", root)))
        kubelet.restart(runner)
        for _attempt in attempts(Deadline(PATIENCE), PAUSE, sleep):
            if not has_expired(found := client_certificate(root), datetime.now(timezone.utc)):
                return True, found
        raise Refused(
            f"the kubelet has no new client certificate after {PATIENCE} seconds: see `journalctl -u kubelet` here, and "
            "`kubectl get certificatesigningrequests` on a control plane, whose controller manager approves and signs its request"
        )
    finally:
        target.unlink(missing_ok=True)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "endpoint": {"type": "str", "required": True},
            "token": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    with failing(module):
        changed, certificate = bootstrap(module.params, module.check_mode, run)
    module.exit_json(changed=changed, not_after=certificate["not_after"])


if __name__ == "__main__":
    main()
