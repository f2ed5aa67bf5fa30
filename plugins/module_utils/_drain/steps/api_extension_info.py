# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the state of a cluster's APIServices and admission webhooks.

Reports which APIs are available, and which webhooks have ready endpoints. It calls no webhook.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.exemptions import set_condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_states import read_states
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import read_api_services


def main(module: AnsibleModule) -> None:
    """Read and report."""
    with failing(module):
        kubectl = local_kubectl(Deadline(module.params["timeout"]))
        exempted = set_condition(kubectl, "", check_mode=True).changed
        module.exit_json(changed=False, api_services=read_api_services(kubectl), webhooks=read_states(kubectl.within()), exempted=exempted)


STEP = ModuleStep(main, argument_spec={"timeout": {"type": "float", "default": 60}}, supports_check_mode=True)
