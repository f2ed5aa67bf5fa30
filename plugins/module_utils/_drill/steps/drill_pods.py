# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the pods of a drill, and look for false alarms.

Places a client pod and a few Deployments with Services for one round. All use the image of the cluster's CoreDNS.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods import workloads
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import Place

DRILL = "quorum-drill"


def main(module: AnsibleModule) -> None:
    options, view, deadline = module.params, module.params["view"], Deadline(module.params["timeout"])
    access = Place(options["namespace"], DRILL, options["namespace"] == DRILL != options["existing_namespace"], options["labels"])
    place = access._replace(owner=workloads.NAME)
    if options["state"] == "absent":
        try:
            module.exit_json(changed=workloads.remove(local_kubectl(deadline), place))
        except ExpectedError as error:
            module.warn(f"The drill's pods were not deleted: {error}. Run `kubectl delete {workloads.KINDS} {' '.join(place.selection)}`")
            module.exit_json(changed=False)
    with failing(module):
        kubectl = local_kubectl(deadline)
        if options["state"] == "checked":
            module.exit_json(changed=False, false_alarms=workloads.false_alarms(kubectl, options["baseline"]))
        client = workloads.prepare(kubectl, place, access.name, view["observer"], view["other"], view["streams"])
        module.exit_json(changed=True, client=client, baseline=workloads.baseline(kubectl, view["lost"], view["impaired"]))


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["present", "checked", "absent"], "default": "present"},
        "namespace": {"type": "str", "default": DRILL},
        "existing_namespace": {"type": "str", "default": ""},
        "labels": {"type": "dict", "default": {}},
        "view": {"type": "dict"},
        "baseline": {"type": "dict"},
        "timeout": {"type": "float", "default": 300},
    },
    required_if=[("state", "present", ("view",)), ("state", "checked", ("baseline",))],
    supports_check_mode=False,
)
