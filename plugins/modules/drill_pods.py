#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the pods of a drill, and look for false alarms."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_pods
short_description: Run the pods of a drill, and look for false alarms
version_added: 0.21.0
author: Quorum contributors (@quorum)
description:
  - Places a client pod and a few Deployments with Services for one round. All use the image of the cluster's CoreDNS.
  - Runs on a control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.anew
  - quorum.kubeadm.cluster.wait
  - quorum.kubeadm.internal
options:
  state:
    description: Whether the pods run. V(checked) only returns RV(false_alarms). V(absent) warns of what it cannot delete.
    type: str
    choices: [present, checked, absent]
    default: present
  namespace:
    description: The namespace that M(quorum.kubeadm.drill_access) returned.
    type: str
    default: quorum-drill
  existing_namespace:
    description: The option of that name that it was given.
    type: str
    default: ""
  labels:
    description: Further labels for every object.
    type: dict
    default: {}
  view:
    description: The C(scene.pods) that M(quorum.kubeadm.drill_scene) returned.
    type: dict
  baseline:
    description: The RV(baseline) to compare with.
    type: dict
"""

EXAMPLES = r"""
- name: Place the pods
  quorum.kubeadm.drill_pods:
    view: "{{ set.scene.pods }}"
  register: placed
"""

RETURN = r"""
client:
  description: The pod and the addresses for M(quorum.kubeadm.drill_pod_probe).
  returned: O(state=present)
  type: dict
baseline:
  description: Since when each healthy node is Ready, and the pods of the target.
  returned: O(state=present)
  type: dict
false_alarms:
  description: The healthy nodes that were C(not_ready), the pods that were C(evicted), and the control planes that were NotReady but are C(excused).
  returned: O(state=checked)
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods import workloads
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import Place

DRILL = "quorum-drill"


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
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


if __name__ == "__main__":
    main()
