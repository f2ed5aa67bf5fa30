#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let one procedure at a time work on a cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: procedure_lease
short_description: Hold the Lease that allows one procedure at a time on a cluster
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Holds the Lease C(quorum.kubeadm) in the namespace kube-system, which records the procedure, its run, and the steps that it has started.
  - The Lease does not expire. M(quorum.kubeadm.cluster_plan) determines whether the run that holds it is still active. This module replaces only the holder
    that O(takes_over) names.
  - Runs on a working control plane.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  state:
    description:
      - V(held) takes the Lease, or records another O(step) of a run that has it. V(free) deletes it. V(marked) releases it and records why the procedure
        is not done (O(failed)); the next run of the same procedure takes it.
    type: str
    choices: [held, free, marked]
    default: held
  run:
    description: The name of the run.
    type: str
    required: true
  procedure:
    description: The procedure.
    type: str
    required: true
  takes_over:
    description: The name of the run that held the Lease and is dead.
    type: str
    default: ""
  step:
    description: What the run begins now.
    type: str
    default: ""
  failed:
    description: Why the procedure is not done, with O(state=marked).
    type: str
    default: ""
  options:
    description: The options of the command that started the run, without secrets, so that the command that continues it can be named.
    type: str
    version_added: 0.17.0
  pending:
    description:
      - The Nodes that the run will drain, with O(state=held). They get the taint C(quorum.kubeadm/drain-pending:PreferNoSchedule), and others lose it.
      - The other states remove it from all Nodes. If the API server rejects the change of a Node, the module warns.
    type: list
    elements: str
    default: []
    version_added: 0.16.0
"""

EXAMPLES = r"""
- name: Keep other procedures away
  quorum.kubeadm.procedure_lease:
    run: "{{ plan.lease.run }}"
    takes_over: "{{ plan.lease.takes_over }}"
    procedure: reboot
  become: true
  delegate_to: cp1

- name: Let others work
  quorum.kubeadm.procedure_lease:
    state: free
    run: "{{ plan.lease.run }}"
    procedure: reboot
  become: true
  delegate_to: cp1
"""

RETURN = r"""
held:
  description: Whether this run holds the Lease now.
  returned: success
  type: bool
"""

from datetime import datetime, timezone

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._admission.dry_run import local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.pending_drains import taint_only
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.procedure_lease import work

# A run that has failed does not wait for a restart of the API server to say so.
SECONDS = 60


def _taint(module: AnsibleModule, kubectl: Kubectl, names: list[str]) -> None:
    if not module.check_mode:
        for warning in taint_only(local_transport(), kubectl.pages("/api/v1/nodes"), set(names)):
            module.warn(warning)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["held", "free", "marked"], "default": "held"},
            "run": {"type": "str", "required": True},
            "procedure": {"type": "str", "required": True},
            "takes_over": {"type": "str", "default": ""},
            "step": {"type": "str", "default": ""},
            "failed": {"type": "str", "default": ""},
            "options": {"type": "str"},
            "pending": {"type": "list", "elements": "str", "default": []},
        },
        required_if=[("state", "marked", ["failed"])],
        supports_check_mode=True,
    )
    deadline = Deadline(SECONDS if module.params["state"] == "marked" else RESTART)
    try:
        kubectl, state = local_kubectl(deadline), module.params["state"]
        # There are taints only while there is a Lease, by which the next run knows to clean up.
        if state == "free":
            _taint(module, kubectl, [])
        changed = work(kubectl.within(), module.params, module.check_mode, datetime.now(timezone.utc))
        if state == "marked":
            _taint(module, kubectl, [])
        elif state == "held" and module.params["pending"]:
            _taint(module, kubectl, module.params["pending"])
    except (Refused, KubectlError, NoControlPlane, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=changed, held=module.params["state"] == "held")


if __name__ == "__main__":
    main()
