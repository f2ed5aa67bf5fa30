# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read which image of Calico a cluster runs."""

from __future__ import annotations

import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl


def node_image(kubectl: Kubectl) -> str:
    """Return the image of calico-node; empty where there is none."""
    found = kubectl.objects("--namespace=kube-system", "get", "daemonset/calico-node", "--ignore-not-found")
    return str(found[0]["spec"]["template"]["spec"]["containers"][0]["image"]) if found else ""


def main(module: AnsibleModule) -> None:
    kubeconfig = module.params["kubeconfig"]
    with failing(module):
        # In check mode there may be no cluster yet.
        image = node_image(Kubectl(kubeconfig, Deadline(module.params["timeout"]))) if os.path.exists(kubeconfig) else ""
    module.exit_json(changed=False, image=image)


STEP = ModuleStep(
    main,
    argument_spec={"kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"}, "timeout": {"type": "float", "default": 60}},
    supports_check_mode=True,
)
