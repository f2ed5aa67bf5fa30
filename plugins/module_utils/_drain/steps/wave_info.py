# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find nodes that can be out of service together.

Reads the cluster's workloads, and chooses nodes of one zone whose pods have room elsewhere. Pods that cannot move stay within what their workloads and
PodDisruptionBudgets tolerate, unless a single node exceeds that.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import read_survey
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.waves import next_wave


def main(module: AnsibleModule) -> None:
    given = module.params
    with failing(module):
        survey = read_survey(Api(local_transport()).pages)
    module.exit_json(changed=False, wave=next_wave(survey, given["nodes"], given["limit"], later=given["later"], out=given["out"], drain=given["drain"]))


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "required": True},
        "limit": {"type": "int", "required": True},
        "later": {"type": "list", "elements": "str", "default": []},
        "out": {"type": "list", "elements": "str", "default": []},
        "drain": {"type": "bool", "default": True},
    },
    supports_check_mode=True,
)
