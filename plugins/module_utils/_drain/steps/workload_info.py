# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what the maintenance of nodes would interrupt."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.interruptions import Visits, find_interruptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import Reading
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane


def main(module: AnsibleModule) -> None:
    given = module.params
    try:
        visits = Visits(frozenset(given["nodes"]), given["drain"], given["remove"], given["replace_first"], given["fall_back"])
        module.exit_json(changed=False, interruptions=find_interruptions(Reading(Api(local_transport()).pages), visits))
    except (Refused, NoControlPlane, OSError) as error:
        module.fail_json(msg=f"the workloads cannot be read: {error}")


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "required": True},
        "drain": {"type": "bool", "default": True},
        "remove": {"type": "bool", "default": False},
        "replace_first": {"type": "bool", "default": False},
        "fall_back": {"type": "bool", "default": False},
    },
    supports_check_mode=True,
)
