# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find by dry runs what the API server would refuse during a procedure.

Sends the requests of a drain, a join or an upgrade with `dryRun=All`, as the users that will make them. Pods of one workload are tried once.
Also finds webhooks that a drain would leave without a pod although it needs them, and pods whose ConfigMaps, Secrets or claims were deleted.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import kubeadm_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import find_obstacles
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import all_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART


def main(module: AnsibleModule) -> None:
    given = module.params
    with failing(module):
        api, kubectl, drained = Api(local_transport()), local_kubectl(Deadline(RESTART)), given["nodes"] if given["drain"] else []
        writes = [
            *(kubeadm_objects.health_check(given["health_check_image"]) if given["health_check_image"] else ()),
            *(write for part in given["objects"] for write in kubeadm_objects.of_part(api, part)),
            *(kubeadm_objects.maintenance(node, given["drain"]) for node in given["nodes"]),
            *kubeadm_objects.joins(given["joining"]),
            *map(kubeadm_objects.removal, given["leaving"]),
        ]
        served = ServedWebhooks(api, read_webhooks(kubectl))
        module.exit_json(changed=False, obstacles=find_obstacles(api, served, lambda: all_nodes(kubectl), drained, writes))


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "default": []},
        "drain": {"type": "bool", "default": False},
        "joining": {"type": "list", "elements": "str", "default": []},
        "leaving": {"type": "list", "elements": "str", "default": []},
        "objects": {"type": "list", "elements": "str", "choices": kubeadm_objects.PARTS, "default": []},
        "health_check_image": {"type": "str", "default": ""},
    },
    supports_check_mode=True,
)
