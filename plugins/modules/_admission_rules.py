#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read or suspend a cluster's admission rules."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _admission_rules
short_description: Internal. Read or suspend a cluster's admission rules
author: Quorum contributors (@quorum)
description: Runs on a working control plane. A task names one step.
options:
  api_extension_info:
    description: Read the state of a cluster's APIServices and admission webhooks.
    type: dict
    suboptions:
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 60
  recovery_exemptions:
    description: Exempt the recovery of a cluster from admission webhooks and policies.
    type: dict
    suboptions:
      state:
        description: V(absent) also puts back the finalizers that C(_kubeadm_restore) has removed from Nodes.
        type: str
        choices: [present, absent]
        default: present
      run:
        description: With C(state=absent), the run whose Lease is released too. A webhook might refuse that afterwards.
        type: str
        default: ""
      takes_over:
        description: The name of the run that held the Lease and is dead.
        type: str
        default: ""
"""

EXAMPLES = r"""
# See playbooks/renew_certificates.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.steps import api_extension_info, recovery_exemptions


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, api_extension_info=api_extension_info.STEP, recovery_exemptions=recovery_exemptions.STEP)


if __name__ == "__main__":
    main()
