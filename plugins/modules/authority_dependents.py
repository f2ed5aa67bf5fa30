#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name what in a cluster still depends on an old CA or service-account key."""

from __future__ import annotations

DOCUMENTATION = r"""
module: authority_dependents
short_description: List the pods and objects that depend on an old CA or service-account key
version_added: 0.19.0
author: Quorum contributors (@quorum)
description:
  - Searches Secrets, ConfigMaps, webhook configurations, APIServices and CustomResourceDefinitions for tokens and certificates of an old authority, and for
    CA bundles that lack the new one. Returns names, and no content.
  - Lists the pods that mount a service-account token or C(kube-root-ca.crt), and have a container that started before O(since).
  - Runs on a working control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
options:
  old:
    description: The authorities that are replaced, in PEM format. Certificates for C(cluster), C(etcd) and C(front_proxy); a public key for C(service_account).
    type: dict
    required: true
  new:
    description: Their successors in the same form, as far as they exist.
    type: dict
    default: {}
  since:
    description: The time, in UTC and ISO format, by which the nodes had given their pods both CAs and new tokens. Without it no pod is listed.
    type: str
  node_since:
    description: By name, the times of nodes that did so later than O(since).
    type: dict
    default: {}
  absent_nodes:
    description: The names of nodes whose pods are not listed.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Find what needs the old CA
  quorum.kubeadm.authority_dependents:
    old:
      cluster: "{{ lookup('ansible.builtin.file', 'old-ca.crt') }}"
    new:
      cluster: "{{ lookup('ansible.builtin.file', 'new-ca.crt') }}"
    since: "2026-01-31T12:00:00Z"
  become: true
  register: dependents
"""

RETURN = r"""
pods:
  description: The pods, as M(quorum.kubeadm.pod_restart) takes them. None unless O(old) has C(cluster) or C(service_account).
  returned: success
  type: list
  elements: dict
  sample: [{namespace: shop, name: db-0, uid: 0b0c6f0e-5a52-4c0b-9d7e-1f6f3c1f2a11, node: w1, workload: StatefulSet shop/db}]
objects:
  description:
    - One entry for each value and authority. C(key) is a key of the data, the name of a webhook, V(caBundle) or V(conversion).
    - C(use) is V(token), V(kubeconfig), V(client_certificate) or V(ca_bundle).
  returned: success
  type: list
  elements: dict
  sample: [{kind: Secret, namespace: ci, name: deployer, key: token, use: token, authority: service_account}]
report:
  description: Lines for a terminal, with advice. Empty if nothing was found.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.credentials import Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.report import describe
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.search import find_dependents, parse_since
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "old": {"type": "dict", "required": True},
            "new": {"type": "dict", "default": {}},
            "since": {"type": "str"},
            "node_since": {"type": "dict", "default": {}},
            "absent_nodes": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module):
        rotation, since = Rotation(given["old"], given["new"]), parse_since(given["since"]) if given["since"] else None
        later = {node: parse_since(time) for node, time in given["node_since"].items() if time}
        pods, objects = find_dependents(Api(local_transport()), rotation, since, set(given["absent_nodes"]), later)
    module.exit_json(changed=False, pods=pods, objects=objects, report=describe(pods, objects))


if __name__ == "__main__":
    main()
