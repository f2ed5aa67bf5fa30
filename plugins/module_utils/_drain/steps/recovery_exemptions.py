# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exempt the recovery of a cluster from admission webhooks and policies.

Adds the match condition `quorum.kubeadm/recovery` to every admission webhook and ValidatingAdmissionPolicy, or removes it. With it they skip the requests of
kubelets, and those of the control plane and its administrator outside the namespaces of applications.
"""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import finalizers


def finish(kubectl: Kubectl, params: Mapping[str, Any], check_mode: bool) -> dict[str, Any]:
    """Put everything back."""
    report, released = finalizers.put_back(kubectl, check_mode), False
    if params["run"]:
        # Without the Lease no run continues this one, so nothing else may be exempt by then.
        exemptions.set_condition(kubectl, exemptions.ALL_BUT_THE_LEASE, check_mode)
        released = procedure_lease.work(kubectl.within(), {**params, "state": "free"}, check_mode, datetime.now(timezone.utc))
    outcome = exemptions.set_condition(kubectl, "", check_mode)
    if outcome.errors:
        raise KubectlError("\n".join([*report, f"Remove the match condition {exemptions.CONDITION} from these with `kubectl edit`:", *outcome.errors]))
    if outcome.changed:
        names = ", ".join(sorted(outcome.changed))
        report.append(
            f"These admission rules apply to all requests again: {names}. To check for webhooks that are down, run `ansible-playbook quorum.kubeadm.verify`."
        )
    return {"changed": released or bool(report), "report": report}


def main(module: AnsibleModule) -> None:
    with failing(module):
        kubectl = local_kubectl(Deadline(RESTART))
        if module.params["state"] == "absent":
            module.exit_json(**finish(kubectl, module.params, module.check_mode))
        outcome = exemptions.exempt(kubectl, module.check_mode)
    for warning in exemptions.warnings(outcome):
        module.warn(warning)
    module.exit_json(changed=bool(outcome.changed), report=[])


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        "run": {"type": "str", "default": ""},
        "takes_over": {"type": "str", "default": ""},
    },
    supports_check_mode=True,
)
