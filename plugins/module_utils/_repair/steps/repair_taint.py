# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set or remove the out-of-service taint of nodes.

Deletes the evicted pods of StatefulSets itself, which Kubernetes would do up to 20 seconds later.
The caller must know that the machines are off. Otherwise two pods may write to one volume.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.out_of_service import set_taint, wait_until_free


def main(module: AnsibleModule) -> None:
    given = module.params
    present = given["state"] == "present"
    with failing(module):
        kubectl = Kubectl(given["kubeconfig"], Deadline(given["timeout"]))
        changed = [set_taint(kubectl.within(), name, present, module.check_mode) for name in given["names"]]
        staying = [pod for name in given["names"] if present and not module.check_mode for pod in wait_until_free(kubectl.within(), name)]
    note = f"these pods tolerate the taint, and keep their volumes until you delete them: {', '.join(staying)}" if staying else ""
    module.exit_json(changed=any(changed), note=note)


STEP = ModuleStep(
    main,
    argument_spec={
        "names": {"type": "list", "elements": "str", "required": True},
        "state": {"type": "str", "choices": ["present", "absent"], "required": True},
        "timeout": {"type": "int", "default": 120},
        "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
    },
    supports_check_mode=True,
)
