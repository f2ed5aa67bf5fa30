#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read which image of Calico a cluster runs."""

from __future__ import annotations

DOCUMENTATION = r"""
module: calico_info
short_description: Read which image of Calico a cluster runs
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Reads the DaemonSet C(calico-node) in C(kube-system). Unlike M(quorum.kubeadm.cluster_info), it runs on any host that has kubectl and a kubeconfig.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.cluster.timeout
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Read the cluster's release of Calico
  quorum.kubeadm.calico_info:
  register: calico
"""

RETURN = r"""
image:
  description: The image. Empty if the cluster has no Calico, or the kubeconfig does not exist yet.
  returned: success
  type: str
  sample: quay.io/calico/node:v3.32.1
"""

import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl


def node_image(kubectl: Kubectl) -> str:
    """Return the image of calico-node; empty where there is none."""
    found = kubectl.objects("--namespace=kube-system", "get", "daemonset/calico-node", "--ignore-not-found")
    return str(found[0]["spec"]["template"]["spec"]["containers"][0]["image"]) if found else ""


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"}, "timeout": {"type": "float", "default": 60}},
        supports_check_mode=True,
    )
    kubeconfig = module.params["kubeconfig"]
    with failing(module):
        # In check mode there may be no cluster yet.
        image = node_image(Kubectl(kubeconfig, Deadline(module.params["timeout"]))) if os.path.exists(kubeconfig) else ""
    module.exit_json(changed=False, image=image)


if __name__ == "__main__":
    main()
