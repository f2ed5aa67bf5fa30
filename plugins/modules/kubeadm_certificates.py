#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renew the certificates of a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_certificates
short_description: Renew the certificates of a node
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - On a control plane, runs C(kubeadm certs renew) for the certificates that kubeadm creates, including those in its kubeconfig files. Names and addresses in
    a certificate are kept. C(certificateValidityPeriod) and C(encryptionAlgorithm) of O(cluster_configuration) apply.
  - Updates older copies of the administrator's kubeconfig in C(/root/.kube/config) and C(/home/*/.kube/config).
  - Also renews two certificates that kubeadm does not, and restarts the kubelet for them. One is the expired client certificate of a control plane's kubelet,
    which the kubelet rotates only while it is valid. The other, on any node, is the kubelet's self-signed serving certificate, which it never rotates.
  - Needs no API server, so it works when all certificates have expired. For a worker whose kubelet client certificate has expired, use
    M(quorum.kubeadm.kubelet_bootstrap).
  - Control plane components use their new certificates after M(quorum.kubeadm.static_pods) has restarted them.
  - Never renews a CA.
  - Requires C(become), to read and write the keys.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes:
  diff_mode:
    support: full
  idempotent:
    description: Changes nothing when it is run again with the same arguments, unless O(renew=all).
    support: partial
options:
  renew:
    description:
      - V(due) renews what is valid for less than 30 days, or for less than a twelfth of its life where that is less.
      - V(all) renews everything, but for kubelets' client certificates that are valid.
    type: str
    choices: [due, all]
    default: due
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4), in which C(kubernetesVersion) does not count.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Renew what expires within a month
  quorum.kubeadm.kubeadm_certificates:

- name: Let the components use them
  quorum.kubeadm.static_pods:
"""

RETURN = r"""
renewed:
  description: The names of the certificates that were renewed, or would be.
  returned: success
  type: list
  elements: str
  sample: [apiserver, etcd-server, admin.conf]
copies:
  description: The copies of the administrator's kubeconfig that were written, or would be.
  returned: success
  type: list
  elements: str
  sample: [/root/.kube/config]
kubelet_restarted:
  description: Whether the kubelet was restarted, or would be.
  returned: success
  type: bool
stdout:
  description: kubeadm's own words, without secrets. C(stderr) has its warnings and errors, and C(rc) its exit status when it failed.
  returned: always
  type: str
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificate_renewal import certificates
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "renew": {"type": "str", "choices": ["due", "all"], "default": "due"},
            "cluster_configuration": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    answer(module, certificates, CertificateError, NotUp, Refused)


if __name__ == "__main__":
    main()
